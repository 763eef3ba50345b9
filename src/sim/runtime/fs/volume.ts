/**
 * The disk of a simulated machine, and what faults do to it. The crash model, which the FUSE disk
 * shares, decides what is durable.
 */

import { constants } from 'node:fs';
import { basename, dirname } from 'node:path';
import { whyNoCorruption } from '#nemesis/world/corruption';
import { describeLoss, discardKindOf } from '#nemesis/world/discarded';
import type { DiskDamage, DiskTrouble, Unsynced } from '#nemesis/world/world';
import { getOrCreate } from '#packages/core/maps';
import { fraction, independentStream } from '#packages/core/random/random';
import type { CallOperation } from '#packages/faulty-folder/model/calls';
import { CrashModel } from '#packages/faulty-folder/model/crash-model';
import { type Call, type DiskError, fails } from '#packages/faulty-folder/model/errors';
import { bytesIn, describeOperation } from '#packages/faulty-folder/model/loss';
import { type DiskProfile, defaultDiskProfile } from '#packages/faulty-folder/model/profile';
import { plural } from '#reports/kit/text';
import type { Change } from '#reports/trace/change';
import type { ProcessDisk } from '../../process.ts';
import { fileError } from '../system-error.ts';
import { damageFiles, filesIn } from './damage.ts';
import { Directory, File, type Inode } from './inodes.ts';

export type SyncCall = 'fsync' | 'fdatasync';

/** A sync in progress. */
export interface Sync {
  readonly slowMs: number;
  /**
   * Decides the outcome: the injected error, if any, and a function that applies the outcome to the
   * disk.
   */
  end(): { readonly error: Error | undefined; readonly commit: () => void };
}

const dataName = 'the data directory';
const operations = { creation: 'create', removal: 'remove', rename: 'rename' } as const;

export interface FileWrites {
  count: number;
  /** How many were at offset 0. */
  atStart: number;
  bytes: number;
  /** Of the file, after the last of them. */
  size: number;
}

const noWrites = (): FileWrites => ({ count: 0, atStart: 0, bytes: 0, size: 0 });

function changeOfNames(
  kind: 'creation' | 'removal' | 'rename',
  [path = '', to = '']: readonly string[],
): Change | undefined {
  if (kind === 'creation') return undefined;
  return kind === 'rename' ? { kind, path, to } : { kind, path };
}

export class Volume implements ProcessDisk {
  readonly effects = { failed: 0, delayed: 0 };
  readonly root = new Directory('/');
  /** Private to its owner, as databases demand. */
  readonly data: Directory = Object.assign(new Directory(), { mode: constants.S_IFDIR | 0o700 });
  /** Writable mappings, whose stores the volume learns of only when they are collected. */
  readonly mappings = new Set<{ collect(): unknown; discard(): void }>();
  fsyncs = 0;
  writtenBytes = 0;
  /** By the file's name. Has no effect on the run. */
  readonly writes = new Map<string, FileWrites>();
  powerLosses = 0;
  /** What was not durable at the latest power loss. */
  bytesAtRisk = 0;
  /** Where something has changed since `settle`. */
  readonly written = { data: false, elsewhere: false };
  isDamaged = false;
  /** True time, as the machine's process has reached it. */
  nowMs: () => number = () => 0;
  /**
   * Receives the inverse of each change of names or contents, which works until the change is
   * durable.
   */
  onChange: (undo: () => void) => void = () => undefined;
  /**
   * Receives each operation, when it is called, for the event log, and what each power loss
   * discarded. Has no effect on the run.
   */
  record: ((text: string, change?: Change) => void) | undefined;
  /**
   * Receives each path that is removed or renamed, relative to the data directory if it is inside.
   */
  onRemove: ((path: string) => void) | undefined;
  /**
   * Called before each call that changes the disk. It may return the error of a fault that is about
   * to be injected.
   */
  onCall: ((operation: CallOperation, path: string) => DiskError | undefined) | undefined;
  /** Sees absolute paths, and written bytes. Has no effect on the run. */
  follower:
    | { named(path: string, inode: Inode): void; written(file: File, bytes: Uint8Array): void }
    | undefined;
  /** The latest name of everything that the program has named. */
  readonly #paths = new WeakMap<Inode, string>();
  #dataPath = '';
  readonly #key: number;
  readonly #model: CrashModel<Inode>;
  readonly #numbers = new Map<Inode, number>();
  readonly #spent = new WeakSet<DiskTrouble>();
  #troubles: readonly DiskTrouble[] = [];
  /** A call has failed for a fault that `setTroubles` has yet to receive. */
  #hasFailedEarly = false;

  constructor(key: number, profile: DiskProfile = defaultDiskProfile) {
    this.#key = key;
    this.#model = new CrashModel<Inode>(profile, {
      nowMs: () => this.nowMs(),
      pathOf: (file) => this.#nameOf(file),
      apply: (file, step) => (file as File).contents.apply(step),
    });
  }

  /** Puts a data directory at `path`, durably. The adapter mounts those of the nodes, too. */
  mount(path: string, data: Directory): void {
    let directory = this.root;
    for (const name of dirname(path).split('/').filter(Boolean)) {
      const next = directory.get(name);
      const inner = next instanceof Directory ? next : new Directory();
      directory.set(name, inner);
      directory = inner;
    }
    directory.set(basename(path), data);
    if (data === this.data) this.#dataPath = `${path}/`;
  }

  /** `path` is absolute and normalized. */
  find(path: string, syscall: string): Inode | undefined {
    let inode: Inode | undefined = this.root;
    for (const name of path.split('/')) {
      if (name === '' || inode === undefined) continue;
      if (inode instanceof File) throw fileError('ENOTDIR', syscall, path);
      inode = inode.get(name);
    }
    return inode;
  }

  numberOf(inode: Inode): number {
    if (!this.#numbers.has(inode)) this.#numbers.set(inode, this.#numbers.size + 2);
    return this.#numbers.get(inode) as number;
  }

  /**
   * Binds a path to an inode or removes it. A rename does both atomically, with the source first,
   * and an exchange binds two paths.
   */
  bind(syscall: string, ...changes: readonly (readonly [string, Inode | undefined])[]): void {
    const entries = changes.map(([path, inode]) => {
      const [parent, name] = [this.find(dirname(path), syscall), basename(path)];
      if (parent instanceof Directory) return { path, parent, name, inode, old: parent.get(name) };
      throw fileError(parent === undefined ? 'ENOENT' : 'ENOTDIR', syscall, path);
    });
    const target = entries.at(-1);
    const kind = entries.length > 1 ? 'rename' : target?.inode ? 'creation' : 'removal';
    const early = this.#announce(operations[kind], this.#relative(target?.path ?? ''));
    if (kind === 'creation' && syscall !== 'link') this.#throwInjected('space', syscall, early);
    const paths = entries.map(({ path }) => this.#relative(path));
    this.record?.(describeOperation(kind, paths), changeOfNames(kind, paths));
    this.#beforeChange(paths.at(-1) ?? '');
    const exchanged = entries.at(-2)?.inode;
    this.#model.recordOperation({
      kind,
      paths,
      directories: entries.map(({ parent }) => parent),
      inode: target?.inode,
      exchanged,
      replaces: target?.old !== undefined && exchanged === undefined,
      undo() {
        for (const { parent, name, old } of entries) parent.set(name, old);
      },
    });
    for (const { path, parent, name, inode } of entries) {
      parent.set(name, inode);
      if (inode === undefined) this.onRemove?.(this.#relative(path));
      else this.#setPaths(path, inode);
    }
  }

  write(file: File, offset: number, bytes: Uint8Array): void {
    this.#throwInjected('write', 'write', this.#announce('write', this.#nameOf(file)));
    this.store(file, offset, bytes);
    this.#count(file, offset, bytes);
    this.follower?.written(file, bytes);
  }

  #count(file: File, offset: number, { length }: Uint8Array): void {
    const writes = getOrCreate(this.writes, this.#nameOf(file), noWrites);
    writes.count += 1;
    writes.atStart += Number(offset === 0);
    writes.bytes += length;
    writes.size = file.contents.size;
  }

  /** A write through a mapping, which cannot fail. */
  store(file: File, offset: number, bytes: Uint8Array): void {
    this.writtenBytes += bytes.length;
    this.record?.(
      `write to ${this.#nameOf(file)} (${plural(bytes.length, 'byte')} at offset ${offset})`,
      { kind: 'write', path: this.#nameOf(file), bytes: bytes.length },
    );
    this.#beforeChange(this.#nameOf(file), file);
    if (bytes.length > 0) this.#model.recordChange(file, file.contents.write(offset, bytes));
  }

  /** Throws if the disk is full. */
  reserve(): void {
    this.#throwInjected('space', 'fallocate');
  }

  truncate(file: File, size: number): void {
    const early = this.#announce('truncate', this.#nameOf(file));
    if (size > file.contents.size) this.#throwInjected('space', 'ftruncate', early);
    this.record?.(`truncation of ${this.#nameOf(file)} (to ${plural(size, 'byte')})`);
    this.#beforeChange(this.#nameOf(file), file);
    this.#model.recordChange(file, file.contents.truncate(size));
  }

  beginSync(inode: Inode, call: SyncCall): Sync {
    const early = this.#failEarly('sync', call, this.#announce('fsync', this.#nameOf(inode)));
    this.record?.(`${call} of ${this.#nameOf(inode)}`, { kind: 'sync', path: this.#nameOf(inode) });
    // A record waits for the timeline as a change does. A run without records needs the same event.
    this.onChange(() => undefined);
    const sync = this.#model.beginSync(inode, inode instanceof File ? call : 'directory');
    const delays = this.#troubles.map((one) => (one.kind === 'slow' ? one.fsyncMs : 0));
    const slowMs = Math.max(0, ...delays);
    if (slowMs > 0) this.effects.delayed += 1;
    const succeed = (): void => {
      this.fsyncs += 1;
      sync.succeed();
    };
    const end: Sync['end'] = () => {
      const error = early ?? this.#inject('sync', call);
      return { error, commit: error === undefined ? succeed : () => sync.fail() };
    };
    return { slowMs, end };
  }

  /** Makes everything durable, as an installation would be. */
  syncAll(): void {
    for (const mapping of this.mappings) mapping.collect();
    this.#model.syncAll();
  }

  /** See `World['disks']`. */
  settle(): void {
    this.syncAll();
    this.written.data = false;
    this.written.elsewhere = false;
  }

  /** `cutShare` is the simulator option `disk.cutWrites`. */
  crash(unsynced: Unsynced, cutShare = 0): string | undefined {
    this.#hasFailedEarly = false;
    if (unsynced === 'kept') return undefined;
    this.powerLosses += 1;
    const random = independentStream(this.#key, `torn/${this.powerLosses}`);
    const isCut = unsynced === 'torn' && cutShare > 0 && fraction(random) < cutShare;
    const loss = this.#model.losePower(isCut ? 'cut' : unsynced, random);
    this.bytesAtRisk = bytesIn(loss);
    const text = describeLoss(loss, unsynced);
    this.record?.(text, { kind: discardKindOf(text) });
    return text;
  }

  get isFailing(): boolean {
    return this.#errors.length > 0;
  }

  get isTroubled(): boolean {
    return this.#troubles.length > 0;
  }

  setTroubles(troubles: readonly DiskTrouble[]): void {
    this.#troubles = troubles;
    const fault = this.#errors.at(-1);
    if (!this.#hasFailedEarly || fault === undefined) return;
    this.#hasFailedEarly = false;
    if (fault.once) this.#spent.add(fault);
    this.effects.failed += 1;
  }

  /** Why `damage` would find nothing to corrupt. */
  refusal(damage: DiskDamage): string | undefined {
    return whyNoCorruption(filesIn(this.data), damage);
  }

  damage(damage: DiskDamage): string {
    const random = independentStream(this.#key, `damage/${'seed' in damage ? damage.seed : ''}`);
    const description = damageFiles(this.data, damage, random);
    this.#model.reset();
    this.isDamaged = true;
    return description;
  }

  /** Call when a file or directory is opened, so that the event log can name it. */
  opened(path: string, inode: Inode): void {
    this.follower?.named(path, inode);
    this.#paths.set(inode, this.#relative(path));
  }

  closed(inode: Inode): void {
    this.#model.recordClose(inode);
  }

  #beforeChange(name: string, file?: File): void {
    this.written[name.startsWith('/') ? 'elsewhere' : 'data'] = true;
    const { sequence } = this.#model;
    this.onChange(() => this.#model.rollBack(sequence, file));
    if (file !== undefined) file.modifiedMs = Date.now();
  }

  #relative(path: string): string {
    return `${path}/`.startsWith(this.#dataPath)
      ? path.slice(this.#dataPath.length) || dataName
      : path;
  }

  /** Open files move with their directory. */
  #setPaths(path: string, inode: Inode): void {
    this.opened(path, inode);
    if (!(inode instanceof Directory)) return;
    for (const name of inode.names(false))
      this.#setPaths(`${path}/${name}`, inode.get(name) as Inode);
  }

  #nameOf(inode: Inode): string {
    return this.#paths.get(inode) ?? 'a file';
  }

  get #errors(): readonly Extract<DiskTrouble, { kind: 'error' }>[] {
    return this.#troubles
      .filter((one) => one.kind === 'error')
      .filter((one) => !this.#spent.has(one));
  }

  /** The error with which a fault fails this call. */
  #inject(call: Call, syscall: string): Error | undefined {
    const fault = this.#errors.find((one) => fails(one, call));
    if (fault === undefined) return undefined;
    if (fault.once) this.#spent.add(fault);
    this.effects.failed += 1;
    return fileError(fault.code, syscall);
  }

  #announce(operation: CallOperation, name: string): DiskError | undefined {
    return this.onCall?.(operation, name === dataName ? '' : name);
  }

  #failEarly(call: Call, syscall: string, fault: DiskError | undefined): Error | undefined {
    if (fault === undefined || !fails(fault, call)) return undefined;
    this.#hasFailedEarly = true;
    return fileError(fault.code, syscall);
  }

  #throwInjected(call: Call, syscall: string, early?: DiskError): void {
    const error = this.#failEarly(call, syscall, early) ?? this.#inject(call, syscall);
    if (error !== undefined) throw error;
  }
}
