/** A unit's line number program in `.debug_line`, which maps addresses to source lines. */

import { isAbsolute, join } from 'node:path';
import { readForm } from './forms.ts';
import { Reader } from './reader.ts';
import { AT, type Unit } from './units.ts';

// biome-ignore format: a table
const LNS = {
  extended: 0, copy: 1, advance_pc: 2, advance_line: 3, set_file: 4, negate_stmt: 6,
  const_add_pc: 8, fixed_advance_pc: 9,
} as const;
const LNE = { end_sequence: 1, set_address: 2 } as const;
const LNCT = { path: 1, directory_index: 2 } as const;

export interface Row {
  /** Undefined in code that the linker has discarded. */
  readonly address: number | undefined;
  readonly file: number;
  readonly line: number;
}

const under = (directory: string | undefined, path: string): string =>
  isAbsolute(path) ? path : join(directory ?? '', path);

/** Version 5 describes the fields of its entries. */
function readPaths(reader: Reader, unit: Unit, directories: readonly string[]): string[] {
  const format = Array.from(
    { length: reader.byte() },
    () => [reader.uleb128(), reader.uleb128()] as const,
  );
  const paths: string[] = [];
  for (let left = reader.uleb128(); left > 0 && format.length > 0; left -= 1) {
    let [path, directory] = ['', 0];
    for (const [content, form] of format) {
      const value = readForm(reader, form);
      if (content === LNCT.path) path = unit.string(form, value, 'line');
      if (content === LNCT.directory_index) directory = value;
    }
    paths.push(under(directories[directory], path));
  }
  return paths;
}

function readFiles(reader: Reader, unit: Unit, version: number): string[] {
  const directories = [unit.root.string(AT.comp_dir) ?? ''];
  if (version >= 5) return readPaths(reader, unit, readPaths(reader, unit, directories));
  for (let path = reader.string(); path !== ''; path = reader.string()) {
    directories.push(under(directories[0], path));
  }
  const files = [''];
  for (let path = reader.string(); path !== ''; path = reader.string()) {
    const [directory, _modified, _size] = [reader.uleb128(), reader.uleb128(), reader.uleb128()];
    files.push(under(directories[directory], path));
  }
  return files;
}

/** Returns the header. Its `files` are indexed as in rows and in `DW_AT_decl_file`. */
export function lineTableOf(unit: Unit, offset: number) {
  const reader = new Reader(unit.sections('line'), offset);
  const end = reader.initialLength();
  const version = reader.fixed(2);
  // The sizes of addresses and segments, and the operations per instruction, are fixed.
  if (version >= 5) reader.skip(2);
  const start = reader.offset() + reader.at;
  const stride = reader.byte();
  if (version >= 4) reader.skip(1);
  const defaultIsStmt = reader.byte() !== 0;
  const lineBase = reader.bytes.readInt8(reader.skip(1));
  const [lineRange, opcodeBase] = [reader.byte(), reader.byte()];
  const operandCounts = Array.from({ length: opcodeBase }, (_, i) => i && reader.byte());
  const files = readFiles(reader, unit, version);
  const program = reader.bytes.subarray(start, end);
  return { files, program, stride, defaultIsStmt, lineBase, lineRange, opcodeBase, operandCounts };
}

export type LineTable = ReturnType<typeof lineTableOf>;

/** The rows that begin a statement. `isCode` tells the start of a sequence from a tombstone. */
export function statementsOf(table: LineTable, isCode: (address: number) => boolean): Row[] {
  const { program, stride, defaultIsStmt, lineBase, lineRange, opcodeBase, operandCounts } = table;
  const reader = new Reader(program);
  const rows: Row[] = [];
  let [address, file, line, isStmt, isLinked] = [0, 1, 1, defaultIsStmt, false];
  const appendRow = (): void => {
    if (isStmt && line > 0) rows.push({ address: isLinked ? address : undefined, file, line });
  };
  const runExtended = (): void => {
    const end = reader.uleb128() + reader.at;
    const opcode = reader.byte();
    if (opcode === LNE.set_address) {
      address = reader.fixed(8);
      isLinked = isCode(address);
    } else if (opcode === LNE.end_sequence) {
      // A row at the end has no instruction, and its address may begin another function.
      while (rows.at(-1)?.address === address) rows.pop();
      [address, file, line, isStmt] = [0, 1, 1, defaultIsStmt];
    }
    reader.at = end;
  };
  while (reader.at < program.length) {
    const opcode = reader.byte();
    if (opcode >= opcodeBase) {
      address += stride * Math.floor((opcode - opcodeBase) / lineRange);
      line += lineBase + ((opcode - opcodeBase) % lineRange);
      appendRow();
    } else if (opcode === LNS.extended) runExtended();
    else if (opcode === LNS.copy) appendRow();
    else if (opcode === LNS.advance_pc) address += stride * reader.uleb128();
    else if (opcode === LNS.advance_line) line += reader.sleb128();
    else if (opcode === LNS.set_file) file = reader.uleb128();
    else if (opcode === LNS.negate_stmt) isStmt = !isStmt;
    else if (opcode === LNS.const_add_pc)
      address += stride * Math.floor((255 - opcodeBase) / lineRange);
    else if (opcode === LNS.fixed_advance_pc) address += reader.fixed(2);
    else for (let left = operandCounts[opcode] ?? 0; left > 0; left -= 1) reader.uleb128();
  }
  return rows;
}
