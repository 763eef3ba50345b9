/** The DWARF sections of an ELF file, which are read and decompressed on first use. */

import zlib from 'node:zlib';
import { Elf64_Chdr } from '#packages/struct-layout/elf';
import type { ElfFile } from '../elf/file.ts';
import { debugFileOf } from './debug-link.ts';

type Name = 'info' | 'abbrev' | 'line' | 'str' | 'line_str' | 'str_offsets' | 'addr';

/** Empty for a missing section. */
export type Sections = (name: Name) => Buffer;

const SHF_COMPRESSED = 0x800;
const ELFCOMPRESS_ZSTD = 2;
/** "ZLIB" and the size, in the older GNU format. */
const gnuHeaderBytes = 12;

/** Linkers compress in parallel, to several frames. Node stops after the first. */
function decompressZstd(bytes: Buffer): Buffer {
  const parts: Buffer[] = [];
  for (let at = 0; at < bytes.length;) {
    const { buffer, engine } = Object(zlib.zstdDecompressSync(bytes.subarray(at), { info: true }));
    parts.push(buffer);
    at += engine.bytesWritten || bytes.length;
  }
  return Buffer.concat(parts);
}

function read(elf: ElfFile, name: Name): Buffer {
  const gnu = elf.sections.get(`.zdebug_${name}`);
  if (gnu !== undefined) return zlib.inflateSync(elf.read(gnu).subarray(gnuHeaderBytes));
  const section = elf.sections.get(`.debug_${name}`);
  const bytes = elf.read(section);
  if (section === undefined || !(section.flags & SHF_COMPRESSED)) return bytes;
  const data = bytes.subarray(Elf64_Chdr.sizeof);
  return Elf64_Chdr.ch_type.get(bytes) === ELFCOMPRESS_ZSTD
    ? decompressZstd(data)
    : zlib.inflateSync(data);
}

export function sectionsOf(program: ElfFile): Sections {
  const elf = debugFileOf(program);
  const loaded: { [name in Name]?: Buffer } = {};
  return (name) => {
    loaded[name] ??= read(elf, name);
    return loaded[name];
  };
}
