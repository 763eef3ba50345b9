/**
 * Decides who is to blame for a breach of the node contract, such as a malformed effect: the
 * algorithm, or the glue that connects it to Dissent. A breach that occurs in the first steps of a
 * fault-free run is a mistake in the glue. Any other breach needs a fault or a rare order of
 * events, and is reported as a crash of the node.
 */

import { perCommand } from '#packages/core/command-scope';
import { GlueFailure, SeedFailure, Undecided } from '#packages/core/errors';
import { remarksIn } from '#packages/core/history/long';
import type { History } from '#packages/core/history/operation';
import { getOrCreate } from '#packages/core/maps';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { breachMark, ContractError } from '../../adapter/stepped/contract-error.ts';
import { systems } from '../../systems/index.ts';
import type { CheckedFolder } from '../analyze/analyze.ts';
import { readRecorded } from '../folder/recorded.ts';
import type { ProgramJob, ProgramRun } from '../programs/jobs.ts';
import type { TestSpec } from '../spec/spec.ts';
import { faultFreeTestOf } from './fault-free-test.ts';

/**
 * The size of the control, the fault-free run that is checked for a breach. It is long enough for
 * an election and for each kind of operation.
 */
const controlSize = { electionTimeouts: 3, operations: 40 };

/** Returns the first breach that a history records, with its time. */
function breachIn(
  history: History,
): { readonly problem: string; readonly time: number } | undefined {
  const exit = remarksIn(history).find(
    ({ f, error }) => f === 'node-exit' && error?.includes(breachMark),
  );
  const [, problem] = exit?.error?.split(breachMark) ?? [];
  return exit && problem !== undefined ? { problem, time: exit.time } : undefined;
}

function glueFailure({ system, systemFile = system }: TestSpec, problem: string): GlueFailure {
  const { message } = new ContractError(`broke the node contract without any fault: ${problem}`);
  return new GlueFailure(`${systemFile}: ${message}`);
}

function controlOf(failed: TestSpec): TestSpec {
  const { operations: _, ...faultFree } = faultFreeTestOf(failed);
  const timeoutMs = systems.get(faultFree.system)?.electionTimeoutMs(faultFree.systemOptions) ?? 0;
  const time = (controlSize.electionTimeouts * timeoutMs) / 1000;
  return { ...faultFree, time, rate: controlSize.operations / time };
}

/**
 * The breach that the control had, if any, for each cluster and workload. It is cached because
 * shrinking repeats a breach many times.
 */
const controlBreaches = perCommand(() => new Map<string, Promise<string | undefined>>());

/** Rejects with GlueFailure if the run has a breach, and a short fault-free run has one too. */
export async function refuseSimulatedMistake(
  { spec }: ProgramJob,
  { history }: ProgramRun,
  run: (job: ProgramJob) => Promise<ProgramRun>,
): Promise<void> {
  if (breachIn(history) === undefined) return;
  const key = JSON.stringify([spec.system, spec.systemOptions, spec.nodes, spec.workload]);
  const problem = await getOrCreate(controlBreaches(), key, () =>
    run({ spec: controlOf(spec), stopsAtCrash: true, shortStepsFromNs: 0 }).then(
      (faultFree) => breachIn(faultFree.history)?.problem,
      (error: unknown) => {
        if (error instanceof Undecided || error instanceof SeedFailure) return undefined;
        throw error;
      },
    ),
  );
  if (problem !== undefined) throw glueFailure(spec, problem);
}

/** Rejects with GlueFailure if a real node breached the contract before the test's first fault. */
export async function refuseRealMistake(
  spec: TestSpec,
  { folder, results }: CheckedFolder,
): Promise<void> {
  if (!results.reasons.some((reason) => reason.includes(breachMark))) return;
  const { history } = await readRecorded(folder);
  const breach = breachIn(history);
  if (breach && faultWindowsOf(history).every(({ startNs }) => startNs > breach.time))
    throw glueFailure(spec, breach.problem);
}
