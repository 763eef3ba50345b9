/**
 * First candidates for a shrinker whose runs are costly: large cuts that the witness or the
 * schedule suggests.
 */

import type { History } from '#packages/core/history/operation';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import type { Evidence } from '../runner.ts';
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
  const bases = endMs > 1.5 * nearMs ? [since(sooner, endMs - nearMs), sooner] : [sooner];
  return bases
    .flatMap((base) => [...(key === undefined ? [] : [ofKey(base, key)]), base])
    .filter((one) => one.time < test.time || one.operations.length < test.operations.length);
}

/**
 * The test reduced to each of its consecutive fault sequences, the last one first. Faults outside
 * any sequence stay.
 */
export function singleSequences(test: ScriptedTest): ScriptedTest[] {
  const labelled = test.schedule.filter(({ sequence }) => sequence !== undefined);
  const starts = labelled.filter(({ sequence }, i) => sequence !== labelled[i - 1]?.sequence);
  const [first, second] = starts;
  if (first === undefined || second === undefined) return [];
  return starts
    .map(({ at }, i) => {
      const schedule = test.schedule.filter((one) => one.sequence === undefined || one.at >= at);
      const endMs = starts[i + 1]?.at ?? test.time * 1000;
      return since(until({ ...test, schedule }, endMs), at - first.at);
    })
    .toReversed();
}

/** The test without what follows the end of its run, and without the faults that were skipped. */
export function trimmed(test: ScriptedTest, history: History, endMs: number): ScriptedTest[] {
  const played = new Set(
    faultWindowsOf(history).flatMap(({ outcome, index }) =>
      outcome.kind === 'skipped' ? [] : index,
    ),
  );
  const schedule = test.schedule.filter((_, index) => played.has(index));
  if (schedule.length === test.schedule.length) return [];
  return [
    until({ ...test, schedule }, Math.min(test.time * 1000, Math.max(100, Math.ceil(endMs) + 1))),
  ];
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

/** The part of a test from this time on, including the faults that are then in effect. */
const since = (test: ScriptedTest, ms: number): ScriptedTest => ({
  ...test,
  time: test.time - ms / 1000,
  schedule: test.schedule
    .filter((entry) => entry.at + entry.for > ms)
    .map((entry) => ({
      ...entry,
      at: Math.max(0, entry.at - ms),
      for: entry.for - Math.max(0, ms - entry.at),
    })),
  operations: test.operations
    .filter(({ at }) => at >= ms)
    .map((one) => ({ ...one, at: one.at - ms })),
});

const ofKey = (test: ScriptedTest, key: string | number): ScriptedTest => ({
  ...test,
  operations: test.operations.filter((one) => one.key === key),
});
