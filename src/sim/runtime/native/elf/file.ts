/** Reads the headers and sections of an ELF file for this machine. */

import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import {
  ELFCLASS64,
  ELFMAG,
  Elf64_Ehdr,
  Elf64_Phdr,
  Elf64_Shdr,
} from '#packages/struct-layout/elf';
import { abi } from '../arch/abi.ts';
import { fail, unsupported } from '../errors.ts';

export const PT = { LOAD: 1, INTERP: 3, GNU_STACK: 0x6474_e551 } as const;
const [ET_EXEC, ET_DYN] = [2, 3];

export interface Section {
  readonly offset: number;
  readonly address: number;
  readonly size: number;
  readonly flags: number;
}

export interface Segment extends Section {
  readonly type: number;
  readonly memorySize: number;
}

/** Shorter at the end of the file. */
export function readRange(path: string, offset: number, size: number): Buffer {
  const fd = openSync(path, 'r');
  try {
    const bytes = Buffer.alloc(Math.max(0, Math.min(size, fstatSync(fd).size - offset)));
    return bytes.subarray(0, offset < 0 ? 0 : readSync(fd, bytes, 0, bytes.length, offset));
  } finally {
    closeSync(fd);
  }
}

export const stringAt = (bytes: Buffer, at: number): string =>
  bytes.toString('utf8', at, bytes.indexOf(0, at));

export class ElfFile {
  readonly isRelocatable: boolean;
  readonly entry: number;
  readonly segmentsOffset: number;
  readonly segments: readonly Segment[];
  readonly loads: readonly Segment[];
  readonly sections: ReadonlyMap<string, Section>;
  readonly hostPath: string;

  /** Throws ENOEXEC for a file of another format. */
  constructor(hostPath: string) {
    this.hostPath = hostPath;
    const bytes = readRange(hostPath, 0, Elf64_Ehdr.sizeof);
    if (bytes.length < Elf64_Ehdr.sizeof || Elf64_Ehdr.ei_magic.get(bytes) !== ELFMAG)
      fail('ENOEXEC');
    const header = Elf64_Ehdr.decode(bytes);
    if (header.ei_class !== ELFCLASS64 || header.e_machine !== abi.elfMachine) {
      unsupported(`a program that is not built for ${abi.title}`, 'ENOEXEC');
    }
    const type = header.e_type;
    this.isRelocatable = type === ET_DYN;
    this.entry = header.e_entry;
    this.segmentsOffset = header.e_phoff;
    const table = readRange(hostPath, header.e_phoff, header.e_phnum * Elf64_Phdr.sizeof);
    this.segments = Elf64_Phdr.decodeAll(table).map((entry) => ({
      type: entry.p_type,
      flags: entry.p_flags,
      offset: entry.p_offset,
      address: entry.p_vaddr,
      size: entry.p_filesz,
      memorySize: entry.p_memsz,
    }));
    this.loads = this.segments.filter((one) => one.type === PT.LOAD);
    if ((type !== ET_EXEC && type !== ET_DYN) || this.loads.length === 0) fail('ENOEXEC');
    this.sections = this.#readSections(header);
  }

  /** The functions of a Go program, which survive stripping. */
  get goTable(): Section | undefined {
    return this.sections.get('.gopclntab') ?? this.sections.get('.data.rel.ro.gopclntab');
  }

  /** Empty for a missing section. */
  read(section: Section | undefined): Buffer {
    return section ? readRange(this.hostPath, section.offset, section.size) : Buffer.alloc(0);
  }

  /** The bytes that are loaded at an address. */
  readLoaded(address: number, size: number): Buffer {
    const load = this.loads.findLast((one) => one.address <= address);
    return this.read(load && { ...load, offset: load.offset + address - load.address, size });
  }

  #readSections(header: ReturnType<typeof Elf64_Ehdr.decode>): Map<string, Section> {
    const table = readRange(this.hostPath, header.e_shoff, header.e_shnum * Elf64_Shdr.sizeof);
    const sections = Elf64_Shdr.decodeAll(table).map((entry) => ({
      nameAt: entry.sh_name,
      address: entry.sh_addr,
      offset: entry.sh_offset,
      size: entry.sh_size,
      flags: entry.sh_flags,
    }));
    const names = this.read(sections[header.e_shstrndx]);
    return new Map(sections.map((one) => [stringAt(names, one.nameAt), one]));
  }
}

/** Caches what is derived from a file until it is rebuilt. */
export function perFile<Value, File extends Pick<ElfFile, 'hostPath'> = ElfFile>(
  derive: (elf: File) => Value,
): (elf: File) => Value {
  const cache = new Map<string, { readonly version: string; readonly value: Value }>();
  return (elf) => {
    const { ino, size, ctimeMs } = statSync(elf.hostPath);
    const version = `${ino} ${size} ${ctimeMs}`;
    const cached = cache.get(elf.hostPath);
    const value = cached?.version === version ? cached.value : derive(elf);
    cache.set(elf.hostPath, { version, value });
    return value;
  };
}
