/**
 * The disk of a simulated machine, and what faults do to it. Names are journaled in order, as by ext4 and XFS: a sync of a directory,
 * or of a new or resized file, makes all earlier creations, renames and removals durable. File contents need a sync of their own.
 */

import { basename, dirname, matchesGlob } from 'node:path';
import { describeDiscarded } from '#nemesis/world/discarded';
import {
  type DiskDamage,
  type DiskTrouble,
  Unavailable,
  type Unsynced,
} from '#nemesis/world/world';
import { mix } from '../../mix.ts';
import type { ProcessDisk } from '../../process.ts';
import { fileError } from '../system-error.ts';
import { sectorBytes } from './file.ts';
import { Directory, File, type Inode } from './inodes.ts';

type Entry = readonly [directory: Directory, name: string, inode: Inode | undefined];

/** A change of names that is not durable: the entries that undo it, and what it was. */
interface Journaled {
  readonly undo: readonly Entry[];
  readonly what: string;
}

/** An fsync in progress. */
export interface Sync {
  readonly slowMs: number;
  /** Throws if a fault makes it fail. */
  check(): void;
  /** Makes durable what preceded it. */
  persist(): void;
  /** Both. */
  commit(): void;
}

export class Volume implements ProcessDisk {
  readonly effects = { failed: 0, delayed: 0 };
  readonly data = new Directory();
  fsyncs = 0;
  isDamaged = false;
  /** Receives the inverse of each change of names or contents, which works until the change is durable. */
  onChange: (undo: () => void) => void = () => undefined;
  /** Receives each operation, when it is called, for the event log, and what each power loss discarded. Has no effect on the run. */
  record: ((kind: 'disk' | 'discarded', text: string) => void) | undefined;
  /** Receives each path that is removed or renamed, relative to the data directory if it is inside. */
  onRemove: ((path: string) => void) | undefined;
  /** Only while recording: the latest name of everything that the program has named. */
  readonly #paths = new WeakMap<Inode, string>();
  #dataPath = '';
  readonly #key: number;
  readonly #root = new Directory('/');
  /** Files that the program has written. */
  readonly #written = new Set<File>();
  readonly #numbers = new Map<Inode, number>();
  readonly #spent = new WeakSet<DiskTrouble>();
  #journal: Journaled[] = [];
  #committed = 0;
  #troubles: readonly DiskTrouble[] = [];
  #powerLosses = 0;

  constructor(key: number) {
    this.#key = key;
  }

  /** Puts a data directory at `path`, durably. The adapter mounts those of the nodes, too. */
  mount(path: string, data: Directory): void {
    let directory = this.#root;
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
    let inode: Inode | undefined = this.#root;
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

  /** Binds each path to an inode, or removes it, in one atomic change. */
  bind(syscall: string, ...changes: readonly (readonly [string, Inode | undefined])[]): void {
    const entries = changes.map(([path, inode]): Entry => {
      const parent = this.find(dirname(path), syscall);
      if (parent instanceof Directory) return [parent, basename(path), inode];
      throw fileError(parent === undefined ? 'ENOENT' : 'ENOTDIR', syscall, path);
    });
    const names = this.#committed + this.#journal.length;
    this.onChange(() => this.#revertNames(Math.max(0, names - this.#committed)));
    const undo = entries.map(([parent, name]): Entry => [parent, name, parent.get(name)]);
    this.#journal.push({ undo, what: this.#recordBinding(changes) });
    for (const [parent, name, inode] of entries) parent.set(name, inode);
    for (const [path, inode] of changes) if (!inode) this.onRemove?.(this.#relative(path));
  }

  /** Call before changing a file. Throws if a fault makes the call fail. */
  beforeWrite(file: File, syscall: string): void {
    this.#failIfTroubled(syscall);
    this.#written.add(file);
    this.record?.(
      'disk',
      `${syscall === 'write' ? 'write to' : 'truncation of'} ${this.#nameOf(file)}`,
    );
    const { version } = file.contents;
    this.onChange(() => file.contents.revert(version));
  }

  beginSync(inode: Inode): Sync {
    this.record?.('disk', `fsync of ${this.#nameOf(inode)}`);
    const names = this.#committed + this.#journal.length;
    const file = inode instanceof File ? inode : undefined;
    const { version = 0, size } = file?.contents ?? {};
    const delays = this.#troubles.map((one) => (one.kind === 'slow' ? one.fsyncMs : 0));
    const slowMs = Math.max(0, ...delays);
    if (slowMs > 0) this.effects.delayed += 1;
    const check = (): void => this.#failIfTroubled('fsync');
    const persist = (): void => {
      this.fsyncs += 1;
      if (file === undefined || file.syncedSize !== size) {
        this.#committed += this.#journal.splice(0, Math.max(0, names - this.#committed)).length;
      }
      if (file === undefined) return;
      file.contents.sync(version);
      file.syncedSize = size;
    };
    const commit = (): void => {
      check();
      persist();
    };
    return { slowMs, check, persist, commit };
  }

  /** Makes everything durable, as an installation would be. */
  syncAll(): void {
    this.#committed += this.#journal.splice(0).length;
    for (const { contents } of this.#written) contents.sync(contents.version);
  }

  crash(unsynced: Unsynced): void {
    if (unsynced === 'kept') return;
    this.#powerLosses += 1;
    const bits = mix(this.#key, this.#powerLosses);
    const isTorn = unsynced === 'torn';
    const kept = isTorn ? bits % (this.#journal.length + 1) : 0;
    this.#recordLoss(kept, unsynced);
    this.#revertNames(kept);
    for (const file of this.#written) {
      file.contents.lose(isTorn ? mix(bits, this.numberOf(file)) : undefined);
      file.syncedSize = file.contents.size;
    }
    this.syncAll();
  }

  get isFailing(): boolean {
    return this.#error !== undefined;
  }

  get isTroubled(): boolean {
    return this.#troubles.length > 0;
  }

  setTroubles(troubles: readonly DiskTrouble[]): void {
    this.#troubles = troubles;
  }

  /** Why `damage` would find nothing to corrupt. */
  refusal(damage: DiskDamage): string | undefined {
    const size = this.#candidates(damage)[0]?.[1].size ?? 0;
    if (size === 0) return 'the data directory holds nothing that could be damaged';
    const isTooSmall = damage.kind === 'misdirected' && size <= sectorBytes;
    return isTooSmall ? 'the largest file has only one sector' : undefined;
  }

  /** The matching files, largest first. */
  #candidates({ files = '**' }: DiskDamage) {
    return filesIn(this.data, '')
      .filter(([path]) => matchesGlob(files.includes('/') ? path : basename(path), files))
      .sort(([, a], [, b]) => b.size - a.size);
  }

  /** Acts on the largest matching file in the data directory; `wiped` removes all that match. */
  damage(damage: DiskDamage): string {
    const candidates = this.#candidates(damage);
    const [largest] = candidates;
    const refusal = this.refusal(damage);
    if (largest === undefined || refusal !== undefined) throw new Unavailable(refusal);
    const [name, contents] = largest;
    if (damage.kind === 'wiped') {
      for (const [path] of candidates) removeFrom(this.data, path);
    } else if (damage.kind === 'truncated') {
      contents.truncate(Math.max(0, contents.size - damage.bytes));
    } else corrupt(contents, damage);
    this.syncAll();
    this.isDamaged = true;
    return damage.kind === 'wiped' ? 'wiped' : `${name}: ${damage.kind}`;
  }

  /** Undoes the journal after its first `kept` changes. */
  #revertNames(kept: number): void {
    for (const { undo } of this.#journal.splice(kept).reverse()) {
      for (const [parent, name, inode] of undo) parent.set(name, inode);
    }
  }

  /** Call when a file or directory is opened, so that the event log can name it. */
  opened(path: string, inode: Inode): void {
    if (this.record !== undefined) this.#paths.set(inode, this.#relative(path));
  }

  #relative(path: string): string {
    return `${path}/`.startsWith(this.#dataPath)
      ? path.slice(this.#dataPath.length) || 'the data directory'
      : path;
  }

  #nameOf(inode: Inode): string {
    return this.#paths.get(inode) ?? 'a file';
  }

  #recordBinding(changes: readonly (readonly [string, Inode | undefined])[]): string {
    if (this.record === undefined) return '';
    for (const [path, inode] of changes) if (inode !== undefined) this.opened(path, inode);
    const [first, second] = changes.map(([path]) => this.#relative(path));
    const change = changes[0]?.[1] === undefined ? 'removal' : 'creation';
    const what = second === undefined ? `${change} of ${first}` : `rename of ${first} to ${second}`;
    this.record('disk', what);
    return what;
  }

  /** `kept`: the changes of names that survive. */
  #recordLoss(kept: number, how: 'lost' | 'torn'): void {
    if (this.record === undefined) return;
    const files = [...this.#written]
      .map((file) => ({ path: this.#nameOf(file), ...file.contents.unsynced }))
      .filter(({ changes }) => changes > 0);
    const names = this.#journal.slice(kept).map(({ what }) => what);
    this.record(
      files.length + names.length === 0 ? 'disk' : 'discarded',
      describeDiscarded(files, names, how),
    );
  }

  get #error(): Extract<DiskTrouble, { kind: 'error' }> | undefined {
    return this.#troubles
      .filter((one) => one.kind === 'error')
      .find((one) => !this.#spent.has(one));
  }

  #failIfTroubled(syscall: string): void {
    const error = this.#error;
    if (error === undefined) return;
    if (error.once) this.#spent.add(error);
    this.effects.failed += 1;
    throw fileError(error.code, syscall);
  }
}

const filesIn = (directory: Directory, prefix: string): (readonly [string, File['contents']])[] =>
  directory.names().flatMap((name) => {
    const inode = directory.get(name) as Inode;
    const path = `${prefix}${name}`;
    return inode instanceof File ? [[path, inode.contents] as const] : filesIn(inode, `${path}/`);
  });

function removeFrom(directory: Directory, path: string): void {
  const [name = '', ...rest] = path.split('/');
  if (rest.length === 0) directory.set(name, undefined);
  else removeFrom(directory.get(name) as Directory, rest.join('/'));
}

function corrupt(contents: File['contents'], damage: Extract<DiskDamage, { seed: number }>): void {
  const sectors = Math.ceil(contents.size / sectorBytes);
  const first = mix(damage.seed, 0) % sectors;
  if (damage.kind === 'misdirected') {
    const source = ((first + 1 + (mix(damage.seed, 1) % (sectors - 1))) % sectors) * sectorBytes;
    const length = Math.min(sectorBytes, contents.size - first * sectorBytes);
    contents.write(first * sectorBytes, contents.slice(source, length));
    return;
  }
  for (let i = 0; i < Math.min(damage.sectors, sectors); i += 1) {
    const offset = ((first + i) % sectors) * sectorBytes;
    const sector = contents.slice(offset, sectorBytes);
    const bits = mix(damage.seed, i + 1);
    const at = (bits >>> 3) % sector.length;
    sector.writeUInt8(sector.readUInt8(at) ^ (1 << (bits & 7)), at);
    contents.write(offset, sector);
  }
}
