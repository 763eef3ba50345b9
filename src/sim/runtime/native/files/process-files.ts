/** The directories of processes in /proc. Resource usage is constant. */

import { basename } from 'node:path';
import type { Inode } from '../../fs/inodes.ts';
import type { Call } from '../call.ts';
import { mainStack, pageBytes, platform } from '../platform.ts';
import { processTableOf } from '../processes/table.ts';
import { isRemoved, pathOf } from './paths.ts';
import {
  CallerDirectory,
  DescriptorLink,
  symbolicLink,
  type Tree,
  type Viewer,
} from './special-inodes.ts';

/** The process that a directory describes. */
type Subject = Pick<Call, 'io' | 'task'>;

const residentPages = 16_384;
const statFields = 52;

export const lines = (...all: readonly string[]): string => `${all.join('\n')}\n`;

const nameOf = ({ io }: Subject): string => basename(io.program).slice(0, 15);

function stat(subject: Subject): string {
  const { pid, parentPid, threadIds } = subject.task;
  // By their numbers in proc_pid_stat(5).
  const fields: Record<number, number | string> = {
    1: pid,
    2: `(${nameOf(subject)})`,
    3: threadIds.length > 0 ? 'R' : 'Z',
    4: parentPid,
    18: 20,
    20: threadIds.length,
    23: residentPages * pageBytes,
    24: residentPages,
    28: mainStack.end - pageBytes,
  };
  return lines(Array.from({ length: statFields }, (_, i) => fields[i + 1] ?? 0).join(' '));
}

function status(subject: Subject): string {
  const { pid, parentPid, threadIds } = subject.task;
  return lines(
    `Name:\t${nameOf(subject)}`,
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
function maps({ task }: Subject): string {
  const hex = (value: number): string => value.toString(16).padStart(8, '0');
  return lines(
    ...task.regions.map(({ start, end, isShared, offset, file }) => {
      const name = end === mainStack.end ? '[stack]' : (file?.path ?? '');
      const access = `${file && !file.isWritable ? 'r-x' : 'rw-'}${isShared ? 's' : 'p'}`;
      return `${hex(start)}-${hex(end)} ${access} ${hex(file ? offset : 0)} 00:00 0 ${name}`;
    }),
  );
}

function limits({ task }: Subject): string {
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

/** All that `execve` needs to resolve a path. */
const links = (viewer: Viewer): Tree => ({
  exe: symbolicLink(viewer.io.program),
  cwd: linkTo(viewer, viewer.io.cwd),
  root: symbolicLink('/'),
  fd: new CallerDirectory(() => descriptors(viewer)),
});

const directoryOf = (subject: Subject): Inode => new CallerDirectory(() => filesOf(subject));

const filesOf = (subject: Subject): Tree => ({
  ...links(subject),
  net: symbolicLink('/proc/net'),
  task: new CallerDirectory(() =>
    Object.fromEntries(subject.task.threadIds.map((tid) => [tid, directoryOf(subject)])),
  ),
  cmdline: `${subject.task.argv.join('\0')}\0`,
  comm: lines(nameOf(subject)),
  stat: () => stat(subject),
  statm: lines(`${residentPages} ${residentPages} 0 0 0 0 0`),
  status: () => status(subject),
  maps: () => maps(subject),
  limits: () => limits(subject),
  cgroup: lines('0::/'),
  mounts: lines('/dev/root / ext4 rw 0 0', 'tmpfs /dev/shm tmpfs rw 0 0'),
  mountinfo: lines('1 1 0:1 / / rw - ext4 /dev/root rw', '2 1 0:2 / /dev/shm rw - tmpfs tmpfs rw'),
});

/** The entries of /proc that depend on the caller. */
export function processEntries({ io, task, tid }: Viewer): Tree {
  if (task === undefined) return { self: new CallerDirectory(links) };
  const tasks = processTableOf(io.disk.process.machine).tasks.values();
  return {
    ...Object.fromEntries(tasks.map((one) => [one.pid, directoryOf({ io: one.io, task: one })])),
    self: symbolicLink(`${task.pid}`),
    'thread-self': symbolicLink(`${task.pid}/task/${tid}`),
  };
}
