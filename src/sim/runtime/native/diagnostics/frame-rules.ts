/**
 * Unwinds code without frame pointers by the call frame information in `.eh_frame`. Each function
 * has a frame description entry (FDE), whose instructions define the canonical frame address (CFA):
 * the caller's stack pointer. Only the CFA and rbp are tracked.
 *
 * An FDE's common information entry (CIE) is not read, because x86-64 compilers agree on it: the
 * CFA begins as rsp + 8, the data alignment factor is -8, and addresses take 4 bytes.
 */

import { i32, struct, u32 } from '#packages/struct-layout/struct';
import { Reader } from '../dwarf/reader.ts';
import type { ElfFile } from '../elf/file.ts';

/** DWARF's numbers. */
export const [rbp, rsp] = [6, 7];

export interface FrameRule {
  /** The CFA is this register plus `offset`. Any but rbp and rsp ends the trace. */
  register: number;
  offset: number;
  /** Where the caller's rbp is saved, relative to the CFA. */
  savedRbp: number | undefined;
}

// biome-ignore format: a table
const DW_CFA = {
  nop: 0x00, advance_loc1: 0x02, advance_loc2: 0x03, advance_loc4: 0x04, remember_state: 0x0a,
  restore_state: 0x0b, def_cfa: 0x0c, def_cfa_register: 0x0d, def_cfa_offset: 0x0e,
  GNU_args_size: 0x2e, advance_loc: 0x40, offset: 0x80, restore: 0xc0,
} as const;

const dataAlignmentFactor = -8;

/** The version and pointer encodings that linkers use for `.eh_frame_hdr`. */
const usualFormat = 0x3b03_1b01;
const ehFrameHdr = struct({ format: u32, eh_frame_ptr: i32, fde_count: u32 });
/** Of the sorted table that follows. Both are relative to `.eh_frame_hdr`. */
const tableEntry = struct({ initial_location: i32, fde_address: i32 });
const fdeHeader = struct({ length: u32, cie_pointer: u32, pc_begin: i32, pc_range: u32 });

/** Visits the code of each FDE. It needs no `.eh_frame_hdr`, which static programs may lack. */
export function forEachFrame(elf: ElfFile, visit: (address: number, size: number) => void): void {
  const frames = elf.sections.get('.eh_frame');
  const entries = elf.read(frames);
  const { length, cie_pointer, pc_begin, pc_range } = fdeHeader;
  for (let at = 0; frames && at + fdeHeader.sizeof <= entries.length; ) {
    const size = length.get(entries, at);
    const address = frames.address + at + pc_begin.offset + pc_begin.get(entries, at);
    if (size > 0 && cie_pointer.get(entries, at) !== 0) visit(address, pc_range.get(entries, at));
    at += cie_pointer.offset + size;
  }
}

/** Runs an FDE's instructions up to the location `target`. */
function ruleAt(instructions: Buffer, target: number): FrameRule {
  const reader = new Reader(instructions);
  const augmentationBytes = reader.uleb128();
  reader.at += augmentationBytes;
  const remembered: FrameRule[] = [];
  let rule: FrameRule = { register: rsp, offset: 8, savedRbp: undefined };
  for (let location = 0; location <= target && reader.at < instructions.length; ) {
    const byte = reader.fixed(1);
    const [code, operand] = [byte & 0xc0 || byte, byte & 0x3f];
    if (code === DW_CFA.advance_loc) location += operand;
    else if (code >= DW_CFA.advance_loc1 && code <= DW_CFA.advance_loc4)
      location += reader.fixed(2 ** (code - DW_CFA.advance_loc1));
    else if (code === DW_CFA.offset || code === DW_CFA.restore) {
      const place = code === DW_CFA.offset ? dataAlignmentFactor * reader.uleb128() : undefined;
      if (operand === rbp) rule.savedRbp = place;
    } else if (code === DW_CFA.remember_state) remembered.push({ ...rule });
    else if (code === DW_CFA.restore_state) rule = remembered.pop() ?? rule;
    else if (code === DW_CFA.def_cfa)
      rule = { ...rule, register: reader.uleb128(), offset: reader.uleb128() };
    else if (code === DW_CFA.def_cfa_register) rule.register = reader.uleb128();
    else if (code === DW_CFA.def_cfa_offset) rule.offset = reader.uleb128();
    else if (code === DW_CFA.GNU_args_size) reader.uleb128();
    else if (code !== DW_CFA.nop) return { ...rule, register: -1 };
  }
  return rule;
}

/**
 * The result takes an address as the file has it, and returns undefined for code without an FDE.
 */
export function frameRulesOf(elf: ElfFile): (address: number) => FrameRule | undefined {
  const [header, frames] = [elf.sections.get('.eh_frame_hdr'), elf.sections.get('.eh_frame')];
  const [index, entries] = [elf.read(header), elf.read(frames)];
  if (!header || !frames || ehFrameHdr.format.get(index) !== usualFormat) return () => undefined;
  return (address) => {
    for (let i = ehFrameHdr.fde_count.get(index) - 1; i >= 0; i -= 1) {
      const at = ehFrameHdr.sizeof + i * tableEntry.sizeof;
      const location = address - header.address - tableEntry.initial_location.get(index, at);
      if (location < 0) continue;
      const fdeAddress = header.address + tableEntry.fde_address.get(index, at);
      const fde = entries.subarray(fdeAddress - frames.address);
      const { length, pc_range } = fdeHeader.decode(fde);
      if (location >= pc_range) return undefined;
      return ruleAt(
        fde.subarray(fdeHeader.sizeof, fdeHeader.cie_pointer.offset + length),
        location,
      );
    }
    return undefined;
  };
}
