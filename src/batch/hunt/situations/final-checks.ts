/** The final checks of a hunt as claims: which it can have, and why not the others. */

import { type Claim, isMissed } from '#packages/core/claim';
import { type Miss, missed } from '#packages/core/observation';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { type FinalCheck, finalChecks } from '../../../system-kind/tolerance.ts';
import { obstacleTo } from '../generate/check-obstacles.ts';
import { upTo } from '../generate/deal.ts';
import type { Strategy } from '../generate/strategy.ts';
import type { HuntSubject } from '../subject.ts';

/** These tests have all cluster sizes. */
const sampledSeeds = 12;

/** Returns the checks that no test of the hunt can have, each with the reason. */
export function impossibleChecks(subject: HuntSubject, strategy: Strategy): Map<FinalCheck, Miss> {
  const kinds = subject.nemesis ?? strategy.defaultKinds(subject);
  const tests = upTo(sampledSeeds)
    .map((seed) => strategy.generate(subject, seed))
    .toSorted((a, b) => b.nodes - a.nodes);
  return new Map(
    finalChecks.flatMap((check) => {
      const [first, ...others] = tests.map((spec) => obstacleTo(check, spec, kinds));
      return first && others.every(Boolean) ? [[check, first]] : [];
    }),
  );
}

/** Returns a missed, optional claim for each of the `impossibleChecks`. */
export const impossibleCheckClaims = (subject: HuntSubject, strategy: Strategy): Claim[] =>
  [...impossibleChecks(subject, strategy)].map(([name, { cause, remedy }]) => ({
    kind: 'liveness',
    name,
    observation: missed({ cause, remedy, isOptional: true }),
    tests: 0,
  }));

/** Whether a test only says that it had no failover. Other tests have one, or the hunt says why. */
export const isLeftToOthers = (claim: Claim, { finalChecks: own = [] }: TestSpec): boolean =>
  claim.kind === 'liveness' &&
  claim.name === 'failover' &&
  isMissed(claim) &&
  !own.includes('failover');
