/** Recognizes the start of a panic, while the stack still shows its cause. */

import { Elf64_Sym } from '#packages/struct-layout/elf';
import type { LoadedProgram } from '../elf/loader.ts';
import type { Guest } from '../guest.ts';
import { readMemory } from './memory.ts';
import { registersOf } from './registers.ts';

const messageStart = /\bpanicked at |^(?:panic|fatal error): /;
const messageStartBytes = 512;

/** Go prints its message on another stack, from which gdb cannot unwind. */
const goFunctions = ['runtime.fatalpanic', 'runtime.fatal', 'runtime.throw'];

const known = new WeakMap<LoadedProgram, readonly number[]>();

function findGoFunctions({ elf, base }: LoadedProgram): number[] {
  const names = elf.read(elf.sections.get('.strtab'));
  const before = goFunctions.map((name) => names.indexOf(`\0${name}\0`));
  return Elf64_Sym.decodeAll(elf.read(elf.sections.get('.symtab')))
    .filter(({ st_name }) => st_name > 0 && before.includes(st_name - 1))
    .map(({ st_value }) => base + st_value);
}

/** The addresses at which a panic begins. Empty if only its message tells. */
export function panicEntriesOf({ program }: Guest): readonly number[] {
  if (program?.elf.goTable === undefined) return [];
  const entries = known.get(program) ?? findGoFunctions(program);
  known.set(program, entries);
  return entries;
}

/** For a guest that is stopped before a `write`. */
export function isPrintingPanic(guest: Guest): boolean {
  if (panicEntriesOf(guest).length > 0) return false;
  const [, at, size] = registersOf(guest, 0).args;
  const text = readMemory(guest, at, Math.min(size, messageStartBytes));
  return messageStart.test(text.toString('latin1'));
}
