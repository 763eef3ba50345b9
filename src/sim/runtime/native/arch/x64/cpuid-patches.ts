/**
 * Where the CPU cannot trap `cpuid`, each one in mapped code becomes `clts`. That is privileged, so
 * it raises the same fault, and the shim emulates both alike.
 */

import { command } from '#packages/syscall-shim/protocol';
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

/** The same bytes also occur in operands and tables, so only whole functions are decoded. */
function sitesIn(elf: ElfFile, segment: Segment): number[] {
  const code = elf.read(segment);
  const isCpuid = (at: number): boolean => code[at] === ESCAPE && code[at + 1] === CPUID;
  const candidateBlocks = new Set<number>();
  for (let at = code.indexOf(CPUID); at >= 0; at = code.indexOf(CPUID, at + 1)) {
    if (isCpuid(at - 1)) candidateBlocks.add(Math.floor(at / blockBytes));
  }
  if (candidateBlocks.size === 0) return [];
  const sites: number[] = [];
  const search = (address: number, size: number): void => {
    const [start, end] = [address - segment.address, address - segment.address + size];
    if (start < 0 || end > code.length) return;
    let block = Math.floor(start / blockBytes);
    while (block * blockBytes < end && !candidateBlocks.has(block)) block += 1;
    if (block * blockBytes >= end) return;
    for (const offset of instructionOffsets(code.subarray(start, end))) {
      if (isCpuid(start + offset)) sites.push(segment.offset + start + offset);
    }
  };
  forEachFrame(elf, search);
  if (elf.goTable) for (const { address, size } of goFunctions(elf)) search(address, size);
  return sites;
}

/** Offsets in the file, in ascending order. */
export const cpuidSites = perFile(({ hostPath }: Pick<MappedFile, 'hostPath'>): number[] => {
  let elf: ElfFile;
  try {
    elf = new ElfFile(hostPath);
  } catch {
    // A program may map code of any format.
    return [];
  }
  return elf.loads
    .flatMap((segment) => (segment.flags & PF_X ? sitesIn(elf, segment) : []))
    .sort((a, b) => a - b);
});

/** Call it for a new mapping that is private and executable. */
export function patchCpuid(
  channel: Channel,
  file: MappedFile,
  { start, offset, size }: CodeRange,
): void {
  const addresses = cpuidSites(file)
    .map((site) => start + site + 1 - offset)
    .filter((at) => at >= start && at < start + size);
  if (addresses.length === 0) return;
  const data = Buffer.concat([words(...addresses), Buffer.alloc(addresses.length, CLTS)]);
  channel.ask(command.patch, addresses.length, 0, 0, data);
}
