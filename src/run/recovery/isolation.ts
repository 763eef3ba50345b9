/** Partitions nodes of a healed cluster from the others, and leaves them uncommitted writes. */

import type { Observe } from '#nemesis/index';
import { watchLinks } from '#nemesis/observe/network';
import { partitionLinks } from '#nemesis/partition-links';
import { systems } from '../../systems/index.ts';
import { streamIn } from '../spec/spec.ts';
import { serviceRequests } from './node-probes.ts';
import type { Recovery } from './recovery.ts';
import { sendOn } from './retry.ts';

/** The others append about ten entries meanwhile, so either log may end up the longer one. */
const writes = { min: 2, max: 12 };

/**
 * Cuts `targets` off from the other nodes, and sends an isolated leader writes that it cannot
 * commit. The result tells whether the partition has taken effect.
 */
export async function isolate(
  recovery: Recovery,
  owner: string,
  targets: readonly string[],
  primary: string | undefined,
): Promise<Observe> {
  const { core, run, electionTimeoutMs } = recovery;
  const { spec } = run;
  const { nodes, links } = run.stage.system.world;
  const random = streamIn(spec)(spec.seed, 'final-checks/uncommitted-writes');
  const cut = partitionLinks('isolate', { direction: 'both', targets, nodes, random });
  if (cut.kind === 'impossible') throw new Error(cut.reason);
  const observe = watchLinks(run.stage.system.world, cut.links);
  await links.cut(owner, cut.links, systems.get(spec.system)?.cutStyle ?? 'drop');
  const [write] = serviceRequests(recovery).find(({ isRead }) => !isRead)?.probes ?? [];
  const leader = targets.find((node) => node === primary && core.nodes.includes(node));
  if (write === undefined || leader === undefined) return observe;
  // All at once, because a leader that checks its quorum soon steps down.
  const length = writes.min + random.below(writes.max - writes.min + 1);
  const connections = Array.from({ length }, () => core.connect(leader));
  try {
    await Promise.all(connections.map((one) => sendOn(one, write, electionTimeoutMs / 2)));
  } finally {
    for (const connection of connections) connection.close();
  }
  return observe;
}
