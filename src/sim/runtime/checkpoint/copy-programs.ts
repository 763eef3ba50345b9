/**
 * Copies the real processes of all native programs, with all the memory that they share. Call it
 * between round trips.
 */

import { closeSync, constants, fstatSync, readSync, writeSync } from 'node:fs';
import { command } from '#packages/syscall-shim/protocol';
import { dataRanges, hasLauncher, launcher } from '../native/launcher.ts';
import { MAP } from '../native/memory/address-space.ts';
import { type RealMapping, readMappings } from '../native/memory/proc-maps.ts';
import { createMemoryFile, sharedFiles } from '../native/memory/shared-files.ts';
import { PROT, pageBytes, pageCeil } from '../native/platform.ts';
import { type Channel, chunkBytes, descriptorPath } from '../native/shim/channel.ts';
import { realProcesses } from '../native/shim/real-processes.ts';
import { call, checked, O_CLOEXEC } from './linux.ts';

type Area = RealMapping & { readonly size: number };

const areasOf = ({ realPid }: Channel): Area[] =>
  readMappings(realPid, 'smaps').map((one) => ({ ...one, size: one.end - one.start }));

function fileIdOf(fd: number): string {
  const { dev, ino } = fstatSync(fd, { bigint: true });
  return [(dev >> 8n) & 0xfffn, (dev & 0xffn) | ((dev >> 12n) & 0xf_ff00n), ino].join();
}

const chunk = Buffer.alloc(chunkBytes);

function copyContents(from: number, to: number): void {
  for (const [start, end] of dataRanges(descriptorPath(from))) {
    for (let at = start; at < end;) {
      const size = readSync(from, chunk, 0, Math.min(chunkBytes, end - at), at);
      at += writeSync(to, chunk, 0, size, at);
    }
  }
}

/** MADV_WIPEONFORK and MADV_DONTFORK apply to the program's own forks only. */
const forkAdvice = [
  { flag: 'wf', set: 18, clear: 19 },
  { flag: 'dc', set: 10, clear: 11 },
] as const;

function advise(channel: Channel, areas: readonly Area[], action: 'set' | 'clear'): void {
  for (const advice of forkAdvice) {
    for (const { start, size } of areas.filter(({ flags }) => flags.includes(advice.flag))) {
      checked('madvise', channel.realCall('madvise', [start, size, advice[action]]));
    }
  }
}

function protect(channel: Channel, { start, size }: Area, protection: number): void {
  checked('mprotect', channel.realCall('mprotect', [start, size, protection]));
}

/** The pages of a private mapping that differ from its file, by address. */
function ownPages(channel: Channel, area: Area, fd: number): Map<number, Buffer> {
  const pages = new Map<number, Buffer>();
  const end = Math.min(area.size, pageCeil(fstatSync(fd).size) - area.offset);
  protect(channel, area, PROT.READ);
  for (let from = 0; from < end; from += chunkBytes) {
    const size = Math.min(chunkBytes, end - from);
    chunk.fill(0, readSync(fd, chunk, 0, size, area.offset + from));
    checked('read', channel.ask(command.read, area.start + from, size));
    for (let at = 0; at < size; at += pageBytes) {
      const page = channel.data.subarray(at, at + pageBytes);
      if (page.compare(chunk, at, at + pageBytes) !== 0)
        pages.set(area.start + from + at, Buffer.from(page));
    }
  }
  return pages;
}

function remap(channel: Channel, area: Area, fd: number): void {
  const { start, size, offset, flags } = area;
  const bit = (flag: string, value: number): number => (flags.includes(flag) ? value : 0);
  const isShared = flags.includes('ms');
  const pages = isShared ? [] : ownPages(channel, area, fd);
  const type = (isShared ? MAP.SHARED : MAP.PRIVATE) | MAP.FIXED | MAP.NORESERVE;
  const args = [start, size, PROT.READ | bit('mw', PROT.WRITE), type, 0, offset];
  checked('mmap', channel.mapFile(descriptorPath(fd), bit('sh', constants.O_RDWR), args));
  for (const [at, page] of pages) channel.queue(command.write, at, 0, 0, 0, page);
  protect(channel, area, bit('rd', PROT.READ) | bit('wr', PROT.WRITE) | bit('ex', PROT.EXEC));
}

/** Disposing of it ends the copies, unless another process has inherited them. */
export class ProgramCopies implements Disposable {
  /** Both are keyed by the original. */
  readonly #channels = new Map<Channel, Channel>();
  readonly #files = new Map<number, number>();

  /** Throws if the machine lacks the resources. The originals are then unharmed. */
  create(): void {
    if (!hasLauncher()) return;
    const byId = new Map<string, number>();
    for (const fd of sharedFiles) {
      const copy = createMemoryFile(fstatSync(fd).size);
      this.#files.set(fd, copy);
      byId.set(fileIdOf(fd), copy);
      copyContents(fd, copy);
    }
    // A process that is killed during a request would leave a shared launcher unusable.
    for (const channel of [launcher(), ...realProcesses]) this.#copy(channel, byId);
  }

  /** The simulation in this process continues with the copies. */
  adopt(): void {
    for (const [channel, copy] of this.#channels) channel.moveTo(copy);
    this.#channels.clear();
    for (const [fd, copy] of this.#files) call('dup3', copy, fd, O_CLOEXEC);
  }

  [Symbol.dispose](): void {
    for (const copy of this.#channels.values()) copy.close();
    for (const copy of this.#files.values()) closeSync(copy);
  }

  #copy(channel: Channel, files: ReadonlyMap<string, number>): void {
    channel.flush();
    const areas = areasOf(channel);
    let copy: Channel;
    try {
      advise(channel, areas, 'clear');
      copy = channel.fork();
      this.#channels.set(channel, copy);
    } finally {
      advise(channel, areas, 'set');
    }
    for (const area of areas) {
      const fd = files.get(area.fileId);
      if (fd !== undefined) remap(copy, area, fd);
      else if (area.flags.includes('sh')) throw new Error('a writable mapping has an unknown file');
    }
    advise(copy, areas, 'set');
  }
}
