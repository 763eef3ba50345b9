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
import { fewerActions, withoutEmptyPartitions } from './fewer-actions.ts';

export interface EpisodeShrinking {
  /** The last run for which `fails` held. */
  readonly smallest: () => Run;
  readonly fails: (test: TestSpec) => Promise<boolean>;
  readonly isOver: () => boolean;
  /**
   * Holds earlier, because what the quick checks have removed is lost unless a test confirms it.
   */
  readonly isQuickOver: () => boolean;
}

/** A stall is known only after a long calm phase. */
const replaysMax = { quick: 1500, calm: 300, tests: 200 };

const episodesPerKind = 20;

/** Each of these searches is one batch of an async node in Go. */
const anew = { searches: 3, episodes: 192, actionsMin: 300 };

const actionsOf = ({ spec }: Pick<Run, 'spec'>): readonly Action[] => spec.episode?.actions ?? [];

const withActions = ({ spec }: Pick<Run, 'spec'>, actions: readonly Action[]): TestSpec => ({
  ...spec,
  episode: spec.episode && { ...spec.episode, actions },
});

function limited(most: number, isOver: () => boolean): () => boolean {
  let left = most;
  return () => --left < 0 || isOver();
}

/** Ever shorter lists of actions, all of which seem to fail in the same way. */
interface Shrunk {
  /** With their `suspicion`. */
  readonly spec: TestSpec;
  readonly lists: readonly (readonly Action[])[];
}

/** Undefined if the test seems to pass, or the program has no explorer. */
async function shrinkQuickly(spec: TestSpec, isOver: () => boolean): Promise<Shrunk | undefined> {
  using runner = spec.episode && (await explorerFor(spec))?.quickRunner(named(spec), spec.episode);
  const first = await runner?.run(actionsOf({ spec }), { endsCalm: true });
  if (runner === undefined || first === undefined) return undefined;
  // The actions of a calm phase have become a part of the list, unless it stalled.
  const endsCalm = (await runner.run(first.actions, { endsCalm: false })) === undefined;
  const lists = [first.actions];
  await fewerActions(first.actions, {
    timeoutMs: electionTimeoutOf(spec),
    isOver: limited(endsCalm ? replaysMax.calm : replaysMax.quick, isOver),
    async run(actions) {
      const result = await runner.run(actions, { endsCalm });
      if (result?.name !== first.name) return undefined;
      lists.push(result.actions);
      return result.actions;
    },
  });
  const shortest = withoutEmptyPartitions(lists.at(-1) ?? []);
  const episode = spec.episode && { ...spec.episode, suspicion: first.name };
  return { spec: { ...spec, episode }, lists: [...lists, shortest] };
}

/**
 * Searches for a shorter episode with the same failure. Where goroutines stall, removing an action
 * moves all later stalls, so hardly any can be removed.
 */
async function foundAnew(spec: TestSpec, isOver: () => boolean): Promise<TestSpec> {
  const explorer = spec.sim?.goroutines?.stalls ? await explorerFor(spec) : undefined;
  if (spec.episode?.suspicion === undefined || explorer === undefined) return spec;
  const { actions: _actions, profile: _profile, ...own } = spec.episode;
  const search = { episodes: anew.episodes, only: true } as const;
  let shortest = spec;
  for (let i = 1; i <= anew.searches; i += 1) {
    const { length } = actionsOf({ spec: shortest });
    if (length < anew.actionsMin || isOver()) break;
    const { found } = await explorer.search(named(spec), { ...own, seed: own.seed + i, search });
    const other = { ...spec, episode: { ...own, ...found } };
    if (found && actionsOf({ spec: other }).length < length) shortest = other;
  }
  return shortest;
}

const faultsOf = ({ lists }: Shrunk): string[] =>
  (lists.at(-1) ?? []).flatMap((action) => (action.do === 'inject' ? action.fault.kind : []));

/**
 * Searches for the same failure with a single kind of fault. Removing actions cannot show that a
 * fault is incidental, such as a crash that only decided whose election timer fired first.
 */
async function withOneKind(shrunk: Shrunk, isOver: () => boolean): Promise<Shrunk | undefined> {
  const { spec } = shrunk;
  const kinds = new Set(faultsOf(shrunk));
  const explorer = await explorerFor(spec);
  if (spec.episode === undefined || explorer === undefined || kinds.size < 2) return undefined;
  const { actions: _actions, profile: _profile, ...own } = spec.episode;
  const operations = own.faults.filter((kind) => ['membership', 'transfer'].includes(kind));
  for (const kind of kinds) {
    if (isOver()) return undefined;
    const episode = { ...own, faults: [kind, ...operations] };
    const search = { episodes: episodesPerKind, only: true } as const;
    const { found } = await explorer.search(named({ ...spec, episode }), { ...episode, search });
    const other =
      found && (await shrinkQuickly({ ...spec, episode: { ...episode, ...found } }, isOver));
    if (other && faultsOf(other).length <= faultsOf(shrunk).length) return other;
  }
  return undefined;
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
  if (idle.length > 0)
    await fails(
      withActions(
        run,
        actionsOf(run).filter((one) => !idle.includes(one)),
      ),
    );
}

export async function shrinkEpisode(shrinking: EpisodeShrinking): Promise<void> {
  const { smallest, fails, isOver, isQuickOver } = shrinking;
  const shrunk = await shrinkQuickly(await foundAnew(smallest().spec, isQuickOver), isQuickOver);
  const simpler = shrunk && (await withOneKind(shrunk, isQuickOver));
  const lists = shrunk?.lists ?? [];
  const isSimpler =
    simpler !== undefined && (await fails(withActions(simpler, simpler.lists.at(-1) ?? [])));
  // The final phase of a test differs from a calm phase, so the shortest list may pass.
  let back = 1;
  while (
    !isSimpler &&
    back <= lists.length &&
    !(await fails(withActions(shrunk ?? smallest(), lists.at(-back) ?? [])))
  )
    back = back === 1 ? 2 : 3 * back;
  if (back > 2 || lists.length === 0) {
    await fewerActions(actionsOf(smallest()), {
      timeoutMs: electionTimeoutOf(smallest().spec),
      isOver: limited(replaysMax.tests, isOver),
      run: async (actions) =>
        (await fails(withActions(smallest(), actions))) ? actionsOf(smallest()) : undefined,
    });
  }
  await removeIdlePartitions(shrinking);
  const { finalChecks, ...plain } = smallest().spec;
  if (finalChecks?.length) await fails(plain);
}
