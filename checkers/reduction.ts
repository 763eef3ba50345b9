/**
 * Delta debugging of a history, closed under read dependencies. `reduce.ts` explains why the
 * removals are sound.
 */

import { isHeapFull } from 'porcupine-ts/history';
import type { History } from '#packages/core/history/operation';
import { type Pair, pairs } from '#packages/core/history/pairs';
import { pushTo } from '#packages/core/maps';
import type { Anomaly, Checker } from './checker.ts';
import type { ReductionRule } from './effects.ts';
import { linesOf } from './objects/findings.ts';

/** The remaining operations, and the anomaly that they still show. */
export interface Reduced {
  readonly history: History;
  readonly anomaly: Anomaly;
  /** Whether no single operation can be removed. False if the time ran out first. */
  readonly isSmallest: boolean;
}

export interface ReductionTask {
  readonly checker: Checker;
  readonly rule: ReductionRule;
  readonly timeLimitMs: number;
}

/** Operations in the order of their invocations, and the anomaly that they show. */
type Shown = readonly [kept: readonly Pair[], anomaly: Anomaly];

/** Compares by index, since a long history creates new objects on each access. */
const isSame = (one: Pair, other: Pair): boolean => one.invoke.index === other.invoke.index;

class Reduction {
  readonly #checker: Checker;
  readonly #rule: ReductionRule;
  readonly #name: string;
  readonly #endMs: number;
  /** The writers of each tag. */
  readonly #writers = new Map<string, Pair[]>();

  constructor({ checker, rule }: ReductionTask, all: readonly Pair[], name: string, endMs: number) {
    this.#checker = checker;
    this.#rule = rule;
    this.#name = name;
    this.#endMs = endMs;
    for (const [at, pair] of all.entries()) {
      if (at % 1024 === 1023 && isHeapFull()) {
        // With no time left, the incomplete index is never used for a witness.
        this.#endMs = 0;
        this.#writers.clear();
        break;
      }
      for (const tag of rule.leaves(pair)) {
        pushTo(this.#writers, tag, pair);
      }
    }
  }

  get isTimedOut(): boolean {
    return performance.now() >= this.#endMs;
  }

  /**
   * Adds the writers of everything that these operations observe. Their own results are erased
   * where the rule allows it.
   */
  closed(wanted: Iterable<Pair>): readonly Pair[] {
    const kept = new Map<number, Pair>();
    for (const pair of wanted) kept.set(pair.invoke.index, pair);
    for (const pair of kept.values()) {
      for (const tag of this.#rule.observes(pair)) {
        for (const writer of this.#writers.get(tag) ?? []) {
          if (kept.has(writer.invoke.index)) continue;
          kept.set(writer.invoke.index, this.#rule.unread?.(writer) ?? writer);
        }
      }
    }
    return [...kept.values()].sort((a, b) => a.invoke.index - b.invoke.index);
  }

  /**
   * Adds a few readers of these operations' writes, since only reads reveal a version order. A
   * greedy set cover: the reader that covers the most writes comes first, and among equals the one
   * that observes the least.
   */
  withWitnesses(named: readonly Pair[], all: readonly Pair[]): readonly Pair[] {
    const { observes, leaves, about } = this.#rule;
    if (about === undefined) return named;
    const objects = new Set(named.flatMap(about));
    const unseen = new Set(named.flatMap(leaves));
    const near = all.filter((pair) => about(pair).some((object) => objects.has(object)));
    const seen = near.map((pair) => ({ pair, tags: new Set(observes(pair)) }));
    const chosen: Pair[] = [];
    for (;;) {
      let best: (typeof seen)[number] | undefined;
      let most = 0;
      for (const one of seen) {
        const count = one.tags.intersection(unseen).size;
        const isBetter = count === most && one.tags.size < (best?.tags.size ?? 0);
        if (count > most || isBetter) [best, most] = [one, count];
      }
      if (best === undefined || most === 0 || this.isTimedOut) return [...named, ...chosen];
      chosen.push(best.pair);
      for (const tag of best.tags) unseen.delete(tag);
    }
  }

  /** The anomaly of the same name that these operations show by themselves, if any. */
  async shows(kept: readonly Pair[]): Promise<Anomaly | undefined> {
    const timeLimitMs = this.#endMs - performance.now();
    if (timeLimitMs <= 0) return undefined;
    const result = await this.#checker.check({ history: linesOf(kept), timeLimitMs });
    if (result.valid !== false) return undefined;
    return result.anomalies?.find(({ name }) => name === this.#name);
  }

  /**
   * Removes halves, quarters and so on down to single operations, until a whole pass over single
   * ones removes nothing.
   */
  async shrink([start, proof]: Shown): Promise<Shown> {
    let best: Shown = [start, proof];
    for (let size = Math.ceil(start.length / 2); size >= 1 && !this.isTimedOut;) {
      const [before] = best;
      for (let end = before.length; end > 0 && !this.isTimedOut; end -= size) {
        const removed = best[0].slice(Math.max(0, end - size), end);
        best = (await this.#without(best, removed)) ?? best;
      }
      if (size > 1) size = Math.floor(size / 2);
      else if (best[0] === before) break;
    }
    return best;
  }

  /**
   * Tries to remove these operations, or else to erase the result of a single one. Undefined if the
   * anomaly vanishes either way.
   */
  async #without([kept]: Shown, removed: readonly Pair[]): Promise<Shown | undefined> {
    const rest = this.closed(kept.filter((pair) => !removed.includes(pair)));
    const shown = rest.length < kept.length ? await this.shows(rest) : undefined;
    if (shown !== undefined) return [rest, shown];
    const [only] = removed;
    const blind = removed.length === 1 && only !== undefined ? this.#unread(only) : undefined;
    if (blind === undefined) return undefined;
    const others = this.closed(kept.map((pair) => (isSame(pair, blind) ? blind : pair)));
    const still = await this.shows(others);
    return still === undefined ? undefined : [others, still];
  }

  /** Undefined if erasing the result changes nothing. */
  #unread(pair: Pair): Pair | undefined {
    return this.#rule.observes(pair).length === 0 ? undefined : this.#rule.unread?.(pair);
  }
}

/**
 * A minimal part of an invalid history that still shows an anomaly of this name. Undefined if none
 * was found in time.
 */
export async function reduceHistory(
  history: History,
  anomaly: Anomaly,
  task: ReductionTask,
): Promise<Reduced | undefined> {
  const endMs = performance.now() + task.timeLimitMs;
  const { impossible } = anomaly;
  // Operations after the offending one are rarely needed. But a file of transactions may list a
  // writer after its reader.
  if (impossible !== undefined && task.rule.unread === undefined) {
    const beginning = history.filter(({ index }) => index <= impossible);
    const reduced = await reducePart(pairs(beginning), anomaly, task, endMs);
    if (reduced !== undefined) return reduced;
  }
  return reducePart(pairs(history), anomaly, task, endMs);
}

async function reducePart(
  all: readonly Pair[],
  anomaly: Anomaly,
  task: ReductionTask,
  endMs: number,
): Promise<Reduced | undefined> {
  const named = new Set(anomaly.operations.map(({ index }) => index));
  const proof = all.filter(
    ({ invoke, completion }) => named.has(invoke.index) || named.has(completion?.index ?? -1),
  );
  const near = nearby(proof, all, task.rule);
  const among = new Reduction(task, near, anomaly.name, endMs);
  // Usually the anomaly already names every operation needed, except perhaps the reads that reveal
  // the version order.
  const reduced =
    (await smallest(among, proof)) ?? (await smallest(among, among.withWitnesses(proof, near)));
  if (reduced !== undefined || performance.now() >= endMs) return reduced;
  return smallest(new Reduction(task, all, anomaly.name, endMs), all);
}

/** Minimizes these operations and their dependencies. Undefined if they do not show the anomaly. */
async function smallest(
  reduction: Reduction,
  guess: readonly Pair[],
): Promise<Reduced | undefined> {
  const kept = reduction.closed(guess);
  const shown = await reduction.shows(kept);
  if (shown === undefined) return undefined;
  const [few, anomaly] = await reduction.shrink([kept, shown]);
  return { history: linesOf(few), anomaly, isSmallest: !reduction.isTimedOut };
}

/** The operations within two hops of these by shared keys. More are rarely needed. */
function nearby(
  these: readonly Pair[],
  all: readonly Pair[],
  { about }: ReductionRule,
): readonly Pair[] {
  if (about === undefined) return all;
  const aboutAny = (objects: ReadonlySet<string>): readonly Pair[] =>
    all.filter((pair) => about(pair).some((object) => objects.has(object)));
  const first = aboutAny(new Set(these.flatMap(about)));
  return aboutAny(new Set(first.flatMap(about)));
}
