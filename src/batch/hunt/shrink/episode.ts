/**
 * Shrinks an episode by removing actions. The quick checks of the search judge most candidates,
 * because they are many times cheaper than a test. Only a test that fails replaces the repro.
 */

import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { explorerFor, named } from '../../../run/loop/run-stepped.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import type { Action } from '../../../system-kind/episode.ts';
import { electionTimeoutOf } from '../generate/space.ts';
import type { Run } from '../runner.ts';
import { fewerActions } from './fewer-actions.ts';

export interface EpisodeShrinking {
  /** The last run for which `fails` held. */
  readonly smallest: () => Run;
  readonly fails: (test: TestSpec) => Promise<boolean>;
  readonly isOver: () => boolean;
}

/** A stall is known only after a long calm phase. */
const replaysMax = { quick: 1500, calm: 300, tests: 200 };

const actionsOf = ({ spec }: Run): readonly Action[] => spec.episode?.actions ?? [];

const withActions = ({ spec }: Run, actions: readonly Action[]): TestSpec => ({
  ...spec,
  episode: spec.episode && { ...spec.episode, actions },
});

function limited(most: number, isOver: () => boolean): () => boolean {
  let left = most;
  return () => --left < 0 || isOver();
}

/** Resolves with ever smaller lists that seem to fail as the test does. Empty if that seems to pass. */
async function quickly({ smallest, isOver }: EpisodeShrinking): Promise<(readonly Action[])[]> {
  const { spec } = smallest();
  using runner = spec.episode && (await explorerFor(spec))?.quickRunner(named(spec), spec.episode);
  const first = await runner?.run(actionsOf(smallest()), { endsCalm: true });
  if (runner === undefined || first === undefined) return [];
  // The actions of a calm phase have become a part of the list, unless it stalled.
  const endsCalm = (await runner.run(first.actions, { endsCalm: false })) === undefined;
  const found = [first.actions];
  await fewerActions(first.actions, {
    timeoutMs: electionTimeoutOf(spec),
    isOver: limited(endsCalm ? replaysMax.calm : replaysMax.quick, isOver),
    async run(actions) {
      const result = await runner.run(actions, { endsCalm });
      if (result?.name !== first.name) return undefined;
      found.push(result.actions);
      return result.actions;
    },
  });
  return found;
}

/**
 * Removes the partitions that blocked no message. The others stay although the failure does not
 * need them, because they tell a reader why messages were lost.
 */
async function removeIdlePartitions({ smallest, fails }: EpisodeShrinking): Promise<void> {
  const run = smallest();
  const windows = faultWindowsOf(run.outcome.history).filter(({ kind }) => kind === 'partition');
  const idle = actionsOf(run)
    .filter((action) => action.do === 'inject' && action.fault.kind === 'partition')
    .filter((_, i) => windows[i]?.observation?.kind === 'missed');
  if (idle.length > 0) await fails(withActions(run, actionsOf(run).filter((one) => !idle.includes(one))));
}

export async function shrinkEpisode(shrinking: EpisodeShrinking): Promise<void> {
  const { smallest, fails, isOver } = shrinking;
  const found = await quickly(shrinking);
  // The final phase of a test differs from a calm phase, so the smallest list may pass.
  let back = 1;
  while (back <= found.length && !(await fails(withActions(smallest(), found.at(-back) ?? [])))) back *= 3;
  if (back > 1 || found.length === 0) {
    await fewerActions(actionsOf(smallest()), {
      timeoutMs: electionTimeoutOf(smallest().spec),
      isOver: limited(replaysMax.tests, isOver),
      run: async (actions) => ((await fails(withActions(smallest(), actions))) ? actionsOf(smallest()) : undefined),
    });
  }
  await removeIdlePartitions(shrinking);
  const { finalChecks, ...plain } = smallest().spec;
  if (finalChecks?.length) await fails(plain);
}
