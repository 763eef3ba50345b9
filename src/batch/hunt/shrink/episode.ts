/**
 * Shrinks an episode by removing actions. Most candidates get only the explorer's quick checks,
 * which are many times cheaper than a full test. Only a candidate that also fails as a test
 * replaces the repro.
 *
 * An episode is a test of stepped nodes that is a list of actions, any subsequence of which is
 * legal. The explorer runs one without recording a history, and calls the check that it fails its
 * suspicion. With `endsCalm`, it then heals all faults and checks for progress.
 */

import { isDeepStrictEqual } from 'node:util';
import { explorerFor, named } from '../../../run/loop/run-stepped.ts';
import { electionTimeoutOf } from '../../../run/spec/election-timeout.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { type Action, digestOf } from '../../../system-kind/episode.ts';
import type { Run } from '../runner.ts';
import { inputWorkMs } from '../work.ts';
import { fewerActions } from './fewer-actions.ts';
import { neededLosses } from './needed-losses.ts';

/** Charges work to a budget. */
type Spend = ((workMs: number) => void) | undefined;

/** The budget of the quick checks. */
interface QuickBudget {
  readonly isOver: () => boolean;
  readonly spend: Spend;
}

export interface EpisodeShrinking {
  /** Returns the smallest failing run so far, which is the last one for which `fails` held. */
  readonly smallest: () => Run;
  readonly fails: (test: TestSpec) => Promise<boolean>;
  readonly isOver: () => boolean;
  /**
   * Whether the time for quick checks is over. It ends before `isOver`, because what they have
   * removed is lost unless a test confirms it.
   */
  readonly isQuickOver: () => boolean;
  /** Called with the work of the quick checks. */
  readonly spend?: Spend;
}

const chargingExplorer = (spec: TestSpec, spend: Spend) =>
  explorerFor(spec, (inputs) => spend?.(inputWorkMs * inputs));

/**
 * The most candidates to try: `quick` with quick checks, `calm` with quick checks that end in a
 * fault-free phase, and `tests` as full tests. `calm` is lower than `quick`, because a liveness
 * failure shows only after a long fault-free phase.
 */
const replaysMax = { quick: 1500, calm: 300, tests: 200 };

/** How many episodes `withOneKind` searches for each kind of fault. */
const episodesPerKind = 20;

/**
 * The limits of the search for a shorter episode, which runs only while the episode has at least
 * `actionsMin` actions. `episodes` is the number that an async node in Go runs in one batch.
 */
const shorterSearch = { searches: 3, episodes: 192, actionsMin: 300 };

const actionsOf = ({ spec }: Pick<Run, 'spec'>): readonly Action[] => spec.episode?.actions ?? [];

const withActions = ({ spec }: Pick<Run, 'spec'>, actions: readonly Action[]): TestSpec => ({
  ...spec,
  episode: spec.episode && { ...spec.episode, actions },
});

/** Returns an `isOver` that also holds once it has been called more than `most` times. */
function withCallLimit(most: number, isOver: () => boolean): () => boolean {
  let left = most;
  return () => --left < 0 || isOver();
}

/**
 * The result of quick shrinking: ever shorter lists of actions, all of which seem to fail in the
 * same way.
 */
interface Shrunk {
  /** The test, with the quick check that failed as its episode's `suspicion`. */
  readonly spec: TestSpec;
  readonly lists: readonly (readonly Action[])[];
}

/**
 * Shrinks an episode with quick checks alone. Resolves with undefined if it seems to pass, or if
 * the program has no explorer.
 */
async function shrinkQuickly(
  spec: TestSpec,
  { isOver, spend }: QuickBudget,
): Promise<Shrunk | undefined> {
  using runner =
    spec.episode && (await chargingExplorer(spec, spend))?.quickRunner(named(spec), spec.episode);
  const first = await runner?.run(actionsOf({ spec }), { endsCalm: true });
  if (runner === undefined || first === undefined) return undefined;
  // The first run has added the actions of its fault-free phase to the list. So candidates need
  // that phase only if the failure is a liveness failure in that phase.
  const endsCalm = (await runner.run(first.actions, { endsCalm: false })) === undefined;
  const lists = [first.actions];
  await fewerActions(first.actions, {
    timeoutMs: electionTimeoutOf(spec),
    isOver: withCallLimit(endsCalm ? replaysMax.calm : replaysMax.quick, isOver),
    async run(actions) {
      const result = await runner.run(actions, { endsCalm });
      if (result?.name !== first.name) return undefined;
      lists.push(result.actions);
      return result.actions;
    },
  });
  const episode = spec.episode && { ...spec.episode, suspicion: first.name };
  return { spec: { ...spec, episode }, lists };
}

/**
 * Searches for a shorter episode with the same failure. This is for tests with goroutine delays:
 * removing an action moves all later delays, so hardly any action can be removed.
 */
async function searchShorter(spec: TestSpec, { isOver, spend }: QuickBudget): Promise<TestSpec> {
  const explorer = spec.sim?.goroutines?.stalls ? await chargingExplorer(spec, spend) : undefined;
  if (spec.episode?.suspicion === undefined || explorer === undefined) return spec;
  const { actions: _actions, profile: _profile, ...settings } = spec.episode;
  const search = { episodes: shorterSearch.episodes, only: true } as const;
  let shortest = spec;
  for (let i = 1; i <= shorterSearch.searches; i += 1) {
    const { length } = actionsOf({ spec: shortest });
    if (length < shorterSearch.actionsMin || isOver()) break;
    const { found } = await explorer.search(named(spec), {
      ...settings,
      seed: settings.seed + i,
      search,
    });
    const other = { ...spec, episode: { ...settings, ...found } };
    if (found && actionsOf({ spec: other }).length < length) shortest = other;
  }
  return shortest;
}

const faultKindsOf = ({ lists }: Shrunk): string[] =>
  (lists.at(-1) ?? []).flatMap((action) => (action.do === 'inject' ? action.fault.kind : []));

/**
 * Searches for the same failure with a single kind of fault. Removing actions cannot show that a
 * fault is incidental, such as a crash that only decided whose election timer fired first.
 */
async function withOneKind(shrunk: Shrunk, budget: QuickBudget): Promise<Shrunk | undefined> {
  const { isOver, spend } = budget;
  const { spec } = shrunk;
  // Partitions are tried too, although shrinking has removed them: the failure may need the
  // messages that they lost.
  const losses = spec.episode?.faults.filter((kind) => kind === 'partition') ?? [];
  const kinds = new Set([...losses, ...faultKindsOf(shrunk)]);
  const explorer = await chargingExplorer(spec, spend);
  if (spec.episode === undefined || explorer === undefined || kinds.size < 2) return undefined;
  const { actions: _actions, profile: _profile, ...settings } = spec.episode;
  const operations = settings.faults.filter((kind) => ['membership', 'transfer'].includes(kind));
  for (const kind of kinds) {
    if (isOver()) return undefined;
    const episode = { ...settings, faults: [kind, ...operations] };
    const search = { episodes: episodesPerKind, only: true } as const;
    const { found } = await explorer.search(named({ ...spec, episode }), { ...episode, search });
    const other =
      found && (await shrinkQuickly({ ...spec, episode: { ...episode, ...found } }, budget));
    if (other && faultKindsOf(other).length <= faultKindsOf(shrunk).length) return other;
  }
  return undefined;
}

/**
 * Removes the faults that the quick checks have left, because their time ran out or they name the
 * failure differently. A report may blame any fault that remains, so each is tried in a full test.
 */
async function removeFaults({ smallest, fails }: EpisodeShrinking): Promise<void> {
  const faults = () => actionsOf(smallest()).filter((one) => one.do === 'inject');
  const failsWithout = (removed: readonly Action[]): Promise<boolean> =>
    fails(
      withActions(
        smallest(),
        actionsOf(smallest()).filter((one) => !removed.some(({ id }) => id === one.id)),
      ),
    );
  // The actions omit the deliveries that a partition blocked, so the execution stays the same
  // without it.
  const partitions = faults().filter(({ fault }) => fault.kind === 'partition');
  if (partitions.length > 1) await failsWithout(partitions);
  for (let before = Infinity; faults().length < before;) {
    before = faults().length;
    for (const fault of faults().toReversed()) await failsWithout([fault]);
  }
}

/**
 * Returns the test with the links whose losses its failure needs. It is unchanged if the quick
 * checks cannot tell, or if their time runs out.
 */
export async function withNeededLosses(
  spec: TestSpec,
  isOver: () => boolean,
  spend?: Spend,
): Promise<TestSpec> {
  const { episode } = spec;
  if (episode?.actions === undefined || episode.links === 'reliable' || isOver()) return spec;
  const { actions } = episode;
  const test = named(spec);
  using runner = (await chargingExplorer(spec, spend))?.quickRunner(test, episode);
  const early = await runner?.run(actions, { endsCalm: false });
  const endsCalm = early === undefined;
  const first = early ?? (await runner?.run(actions, { endsCalm }));
  if (runner === undefined || first === undefined) return spec;
  const links = await neededLosses(
    [...test.nodes, ...(test.spares ?? [])],
    async (lossless) => (await runner.run(actions, { endsCalm, lossless }))?.name === first.name,
    isOver,
  );
  const found = links && { digest: digestOf(episode), links };
  if (found === undefined || isDeepStrictEqual(found, episode.neededLosses)) return spec;
  return { ...spec, episode: { ...episode, neededLosses: found } };
}

/**
 * Shrinks with quick checks, confirms the result with a full test, and then removes further faults
 * and the final checks.
 */
export async function shrinkEpisode(shrinking: EpisodeShrinking): Promise<void> {
  const { smallest, fails, isOver, isQuickOver, spend } = shrinking;
  const quick = { isOver: isQuickOver, spend };
  const shrunk = await shrinkQuickly(await searchShorter(smallest().spec, quick), quick);
  const simpler = shrunk && (await withOneKind(shrunk, quick));
  const lists = shrunk?.lists ?? [];
  const isSimpler =
    simpler !== undefined && (await fails(withActions(simpler, simpler.lists.at(-1) ?? [])));
  // The final phase of a test differs from the explorer's fault-free phase, so the shortest list
  // may pass. Longer ones are then tried, at growing distances.
  let fromEnd = 1;
  while (
    !isSimpler &&
    fromEnd <= lists.length &&
    !(await fails(withActions(shrunk ?? smallest(), lists.at(-fromEnd) ?? [])))
  )
    fromEnd = fromEnd === 1 ? 2 : 3 * fromEnd;
  // If no short list was confirmed, remove actions with full tests instead.
  if (fromEnd > 2 || lists.length === 0) {
    await fewerActions(actionsOf(smallest()), {
      timeoutMs: electionTimeoutOf(smallest().spec),
      isOver: withCallLimit(replaysMax.tests, isOver),
      run: async (actions) =>
        (await fails(withActions(smallest(), actions))) ? actionsOf(smallest()) : undefined,
    });
  }
  await removeFaults(shrinking);
  const { finalChecks, ...plain } = smallest().spec;
  if (finalChecks?.length) await fails(plain);
}
