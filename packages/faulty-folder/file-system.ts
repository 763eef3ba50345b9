/**
 * Executes FUSE requests on the backing directory. Syncs are asynchronous, so the server responds
 * to them itself.
 */

import {
  type BigIntStats,
  chmodSync,
  fstatSync,
  lchownSync,
  lstatSync,
  lutimesSync,
  statfsSync,
} from 'node:fs';
import type { Random } from '../seeded-random/random.ts';
import { Contents } from './contents.ts';
import type { Faults } from './faults.ts';
import {
  fuse_create_in,
  fuse_fallocate_in,
  fuse_link_in,
  fuse_mkdir_in,
  fuse_mknod_in,
  fuse_read_in,
  fuse_rename_in,
  fuse_rename2_in,
  fuse_write_in,
} from './layouts.ts';
import { CrashModel, type PendingSync, type SyncKind } from './model/crash-model.ts';
import type { Loss } from './model/loss.ts';
import type { DiskProfile } from './model/profile.ts';
import { Names } from './names.ts';
import {
  type AttributeChange,
  type Attributes,
  attributesResponse,
  createResponse,
  decodeAttributeChange,
  ErrnoError,
  entriesResponse,
  entryResponse,
  type Header,
  initResponse,
  names,
  opcodes,
  openResponse,
  outHeaderBytes,
  response,
  spaceResponse,
  writtenResponse,
} from './protocol.ts';

export interface FolderPaths {
  /** The backing directory. */
  readonly files: string;
  /** Holds unlinked files until their removal is durable. It must be on the backing file system. */
  readonly trash: string;
}

type Handler = (header: Header, body: Buffer) => Buffer;

export class FileSystem {
  readonly #files: string;
  readonly #model: CrashModel<number>;
  readonly #names: Names;
  readonly #contents: Contents;
  readonly #faults: Faults;
  readonly #handlers: ReadonlyMap<number, Handler>;

  constructor(paths: FolderPaths, profile: DiskProfile, faults: Faults) {
    this.#files = paths.files;
    this.#model = new CrashModel<number>(profile, {
      nowMs: () => performance.now(),
      pathOf: (inode) => this.pathOf(inode),
      apply: (inode, step) => this.#contents.apply(inode, step),
      onClean: (inode) => this.#contents.closeIfIdle(inode),
    });
    this.#names = new Names(paths.files, paths.trash, this.#model);
    this.#contents = new Contents(this.#model, (inode) => this.#names.path(inode));
    this.#faults = faults;
    this.#handlers = new Map([
      ...this.#creationHandlers(),
      ...this.#linkHandlers(),
      ...this.#fileHandlers(),
      ...this.#directoryHandlers(),
    ]);
  }

  get unsynced(): { readonly changes: number; readonly names: number } {
    const changes = this.#model.dirty.values().reduce((sum, log) => sum + log.changes.length, 0);
    return { changes, names: this.#model.pendingOperations };
  }

  get changes(): number {
    return this.#model.sequence;
  }

  get writtenBack(): number {
    return this.#contents.writtenBack;
  }

  /** Throws ErrnoError, and errors of the backing file system. */
  handle(header: Header, body: Buffer): Buffer {
    const handler = this.#handlers.get(header.opcode);
    if (handler === undefined) throw new ErrnoError('ENOSYS');
    return handler(header, body);
  }

  /** Relative to the mount point. */
  pathOf(inode: number): string {
    return this.#names.relativePath(inode) ?? 'a removed file';
  }

  forget(inode: number, lookups: number): void {
    this.#names.forget(inode, lookups);
  }

  /**
   * Calls `done` when the backing file is synced. The caller decides how the program's sync ends.
   */
  sync(
    inode: number,
    kind: SyncKind,
    done: (error: Error | null, sync: PendingSync) => void,
  ): void {
    const sync = this.#model.beginSync(inode, kind);
    this.#contents.sync(inode, kind === 'fdatasync', (error) => done(error, sync));
  }

  failSync(inode: number, kind: SyncKind): void {
    this.#model.beginSync(inode, kind).fail();
  }

  /** `atMs`: when the power went off, as `performance.now` counts. */
  lose(how: 'lost' | 'torn', random: Random, atMs: number): Loss {
    const loss = this.#model.losePower(how, random, atMs);
    this.writeBack();
    return loss;
  }

  settle(): void {
    this.#model.syncAll();
  }

  writeBack(): void {
    this.#model.reset();
    this.#contents.closeAll();
    this.#names.reset();
  }

  #creationHandlers(): readonly (readonly [number, Handler])[] {
    return [
      [
        opcodes.lookup,
        ({ inode }, body) => {
          const found = this.#names.lookup(inode, name(body, 0));
          return entryResponse(found.inode, found.stats);
        },
      ],
      [
        opcodes.create,
        (header, body) => {
          this.#faults.check('space');
          const mode = fuse_create_in.mode.get(body);
          const own = name(body, fuse_create_in.sizeof);
          const created = this.#names.makeFile(header.inode, own, mode, header);
          this.#contents.open(created.inode);
          return createResponse(created.inode, created.stats);
        },
      ],
      [
        opcodes.mknod,
        (header, body) => {
          const mode = fuse_mknod_in.mode.get(body);
          if ((mode & 0o170000) !== 0o100000) throw new ErrnoError('EPERM');
          this.#faults.check('space');
          const own = name(body, fuse_mknod_in.sizeof);
          const created = this.#names.makeFile(header.inode, own, mode, header);
          return entryResponse(created.inode, created.stats);
        },
      ],
      [
        opcodes.mkdir,
        (header, body) => {
          this.#faults.check('space');
          const mode = fuse_mkdir_in.mode.get(body);
          const own = name(body, fuse_mkdir_in.sizeof);
          const created = this.#names.makeDirectory(header.inode, own, mode, header);
          return entryResponse(created.inode, created.stats);
        },
      ],
      [
        opcodes.symlink,
        (header, body) => {
          this.#faults.check('space');
          const [own, target] = names(body, 0, 2) as [string, string];
          const created = this.#names.makeSymlink(header.inode, own, target, header);
          return entryResponse(created.inode, created.stats);
        },
      ],
    ];
  }

  #linkHandlers(): readonly (readonly [number, Handler])[] {
    return [
      [
        opcodes.link,
        ({ inode }, body) => {
          const created = this.#names.link(
            fuse_link_in.oldnodeid.get(body),
            inode,
            name(body, fuse_link_in.sizeof),
          );
          return entryResponse(created.inode, created.stats);
        },
      ],
      [
        opcodes.unlink,
        ({ inode }, body) => {
          this.#names.removeFile(inode, name(body, 0));
          return response(0);
        },
      ],
      [
        opcodes.rmdir,
        ({ inode }, body) => {
          this.#names.removeDirectory(inode, name(body, 0));
          return response(0);
        },
      ],
      [
        opcodes.rename,
        ({ inode }, body) =>
          this.#move(
            inode,
            fuse_rename_in.newdir.get(body),
            0,
            names(body, fuse_rename_in.sizeof, 2),
          ),
      ],
      [
        opcodes.rename2,
        ({ inode }, body) =>
          this.#move(
            inode,
            fuse_rename2_in.newdir.get(body),
            fuse_rename2_in.flags.get(body),
            names(body, fuse_rename2_in.sizeof, 2),
          ),
      ],
      [
        opcodes.readlink,
        ({ inode }) =>
          Buffer.concat([response(0), Buffer.from(this.#names.readlink(inode), 'utf8')]),
      ],
    ];
  }

  #fileHandlers(): readonly (readonly [number, Handler])[] {
    return [
      [opcodes.getattr, ({ inode }) => attributesResponse(this.#attributes(inode))],
      [
        opcodes.setattr,
        ({ inode }, body) => {
          this.#change(inode, decodeAttributeChange(body));
          return attributesResponse(this.#attributes(inode));
        },
      ],
      [
        opcodes.open,
        ({ inode }) => {
          this.#contents.open(inode);
          return openResponse();
        },
      ],
      [
        opcodes.release,
        ({ inode }) => {
          this.#contents.release(inode);
          return response(0);
        },
      ],
      [opcodes.flush, () => response(0)],
      [
        opcodes.read,
        ({ inode }, body) => {
          const { offset, size } = fuse_read_in.decode(body);
          const frame = response(size);
          const bytes = this.#contents.read(inode, offset, frame, outHeaderBytes);
          return frame.subarray(0, outHeaderBytes + bytes);
        },
      ],
      [
        opcodes.write,
        ({ inode }, body) => {
          this.#faults.check('write');
          const bytes = fuse_write_in.size.get(body);
          this.#contents.write(
            inode,
            fuse_write_in.offset.get(body),
            body.subarray(fuse_write_in.sizeof, fuse_write_in.sizeof + bytes),
          );
          return writtenResponse(bytes);
        },
      ],
      [
        opcodes.fallocate,
        ({ inode }, body) => {
          const { offset, length, mode } = fuse_fallocate_in.decode(body);
          this.#allocate(inode, offset, offset + length, mode);
          return response(0);
        },
      ],
    ];
  }

  #directoryHandlers(): readonly (readonly [number, Handler])[] {
    return [
      [opcodes.init, (_, body) => initResponse(body)],
      [opcodes.destroy, () => response(0)],
      [opcodes.statfs, () => spaceResponse(statfsSync(this.#files, { bigint: true }))],
      [opcodes.opendir, () => openResponse()],
      [opcodes.releasedir, () => response(0)],
      [
        opcodes.readdir,
        ({ inode }, body) =>
          entriesResponse(
            this.#names.entries(inode),
            fuse_read_in.offset.get(body),
            fuse_read_in.size.get(body),
          ),
      ],
    ];
  }

  /** fallocate(2). It reserves no space: the backing file grows by a hole, which reads the same. */
  #allocate(inode: number, from: number, until: number, mode: number): void {
    const [keepSize, punchHole, zeroRange] = [0x01, 0x02, 0x10];
    if ((mode & ~(keepSize | punchHole | zeroRange)) !== 0) throw new ErrnoError('EOPNOTSUPP');
    if ((mode & punchHole) === 0) this.#faults.check('space');
    if ((mode & (punchHole | zeroRange)) !== 0) this.#contents.zero(inode, from, until);
    const grows = (mode & keepSize) === 0 && until > Number(this.#attributes(inode).size);
    if (grows) this.#contents.resize(inode, until);
  }

  #move(parent: number, newParent: number, flags: number, both: readonly string[]): Buffer {
    const [from, to] = both as readonly [string, string];
    const noReplace = 1;
    if ((flags & ~noReplace) !== 0) throw new ErrnoError('EINVAL');
    this.#names.move({ parent, name: from }, { parent: newParent, name: to }, flags === noReplace);
    return response(0);
  }

  #attributes(inode: number): Attributes {
    if (this.#names.hasName(inode)) return lstatSync(this.#names.path(inode), { bigint: true });
    const fd = this.#contents.fd(inode);
    if (fd === undefined) throw new ErrnoError('ESTALE');
    // The file is still linked in the trash, but programs must see it as unlinked.
    const { ino, size, blocks, atimeNs, mtimeNs, ctimeNs, mode, uid, gid, rdev, blksize } =
      fstatSync(fd, { bigint: true });
    const times = { atimeNs, mtimeNs, ctimeNs };
    return { ino, size, blocks, ...times, mode, nlink: 0n, uid, gid, rdev, blksize };
  }

  /** A power loss can undo only the size; other attributes are durable at once. */
  #change(inode: number, change: AttributeChange): void {
    const { mode, uid, gid, size, atimeNs, mtimeNs } = change;
    if (size !== undefined) {
      const grows = size > Number(this.#attributes(inode).size);
      if (grows) this.#faults.check('space');
      this.#contents.resize(inode, size);
    }
    if (!this.#names.hasName(inode)) return;
    const path = this.#names.path(inode);
    if (mode !== undefined) chmodSync(path, mode & 0o7777);
    const stats: BigIntStats = lstatSync(path, { bigint: true });
    if (uid !== undefined || gid !== undefined) {
      lchownSync(path, uid ?? Number(stats.uid), gid ?? Number(stats.gid));
    }
    if (atimeNs !== undefined || mtimeNs !== undefined) {
      lutimesSync(path, seconds(atimeNs ?? stats.atimeNs), seconds(mtimeNs ?? stats.mtimeNs));
    }
  }
}

const name = (body: Buffer, at: number): string => names(body, at, 1)[0] as string;

const seconds = (ns: bigint | 'now'): number =>
  ns === 'now' ? Date.now() / 1000 : Number(ns) / 1e9;
