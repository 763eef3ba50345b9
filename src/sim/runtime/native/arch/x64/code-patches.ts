/**
 * Each `cpuid`, `rdtsc` and `rdtscp` in mapped code becomes a privileged instruction, which the
 * shim emulates. The CPU's own traps cover only the code that cannot be patched, because Linux
 * turns them on and off at every context switch. In a virtual machine that triples the cost of a
 * round trip.
 */

import { command, limit } from '#packages/syscall-shim/protocol';
import type { MappedFile } from '../../call.ts';
import { forEachFrame } from '../../diagnostics/frame-rules.ts';
import { goFunctions } from '../../diagnostics/symbols.ts';
import { ElfFile, perFile, type Segment } from '../../elf/file.ts';
import type { Channel } from '../../shim/channel.ts';
import { words } from '../../words.ts';
import type { CodeRange } from '../types.ts';
import { instructionOffsets } from './instructions.ts';

type Trap = 'cpuid' | 'counter';

interface Instruction {
  readonly trap: Trap;
  readonly bytes: Buffer;
  /** Replaces the last byte. The first stays, so a breakpoint can replace and restore it. */
  readonly lastByte: number;
}

/** They become `clts`, `rdmsr` and `swapgs`. */
const instructions: readonly Instruction[] = [
  { trap: 'cpuid', bytes: Buffer.of(0x0f, 0xa2), lastByte: 0x06 },
  { trap: 'counter', bytes: Buffer.of(0x0f, 0x31), lastByte: 0x32 },
  { trap: 'counter', bytes: Buffer.of(0x0f, 0x01, 0xf9), lastByte: 0xf8 },
];

const PF_X = 1;
/** Libraries with such code, as OpenSSL and Nettle, examine the CPU in their constructors. */
const loadingRoundTrips = 1024;
const dataSections = /^\.(?:rodata|eh_frame|gcc_except_table|rela|dyn|gnu\.|hash|gopclntab)/;

interface Site extends Instruction {
  /** In the file. */
  readonly offset: number;
}

interface Sites {
  readonly sites: readonly Site[];
  /** The traps whose instructions may also be in code that could not be decoded. */
  readonly neededTraps: ReadonlySet<Trap>;
}

/** Every occurrence of the instructions' bytes, in ascending order. */
function candidatesIn(code: Buffer, segment: Segment): Site[] {
  const candidates: Site[] = [];
  for (const one of instructions) {
    for (let at = code.indexOf(one.bytes); at >= 0; at = code.indexOf(one.bytes, at + 1))
      candidates.push({ ...one, offset: segment.offset + at });
  }
  return candidates.sort((a, b) => a.offset - b.offset);
}

function indexFrom(sorted: readonly Site[], offset: number): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((sorted[middle] as Site).offset >= offset) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** The same bytes also occur in operands and tables, so only whole functions are decoded. */
function sitesIn(elf: ElfFile, segment: Segment): { sites: Site[]; undecoded: Site[] } {
  const code = elf.read(segment);
  const candidates = candidatesIn(code, segment);
  const undecoded = new Set(candidates);
  const sites: Site[] = [];
  const search = (address: number, size: number): void => {
    const start = address - segment.address;
    if (start < 0 || start + size > code.length) return;
    const offset = segment.offset + start;
    const [from, to] = [indexFrom(candidates, offset), indexFrom(candidates, offset + size)];
    if (from === to) return;
    const boundaries = instructionOffsets(code.subarray(start, start + size));
    if (boundaries.length === 0) return;
    for (const one of candidates.slice(from, to)) {
      if (undecoded.delete(one) && boundaries.includes(one.offset - offset)) sites.push(one);
    }
  };
  if (undecoded.size > 0) forEachFrame(elf, search);
  if (undecoded.size > 0 && elf.goTable)
    for (const { address, size } of goFunctions(elf)) search(address, size);
  // Some linkers put read-only data into the segment of the code.
  const data = [...elf.sections].filter(([name]) => dataSections.test(name));
  const isData = (at: number): boolean =>
    data.some(([, { offset, size }]) => at >= offset && at < offset + size);
  return { sites, undecoded: [...undecoded].filter(({ offset }) => !isData(offset)) };
}

export const patchSites = perFile(({ hostPath }: Pick<MappedFile, 'hostPath'>): Sites => {
  let elf: ElfFile;
  try {
    elf = new ElfFile(hostPath);
  } catch {
    // A program may map code of any format.
    return { sites: [], neededTraps: new Set(['cpuid', 'counter']) };
  }
  const parts = elf.loads.filter(({ flags }) => flags & PF_X).map((one) => sitesIn(elf, one));
  return {
    sites: parts.flatMap(({ sites }) => sites),
    neededTraps: new Set(parts.flatMap(({ undecoded }) => undecoded.map(({ trap }) => trap))),
  };
});

/** Call it for a new mapping that is private and executable. */
export function patchCode(
  channel: Channel,
  file: MappedFile,
  { start, offset, size }: CodeRange,
): void {
  const { sites, neededTraps } = patchSites(file);
  if (neededTraps.has('cpuid'))
    channel.queue(command.trapCpuid, /\.so\b/.test(file.path) ? loadingRoundTrips : limit.never);
  if (neededTraps.has('counter')) channel.queue(command.trapCounter);
  const patches = sites
    .filter(({ trap }) => trap === 'cpuid' || !neededTraps.has(trap))
    .map((site) => ({ ...site, at: start + site.offset + site.bytes.length - 1 - offset }))
    .filter(({ at }) => at >= start && at < start + size);
  if (patches.length === 0) return;
  const data = Buffer.concat([
    words(...patches.map(({ at }) => at)),
    Buffer.from(patches.map(({ lastByte }) => lastByte)),
  ]);
  channel.ask(command.patch, patches.length, 0, 0, data);
}
