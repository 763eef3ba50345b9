/**
 * Confirms that a stall of stepped nodes is real. Each message waits for the next step, so a
 * request and its response may take longer than a correct node's short timeout or lease. A stalled
 * test therefore runs again, unchanged until the cluster has stalled and with short steps from then
 * on. A real stall persists.
 *
 * A stall is a liveness failure, and a step is one exchange of inputs and effects with the program,
 * at fixed intervals of virtual time.
 */

import { hash } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { perCommand } from '#packages/core/command-scope';
import { codeOf } from '#packages/core/error-code';
import { Undecided } from '#packages/core/errors';
import { roleEvents } from '../../system-kind/events/recorder.ts';
import { shortStepMs } from '../../system-kind/step-loop.ts';
import { systems } from '../../systems/index.ts';
import { checkRun } from '../analyze/check.ts';
import type { Finding } from '../analyze/findings.ts';
import { ruleFindings } from '../analyze/rule-findings.ts';
import { runFiles } from '../folder/run-files.ts';
import type { ProgramJob, ProgramRun } from '../programs/jobs.ts';
import { announceSlowTest } from '../programs/slow-tests.ts';
import { finishedRun } from '../run-in-memory.ts';
import { electsUnprompted, lacksLeader, withSentRoles } from './missing-leader.ts';
import { splitsVotes } from './split-votes.ts';

type RunJob = (job: ProgramJob) => Promise<ProgramRun>;

/**
 * Short steps begin this many election timeouts into a stall, or in its middle if that is sooner.
 */
const timeoutsBeforeShortSteps = 15;

const startOf = ({ duringNs }: Finding): number => duringNs?.[0] ?? 0;

/** Returns the liveness rules that the run has violated, the earliest violation first. */
const stallsIn = ({ spec }: ProgramJob, run: ProgramRun): Finding[] =>
  ruleFindings(finishedRun(spec, run))
    .filter(({ valid, rule }) => valid === false && rule !== undefined)
    .sort((a, b) => startOf(a) - startOf(b));

const isStorm = ({ rule }: Finding): boolean => rule === 'traffic-is-bounded';

/** Returns the time at which the repeat switches to short steps, on the clock of the history. */
function switchNsOf({ rule, duringNs: [fromNs, untilNs] = [0, 0] }: Finding, waitMs: number) {
  // This rule needs the switch at the stall's start, since any earlier election would count against
  // it.
  if (rule === 'calm-leader-stays') return fromNs;
  return Math.ceil(fromNs + Math.min((untilNs - fromNs) / 2, waitMs * 1e6));
}

/** Returns whether the run has a crash or a safety violation, which short steps must not excuse. */
async function isUnsafe({ spec }: ProgramJob, run: ProgramRun): Promise<boolean> {
  const options = { by: ['crash', 'invariant', 'checker'], isBrief: true } as const;
  return (await checkRun(finishedRun(spec, run), options)).verdict.kind === 'failed';
}

/**
 * Records that the run needed short steps from `fromNs` on, so that the report says why its stall
 * was excused.
 */
const withShortStepsNote = (run: ProgramRun, fromNs: number): ProgramRun => ({
  ...run,
  probes:
    run.probes.length === 0 ? [] : run.probes.toSpliced(1, 0, { kind: 'short-steps', fromNs }),
});

/** Runs a job whose files replace those of a stalled run, and deletes that run's thread dump. */
function runInstead(job: ProgramJob, run: RunJob): Promise<ProgramRun> {
  if (job.files) rmSync(join(job.files.folder, runFiles.threads), { force: true });
  return run(job);
}

/**
 * The executions whose stall has persisted with short steps. They are remembered because a hunt
 * repeats each new failure several times.
 */
const confirmedExecutions = perCommand(() => new Set<string>());

/**
 * Returns a key that identifies an execution. It omits the host, the environment and the trace
 * flag, so a replay that differs only in those has the same key, provided that its trace hash is
 * the same.
 */
function executionOf(job: ProgramJob, { shortened, traceHash }: ProgramRun): string {
  // The key uses the test with its recorded episode, because later repeats are given that test.
  const spec = shortened ?? job.spec;
  const sim = { ...spec.sim, stepLoop: undefined };
  return hash('sha256', JSON.stringify({ ...spec, env: undefined, trace: false, sim, traceHash }));
}

/**
 * Returns `first`, unless it has a stall that a repeat with short steps ends. It then returns that
 * repeat.
 */
async function confirmStall(job: ProgramJob, first: ProgramRun, run: RunJob): Promise<ProgramRun> {
  const { spec, files } = job;
  const timeoutMs = systems.get(spec.system)?.electionTimeoutMs(spec.systemOptions) ?? 0;
  const waitMs = timeoutsBeforeShortSteps * timeoutMs;
  // Most tests are too short for any time limit to expire, so their liveness rules need no check
  // here.
  if (first.endNs < Math.min(spec.recoveryTimeoutMs, waitMs) * 1e6) return first;
  if (confirmedExecutions().has(executionOf(job, first))) return first;
  const stalls = stallsIn(job, first);
  const [stall] = stalls;
  if (stall === undefined || (await isUnsafe(job, first))) return first;
  // The user is told, because the repeats take longer than everything that preceded them.
  if (job.announcesStall) announceSlowTest({ seed: spec.seed, stall: stall.reason });
  if (stalls.some(isStorm)) return first;
  if (stall.duringNs && splitsVotes(first.candidacies, stall.duringNs, timeoutMs)) return first;
  const fromNs = switchNsOf(stall, waitMs);
  const shortStepJob = { ...job, shortStepsFromNs: first.originNs + fromNs };
  const second = await run({ ...shortStepJob, files: undefined }).catch((error: unknown) => {
    // An undecided repeat confirms the stall: stalled nodes that keep sending may use up the work
    // budget.
    if (error instanceof Undecided) return first;
    throw error;
  });
  const persists = (one: Finding): boolean =>
    isStorm(one) || startOf(one) <= Math.max(fromNs, startOf(stall));
  if (stallsIn(job, second).some(persists)) {
    confirmedExecutions().add(executionOf(job, first));
    return first;
  }
  if (second.ended === 'aborted' && !(await isUnsafe(job, second))) return first;
  return withShortStepsNote(files ? await runInstead(shortStepJob, run) : second, fromNs);
}

/**
 * Runs a job, and repeats it with short steps if it has long ones and stalls. Returns the first
 * run, unless short steps end its stall.
 *
 * If the nodes report no roles, the job is repeated with roles that are inferred from their
 * messages, where a mapping allows that. Rejects with SeedFailure if there is still no leader, and
 * neither faults nor a failure explain that.
 */
export async function runConfirmingStalls(job: ProgramJob, run: RunJob): Promise<ProgramRun> {
  const { sim } = job.spec;
  const hasLongSteps = sim?.stepLoop !== undefined || (sim?.stepMs ?? 0) > shortStepMs;
  const withShortStart = async (): Promise<ProgramRun> =>
    withShortStepsNote(await runInstead({ ...job, shortStepsFromNs: 0 }, run), 0);
  const first = await run(job).catch((error: unknown) => {
    if (hasLongSteps && codeOf(error) === 'no-leader') return undefined;
    throw error;
  });
  if (first === undefined) return withShortStart();
  const withRoles = withSentRoles(job, first);
  if (withRoles && !(await isUnsafe(job, first)))
    return runInstead(withRoles, (one) => runConfirmingStalls(one, run));
  const result = hasLongSteps && !job.trustsStall ? await confirmStall(job, first, run) : first;
  if (!lacksLeader(job, result) || (await isUnsafe(job, result))) return result;
  const hasCampaigned = result.matches?.has(roleEvents.candidate);
  // Elections that never succeed are a failure of the algorithm, not a mistake in the glue.
  if (hasCampaigned && stallsIn(job, result).length > 0) return result;
  const electsWithoutRequest = await electsUnprompted(job, run);
  return electsWithoutRequest && hasLongSteps && !hasCampaigned ? withShortStart() : result;
}
