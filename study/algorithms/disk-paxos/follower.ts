/**
 * A follower learns everything from the disks, and never talks to another processor:
 *
 *     headers     ballot 7 has begun, its processor is alive, and everything up to slot 12 is chosen
 *     blocks      of the slots up to 12, from a majority: these are the commands
 *
 * The blocks have to be read after the header: a disk that was read before may lack what was chosen
 * meanwhile, and return an older command.
 */

import { broken } from '../../../packages/core/invariant.ts';
import { nextBallot } from '../omni-paxos/ballot.ts';
import {
  choose,
  type DiskProgress,
  follow,
  type Processor,
  type Role,
  touchedMs,
  turnTo,
} from './core.ts';
import { isOlder } from './disk.ts';
import type { LiveArea, MessageOf } from './messages.ts';
import { highest, newPage, take } from './pages.ts';
import { transferDeadlineMs } from './snapshots.ts';

type Follower<C> = Extract<Role<C>, { readonly kind: 'follower' }>;

/** Handles a processor's header read from a disk. A higher ballot aborts ours. */
export function onHeader<C>(processor: Processor<C>, area: LiveArea): void {
  const { self, ballot, role } = processor;
  processor.known = Math.max(processor.known, area.chosen);
  if (area.owner === self) {
    // After a restart, our own header is the only record of our earlier ballots.
    processor.ballot = Math.max(ballot, area.ballot);
    return;
  }
  const isHigher = area.ballot > ballot;
  if (!isHigher && (area.ballot < ballot || !isOlder(processor.heard, area.alive))) return;
  if (isHigher && role.kind === 'leader') {
    processor.trace?.({ ev: 'stepDown', term: ballot, reason: 'higher-term' });
  }
  if (isHigher && role.kind !== 'follower') follow(processor);
  processor.ballot = area.ballot;
  processor.heard = area.alive;
  processor.heardMs = processor.nowMs;
  if (!isHigher && processor.leader === area.owner) return;
  processor.leader = area.owner;
  processor.trace?.({ ev: 'becomeFollower', term: area.ballot, leader: area.owner });
}

export function onFollowerBlocks<C>(
  processor: Processor<C>,
  role: Follower<C>,
  disk: DiskProgress<C>,
  message: MessageOf<'blocks', C>,
): void {
  const { page } = role;
  if (page === undefined || !take(processor, page, disk, message)) return;
  const end = page.after + page.count;
  for (const entry of highest(page, end)) {
    processor.log.push(entry ?? broken(`a slot up to ${end} is chosen, and on no disk`));
  }
  choose(processor, end);
  role.page = processor.known > end ? chosenPage(processor) : undefined;
}

/**
 * The chosen slots that this processor lacks. Usually there are none, and the read returns only
 * headers.
 */
function chosenPage<C>(processor: Processor<C>) {
  const { chosen, known, config } = processor;
  return newPage(processor, chosen, Math.min(known - chosen, config.limits.maxBatchEntries));
}

/** Polls the disks, and starts a ballot when the leader's heartbeats stop. */
export function tickFollower<C>(processor: Processor<C>, role: Follower<C>): void {
  const { nowMs, config } = processor;
  const { electionTimeoutMs, heartbeatMs } = config.timing;
  if (role.page === undefined && nowMs >= role.nextPageMs) {
    role.nextPageMs = nowMs + heartbeatMs;
    role.page = chosenPage(processor);
  }
  const { loading } = processor;
  // The source may have lost its snapshot and would then never respond, so try another disk.
  if (nowMs >= transferDeadlineMs(processor)) {
    processor.loading = undefined;
    turnTo(processor, role);
  }
  if (loading !== undefined || nowMs < processor.heardMs + processor.patienceMs) return;
  processor.leader = undefined;
  // Without a majority of the disks, we might miss a heartbeat or, after a restart, our own earlier
  // ballots.
  if (nowMs < touchedMs(processor) + electionTimeoutMs) campaign(processor);
}

function campaign<C>(processor: Processor<C>): void {
  const { self, config, disks, ballot, chosen } = processor;
  processor.ballot = nextBallot(ballot, self, config.members);
  for (const disk of disks) {
    disk.written = undefined;
    disk.isUnread = false;
    disk.checked = chosen;
    disk.confirmed = 0;
    disk.told = 0;
  }
  const page = newPage(processor, chosen, config.limits.maxBatchEntries);
  turnTo(processor, { kind: 'candidate', page, found: [] });
  processor.trace?.({ ev: 'becomeCandidate', term: processor.ballot });
}
