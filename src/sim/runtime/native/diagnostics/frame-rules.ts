/** Finds a caller's frame from `.eh_frame`, for code without frame pointers. It tracks only the stack pointer and rbp. */

import type { ElfFile } from '../elf/file.ts';

/** DWARF's numbers. */
export const [rbp, rsp] = [6, 7];

export interface FrameRule {
  /** The caller's stack pointer is this register plus `offset`. Any but rbp and rsp ends the trace. */
  register: number;
  offset: number;
  /** Where the caller's rbp is saved, relative to its stack pointer. */
  savedRbp: number | undefined;
}

// biome-ignore format: a table
const CFA = {
  nop: 0, advance1: 2, advance2: 3, advance4: 4, remember: 0xa, recall: 0xb, define: 0xc, defineRegister: 0xd,
  defineOffset: 0xe, argumentsSize: 0x2e, advance: 0x40, save: 0x80, restore: 0xc0,
} as const;

/** The version and encodings that linkers use for the sorted index. */
const indexFormat = 0x3b03_1b01;

class Cursor {
  at = 0;
  readonly #bytes: Buffer;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  fixed(size: number): number {
    this.at += size;
    return this.#bytes.readUIntLE(this.at - size, size);
  }

  leb128(): number {
    const byte = this.fixed(1);
    return byte < 128 ? byte : byte - 128 + 128 * this.leb128();
  }
}

/** Runs a function's instructions up to `target`, from the state at the entry of any x86-64 function. */
function ruleAt(instructions: Buffer, target: number): FrameRule {
  const cursor = new Cursor(instructions);
  const augmentationBytes = cursor.leb128();
  cursor.at += augmentationBytes;
  const remembered: FrameRule[] = [];
  let rule: FrameRule = { register: rsp, offset: 8, savedRbp: undefined };
  for (let position = 0; position <= target && cursor.at < instructions.length; ) {
    const byte = cursor.fixed(1);
    const [code, operand] = [byte & 0xc0 || byte, byte & 0x3f];
    if (code === CFA.advance) position += operand;
    else if (code >= CFA.advance1 && code <= CFA.advance4)
      position += cursor.fixed(2 ** (code - CFA.advance1));
    else if (code === CFA.save || code === CFA.restore) {
      const place = code === CFA.save ? -8 * cursor.leb128() : undefined;
      if (operand === rbp) rule.savedRbp = place;
    } else if (code === CFA.remember) remembered.push({ ...rule });
    else if (code === CFA.recall) rule = remembered.pop() ?? rule;
    else if (code === CFA.define)
      rule = { ...rule, register: cursor.leb128(), offset: cursor.leb128() };
    else if (code === CFA.defineRegister) rule.register = cursor.leb128();
    else if (code === CFA.defineOffset) rule.offset = cursor.leb128();
    else if (code === CFA.argumentsSize) cursor.leb128();
    else if (code !== CFA.nop) return { ...rule, register: -1 };
  }
  return rule;
}

/** The result takes an address as the file has it, and returns undefined for code without a description. */
export function frameRulesOf(elf: ElfFile): (address: number) => FrameRule | undefined {
  const [header, frames] = [elf.sections.get('.eh_frame_hdr'), elf.sections.get('.eh_frame')];
  const [index, entries] = [elf.read(header), elf.read(frames)];
  if (!header || !frames || index.readUInt32LE() !== indexFormat) return () => undefined;
  return (address) => {
    for (let at = 12 + 8 * (index.readUInt32LE(8) - 1); at >= 12; at -= 8) {
      const offset = address - header.address - index.readInt32LE(at);
      if (offset < 0) continue;
      const entry = entries.subarray(header.address + index.readInt32LE(at + 4) - frames.address);
      if (offset >= entry.readUInt32LE(12)) return undefined;
      return ruleAt(entry.subarray(16, 4 + entry.readUInt32LE()), offset);
    }
    return undefined;
  };
}
