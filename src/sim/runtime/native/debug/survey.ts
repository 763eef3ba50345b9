/** What a first run tells about the native nodes, so that later runs know where to stop. */

import { basename } from 'node:path';
import { debugFileOf } from '../dwarf/debug-link.ts';
import type { Image } from '../elf/executable.ts';
import type { Guest } from '../guest.ts';
import type { ProcessTree } from '../tree.ts';
import { isOriginal, type Moment, type MomentObserver, nodeOf } from './moments.ts';

export interface ProgramFile {
  readonly path: string;
  readonly language: 'go' | 'java' | 'python' | 'rust' | 'other';
  /** The most that the file holds. */
  readonly symbols: 'debug' | 'functions' | 'none';
}

/** The server of a node, from one start to its end. */
export interface Lifetime {
  readonly node: string;
  readonly program: ProgramFile;
  readonly first: Moment;
  last: Moment;
  /** The first one. */
  panic?: Moment;
}

function languageOf({ elf, file }: Image): ProgramFile['language'] {
  const name = basename(file.path);
  if (elf.goTable !== undefined) return 'go';
  if (name === 'java') return 'java';
  if (/^python[\d.]*$/.test(name)) return 'python';
  return elf.read(elf.sections.get('.comment')).includes('rustc') ? 'rust' : 'other';
}

export function programFileOf(image: Image): ProgramFile {
  const { sections } = debugFileOf(image.elf);
  const hasDebugInfo = sections.has('.debug_info') || sections.has('.zdebug_info');
  const symbols = hasDebugInfo ? 'debug' : sections.has('.symtab') ? 'functions' : 'none';
  return { path: image.file.path, language: languageOf(image), symbols };
}

export class LifetimeSurvey implements MomentObserver {
  /** For each start of a node, by the path of the program. */
  readonly #starts = new Map<ProcessTree, Map<string, Lifetime>>();
  readonly #momentsByPath = new Map<string, number>();

  onMoment(guest: Guest, moment: Moment): void {
    const { program, tree } = guest;
    if (program === undefined) return;
    const { path } = program.file;
    this.#momentsByPath.set(path, (this.#momentsByPath.get(path) ?? 0) + 1);
    if (!isOriginal(guest)) return;
    const programs = this.#starts.get(tree) ?? new Map<string, Lifetime>();
    const lifetime = programs.get(path) ?? {
      node: nodeOf(guest),
      program: programFileOf(program),
      first: moment,
      last: moment,
    };
    this.#starts.set(tree, programs.set(path, lifetime));
    lifetime.last = moment;
    if (moment.kind === 'panic') lifetime.panic ??= moment;
  }

  /** In order of time. Among the programs that a start script runs, the server is the busiest. */
  get lifetimes(): Lifetime[] {
    const work = ({ program }: Lifetime): number => this.#momentsByPath.get(program.path) ?? 0;
    const rank = (one: Lifetime): number =>
      /\/(?:(?:ba|da)?sh|env)$/.test(one.program.path) ? 0 : work(one);
    return [...this.#starts.values()].map((programs) =>
      programs.values().reduce((a, b) => (rank(b) >= rank(a) ? b : a)),
    );
  }
}
