/** Starts the next configuration once its stop-sign is decided. */

import { broken } from '../../../packages/core/invariant.ts';
import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import { configurationOf, nextBallot } from './ballot.ts';
import { type OmniPaxos, type StopSign, stepDown } from './core.ts';
import { lead } from './leader.ts';
import { adoptConfiguration, isMember } from './membership.ts';

/** Called after all entries up to the stop-sign have been emitted. */
export function startNextConfiguration<C>(
  omni: OmniPaxos<C>,
  { index, term, members }: StopSign,
): void {
  const { role, log } = omni;
  const number = configurationOf(term) + 1;
  // Only entries of later configurations may follow the stop-sign.
  if (log.lastIndex > index && configurationOf(log.lastTerm) < number) {
    broken(`the log goes on behind the stop-sign at ${index}, up to ${log.lastIndex}`);
  }
  const isLeading = role.kind === 'leader' && role.start !== undefined;
  const change = isLeading && members.includes(omni.self) ? role.change : undefined;
  if (isLeading && change !== undefined) role.change = undefined;
  const isNext = isLeading || takesOver(omni, members);
  stepDown(omni);
  adoptConfiguration(omni, { number, since: index, members });
  omni.ballotSequence = omni.out.persist({ kind: 'configuration', ...omni.membership });
  if (!isNext || !isMember(omni)) return;
  // Skip the election: any ballot is safe, and its prepare announces the new configuration.
  omni.election.ballot = nextBallot(omni.promised, omni.self, members);
  lead(omni, omni.election.ballot, change);
}

/**
 * If the leader is removed, the first remaining member takes over without an election, unless the
 * new configuration has already decided entries.
 */
function takesOver<C>(
  { leader, membership, decided, emitted, self }: OmniPaxos<C>,
  next: readonly NodeId[],
): boolean {
  if (leader === undefined || next.includes(leader) || decided > emitted) return false;
  return next.find((node) => membership.members.includes(node)) === self;
}
