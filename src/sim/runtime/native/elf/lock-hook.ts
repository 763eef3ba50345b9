/**
 * Routes glibc's `pthread_mutex_lock` through the vDSO, which yields in a loop that does nothing
 * but lock. An uncontended lock makes no system call, so a thread that polls a queue under one
 * would keep all others from running.
 */

import { basename } from 'node:path';
import { Elf64_Sym } from '#packages/struct-layout/elf';
import { command } from '#packages/syscall-shim/protocol';
import type { Guest } from '../guest.ts';
import type { MapRequest } from '../memory/address-space.ts';
import { PROT, pageBytes, pageFloor } from '../platform.ts';
import { ElfFile, perFile } from './file.ts';

/** Only the dynamic linker still sets it. */
const MAP_DENYWRITE = 0x800;
const name = Buffer.from('pthread_mutex_lock\0');

/** The value of each version of the symbol, and the address of that value. */
const lockSymbolsOf = perFile(({ hostPath }: Pick<ElfFile, 'hostPath'>) => {
  const elf = new ElfFile(hostPath);
  const table = elf.sections.get('.dynsym');
  const [symbols, names] = [elf.read(table), elf.read(elf.sections.get('.dynstr'))];
  const nameAt = names.indexOf(name);
  const found: { readonly value: number; readonly address: number }[] = [];
  for (let at = 0; table !== undefined && at < symbols.length; at += Elf64_Sym.sizeof) {
    if (Elf64_Sym.st_name.get(symbols, at) !== nameAt) continue;
    const address = table.address + at + Elf64_Sym.st_value.offset;
    found.push({ value: Elf64_Sym.st_value.get(symbols, at), address });
  }
  return found;
});

/**
 * Call after each mapping of a file. It changes the library's symbol table before the dynamic
 * linker reads it.
 */
export function hookLocks({ channel, memory }: Guest, base: number, request: MapRequest): void {
  const { file, offset, flags, protection } = request;
  if (!file || offset !== 0 || !(flags & MAP_DENYWRITE) || basename(file.path) !== 'libc.so.6')
    return;
  for (const { value, address } of lockSymbolsOf(file)) {
    const hook = channel.ask(command.hookLock, base + value);
    const valueAt = base + address;
    channel.realCall('mprotect', [pageFloor(valueAt), pageBytes, PROT.READ | PROT.WRITE]);
    memory.setInt64(valueAt, hook - base);
    channel.realCall('mprotect', [pageFloor(valueAt), pageBytes, protection]);
  }
}
