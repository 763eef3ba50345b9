/**
 * The runs behind one test of stepped nodes: its search, the test itself, and a stall's repeats.
 */

import { modeOf } from '#packages/core/stepped-modes';
import type { Episode } from '../../system-kind/episode.ts';
import { traceVariable } from '../../system-kind/source-trace.ts';
import type { Explorer, Named } from '../../system-kind/step-loop.ts';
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

/** Undefined unless the program shares one ordinary process, and is not traced. */
export async function explorerFor(spec: TestSpec): Promise<Explorer | undefined> {
  if (modeOf(spec).host !== 'shared' || spec.env?.[traceVariable] !== undefined) return undefined;
  return programSimulatorOf(spec.system)?.loop?.explorer(spec);
}

/**
 * Without a search, the test's own episode must do all the work, and so gets the planned length. So
 * does that of a variation, which must show that it has reached the failure's preconditions.
 */
async function searched(spec: TestSpec, episode: Episode) {
  const explorer = await explorerFor(spec);
  const searching = {
    seed: spec.seed,
    virtualMs: undefined,
    workloadMs: 0,
    phase: 'search',
  } as const;
  using _watch = watchTest((realMs) => ({ ...searching, realMs, activity: explorer?.activity() }));
  const { explored, found, richest } = (await explorer?.search(named(spec), episode)) ?? {};
  const { search: _, absent: _absent, ...own } = episode;
  const time = explorer && richest === undefined ? spec.time : episode.ms / 1000;
  return {
    explored,
    spec: { ...spec, time, episode: { ...own, seed: richest ?? own.seed, ...found } },
  };
}

/** A debugger gets a single run, and so does the inference of a mapping. */
export async function runStepped(
  job: ProgramJob,
  run: (job: ProgramJob) => Promise<ProgramRun>,
): Promise<ProgramRun> {
  const { episode } = job.spec;
  using _ = watchTest();
  const { spec = job.spec, explored } =
    episode?.search && !job.isTrial ? await searched(job.spec, episode) : {};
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
