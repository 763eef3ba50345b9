/** Writes a suspended guest as a sparse ELF core file, with the notes that Linux writes. */

import { closeSync, existsSync, ftruncateSync, openSync, readSync, writeSync } from 'node:fs';
import { basename } from 'node:path';
import { ELFCLASS64, ELFMAG, Elf64_Ehdr, Elf64_Phdr } from '#packages/struct-layout/elf';
import { chars, i32, i64, struct, u8, u16, u32 } from '#packages/struct-layout/struct';
import { heartbeat } from '../../kernel/turns.ts';
import { abi } from '../arch/abi.ts';
import type { Guest } from '../guest.ts';
import type { RealMapping } from '../memory/proc-maps.ts';
import { pageBytes, pageCeil } from '../platform.ts';
import { words } from '../words.ts';
import { mappingsOf, readBytesMax, readMemory } from './memory.ts';
import { currentTid, registersOf } from './registers.ts';

const [ET_CORE, ELFDATA2LSB, EV_CURRENT, PT_LOAD, PT_NOTE] = [4, 1, 1, 1, 4];
const PF = { X: 1, W: 2, R: 4 } as const;
const NT = { PRSTATUS: 1, FPREGSET: 2, PRPSINFO: 3, AUXV: 6, FILE: 0x4649_4c45 } as const;

const noteHeader = struct({ n_namesz: u32, n_descsz: u32, n_type: u32, name: chars(8) });

// biome-ignore format: a table
const elf_prstatus = (registerBytes: number) => struct({
  si_signo: i32, si_code: i32, si_errno: i32, pr_cursig: u16, pr_sigpend: i64, pr_sighold: i64,
  pr_pid: i32, pr_ppid: i32, pr_pgrp: i32, pr_sid: i32, pr_times: chars(64),
  pr_reg: chars(registerBytes), pr_fpvalid: i32,
});

// biome-ignore format: a table
const elf_prpsinfo = struct({
  pr_state: u8, pr_sname: chars(1), pr_zomb: u8, pr_nice: u8, pr_flag: i64, pr_uid: u32, pr_gid: u32,
  pr_pid: i32, pr_ppid: i32, pr_pgrp: i32, pr_sid: i32, pr_fname: chars(16), pr_psargs: chars(80),
});

/** An entry of /proc/PID/pagemap. */
const pageEntry = struct({ low: u32, high: u32 });
const presentOrSwapped = 0xc000_0000;

const zeros = Buffer.alloc(readBytesMax);

function note(n_type: number, data: Buffer): Buffer {
  const name = Buffer.from('CORE\0');
  const header = noteHeader.encode({ n_namesz: name.length, n_descsz: data.length, n_type, name });
  return Buffer.concat([header, data, Buffer.alloc(-data.length & 3)]);
}

function threadNotes(guest: Guest, tid: number, signal: number): Buffer[] {
  const { general: pr_reg, vector } = registersOf(guest, tid).forCore();
  const status = { si_signo: signal, pr_cursig: signal, pr_pid: tid, pr_reg, pr_fpvalid: 1 };
  return [note(NT.PRSTATUS, elf_prstatus(pr_reg.length).encode(status)), note(NT.FPREGSET, vector)];
}

/** The copies of simulated files have no names. */
const isHostFile = ({ path }: RealMapping): boolean => path !== undefined && existsSync(path);

function notesOf(guest: Guest, mappings: readonly RealMapping[], signal: number): Buffer {
  const { program, tasks, threads } = guest;
  const info = elf_prpsinfo.encode({
    pr_sname: Buffer.from('R'),
    pr_pid: tasks[0]?.pid ?? 0,
    pr_fname: Buffer.from(basename(program?.file.path ?? '')).subarray(0, 15),
    pr_psargs: Buffer.from(tasks[0]?.argv.join(' ') ?? '').subarray(0, 79),
  });
  const files = mappings.filter(isHostFile);
  const fileTable = Buffer.concat([
    words(files.length, pageBytes),
    ...files.map(({ start, end, offset }) => words(start, end, offset / pageBytes)),
    ...files.map(({ path }) => Buffer.from(`${path}\0`)),
  ]);
  // Debuggers select the first thread.
  const tids = new Set([currentTid(guest), ...threads.keys()]);
  return Buffer.concat([
    note(NT.PRPSINFO, info),
    ...[...tids].flatMap((tid) => threadNotes(guest, tid, signal)),
    note(NT.AUXV, words(...(program?.auxiliary ?? []))),
    note(NT.FILE, fileTable),
  ]);
}

/** Runtimes reserve gigabytes that they never touch. */
function isUntouched(pagemap: number, at: number): boolean {
  const entries = Buffer.alloc((readBytesMax / pageBytes) * pageEntry.sizeof, 0xff);
  readSync(pagemap, entries, 0, entries.length, (at / pageBytes) * pageEntry.sizeof);
  return pageEntry.decodeAll(entries).every(({ high }) => (high & presentOrSwapped) === 0);
}

/** Without those that are zero. `offset` is relative to the mapping. */
function* chunksOf(guest: Guest, { start, end, path }: RealMapping) {
  const file = `/proc/${guest.channel.realPid}/pagemap`;
  const pagemap = path === undefined && existsSync(file) ? openSync(file, 'r') : undefined;
  try {
    for (let at = start; at < end; at += readBytesMax) {
      Atomics.add(heartbeat, 0, 1);
      if (pagemap !== undefined && isUntouched(pagemap, at)) continue;
      const bytes = readMemory(guest, at, end - at);
      // A mapping may extend beyond its file.
      if (bytes.length === 0) return;
      if (!bytes.equals(zeros)) yield { offset: at - start, bytes };
    }
  } finally {
    if (pagemap !== undefined) closeSync(pagemap);
  }
}

function segmentOf(mapping: RealMapping, p_offset: number) {
  const { start, end, permissions } = mapping;
  const flag = (letter: string, bit: number): number => (permissions.includes(letter) ? bit : 0);
  return {
    p_type: PT_LOAD,
    p_flags: PF.R | flag('w', PF.W) | flag('x', PF.X),
    p_offset,
    p_vaddr: start,
    p_filesz: permissions === 'r--s' && isHostFile(mapping) ? 0 : end - start,
    p_memsz: end - start,
    p_align: pageBytes,
  };
}

// biome-ignore format: a table
const fileHeader = (e_phnum: number): Buffer => Elf64_Ehdr.encode({
  ei_magic: ELFMAG, ei_class: ELFCLASS64, ei_data: ELFDATA2LSB, ei_version: EV_CURRENT,
  e_type: ET_CORE, e_machine: abi.elfMachine, e_version: EV_CURRENT, e_ehsize: Elf64_Ehdr.sizeof,
  e_phoff: Elf64_Ehdr.sizeof, e_phentsize: Elf64_Phdr.sizeof, e_phnum,
});

/** `fd` is an empty file. `signal` is the one that ends the process, or 0. */
export function writeCore(guest: Guest, signal: number, fd: number): void {
  const mappings = mappingsOf(guest);
  const notes = notesOf(guest, mappings, signal);
  const notesAt = Elf64_Ehdr.sizeof + Elf64_Phdr.sizeof * (mappings.length + 1);
  const headers = [
    fileHeader(mappings.length + 1),
    Elf64_Phdr.encode({ p_type: PT_NOTE, p_offset: notesAt, p_filesz: notes.length, p_align: 4 }),
  ];
  let size = pageCeil(notesAt + notes.length);
  for (const mapping of mappings) {
    const segment = segmentOf(mapping, size);
    headers.push(Elf64_Phdr.encode(segment));
    if (segment.p_filesz === 0) continue;
    for (const { offset, bytes } of chunksOf(guest, mapping)) {
      writeSync(fd, bytes, 0, bytes.length, size + offset);
    }
    size += segment.p_filesz;
  }
  writeSync(fd, Buffer.concat([...headers, notes]));
  ftruncateSync(fd, size);
}
