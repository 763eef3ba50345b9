/**
 * The search that precedes a test of stepped nodes. It runs many episodes, which are short random
 * executions with cheap checks. An episode in which such a check fires is a suspect, and one
 * suspect then runs as the full test, which alone gives a verdict.
 *
 * `pursue` continues an episode from a lead: a violated protocol rule that has done no harm yet.
 */

import { mix, mixName } from '../../../sim/mix.ts';
import type { Action, Episode } from '../../../system-kind/episode.ts';
import type { Explorer, Found, Named, OnInputs } from '../../../system-kind/step-loop.ts';
import type { SteppedSystem } from '../system.ts';
import { fatalLine, leadOnly, type Result, stall, type Task } from './quick-episode.ts';
import { type Abilities, SearchRunner } from './search-runner.ts';
import { setupOf } from './setup-of.ts';

/**
 * The number of variants per new episode. A variant replays the actions of `search.like` with
 * another seed. For a shrunk episode, that costs about a tenth of a new episode.
 */
const variantsPerEpisode = 4;

/** An episode costs this many times as much if its nodes have timers. */
const timersCostFactor = 4;

/**
 * One in this many searches runs all of its episodes even after finding a suspect, because a common
 * failure might otherwise always hide a rarer one.
 */
const exhaustiveOneIn = 4;

/**
 * The size of the first batch. A program that is a command gets a larger one than a JavaScript
 * module, since it runs several episodes in each round trip.
 */
const firstBatch = { module: 1, command: 16 };

/**
 * Returns the share of the requested episodes that this program runs, so that a test costs about
 * the same with any program.
 */
function episodeShareOf({ program }: SteppedSystem, { hasClusters, hasTimers }: Abilities): number {
  const shareOfCommand = hasClusters ? 1 / 3 : 1 / 12;
  const share = 'module' in program ? 1 : shareOfCommand;
  return hasTimers ? share / timersCostFactor : share;
}

/**
 * Returns the tasks of a search: new episodes, interleaved with variants if it has `search.like`.
 */
function tasksOf(episode: Episode, affordableEpisodes: number, { hasTimers }: Abilities): Task[] {
  const { seed, profile, search, absent, suspicion } = episode;
  // With timers, another seed changes the random timeouts, and a variant soon diverges from the
  // stored actions. A search with `search.like` therefore runs more new episodes instead of more
  // variants.
  const factor = hasTimers && search?.like ? timersCostFactor : 1;
  const [count, perEpisode] = [factor * affordableEpisodes, variantsPerEpisode / factor];
  const seedOf = (i: number): number => mixName(seed, `episode/${i}`);
  const drawn = Array.from({ length: count }, (_, i): Task => {
    const episodeSeed = seedOf(i);
    const measuresVariety = profile !== undefined;
    // A given suspicion or profile means that a known failure is sought, which perhaps only the
    // protocol rules can detect.
    return {
      seed: episodeSeed,
      profile: profile ?? episodeSeed,
      measuresVariety,
      hasRules: (suspicion ?? profile) !== undefined || undefined,
    };
  });
  const { like: actions } = search ?? {};
  const variants = Array.from({ length: actions ? perEpisode * count : 0 }, (_, i): Task => {
    return {
      seed: seedOf(count + i),
      profile: profile ?? 0,
      actions,
      absent,
      hasRules: true,
      endsCalm: i % variantsPerEpisode === 0,
    };
  });
  return drawn.flatMap((task, i) => [
    task,
    ...variants.slice(i * perEpisode, (i + 1) * perEpisode),
  ]);
}

/**
 * Returns whether a suspicion is a safety violation, and so likely to fail a test. A test excuses
 * many stalls and fatal lines, and a lead does not fail it.
 */
const isSafetyViolation = (name: string): boolean =>
  name !== stall && name !== fatalLine && !name.startsWith(leadOnly);

/** Returns whether a suspect of this name ends the search. */
function endsSearch({ seed, suspicion }: Episode, name: string): boolean {
  if (suspicion !== undefined) return name === suspicion;
  return isSafetyViolation(name) && seed % exhaustiveOneIn !== 0;
}

/**
 * Runs the tasks in batches of doubling size, until `shouldStopAt` accepts the name of a suspect.
 */
async function runInBatches(
  runner: SearchRunner,
  tasks: readonly Task[],
  shouldStopAt: (name: string) => boolean,
  firstSize: number,
): Promise<Result[]> {
  const results: Result[] = [];
  for (let size = firstSize; results.length < tasks.length; size *= 2) {
    const names = results.flatMap(({ suspect }) => suspect?.name ?? []);
    if (names.some(shouldStopAt)) break;
    const batch = tasks
      .slice(results.length, results.length + size)
      .map((task) => (names.includes(stall) ? { ...task, endsCalm: false } : task));
    const ran = await runner.run(batch);
    results.push(...ran);
    if (ran.length < batch.length) break;
  }
  return results;
}

/**
 * Chooses the suspect that becomes the test: the shortest one of a randomly drawn suspicion.
 * Stalls, fatal lines and leads are drawn only if there is no safety violation.
 */
function chooseSuspect(results: readonly Result[], seed: number): Result['suspect'] {
  const suspects = results.flatMap(({ suspect }) => suspect ?? []);
  const names = [...new Set(suspects.map(({ name }) => name))];
  const unsafe = names.filter(isSafetyViolation);
  const likeliest = unsafe.length > 0 ? unsafe : names;
  const name = likeliest[mix(seed, 0) % likeliest.length];
  return suspects
    .filter((one) => one.name === name)
    .sort((a, b) => a.actions.length - b.actions.length)[0];
}

/**
 * A stall with more actions than this is shortened. A message storm fills an episode with actions,
 * and each of them costs a round trip whenever the test is repeated.
 */
const stallActionsMax = 1000;

/** Cuts a long stall to the first eighth of its actions, repeatedly, as long as it still stalls. */
async function shortenStall(
  runner: SearchRunner,
  suspect: Result['suspect'],
): Promise<Result['suspect']> {
  if (suspect?.name !== stall || suspect.actions.length <= stallActionsMax) return suspect;
  const actions = suspect.actions.slice(0, suspect.actions.length / 8);
  const [result] = await runner.run([{ ...suspect, actions, hasRules: false, endsCalm: true }]);
  return result?.suspect?.name === stall ? shortenStall(runner, result.suspect) : suspect;
}

function seedWithMostEffectKinds(
  tasks: readonly Task[],
  results: readonly Result[],
): number | undefined {
  // A tie goes to an episode without a suspicion, because that one can pass as a test.
  const varieties = results.map(({ variety, suspect }) => variety - (suspect ? 0.5 : 0));
  return tasks[varieties.indexOf(Math.max(1, ...varieties))]?.seed;
}

/** One in this many continuations ends with a fault-free phase, which doubles its cost. */
const faultFreeOneIn = 8;

/**
 * Returns continuations that branch off at the episode's lead. If the lead occurred only in the
 * test's final phase, they branch off at the end of the episode.
 */
async function continuationsOf(
  runner: SearchRunner,
  episode: Episode,
  count: number,
): Promise<Task[]> {
  const { seed, profile = seed, actions: all = [] } = episode;
  const replay = { seed, profile, actions: all, hasRules: true, endsCalm: false };
  const [{ lead } = { lead: undefined }] = await runner.run([replay]);
  const actions = all.slice(0, lead?.actions);
  return Array.from({ length: count }, (_, i) => ({
    seed,
    profile,
    actions,
    branch: { key: mixName(seed, `continuation/${i}`), culprit: lead?.culprit },
    endsCalm: i % faultFreeOneIn === faultFreeOneIn - 1,
  }));
}

const foundIn = ({ name, ...found }: NonNullable<Result['suspect']>): Found => ({
  ...found,
  suspicion: name,
});

function runnerOf(stepped: SteppedSystem, test: Named, onInputs?: OnInputs): SearchRunner {
  const { env, sim } = test.spec;
  return new SearchRunner(stepped, setupOf(stepped, test), env, sim?.continuesPast ?? [], onInputs);
}

export function explorerOf(stepped: SteppedSystem, onInputs?: OnInputs): Explorer {
  const firstSize = firstBatch['module' in stepped.program ? 'module' : 'command'];
  let searching: SearchRunner | undefined;
  return {
    activity: () => searching?.activity(),
    async search(test, episode) {
      using runner = runnerOf(stepped, test, onInputs);
      searching = runner;
      const wanted = episode.search?.episodes ?? 0;
      const abilities = await runner.abilities();
      const count = Math.ceil(wanted * episodeShareOf(stepped, abilities));
      const tasks = tasksOf(episode, count, abilities).slice(0, episode.search?.limit);
      const results = await runInBatches(
        runner,
        tasks,
        (name) => endsSearch(episode, name),
        firstSize,
      );
      const inputs = results.reduce((sum, one) => sum + one.inputs, 0);
      const matchingResults = results.filter(
        ({ suspect }) => suspect && suspect.name === episode.suspicion,
      );
      const onlyMatching = matchingResults.length > 0 || episode.search?.only;
      const suspect = await shortenStall(
        runner,
        chooseSuspect(onlyMatching ? matchingResults : results, episode.seed),
      );
      const explored = {
        episodes: results.length,
        inputs,
        suspects: Number(suspect !== undefined && !suspect.name.startsWith(leadOnly)),
      };
      if (suspect === undefined)
        return { explored, mostEffectKinds: seedWithMostEffectKinds(tasks, results) };
      return { explored, found: foundIn(suspect) };
    },
    async pursue(test, episode, wanted) {
      using runner = runnerOf(stepped, test, onInputs);
      const count = Math.ceil(
        wanted * Math.sqrt(episodeShareOf(stepped, await runner.abilities())),
      );
      const tasks = await continuationsOf(runner, episode, count);
      const results = await runInBatches(runner, tasks, isSafetyViolation, firstSize);
      const suspect = await shortenStall(runner, chooseSuspect(results, episode.seed));
      return { continuations: results.length, found: suspect && foundIn(suspect) };
    },
    quickRunner(test, { seed, profile = seed, absent }) {
      const runner = runnerOf(stepped, test, onInputs);
      return {
        async run(actions: readonly Action[], options) {
          const [result] = await runner.run([
            { seed, profile, actions, absent: absent ?? [], hasRules: true, ...options },
          ]);
          return result?.suspect;
        },
        [Symbol.dispose]: () => runner[Symbol.dispose](),
      };
    },
  };
}
