/**
 * Finds cycles with as few guessed edges as possible. A cycle with a single guess refutes that
 * guess.
 */

import { pushTo } from '#packages/core/maps';
import type { Budget } from './budget.ts';
import { components } from './components.ts';
import { dependency, type Graph } from './graph.ts';
import type { Level } from './levels.ts';

/** Closing edges tried in one component, once there is a cycle. */
const triesMax = 32;

const everything = 255;

export class LeastGuesses {
  readonly #graph: Graph;
  readonly #isGuess: (about: number) => boolean;
  readonly #budget: Budget;
  /** Per edge: its source, which the graph does not store. */
  readonly #from: Int32Array;
  readonly #stamp: Int32Array;
  readonly #cost: Int32Array;
  readonly #via: Int32Array;
  #search = 0;

  constructor(graph: Graph, isGuess: (about: number) => boolean, budget: Budget) {
    this.#graph = graph;
    this.#isGuess = isGuess;
    this.#budget = budget;
    this.#from = new Int32Array(graph.to.length);
    for (let n = 0; n < graph.nodes; n += 1) this.#from.fill(n, graph.start[n], graph.start[n + 1]);
    this.#stamp = new Int32Array(graph.nodes);
    this.#cost = new Int32Array(graph.nodes);
    this.#via = new Int32Array(graph.nodes);
  }

  /** Forbidden cycles, each as its edges: for every component that has any, at least one. */
  find(level: Level): readonly (readonly (readonly number[])[])[] {
    if (level.phenomenon !== 'G-single') return this.#closed(everything, everything, everything);
    const { rw } = dependency;
    // At most one anti-dependency: none, or the edge that closes the cycle.
    const without = this.#closed(everything & ~rw, everything, everything & ~rw);
    return without.length > 0 ? without : this.#closed(everything, rw, everything & ~rw);
  }

  /**
   * Cycles within components over `allowed` edges: one edge with a bit of `closing`, and a path
   * back over `back` edges.
   */
  #closed(
    allowed: number,
    closing: number,
    back: number,
  ): readonly (readonly (readonly number[])[])[] {
    const { of, count } = components(this.#graph, allowed);
    if (count === 0) return [];
    const isAny = closing === everything;
    const guesses = new Map<number, number[]>();
    const others = new Map<number, number[]>();
    const { to, kind, about } = this.#graph;
    for (let e = 0; e < to.length; e += 1) {
      const home = of[this.#from[e] as number] as number;
      if (home < 0 || of[to[e] as number] !== home) continue;
      if (((kind[e] as number) & ~allowed) !== 0) continue;
      if (!isAny && ((kind[e] as number) & closing) === 0) continue;
      const lists = this.#isGuess(about[e] as number) ? guesses : others;
      pushTo(lists, home, e);
    }
    const found: (readonly (readonly number[])[])[] = [];
    for (let home = 0; home < count; home += 1) {
      const first = guesses.get(home) ?? [];
      // If any edge may close a cycle, each cycle without guesses is found through its first edge.
      const edges = [...first, ...(others.get(home) ?? [])];
      found.push(this.#inComponent(edges, of, back, !isAny));
    }
    return found.filter((cycles) => cycles.length > 0);
  }

  /**
   * `isStrict`: not every edge has a path back, so a few failed tries do not prove that there is no
   * cycle.
   */
  #inComponent(
    edges: readonly number[],
    component: Int32Array,
    back: number,
    isStrict: boolean,
  ): readonly (readonly number[])[] {
    const found: (readonly number[])[] = [];
    let tries = 0;
    for (const edge of edges) {
      if (found.length > 0 && tries >= triesMax) break;
      const from = this.#from[edge] as number;
      const path = this.#path(this.#graph.to[edge] as number, from, component, back);
      if (path !== undefined) found.push([edge, ...path]);
      tries += 1;
      if (!isStrict && found.length > 0 && !this.#isGuess(this.#graph.about[edge] as number)) break;
    }
    return found;
  }

  /** The path with the fewest guesses within one component. */
  #path(from: number, to: number, component: Int32Array, back: number): number[] | undefined {
    const { start, to: target, kind, about } = this.#graph;
    this.#search += 1;
    this.#stamp[from] = this.#search;
    this.#cost[from] = 0;
    let here = [from];
    for (let cost = 0; here.length > 0; cost += 1) {
      const later: number[] = [];
      for (let node = here.pop(); node !== undefined; node = here.pop()) {
        if (this.#cost[node] !== cost) continue;
        if (node === to) return this.#walk(from, to);
        this.#budget.step();
        for (let e = start[node] as number; e < (start[node + 1] as number); e += 1) {
          if (((kind[e] as number) & ~back) !== 0) continue;
          const next = target[e] as number;
          if (component[next] !== component[from]) continue;
          const price = cost + (this.#isGuess(about[e] as number) ? 1 : 0);
          if (this.#stamp[next] === this.#search && (this.#cost[next] as number) <= price) continue;
          this.#stamp[next] = this.#search;
          this.#cost[next] = price;
          this.#via[next] = e;
          (price === cost ? here : later).push(next);
        }
      }
      here = later;
    }
    return undefined;
  }

  #walk(from: number, to: number): number[] {
    const edges: number[] = [];
    for (let node = to; node !== from;) {
      const edge = this.#via[node] as number;
      edges.push(edge);
      node = this.#from[edge] as number;
    }
    return edges.reverse();
  }
}
