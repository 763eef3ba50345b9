/** Traces of whole test clusters with crashes, recorded once. */

import type { Traced } from '#src/builtin/consensus/invariants/index';
import { Clients } from '#test/builtin/consensus/support/clients';
import { Cluster } from '#test/builtin/consensus/support/cluster';
import { Watch } from '#test/builtin/consensus/support/watch';

export const members = ['n1', 'n2', 'n3'];

/** A valid trace of two seconds, with clients, an isolated leader and a crash. */
export function recordedTrace(algorithm: string, seed: number): readonly Traced[] {
  const watch = new Watch(algorithm, members.length, true);
  const cluster = new Cluster({ algorithm, size: members.length, seed, observers: [watch] });
  watch.cluster = cluster;
  const leader = cluster.awaitLeader();
  const clients = new Clients(cluster, 3, seed);
  cluster.run(300);
  cluster.partition([leader]);
  cluster.run(600);
  cluster.heal();
  for (const other of members) cluster.reconnect(leader, other);
  for (const other of members) cluster.reconnect(other, leader);
  cluster.run(400);
  const next = cluster.leaders()[0] ?? 'n1';
  cluster.crash(next);
  cluster.run(600);
  cluster.restart(next);
  cluster.run(500);
  clients.stop();
  return watch.events;
}
