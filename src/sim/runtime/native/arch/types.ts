/**
 * What differs between architectures. The kernel depends on an `Abi`, and a `Cpu` depends on the
 * kernel.
 */

import type { Struct } from '#packages/struct-layout/struct';
import type { MappedFile } from '../call.ts';
import type { ElfFile } from '../elf/file.ts';
import type { Guest } from '../guest.ts';
import type { Channel } from '../shim/channel.ts';
import type { CallNames } from './call-names.ts';

/** Those of a suspended thread. */
export interface Registers {
  readonly pc: number;
  readonly sp: number;
  readonly fp: number;
  /** The return address of the latest call, where a register holds it. */
  readonly link?: number;
  /** The first three of a system call. */
  readonly args: readonly [number, number, number];
  /** The contents of NT_PRSTATUS and NT_FPREGSET. */
  forCore(): { readonly general: Buffer; readonly vector: Buffer };
  /** In gdb's default layout, with the pc moved by a number of the shortest instructions. */
  forGdb(displacement: number): Buffer;
}

/** How to find a function's caller. The canonical frame address (CFA) is the caller's sp. */
export interface FrameRule {
  /** The CFA is this register plus `offset`. Any but fp and sp ends the trace. */
  register: number;
  offset: number;
  /** Relative to the CFA. Undefined while the value is still in its register. */
  savedFp?: number | undefined;
  savedReturn?: number | undefined;
}

type StatNumber =
  'dev' | 'ino' | 'nlink' | 'mode' | 'uid' | 'gid' | 'rdev' | 'size' | 'blksize' | 'blocks';
type Stat = Record<`st_${StatNumber}`, number> & Record<`st_${'a' | 'm' | 'c'}tim`, Buffer>;

export interface Abi {
  /** For messages. */
  readonly title: string;
  /** As `uname -m` prints it. */
  readonly machine: string;
  readonly isExperimental: boolean;
  readonly elfMachine: number;
  /** Executables, in Base64. */
  readonly shim: Readonly<Record<'code' | 'selfTest' | 'addon', string>>;
  readonly callNames: CallNames;
  readonly openFlags: Readonly<Record<'DIRECT' | 'LARGEFILE' | 'DIRECTORY' | 'NOFOLLOW', number>>;
  /** MAP_32BIT, or 0. */
  readonly lowMapFlag: number;
  readonly stat: Pick<Struct<Stat>, 'encode' | 'sizeof'>;
  readonly epollEventBytes: number;
  /** Whether `clone` takes the thread pointer before the address of the child's tid. */
  readonly clonesTlsFirst: boolean;
  readonly minSignalStackBytes: number;
  /** Of a library in /etc/ld.so.cache. */
  readonly libraryFlags: number;
  /** The line of features in /proc/cpuinfo. */
  readonly cpuinfoFeatures: string;
  /** A byte that makes any instruction trap, at this offset in it. */
  readonly breakpoint: { readonly offset: number; readonly byte: number };
  readonly frames: {
    /** DWARF's numbers. */
    readonly fp: number;
    readonly sp: number;
    readonly atEntry: Readonly<FrameRule>;
    /** Whether the saved fp and return address are always next to the CFA. */
    readonly hasRecordAtTop: boolean;
  };
  /** Whether the code between two offsets has an atomic instruction, or calls a target. */
  synchronizes(
    code: Buffer,
    start: number,
    end: number,
    isTarget: (offset: number) => boolean,
  ): boolean;
  /** Decodes the response to `command.threadState`. */
  registers(state: Buffer): Registers;
  /** Why this Linux cannot run the shim. `launcher` starts it, or throws. */
  hostProblem(launcher: () => Channel): string | undefined;
}

export interface CpuIdentity {
  readonly model: string;
  /** Names, separated by spaces. */
  readonly features: string;
}

export type CodeRange = Readonly<Record<'start' | 'offset' | 'size', number>>;

/** The CPU that programs see, and the changes to their code. */
export interface Cpu {
  identity(): CpuIdentity;
  /** AT_HWCAP. */
  capabilities(): number;
  /** Defaults for a program's environment. */
  variables?(): Readonly<Record<string, string>>;
  /** Serves `event.cpuid`. */
  emulateCpuid?(channel: Channel, leaf: number, subleaf: number): void;
  /** For each new mapping of a file that is private and executable. */
  patchCode?(channel: Channel, file: MappedFile, range: CodeRange): void;
  /** Serves `event.hotCall`. */
  rewriteCall?(guest: Guest, at: number, entryAt: number): void;
  /** Keeps logging out of a Go program's schedule, or notes that it cannot. */
  patchGoRuntime(guest: Guest, elf: ElfFile, base: number): void;
}
