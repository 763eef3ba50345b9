/** Finds lock, channel and atomic operations in machine code. A mistake only misranks a line. */

import { Elf64_Rela, Elf64_Sym } from '#packages/struct-layout/elf';
import { abi } from '../arch/abi.ts';
import type { FunctionSymbol } from '../diagnostics/symbols.ts';
import { type ElfFile, stringAt } from '../elf/file.ts';

/** Of Go, C, C++ and Rust. The last two are mangled. */
const operations = [
  /^(?:(?:internal\/)?sync[./](?!\(\*Pool)|runtime\.(?:chansend|chanrecv|closechan|select))/,
  /^(?:(?:pthread|uv)_(?:mutex|rwlock|cond)|mtx|cnd|sem)_(?!init|destroy)/,
  /^_ZNK?St.{0,8}(?:mutex|_?lock_guard|(?:unique|shared|scoped)_lock|_*atomic|condition_var)/,
  /^_[ZR].*(?:(?:[mM]utex|RwLock).*\d(?:[lL]ock|[uU]nlock|try_lock|read|write)|(?:Mutex|RwLock\w+)Guard.*4drop|drop_(?:in_place|glue).*(?:Mutex|RwLock\w+)Guard|4sync(?:6atomic|4mpsc))/,
];

const isOperation = (name: string): boolean => operations.some((one) => one.test(name));

const pltEntryBytes = 16;

/** Those functions, with their entries in the PLT and the GOT. */
function targetsIn(elf: ElfFile, functions: readonly FunctionSymbol[]): ReadonlySet<number> {
  const targets = new Set(functions.filter((f) => isOperation(f.name)).map((f) => f.address));
  const read = (name: string): Buffer => elf.read(elf.sections.get(name));
  const [symbols, names] = [Elf64_Sym.decodeAll(read('.dynsym')), read('.dynstr')];
  const jumps = Elf64_Rela.decodeAll(read('.rela.plt')).sort((a, b) => a.r_offset - b.r_offset);
  const plt = elf.sections.get('.plt.sec') ?? elf.sections.get('.plt');
  for (const [i, one] of [...jumps, ...Elf64_Rela.decodeAll(read('.rela.dyn'))].entries()) {
    const name = stringAt(names, symbols[Math.floor(one.r_info / 2 ** 32)]?.st_name ?? 0);
    if (name === '' ? !targets.has(one.r_addend) : !isOperation(name)) continue;
    targets.add(one.r_offset);
    if (plt && i < jumps.length)
      targets.add(plt.address + plt.size - pltEntryBytes * (jumps.length - i));
  }
  return targets;
}

/** Returns whether the instructions between two addresses include such an operation. */
export function synchronizationIn(
  elf: ElfFile,
  functions: readonly FunctionSymbol[],
): (start: number, end: number) => boolean {
  const targets = targetsIn(elf, functions);
  const text = elf.sections.get('.text');
  const [code, base] = [elf.read(text), text?.address ?? 0];
  const isTarget = (offset: number): boolean => targets.has(base + offset);
  return (start, end) => abi.synchronizes(code, start - base, end - base, isTarget);
}
