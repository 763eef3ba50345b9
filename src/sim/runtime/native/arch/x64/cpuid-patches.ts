/**
 * Each `cpuid` in mapped code becomes `clts`, which is privileged, and which the shim emulates.
 * Only some CPUs can trap `cpuid` itself, and that slows every context switch.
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

/** The second bytes. The first is the same, so a breakpoint can replace and restore it. */
const [CPUID, CLTS] = [0xa2, 0x06];
const ESCAPE = 0x0f;
const PF_X = 1;
const blockBytes = 256;
/** Libraries with such code, as OpenSSL and Nettle, examine the CPU in their constructors. */
const loadingRoundTrips = 1024;
const dataSections = /^\.(?:rodata|eh_frame|gcc_except_table|rela|dyn|gnu\.|hash|gopclntab)/;

interface Sites {
  /** In the file, in ascending order. */
  readonly offsets: readonly number[];
  /** Otherwise code that could not be decoded may hold more. */
  readonly isComplete: boolean;
}

/** The same bytes also occur in operands and tables, so only whole functions are decoded. */
function sitesIn(elf: ElfFile, segment: Segment): Sites {
  const code = elf.read(segment);
  const candidates: number[] = [];
  for (let at = code.indexOf(CPUID); at >= 0; at = code.indexOf(CPUID, at + 1)) {
    if (code[at - 1] === ESCAPE) candidates.push(at - 1);
  }
  const undecoded = new Set(candidates);
  const blocks = new Set(candidates.map((at) => Math.floor(at / blockBytes)));
  const offsets: number[] = [];
  const search = (address: number, size: number): void => {
    const start = address - segment.address;
    const end = start + size;
    if (start < 0 || end > code.length) return;
    let block = Math.floor(start / blockBytes);
    while (block * blockBytes < end && !blocks.has(block)) block += 1;
    if (block * blockBytes >= end) return;
    const instructions = instructionOffsets(code.subarray(start, end));
    if (instructions.length === 0) return;
    for (const at of undecoded) {
      if (at < start || at >= end) continue;
      undecoded.delete(at);
      if (instructions.includes(at - start)) offsets.push(segment.offset + at);
    }
  };
  if (undecoded.size > 0) forEachFrame(elf, search);
  if (undecoded.size > 0 && elf.goTable)
    for (const { address, size } of goFunctions(elf)) search(address, size);
  // Some linkers put read-only data into the segment of the code.
  const data = [...elf.sections].filter(([name]) => dataSections.test(name));
  const isData = (at: number): boolean =>
    data.some(([, { offset, size }]) => at >= offset && at < offset + size);
  return { offsets, isComplete: undecoded.values().every((at) => isData(segment.offset + at)) };
}

export const cpuidSites = perFile(({ hostPath }: Pick<MappedFile, 'hostPath'>): Sites => {
  let elf: ElfFile;
  try {
    elf = new ElfFile(hostPath);
  } catch {
    // A program may map code of any format.
    return { offsets: [], isComplete: false };
  }
  const parts = elf.loads.filter(({ flags }) => flags & PF_X).map((one) => sitesIn(elf, one));
  return {
    offsets: parts.flatMap(({ offsets }) => offsets).sort((a, b) => a - b),
    isComplete: parts.every(({ isComplete }) => isComplete),
  };
});

/** Call it for a new mapping that is private and executable. */
export function patchCpuid(
  channel: Channel,
  file: MappedFile,
  { start, offset, size }: CodeRange,
): void {
  const { offsets, isComplete } = cpuidSites(file);
  if (!isComplete)
    channel.queue(command.trapCpuid, /\.so\b/.test(file.path) ? loadingRoundTrips : limit.never);
  const addresses = offsets
    .map((site) => start + site + 1 - offset)
    .filter((at) => at >= start && at < start + size);
  if (addresses.length === 0) return;
  const data = Buffer.concat([words(...addresses), Buffer.alloc(addresses.length, CLTS)]);
  channel.ask(command.patch, addresses.length, 0, 0, data);
}
