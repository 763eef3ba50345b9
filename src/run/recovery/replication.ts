/**
 * Looks for a replica that no longer stores what the cluster commits. A design may leave one out
 * until it is needed, so that is no failure, but a reason to make the quorum depend on it.
 */

import type { Miss } from '#packages/core/observation';
import { rolesOf } from '../spec/roles.ts';
import { probeWrite, wait } from './node-probes.ts';
import { probeOutages } from './outages.ts';
import type { Recovery } from './recovery.ts';

/** After each write, in election timeouts. A healed node may have to reconnect first. */
const waits = [0.1, 0.4, 1.5, 4];

const nothingStored: Miss = {
  cause: 'no node was seen to store a write',
  remedy: 'use the final check pauses',
  isOptional: true,
};

/** Syncs where they are counted, because log files also take bytes. */
async function diskCounts({ run }: Recovery): Promise<(node: string) => number | undefined> {
  const { nodes = {} } = (await run.stage.system.usage?.()) ?? {};
  return (node) => nodes[node]?.fsyncs ?? nodes[node]?.diskBytes;
}

/** Resolves with whether to go on, or with why it had nothing to check. */
export async function probeReplication(recovery: Recovery): Promise<boolean | Miss> {
  const { core, run } = recovery;
  const { voters } = rolesOf(run.spec, run.stage.system.world.nodes);
  const replicas = core.nodes.filter((node) => voters.includes(node));
  const [writer] = replicas;
  let before = await diskCounts(recovery);
  if (writer === undefined || !replicas.some(before)) return nothingStored;
  let active: readonly string[] = [];
  for (const timeouts of waits) {
    if (!(await probeWrite(recovery, 'healed', writer))) return false;
    await wait(recovery, timeouts);
    const after = await diskCounts(recovery);
    active = replicas.filter((node) => after(node) !== before(node));
    if (active.length === replicas.length) return true;
    before = after;
  }
  return active.length === 0 ? nothingStored : probeOutages(recovery, 'pauses');
}
