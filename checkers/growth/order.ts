/**
 * Monotonic objects order their observers: one that saw a larger state came later. With process and
 * real-time order this gives a graph, in which a cycle is an anomaly: two reads that saw two writes
 * in opposite orders, a non-monotonic read, or a stale read.
 *
 *     x = 1, y = 0   before, by x   x = 2, y = 0
 *     x = 0, y = 1   before, by x   x = 1, y = 0   before, by y   x = 0, y = 1
 *
 * Each key is a chain of virtual nodes, one per observed state, so the graph is linear in the
 * observations.
 */

import { pushTo } from '#packages/core/maps';
import { components } from '../transactions/components.ts';
import { Effort, PathFinder, type SearchGraph } from '../transactions/cycle.ts';
import { type Graph, GraphBuilder } from '../transactions/graph.ts';
import { addRealtimeOrder } from '../transactions/orders.ts';
import type { CycleStep } from '../transactions/search.ts';
import type { Observation } from './observations.ts';

/** The kinds of edge, as bits; `process` and `realtime` are the same as for transactions. */
export const because = { pass: 0, growth: 1, process: 8, realtime: 16 } as const;

/**
 * Consecutive steps between indices of observations. A growth edge is about the number of the key
 * that grew.
 */
export type GrowthCycle = readonly CycleStep[];

export interface Contradictions {
  readonly cycles: readonly GrowthCycle[];
  /** Strongly connected components. */
  readonly components: number;
  /** The time limit ended the search early. */
  readonly exhausted: boolean;
}

/** The order to respect besides the data. Real-time order includes process order. */
export type GrowthOrder = 'none' | 'process' | 'realtime';

/** The most cycles to extract; further components are only counted. */
const cyclesMax = 8;
/** Closing edges tried for a shorter cycle. */
const triesMax = 64;
/** The most nodes that one search visits. */
const visitsMax = 10_000_000;

/**
 * Edges from each observer of a state to a virtual node, and from there to all observers of later
 * states.
 */
function addGrowth(
  graph: GraphBuilder,
  keys: ReadonlyMap<string, readonly (readonly [at: number, observation: number])[]>,
): void {
  for (const [number, [, seen]] of [...keys].entries()) {
    const sorted = seen.toSorted(([a], [b]) => a - b);
    let before: number | undefined;
    for (let i = 0; i < sorted.length;) {
      const [at] = sorted[i] as readonly [number, number];
      const after: number = graph.addVirtualNode();
      if (before !== undefined) graph.add(before, after, because.pass, number);
      for (; i < sorted.length && sorted[i]?.[0] === at; i += 1) {
        const node = sorted[i]?.[1] as number;
        if (before !== undefined) graph.add(before, node, because.pass, number);
        graph.add(node, after, because.growth, number);
      }
      before = after;
    }
  }
}

/**
 * A chain of virtual nodes per process, so that the path from an operation to any later one is one
 * step.
 */
function addProcesses(graph: GraphBuilder, observations: readonly Observation[]): void {
  const last = new Map<unknown, number>();
  for (const [node, { invoke }] of observations.entries()) {
    const before = last.get(invoke.process);
    const after = graph.addVirtualNode();
    if (before !== undefined) {
      graph.add(before, node, because.pass);
      graph.add(before, after, because.pass);
    }
    graph.add(node, after, because.process);
    last.set(invoke.process, after);
  }
}

function build(
  observations: readonly Observation[],
  order: GrowthOrder,
  keyNames: string[],
): Graph {
  const graph = new GraphBuilder(observations.length);
  const keys = new Map<string, (readonly [number, number])[]>();
  for (const [node, { sights }] of observations.entries()) {
    for (const { key, at } of sights) {
      pushTo(keys, key, [at, node]);
    }
  }
  for (const name of keys.keys()) keyNames.push(name);
  addGrowth(graph, keys);
  if (order !== 'none') addProcesses(graph, observations);
  if (order === 'realtime') {
    const answered = observations.map(({ invoke, completion }) => ({
      invoke,
      completion,
      status: 'ok' as const,
      steps: [],
      isAnswered: true,
    }));
    addRealtimeOrder(graph, answered, [...answered.keys()]);
  }
  return graph.build();
}

/**
 * Data edges alone, then with process edges, then with real-time edges: the most severe anomalies
 * first.
 */
const levels: Readonly<Record<GrowthOrder, readonly number[]>> = {
  none: [because.growth],
  process: [because.growth, because.growth | because.process],
  realtime: [
    because.growth,
    because.growth | because.process,
    because.growth | because.process | because.realtime,
  ],
};

class Search {
  readonly #graph: SearchGraph & Graph;
  readonly #finder: PathFinder;
  readonly #effort: Effort;

  constructor(graph: Graph, endMs: number) {
    const isVirtual = new Uint8Array(graph.nodes).fill(1, graph.transactions);
    this.#graph = { ...graph, isVirtual };
    this.#finder = new PathFinder(this.#graph);
    this.#effort = new Effort(visitsMax, endMs, () => performance.now());
  }

  get exhausted(): boolean {
    return this.#effort.exhausted;
  }

  /** A short cycle through one of these nodes of a component. */
  shortest(nodes: readonly number[], of: Int32Array, allowed: number): GrowthCycle | undefined {
    const { start, to, kind } = this.#graph;
    let best: GrowthCycle | undefined;
    for (const node of nodes.slice(0, triesMax)) {
      for (let e = start[node] as number; e < (start[node + 1] as number); e += 1) {
        const next = to[e] as number;
        if (((kind[e] as number) & ~allowed) !== 0 || of[next] !== of[node]) continue;
        const back = this.#finder.path(next, node, allowed, of, this.#effort);
        const cycle = back && this.#steps(node, [e, ...back]);
        if (cycle && (best === undefined || cycle.length < best.length)) best = cycle;
        if (best?.length === 2) return best;
      }
    }
    return best;
  }

  /** One step per real node, labelled by its outgoing edge. */
  #steps(first: number, edges: readonly number[]): GrowthCycle {
    const { to, kind, about, transactions } = this.#graph;
    const steps: CycleStep[] = [];
    let from = first;
    let why = { kind: 0, about: -1 };
    for (const e of edges) {
      if (kind[e] !== because.pass) why = { kind: kind[e] as number, about: about[e] as number };
      const node = to[e] as number;
      if (node >= transactions) continue;
      steps.push({ from, to: node, ...why });
      from = node;
    }
    return steps;
  }
}

/**
 * Short cycles of a graph, level by level. A level is the bit mask of the kinds of edge that may be
 * used.
 */
export function shortCycles(
  graph: Graph,
  allLevels: readonly number[],
  endMs: number,
): Contradictions {
  const search = new Search(graph, endMs);
  const cycles: GrowthCycle[] = [];
  const isReported = new Uint8Array(graph.transactions);
  let groups = 0;
  for (const allowed of allLevels) {
    const { of, count } = components(graph, allowed);
    const members: number[][] = Array.from({ length: count }, () => []);
    for (let node = 0; node < graph.transactions; node += 1) {
      if (of[node] !== -1) members[of[node] as number]?.push(node);
    }
    for (const nodes of members) {
      // A component that contains a reported one adds nothing.
      if (nodes.some((node) => isReported[node] === 1)) continue;
      groups += 1;
      for (const node of nodes) isReported[node] = 1;
      const cycle = cycles.length < cyclesMax ? search.shortest(nodes, of, allowed) : undefined;
      if (cycle !== undefined) cycles.push(cycle);
    }
  }
  return { cycles, components: groups, exhausted: search.exhausted };
}

/**
 * The cycles among observations, those with the fewest assumptions first. `endMs` is on the clock
 * of `performance`.
 */
export function contradictions(
  observations: readonly Observation[],
  order: GrowthOrder,
  endMs: number,
): Contradictions & { readonly keys: readonly string[] } {
  const keys: string[] = [];
  const graph = build(observations, order, keys);
  return { ...shortCycles(graph, levels[order], endMs), keys };
}
