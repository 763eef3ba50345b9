/**
 * Unwinds code without frame pointers by the call frame information in `.eh_frame`. Each function
 * has a frame description entry (FDE), whose instructions define the canonical frame address (CFA):
 * the caller's stack pointer. Only the CFA, the frame pointer and the return address are tracked.
 *
 * An FDE's common information entry (CIE) is read only in part, because compilers agree on the
 * initial rule and on addresses of 4 bytes.
 */

import { i32, struct, u32 } from '#packages/struct-layout/struct';
import { abi } from '../arch/abi.ts';
import type { FrameRule } from '../arch/types.ts';
import { Reader } from '../dwarf/reader.ts';
import type { ElfFile } from '../elf/file.ts';

// biome-ignore format: a table
const DW_CFA = {
  nop: 0x00, advance_loc1: 0x02, advance_loc2: 0x03, advance_loc4: 0x04, remember_state: 0x0a,
  restore_state: 0x0b, def_cfa: 0x0c, def_cfa_register: 0x0d, def_cfa_offset: 0x0e,
  AARCH64_negate_ra_state: 0x2d, GNU_args_size: 0x2e, offset_extended: 0x05,
  restore_extended: 0x06, advance_loc: 0x40, offset: 0x80, restore: 0xc0,
} as const;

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
  for (let at = 0; frames && at + fdeHeader.sizeof <= entries.length;) {
    const size = length.get(entries, at);
    const address = frames.address + at + pc_begin.offset + pc_begin.get(entries, at);
    if (size > 0 && cie_pointer.get(entries, at) !== 0) visit(address, pc_range.get(entries, at));
    at += cie_pointer.offset + size;
  }
}

interface Cie {
  readonly codeAlignment: number;
  readonly dataAlignment: number;
  readonly returnRegister: number;
}

function readCie(entries: Buffer, at: number): Cie {
  // After its length, id and version.
  const reader = new Reader(entries, at + 9);
  reader.string();
  return {
    codeAlignment: reader.uleb128(),
    dataAlignment: reader.sleb128(),
    returnRegister: reader.byte(),
  };
}

/** Runs an FDE's instructions up to the location `target`. */
function ruleAt(cie: Cie, instructions: Buffer, target: number): FrameRule {
  const reader = new Reader(instructions);
  const augmentationBytes = reader.uleb128();
  reader.at += augmentationBytes;
  const remembered: FrameRule[] = [];
  let rule: FrameRule = { ...abi.frames.atEntry };
  const save = (register: number, isSaved: boolean): void => {
    const place = isSaved ? cie.dataAlignment * reader.uleb128() : undefined;
    if (register === abi.frames.fp) rule.savedFp = place;
    if (register === cie.returnRegister) rule.savedReturn = place ?? abi.frames.atEntry.savedReturn;
  };
  for (let location = 0; location <= target && reader.at < instructions.length;) {
    const byte = reader.fixed(1);
    const [code, operand] = [byte & 0xc0 || byte, byte & 0x3f];
    if (code === DW_CFA.advance_loc) location += cie.codeAlignment * operand;
    else if (code >= DW_CFA.advance_loc1 && code <= DW_CFA.advance_loc4)
      location += cie.codeAlignment * reader.fixed(2 ** (code - DW_CFA.advance_loc1));
    else if (code === DW_CFA.offset || code === DW_CFA.restore)
      save(operand, code === DW_CFA.offset);
    else if (code === DW_CFA.offset_extended || code === DW_CFA.restore_extended)
      save(reader.uleb128(), code === DW_CFA.offset_extended);
    else if (code === DW_CFA.remember_state) remembered.push({ ...rule });
    else if (code === DW_CFA.restore_state) rule = remembered.pop() ?? rule;
    else if (code === DW_CFA.def_cfa)
      rule = { ...rule, register: reader.uleb128(), offset: reader.uleb128() };
    else if (code === DW_CFA.def_cfa_register) rule.register = reader.uleb128();
    else if (code === DW_CFA.def_cfa_offset) rule.offset = reader.uleb128();
    else if (code === DW_CFA.GNU_args_size) reader.uleb128();
    else if (code !== DW_CFA.nop && code !== DW_CFA.AARCH64_negate_ra_state)
      return { ...rule, register: -1 };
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
      const { length, cie_pointer, pc_range } = fdeHeader.decode(fde);
      if (location >= pc_range) return undefined;
      return ruleAt(
        readCie(entries, fdeAddress - frames.address + fdeHeader.cie_pointer.offset - cie_pointer),
        fde.subarray(fdeHeader.sizeof, fdeHeader.cie_pointer.offset + length),
        location,
      );
    }
    return undefined;
  };
}
