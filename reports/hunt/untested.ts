/** What a hunt has not tested and how to reach it, the likeliest places of a bug first. */

import { isGoal } from '#packages/core/assertion-points';
import { isExcused, isMissed, type MissedClaim } from '#packages/core/claim';
import { moreTests, notApplicable } from '#packages/core/observation';
import { claimTitle, evidenceText } from '../kit/claim-text.ts';
import { dimensionsOf, situationsTitle } from './coverage.ts';
import { invariantTexts } from './depth.ts';
import { listed } from './listed.ts';
import type { HuntSummary } from './types.ts';

/** What needs a change of the adapter precedes what a longer hunt reaches by itself. */
const order = [
  'stage',
  'assertion',
  'basic fault',
  'unchecked invariant',
  'situation',
  'invariant',
  'longer hunt',
  'liveness',
  'checker',
  'fault',
  'dimension',
  'other fault',
  'inapplicable',
] as const;

interface Gap {
  readonly rank: (typeof order)[number];
  readonly what: string;
  readonly how: string;
}

/** The claim that names what an unfinished system has yet to implement. */
export const nextStageClaim = 'next-stage';

const basicFaults = ['partition', 'kill', 'power-loss'];

function gapOf(claim: MissedClaim): Gap {
  const { kind, observation } = claim;
  if (kind !== 'scenario') {
    const rank = observation.remedy === notApplicable ? 'inapplicable' : kind;
    return { rank, what: claimTitle(claim), how: evidenceText(claim) };
  }
  // The cause of a missed situation is its title.
  const { cause: what, remedy: how } = observation;
  if (claim.name === nextStageClaim) return { rank: 'stage', what, how };
  return { rank: how.startsWith(moreTests) ? 'longer hunt' : 'situation', what, how };
}

/** Their author has asked for each, so none is left to the report. */
function goalTexts({ coverage }: HuntSummary): string[] {
  const goals = Object.keys(coverage).filter((point) => isGoal(point) && coverage[point] === 0);
  return goals.length > 0 ? [`assertions that no test reached: ${goals.join('; ')}`] : [];
}

/** One sentence for each remedy. */
export function untestedTexts(
  result: HuntSummary,
  list = (values: readonly string[]): string => values.join(', '),
): string[] {
  const { claims = [], omittedFaults = {} } = result;
  const gaps = [
    ...Object.entries(omittedFaults).map(
      ([kind, how]): Gap => ({
        rank: basicFaults.includes(kind) ? 'basic fault' : 'other fault',
        what: `fault ${kind}`,
        how,
      }),
    ),
    ...claims
      .filter(isMissed)
      .filter((one) => !isExcused(one))
      .map(gapOf),
  ];
  return order.flatMap((rank) => {
    if (rank === 'assertion') return goalTexts(result);
    if (rank === 'unchecked invariant') return invariantTexts(result);
    if (rank === 'dimension')
      return dimensionsOf(result)
        .map(({ title, untested }) => ({ title, untested: untested.filter((one) => !isGoal(one)) }))
        .filter(({ title, untested }) => title !== situationsTitle && untested.length > 0)
        .map(({ title, untested }) => `${title} that need more tests: ${listed(untested)}`);
    const own = gaps.filter((one) => one.rank === rank);
    return [...Map.groupBy(own, ({ how }) => how)].map(
      ([how, same]) => `${list(same.map(({ what }) => what))}: ${how}`,
    );
  });
}
