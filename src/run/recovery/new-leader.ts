/**
 * A leader may be deposed before it has announced its last commit. Without a no-op entry, its
 * successor cannot commit that entry until a client writes, so an idle cluster rightly stays apart.
 */

import type { NodeStatus } from '#packages/core/node-status';
import { probeWrite } from './node-probes.ts';
import type { Recovery } from './recovery.ts';

/** In election timeouts. A leader with a no-op entry needs one round trip. */
const graceTimeouts = 2;

/** Each write may meet another election. */
const writesMax = 3;

/** The only leader, if it is below `goal` and has brought `nodes` up to its own commit index. */
function waitingLeader(
  statuses: readonly NodeStatus[],
  nodes: readonly string[],
  goal: number,
): string | undefined {
  const [leader, rival] = statuses.filter(({ role }) => role === 'leader');
  const own = leader?.commitIndex;
  if (own === undefined || own >= goal || rival !== undefined) return undefined;
  const isLevel = (name: string): boolean =>
    statuses.some(({ node, commitIndex = -1 }) => node === name && commitIndex >= own);
  return nodes.every(isLevel) ? leader?.node : undefined;
}

/** Called with the statuses of each poll, and the commit index that is awaited. */
export type OnStatuses = (statuses: readonly NodeStatus[], goal: number) => Promise<void>;

/**
 * Returns a function for each poll of a wait for `nodes`. It sends a write to a new leader that
 * needs one to commit its predecessor's entries. A node that lags behind its leader gets no such
 * help, nor does one of `unelected` that claims to lead.
 */
export function promptNewLeader(
  recovery: Recovery,
  nodes: readonly string[],
  unelected: readonly string[] = [],
): OnStatuses {
  const { core, electionTimeoutMs, plan } = recovery;
  let writes = 0;
  let sinceNs: number | undefined;
  return async (statuses, goal) => {
    const leader = plan.promptsNewLeader ? waitingLeader(statuses, nodes, goal) : undefined;
    if (leader === undefined || unelected.includes(leader) || writes === writesMax) {
      sinceNs = undefined;
      return;
    }
    sinceNs ??= core.clock.nowNs();
    if (core.clock.nowNs() - sinceNs < graceTimeouts * electionTimeoutMs * 1e6) return;
    [writes, sinceNs] = [writes + 1, undefined];
    await probeWrite(recovery, 'new-leader', leader);
  };
}
