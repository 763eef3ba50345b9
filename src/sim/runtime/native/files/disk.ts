/**
 * A process tree's access to files. Changes go through the volume, with its faults and crash model,
 * unless the file is in memory.
 */

import { Descriptors, type TimedSync } from '../../fs/descriptors.ts';
import type { File, Inode } from '../../fs/inodes.ts';
import type { SyncCall, Volume } from '../../fs/volume.ts';
import type { VirtualProcess } from '../../kernel/process.ts';
import { fail } from '../errors.ts';
import { IN, reportEntry, reportUse } from './inotify.ts';
import { mirrors } from './mirror.ts';
import {
  isDirectory,
  isRemoved,
  type Location,
  pathOf,
  permission,
  requirePermission,
} from './paths.ts';

type Change = readonly [Location, Inode | undefined];

/** As on ext4. */
const fileBytesMax = 2 ** 44 - 4096;

export class Disk {
  readonly process: VirtualProcess;
  readonly volume: Volume;
  /** Whether any of its processes uses inotify. */
  isWatched = false;
  readonly #files: Descriptors;
  #renames = 0;

  constructor(process: VirtualProcess) {
    this.process = process;
    this.volume = process.machine.volume;
    this.#files = new Descriptors(process);
  }

  /** A file of the host is an input of the run, which a repro records. */
  recordInput({ realPath }: File): void {
    if (realPath !== undefined) this.process.simulation.hostFiles.add(realPath);
  }

  touch(inode: Inode): void {
    inode.modifiedMs = this.process.wallMs();
  }

  create<Created extends Inode>(syscall: string, location: Location, inode: Created): Created {
    if (location.inode !== undefined) fail('EEXIST');
    if (location.hasTrailingSlash && !isDirectory(inode)) fail('ENOENT');
    inode.isVolatile = location.parent.isVolatile;
    this.touch(inode);
    this.bind(syscall, [location, inode]);
    return inode;
  }

  /** See `Volume.bind`. */
  bind(syscall: string, ...changes: readonly Change[]): void {
    for (const [{ parent }, inode] of changes) {
      if (isRemoved(parent)) fail('ENOENT');
      if (inode !== undefined && inode.isVolatile !== parent.isVolatile) fail('EXDEV');
      requirePermission(parent, permission.write);
      // ext4 writes back a file that replaces another, with the stores to its mappings.
      if (inode !== undefined) mirrors.get(inode)?.collect();
    }
    if (changes.some(([{ parent }]) => parent.isVolatile)) {
      for (const [{ parent, name }, inode] of changes) parent.set(name, inode);
    } else {
      this.volume.bind(syscall, ...changes.map(([at, inode]) => [pathOf(at), inode] as const));
      if (syscall === 'rename') this.#files.report('rename');
    }
    for (const [{ parent }] of changes) this.touch(parent);
    const [source, target] = changes;
    if (source?.[1] === undefined || target === undefined) return this.#notify(changes);
    // inotify reports an exchange as two renames to free names.
    for (const [[from], [to, inode]] of [
      [source, target],
      [target, source],
    ] as const) {
      this.#notify([
        [from, undefined],
        [{ ...to, inode: undefined }, inode],
      ]);
    }
  }

  #notify(changes: readonly Change[]): void {
    const cookie = changes.length > 1 ? ++this.#renames : 0;
    for (const [location, inode] of changes) reportEntry(location, inode, cookie);
  }

  write(file: File, offset: number, bytes: Buffer): void {
    if (offset + bytes.length > fileBytesMax) fail('EFBIG');
    if (file.isVolatile) file.contents.write(offset, bytes);
    else this.#files.writeAt(file, offset, bytes);
    reportUse(file, IN.MODIFY);
  }

  truncate(file: File, size: number): void {
    if (size > fileBytesMax) fail('EFBIG');
    if (size === file.size) this.touch(file);
    else if (file.isVolatile) file.contents.truncate(size);
    else this.volume.truncate(file, size);
    reportUse(file, IN.MODIFY);
  }

  beginSync(inode: Inode, kind: SyncCall): TimedSync {
    if (mirrors.get(inode)?.collect()) this.#files.report('write');
    return this.#files.beginSyncOf(inode, kind);
  }
}
