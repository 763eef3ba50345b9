/**
 * The I/O state of one Linux process: its descriptors, working directory, umask and mapped files.
 */

import type { Directory } from '../../fs/inodes.ts';
import type { VirtualProcess } from '../../kernel/process.ts';
import { fail } from '../errors.ts';
import { Disk } from '../files/disk.ts';
import { type Mirror, mappingPathOf } from '../files/mirror.ts';
import {
  asDirectory,
  existing,
  isRegular,
  pathOf,
  permission,
  requirePermission,
  walk,
} from '../files/paths.ts';
import { mountSystemFiles } from '../files/system-files.ts';
import { StandardInput, TextOutput } from './standard-streams.ts';
import { DescriptorTable } from './table.ts';
import { Waker } from './waker.ts';

export class TaskIo {
  readonly table = new DescriptorTable();
  readonly mirrors = new Set<Mirror>();
  /** These three belong to the whole process tree. */
  readonly disk: Disk;
  readonly waker: Waker;
  readonly stdin: StandardInput;
  cwd: Directory;
  umask = 0o022;
  program = '';
  /** The descriptor that was last reported as readable, and by which epoll instance or -1. */
  reported: { readonly fd: number; readonly epollFd: number } | undefined;

  /** For the first process of a tree. `wake` retries the tree's blocked calls. */
  static create(process: VirtualProcess, wake: () => void): TaskIo {
    mountSystemFiles(process.machine);
    const waker = new Waker(process, wake);
    const cwd = process.machine.volume.root;
    const io = new TaskIo({ disk: new Disk(process), waker, stdin: new StandardInput(waker), cwd });
    io.cwd = asDirectory(existing(walk({ io }, cwd, process.cwd, true)));
    io.table.set(0, io.stdin);
    io.table.set(
      1,
      new TextOutput(process, (text) => process.write('stdout', text), process.logsToStdout),
    );
    io.table.set(2, new TextOutput(process, (text) => process.write('stderr', text), true));
    return io;
  }

  private constructor(from: Pick<TaskIo, 'disk' | 'waker' | 'stdin' | 'cwd'>) {
    this.disk = from.disk;
    this.waker = from.waker;
    this.stdin = from.stdin;
    this.cwd = from.cwd;
  }

  fork(): TaskIo {
    const child = new TaskIo(this);
    child.umask = this.umask;
    child.program = this.program;
    for (const fd of this.table.numbers()) {
      const { description, closesOnExec } = this.table.entry(fd);
      child.table.set(fd, description, closesOnExec);
    }
    for (const mirror of this.mirrors) mirror.attach(child);
    return child;
  }

  /**
   * Resolves a program or interpreter to its canonical path, and to the real file from which it is
   * loaded.
   */
  executable(path: string): { readonly path: string; readonly hostPath: string } {
    const inode = existing(walk({ io: this }, this.cwd, path, true));
    if (!isRegular(inode)) fail('EACCES');
    requirePermission(inode, permission.execute);
    this.disk.recordInput(inode);
    return { path: pathOf(inode), hostPath: mappingPathOf(inode, this) };
  }

  exec(program: string): void {
    this.program = program;
    for (const fd of this.table.numbers()) {
      if (this.table.entry(fd).closesOnExec) this.table.close(fd);
    }
  }

  close(): void {
    for (const mirror of this.mirrors) mirror.detach(this);
    for (const fd of this.table.numbers()) this.table.close(fd);
  }

  /**
   * Whether writes to files succeed, and can wait for the next round trip. A program could notice
   * the delay through inotify or a mapping, and a crash could keep its later stores to one.
   */
  get predictsWrites(): boolean {
    const { volume, process, isWatched } = this.disk;
    if (isWatched || volume.isTroubled || process.machine.armedDiskErrors > 0) return false;
    if (this.mirrors.size === 0) return true;
    for (const { file } of this.mirrors) if (!file.isVolatile) return false;
    return true;
  }
}
