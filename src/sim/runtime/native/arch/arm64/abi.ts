/** The binary interface of ARM64 Linux. */

import { EM_AARCH64 } from '#packages/struct-layout/elf';
import { chars, i32, i64, struct, u32 } from '#packages/struct-layout/struct';
import { shims } from '#packages/syscall-shim/built';
import { timespec } from '../../layouts.ts';
import { arm64Calls } from '../call-names.ts';
import type { Abi } from '../types.ts';
import { hostKernel, kernelProblem } from './host.ts';
import { decodeRegisters } from './registers.ts';

const [fp, sp] = [29, 31];
const time = chars(timespec.sizeof);

// biome-ignore format: a table
const stat = struct({
  st_dev: i64, st_ino: i64, st_mode: u32, st_nlink: u32, st_uid: u32, st_gid: u32, st_rdev: i64,
  _padding: i64, st_size: i64, st_blksize: i32, st_blocks: i64,
  st_atim: time, st_mtim: time, st_ctim: time, _: chars(8),
});

export const arm64Abi: Abi = {
  title: 'ARM64',
  machine: 'aarch64',
  isExperimental: true,
  elfMachine: EM_AARCH64,
  shim: shims.arm64,
  callNames: arm64Calls,
  openFlags: { DIRECTORY: 0x4000, NOFOLLOW: 0x8000, DIRECT: 0x1_0000, LARGEFILE: 0x2_0000 },
  lowMapFlag: 0,
  stat,
  epollEventBytes: 16,
  clonesTlsFirst: true,
  minSignalStackBytes: 5120,
  libraryFlags: 0xa03,
  cpuinfoFeatures: 'Features\t: fp asimd',
  // All encodings with this top byte are reserved, and raise SIGILL.
  breakpoint: { offset: 3, byte: 0x01 },
  synchronizes(code, start, end, isTarget) {
    for (let at = start; at >= 0 && at + 4 <= Math.min(end, code.length); at += 4) {
      const word = code.readInt32LE(at);
      const isExclusiveOrOrdered = (word & 0x3f00_0000) === 0x0800_0000;
      const isAtomic = (word & 0x3f20_0c00) === 0x3820_0000;
      const isBranch = (word & 0x7c00_0000) === 0x1400_0000;
      if (isExclusiveOrOrdered || isAtomic || (isBranch && isTarget(at + ((word << 6) >> 4))))
        return true;
    }
    return false;
  },
  frames: { fp, sp, atEntry: { register: sp, offset: 0 }, hasRecordAtTop: false },
  registers: decodeRegisters,
  hostProblem: () => kernelProblem(hostKernel()),
};
