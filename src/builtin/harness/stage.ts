/**
 * The liveness rules of a simulated built-in cluster: which nodes must make progress, and how much
 * traffic they may cause.
 */

import { shuffle } from '#packages/core/random/random';
import { canMakeProgress, expendable } from '#packages/core/roles';
import type { InProcessContext, InProcessOptions } from '../../system-kind/simulator.ts';
import { streamIn } from '../../system-kind/spec.ts';
import type { Stage } from '../../system-kind/stage.ts';
import { stallMsOf, stallRemark, stallTimer } from '../../system-kind/stall.ts';
import type { SystemKind } from '../../system-kind/system.ts';
import type { SimCluster } from '../sim/index.ts';
import { prepareFinalChecks, runFinalChecks } from './final-checks.ts';

export interface SimulatedTest extends InProcessContext {
  readonly kind: SystemKind;
  readonly cluster: SimCluster;
  /** Filled by the final checks; see `ClusterSummary.finalChecks`. */
  readonly evidence: Record<string, number>;
}

export function stageOf(test: SimulatedTest, which: InProcessOptions['core']): Stage {
  const { cluster } = test;
  const { timeline } = cluster;
  const liveness = livenessOf(test, which);
  return {
    environment: 'simulated-built-in',
    system: cluster,
    timeline,
    clock: timeline,
    liveness,
  };
}

function livenessOf(test: SimulatedTest, which: InProcessOptions['core']): Stage['liveness'] {
  if (which === undefined) return { isLost: (node) => isLost(test, node) };
  prepareFinalChecks(test);
  let hasStalled = (): boolean => false;
  return {
    chooseCore: () => {
      const core = chooseCore(test, which);
      // A single test waits for its whole recovery timeout; a hunt has other seeds to try.
      if (which === 'some') hasStalled = stallWatch(test, core);
      return core;
    },
    isLost: (node, isServing) => isLost(test, node) || (!isServing && hasStalled()),
    inspect: (core) => runFinalChecks(test, core),
    describeWaiting: () => test.cluster.describeWaiting(),
  };
}

const electionTimeoutNs = ({ kind, spec }: SimulatedTest): number =>
  kind.electionTimeoutMs(spec.systemOptions) * 1e6;

/** Returns whether the core has made no progress for so long that it never will. */
function stallWatch(test: SimulatedTest, core: readonly string[]): () => boolean {
  const { cluster } = test;
  const { timeline } = cluster;
  const timeoutNs = electionTimeoutNs(test);
  const limitNs = stallMsOf(timeoutNs / 1e6, 'strict') * 1e6;
  const stalledNs = stallTimer(timeline);
  const roles = test.rolesOf(cluster.world.nodes);
  const servers = core.filter((node) => roles.servers.includes(node));
  let pollNs = 0;
  let indices: readonly number[] = [];
  return () => {
    const nowNs = timeline.nowNs();
    if (nowNs >= pollNs) {
      pollNs = nowNs + timeoutNs;
      indices = servers.map((node) => cluster.node(node).status()?.commitIndex ?? -1);
    }
    return stalledNs(indices) >= limitNs;
  };
}

/** Within one election timeout. Correct clusters of the generated sizes reach a few thousand. */
const eventsMax = 100_000;

/** A message storm would never let the run end, so it stops all nodes and the run. */
export function limitTraffic(test: SimulatedTest): void {
  const { cluster, control } = test;
  const { timeline } = cluster;
  const count = Math.ceil(eventsMax * (test.spec.sim?.workBudget ?? 1));
  const reached = (): void => {
    const untilNs = timeline.nowNs();
    const explanation = `${count} events within one election timeout: the nodes go on answering each other`;
    const stall = { rule: 'traffic-is-bounded', explanation, fromNs: untilNs, untilNs } as const;
    control.remark(stallRemark(stall, cluster.describeWaiting()));
    for (const node of cluster.world.nodes) cluster.node(node).kill('kept');
    control.stop('too many events');
  };
  timeline.limitEvents({ count, withinNs: electionTimeoutNs(test), reached });
}

/**
 * Chooses the core: the surviving quorum that must make progress, or no nodes if there is none. The
 * other members stay down, and the network becomes reliable, so that nothing excuses a stall of the
 * core.
 */
function chooseCore(
  { spec, cluster, control, rolesOf }: SimulatedTest,
  which: 'all' | 'some',
): readonly string[] {
  const { nodes } = cluster.world;
  const running = nodes.filter((node) => !cluster.node(node).isDown);
  const roles = rolesOf(nodes);
  if (!canMakeProgress(running, roles)) return [];
  const spare = expendable(running, roles).length;
  const random = streamIn(spec)(spec.seed, 'core');
  const count = which === 'all' || random.below(2) === 0 ? 0 : random.below(spare + 1);
  const stopped = expendable(shuffle(random, running), roles).slice(0, count);
  const core = running.filter((node) => !stopped.includes(node)).toSorted();
  for (const node of nodes.filter((one) => !core.includes(one))) {
    cluster.node(node).kill('kept');
    control.remark({ f: 'node-lost', node, error: 'down until the end' });
  }
  cluster.calm();
  return core;
}

/**
 * All faults are healed by now, so a node that is still down has exited permanently. Without a
 * quorum, no node serves.
 */
function isLost({ cluster, rolesOf }: SimulatedTest, node: string): boolean {
  const { nodes } = cluster.world;
  const down = cluster.down.filter((one) => nodes.includes(one));
  const running = nodes.filter((one) => !down.includes(one));
  return down.includes(node) || !canMakeProgress(running, rolesOf(nodes));
}
