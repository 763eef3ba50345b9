/**
 * Resource usage of the nodes and of the harness over a span of a run, from samples of cumulative
 * counters.
 */

import { partitionPoint } from '../search.ts';
import type { Span } from './waits.ts';

/**
 * Totals since a node first started, over all its processes and restarts. What cannot be measured
 * is omitted.
 */
export interface NodeUsage {
  readonly cpuMs?: number | undefined;
  readonly peakMemoryBytes?: number | undefined;
  readonly diskBytes?: number | undefined;
  /** Only for simulated programs. */
  readonly fsyncs?: number | undefined;
  /** Payload sent to other nodes. */
  readonly peerBytes?: number | undefined;
  /** Messages sent to other nodes, where the harness routes them. */
  readonly peerMessages?: number | undefined;
}

export interface ClusterUsage {
  readonly nodes: Readonly<Record<string, NodeUsage>>;
  /** Payload between nodes whose sender is unknown. */
  readonly unattributedBytes?: number | undefined;
}

/** Totals since an arbitrary moment. */
export interface HarnessUsage {
  readonly cores: number;
  readonly cpuMs: number;
  /** The time in which the event loop was not waiting for events. */
  readonly eventLoopBusyMs: number;
  /** Summed over all cores. */
  readonly hostBusyMs: number;
  readonly proxyCpuMs?: number | undefined;
  /** By proxy process: the time in which its main thread was running or runnable. */
  readonly proxyBusyMs?: Readonly<Record<string, number>> | undefined;
}

/** One line of `usage.jsonl`. */
export interface UsageSample extends ClusterUsage {
  readonly timeNs: number;
  readonly harness?: HarnessUsage | undefined;
}

export const resourceNames = [
  'cpuMsPerOp',
  'peakMemoryBytes',
  'diskBytesPerOp',
  'peerBytesPerOp',
] as const;
export type ResourceName = (typeof resourceNames)[number];

/**
 * Per successful operation of the whole cluster, except for the memory. Null if it was not
 * measured.
 */
export type ResourceFigures = Readonly<Record<ResourceName, number | null>>;

export interface Resources {
  readonly total: ResourceFigures;
  /** The maximum of each figure over the nodes. */
  readonly busiest: ResourceFigures;
  readonly nodes: Readonly<Record<string, ResourceFigures>>;
  /** Of all nodes in the span. Only for simulated programs. */
  readonly fsyncs?: number;
}

/**
 * Utilizations are fractions. The proxies' figures are null where their processes cannot be
 * observed.
 */
export interface HarnessLoad {
  /** The length of the measured span. */
  readonly seconds: number;
  readonly cores: number;
  readonly cpuSeconds: number;
  readonly eventLoopUtilization: number;
  readonly proxyCpuSeconds: number | null;
  /** Of the busiest proxy process. */
  readonly proxyUtilization: number | null;
  readonly hostUtilization: number;
}

/** The counters over a span, interpolated linearly at both its ends. */
function windowOf(samples: readonly UsageSample[], { fromNs, toNs }: Span) {
  type Counter = (sample: UsageSample) => number | undefined;
  const pointAt = (timeNs: number) => {
    const next = partitionPoint(samples.length, (i) => (samples[i] as UsageSample).timeNs < timeNs);
    const after = samples[Math.min(next, samples.length - 1)] as UsageSample;
    const before = samples[next - 1] ?? after;
    const weight = after === before ? 0 : (timeNs - before.timeNs) / (after.timeNs - before.timeNs);
    const value = (counter: Counter): number => {
      const [a = Number.NaN, b = Number.NaN] = [counter(before), counter(after)];
      return a + weight * (b - a);
    };
    return { after, value };
  };
  if (samples.length < 2) return undefined;
  const [from, to] = [pointAt(fromNs), pointAt(toNs)];
  /** NaN if the counter is missing. */
  const increase = (counter: Counter): number => to.value(counter) - from.value(counter);
  const ms = increase(({ timeNs }) => timeNs) / 1e6;
  return ms > 0 ? { increase, ms, last: to.after } : undefined;
}

const orNull = (value: number): number | null => (Number.isFinite(value) ? value : null);

const figuresOf = (value: (name: ResourceName) => number): ResourceFigures =>
  Object.fromEntries(resourceNames.map((name) => [name, orNull(value(name))])) as ResourceFigures;

/** If a larger fraction of the traffic has no known sender, only its total is reported. */
const unattributedMax = 0.05;

/**
 * `okCount`: the successful operations in the span. Peak memory is that up to its end. Undefined
 * without samples of nodes.
 */
export function resourcesIn(
  samples: readonly UsageSample[],
  span: Span,
  okCount: number,
): Resources | undefined {
  const window = windowOf(samples, span);
  if (window === undefined) return undefined;
  const { increase, last } = window;
  const all = Object.entries(last.nodes).map(([node, { peakMemoryBytes = Number.NaN }]) => {
    // A node that joins is absent from earlier samples.
    const perOp = (name: keyof NodeUsage): number =>
      increase(({ nodes }) => (node in nodes ? nodes[node]?.[name] : 0)) / okCount;
    return {
      node,
      peakMemoryBytes,
      cpuMsPerOp: perOp('cpuMs'),
      diskBytesPerOp: perOp('diskBytes'),
      peerBytesPerOp: perOp('peerBytes'),
    };
  });
  if (all.length === 0) return undefined;
  const unattributed = increase(({ unattributedBytes = 0 }) => unattributedBytes) / okCount;
  const total = figuresOf((name) =>
    all.reduce((sum, one) => sum + one[name], name === 'peerBytesPerOp' ? unattributed : 0),
  );
  if (unattributed > unattributedMax * (total.peerBytesPerOp ?? 0)) {
    for (const one of all) one.peerBytesPerOp = Number.NaN;
  }
  const fsyncs = increase(({ nodes }) =>
    Object.values(nodes).reduce((sum, one) => sum + (one.fsyncs ?? Number.NaN), 0),
  );
  return {
    ...(Number.isFinite(fsyncs) && { fsyncs: Math.ceil(fsyncs) }),
    total,
    busiest: figuresOf((name) => Math.max(...all.map((one) => one[name]))),
    nodes: Object.fromEntries(all.map((one) => [one.node, figuresOf((name) => one[name])])),
  };
}

/** The messages between all nodes in the span. Null where the harness does not count them. */
export const peerMessagesIn = (samples: readonly UsageSample[], span: Span): number | null =>
  orNull(
    windowOf(samples, span)?.increase(({ nodes }) => {
      const counts = Object.values(nodes).map((one) => one.peerMessages ?? Number.NaN);
      return counts.length === 0 ? undefined : counts.reduce((a, b) => a + b);
    }) ?? Number.NaN,
  );

/** The cores that each node used. Undefined where CPU time is not measured. */
export function nodeCoresIn(
  samples: readonly UsageSample[],
  span: Span,
): Record<string, number> | undefined {
  const window = windowOf(samples, span);
  if (window === undefined) return undefined;
  const cores = Object.keys(window.last.nodes)
    .map((node) => [node, window.increase(({ nodes }) => nodes[node]?.cpuMs) / window.ms] as const)
    .filter(([, used]) => Number.isFinite(used));
  return cores.length === 0 ? undefined : Object.fromEntries(cores);
}

/** Undefined in simulation, and without samples. */
export function harnessLoadIn(
  samples: readonly UsageSample[],
  span: Span,
): HarnessLoad | undefined {
  const window = windowOf(samples, span);
  if (window?.last.harness === undefined) return undefined;
  const { cores, proxyBusyMs } = window.last.harness;
  const spentMs = (counter: (usage: HarnessUsage) => number | undefined): number =>
    window.increase(({ harness }) => harness && counter(harness));
  const utilization = (busyMs: number): number => Math.min(1, busyMs / window.ms);
  const proxies = Object.keys(proxyBusyMs ?? {}).map((pid) =>
    spentMs((usage) => usage.proxyBusyMs?.[pid] ?? 0),
  );
  return {
    seconds: window.ms / 1000,
    cores,
    cpuSeconds: spentMs((usage) => usage.cpuMs) / 1000,
    eventLoopUtilization: utilization(spentMs((usage) => usage.eventLoopBusyMs)),
    proxyCpuSeconds: orNull(spentMs((usage) => usage.proxyCpuMs) / 1000),
    proxyUtilization: proxyBusyMs === undefined ? null : utilization(Math.max(0, ...proxies)),
    hostUtilization: utilization(spentMs((usage) => usage.hostBusyMs) / cores),
  };
}

/**
 * Adds to each node what it has sent to the others. `sent` has bytes by link, such as `n1->n2`, or
 * is undefined if they are not counted.
 */
export function withPeerBytes(
  nodes: readonly (readonly [string, NodeUsage])[],
  sent: ReadonlyMap<string, number> | undefined,
): ClusterUsage['nodes'] {
  const sentBy = (from: string): number | undefined =>
    sent &&
    nodes.reduce((sum, [to]) => sum + (to === from ? 0 : (sent.get(`${from}->${to}`) ?? 0)), 0);
  return Object.fromEntries(
    nodes.map(([node, usage]) => [node, { ...usage, peerBytes: sentBy(node) }]),
  );
}
