/** The threads of a program in C, C++ or Rust, with source lines where it has them. */

import { basename } from 'node:path';
import { getOrCreate } from '#packages/core/maps';
import type { Stack, StackFrame } from '#reports/threads/types';
import { heartbeat } from '../kernel/turns.ts';
import { isLibraryPath } from '../native/coverage/source-files.ts';
import { isRuntime, type NativeFrame, unwind } from '../native/diagnostics/stack-trace.ts';
import { lineTableOf, statementsOf } from '../native/dwarf/line-table.ts';
import { sectionsOf } from '../native/dwarf/sections.ts';
import { AT, unitsOf } from '../native/dwarf/units.ts';
import { type ElfFile, perFile } from '../native/elf/file.ts';
import { ifReadable, type Target } from './target.ts';

/** The statements of the units that were compiled outside libraries, by ascending address. */
const statementsIn = perFile((elf) =>
  unitsOf(sectionsOf(elf))
    .flatMap((unit) => {
      const offset = unit.root.number(AT.stmt_list);
      if (offset === undefined || isLibraryPath(`${unit.root.string(AT.comp_dir)}/`)) return [];
      Atomics.add(heartbeat, 0, 1);
      const table = lineTableOf(unit, offset);
      return statementsOf(table, (at) => at > 0).flatMap(({ address, file, line }) =>
        address === undefined ? [] : { address, line, file: table.files[file] ?? '' },
      );
    })
    .sort((a, b) => a.address - b.address),
);

/** For programs without debug information. */
const libraryName = /^<?(?:tokio|mio|hyper|futures\w*|crossbeam\w*|boost|asio|absl|grpc\w*)::/;

function describe(frame: NativeFrame, elf: ElfFile): StackFrame {
  const { name = '?', place, path, address, functionStart = Infinity } = frame;
  if (isRuntime(frame) || name === '_start') return { name, place, origin: 'runtime' };
  if (path !== elf.hostPath || libraryName.test(name)) return { name, place, origin: 'library' };
  const all = ifReadable(() => statementsIn(elf)) ?? [];
  if (all.length === 0) return { name, place, origin: 'application' };
  const before = all.filter((one) => one.address >= functionStart && one.address <= address);
  // The call itself may be inlined from a library.
  const own = before.findLast(({ file }) => !isLibraryPath(file));
  if (own === undefined) return { name, place, origin: 'library' };
  const near = own.address === before.at(-1)?.address ? '' : 'near ';
  return { name, place: `${near}${basename(own.file)}:${own.line}`, origin: 'application' };
}

export function nativeStacks(target: Target, elf: ElfFile): Stack[] {
  const space = { regions: target.regions, word: target.memory.word, cacheKey: target };
  const described = new Map<string, StackFrame>();
  return target.threads().map((registers) => ({
    kind: 'thread',
    frames: (registers ? unwind(space, registers) : []).map((frame) =>
      getOrCreate(described, frame.place, () => describe(frame, elf)),
    ),
  }));
}
