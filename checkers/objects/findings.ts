/** Collects anomalies: counts all, and keeps a few examples of each name. */

import type { Operation } from '#packages/core/history/operation';
import type { Pair } from '#packages/core/history/pairs';
import { partitionPoint } from '#packages/core/search';
import { sum } from '#packages/core/sum';
import type { Anomaly } from '../checker.ts';
import { did, span } from '../linearizable/explain.ts';
import { shortened } from '../lists.ts';
import { isInitial } from './at-first.ts';

/** Examples per name. More would explain nothing new. */
const examplesMax = 8;

/** The most operations to list; the middle of a longer list is elided. */
const listedMax = 12;

export class Findings {
  readonly #counts = new Map<string, number>();
  readonly #shown: Anomaly[] = [];

  /** Counts an anomaly, and keeps it as an example if there is room. */
  add(name: string, example: () => Omit<Anomaly, 'name'>): void {
    const before = this.#counts.get(name) ?? 0;
    this.#counts.set(name, before + 1);
    const shown = this.#shown.filter((anomaly) => anomaly.name === name).length;
    if (shown < examplesMax) this.#shown.push({ name, ...example() });
  }

  get count(): number {
    return sum(this.#counts.values());
  }

  get anomalies(): readonly Anomaly[] {
    return this.#shown;
  }

  /** `2 lost, 1 stale`. */
  inWords(): string {
    return [...this.#counts].map(([name, count]) => `${count} ${name}`).join(', ');
  }
}

/** The distinct invocations and completions of these operations, in history order. */
export function linesOf(involved: readonly Pair[]): readonly Operation[] {
  const lines = involved.flatMap((pair) => (isInitial(pair) ? [] : [pair.invoke, pair.completion]));
  const byIndex = new Map(lines.filter((op) => op !== undefined).map((op) => [op.index, op]));
  return [...byIndex.values()].sort((a, b) => a.index - b.index);
}

/** A sentence, followed by one line per operation. */
export function story(sentence: string, involved: readonly Pair[]): string {
  const ordered = [...new Set(involved)].sort((a, b) => a.invoke.index - b.invoke.index);
  const lines = ordered.map((pair) =>
    isInitial(pair)
      ? `  ${shortened(JSON.stringify(pair.invoke.value))}: initially present`
      : `  ${shortened(did(pair))}, ${span(pair)}`,
  );
  const half = listedMax / 2;
  const told =
    lines.length <= listedMax
      ? lines
      : [
          ...lines.slice(0, half),
          `  ... and ${lines.length - listedMax} more ...`,
          ...lines.slice(-half),
        ];
  return [sentence, ...told].join('\n');
}

/**
 * An anomaly with the operations that witness it. `impossible`: the one that has no valid position.
 */
export const proven = (
  sentence: string,
  involved: readonly Pair[],
  impossible?: Pair,
): Omit<Anomaly, 'name'> => ({
  explanation: story(sentence, involved),
  operations: linesOf(involved),
  ...(impossible === undefined
    ? {}
    : { impossible: (impossible.completion ?? impossible.invoke).index }),
});

/** ` of key "k3"`, or empty if there is only one object. */
export const ofKey = (key: unknown): string =>
  key === undefined ? '' : ` of key ${JSON.stringify(key)}`;

/** The position of an operation's completion; Infinity if it is indeterminate. */
export const endOf = ({ completion }: Pair): number =>
  completion?.type === 'ok' ? completion.index : Number.POSITIVE_INFINITY;

/** How many of the operations, sorted by invocation, were invoked before a position. */
export const calledBefore = (operations: readonly Pair[], position: number): number =>
  partitionPoint(operations.length, (at) => (operations[at] as Pair).invoke.index < position);
