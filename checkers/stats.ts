/** Counts the outcomes of operations. A run in which nothing succeeded proves nothing. */

import type { History } from '#packages/core/history/operation';
import { type Pair, pairs } from '#packages/core/history/pairs';
import { isUnsupportedCas } from '#packages/core/history/refusal';
import { getOrCreate } from '#packages/core/maps';
import type { CheckResult, ShippedChecker } from './checker.ts';
import { successes } from './observe.ts';

/** Outcomes of client operations. */
export interface Counts {
  readonly ok: number;
  readonly fail: number;
  /** Indeterminate operations, including those still pending at the end of the history. */
  readonly info: number;
}

export interface Stats extends CheckResult {
  readonly counts: Counts;
  /** By function, in order of first appearance. */
  readonly byFunction: Readonly<Record<string, Counts>>;
  /** How many of `counts.info` were never completed. */
  readonly unfinished: number;
}

/**
 * Counts outcomes, overall and by function. It is unknown if there are no operations or some
 * function never succeeded.
 */
export const stats = (): ShippedChecker => ({
  name: 'stats',
  summary: 'every kind of operation succeeded at least once',
  judges: 'run',
  observationIn: successes('successful operations'),
  check: ({ history }) => summarize(history),
});

/**
 * The counts of a history with the verdict of `stats`. Throws BadInput for a history that cannot be
 * paired.
 */
export function summarize(history: History): Stats {
  const all = pairs(history);
  const byFunction = new Map<string, { ok: number; fail: number; info: number }>();
  for (const pair of all) {
    const { f } = pair.invoke;
    const counts = getOrCreate(byFunction, f, () => ({ ok: 0, fail: 0, info: 0 }));
    counts[outcomeOf(pair)] += 1;
  }
  const total = (outcome: keyof Counts) =>
    byFunction.values().reduce((sum, counts) => sum + counts[outcome], 0);
  const counted = Object.fromEntries(byFunction);
  const reason = whyInconclusive(counted, history);
  return {
    valid: reason === undefined ? true : 'unknown',
    ...(reason === undefined ? undefined : { reason }),
    counts: { ok: total('ok'), fail: total('fail'), info: total('info') },
    byFunction: counted,
    unfinished: all.filter((pair) => pair.completion === undefined).length,
  };
}

/** A pending invocation counts as `info`. */
function outcomeOf({ completion }: Pair): keyof Counts {
  return completion === undefined || completion.type === 'invoke' ? 'info' : completion.type;
}

/** A fault or a busy host may hit all of fewer attempts than this. */
const fewestAttempts = 10;

export interface BarrenFunction extends Counts {
  readonly f: string;
  /** Whether it had so few attempts that all may have failed by chance. */
  readonly isRare: boolean;
}

/** The functions that must succeed for a conclusive run, and never did. */
export function barrenFunctions(
  byFunction: Stats['byFunction'],
  history: History,
): BarrenFunction[] {
  // Deletes are a small share of the writes.
  const isOptional = ({ f, isRare }: BarrenFunction): boolean =>
    'write' in byFunction &&
    (f === 'delete' ? isRare : f === 'cas' && history.some(isUnsupportedCas));
  return Object.entries(byFunction)
    .map(([f, counts]) => ({ ...counts, f, isRare: counts.fail + counts.info < fewestAttempts }))
    .filter((one) => one.ok === 0 && !isOptional(one));
}

function whyInconclusive(byFunction: Stats['byFunction'], history: History): string | undefined {
  if (Object.keys(byFunction).length === 0)
    return 'too few successful operations: the history is empty';
  const each = barrenFunctions(byFunction, history).map(
    ({ f, fail, info }) => `${f} (${fail} failed, ${info} indeterminate)`,
  );
  if (each.length === 0) return undefined;
  return `too few successful operations: no success of ${each.join(', ')}`;
}
