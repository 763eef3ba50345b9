/** What the history of a smoke test says about the adapter. */

import type { History } from '#packages/core/history/operation';
import { plain, plural, shorten } from '#reports/kit/text';
import type { Verdict } from '../analyze/verdict.ts';
import type { AdapterCheck } from './adapter-check.ts';

const errorsMax = 3;

/** The most frequent errors of clients, which show a wrong path, method or port. */
export function commonErrors(history: History): readonly string[] {
  const texts = history
    .filter(({ process, error }) => process !== 'nemesis' && error !== undefined)
    .map(({ f, error }) => `${f}: ${typeof error === 'string' ? error : JSON.stringify(error)}`);
  return [...Map.groupBy(texts, (text) => shorten(plain(text), 200))]
    .sort(([, a], [, b]) => b.length - a.length)
    .slice(0, errorsMax)
    .map(([text, { length }]) => `${text} (${plural(length, 'time')})`);
}

/** Returns a failed check if a checker found an anomaly. */
export function anomalyChecks(verdict: Verdict): readonly AdapterCheck[] {
  if (verdict.kind !== 'failed' || verdict.by !== 'checker') return [];
  const problem =
    'This is a bug if the nodes form one cluster, `refused` and `missing` match no other errors, and the system is meant to be linearizable; otherwise declare its `consistencyModel`.';
  const signature = plain(verdict.signature ?? verdict.name);
  return [{ name: `even this short test shows an anomaly (${signature})`, problem }];
}
