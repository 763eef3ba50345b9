/**
 * The CPU that programs see: the host's, without its sources of nondeterminism and with the same
 * values on every core.
 */

import { command } from '#packages/syscall-shim/protocol';
import { launcher } from '../../launcher.ts';
import { platform } from '../../platform.ts';
import type { CpuIdentity } from '../types.ts';

type Registers = readonly [eax: number, ebx: number, ecx: number, edx: number];

const extended = 0x8000_0000;
const ARCH_SET_CPUID = 0x1012;

/**
 * The visible features, by bit: x86-64-v3 and the cryptographic extensions, which most machines
 * share. RDRAND, RDSEED, RDPID and transactional memory are not among them.
 */
// biome-ignore format: a table
const features = {
  basic: {
    sse3: 0, pclmulqdq: 1, ssse3: 9, fma: 12, cx16: 13, sse4_1: 19, sse4_2: 20, movbe: 22, popcnt: 23,
    aes: 25, xsave: 26, osxsave: 27, avx: 28, f16c: 29,
  },
  structured: { bmi1: 3, avx2: 5, bmi2: 8, erms: 9, adx: 19, sha: 29 },
  extended: { lahf: 0, lzcnt: 5, prefetchw: 8 },
} as const;

const maskOf = (bits: Readonly<Record<string, number>>): number =>
  Object.values(bits).reduce((mask, bit) => mask | (1 << bit), 0);

const none: Registers = [0, 0, 0, 0];

/** With 8 ways and lines of 64 bytes. Real caches differ between the cores of a hybrid CPU. */
function cache(level: number, type: number, kibibytes: number): Registers {
  const description = ((platform.cpus - 1) << 26) | 0x100 | (level << 5) | type;
  return [description, (7 << 22) | 63, 2 * kibibytes - 1, 0];
}

const caches = [cache(1, 1, 32), cache(1, 2, 32), cache(2, 3, 1024), cache(3, 3, 16_384)];

const realValues = new Map<string, Registers>();

/** Cached, because the instruction is slow in a virtual machine. */
function real(leaf: number, subleaf = 0): Registers {
  const key = `${leaf}/${subleaf}`;
  if (!realValues.has(key)) {
    launcher().ask(command.cpuid, leaf, subleaf);
    const at = (offset: number): number => launcher().data.readUInt32LE(offset);
    realValues.set(key, [at(0), at(4), at(8), at(12)]);
  }
  return realValues.get(key) as Registers;
}

/** The results may be negative; only their low 32 bits count. */
export function cpuid(leaf: number, subleaf = 0): Registers {
  const [a, b, c, d] = real(leaf);
  switch (leaf) {
    case 0:
      return [Math.min(a, 0xd), b, c, d];
    case 1:
      return [a, (b & 0xffff) | (platform.cpus << 16), c & maskOf(features.basic), d];
    case 2:
      // Refers to leaf 4.
      return [0xff01, 0, 0, 0];
    case 4:
    case extended + 0x1d:
      return caches[subleaf] ?? none;
    case 7:
      return subleaf === 0 ? [0, b & maskOf(features.structured), 0, 0] : none;
    case 0xd:
      return real(leaf, subleaf);
    case extended:
      return [Math.min(a, extended + 8), b, c, d];
    case extended + 1:
      return [a, b, c & maskOf(features.extended), d];
    case extended + 6:
      return [0, 0, (1024 << 16) | 0x6040, 0];
    case extended + 8:
      return [a, 0, platform.cpus - 1, 0];
    default:
      return leaf > extended && leaf < extended + 8 ? [a, b, c, d] : none;
  }
}

let canTrap: boolean | undefined;

/** Otherwise code that `code-patches.ts` cannot decode sees the host's CPU. */
export function trapsCpuid(): boolean {
  canTrap ??= launcher().realCall('arch_prctl', [ARCH_SET_CPUID, 1]) === 0;
  return canTrap;
}

export function cpuIdentity(): CpuIdentity {
  const brand = Uint32Array.from([2, 3, 4].flatMap((leaf) => real(extended + leaf)));
  const namesIn = (value: number, bits: Readonly<Record<string, number>>): string[] =>
    Object.entries(bits).flatMap(([name, bit]) => ((value >> bit) & 1 ? [name] : []));
  const names = [
    ...namesIn(cpuid(1)[2], features.basic),
    ...namesIn(cpuid(7)[1], features.structured),
    ...namesIn(cpuid(extended + 1)[2], features.extended),
  ];
  const model = Buffer.from(brand.buffer).toString('latin1').replaceAll('\0', '').trim();
  return { model, features: names.join(' ') };
}
