/**
 * Writes the data directories and cores of simulated nodes to the host. Has no effect on the run.
 */

import {
  closeSync,
  constants,
  ftruncateSync,
  mkdirSync,
  openSync,
  symlinkSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { Directory, type File, type Inode } from './fs/inodes.ts';
import type { Machine } from './kernel/machine.ts';
import { heartbeat } from './kernel/turns.ts';
import { writeCore } from './native/debug/core.ts';
import { inspecting } from './native/debug/moments.ts';
import { type ProgramFile, programFileOf } from './native/debug/survey.ts';
import { readRange } from './native/elf/file.ts';
import { mirrors } from './native/files/mirror.ts';
import type { Guest } from './native/guest.ts';
import { dataRanges } from './native/launcher.ts';
import { processTableOf } from './native/processes/table.ts';

export interface DumpedNode {
  readonly node: string;
  readonly data: string;
  /** One for each native process, beginning with the server. */
  readonly cores: readonly { readonly file: string; readonly program: ProgramFile }[];
}

const chunkBytes = 2 ** 20;

/** Fails if the file exists. */
function createFile(path: string, mode: number, fill: (fd: number) => void): void {
  const fd = openSync(path, 'wx', mode);
  try {
    fill(fd);
  } finally {
    closeSync(fd);
  }
}

/** Reads a mapped file from its mirror: collecting its stores would change the run. */
function* extentsOf(file: File) {
  const path = mirrors.get(file)?.hostPath;
  if (path === undefined) return yield* file.contents.extents(0, file.size);
  for (const [start, end] of dataRanges(path)) {
    for (let offset = start; offset < end; offset += chunkBytes) {
      yield { offset, bytes: readRange(path, offset, Math.min(chunkBytes, end - offset)) };
    }
  }
}

/** What a read would return, synced or not. Sockets and pipes are omitted. */
function copyTree(inode: Inode, path: string): void {
  Atomics.add(heartbeat, 0, 1);
  const permissions = inode.mode & 0o777;
  if (inode.target !== undefined) symlinkSync(inode.target, path);
  else if (inode instanceof Directory) {
    mkdirSync(path, permissions | 0o700);
    for (const name of inode.names(false)) copyTree(inode.get(name) as Inode, join(path, name));
  } else if ((inode.mode & constants.S_IFMT) === constants.S_IFREG) {
    createFile(path, permissions | 0o600, (fd) => {
      for (const { offset, bytes } of extentsOf(inode))
        writeSync(fd, bytes, 0, bytes.length, offset);
      ftruncateSync(fd, inode.size);
    });
  }
}

/** `servers` are paths of programs. `signalOf` is the signal that is ending a process, or 0. */
export function dumpNode(
  machine: Machine,
  folder: string,
  servers: readonly string[],
  signalOf: (guest: Guest) => number,
): DumpedNode {
  const data = join(folder, 'data');
  mkdirSync(folder, { recursive: true });
  const rank = ({ program }: Guest): number => (servers.includes(program?.file.path ?? '') ? 0 : 1);
  const guests = [...processTableOf(machine).tasks.values()]
    .filter(({ threads, tree }) => threads.size > 0 && !tree.process.isAuxiliary)
    .map(({ guest }) => guest)
    .sort((a, b) => rank(a) - rank(b));
  const copyData = (): void => copyTree(machine.volume.data, data);
  const ahead = guests.find(
    ({ stops, tasks }) => stops.hasQueuedCalls && tasks[0]?.io.predictsWrites,
  );
  if (ahead === undefined) copyData();
  else ahead.stops.afterQueuedCalls(() => inspecting(ahead.tree.process.simulation, copyData));
  const cores = [...new Set(guests)].flatMap((guest, i) => {
    if (guest.program === undefined) return [];
    const file = join(folder, i === 0 ? 'core' : `core.${guest.tasks[0]?.pid}`);
    createFile(file, 0o600, (fd) => writeCore(guest, signalOf(guest), fd));
    return { file, program: programFileOf(guest.program) };
  });
  return { node: machine.name, data, cores };
}
