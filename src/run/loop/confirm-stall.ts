/**
 * Confirms the stalls of stepped nodes. A message waits for the next step, so a round trip may
 * outlast a short timeout or lease of a correct node. The test therefore runs again, unchanged
 * until the cluster has stalled and with short steps from then on. A real stall persists.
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
const stalledTimeouts = 15;

const startOf = ({ duringNs }: Finding): number => duringNs?.[0] ?? 0;

/** The earliest first. */
const stallsIn = ({ spec }: ProgramJob, run: ProgramRun): Finding[] =>
  ruleFindings(finishedRun(spec, run))
    .filter(({ valid, rule }) => valid === false && rule !== undefined)
    .sort((a, b) => startOf(a) - startOf(b));

const isStorm = ({ rule }: Finding): boolean => rule === 'traffic-is-bounded';

/** On the clock of the history. */
function switchNsOf({ rule, duringNs: [fromNs, untilNs] = [0, 0] }: Finding, waitMs: number) {
  // The elections before the switch would count against that rule.
  if (rule === 'calm-leader-stays') return fromNs;
  return Math.ceil(fromNs + Math.min((untilNs - fromNs) / 2, waitMs * 1e6));
}

async function isUnsafe({ spec }: ProgramJob, run: ProgramRun): Promise<boolean> {
  const options = { by: ['crash', 'invariant', 'checker'], isBrief: true } as const;
  return (await checkRun(finishedRun(spec, run), options)).verdict.kind === 'failed';
}

const withExcuse = (run: ProgramRun, fromNs: number): ProgramRun => ({
  ...run,
  probes:
    run.probes.length === 0 ? [] : run.probes.toSpliced(1, 0, { kind: 'short-steps', fromNs }),
});

/** Runs a job whose files replace those of a stalled run. */
function runInstead(job: ProgramJob, run: RunJob): Promise<ProgramRun> {
  if (job.files) rmSync(join(job.files.folder, runFiles.threads), { force: true });
  return run(job);
}

/** The executions whose stall has persisted. A hunt repeats each new failure several times. */
const persisted = perCommand(() => new Set<string>());

/**
 * By system, seed and rule: the recovery timeout with which a stall has persisted. A test that
 * repeats that stall with a shorter one is a shrinker's candidate, and only its result is
 * confirmed.
 */
const persistedLimits = perCommand(() => new Map<string, number>());

/**
 * The same for every host, and for the environment of a traced replay, as long as they
 * do not change the run.
 */
function executionOf(job: ProgramJob, { shortened, traceHash }: ProgramRun): string {
  // The repeats of an episode get the test as it ran.
  const spec = shortened ?? job.spec;
  const sim = { ...spec.sim, stepLoop: undefined };
  return hash('sha256', JSON.stringify({ ...spec, env: undefined, trace: false, sim, traceHash }));
}

async function confirmed(job: ProgramJob, first: ProgramRun, run: RunJob): Promise<ProgramRun> {
  const { spec, files } = job;
  const timeoutMs = systems.get(spec.system)?.electionTimeoutMs(spec.systemOptions) ?? 0;
  const waitMs = stalledTimeouts * timeoutMs;
  // Most tests are too short for any limit to expire, which spares them the rules.
  if (first.endNs < Math.min(spec.recoveryTimeoutMs, waitMs) * 1e6) return first;
  if (persisted().has(executionOf(job, first))) return first;
  const stalls = stallsIn(job, first);
  const [stall] = stalls;
  if (stall === undefined || (await isUnsafe(job, first))) return first;
  // The repeats take longer than all that has preceded them.
  if (job.announcesStall) announceSlowTest({ seed: spec.seed, stall: stall.reason });
  const key = `${spec.system} ${spec.seed} ${stall.rule}`;
  const isRepeat = spec.recoveryTimeoutMs < (persistedLimits().get(key) ?? 0);
  if (isRepeat || stalls.some(isStorm)) return first;
  if (stall.duringNs && splitsVotes(first.candidacies, stall.duringNs, timeoutMs)) return first;
  const fromNs = switchNsOf(stall, waitMs);
  const short = { ...job, shortStepsFromNs: first.originNs + fromNs };
  const second = await run({ ...short, files: undefined }).catch((error: unknown) => {
    // Stalled nodes that keep sending may use up the work budget.
    if (error instanceof Undecided) return first;
    throw error;
  });
  const persists = (one: Finding): boolean =>
    isStorm(one) || startOf(one) <= Math.max(fromNs, startOf(stall));
  if (stallsIn(job, second).some(persists)) {
    persisted().add(executionOf(job, first));
    persistedLimits().set(key, spec.recoveryTimeoutMs);
    return first;
  }
  if (second.ended === 'aborted' && !(await isUnsafe(job, second))) return first;
  return withExcuse(files ? await runInstead(short, run) : second, fromNs);
}

/**
 * Runs a job. If it has long steps and stalls, repeats it with short ones. Returns the first run,
 * unless short steps end its stall. Rejects with SeedFailure if no node reports a leader, and
 * neither faults nor a failure explain that, and no mapping of their messages tells who leads.
 */
export async function runConfirmingStalls(job: ProgramJob, run: RunJob): Promise<ProgramRun> {
  const { sim } = job.spec;
  const hasLongSteps = sim?.stepLoop !== undefined || (sim?.stepMs ?? 0) > shortStepMs;
  const withShortStart = async (): Promise<ProgramRun> =>
    withExcuse(await runInstead({ ...job, shortStepsFromNs: 0 }, run), 0);
  const first = await run(job).catch((error: unknown) => {
    if (hasLongSteps && codeOf(error) === 'no-leader') return undefined;
    throw error;
  });
  if (first === undefined) return withShortStart();
  const withRoles = withSentRoles(job, first);
  if (withRoles && !(await isUnsafe(job, first)))
    return runInstead(withRoles, (one) => runConfirmingStalls(one, run));
  const result = hasLongSteps ? await confirmed(job, first, run) : first;
  if (!lacksLeader(job, result) || (await isUnsafe(job, result))) return result;
  const hasCampaigned = result.matches?.has(roleEvents.candidate);
  // Elections that never succeed are a failure of the algorithm.
  if (hasCampaigned && stallsIn(job, result).length > 0) return result;
  const needsNoRequest = await electsUnprompted(job, run);
  return needsNoRequest && hasLongSteps && !hasCampaigned ? withShortStart() : result;
}
