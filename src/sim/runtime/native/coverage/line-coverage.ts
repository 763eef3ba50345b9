/**
 * Line coverage by one-shot breakpoints. It accumulates over the tests of a worker, so a line costs
 * nothing once it has been reached.
 */

import host from 'node:process';
import { messageOf } from '#packages/core/errors';
import { mergeSources, type SourceCoverage } from '#packages/core/source-coverage';
import { outside } from '../../kernel/running.ts';
import type { Simulation } from '../../kernel/simulation.ts';
import { type GuestObserver, guestObservers, type Stop } from '../debug/stops.ts';
import { type ElfFile, perFile } from '../elf/file.ts';
import type { Guest } from '../guest.ts';
import { isInterpreter, settingFor } from './build-settings.ts';
import { ProgramMap } from './program-map.ts';

/** Or why there is none. */
const mapOf = perFile((elf): ProgramMap | string => {
  try {
    const map = new ProgramMap(elf, host.cwd());
    if (map.files.size + map.caveats.size > 0) return map;
    return `has no debug information for source files on this machine: ${settingFor(elf)}`;
  } catch (error) {
    return `has debug information that cannot be read: ${messageOf(error)}`;
  }
});

const systemTool = /^\/(?:usr\/)?s?bin\//;

const notesOf = ({ caveats }: ProgramMap): string[] =>
  [...caveats].map(
    ([reason, [first, ...others]]) =>
      `${first}${others.length > 0 ? ` (like ${others.length} more)` : ''} ${reason}`,
  );

/** Observes one test. */
export class LineCoverage implements GuestObserver {
  readonly #maps = new Map<ElfFile, ProgramMap>();
  /** The programs without any of the user's source, by path. */
  readonly #unmapped = new Map<string, string>();

  constructor(simulation: Simulation) {
    guestObservers.set(simulation, this);
  }

  onExec({ program, stops }: Guest): void {
    if (program === undefined) return;
    const { elf, file, base } = program;
    const map = isInterpreter(file.path)
      ? 'is an interpreter: only Rust, Go, C and C++ are supported'
      : outside(() => mapOf(elf));
    if (typeof map === 'string') this.#unmapped.set(file.path, map);
    else {
      this.#maps.set(elf, map);
      stops.insert(map.pending().map((at) => base + at));
    }
  }

  onStop({ program, stops }: Guest, { pc }: Stop): void {
    stops.remove(pc);
    if (program !== undefined) this.#maps.get(program.elf)?.reach(pc - program.base);
  }

  /** Includes the earlier tests of the same programs. */
  result(): SourceCoverage {
    const unmapped = [...this.#unmapped];
    // A wrapper script runs a shell and its tools first.
    const others = unmapped.filter(([path]) => !systemTool.test(path));
    const named = this.#maps.size + others.length > 0 ? others : unmapped.slice(-1);
    return [...new Set(this.#maps.values())]
      .map((map) => ({ files: [...map.files].map((file) => file.coverage()), notes: notesOf(map) }))
      .reduce<SourceCoverage>(mergeSources, {
        files: [],
        notes: named.map((one) => one.join(' ')),
      });
  }
}
