/**
 * Generates the variations of a repro. Shrinking leaves a test that fails in one exact execution,
 * so any change to the code, or to Dissent, can make it pass while its bug is still there: another
 * node is elected, or a request arrives a moment too early. A replay therefore also runs similar
 * tests, with other seeds and timing.
 *
 * A stored calibration counts the failures of these variations, so a change to them weakens it.
 *
 * A script is a test's written list of operations. An amplified test repeats the repro's faults, so
 * that it fails more often. An episode is a test of stepped nodes, whose actions a random adversary
 * chooses. `stalls` and `sites` concern injected delays of goroutines.
 */

import { pickFields } from '#packages/core/fields';
import { fraction, independentStream, type Random, shuffle } from '#packages/core/random/random';
import type { TestSpec } from '../../../run/spec/spec.ts';
import type { Episode } from '../../../system-kind/episode.ts';
import { type Amplified, type Calibration, withParts } from '../repro/calibration.ts';
import { stallsAtSends, withAllStalls, withOtherSites } from './goroutines.ts';

/** A repeated test lasts at most this long, unless one round takes longer. */
export const repeatedMaxMs = 12_000;

/** Delays all faults and operations, and stretches their times by up to `stretchMax`. */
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

/**
 * Shuffles the clients of a script. A client is bound to a node, so this moves operations between
 * nodes.
 */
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
 * Replaces the script by generated operations. Shrinking removed those that the recorded execution
 * did not need, but another execution needs others.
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

type Reshape = (spec: TestSpec, random: Random) => TestSpec;

const shuffledScript: Reshape = (spec, random) =>
  withClientsShuffled(retimed(spec, random, 2), random);
const fullWorkload: Reshape = (spec, random) => withFullWorkload(retimed(spec, random, 4), random);
const repeatedFaults: Reshape = (spec, random) => repeated(fullWorkload(spec, random), random);

/**
 * A kind of variation. `reshape` and `keepsSites` apply if it is derived from the shrunk test, and
 * `largerLoad` if it is derived from a larger test: the unshrunk or an amplified one.
 */
interface VariationKind {
  readonly reshape: Reshape;
  /**
   * Whether goroutine delays stay at the recorded code sites, where the race may still be. A
   * calibrated repro ignores this and always moves them, because its measured rate must also hold
   * after an edit has moved the sites.
   */
  readonly keepsSites: boolean;
  /**
   * The operations of a larger test:
   *
   * - `own`: the larger test keeps its operations.
   * - `script`: the unshrunk test gets the shrunk test's script. An amplified test keeps its own.
   * - `full`: like `script`, but a test that then has a script gets generated operations instead,
   *   because a script alone may give too few responses for a pass.
   */
  readonly largerLoad: 'own' | 'script' | 'full';
}

/** The variations of a test with a schedule take these kinds in turn. */
const variationKinds: readonly VariationKind[] = [
  { reshape: shuffledScript, keepsSites: true, largerLoad: 'own' },
  { reshape: fullWorkload, keepsSites: false, largerLoad: 'script' },
  { reshape: repeatedFaults, keepsSites: true, largerLoad: 'own' },
  { reshape: shuffledScript, keepsSites: false, largerLoad: 'script' },
  { reshape: fullWorkload, keepsSites: true, largerLoad: 'own' },
  { reshape: repeatedFaults, keepsSites: false, largerLoad: 'full' },
];

/**
 * The variations are derived from these tests in turn, unless a calibration has chosen an amplified
 * one. The lengths of the two tables are coprime, so that each test meets each kind.
 */
const baseTests = ['shrunk', 'unshrunk', 'shrunk', 'shrunk', 'shrunk'] as const;

/** Returns the row of a table for the `number`th variation, from 1. */
const rowFor = <T>(table: readonly T[], number: number): T =>
  table.at((number - 1) % table.length) as T;

/** The parts of a repro from which its variations are derived. */
export interface Varied {
  readonly spec: TestSpec;
  readonly unshrunk?: Amplified | undefined;
  readonly calibration?: Pick<Calibration, 'amplified' | 'episodes'> | undefined;
}

/**
 * Returns the test with the faults that it had before shrinking, which are further chances to fail.
 * It restores only faults of the `relevant` kinds, because others lead to other bugs, and slow
 * links, since latency only widens races.
 */
export function withFormerFaults(
  spec: TestSpec,
  unshrunk: Amplified,
  relevant: readonly string[] = spec.schedule.map(({ fault }) => fault.kind),
): TestSpec {
  const kinds = new Set(['slow-link', ...relevant]);
  const schedule = unshrunk.schedule.filter(({ fault }) => kinds.has(fault.kind));
  const shrunkOptions = pickFields(spec, ['workloadOptions', 'finalChecks']);
  return withParts(spec, { ...unshrunk, schedule, ...shrunkOptions });
}

/**
 * Gives `test` the script of the shrunk test. Some failures need a nearly idle cluster, and the
 * script has few operations.
 */
export const withScriptOf = ({ operations, clients }: TestSpec, test: TestSpec): TestSpec =>
  operations ? { ...test, operations, clients } : test;

/**
 * Returns the larger test from which a variation is derived, or undefined if it is derived from the
 * shrunk test.
 */
function largerTest({ spec, unshrunk, calibration }: Varied, number: number): TestSpec | undefined {
  if (calibration?.amplified) return withParts(spec, calibration.amplified);
  if (unshrunk === undefined || rowFor(baseTests, number) === 'shrunk') return undefined;
  const unshrunkTest = withFormerFaults(spec, unshrunk);
  return rowFor(variationKinds, number).largerLoad === 'own'
    ? unshrunkTest
    : withScriptOf(spec, unshrunkTest);
}

/**
 * Returns the `number`th variation, from 1. It has the system, options, workload and kinds of fault
 * of the test, and is the same every time.
 */
export function variationOf(varied: Varied, number: number): TestSpec {
  const random = independentStream(number, 'variation');
  const { episode } = varied.spec;
  if (episode) return episodeVariation(varied, episode, random);
  const { reshape, keepsSites, largerLoad } = rowFor(variationKinds, number);
  const larger = largerTest(varied, number);
  // Drop `startSeed`, so that each variation starts its cluster differently. An edit changes the
  // start too, so a measured rate must not depend on one start.
  const { startSeed: _, ...base } = withAllStalls(larger ?? varied.spec);
  const reseeded = { ...base, seed: random.below(2 ** 31) };
  const moved = withOtherSites(reseeded, fraction(random));
  if (larger) {
    const test = retimed(moved, random, 1.25);
    return test.operations && largerLoad === 'full' ? withFullWorkload(test, random) : test;
  }
  return reshape(keepsSites && !varied.calibration ? reseeded : moved, random);
}

/**
 * How many episodes the search of a variation runs if the node is a JavaScript module. As in a
 * hunt, a costlier program gets fewer.
 */
const episodesPerVariation = 24;

/**
 * Returns a variation of an episode: a search in which the adversary has the rates and reactions
 * that led to the failure. A reaction injects a fault after a certain kind of step and not at a
 * time, so it reaches the same situation after an edit has changed all timing. The search also
 * replays the repro's actions on nodes with other random numbers.
 */
function episodeVariation(
  { spec: test, calibration }: Varied,
  { actions, ...episode }: Episode,
  random: Random,
): TestSpec {
  const [withDelays, position] = [withAllStalls(test), fraction(random)];
  const moved = stallsAtSends(test) ? withDelays : withOtherSites(withDelays, position);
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
