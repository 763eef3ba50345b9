/** Finds the line of a program's own sources to which an address belongs. */

import { basename } from 'node:path';
import { heartbeat } from '../../kernel/turns.ts';
import { isLibraryPath } from '../coverage/source-files.ts';
import { lineTableOf, statementsOf } from '../dwarf/line-table.ts';
import { sectionsOf } from '../dwarf/sections.ts';
import { AT, unitsOf } from '../dwarf/units.ts';
import { perFile } from '../elf/file.ts';
import type { NativeFrame } from './stack-trace.ts';

interface Statement {
  readonly address: number;
  readonly file: string;
  readonly line: number;
}

/**
 * Returns the statements of the units that were compiled outside libraries, by ascending address.
 * Empty without debug information, or if that is corrupt.
 */
export const statementsIn = perFile((elf): readonly Statement[] => {
  try {
    return unitsOf(sectionsOf(elf))
      .flatMap((unit) => {
        const offset = unit.root.number(AT.stmt_list);
        if (offset === undefined || isLibraryPath(`${unit.root.string(AT.comp_dir)}/`)) return [];
        Atomics.add(heartbeat, 0, 1);
        const table = lineTableOf(unit, offset);
        return statementsOf(table, (at) => at > 0).flatMap(({ address, file, line }) =>
          address === undefined ? [] : { address, line, file: table.files[file] ?? '' },
        );
      })
      .sort((a, b) => a.address - b.address);
  } catch (error) {
    if (error instanceof RangeError) return [];
    throw error;
  }
});

/**
 * Returns the last of the program's own lines in the frame's function, up to its address:
 * `raft.rs:7`, or `near raft.rs:7` if inlined code of a library follows that line.
 */
export function sourceLineOf(
  { address, functionStart = Infinity }: NativeFrame,
  statements: readonly Statement[],
): string | undefined {
  const before = statements.filter((one) => one.address >= functionStart && one.address <= address);
  const own = before.findLast(({ file }) => !isLibraryPath(file));
  if (own === undefined) return undefined;
  const near = own.address === before.at(-1)?.address ? '' : 'near ';
  return `${near}${basename(own.file)}:${own.line}`;
}
