/** What a pass of an unfinished system asserts, and which stage follows (docs/guide-raft.md). */

import { asOptional, type Claim, isMissed } from '#packages/core/claim';
import { type Miss, missed } from '#packages/core/observation';
import { nextStageClaim } from '#reports/hunt/untested';
import type { ImplementedStage } from '../../system-kind/implemented.ts';
import { rules } from './all.ts';

const nextStages: Readonly<Record<ImplementedStage, Miss>> = {
  elections: {
    cause: 'requests and restarts, because the adapter has `implemented: elections`',
    remedy: 'the next stage is `implemented: replication`',
  },
  replication: {
    cause: 'restarts, because the adapter has `implemented: replication`',
    remedy: 'the next stage is persistence, which is tested once you remove that line',
  },
};

/** The rules that need a log are part of the next stage, and so are not listed one by one. */
const needsLog = ({ name }: Claim): boolean =>
  rules.some((rule) => rule.name === name && rule.needs?.every((one) => one.endsWith(' indices')));

/** Without a log, one leader per term is the only invariant that a pass requires. */
function claimOfElections(claim: Claim): Claim | [] {
  if (claim.kind !== 'invariant') return isMissed(claim) && needsLog(claim) ? [] : claim;
  return claim.name === 'election-safety' ? claim : asOptional(claim);
}

/** Returns the claims of a run whose system has implemented this stage, or else everything. */
export function claimsOfStage(claims: Claim[], stage: ImplementedStage | undefined): Claim[] {
  if (stage === undefined) return claims;
  const observation = missed({ ...nextStages[stage], isOptional: true });
  return [
    ...(stage === 'elections' ? claims.flatMap(claimOfElections) : claims),
    { kind: 'scenario', name: nextStageClaim, observation, tests: 1 },
  ];
}
