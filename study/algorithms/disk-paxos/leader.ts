/**
 * The candidate and leader roles. In both phases, a processor writes its own blocks to each disk
 * and then reads all blocks. A higher ballot on any disk aborts the ballot. A phase completes on a
 * majority of the disks.
 *
 *     phase 1    write the ballot, once for all slots; adopt each slot's highest-ballot command
 *     phase 2    write a command for each slot, which is then chosen
 */

import { broken } from '../../../packages/core/invariant.ts';
import type { RequestId } from '../../../src/builtin/consensus/algorithm.ts';
import {
  abandonRequests,
  choose,
  type DiskProgress,
  follow,
  ofMajority,
  type Processor,
  type Role,
  touchedMs,
  turnTo,
} from './core.ts';
import type { MessageOf } from './messages.ts';
import { highest, newPage, take } from './pages.ts';

type Candidate<C> = Extract<Role<C>, { readonly kind: 'candidate' }>;

/** Phase 1: page by page, until no disk of the majority has more. */
export function onCandidateBlocks<C>(
  processor: Processor<C>,
  role: Candidate<C>,
  disk: DiskProgress<C>,
  message: MessageOf<'blocks', C>,
): void {
  const { page, found } = role;
  if (!take(processor, page, disk, message)) return;
  const last = Math.max(page.after, ...[...page.answers.values()].map((response) => response.last));
  const end = Math.min(last, page.after + page.count);
  for (const entry of highest(page, end)) found.push(entry);
  if (end < last) role.page = newPage(processor, end, page.count);
  else becomeLeader(processor, role);
}

function becomeLeader<C>(processor: Processor<C>, { page, found }: Candidate<C>): void {
  const { ballot: term, log, known, disks, trace } = processor;
  trace?.({ ev: 'prepared', term, quorum: [...page.answers.keys()] });
  for (const entry of found) {
    // What is chosen already need not be written again. A slot without any command gets a no-op.
    if (log.last < known) log.push(entry ?? broken(`slot ${log.last + 1} is on no disk`));
    else log.push({ ...entry, term });
  }
  choose(processor, known);
  const { chosen } = processor;
  for (const disk of disks) {
    if (disk.written !== undefined) disk.written = chosen;
    disk.checked = chosen;
  }
  const requests = { pending: new Map(), reads: [] };
  turnTo(processor, { kind: 'leader', start: log.last, isInTouch: true, ...requests });
  processor.leader = processor.self;
  const { last: lastIndex, lastTerm } = log;
  trace?.({ ev: 'becomeLeader', term, lastIndex, lastTerm, commit: chosen });
}

/** Propose a client's command for the next slot. More than the limit is refused, not queued. */
export function propose<C>(processor: Processor<C>, request: RequestId, command: C): void {
  const { role, log, chosen, config, ballot: term, out } = processor;
  if (role.kind !== 'leader' || !role.isInTouch) {
    out.put({ kind: 'reject', request, reason: 'not-leader' });
  } else if (log.last - chosen >= config.limits.maxUncommitted) {
    out.put({ kind: 'reject', request, reason: 'overloaded' });
  } else {
    log.push({ term, command });
    role.pending.set(log.last, request);
  }
}

/** Phase 2: the read that followed our write found no higher ballot on this disk. */
export function onLeaderBlocks<C>(
  processor: Processor<C>,
  disk: DiskProgress<C>,
  { number }: MessageOf<'blocks', C>,
): void {
  disk.isUnread = false;
  disk.checked = disk.written ?? disk.checked;
  disk.confirmed = number;
  const slot = ofMajority(processor, ({ checked }) => checked);
  if (slot <= processor.chosen) return;
  choose(
    processor,
    slot,
    Object.fromEntries(processor.disks.map(({ node, checked }) => [node, checked])),
  );
}

/** When a leader or candidate considers its majority of disks lost. */
export const quorumDeadlineMs = <C>(processor: Processor<C>): number =>
  touchedMs(processor) + 2 * processor.config.timing.electionTimeoutMs;

/** The check-quorum rule, applied in every step. */
export function checkQuorum<C>(processor: Processor<C>): void {
  const { role, trace, ballot: term, self } = processor;
  if (role.kind === 'follower') return;
  const isInTouch = processor.nowMs < quorumDeadlineMs(processor);
  if (role.kind === 'candidate') {
    if (isInTouch) return;
    trace?.({ ev: 'becomeFollower', term, leader: null });
    follow(processor);
  } else if (isInTouch !== role.isInTouch) {
    role.isInTouch = isInTouch;
    processor.leader = isInTouch ? self : undefined;
    trace?.({ ev: 'leadHeard', term, isHeard: isInTouch });
    if (!isInTouch) abandonRequests(processor, role);
  }
}
