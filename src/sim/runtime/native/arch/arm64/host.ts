/** The real ARM64 kernel, whose page size and address space depend on its build. */

import { readFileSync } from 'node:fs';
import { i64, struct } from '#packages/struct-layout/struct';
import { address } from '#packages/syscall-shim/protocol';
import { AT } from '../../elf/auxiliary.ts';
import { pageBytes } from '../../platform.ts';

export interface HostKernel {
  readonly release: string;
  readonly pageBytes: number;
  /** An address in this process's stack, which is near the top of the address space. */
  readonly stackAt: number;
  readonly capabilities: number;
}

function readKernel(): HostKernel {
  const entries = struct({ type: i64, value: i64 }).decodeAll(readFileSync('/proc/self/auxv'));
  const entry = (type: number): number => entries.find((one) => one.type === type)?.value ?? 0;
  return {
    release: readFileSync('/proc/sys/kernel/osrelease', 'utf8').trim(),
    pageBytes: entry(AT.PAGESZ),
    stackAt: entry(AT.RANDOM),
    capabilities: entry(AT.HWCAP),
  };
}

let known: HostKernel | undefined;

export function hostKernel(): HostKernel {
  known ??= readKernel();
  return known;
}

export function kernelProblem(kernel: HostKernel): string | undefined {
  const [major = 0, minor = 0] = kernel.release.split(/\D/).map(Number);
  const need = 'native programs on ARM64 need';
  // Older ones lack PR_SET_TSC, so programs could read the real time.
  if (major < 6 || (major === 6 && minor < 12))
    return `${need} Linux 6.12 or newer, and this is ${kernel.release}`;
  if (kernel.pageBytes !== pageBytes)
    return `${need} 4 KiB pages, and this kernel has ${kernel.pageBytes / 1024} KiB`;
  if (kernel.stackAt < address.vdso)
    return `${need} 48-bit addresses, and this kernel has ${Math.ceil(Math.log2(kernel.stackAt))} bits`;
  return undefined;
}
