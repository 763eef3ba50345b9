/** Watches nodes catch up after an outage. */

import { probeNodes, serviceRequests, wait } from './node-probes.ts';
import type { Recovery } from './recovery.ts';
import { retryEach } from './retry.ts';

/** In election timeouts. */
const pollTimeouts = 0.25;

/** The highest commit index, or -1 if it is not known. */
export async function highestCommit({ core, evidence }: Recovery): Promise<number> {
  const statuses = evidence.traits.declared.reportsCommits ? await core.statuses() : [];
  return Math.max(-1, ...statuses.map(({ commitIndex = -1 }) => commitIndex));
}

/**
 * Waits until each node has rejoined and reached the commit index `goal`, which is -1 if it is not
 * known. The limit counts from the node's last progress. Clients write at `loaded` meanwhile.
 */
export async function probeCatchUp(
  recovery: Recovery,
  nodes: readonly string[],
  goal: number,
  loaded: readonly string[],
): Promise<boolean> {
  const { core, patience, run } = recovery;
  const { world } = run.stage.system;
  const fromNs = core.clock.nowNs();
  for (const node of nodes) {
    const hasIndex = goal >= 0 && core.nodes.includes(node);
    let [index, grewNs] = [-1, fromNs];
    for (;;) {
      if (core.signal.aborted || !(await probeNodes(recovery, 'return', loaded))) return false;
      const statuses = hasIndex ? await core.statuses() : [];
      const now = statuses.find((one) => one.node === node)?.commitIndex ?? -1;
      if (now > index) [index, grewNs] = [now, core.clock.nowNs()];
      const isBack = hasIndex ? index >= goal : !(await world.notJoined?.())?.includes(node);
      if (isBack || core.clock.nowNs() - grewNs >= patience.recoveryTimeoutMs * 1e6) break;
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
  const writes = serviceRequests(recovery).flatMap((one) => (one.isRead ? [] : { ...one, node }));
  return (
    (await retryEach(recovery, 'return', writes.slice(0, 1))) &&
    probeCatchUp(recovery, returned, await highestCommit(recovery), [])
  );
}
