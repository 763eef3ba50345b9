/**
 * Parallel log migration. A joining node fetches segments of the decided log from all members, to
 * take load off the leader.
 *
 *     new member   learn after 0    ------->  A, the leader
 *                  learn after 256  ------->  B
 *                  learn after 512  ------->  C
 *                                   <-------  learned: 513 to 768, buffered until the gap is filled
 *                  learn after 768  ------->  C, and so on
 *
 * An unresponsive source is dropped and its segment is reassigned. The end of the log comes from
 * the leader alone.
 */

import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import { internalLimitsOf } from '../../../src/builtin/consensus/limits.ts';
import { decide, type OmniPaxos, retryMs, writeLog } from './core.ts';
import { askToLearn } from './learning.ts';
import type { MessageOf, Tail } from './messages.ts';

export interface Migration<Command> {
  /** The last index to migrate. */
  readonly until: number;
  /** Entries per segment: the batch size of the main source (`teacher`). */
  readonly size: number;
  /** Entries after this index have not been requested yet. */
  next: number;
  /** The in-flight request to each source. */
  readonly asked: Map<NodeId, { readonly after: number; readonly sentMs: number }>;
  /** The `after` indices of segments to reassign. */
  readonly left: number[];
  /** Sources that are idle until the window advances. */
  waiting: readonly NodeId[];
  /** Segments received out of order. */
  early: readonly Tail<Command>[];
}

/** Whether enough entries are missing to justify a parallel migration. */
export const needsMigration = <C>({ config }: OmniPaxos<C>, missing: number): boolean =>
  missing > 4 * config.limits.maxBatchEntries;

export function migrate<C>(omni: OmniPaxos<C>, until: number, size: number): void {
  const { decided, teacher, membership, self } = omni;
  omni.migration = {
    until,
    size,
    next: decided,
    asked: new Map(),
    left: [],
    waiting: [],
    early: [],
  };
  const sources = new Set([...(teacher === undefined ? [] : [teacher]), ...membership.members]);
  sources.delete(self);
  requestFrom(omni, omni.migration, [...sources]);
}

/** Requests a segment from each of these sources and from the idle ones. */
function requestFrom<C>(
  omni: OmniPaxos<C>,
  migration: Migration<C>,
  sources: readonly NodeId[],
): void {
  const all = new Set([...sources, ...migration.waiting]);
  migration.waiting = [];
  for (const source of all) requestSegment(omni, migration, source);
}

/** Resumes a migration that stalled on unresponsive sources, when the main source makes contact. */
export function proceed<C>(omni: OmniPaxos<C>, migration: Migration<C>, teacher: NodeId): void {
  const segment = migration.asked.get(teacher);
  if (segment !== undefined) migration.left.push(segment.after);
  migration.asked.delete(teacher);
  requestFrom(omni, migration, [teacher]);
}

function requestSegment<C>(omni: OmniPaxos<C>, migration: Migration<C>, source: NodeId): void {
  const { nowMs, promised: ballot, decided } = omni;
  const { size } = migration;
  const segmentsAhead = internalLimitsOf(omni.config).omniSegmentsAhead;
  const after = segmentToRetry(omni, migration) ?? migration.next;
  if (after >= Math.min(migration.until, decided + segmentsAhead * size)) {
    migration.waiting = [...migration.waiting, source];
    return;
  }
  if (after === migration.next) migration.next += size;
  migration.asked.set(source, { after, sentMs: nowMs });
  omni.learningMs = nowMs;
  omni.out.send(source, { kind: 'learn', ballot, decided, after }, 0);
}

/** A segment whose source could not supply it or timed out. */
function segmentToRetry<C>(omni: OmniPaxos<C>, { asked, left }: Migration<C>): number | undefined {
  const first = left.shift();
  if (first !== undefined) return first;
  for (const [node, { after, sentMs }] of asked) {
    if (omni.nowMs - sentMs < retryMs(omni)) continue;
    asked.delete(node);
    return after;
  }
  return undefined;
}

/** Handles a requested segment. */
export function onPiece<C>(
  omni: OmniPaxos<C>,
  migration: Migration<C>,
  from: NodeId,
  { after, entries }: MessageOf<'learned', C>,
): void {
  if (entries.length < Math.min(migration.size, migration.until - after)) {
    // The source lags behind the leader, or has a smaller batch size.
    return onNoPiece(omni, migration, from);
  }
  migration.asked.delete(from);
  migration.early = [...migration.early, { after, entries }];
  writeSegments(omni, migration);
  if (omni.decided < migration.until) requestFrom(omni, migration, [from]);
  else end(omni);
}

/** Reassigns a segment that its source cannot supply. */
export function onNoPiece<C>(omni: OmniPaxos<C>, migration: Migration<C>, source: NodeId): void {
  const { asked, left } = migration;
  const segment = asked.get(source);
  asked.delete(source);
  if (segment !== undefined) left.push(segment.after);
  requestFrom(omni, migration, []);
  if (asked.size === 0) end(omni);
}

function end<C>(omni: OmniPaxos<C>): void {
  omni.migration = undefined;
  if (omni.teacher !== undefined) askToLearn(omni, omni.teacher);
}

/** Writes buffered segments up to the first gap. */
function writeSegments<C>(omni: OmniPaxos<C>, migration: Migration<C>): void {
  for (;;) {
    const { decided } = omni;
    const endOf = ({ after, entries }: Tail<C>): number => after + entries.length;
    migration.early = migration.early.filter((segment) => endOf(segment) > decided);
    const next = migration.early.find(({ after }) => after <= decided);
    if (next === undefined) return;
    if (omni.log.countPresent(next.after, next.entries) < next.entries.length) {
      writeLog(omni, omni.acceptedIn, next);
    }
    decide(omni, endOf(next));
  }
}
