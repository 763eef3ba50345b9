/**
 * A claim is something that a pass asserts: that a checker or an invariant held, or that the system
 * survived a kind of fault. Summaries, coverage, reports and exit codes derive from one list of
 * them.
 */

import { excused, excusesOf } from './excuse.ts';
import type { Counts, Miss, Observation } from './observation.ts';

/** A scenario, such as a snapshot, is what a hunt should reach. It is always optional. */
export const claimKinds = ['checker', 'invariant', 'liveness', 'fault', 'scenario'] as const;

export interface Claim {
  readonly kind: (typeof claimKinds)[number];
  readonly name: string;
  readonly observation: Observation;
  /** The tests that observed it or, if none did, the tests that missed it in this way. */
  readonly tests: number;
  /** Another test may well observe it, as when a fault was skipped because its target was down. */
  readonly mayBeChance?: true;
}

export type MissedClaim = Claim & { readonly observation: Miss };

export const isMissed = (claim: Claim): claim is MissedClaim => claim.observation.kind === 'missed';

export const isExcused = ({ observation }: Claim): boolean => excusesOf(observation).length > 0;

/** The same claim, whose excuses name the seed of its test. */
export function withSeed(claim: Claim, seed: number): Claim {
  if (!isExcused(claim)) return claim;
  const all = excusesOf(claim.observation).map((one) => ({ ...one, seeds: [seed] }));
  return { ...claim, observation: excused(all) };
}

/** The claims that make a single run inconclusive. */
export const gapsOfRun = (claims: readonly Claim[]): MissedClaim[] =>
  claims.filter(isMissed).filter(({ observation }) => observation.isOptional !== true);

/** Chance no longer explains a claim that this many tests missed, and none observed. */
const missesByChance = 3;

/** The claims that make a hunt inconclusive. */
export const gapsOfHunt = (claims: readonly Claim[]): MissedClaim[] =>
  gapsOfRun(claims).filter(({ mayBeChance, tests }) => !mayBeChance || tests >= missesByChance);

/** The same claim, whose miss no longer affects a verdict. */
export const asOptional = (claim: Claim): Claim =>
  claim.observation.kind === 'missed'
    ? { ...claim, observation: { ...claim.observation, isOptional: true } }
    : claim;

export function sumOfCounts(a: Counts = {}, b: Counts = {}): Record<string, number> {
  const sum = new Map(Object.entries(a));
  for (const [name, count] of Object.entries(b)) sum.set(name, (sum.get(name) ?? 0) + count);
  return Object.fromEntries(sum);
}

/**
 * A bypass or an excuse discredits all evidence. Evidence outweighs every other miss, and a miss
 * that tells of the set-up outweighs one by chance.
 */
function weightOf({ observation, mayBeChance }: Claim): number {
  if (observation.kind === 'observed') return 4;
  if (observation.excuses) return 5;
  return observation.isBypassed ? 6 : (mayBeChance ? 0 : 2) + (observation.isOptional ? 0 : 1);
}

/** Of two records of the same claim. Associative and commutative, so shards merge in any order. */
export function combined(a: Claim, b: Claim): Claim {
  if (weightOf(a) !== weightOf(b)) return weightOf(a) > weightOf(b) ? a : b;
  const tests = a.tests + b.tests;
  if (a.observation.kind === 'observed' && b.observation.kind === 'observed') {
    const counts = sumOfCounts(a.observation.counts, b.observation.counts);
    return { ...a, observation: { kind: 'observed', counts }, tests };
  }
  if (isExcused(a)) {
    const observation = excused([a, b].flatMap((one) => excusesOf(one.observation)));
    return { kind: a.kind, name: a.name, observation, tests };
  }
  return { ...(textOf(a) <= textOf(b) ? a : b), tests };
}

const textOf = ({ observation }: Claim): string =>
  observation.kind === 'missed' ? observation.cause + observation.remedy : '';

const keyOf = ({ kind, name }: Claim): string => `${claimKinds.indexOf(kind)} ${name}`;

/** One entry per claim, by kind and name. */
export const sumOfClaims = (claims: readonly Claim[]): Claim[] =>
  [...Map.groupBy(claims, keyOf)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, same]) => same.reduce(combined));
