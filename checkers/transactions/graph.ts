/**
 * A directed graph of transactions in typed arrays: a million of them with ten million edges fit in
 * a few hundred megabytes.
 *
 * A virtual node stands for "all of these precede all of those", which would otherwise take a
 * quadratic number of edges. Its incoming edge has the kind of dependency, and its outgoing edges
 * are `pass`.
 */

import type { Edges } from './components.ts';

/** The kinds of edge, as bits. A search follows an edge if it allows all of its bits. */
export const dependency = {
  /** Out of a virtual node: part of the edge that led there. */
  pass: 0,
  /** The later transaction overwrote, or appended after, the earlier one's write. */
  ww: 1,
  /** The later one read what the earlier one wrote. */
  wr: 2,
  /** The earlier one did not see what the later one wrote: an anti-dependency. */
  rw: 4,
  /** Process order. Combined with `ww` or `rw`: the version order is known only from it. */
  process: 8,
  /**
   * The earlier one completed before the later one was invoked. Combined with `ww` or `rw`: as
   * above.
   */
  realtime: 16,
} as const;

/**
 * `ww`, provided that the reads that show it were of committed versions. It does not count at
 * levels that allow aborted reads.
 */
export const wwIfCommitted = dependency.ww | dependency.wr;

/** Edges sorted by source: those of node `n` are `start[n]` to `start[n + 1]`. */
export interface Graph extends Edges {
  /** Nodes from here on are virtual. */
  readonly transactions: number;
  /** The element that explains the edge, or -1. */
  readonly about: Int32Array;
}

const increment = (counts: Int32Array, at: number): void => {
  counts[at] = (counts[at] as number) + 1;
};

/** V8 allocates typed arrays of up to 64 bytes on its heap, which is much cheaper. */
const firstCapacity = 16;

/** Collects edges in any order, and omits self-loops. */
export class GraphBuilder {
  readonly #transactions: number;
  #nodes: number;
  #from = new Int32Array(firstCapacity);
  #to = new Int32Array(firstCapacity);
  #kind = new Uint8Array(firstCapacity);
  #about = new Int32Array(firstCapacity);
  #size = 0;

  constructor(transactions: number) {
    this.#transactions = transactions;
    this.#nodes = transactions;
  }

  get size(): number {
    return this.#size;
  }

  addVirtualNode(): number {
    this.#nodes += 1;
    return this.#nodes - 1;
  }

  add(from: number, to: number, kind: number, about = -1): void {
    if (from === to) return;
    if (this.#size === this.#to.length) this.#grow();
    this.#from[this.#size] = from;
    this.#to[this.#size] = to;
    this.#kind[this.#size] = kind;
    this.#about[this.#size] = about;
    this.#size += 1;
  }

  /** Adds edges from all of `before` to all of `after`. `abouts[i]` belongs to `after[i]`. */
  addAll(
    before: readonly number[],
    after: readonly number[],
    kind: number,
    abouts: readonly number[],
  ): void {
    if (before.length < 2 || after.length < 2) {
      for (const from of before) {
        for (const [i, to] of after.entries()) this.add(from, to, kind, abouts[i]);
      }
      return;
    }
    const isAfter = new Map(after.map((to, i) => [to, abouts[i] as number]));
    const isBefore = new Set(before);
    const both = before.filter((node) => isAfter.has(node));
    const middle = this.addVirtualNode();
    for (const from of before) this.add(from, middle, kind);
    for (const [to, about] of isAfter) {
      if (!isBefore.has(to)) this.add(middle, to, dependency.pass, about);
    }
    this.#addMutual(both, kind, (node) => isAfter.get(node) ?? -1, before);
  }

  /**
   * Nodes on both sides precede each other, but not themselves. One chain of virtual nodes leads to
   * all nodes up to an index, another to all from an index on, and each node enters the chains next
   * to its own index.
   */
  #addMutual(
    both: readonly number[],
    kind: number,
    aboutOf: (node: number) => number,
    before: readonly number[],
  ): void {
    const upTo = both.map(() => this.addVirtualNode());
    const from = both.map(() => this.addVirtualNode());
    for (const [i, node] of both.entries()) {
      this.add(upTo[i] as number, node, dependency.pass, aboutOf(node));
      this.add(from[i] as number, node, dependency.pass, aboutOf(node));
      const [left, right] = [upTo[i - 1], from[i + 1]];
      if (left !== undefined) {
        this.add(upTo[i] as number, left, dependency.pass);
        this.add(node, left, kind);
      }
      if (right !== undefined) {
        this.add(from[i] as number, right, dependency.pass);
        this.add(node, right, kind);
      }
    }
    const all = upTo.at(-1);
    if (all === undefined) return;
    const members = new Set(both);
    for (const one of before) if (!members.has(one)) this.add(one, all, kind);
  }

  build(): Graph {
    const edges = this.#size;
    const start = new Int32Array(this.#nodes + 1);
    for (let i = 0; i < edges; i += 1) increment(start, (this.#from[i] as number) + 1);
    for (let n = 0; n < this.#nodes; n += 1) {
      start[n + 1] = (start[n + 1] as number) + (start[n] as number);
    }
    const next = start.slice();
    const to = new Int32Array(edges);
    const kind = new Uint8Array(edges);
    const about = new Int32Array(edges);
    for (let i = 0; i < edges; i += 1) {
      const from = this.#from[i] as number;
      const at = next[from] as number;
      next[from] = at + 1;
      to[at] = this.#to[i] as number;
      kind[at] = this.#kind[i] as number;
      about[at] = this.#about[i] as number;
    }
    return { nodes: this.#nodes, transactions: this.#transactions, start, to, kind, about };
  }

  #grow(): void {
    const capacity = this.#to.length * 2;
    const grown = <T extends Int32Array | Uint8Array>(from: T, into: T): T => {
      into.set(from);
      return into;
    };
    this.#from = grown(this.#from, new Int32Array(capacity));
    this.#to = grown(this.#to, new Int32Array(capacity));
    this.#kind = grown(this.#kind, new Uint8Array(capacity));
    this.#about = grown(this.#about, new Int32Array(capacity));
  }
}

/** The same graph with fewer edges. */
export function filterEdges(graph: Graph, keeps: (from: number, edge: number) => boolean): Graph {
  const { nodes, transactions, start, to, kind, about } = graph;
  const result = new GraphBuilder(transactions);
  for (let node = transactions; node < nodes; node += 1) result.addVirtualNode();
  for (let node = 0; node < nodes; node += 1) {
    for (let e = start[node] as number; e < (start[node + 1] as number); e += 1) {
      if (keeps(node, e)) result.add(node, to[e] as number, kind[e] as number, about[e]);
    }
  }
  return result.build();
}

/** A part of a graph with renumbered nodes. Virtual nodes no longer come last; see `isVirtual`. */
export interface Subgraph extends Edges {
  /** Per node: its number in the whole graph. */
  readonly original: Int32Array;
  /** Per edge: its number in the whole graph. */
  readonly originalEdge: Int32Array;
  readonly isVirtual: Uint8Array;
}

/** The subgraph of the nodes that are in a component, and the edges within components. */
export function inside(graph: Graph, component: Int32Array): Subgraph {
  const number = new Int32Array(graph.nodes).fill(-1);
  let nodes = 0;
  for (let n = 0; n < graph.nodes; n += 1) {
    if ((component[n] as number) >= 0) {
      number[n] = nodes;
      nodes += 1;
    }
  }
  const original = new Int32Array(nodes);
  const isVirtual = new Uint8Array(nodes);
  const start = new Int32Array(nodes + 1);
  const edges = new Int32Array(graph.to.length);
  let size = 0;
  for (let n = 0; n < graph.nodes; n += 1) {
    const at = number[n] as number;
    if (at < 0) continue;
    original[at] = n;
    isVirtual[at] = n >= graph.transactions ? 1 : 0;
    for (let e = graph.start[n] as number; e < (graph.start[n + 1] as number); e += 1) {
      if (component[graph.to[e] as number] === component[n]) edges[size++] = e;
    }
    start[at + 1] = size;
  }
  const originalEdge = edges.slice(0, size);
  return {
    nodes,
    start,
    to: originalEdge.map((e) => number[graph.to[e] as number] as number),
    kind: new Uint8Array(originalEdge.map((e) => graph.kind[e] as number)),
    original,
    originalEdge,
    isVirtual,
  };
}
