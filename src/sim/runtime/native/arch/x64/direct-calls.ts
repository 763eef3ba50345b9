/**
 * Rewrites a `syscall` that traps often. Its two bytes become a short jump to unreachable padding
 * nearby, which jumps on into the shim (see `direct-calls.c`). No other instruction moves, so jump
 * targets, return addresses and unwind tables stay valid. A site without such padding keeps
 * trapping.
 */

import { command } from '#packages/syscall-shim/protocol';
import type { MappedFile } from '../../call.ts';
import { ints } from '../../descriptors/structs.ts';
import { forEachFrame } from '../../diagnostics/frame-rules.ts';
import { goFunctions } from '../../diagnostics/symbols.ts';
import { ElfFile, perFile } from '../../elf/file.ts';
import { errnoOf, NotSimulated } from '../../errors.ts';
import type { Guest } from '../../guest.ts';
import { words } from '../../words.ts';
import { endOf, instructionOffsets } from './instructions.ts';

const syscall = Buffer.of(0x0f, 0x05);
const SHORT_JUMP = 0xeb;
/** `jmp *address`, without its 32-bit address. */
const jumpThrough = Buffer.of(0xff, 0x24, 0x25);
const jumpBytes = jumpThrough.length + 4;
const reachBytes = 128;
/** Of the padding after a function. */
const alignmentBytesMax = 64;

// These match an instruction in hex.
/** `ret`, a direct `jmp`, or `ud2`. */
const endsFlow = /^(?:c3|e9.{8}|eb..|0f0b)$/;
/** `int3`, or a long `nop`. Unoptimized code jumps to short ones. */
const filler = /^(?:cc|(?:66|2e)*0f1f.+)$/;

interface Padding {
  /** From the end of the `syscall`. */
  readonly distance: number;
  readonly bytes: Buffer;
}

/** The offsets in a function, or just after its `size`, where no thread executes a jump's bytes. */
function paddingsIn(code: Buffer, size: number): number[] {
  const offsets = instructionOffsets(code.subarray(0, size));
  return offsets.flatMap((at, i) => {
    const end = offsets[i + 1] ?? size;
    return endsFlow.test(code.toString('hex', at, end)) && isFilled(code, end) ? [end] : [];
  });
}

function isFilled(code: Buffer, start: number): boolean {
  let at = start;
  while (at < start + jumpBytes) {
    const end = endOf(code, at);
    if (!(end <= code.length && filler.test(code.toString('hex', at, end)))) return false;
    at = end;
  }
  return true;
}

function paddingsNear(elf: ElfFile, offset: number): Padding[] {
  const segment = elf.loads.find((one) => offset >= one.offset && offset < one.offset + one.size);
  if (segment === undefined) return [];
  const from = segment.address + offset - segment.offset + syscall.length;
  const paddings: Padding[] = [];
  const entries = new Set<number>();
  let isInstruction = false;
  const search = (address: number, size: number): void => {
    if (address > from + reachBytes + jumpBytes || address + size < from - reachBytes) return;
    entries.add(address - from);
    const code = elf.readLoaded(address, size + alignmentBytesMax);
    const site = from - syscall.length - address;
    isInstruction ||= instructionOffsets(code.subarray(0, size)).includes(site);
    for (const at of paddingsIn(code, size))
      paddings.push({ distance: address + at - from, bytes: code.subarray(at, at + jumpBytes) });
  };
  forEachFrame(elf, search);
  if (elf.goTable) for (const { address, size } of goFunctions(elf)) search(address, size);
  // A function may begin with a `nop`, for tracers to replace.
  const isFree = ({ distance }: Padding): boolean =>
    entries.values().every((entry) => entry < distance || entry >= distance + jumpBytes);
  const isNear = ({ distance }: Padding): boolean =>
    distance >= -reachBytes && distance < reachBytes;
  return isInstruction ? paddings.filter((one) => isNear(one) && isFree(one)) : [];
}

/** The paddings near each offset that has been asked for. */
const paddingsOf = perFile(({ hostPath }: Pick<MappedFile, 'hostPath'>) => {
  const known = new Map<number, readonly Padding[]>();
  return (offset: number): readonly Padding[] => {
    if (!known.has(offset)) known.set(offset, paddingsNear(new ElfFile(hostPath), offset));
    return known.get(offset) ?? [];
  };
});

/** `entryAt`: the word of the shim's table through which this site is to jump. */
export function rewriteCall(guest: Guest, at: number, entryAt: number): void {
  const region = guest.space.regionAt(at);
  // A debugger shows, steps through and sets breakpoints in the original code.
  if (region?.file === undefined || region.isShared || guest.observer !== undefined) return;
  const from = at + syscall.length;
  // Another site, a breakpoint or the program itself may have changed the code.
  const holds = (start: number, bytes: Buffer): boolean =>
    start >= region.start &&
    start + bytes.length <= region.end &&
    guest.memory.read(start, bytes.length).equals(bytes);
  try {
    const paddings = paddingsOf(region.file)(region.offset + at - region.start);
    const padding = paddings.find(({ distance, bytes }) => holds(from + distance, bytes));
    if (padding === undefined || !holds(at, syscall)) return;
    const bytes = [...jumpThrough, ...ints(entryAt), SHORT_JUMP, padding.distance & 0xff];
    const jump = Array.from({ length: jumpBytes }, (_, i) => from + padding.distance + i);
    const data = Buffer.concat([words(...jump, at, at + 1), Buffer.from(bytes)]);
    guest.channel.ask(command.patch, bytes.length, 0, 0, data);
  } catch (error) {
    // The file has another format or is gone, or its code is unreadable.
    if (!(error instanceof NotSimulated)) errnoOf(error);
  }
}
