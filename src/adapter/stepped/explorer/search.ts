/**
 * The search that precedes a test: many quick episodes, of which a suspect one becomes the test.
 */

import { mix, mixName } from '../../../sim/mix.ts';
import type { Action, Episode } from '../../../system-kind/episode.ts';
import type { Explorer, Found, Named } from '../../../system-kind/step-loop.ts';
import type { SteppedSystem } from '../system.ts';
import { type Abilities, Host } from './host.ts';
import { fatalLine, leadOnly, type Result, stall, type Task } from './quick-episode.ts';
import { setupOf } from './setup-of.ts';

/** A variant of a shrunk episode costs about a tenth of a new one. */
const variantsPerEpisode = 4;

/** The episodes of nodes with timers cost this many times as much. */
const timersCost = 4;

/**
 * One of this many searches continues past a suspect, which might otherwise always hide a rarer
 * one.
 */
const completeOneIn = 4;

/** A command runs the episodes of a batch side by side. */
const firstBatch = { module: 1, command: 16 };

/**
 * The share of a search that a program can afford, so that a test costs about the same with any.
 */
function shareOf({ program }: SteppedSystem, { hasClusters, hasTimers }: Abilities): number {
  const share = 'module' in program ? 1 : hasClusters ? 1 / 3 : 1 / 12;
  return hasTimers ? share / timersCost : share;
}

function tasksOf(episode: Episode, affordable: number, { hasTimers }: Abilities): Task[] {
  const { seed, profile, search, absent, suspicion } = episode;
  // Other random timeouts soon lead a variant astray, so a variation relies on new episodes.
  const factor = hasTimers && search?.like ? timersCost : 1;
  const [count, perEpisode] = [factor * affordable, variantsPerEpisode / factor];
  const seedOf = (i: number): number => mixName(seed, `episode/${i}`);
  const drawn = Array.from({ length: count }, (_, i): Task => {
    const own = seedOf(i);
    const measuresVariety = profile !== undefined;
    // A variation or a shrinker looks for a known failure, which may need the rules.
    return {
      seed: own,
      profile: profile ?? own,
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

/** A test excuses many stalls and fatal lines, and a lead does not fail it. */
const isUnsafe = (name: string): boolean =>
  name !== stall && name !== fatalLine && !name.startsWith(leadOnly);

/** Whether a suspect of this name makes the rest of the search unnecessary. */
function ends({ seed, suspicion }: Episode, name: string): boolean {
  if (suspicion !== undefined) return name === suspicion;
  return isUnsafe(name) && seed % completeOneIn !== 0;
}

/** Runs the tasks in growing batches, until the name of a suspect `isLast`. */
async function resultsOf(
  host: Host,
  tasks: readonly Task[],
  isLast: (name: string) => boolean,
  firstSize: number,
): Promise<Result[]> {
  const results: Result[] = [];
  for (let size = firstSize; results.length < tasks.length; size *= 2) {
    const names = results.flatMap(({ suspect }) => suspect?.name ?? []);
    if (names.some(isLast)) break;
    const batch = tasks
      .slice(results.length, results.length + size)
      .map((task) => (names.includes(stall) ? { ...task, endsCalm: false } : task));
    const ran = await host.run(batch);
    results.push(...ran);
    if (ran.length < batch.length) break;
  }
  return results;
}

/**
 * Each kind of suspicion is as likely to be chosen, but stalls, fatal lines and leads come last.
 */
function chosenIn(results: readonly Result[], seed: number): Result['suspect'] {
  const suspects = results.flatMap(({ suspect }) => suspect ?? []);
  const names = [...new Set(suspects.map(({ name }) => name))];
  const unsafe = names.filter(isUnsafe);
  const likeliest = unsafe.length > 0 ? unsafe : names;
  const name = likeliest[mix(seed, 0) % likeliest.length];
  return suspects
    .filter((one) => one.name === name)
    .sort((a, b) => a.actions.length - b.actions.length)[0];
}

/** A storm fills an episode with actions, each of which costs every repeat a round trip. */
const stallActionsMax = 1000;

/** Returns the stall with only its first actions, as long as those seem to stall too. */
async function shortened(host: Host, suspect: Result['suspect']): Promise<Result['suspect']> {
  if (suspect?.name !== stall || suspect.actions.length <= stallActionsMax) return suspect;
  const actions = suspect.actions.slice(0, suspect.actions.length / 8);
  const [result] = await host.run([{ ...suspect, actions, hasRules: false, endsCalm: true }]);
  return result?.suspect?.name === stall ? shortened(host, result.suspect) : suspect;
}

function richestOf(tasks: readonly Task[], results: readonly Result[]): number | undefined {
  // Among equals, one without another failure can pass.
  const varieties = results.map(({ variety, suspect }) => variety - (suspect ? 0.5 : 0));
  return tasks[varieties.indexOf(Math.max(1, ...varieties))]?.seed;
}

/** One in this many continuations ends with a calm phase, which costs as much as the rest. */
const calmOneIn = 8;

/**
 * Returns tasks that branch at the episode's lead, or at its end if its final phase had the lead.
 */
async function continuationsOf(host: Host, episode: Episode, count: number): Promise<Task[]> {
  const { seed, profile = seed, actions: all = [] } = episode;
  const replay = { seed, profile, actions: all, hasRules: true, endsCalm: false };
  const [{ lead } = { lead: undefined }] = await host.run([replay]);
  const actions = all.slice(0, lead?.actions);
  return Array.from({ length: count }, (_, i) => ({
    seed,
    profile,
    actions,
    branch: { key: mixName(seed, `continuation/${i}`), culprit: lead?.culprit },
    endsCalm: i % calmOneIn === calmOneIn - 1,
  }));
}

const foundIn = ({ name, ...found }: NonNullable<Result['suspect']>): Found => ({
  ...found,
  suspicion: name,
});

function hostOf(stepped: SteppedSystem, test: Named): Host {
  const { env, sim } = test.spec;
  return new Host(stepped, setupOf(stepped, test), env, sim?.continuesPast ?? []);
}

export function explorerOf(stepped: SteppedSystem): Explorer {
  const firstSize = firstBatch['module' in stepped.program ? 'module' : 'command'];
  let searching: Host | undefined;
  return {
    activity: () => searching?.activity(),
    async search(test, episode) {
      using host = hostOf(stepped, test);
      searching = host;
      const wanted = episode.search?.episodes ?? 0;
      const abilities = await host.abilities();
      const count = Math.ceil(wanted * shareOf(stepped, abilities));
      const tasks = tasksOf(episode, count, abilities).slice(0, episode.search?.limit);
      const results = await resultsOf(host, tasks, (name) => ends(episode, name), firstSize);
      const inputs = results.reduce((sum, one) => sum + one.inputs, 0);
      const alike = results.filter(({ suspect }) => suspect && suspect.name === episode.suspicion);
      const isNarrow = alike.length > 0 || episode.search?.only;
      const suspect = await shortened(host, chosenIn(isNarrow ? alike : results, episode.seed));
      const explored = {
        episodes: results.length,
        inputs,
        suspects: Number(suspect !== undefined && !suspect.name.startsWith(leadOnly)),
      };
      if (suspect === undefined) return { explored, richest: richestOf(tasks, results) };
      return { explored, found: foundIn(suspect) };
    },
    async pursue(test, episode, wanted) {
      using host = hostOf(stepped, test);
      const count = Math.ceil(wanted * Math.sqrt(shareOf(stepped, await host.abilities())));
      const tasks = await continuationsOf(host, episode, count);
      const results = await resultsOf(host, tasks, isUnsafe, firstSize);
      const suspect = await shortened(host, chosenIn(results, episode.seed));
      return { continuations: results.length, found: suspect && foundIn(suspect) };
    },
    quickRunner(test, { seed, profile = seed, absent }) {
      const host = hostOf(stepped, test);
      return {
        async run(actions: readonly Action[], { endsCalm }) {
          const [result] = await host.run([
            { seed, profile, actions, absent: absent ?? [], hasRules: true, endsCalm },
          ]);
          return result?.suspect;
        },
        [Symbol.dispose]: () => host[Symbol.dispose](),
      };
    },
  };
}
