/**
 * Decides what is durable on one disk, by the rules in `docs/disks.md`. The FUSE file system and
 * the simulator both report their calls to it. It does no I/O and has no timers: ages are evaluated
 * only when data is about to be lost.
 */

import type { Random } from '../../seeded-random/random.ts';
import { DirectoryLog, type DirectoryOperation } from './directory-log.ts';
import { describeOperation, type Loss, type LostWrites, summarize } from './loss.ts';
import {
  type Covers,
  type DiskProfile,
  journalCommitMs,
  type Stamp,
  writeBackMs,
} from './profile.ts';
import { type LossKind, UndoLog } from './undo-log.ts';
import type { Change, Step } from './undo-steps.ts';

/** The file system whose durability is modelled. */
export interface Host<Inode> {
  /** Monotonic, and unaffected by clock faults. */
  nowMs(): number;
  pathOf(file: Inode): string;
  /** Changes a file without reporting it to the model. */
  apply(file: Inode, step: Step): void;
  /** Called when a file no longer has anything to undo. */
  onClean?(file: Inode): void;
}

export type SyncKind = 'fsync' | 'fdatasync' | 'directory';

/** A sync in progress. It covers only the changes made before it began. */
export interface PendingSync {
  succeed(): void;
  fail(): void;
}

/**
 * Beyond this many pending directory operations, the older half becomes durable, as when a journal
 * fills up.
 */
const operationsMax = 4096;

const upTo =
  (last: number): Covers =>
  ({ sequence }) =>
    sequence <= last;

const until =
  (lastMs: number): Covers =>
  ({ atMs }) =>
    atMs <= lastMs;

const changesLayout = ({ allocates, sizeBefore, sizeAfter }: Change): boolean =>
  allocates === true || sizeBefore !== sizeAfter;

export class CrashModel<Inode> {
  readonly #profile: DiskProfile;
  readonly #host: Host<Inode>;
  readonly #files = new Map<Inode, UndoLog>();
  readonly #directories = new DirectoryLog<Inode>();
  /**
   * The inodes in ext4's running transaction, with their first change. An fsync of one commits the
   * transaction.
   */
  readonly #modified = new Map<Inode, Stamp>();
  /** Those that are new, for which an fdatasync commits it too. */
  readonly #created = new Map<Inode, Stamp>();
  /** Files that were truncated to zero and not closed since. */
  readonly #emptied = new Set<Inode>();
  /** What the next journal commit makes durable in files. */
  #onCommit: (Stamp & { readonly file: Inode; readonly what: 'resize' | 'data' })[] = [];
  /**
   * How far syncs have committed ext4's journal. `posix` tracks it only to report the difference.
   */
  #committed = 0;
  #sequence = 0;

  constructor(profile: DiskProfile, host: Host<Inode>) {
    this.#profile = profile;
    this.#host = host;
  }

  /** Identifies the present state for `rollBack`. */
  get sequence(): number {
    return this.#sequence;
  }

  /** The files that a power loss could change. */
  get dirty(): ReadonlyMap<Inode, Pick<UndoLog, 'changes' | 'savedBytes'>> {
    return this.#files;
  }

  get pendingOperations(): number {
    return this.#directories.pending.length;
  }

  recordChange(file: Inode, change: Change): void {
    const stamp = this.#stamp(file);
    const log = this.#files.get(file) ?? new UndoLog();
    this.#files.set(file, log);
    log.add({ ...change, ...stamp });
    if (change.length > 0) return;
    this.#atNextCommit(file, 'resize', stamp);
    if (change.sizeAfter === 0 && change.sizeBefore > 0) this.#emptied.add(file);
  }

  recordOperation(operation: DirectoryOperation<Inode>): void {
    const { kind, inode, replaces } = operation;
    const stamp = this.#stamp(inode);
    this.#directories.add({ ...operation, ...stamp });
    if (inode !== undefined && kind === 'creation') this.#created.set(inode, stamp);
    // ext4's `auto_da_alloc` writes back a file that replaces another, by a rename or a truncation.
    if (inode !== undefined && replaces) this.#atNextCommit(inode, 'data', stamp);
    if (this.pendingOperations <= operationsMax) return;
    const older = upTo(this.#directories.pending[operationsMax / 2]?.sequence ?? 0);
    this.#commitJournal(older);
    this.#directories.persist(older);
  }

  recordClose(file: Inode): void {
    if (this.#emptied.delete(file)) this.#atNextCommit(file, 'data', this.#stamp(file));
  }

  beginSync(inode: Inode, kind: SyncKind): PendingSync {
    const [sequence, startMs] = [this.#sequence, this.#host.nowMs()];
    const covers = upTo(sequence);
    return {
      succeed: () => {
        if (this.#forcesCommit(inode, kind, covers)) {
          this.#committed = Math.max(this.#committed, sequence);
          this.#commitJournal(covers);
        }
        if (kind !== 'directory') this.#update(inode, (log) => log.persist(covers));
        else this.#directories.persist((one) => covers(one) && one.directories.includes(inode));
      },
      fail: () => {
        this.#expire(startMs);
        this.#update(inode, (log) => log.fail(covers));
      },
    };
  }

  /** Writes back one file without a sync. */
  writeBack(file: Inode): void {
    this.#update(file, (log) => log.persist(() => true));
  }

  /** Like sync(2): makes everything durable, except the pages whose write-back has failed. */
  syncAll(): void {
    this.#expire(Infinity);
  }

  /** Takes the cached state for the disk's, before files are changed behind the model's back. */
  reset(): void {
    this.syncAll();
    this.#files.clear();
    this.#emptied.clear();
  }

  /**
   * Undoes what happened to the directories and to `file` after `sequence`, as if those calls had
   * never been made.
   */
  rollBack(sequence: number, file?: Inode): void {
    const keeps = upTo(sequence);
    this.#directories.undoAfter(sequence);
    this.#onCommit.length = this.#onCommit.findLastIndex(keeps) + 1;
    if (file === undefined) return;
    this.#update(file, (log) => {
      for (const step of log.rollBack(keeps)) this.#host.apply(file, step);
    });
  }

  /** Applies a power loss that happened at `atMs`. Afterwards everything is durable. */
  losePower(how: LossKind, random: Random, atMs = this.#host.nowMs()): Loss {
    this.#expire(atMs);
    if (how !== 'lost') this.#persistSomeOperations(random);
    const unsynced: LostWrites[] = [];
    const failed: LostWrites[] = [];
    for (const [file, log] of this.#files) {
      for (const step of log.lose(how, random)) this.#host.apply(file, step);
      const path = this.#host.pathOf(file);
      const stale = log.failed.extents.map((one) => ({ ...one, length: one.bytes.length }));
      unsynced.push(...summarize(path, log.changes, atMs));
      failed.push(...summarize(path, stale, atMs));
    }
    const undone = this.#directories.undoAfter(0).map((one) => ({
      text: describeOperation(one.kind, one.paths),
      ageMs: atMs - one.atMs,
      survivesOnExt4: one.sequence <= this.#committed || atMs - one.atMs >= journalCommitMs,
    }));
    this.reset();
    return { profile: this.#profile, unsynced, failed, undone };
  }

  #stamp(inode: Inode | undefined): Stamp {
    this.#sequence += 1;
    const stamp = { sequence: this.#sequence, atMs: this.#host.nowMs() };
    if (inode !== undefined && !this.#modified.has(inode)) this.#modified.set(inode, stamp);
    return stamp;
  }

  #atNextCommit(file: Inode, what: 'resize' | 'data', stamp: Stamp): void {
    if (this.#profile === 'ext4') this.#onCommit.push({ ...stamp, file, what });
  }

  /**
   * ext4 commits its journal only if the sync needs metadata from it. fdatasync needs no
   * timestamps.
   */
  #forcesCommit(inode: Inode, kind: SyncKind, covers: Covers): boolean {
    if (kind === 'directory') return true;
    const journaled = (kind === 'fsync' ? this.#modified : this.#created).get(inode);
    if (journaled !== undefined && covers(journaled)) return true;
    const changes = this.#files.get(inode)?.changes ?? [];
    if (changes.some((one) => covers(one) && (kind === 'fsync' || changesLayout(one)))) return true;
    // It may have been renamed while an earlier sync was committing its first change.
    const isRenamed = (one: DirectoryOperation<Inode> & Stamp): boolean =>
      (one.inode === inode || one.exchanged === inode) &&
      one.sequence > this.#committed &&
      covers(one);
    return kind === 'fsync' && this.#directories.pending.some(isRenamed);
  }

  #commitJournal(covers: Covers): void {
    for (const inodes of [this.#modified, this.#created]) {
      for (const [inode, stamp] of inodes) if (covers(stamp)) inodes.delete(inode);
    }
    if (this.#profile !== 'ext4') return;
    this.#directories.persist(covers);
    const due = this.#onCommit.splice(0, this.#onCommit.findLastIndex(covers) + 1);
    const resized = new Set<Inode>();
    for (const { file, what, sequence } of due) {
      if (what === 'resize') resized.add(file);
      else this.#update(file, (log) => log.persist(upTo(sequence)));
    }
    for (const file of resized) this.#update(file, (log) => log.persistResizes(covers));
  }

  /** Makes durable what the kernel's timers would have by `nowMs`. */
  #expire(nowMs: number): void {
    const isOld = until(nowMs - writeBackMs);
    for (const file of this.#files.keys()) this.#update(file, (log) => log.persist(isOld));
    this.#commitJournal(until(nowMs - journalCommitMs));
    this.#directories.persist(isOld);
  }

  /** A journal keeps a prefix of the operations. POSIX promises no order. */
  #persistSomeOperations(random: Random): void {
    const { pending } = this.#directories;
    const prefix = upTo(pending[random.below(pending.length + 1) - 1]?.sequence ?? 0);
    if (this.#profile === 'ext4') this.#commitJournal(prefix);
    else this.#directories.persist((one) => prefix(one) && random.below(2) === 0);
  }

  #update(file: Inode, update: (log: UndoLog) => void): void {
    const log = this.#files.get(file);
    if (log === undefined) return;
    update(log);
    if (!log.isEmpty) return;
    this.#files.delete(file);
    this.#host.onClean?.(file);
  }
}
