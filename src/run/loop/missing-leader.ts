/**
 * Rejects stepped nodes that never report a leader. A test may begin without a leader, because many
 * implementations of Paxos elect one only when a request arrives. So this mistake shows only after
 * the test.
 */

import { exitCodes, SeedFailure, Undecided } from '#packages/core/errors';
import { fieldOf } from '#packages/core/fields';
import { noLeader } from '../../adapter/stepped/world.ts';
import { roleEvents } from '../../system-kind/events/recorder.ts';
import { showsLeaders } from '../../system-kind/messages/mapping.ts';
import { hasOwnIo } from '../../systems/index.ts';
import type { CheckedFolder } from '../analyze/analyze.ts';
import type { ProgramJob, ProgramRun } from '../programs/jobs.ts';
import { isLeaderless } from '../spec/build-spec.ts';
import type { TestSpec } from '../spec/spec.ts';
import { offerIn } from '../triggers/offer.ts';
import { faultFreeTestOf } from './fault-free-test.ts';

function leaderError({ seed, system, systemFile = system }: TestSpec): SeedFailure {
  const cause = noLeader(systemFile, seed, 'in a whole test');
  return new SeedFailure(cause.message, { cause });
}

/** Whether the nodes should have a leader, but reported none in a complete run with requests. */
export const lacksLeader = ({ spec }: ProgramJob, run: ProgramRun): boolean =>
  run.matches?.has(roleEvents.leader) === false &&
  // The workload has run to its end.
  run.ended === 'exhausted' &&
  !isLeaderless(spec) &&
  run.history.some(({ process }) => process !== 'nemesis');

/**
 * Returns a copy of the job that infers roles from the nodes' messages, if the nodes reported no
 * role at all and the adapter's mapping of messages shows who leads. Otherwise returns undefined.
 */
export function withSentRoles(job: ProgramJob, run: ProgramRun): ProgramJob | undefined {
  const { spec } = job;
  const reportsRoles = Object.values(roleEvents).some((one) => run.matches?.has(one));
  if (reportsRoles || spec.inferred?.roles || !lacksLeader(job, run)) return undefined;
  if (!showsLeaders(offerIn({ ...spec, world: 'sim' })?.mapped ?? [])) return undefined;
  return { ...job, spec: { ...spec, inferred: { ...spec.inferred, roles: true } } };
}

/**
 * Repeats a test that `lacksLeader`, without faults and with short steps. Rejects with SeedFailure
 * if there is still no leader. Otherwise resolves with whether a leader was elected before the
 * first request.
 */
export async function electsUnprompted(
  job: ProgramJob,
  run: (job: ProgramJob) => Promise<ProgramRun>,
): Promise<boolean> {
  const spec = faultFreeTestOf(job.spec);
  const faultFree = await run({ spec, stopsAtCrash: true, shortStepsFromNs: 0 }).catch(
    (error: unknown) => {
      if (error instanceof Undecided) return undefined;
      throw error;
    },
  );
  if (faultFree === undefined) return false;
  if (!lacksLeader(job, faultFree)) return faultFree.electedNs.some((ns) => ns <= 0);
  throw leaderError(spec);
}

/**
 * Throws SeedFailure if real stepped nodes reported no leader in a test that is inconclusive, or
 * that stalled without a fault or a candidacy.
 */
export function requireRealLeader(
  spec: TestSpec,
  { checkers, exitCode }: CheckedFolder['results'],
): void {
  const counts = checkers['invariants']?.['eventCounts'];
  if (!counts || hasOwnIo(spec.system) || isLeaderless(spec) || fieldOf(counts, roleEvents.leader))
    return;
  const isExplained = spec.schedule.length > 0 || fieldOf(counts, roleEvents.candidate);
  if (exitCode === exitCodes.unknown || (exitCode === exitCodes.notRecovered && !isExplained))
    throw leaderError(spec);
}
