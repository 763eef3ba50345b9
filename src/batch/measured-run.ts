/** One checked run of a command that measures. Its run folder is kept only if it shows a violation: hundreds would fill the disk. */

import { rmSync } from 'node:fs';
import { exitCodes } from '#packages/core/errors';
import type { History } from '#packages/core/history/operation';
import type { Attempts } from '#packages/core/metrics/attempts';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { measuredAttempts } from '#packages/core/metrics/outage-threshold';
import type { Leadership } from '#packages/core/metrics/types';
import { shortPath } from '#packages/core/short-path';
import { plural } from '#reports/kit/text';
import { verdictOf } from '../run/analyze/verdict.ts';
import { evidenceOf, readRecorded, workloadEndNs } from '../run/folder/recorded.ts';
import { runInMemory } from '../run/run-in-memory.ts';
import { type RunOptions, runTest } from '../run/run-test.ts';
import type { TestSpec } from '../run/spec/spec.ts';

/** What the check of a run found. These fields are stored in `results.jsonl`. */
export interface RunCheck {
  /** The run folder, if it shows a violation. */
  readonly violation?: string | undefined;
  /** Why the history could not be checked, if so. */
  readonly unchecked?: string | undefined;
}

export interface MeasuredRun {
  readonly history: History;
  /** From the nodes' traces. Empty in simulation, where the nemesis learns the leader exactly when a fault fires. */
  readonly leaderships: readonly Leadership[];
  /** When nodes became leaders, in ns; empty if they do not report it. */
  readonly electedNs: readonly number[];
  readonly check: RunCheck;
}

/** The attempts of a run of this test, with its outage threshold. */
export const attemptsIn = (
  history: History,
  { outageThresholdMs }: Pick<TestSpec, 'outageThresholdMs'>,
): Attempts =>
  measuredAttempts({
    history,
    faults: faultWindowsOf(history),
    workloadEndNs: workloadEndNs(history),
    outageThresholdMs,
  });

export const measuredRun = (spec: TestSpec, options: RunOptions): Promise<MeasuredRun> =>
  ({ sim: inMemory, real: inFolder })[spec.world](spec, options);

async function inMemory(spec: TestSpec, options: RunOptions): Promise<MeasuredRun> {
  const { signal } = options;
  const electedNs: number[] = [];
  const observing = {
    ...(signal && { signal }),
    observe: ({ ev, timeNs }: { readonly ev: string; readonly timeNs: number }) => {
      if (ev === 'becomeLeader') electedNs.push(timeNs);
    },
  };
  // Unavailability is what is being measured, not a failure.
  const by = ['crash', 'invariant', 'checker'] as const;
  const { run, verdict } = await runInMemory(spec, { ...observing, by });
  const measured = { history: run.history, leaderships: [], electedNs: run.electedNs ?? electedNs };
  if (verdict.kind === 'undecided') return { ...measured, check: { unchecked: verdict.reason } };
  if (verdict.kind !== 'failed' || signal?.aborted === true) return { ...measured, check: {} };
  // A simulation is deterministic, so a second run leaves the folder and the report of this one.
  const { folder } = await runTest(spec, options);
  const check = { violation: shortPath(folder) };
  if (run.ended === 'exhausted') return { ...measured, check };
  // A broken invariant has cut the first run short.
  return { ...(await measuredIn(folder)), leaderships: [], check };
}

async function inFolder(spec: TestSpec, options: RunOptions): Promise<MeasuredRun> {
  const { folder, results } = await runTest(spec, options);
  const measured = await measuredIn(folder);
  if (results.exitCode === exitCodes.violation) {
    return { ...measured, check: { violation: shortPath(folder) } };
  }
  rmSync(folder, { recursive: true });
  const verdict = verdictOf(results.checkers, []);
  return { ...measured, check: verdict.kind === 'undecided' ? { unchecked: verdict.reason } : {} };
}

async function measuredIn(folder: string): Promise<Omit<MeasuredRun, 'check'>> {
  const recorded = await readRecorded(folder);
  const { leaderships } = await evidenceOf(recorded);
  const electedNs = leaderships.map(({ startMs }) => startMs * 1e6);
  return { history: recorded.history, leaderships, electedNs };
}

/** The lines of a report about the checks of these runs. */
export function checkWarnings(runs: readonly RunCheck[]): readonly string[] {
  const unchecked = runs.flatMap((run) => run.unchecked ?? []);
  return [
    ...runs.flatMap(({ violation }) =>
      violation === undefined ? [] : [`Consistency violation: see ${violation}.`],
    ),
    ...(unchecked.length === 0
      ? []
      : [`The check of ${plural(unchecked.length, 'run')} was inconclusive: ${unchecked[0]}`]),
  ];
}
