/**
 * Amplifies a rare failure: builds tests that repeat the faults that preceded it. A race that a
 * fault seldom hits then gets many chances in one run.
 */

import type { Schedule } from '#nemesis/schedule/schedule';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import type { TestSpec } from '../../../run/spec/spec.ts';
import type { Run } from '../runner.ts';
import { inRounds } from './variations.ts';

/** A fault is recent if it ended at most this long before the failure. */
const recentMs = 3000;
/** How long the workload runs before each round of faults, so that the cluster recovers. */
const pauseMs = 1500;
const roundsMin = 2;

/**
 * Returns the faults that took effect before the failure, with their actual start times. A fault
 * that happened to hit only the leader gets the target `leader`.
 */
function precedingFaults({ spec, outcome }: Run, untilMs: number): Schedule {
  const windows = faultWindowsOf(outcome.history);
  return spec.schedule
    .flatMap((entry, index) => {
      const played = windows.findLast((window) => window.index === index);
      if (played === undefined) return [entry];
      const { resolved, leader, startNs, begunNs = startNs } = played;
      if (played.outcome.kind === 'skipped' || begunNs / 1e6 >= untilMs) return [];
      if (entry.on !== undefined) return [entry];
      const { withLeader: _, ...plain } = entry;
      const hitLeader = resolved.length === 1 && resolved[0] === leader;
      return [
        { ...(hitLeader ? { ...plain, target: 'leader' } : entry), at: Math.round(begunNs / 1e6) },
      ];
    })
    .filter(({ at }) => at < untilMs)
    .toSorted((a, b) => a.at - b.at);
}

/**
 * Returns a test that repeats these faults in rounds. Its operations are generated, because
 * repeating the script would repeat values that the checkers need to be unique.
 */
function repeating(test: TestSpec, faults: Schedule, totalMs: number): TestSpec {
  const { operations: _, ...spec } = test;
  const firstMs = faults[0]?.at ?? 0;
  const schedule = faults.map((entry) => ({ ...entry, at: pauseMs + entry.at - firstMs }));
  const endMs = Math.min(
    Math.max(...schedule.map((entry) => entry.at + entry.for)),
    pauseMs + test.time * 1000,
  );
  const roundMs = Math.ceil(endMs) + 1;
  const repeated = inRounds(
    { ...spec, schedule },
    roundMs,
    Math.max(roundsMin, Math.floor(totalMs / roundMs)),
  );
  return { ...repeated, time: repeated.time + pauseMs / 1000 };
}

/**
 * Returns up to three tests, which repeat the last fault, the recent faults, and all faults before
 * the failure.
 */
export function amplifications(failed: Run, totalMs = 30_000): TestSpec[] {
  const { spec, outcome } = failed;
  const untilMs = Math.min(outcome.evidence?.untilMs ?? Infinity, spec.time * 1000);
  const all = precedingFaults(failed, untilMs);
  const recent = all.filter((entry) => entry.at + entry.for > untilMs - recentMs);
  const distinct = new Map(
    [all.slice(-1), recent, all].map((faults) => [JSON.stringify(faults), faults]),
  );
  return [...distinct.values()]
    .filter(({ length }) => length > 0)
    .map((faults) => repeating(spec, faults, totalMs));
}
