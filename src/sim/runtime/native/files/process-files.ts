/** /proc/self. Other processes are not listed, and resource usage is constant. */

import { basename } from 'node:path';
import type { Inode } from '../../fs/inodes.ts';
import type { Call } from '../call.ts';
import { mainStack, pageBytes, platform } from '../platform.ts';
import { isRemoved, pathOf } from './paths.ts';
import {
  CallerDirectory,
  DescriptorLink,
  symbolicLink,
  type Tree,
  type Viewer,
} from './special-inodes.ts';

const residentPages = 16_384;
const statFields = 52;

export const lines = (...all: readonly string[]): string => `${all.join('\n')}\n`;

const nameOf = ({ io }: Call): string => basename(io.program).slice(0, 15);

function stat(call: Call): string {
  const { pid, parentPid, threadIds } = call.task;
  // By their numbers in proc_pid_stat(5).
  const fields: Record<number, number | string> = {
    1: pid,
    2: `(${nameOf(call)})`,
    3: 'R',
    4: parentPid,
    18: 20,
    20: threadIds.length,
    23: residentPages * pageBytes,
    24: residentPages,
    28: mainStack.end - pageBytes,
  };
  return lines(Array.from({ length: statFields }, (_, i) => fields[i + 1] ?? 0).join(' '));
}

function status(call: Call): string {
  const { pid, parentPid, threadIds } = call.task;
  return lines(
    `Name:\t${nameOf(call)}`,
    'State:\tR (running)',
    `Tgid:\t${pid}`,
    `Pid:\t${pid}`,
    `PPid:\t${parentPid}`,
    'TracerPid:\t0',
    ...['Uid', 'Gid'].map((name) => `${name}:${`\t${platform.id}`.repeat(4)}`),
    ...['Peak', 'Size', 'HWM', 'RSS'].map((name) => `Vm${name}:\t${4 * residentPages} kB`),
    `Threads:\t${threadIds.length}`,
    `Cpus_allowed_list:\t0-${platform.cpus - 1}`,
  );
}

/** Protections are not tracked. */
function maps({ task }: Call): string {
  const hex = (value: number): string => value.toString(16).padStart(8, '0');
  return lines(
    ...task.regions.map(({ start, end, isShared, offset, file }) => {
      const name = end === mainStack.end ? '[stack]' : (file?.path ?? '');
      const access = `${file && !file.isWritable ? 'r-x' : 'rw-'}${isShared ? 's' : 'p'}`;
      return `${hex(start)}-${hex(end)} ${access} ${hex(file ? offset : 0)} 00:00 0 ${name}`;
    }),
  );
}

function limits({ task }: Call): string {
  const row = (...cells: readonly (string | number)[]): string =>
    cells.map((cell, i) => `${cell}`.padEnd(i === 0 ? 26 : 21)).join('');
  return lines(
    row('Limit', 'Soft Limit', 'Hard Limit', 'Units'),
    row('Max open files', task.descriptorLimit, task.descriptorLimit, 'files'),
  );
}

function linkTo({ io }: Viewer, inode: Inode): DescriptorLink {
  const number =
    inode.parent === undefined && inode.name.endsWith(':')
      ? `[${io.disk.volume.numberOf(inode)}]`
      : '';
  return new DescriptorLink(inode, pathOf(inode) + (isRemoved(inode) ? ' (deleted)' : number));
}

function descriptors(viewer: Viewer): Tree {
  const { table } = viewer.io;
  return Object.fromEntries(
    table.numbers().map((fd) => [fd, linkTo(viewer, table.entry(fd).description.inode)]),
  );
}

const threads = ({ task }: Viewer): Tree =>
  Object.fromEntries((task?.threadIds ?? []).map((tid) => [tid, new CallerDirectory(ownFiles)]));

const ownFiles = (viewer: Viewer): Tree => ({
  exe: symbolicLink(viewer.io.program),
  cwd: linkTo(viewer, viewer.io.cwd),
  root: symbolicLink('/'),
  net: symbolicLink('/proc/net'),
  fd: new CallerDirectory(descriptors),
  task: new CallerDirectory(threads),
  cmdline: ({ task }) => `${task.argv.join('\0')}\0`,
  comm: (call) => lines(nameOf(call)),
  stat,
  statm: lines(`${residentPages} ${residentPages} 0 0 0 0 0`),
  status,
  maps,
  limits,
  cgroup: lines('0::/'),
  mounts: lines('/dev/root / ext4 rw 0 0', 'tmpfs /dev/shm tmpfs rw 0 0'),
  mountinfo: lines('1 1 0:1 / / rw - ext4 /dev/root rw', '2 1 0:2 / /dev/shm rw - tmpfs tmpfs rw'),
});

/** The entries of /proc that depend on the caller. */
export function processEntries({ task, tid }: Viewer): Tree {
  const own = new CallerDirectory(ownFiles);
  if (task === undefined) return { self: own };
  return {
    [task.pid]: own,
    self: symbolicLink(`${task.pid}`),
    'thread-self': symbolicLink(`${task.pid}/task/${tid}`),
  };
}
