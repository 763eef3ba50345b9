/** Runs a test on real processes, and checks its run folder. */

import { rmSync } from 'node:fs';
import { redact } from '#packages/core/credentials';
import { HarnessFailure, Interrupted } from '#packages/core/errors';
import { withoutUndefined } from '#packages/core/fields';
import type { Results } from '#reports/run/results';
import { catchingUncaught } from '../../adapter/driver-errors.ts';
import type { CheckedFolder } from '../../run/analyze/analyze.ts';
import { readRecorded } from '../../run/folder/recorded.ts';
import type { Evidence, Outcome } from '../../run/outcome.ts';
import type { CheckedRunOptions, RunOptions } from '../../run/run-test.ts';
import { runUnbypassed } from '../../run/run-unbypassed.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import type { Sighting } from '../../run/triggers/observer.ts';
import { evidenceIn } from '../../run/witness.ts';
import { budgetClock } from '../budget-clock.ts';
import { type KnownFailure, withKnown } from './known/match.ts';
import type { RunTest } from './runner.ts';
import type { Candidates } from './shrink/shrink-failure.ts';

export interface RealOutcome extends Outcome {
  readonly results: Results;
  /** The run folder. */
  readonly folder: string;
}

export interface RealOptions
  extends Pick<RunOptions, 'store' | 'network' | 'ports' | 'words' | 'summary'> {
  /** URL of a running Toxiproxy, or which kind to start. */
  readonly toxiproxy: string;
  /** Whether to collect the disk calls and log lines at which later tests can crash a node. */
  readonly findsPoints?: boolean;
  /** The failures to mark as known in the verdict. */
  readonly knownFailures?: readonly KnownFailure[] | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Starts a cluster, runs the test and stops the cluster. Resolves with undefined, and leaves no run
 * folder, if it was interrupted before there was anything to check. Rejects with BadInput for a
 * test that cannot be run, and with HarnessFailure if the harness fails.
 */
export async function runReal(
  spec: TestSpec,
  options: RealOptions,
): Promise<RealOutcome | undefined> {
  const { store, toxiproxy, network, signal, ports, words, summary } = options;
  const { knownFailures, findsPoints } = options;
  budgetClock().onRun?.();
  if (signal?.aborted === true) return undefined;
  const folders: string[] = [];
  try {
    const sightings: Sighting[] = [];
    const onSightings = findsPoints
      ? (all: readonly Sighting[]) => void sightings.push(...all)
      : undefined;
    const running = withoutUndefined({
      onFolder: (folder: string) => void folders.push(folder),
      onSightings,
      store,
      toxiproxy,
      network,
      signal,
      ports,
      words,
      summary,
    });
    const checked = await runContained(spec, running);
    return { ...(await outcomeIn(checked, knownFailures)), sightings };
  } catch (error) {
    if (!(error instanceof Interrupted)) throw error;
    for (const folder of folders) discard({ folder });
    return undefined;
  }
}

/**
 * Runs a test so that an uncaught exception stops only the test and its cluster, and not the
 * process.
 */
async function runContained(
  spec: TestSpec,
  options: CheckedRunOptions,
): ReturnType<typeof runUnbypassed> {
  const failed = new AbortController();
  const signal = AbortSignal.any([failed.signal, ...(options.signal ? [options.signal] : [])]);
  let isOver = false;
  const handle = (error: unknown): boolean => {
    // Once the test is over, it can no longer report an error. The error then counts as handled
    // only if an earlier one has already failed the test.
    if (isOver) return failed.signal.aborted;
    const text = redact(String(Object(error).stack ?? error));
    failed.abort(new HarnessFailure(`uncaught exception: ${text}`, { cause: error }));
    return true;
  };
  return catchingUncaught(handle, () => runUnbypassed(spec, { ...options, signal })).finally(() => {
    isOver = true;
    failed.signal.throwIfAborted();
  });
}

/** Reads the outcome of a finished run. Rejects with BadInput if the folder is not a run folder. */
export async function outcomeIn(
  { folder, results, verdict: checked }: CheckedFolder,
  known?: readonly KnownFailure[],
): Promise<RealOutcome> {
  const recorded = await readRecorded(folder);
  const { history } = recorded;
  const verdict = await withKnown(checked, recorded, known);
  const evidence =
    evidenceIn(results, history, recorded.circumstances.originNs) ?? crashIn(results);
  const protocol = withoutUndefined({
    elections: results.leader.changes ?? undefined,
    invariants: results.checkers['invariants'],
  });
  const { claims = [] } = results;
  return { verdict, claims, results, history, folder, ...protocol, ...(evidence && { evidence }) };
}

/** Returns the time of a crash as evidence: that of its fatal log line or its exit. */
function crashIn({ failure, evidence }: Results): Evidence | undefined {
  const last = evidence?.steps.findLast(({ kind }) => kind === 'log' || kind === 'process');
  return failure?.by === 'crash' && last !== undefined ? { untilMs: last.timeMs } : undefined;
}

/** Deletes the folder of a run. */
export const discard = ({ folder }: Pick<RealOutcome, 'folder'>): void =>
  rmSync(folder, { recursive: true, force: true });

/**
 * Returns how the shrinker runs its candidates on real clusters. Real runs take seconds, so it
 * makes a single pass, and does not retry a candidate with other seeds.
 */
export const realCandidates = (
  run: RunTest<RealOutcome>,
  runsPerCandidate: number,
): Candidates<RealOutcome> => ({
  run,
  runsPerCandidate,
  passes: () => [{ seeds: 1, isCostly: true }],
  discard,
});
