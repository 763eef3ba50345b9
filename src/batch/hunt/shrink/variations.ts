/**
 * Variations of a shrunk test. Shrinking leaves a test that fails in one exact execution, so any
 * change to the code, or to Dissent, can make it pass while its bug is still there: another node is
 * elected, or a request arrives a moment too early.
 */

import { pickFields } from '#packages/core/fields';
import { fraction, independentStream, type Random, shuffle } from '#packages/core/random/random';
import type { TestSpec } from '../../../run/spec/spec.ts';
import type { Episode } from '../../../system-kind/episode.ts';
import { algorithmOf } from '../../../systems/index.ts';
import { type Amplified, type Calibration, withParts } from '../repro/calibration.ts';
import { stallsAtSends, withAllStalls, withOtherSites } from './goroutines.ts';

/** A repeated test lasts at most this long, unless one round takes longer. */
export const repeatedMaxMs = 12_000;

/** Delays everything, and makes it up to `stretchMax` times slower. */
function retimed(spec: TestSpec, random: Random, stretchMax: number): TestSpec {
  const delayMs = random.below(2) * random.below(1000);
  const stretch = 1 + random.below(2) * fraction(random) * (stretchMax - 1);
  const later = (ms: number): number => Math.round(delayMs + ms * stretch);
  return {
    ...spec,
    time: later(spec.time * 1000) / 1000,
    schedule: spec.schedule.map((entry) => ({
      ...entry,
      at: later(entry.at),
      for: Math.round(entry.for * stretch),
    })),
    ...(spec.operations && {
      operations: spec.operations.map((op) => ({ ...op, at: later(op.at) })),
    }),
  };
}

/** A client is bound to a node, so this moves operations between nodes. */
function withClientsShuffled(spec: TestSpec, random: Random): TestSpec {
  if (spec.operations === undefined) return spec;
  const clients = Math.max(spec.clients, spec.nodes);
  const threads = shuffle(random, [...Array(clients).keys()]);
  const operations = spec.operations.map((op) => ({
    ...op,
    thread: threads[op.thread] ?? op.thread,
  }));
  return { ...spec, clients, operations };
}

/**
 * Shrinking removed the operations that the recorded execution did not need. Another execution
 * needs others.
 */
function withFullWorkload(test: TestSpec, random: Random): TestSpec {
  const { operations: _, ...spec } = test;
  return { ...spec, clients: Math.max(spec.clients, (1 + random.below(3)) * spec.nodes) };
}

/**
 * Runs the schedule several times with pauses, so that its faults meet the cluster in several
 * states.
 */
function repeated(spec: TestSpec, random: Random): TestSpec {
  const roundMs = Math.ceil(spec.time * 1000) + 500 + random.below(1000);
  return inRounds(spec, roundMs, Math.max(1, Math.floor(repeatedMaxMs / roundMs)));
}

/** Repeats the schedule. Every fault heals within its round. */
export function inRounds(spec: TestSpec, roundMs: number, rounds: number): TestSpec {
  const schedule = Array.from({ length: rounds }, (_, round) =>
    spec.schedule.map((entry) => ({
      ...entry,
      at: round * roundMs + entry.at,
      for: Math.max(1, Math.min(entry.for, roundMs - entry.at - 1)),
    })),
  ).flat();
  return { ...spec, time: (rounds * roundMs) / 1000, schedule };
}

export interface Varied {
  readonly spec: TestSpec;
  readonly unshrunk?: Amplified | undefined;
  readonly calibration?: Pick<Calibration, 'amplified' | 'episodes'> | undefined;
}

/**
 * The faults that shrinking removed are further chances to fail. Other kinds than the test's stay
 * out, because they lead to other bugs; latency only widens races.
 */
export function withFormerFaults(
  spec: TestSpec,
  unshrunk: Amplified,
  relevant: readonly string[] = spec.schedule.map(({ fault }) => fault.kind),
): TestSpec {
  const kinds = new Set(['slow-link', ...relevant]);
  const schedule = unshrunk.schedule.filter(({ fault }) => kinds.has(fault.kind));
  const costs = pickFields(spec, ['workloadOptions', 'finalChecks']);
  return withParts(spec, { ...unshrunk, schedule, ...costs });
}

/** Some failures need a nearly idle cluster, which the shrunk test's operations keep. */
export const withScriptOf = ({ operations, clients }: TestSpec, test: TestSpec): TestSpec =>
  operations ? { ...test, operations, clients } : test;

/** The larger test that this variation is of, if any. */
function largerTest({ spec, unshrunk, calibration }: Varied, number: number): TestSpec | undefined {
  if (calibration?.amplified) return withParts(spec, calibration.amplified);
  if (unshrunk === undefined || number % 5 !== 2) return undefined;
  const former = withFormerFaults(spec, unshrunk);
  return number % 2 === 0 ? withScriptOf(spec, former) : former;
}

/**
 * Releases up to 0.5.0 kept the seed in 40 variations. Their repros of built-in algorithms, whose
 * code users do not edit, must still replay with the same result.
 */
const keepsSeed = ({ spec, unshrunk, calibration }: Varied, number: number): boolean =>
  number <= 40 && !unshrunk && !calibration && algorithmOf(spec.system) !== undefined;

/**
 * The `number`th variation, from 1. It has the system, options, workload and kinds of fault of the
 * test, and is the same every time.
 */
export function variationOf(varied: Varied, number: number): TestSpec {
  const random = independentStream(number, 'variation');
  const { episode } = varied.spec;
  if (episode) return episodeVariation(varied, episode, random);
  if (keepsSeed(varied, number)) return reshaped(varied.spec, number, random);
  const larger = largerTest(varied, number);
  // An edit changes the start too, so a rate must not depend on one.
  const { startSeed: _, ...unshared } = withAllStalls(larger ?? varied.spec);
  const reseeded = { ...unshared, seed: random.below(2 ** 31) };
  const moved = withOtherSites(reseeded, fraction(random));
  if (larger) {
    const test = retimed(moved, random, 1.25);
    // A script alone may give too few responses for a pass.
    return test.operations && number % 6 === 0 ? withFullWorkload(test, random) : test;
  }
  // The recorded sites may still hold, but a measured rate must not rely on them.
  return reshaped(varied.calibration || number % 2 === 0 ? moved : reseeded, number, random);
}

/** For a module, as in a hunt. */
const episodesPerVariation = 24;

/**
 * A search in which the adversary has the rates and reactions that led to the failure. They refer
 * to the shapes of steps, so they reach the same situation after an edit has changed all timing.
 * The search also replays the repro's actions on nodes with other random numbers.
 */
function episodeVariation(
  { spec: test, calibration }: Varied,
  { actions, ...episode }: Episode,
  random: Random,
): TestSpec {
  const [stalling, position] = [withAllStalls(test), fraction(random)];
  const moved = stallsAtSends(test) ? stalling : withOtherSites(stalling, position);
  const { operations: _, ...spec } = moved;
  const seed = random.below(2 ** 31);
  const limit = calibration?.episodes;
  const search = { episodes: episodesPerVariation, like: actions, ...(limit && { limit }) };
  return {
    ...spec,
    seed,
    time: episode.ms / 1000,
    schedule: [],
    episode: { ...episode, seed, search },
  };
}

/** Returns a variation whose search ignores other failures, or undefined if it has no search. */
export function narrowed(variation: TestSpec): TestSpec | undefined {
  const { episode } = variation;
  if (episode?.search === undefined || episode.suspicion === undefined) return undefined;
  return { ...variation, episode: { ...episode, search: { ...episode.search, only: true } } };
}

function reshaped(spec: TestSpec, number: number, random: Random): TestSpec {
  if (number % 3 === 1) return withClientsShuffled(retimed(spec, random, 2), random);
  const full = withFullWorkload(retimed(spec, random, 4), random);
  return number % 3 === 2 ? full : repeated(full, random);
}
