/** The structures of a 64-bit ELF file, as in elf(5). */

import { chars, i64, struct, u8, u16, u32 } from './struct.ts';

/** "\x7fELF". */
export const ELFMAG = 0x464c_457f;
export const [ELFCLASS64, EM_X86_64, EM_AARCH64, STT_FUNC] = [2, 62, 183, 2];

// biome-ignore format: a table
export const Elf64_Ehdr = struct({
  ei_magic: u32, ei_class: u8, ei_data: u8, ei_version: u8, ei_rest: chars(9),
  e_type: u16, e_machine: u16, e_version: u32, e_entry: i64, e_phoff: i64, e_shoff: i64,
  e_flags: u32, e_ehsize: u16, e_phentsize: u16, e_phnum: u16,
  e_shentsize: u16, e_shnum: u16, e_shstrndx: u16,
});

// biome-ignore format: a table
export const Elf64_Phdr = struct({
  p_type: u32, p_flags: u32, p_offset: i64, p_vaddr: i64, p_paddr: i64,
  p_filesz: i64, p_memsz: i64, p_align: i64,
});

// biome-ignore format: a table
export const Elf64_Shdr = struct({
  sh_name: u32, sh_type: u32, sh_flags: i64, sh_addr: i64, sh_offset: i64, sh_size: i64,
  sh_link: u32, sh_info: u32, sh_addralign: i64, sh_entsize: i64,
});

// biome-ignore format: a table
export const Elf64_Sym = struct({
  st_name: u32, st_info: u8, st_other: u8, st_shndx: u16, st_value: i64, st_size: i64,
});

/** The upper half of `r_info` is the index of the symbol. */
export const Elf64_Rela = struct({ r_offset: i64, r_info: i64, r_addend: i64 });

export const Elf64_Dyn = struct({ d_tag: i64, d_un: i64 });

/** Begins a compressed section. */
export const Elf64_Chdr = struct({ ch_type: u32, ch_size: i64, ch_addralign: i64 });
