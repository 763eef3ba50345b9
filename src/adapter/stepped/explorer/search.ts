/**
 * The search that precedes a test: many quick episodes, of which a suspect one becomes the test.
 */

import { mix, mixName } from '../../../sim/mix.ts';
import type { Action, Episode } from '../../../system-kind/episode.ts';
import type { Explorer, Named } from '../../../system-kind/step-loop.ts';
import type { SteppedSystem } from '../system.ts';
import { type Abilities, Host } from './host.ts';
import { fatalLine, type Result, stall, type Task } from './quick-episode.ts';
import { setupOf } from './setup-of.ts';

/** The protocol rules cost more than all the rest of an episode. */
const rulesOneIn = 3;

/** A variant of a shrunk episode costs about a tenth of a new one. */
const variantsPerEpisode = 4;

/**
 * The share of a search that a program can afford, so that a test costs about the same with any.
 */
function shareOf({ program }: SteppedSystem, { hasClusters, hasTimers }: Abilities): number {
  const share = 'module' in program ? 1 : hasClusters ? 1 / 3 : 1 / 12;
  return hasTimers ? share / 4 : share;
}

function tasksOf(
  { seed, profile, search, absent }: Episode,
  count: number,
  seeksOne: boolean,
): Task[] {
  const seedOf = (i: number): number => mixName(seed, `episode/${i}`);
  const drawn = Array.from({ length: count }, (_, i): Task => {
    const own = seedOf(i);
    const measuresVariety = profile !== undefined;
    // A variation or a shrinker looks for a known failure, which may need the rules.
    return {
      seed: own,
      profile: profile ?? own,
      measuresVariety,
      hasRules: seeksOne || profile !== undefined || (seed + i) % rulesOneIn === 0,
    };
  });
  const { like: actions } = search ?? {};
  const variants = Array.from(
    { length: actions ? variantsPerEpisode * count : 0 },
    (_, i): Task => {
      return {
        seed: seedOf(count + i),
        profile: profile ?? 0,
        actions,
        absent,
        hasRules: true,
        endsCalm: i % variantsPerEpisode === 0,
      };
    },
  );
  return [...drawn, ...variants];
}

/**
 * Each kind of suspicion is as likely to be chosen, so that a frequent failure hides no other. A
 * test excuses many stalls and fatal lines, so those come last.
 */
function chosenIn(results: readonly Result[], seed: number): Result['suspect'] {
  const suspects = results.flatMap(({ suspect }) => suspect ?? []);
  const names = [...new Set(suspects.map(({ name }) => name))];
  const unsafe = names.filter((name) => name !== stall && name !== fatalLine);
  const likeliest = unsafe.length > 0 ? unsafe : names;
  const name = likeliest[mix(seed, 0) % likeliest.length];
  return suspects
    .filter((one) => one.name === name)
    .sort((a, b) => a.actions.length - b.actions.length)[0];
}

function richestOf(tasks: readonly Task[], results: readonly Result[]): number | undefined {
  const most = Math.max(1, ...results.map(({ variety }) => variety));
  return tasks[results.findIndex(({ variety }) => variety === most)]?.seed;
}

function hostOf(stepped: SteppedSystem, test: Named): Host {
  const { env, sim } = test.spec;
  return new Host(stepped, setupOf(stepped, test), env, sim?.continuesPast ?? []);
}

export function explorerOf(stepped: SteppedSystem): Explorer {
  return {
    async search(test, episode, sought) {
      using host = hostOf(stepped, test);
      const wanted = episode.search?.episodes ?? 0;
      const count = Math.ceil(wanted * shareOf(stepped, await host.abilities()));
      const tasks = tasksOf(episode, count, sought !== undefined);
      const results = await host.run(tasks);
      const inputs = results.reduce((sum, one) => sum + one.inputs, 0);
      const suspect = chosenIn(
        results.filter(({ suspect }) => (sought ?? suspect?.name) === suspect?.name),
        episode.seed,
      );
      const explored = {
        episodes: results.length,
        inputs,
        suspects: Number(suspect !== undefined),
      };
      if (suspect === undefined) return { explored, richest: richestOf(tasks, results) };
      const { name: _, ...found } = suspect;
      return { explored, found };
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
