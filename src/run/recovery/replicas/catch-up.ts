/** Watches nodes catch up after an outage. */

import type { NodeStatus } from '#packages/core/node-status';
import { promptNewLeader } from '../new-leader.ts';
import { probeNodes, probeWrite, wait } from '../node-probes.ts';
import type { Recovery } from '../recovery.ts';

/** The time between two polls of a node, in election timeouts. */
const pollTimeouts = 0.25;

/** The cluster's state at the end of an outage, which the returning nodes must reach. */
export interface Goal {
  /** The highest commit index, or -1 if it is not known. */
  readonly index: number;
  readonly leaders: readonly string[];
}

/** Polls the nodes for the highest commit index and the leaders, if the system reports commits. */
export async function currentGoal({ core, evidence }: Recovery): Promise<Goal> {
  const statuses = evidence.traits.declared.reportsCommits ? await core.statuses() : [];
  return {
    index: Math.max(-1, ...statuses.map(({ commitIndex = -1 }) => commitIndex)),
    leaders: statuses.flatMap(({ node, role }) => (role === 'leader' ? node : [])),
  };
}

interface Wait {
  readonly node: string;
  /** The commit index to reach. If undefined, the node only has to rejoin the cluster. */
  readonly goalIndex: number | undefined;
  readonly fromNs: number;
  readonly writeNodes: readonly string[];
  readonly onStatuses: (statuses: readonly NodeStatus[]) => Promise<void>;
}

/**
 * Polls a node until it has caught up, or has made no progress for the recovery timeout. Resolves
 * with its commit index (-1 if unknown), or with undefined if a write failed or the run was
 * stopped.
 */
async function awaitNode(
  recovery: Recovery,
  { node, goalIndex, fromNs, writeNodes, onStatuses }: Wait,
): Promise<number | undefined> {
  const { core, patience, run } = recovery;
  let index = -1;
  let lastProgressNs = fromNs;
  while (!core.signal.aborted && (await probeNodes(recovery, 'return', writeNodes))) {
    const statuses = goalIndex === undefined ? [] : await core.statuses();
    const reported = statuses.find((one) => one.node === node)?.commitIndex ?? -1;
    if (reported > index) {
      index = reported;
      lastProgressNs = core.clock.nowNs();
    }
    const hasCaughtUp =
      goalIndex === undefined
        ? !(await run.stage.system.world.notJoined?.())?.includes(node)
        : index >= goalIndex;
    const hasStalled = core.clock.nowNs() - lastProgressNs >= patience.recoveryTimeoutMs * 1e6;
    if (hasCaughtUp || hasStalled) return index;
    await onStatuses(statuses);
    await wait(recovery, pollTimeouts);
  }
  return undefined;
}

/**
 * Waits for each returned node in turn, while clients write at `writeNodes`, and records how far it
 * got. Resolves with false if a node stays below the goal's commit index, or a write fails.
 */
export async function probeCatchUp(
  recovery: Recovery,
  returned: readonly string[],
  { index: goal, leaders }: Goal,
  writeNodes: readonly string[],
): Promise<boolean> {
  const { core } = recovery;
  const fromNs = core.clock.nowNs();
  const isUnderLoad = writeNodes.length > 0;
  // If no other node took over, a returned node that claims to lead may be a stale leader.
  const unelected = leaders.every((one) => returned.includes(one)) ? returned : [];
  for (const node of returned) {
    const prompt = promptNewLeader(recovery, [node], unelected);
    const goalIndex = goal >= 0 && core.nodes.includes(node) ? goal : undefined;
    const onStatuses: Wait['onStatuses'] = (statuses) => prompt(statuses, goal);
    const index = await awaitNode(recovery, { node, goalIndex, fromNs, writeNodes, onStatuses });
    if (index === undefined) return false;
    if (goalIndex === undefined) continue;
    const untilNs = core.clock.nowNs();
    recovery.record({ kind: 'catch-up', node, index, goal, isUnderLoad, fromNs, untilNs });
    if (index < goal) return false;
  }
  return true;
}

/**
 * Writes once at `node`, and waits until the returned nodes have committed that entry too. A
 * snapshot can bring a node up to date although its log accepts no further entry. More writes would
 * hide that defect by causing another snapshot.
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
