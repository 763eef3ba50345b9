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
import { ElfFile } from './file.ts';

/** Only the dynamic linker still sets it. */
const MAP_DENYWRITE = 0x800;
const name = Buffer.from('pthread_mutex_lock\0');

/**
 * Call after each mapping of a file. It changes the library's symbol table before the dynamic
 * linker reads it.
 */
export function hookLocks({ channel, memory }: Guest, base: number, request: MapRequest): void {
  const { file, offset, flags, protection } = request;
  if (!file || offset !== 0 || !(flags & MAP_DENYWRITE) || basename(file.path) !== 'libc.so.6')
    return;
  const elf = new ElfFile(file.hostPath);
  const table = elf.sections.get('.dynsym');
  const [symbols, names] = [elf.read(table), elf.read(elf.sections.get('.dynstr'))];
  const nameAt = names.indexOf(name);
  for (let at = 0; table !== undefined && at < symbols.length; at += Elf64_Sym.sizeof) {
    if (Elf64_Sym.st_name.get(symbols, at) !== nameAt) continue;
    const hook = channel.ask(command.hookLock, base + Elf64_Sym.st_value.get(symbols, at));
    const valueAt = base + table.address + at + Elf64_Sym.st_value.offset;
    channel.realCall('mprotect', [pageFloor(valueAt), pageBytes, PROT.READ | PROT.WRITE]);
    memory.setInt64(valueAt, hook - base);
    channel.realCall('mprotect', [pageFloor(valueAt), pageBytes, protection]);
  }
}
