/**
 * Reconfiguration on the leader.
 *
 * 1. New members catch up without voting, so that they do not stall the next configuration.
 * 2. The old configuration decides a stop-sign. Commands are rejected meanwhile.
 * 3. A quorum of the new configuration has the log on disk and promises its first ballot. Removed
 *    members may now shut down.
 */

import { sameNodes } from '../../../packages/core/configuration.ts';
import type { NodeId, RejectReason, RequestId } from '../../../src/builtin/consensus/algorithm.ts';
import { sendPrepare } from './claims.ts';
import type { Leader, OmniPaxos } from './core.ts';
import { append } from './leader.ts';
import { stopSignOf } from './membership.ts';

/** Idempotent: a request for the current configuration succeeds. */
export function changeMembers<C>(
  omni: OmniPaxos<C>,
  request: RequestId,
  members: readonly NodeId[],
): void {
  const { role, membership, nowMs } = omni;
  if (role.kind !== 'leader' || role.start === undefined || !role.isHeard) {
    return refuse(omni, request, 'not-leader');
  }
  const isBusy = role.change !== undefined || role.handOver !== undefined;
  if (isBusy || stopSignOf(omni) !== undefined) {
    return refuse(omni, request, 'change-under-way');
  }
  const newcomers = members
    .filter((node) => !membership.members.includes(node))
    .map((node) => ({ node, decided: 0, contactMs: nowMs }));
  role.change = { request, members, neededIndex: omni.decided, newcomers };
  for (const { node } of newcomers) sendPrepare(omni, node);
}

function refuse<C>(omni: OmniPaxos<C>, request: RequestId, reason: RejectReason): void {
  omni.out.put({ kind: 'reject', request, reason });
}

/** Advances a pending reconfiguration. Called at the end of every step. */
export function proceedWithChange<C>(omni: OmniPaxos<C>, leader: Leader<C>): void {
  const { change, start } = leader;
  if (change === undefined || start === undefined) return;
  const { request, members, neededIndex, newcomers } = change;
  if (sameNodes(members, omni.membership.members)) {
    leader.change = undefined;
    omni.out.put({ kind: 'changed', request, members });
    return;
  }
  if (stopSignOf(omni) !== undefined) return;
  const silentMs = 2 * omni.config.timing.electionTimeoutMs;
  if (newcomers.some(({ contactMs }) => omni.nowMs - contactMs > silentMs)) {
    leader.change = undefined;
    refuse(omni, request, 'not-caught-up');
  } else if (newcomers.every(({ decided }) => decided >= neededIndex)) {
    append(omni, leader, { term: omni.promised, configuration: { members } });
  }
}
