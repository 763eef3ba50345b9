/**
 * First candidates for a shrinker whose runs are costly: large cuts that the witness or the
 * schedule suggests.
 */

import type { History } from '#packages/core/history/operation';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import type { Evidence } from '../../../run/outcome.ts';
import type { ScriptedTest } from './shrink.ts';

/** Time for the response to the last operation of the witness. */
const afterwardsMs = 200;

/** Most failures show within this time of their cause. */
const nearMs = 3000;

/**
 * Tests that also fail if only the last seconds before the witness, or only its key, matter. The
 * smallest comes first.
 */
export function guesses(test: ScriptedTest, evidence: Evidence | undefined): ScriptedTest[] {
  if (evidence === undefined) return [];
  const { key } = evidence;
  // Final operations only reveal what happened during the workload.
  const endMs = Math.min(evidence.untilMs + afterwardsMs, test.time * 1000);
  const sooner = endMs < test.time * 1000 ? until(test, endMs) : test;
  const bases = endMs > 1.5 * nearMs ? [without(sooner, 0, endMs - nearMs), sooner] : [sooner];
  return bases
    .flatMap((base) => [...(key === undefined ? [] : [ofKey(base, key)]), base])
    .filter((one) => one.time < test.time || one.operations.length < test.operations.length);
}

/**
 * The test without the faults that had not taken effect when its failure showed. The random choices
 * of a fault depend on its index, so only the second candidate is sure to repeat the execution.
 * Both continue for `slackMs`, because with another seed the failure may show later.
 */
export function trimmed(
  test: ScriptedTest,
  history: History,
  shownMs: number,
  slackMs: number,
): ScriptedTest[] {
  const played = new Set(
    faultWindowsOf(history).flatMap(({ outcome, index, startNs, begunNs = startNs }) =>
      outcome.kind === 'skipped' || begunNs > shownMs * 1e6 ? [] : index,
    ),
  );
  const effective = test.schedule.filter((_, index) => played.has(index));
  const prefix = test.schedule.slice(0, 1 + test.schedule.findLastIndex((_, i) => played.has(i)));
  const endMs = Math.min(test.time * 1000, Math.ceil(shownMs + slackMs));
  const isEarly = shownMs < test.time * 1000 && test.finalChecks !== undefined;
  return (prefix.length > effective.length ? [effective, prefix] : [effective])
    .filter(({ length }) => length < test.schedule.length || endMs + slackMs < test.time * 1000)
    .map((schedule) => until({ ...test, schedule, ...(isEarly && { finalChecks: [] }) }, endMs));
}

/** Smaller values cost no less. */
const cheapValueBytes = 1024;

/** The test without padded values, and with values of an eighth of the size. */
export function withSmallerValues(test: ScriptedTest): ScriptedTest[] {
  const { valueSize, paddedShare: _, ...unpadded } = test.workloadOptions;
  // A custom workload may give these options another meaning.
  if (typeof valueSize !== 'number' || test.workloadFile !== undefined) return [];
  const smaller = { ...test.workloadOptions, valueSize: Math.ceil(valueSize / 8) };
  return [unpadded, ...(valueSize > cheapValueBytes ? [smaller] : [])].map((workloadOptions) => ({
    ...test,
    workloadOptions,
  }));
}

/** The part of a test before this time. */
const until = (test: ScriptedTest, ms: number): ScriptedTest => ({
  ...test,
  time: ms / 1000,
  schedule: test.schedule.filter(({ at }) => at < ms),
  operations: test.operations.filter(({ at }) => at < ms),
});

/** Cuts an interval out of a test. Faults that reach beyond it keep their other parts. */
export function without(test: ScriptedTest, fromMs: number, untilMs: number): ScriptedTest {
  const moved = (ms: number): number =>
    ms < fromMs ? ms : Math.max(fromMs, ms - untilMs + fromMs);
  const isOutside = ({ at }: { readonly at: number }): boolean => at < fromMs || at >= untilMs;
  const schedule = test.schedule
    .filter((entry) => isOutside(entry) || entry.at + entry.for > untilMs)
    .map((entry) => ({
      ...entry,
      at: moved(entry.at),
      for: moved(entry.at + entry.for) - moved(entry.at),
    }));
  const operations = test.operations.filter(isOutside).map((op) => ({ ...op, at: moved(op.at) }));
  return until({ ...test, schedule, operations }, Math.round(moved(test.time * 1000)));
}

export const ofKey = (test: ScriptedTest, key: string | number): ScriptedTest => ({
  ...test,
  operations: test.operations.filter((one) => one.key === key),
});
