/**
 * Snapshots. On a disk, a snapshot replaces all processors' blocks up to its slot.
 *
 * 1. A disk reports that its log is full.
 * 2. The leader sends it a snapshot in `save` chunks, between other requests.
 * 3. The disk drops the blocks that the snapshot covers.
 * 4. A lagging processor fetches the snapshot in `load` chunks.
 */

import { broken } from '../../../packages/core/invariant.ts';
import { SnapshotSender } from '../../../src/builtin/consensus/snapshot-transfer.ts';
import { type DiskProgress, follow, type Processor } from './core.ts';
import type { MessageOf, Snapshot } from './messages.ts';

/** Whether a disk is full although it has the latest snapshot. */
export function isSnapshotDue<C>({ role, disks, snapshot, emitted }: Processor<C>): boolean {
  const newest = snapshot?.slot ?? 0;
  if (role.kind !== 'leader' || !role.isInTouch || emitted <= newest) return false;
  return disks.some(({ isFull, saved }) => isFull && saved >= newest);
}

/** Records a snapshot of the state machine at the last emitted slot. */
export function compact<C>(processor: Processor<C>, slot: number, state: unknown): void {
  if (slot !== processor.emitted) broken(`a snapshot of ${slot}, and ${processor.emitted} is done`);
  processor.snapshot = { slot, term: processor.emittedTerm, state };
  // Cancel transfers to unresponsive disks, to free the old snapshot. They get the latest one when
  // they return.
  const sinceMs = processor.nowMs - processor.config.timing.electionTimeoutMs;
  for (const disk of processor.disks) if (disk.contactMs <= sinceMs) disk.saving = undefined;
}

/** The next snapshot chunk for this disk, if it needs one. */
export function chunkFor<C>(
  { snapshot, config }: Processor<C>,
  disk: DiskProgress<C>,
): MessageOf<'save', C>['chunk'] | undefined {
  if (snapshot === undefined || disk.written === undefined || disk.saved >= snapshot.slot) {
    return undefined;
  }
  // Finish a transfer even if a newer snapshot exists, or a slow disk would never complete one.
  disk.saving ??= {
    sender: new SnapshotSender(snapshot.slot, snapshot, config.limits.pieceSize),
    next: 0,
  };
  const { sender, next } = disk.saving;
  // A disk that restarted has lost the chunks before.
  return sender.chunk(next) ?? sender.chunk(0) ?? broken('a snapshot without chunks');
}

export function onSaved<C>(
  disk: DiskProgress<C>,
  { chunk }: MessageOf<'save', C>,
  { wanted }: MessageOf<'saved', C>,
): void {
  if (wanted !== undefined) {
    if (disk.saving !== undefined) disk.saving.next = wanted;
    return;
  }
  disk.saving = undefined;
  disk.isFull = false;
  disk.saved = chunk.index;
  // Skip the blocks that the snapshot covers.
  disk.written = Math.max(disk.written ?? 0, chunk.index);
}

/** Starts loading the snapshot of a disk that has compacted the blocks this processor needs. */
export function loadFrom<C>(processor: Processor<C>, { node }: DiskProgress<C>): void {
  const { role, nowMs, ballot: term, trace } = processor;
  if (role.kind === 'candidate') {
    trace?.({ ev: 'becomeFollower', term, leader: null });
    follow(processor);
  } else if (role.kind === 'follower') {
    // Fall back to periodic polling during the transfer, since other disks may lack the blocks too.
    role.page = undefined;
  }
  processor.loading ??= { from: node, heardMs: nowMs };
}

/** When the snapshot transfer times out. */
export const transferDeadlineMs = <C>({ loading, config }: Processor<C>): number =>
  loading === undefined
    ? Number.POSITIVE_INFINITY
    : loading.heardMs + config.timing.electionTimeoutMs;

export function onChunk<C>(
  processor: Processor<C>,
  disk: DiskProgress<C>,
  { chunk }: MessageOf<'chunk', C>,
): void {
  const { loading, gatherer, nowMs } = processor;
  if (loading?.from !== disk.node) return;
  loading.heardMs = nowMs;
  const gathered = gatherer.take(disk.node, chunk);
  if ('wanted' in gathered) return;
  processor.loading = undefined;
  const snapshot = gathered.value as Snapshot;
  // The processor may have caught up from other disks meanwhile.
  if (snapshot.slot > processor.chosen) install(processor, snapshot);
}

function install<C>(processor: Processor<C>, snapshot: Snapshot): void {
  const { role, log, out, trace, ballot } = processor;
  const { slot: index, term, state } = snapshot;
  trace?.({ ev: 'snapshotInstalled', term: ballot, index, lastTerm: term, removed: 0 });
  log.restart(index, term);
  processor.snapshot = snapshot;
  processor.chosen = index;
  processor.emitted = index;
  processor.emittedTerm = term;
  processor.known = Math.max(processor.known, index);
  if (role.kind === 'follower') role.page = undefined;
  out.put({ kind: 'restore', index, term, state });
}
