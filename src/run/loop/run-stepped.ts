/**
 * Performs the runs behind one test of stepped nodes: its search, the test itself, and the repeats
 * that confirm a stall or a mistake in the glue.
 *
 * The search runs many episodes, which are short executions with cheap checks, and one that seems
 * to fail becomes the test. A stall is a liveness failure, and the glue is the code that connects
 * the tested algorithm to Dissent.
 */

import { modeOf } from '#packages/core/stepped-modes';
import type { Episode } from '../../system-kind/episode.ts';
import { traceVariable } from '../../system-kind/source-trace.ts';
import type { Explorer, Named, OnInputs } from '../../system-kind/step-loop.ts';
import { programSimulatorOf } from '../../systems/index.ts';
import type { ProgramJob, ProgramRun } from '../programs/jobs.ts';
import { watchTest } from '../programs/slow-tests.ts';
import { nodesOf } from '../spec/build-spec.ts';
import { spareNames } from '../spec/spares.ts';
import type { TestSpec } from '../spec/spec.ts';
import { runConfirmingStalls } from './confirm-stall.ts';
import { refuseSimulatedMistake } from './glue-mistake.ts';

export const named = (spec: TestSpec): Named => ({
  spec,
  nodes: nodesOf(spec),
  spares: spareNames(spec),
});

/**
 * Returns the explorer for the test's search, or undefined if it cannot have one. A search requires
 * that all nodes share one ordinary process, and that the program is not traced.
 */
export async function explorerFor(
  spec: TestSpec,
  onInputs?: OnInputs,
): Promise<Explorer | undefined> {
  if (modeOf(spec).host !== 'shared' || spec.env?.[traceVariable] !== undefined) return undefined;
  return programSimulatorOf(spec.system)?.loop?.explorer(spec, onInputs);
}

/**
 * Runs the search, and returns the test with the episode that it chose. The episode gets its full
 * planned length in two cases: if no search is possible, since it is then the only episode, and in
 * a variation of a known failure, which must show that it has reached that failure's preconditions.
 */
async function runSearch(spec: TestSpec, episode: Episode) {
  const explorer = await explorerFor(spec);
  const searching = {
    seed: spec.seed,
    virtualMs: undefined,
    workloadMs: 0,
    phase: 'search',
  } as const;
  using _watch = watchTest((realMs) => ({ ...searching, realMs, activity: explorer?.activity() }));
  const { explored, found, mostEffectKinds } = (await explorer?.search(named(spec), episode)) ?? {};
  const { search: _, absent: _absent, ...baseEpisode } = episode;
  const time = explorer && mostEffectKinds === undefined ? spec.time : episode.ms / 1000;
  return {
    explored,
    spec: {
      ...spec,
      time,
      episode: { ...baseEpisode, seed: mostEffectKinds ?? baseEpisode.seed, ...found },
    },
  };
}

/**
 * Runs the job after its search, if it has one. A job for a debugger, or one that captures messages
 * to infer a mapping, is not repeated to confirm a stall. One that ends early is itself a repeat.
 */
export async function runStepped(
  job: ProgramJob,
  run: (job: ProgramJob) => Promise<ProgramRun>,
): Promise<ProgramRun> {
  const { episode } = job.spec;
  using _ = watchTest();
  if (job.endsAtNs !== undefined) return run(job);
  const { spec = job.spec, explored } =
    episode?.search && !job.isTrial ? await runSearch(job.spec, episode) : {};
  const ran = await (job.debug || job.captures
    ? run({ ...job, spec })
    : runConfirmingStalls({ ...job, spec, hasSearched: explored !== undefined }, run));
  if (!job.debug) await refuseSimulatedMistake(job, ran, run);
  if (explored === undefined) return ran;
  const { episodes = 0, inputs = 0 } = ran.explored ?? {};
  return {
    ...ran,
    explored: {
      ...explored,
      episodes: explored.episodes + episodes,
      inputs: explored.inputs + inputs,
    },
  };
}
