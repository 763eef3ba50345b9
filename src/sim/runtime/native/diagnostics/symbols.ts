/** The names of functions, from an ELF symbol table or from Go's table of functions. */

import { Elf64_Sym, STT_FUNC } from '#packages/struct-layout/elf';
import { type ElfFile, perFile, stringAt } from '../elf/file.ts';
import { getWord } from '../words.ts';
import { demangleRust } from './rust-symbol.ts';

/** Takes an address as the file has it. */
export type FunctionAt = (
  address: number,
) => { readonly name: string; readonly address: number } | undefined;

/** The first word of Go's table, by the release that introduced its layout. */
const goMagic = { 2: 0xffff_fffb, 16: 0xffff_fffa } as const;

const rustEscapes: Readonly<Record<string, string>> = {
  LT: '<',
  GT: '>',
  LP: '(',
  RP: ')',
  RF: '&',
  BP: '*',
  C: ',',
};

const unescapeRust = (part: string): string =>
  part
    .replace(/^_\$/, '$')
    .replaceAll('..', '::')
    .replace(/\$u([0-9a-f]{2})\$/g, (_, code: string) =>
      String.fromCharCode(Number.parseInt(code, 16)),
    )
    .replace(/\$([A-Z]+)\$/g, (all, name: string) => rustEscapes[name] ?? all);

/** The path in a C++ or Rust symbol, without its types. Other names are returned as they are. */
export function demangle(symbol: string): string {
  if (/^_R[CIMNXY]/.test(symbol)) return demangleRust(symbol);
  if (!symbol.startsWith('_Z')) return symbol;
  // Each component has its length in front.
  const length = /N?K?L?(?:St)?(\d+)/y;
  const parts = /^_ZN?K?St/.test(symbol) ? ['std'] : [];
  length.lastIndex = 2;
  for (let found = length.exec(symbol); found !== null; found = length.exec(symbol)) {
    const start = length.lastIndex;
    length.lastIndex += Number(found[1]);
    parts.push(unescapeRust(symbol.slice(start, length.lastIndex)));
    if (symbol[2] !== 'N') break;
  }
  return parts.filter((part) => !/^h[0-9a-f]{16}$/.test(part)).join('::') || symbol;
}

function elfNames(elf: ElfFile): FunctionAt {
  const [table, strings] = elf.sections.has('.symtab')
    ? ['.symtab', '.strtab']
    : ['.dynsym', '.dynstr'];
  const symbols = elf.read(elf.sections.get(table));
  const names = elf.read(elf.sections.get(strings));
  return (address) => {
    for (let at = 0; at + Elf64_Sym.sizeof <= symbols.length; at += Elf64_Sym.sizeof) {
      const offset = address - Elf64_Sym.st_value.get(symbols, at);
      if (offset < 0 || offset >= Elf64_Sym.st_size.get(symbols, at)) continue;
      if ((Elf64_Sym.st_info.get(symbols, at) & 15) === STT_FUNC)
        return {
          name: demangle(stringAt(names, Elf64_Sym.st_name.get(symbols, at))),
          address: address - offset,
        };
    }
    return undefined;
  };
}

/**
 * Offsets in Go's table. Its index has pairs of a function's address and the offset of its record,
 * each `width` bytes wide.
 */
function goLayout(table: Buffer, text: number) {
  const word = (index: number): number => getWord(table, 8 * index);
  const magic = table.readUInt32LE();
  if (magic === goMagic[2]) return { width: 8, base: 0, names: 0, index: 16, records: 0 };
  if (magic === goMagic[16])
    return { width: 8, base: 0, names: word(3), index: word(7), records: word(7) };
  return { width: 4, base: word(3) || text, names: word(4), index: word(8), records: word(8) };
}

export interface FunctionSymbol {
  readonly name: string;
  readonly address: number;
  readonly size: number;
}

/** In ascending order, with mangled names. Empty for a stripped file. */
export function elfFunctions(elf: ElfFile): FunctionSymbol[] {
  const names = elf.read(elf.sections.get('.strtab'));
  return Elf64_Sym.decodeAll(elf.read(elf.sections.get('.symtab')))
    .filter((one) => (one.st_info & 15) === STT_FUNC && one.st_value > 0 && one.st_size > 0)
    .map((one) => ({
      name: stringAt(names, one.st_name),
      address: one.st_value,
      size: one.st_size,
    }))
    .sort((a, b) => a.address - b.address);
}

function readGoFunctions(elf: ElfFile): FunctionSymbol[] {
  const table = elf.read(elf.goTable);
  const { width, base, names, index, records } = goLayout(
    table,
    elf.sections.get('.text')?.address ?? 0,
  );
  const field = (i: number): number => table.readUInt32LE(index + i * width);
  return Array.from({ length: getWord(table, 8) }, (_, i) => ({
    name: stringAt(table, names + table.readInt32LE(records + field(2 * i + 1) + width)),
    address: base + field(2 * i),
    size: field(2 * i + 2) - field(2 * i),
  }));
}

/** In ascending order. Empty for a table of an unknown layout. */
export const goFunctions = perFile((elf): readonly FunctionSymbol[] => {
  try {
    return readGoFunctions(elf);
  } catch (error) {
    if (error instanceof RangeError) return [];
    throw error;
  }
});

const goNames =
  (elf: ElfFile): FunctionAt =>
  (at) =>
    goFunctions(elf).find(({ address, size }) => at >= address && at < address + size);

export const namesOf = (elf: ElfFile): FunctionAt =>
  elf.goTable === undefined || elf.sections.has('.symtab') ? elfNames(elf) : goNames(elf);
