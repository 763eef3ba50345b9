/** For single-pass checkers: the anomalies found, the time limit, and the resulting verdict. */

import type { History, Operation } from '#packages/core/history/operation';
import type { Anomaly, CheckResult } from './checker.ts';
import { nothingChecked } from './nothing-checked.ts';

/** Examples kept per anomaly name; all are counted. */
const examplesMax = 8;
/** Steps between two readings of the clock. */
const stepsPerClockRead = 4096;

/** Why a history without reads is inconclusive. */
export const nothingRead = 'nothing was read, so this history could not have shown an anomaly';

/** One instance of an anomaly, with its witness. */
export interface Example {
  readonly operations: readonly (Operation | undefined)[];
  readonly explanation: string;
  /** The `index` of the operation that cannot be explained. */
  readonly impossible?: number | undefined;
  readonly lostBetweenMs?: readonly [from: number, to: number];
}

/** Counts anomalies by name, and keeps the first few of each. */
export class Found {
  readonly anomalies: Anomaly[] = [];
  readonly counts = new Map<string, number>();

  /** `example` is called only if the anomaly is kept. */
  add(name: string, example: () => Example): void {
    if (!this.#count(name)) return;
    const { operations, explanation, impossible, lostBetweenMs } = example();
    this.anomalies.push({
      name,
      explanation,
      operations: [...new Set(operations)]
        // The synthetic writes of the initial state are not part of the history.
        .filter((op): op is Operation => op !== undefined && op.index >= 0)
        .sort((a, b) => a.index - b.index),
      ...(impossible === undefined ? {} : { impossible }),
      ...(lostBetweenMs === undefined ? {} : { lostBetweenMs }),
    });
  }

  addAnomaly(anomaly: Anomaly): void {
    if (this.#count(anomaly.name)) this.anomalies.push(anomaly);
  }

  /** Returns whether to keep this instance. */
  #count(name: string): boolean {
    const count = this.counts.get(name) ?? 0;
    this.counts.set(name, count + 1);
    return count < examplesMax;
  }
}

/** A time limit that reads the clock only every few thousand steps. */
export class Deadline {
  readonly #endMs: number;
  #untilClockRead = stepsPerClockRead;
  #isPast: boolean;

  constructor(timeLimitMs: number) {
    this.#endMs = performance.now() + timeLimitMs;
    this.#isPast = timeLimitMs <= 0;
  }

  /** Counts steps; true once the time is up. */
  isPast(steps = 1): boolean {
    this.#untilClockRead -= steps;
    if (this.#untilClockRead <= 0) {
      this.#untilClockRead = stepsPerClockRead;
      this.#isPast ||= performance.now() > this.#endMs;
    }
    return this.#isPast;
  }
}

export interface Reach {
  readonly history: History;
  /** The position of the first unchecked operation, or the length of the history. */
  readonly checkedUpTo: number;
  /** The number of responses that could have shown an anomaly, such as reads and polls. */
  readonly answers: number;
  /** The name of those operations, such as `read`. */
  readonly observations: string;
}

/**
 * An anomaly is a violation even if the check was partial. A history without one is valid only if
 * all of it was checked, and some response could have shown an anomaly.
 */
export function verdict(
  { anomalies, counts }: Found,
  { history, checkedUpTo, answers, observations }: Reach,
  details: Readonly<Record<string, unknown>>,
): CheckResult {
  const anomalyCounts = Object.fromEntries(counts);
  const isPartial = checkedUpTo < history.length;
  const about = {
    anomalies,
    anomalyCounts,
    ...details,
    ...(isPartial ? { checkedUpTo: history[checkedUpTo]?.index ?? checkedUpTo } : {}),
  };
  if (anomalies.length > 0) {
    const each = [...counts].map(([name, count]) => (count === 1 ? name : `${count} ${name}`));
    return { valid: false, reason: `found ${each.join(', ')}`, ...about };
  }
  if (isPartial) {
    const reason = `the time limit was reached: checked up to operation ${checkedUpTo} of ${history.length}`;
    return { valid: 'unknown', reason, ...about };
  }
  if (answers === 0) {
    const reason = nothingChecked(history, observations);
    return { valid: 'unknown', reason, provesNothing: true, ...about };
  }
  return { valid: true, ...about };
}

const hasNoTime = ({ time, index }: Operation): boolean => time === index;

/**
 * Formats the time of an operation, or its position if the history has no times. `other`
 * disambiguates a first operation at time 0. Nothing is rounded, since a nanosecond can decide the
 * order.
 */
export const when = (op: Operation, other: Operation = op): string =>
  hasNoTime(op) && hasNoTime(other)
    ? `step ${op.index}`
    : `${(op.time / 1e6).toFixed(op.time % 1000 === 0 ? 3 : 6)} ms`;
