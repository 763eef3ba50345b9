/** Watches nodes catch up after an outage. */

import { promptNewLeader } from './new-leader.ts';
import { probeNodes, probeWrite, wait } from './node-probes.ts';
import type { Recovery } from './recovery.ts';

/** In election timeouts. */
const pollTimeouts = 0.25;

export interface Goal {
  /** The highest commit index, or -1 if it is not known. */
  readonly index: number;
  readonly leaders: readonly string[];
}

export async function currentGoal({ core, evidence }: Recovery): Promise<Goal> {
  const statuses = evidence.traits.declared.reportsCommits ? await core.statuses() : [];
  return {
    index: Math.max(-1, ...statuses.map(({ commitIndex = -1 }) => commitIndex)),
    leaders: statuses.flatMap(({ node, role }) => (role === 'leader' ? node : [])),
  };
}

/**
 * Waits until each node has rejoined and reached the goal. The limit counts from the node's last
 * progress. Clients write at `loaded` meanwhile.
 */
export async function probeCatchUp(
  recovery: Recovery,
  nodes: readonly string[],
  { index: goal, leaders }: Goal,
  loaded: readonly string[],
): Promise<boolean> {
  const { core, patience, run } = recovery;
  const { world } = run.stage.system;
  const fromNs = core.clock.nowNs();
  // If no other node took over, a returning node may only believe that it still leads.
  const unelected = leaders.every((one) => nodes.includes(one)) ? nodes : [];
  for (const node of nodes) {
    const prompt = promptNewLeader(recovery, [node], unelected);
    const hasIndex = goal >= 0 && core.nodes.includes(node);
    let [index, grewNs] = [-1, fromNs];
    for (;;) {
      if (core.signal.aborted || !(await probeNodes(recovery, 'return', loaded))) return false;
      const statuses = hasIndex ? await core.statuses() : [];
      const now = statuses.find((one) => one.node === node)?.commitIndex ?? -1;
      if (now > index) [index, grewNs] = [now, core.clock.nowNs()];
      const isBack = hasIndex ? index >= goal : !(await world.notJoined?.())?.includes(node);
      if (isBack || core.clock.nowNs() - grewNs >= patience.recoveryTimeoutMs * 1e6) break;
      await prompt(statuses, goal);
      await wait(recovery, pollTimeouts);
    }
    if (!hasIndex) continue;
    const time = { fromNs, untilNs: core.clock.nowNs() };
    recovery.record({
      kind: 'catch-up',
      node,
      index,
      goal,
      isUnderLoad: loaded.length > 0,
      ...time,
    });
    if (index < goal) return false;
  }
  return true;
}

/**
 * A snapshot can take a node to the commit index although its log accepts no further entry. One
 * write at `node` shows that, whereas many would cause the next snapshot.
 */
export async function probeNextEntry(
  recovery: Recovery,
  returned: readonly string[],
  node: string,
): Promise<boolean> {
  return (
    (await probeWrite(recovery, 'return', node)) &&
    probeCatchUp(recovery, returned, await currentGoal(recovery), [])
  );
}
