/**
 * Proposes the first candidates for a shrinker whose runs are costly: large cuts that the schedule
 * or the witness suggests. The witness is the set of operations that prove an anomaly.
 *
 * A `ScriptedTest` has a written list of operations, so that single ones can be removed.
 */

import type { FaultEvent } from '#nemesis/schedule/player';
import type { Schedule } from '#nemesis/schedule/schedule';
import type { History } from '#packages/core/history/operation';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { newCall } from '#packages/faulty-folder/model/calls';
import type { Evidence } from '../../../run/outcome.ts';
import type { ScriptedTest } from './shrink.ts';

/** The time that is left for the response to the last operation of the witness. */
const responseMs = 200;

/** Most failures show within this time of their cause, so a guess keeps only that much. */
const keptMs = 3000;

/**
 * Returns tests that are cut down to the last seconds before the witness, to the witness's key, or
 * to both. The smallest comes first.
 */
export function guesses(test: ScriptedTest, evidence: Evidence | undefined): ScriptedTest[] {
  if (evidence === undefined) return [];
  const { key } = evidence;
  // Final operations only reveal what happened during the workload.
  const endMs = Math.min(evidence.untilMs + responseMs, test.time * 1000);
  const sooner = endMs < test.time * 1000 ? until(test, endMs) : test;
  const bases = endMs > 1.5 * keptMs ? [without(sooner, 0, endMs - keptMs), sooner] : [sooner];
  return bases
    .flatMap((base) => [...(key === undefined ? [] : [ofKey(base, key)]), base])
    .filter((one) => one.time < test.time || one.operations.length < test.operations.length);
}

/**
 * Returns the schedule with the names of the new disk calls at which its faults began. Their
 * numbers would change with the removal of any earlier fault.
 */
function withNamedCalls(schedule: Schedule, history: History): Schedule {
  const calls = new Map(
    history.flatMap(({ process, value }) => {
      const { index, trigger } = Object(process === 'nemesis' && value) as FaultEvent['value'];
      return trigger?.after
        ? [[index, { after: trigger.after, before: trigger.text }] as const]
        : [];
    }),
  );
  return schedule.map((entry, index) => {
    const [{ count: _, ...on } = {}, call] = [entry.on, calls.get(index)];
    return call && on.before === newCall ? { ...entry, on: { ...on, ...call } } : entry;
  });
}

/**
 * Returns up to two tests without the faults that had not taken effect when the failure showed. The
 * first drops all of those. The second drops only the trailing ones, and is sure to repeat the
 * execution, because the random choices of a fault depend on its index. Both continue for
 * `slackMs`, because with another seed the failure may show later.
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
  const named = withNamedCalls(test.schedule, history);
  const effective = named.filter((_, index) => played.has(index));
  const prefix = named.slice(0, 1 + named.findLastIndex((_, i) => played.has(i)));
  const endMs = Math.min(test.time * 1000, Math.ceil(shownMs + slackMs));
  const isEarly = shownMs < test.time * 1000 && test.finalChecks !== undefined;
  return (prefix.length > effective.length ? [effective, prefix] : [effective])
    .filter(({ length }) => length < test.schedule.length || endMs + slackMs < test.time * 1000)
    .map((schedule) => until({ ...test, schedule, ...(isEarly && { finalChecks: [] }) }, endMs));
}

/** Values are not reduced below this size, since smaller ones cost no less. */
const cheapValueBytes = 1024;

/** Returns the test without padded values, and the test with values of an eighth of the size. */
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

/** Returns the test with only the operations on this key. */
export const ofKey = (test: ScriptedTest, key: string | number): ScriptedTest => ({
  ...test,
  operations: test.operations.filter((one) => one.key === key),
});
