/** Reads the headers and sections of an x86-64 ELF file. */

import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { fail, unsupported } from '../errors.ts';
import { getWord } from '../words.ts';

export const PT = { LOAD: 1, INTERP: 3, GNU_STACK: 0x6474_e551 } as const;
export const symbolBytes = 24;
export const segmentHeaderBytes = 56;
const [fileHeaderBytes, sectionHeaderBytes] = [64, 64];
const [ET_EXEC, ET_DYN, ELFCLASS64, EM_X86_64] = [2, 3, 2, 62];

export interface Section {
  readonly offset: number;
  readonly address: number;
  readonly size: number;
}

export interface Segment extends Section {
  readonly type: number;
  readonly flags: number;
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
  readonly #path: string;

  /** Throws ENOEXEC for a file of another format. */
  constructor(hostPath: string) {
    this.#path = hostPath;
    const header = readRange(hostPath, 0, fileHeaderBytes);
    if (header.length < fileHeaderBytes || header.toString('latin1', 0, 4) !== '\x7fELF')
      fail('ENOEXEC');
    if (header[4] !== ELFCLASS64 || header.readUInt16LE(18) !== EM_X86_64) {
      unsupported('a program that is not built for x86-64');
    }
    const type = header.readUInt16LE(16);
    this.isRelocatable = type === ET_DYN;
    this.entry = getWord(header, 24);
    this.segmentsOffset = getWord(header, 32);
    const entries = this.#table(this.segmentsOffset, header.readUInt16LE(56), segmentHeaderBytes);
    this.segments = entries.map((entry) => ({
      type: entry.readUInt32LE(0),
      flags: entry.readUInt32LE(4),
      offset: getWord(entry, 8),
      address: getWord(entry, 16),
      size: getWord(entry, 32),
      memorySize: getWord(entry, 40),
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
    return section ? readRange(this.#path, section.offset, section.size) : Buffer.alloc(0);
  }

  #table(offset: number, count: number, entryBytes: number): Buffer[] {
    const bytes = readRange(this.#path, offset, count * entryBytes);
    const length = Math.floor(bytes.length / entryBytes);
    return Array.from({ length }, (_, i) => bytes.subarray(i * entryBytes));
  }

  #readSections(header: Buffer): Map<string, Section> {
    const entries = this.#table(getWord(header, 40), header.readUInt16LE(60), sectionHeaderBytes);
    const sections = entries.map((entry) => ({
      nameAt: entry.readUInt32LE(0),
      address: getWord(entry, 16),
      offset: getWord(entry, 24),
      size: getWord(entry, 32),
    }));
    const names = this.read(sections[header.readUInt16LE(62)]);
    return new Map(sections.map((one) => [stringAt(names, one.nameAt), one]));
  }
}
