/**
 * Eventually consistent counters: each final read must be the sum of all acknowledged adds and any
 * subset of the indeterminate ones. Earlier reads are not checked.
 */

import type { Anomaly, CheckResult, ShippedChecker } from '#checkers/checker';
import { counted } from '#checkers/observe';
import type { History } from '#packages/core/history/operation';
import type { Pair } from '#packages/core/history/pairs';
import { atRest, type LastRead, noLastRead, phraseOf } from './last-reads.ts';

/** The most distinct sums; beyond that the verdict is unknown. */
const sumsMax = 1_000_000;

const amountOf = ({ invoke }: Pair): number => Number(invoke.value);

/** Every sum of `least` and some of the amounts; undefined: there are too many. */
export function sumsOf(least: number, amounts: readonly number[]): ReadonlySet<number> | undefined {
  const sums = new Set([least]);
  for (const amount of amounts) {
    const more = Array.from(sums, (sum) => sum + amount);
    for (const sum of more) sums.add(sum);
    if (sums.size > sumsMax) return undefined;
  }
  return sums;
}

function wrongRead({ invoke, completion }: LastRead, sum: number, open: number): Anomaly {
  const more = open === 0 ? '' : `, and ${open} more adds may have happened`;
  return {
    name: 'wrong-sum',
    explanation: `The final read of ${invoke.node ?? `process ${invoke.process}`} is ${JSON.stringify(completion.value)}, but the acknowledged amounts make ${sum}${more}.`,
    operations: [invoke, completion],
    impossible: completion.index,
  };
}

function judge(history: History): CheckResult {
  const { operations, lastReads } = atRest(history);
  const adds = operations.filter(({ invoke }) => invoke.f === 'add');
  const acknowledged = adds.filter(({ completion }) => completion?.type === 'ok');
  const open = adds.filter(({ completion }) => (completion?.type ?? 'info') === 'info');
  const sum = acknowledged.reduce((total, add) => total + amountOf(add), 0);
  const figures = { adds: adds.length, open: open.length, sum, lastReads: lastReads.length };
  if (lastReads.length === 0) return { ...figures, valid: 'unknown', reason: noLastRead };
  const sums = sumsOf(sum, open.map(amountOf));
  if (sums === undefined) {
    const reason = `${open.length} adds have an unknown outcome: too many to tell what the sum may be`;
    return { ...figures, valid: 'unknown', reason };
  }
  const anomalies = lastReads
    .filter(({ completion }) => !sums.has(completion.value as number))
    .map((read) => wrongRead(read, sum, open.length));
  if (anomalies.length === 0) return { ...figures, valid: true };
  return { ...figures, valid: false, reason: phraseOf(anomalies), anomalies };
}

export const eventualCounter = (): ShippedChecker => ({
  name: 'counter',
  summary: 'the final reads equal the sum of the acknowledged adds',
  observationIn: counted('lastReads', 'final reads checked'),
  check: ({ history }) => judge(history),
});
