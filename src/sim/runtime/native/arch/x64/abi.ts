/** The binary interface of x86-64 Linux. */

import { EM_X86_64 } from '#packages/struct-layout/elf';
import { chars, i64, struct, u32 } from '#packages/struct-layout/struct';
import { shims } from '#packages/syscall-shim/built';
import { command } from '#packages/syscall-shim/protocol';
import { timespec } from '../../layouts.ts';
import { x64Calls } from '../call-names.ts';
import type { Abi } from '../types.ts';
import { synchronizes } from './instructions.ts';
import { decodeRegisters } from './registers.ts';

const OSXSAVE = 1 << 27;
const int3 = 0xcc;
const [rbp, rsp] = [6, 7];
const time = chars(timespec.sizeof);

// biome-ignore format: a table
const stat = struct({
  st_dev: i64, st_ino: i64, st_nlink: i64, st_mode: u32, st_uid: u32, st_gid: u32, st_rdev: i64,
  st_size: i64, st_blksize: i64, st_blocks: i64, st_atim: time, st_mtim: time, st_ctim: time,
  _: chars(24),
});

export const x64Abi: Abi = {
  title: 'x86-64',
  machine: 'x86_64',
  isExperimental: false,
  elfMachine: EM_X86_64,
  shim: shims.x64,
  callNames: x64Calls,
  openFlags: { DIRECT: 0x4000, LARGEFILE: 0x8000, DIRECTORY: 0x1_0000, NOFOLLOW: 0x2_0000 },
  lowMapFlag: 0x40,
  stat,
  epollEventBytes: 12,
  clonesTlsFirst: false,
  minSignalStackBytes: 3632,
  libraryFlags: 0x303,
  cpuinfoFeatures: 'flags\t\t: fpu tsc sse sse2',
  breakpoint: { offset: 0, byte: int3 },
  synchronizes,
  frames: {
    fp: rbp,
    sp: rsp,
    atEntry: { register: rsp, offset: 8, savedReturn: -8 },
    hasRecordAtTop: true,
  },
  registers: decodeRegisters,
  hostProblem(launcher) {
    launcher().ask(command.cpuid, 1);
    return launcher().data.readInt32LE(8) & OSXSAVE ? undefined : 'the CPU has no XSAVE';
  },
};
