/** Claims and their evidence as text, the same in every format. */

import { type Claim, isExcused, isMissed, type MissedClaim } from '#packages/core/claim';
import { grouped, plain } from './text.ts';

export const claimTitle = ({ kind, name }: Claim): string => `${kind} ${name}`;

export const evidenceText = ({ observation }: Claim): string =>
  observation.kind === 'missed'
    ? `${observation.cause}; ${observation.remedy}`
    : Object.entries(observation.counts)
        .map(([label, count]) => `${label}: ${grouped(count)}`)
        .join(', ');

/** `gaps`: the claims that make the verdict inconclusive. */
export function statusText(claim: Claim, gaps: readonly Claim[]): string {
  if (gaps.includes(claim)) return 'NOT tested';
  return isExcused(claim) ? 'excused' : isMissed(claim) ? 'not reached' : 'tested';
}

export const claimHeads = ['claim', 'status', 'evidence'] as const;

/**
 * For a terminal: the reasons of the verdict give the remedies, except for omitted final checks.
 */
export const claimRows = (claims: readonly Claim[], gaps: readonly Claim[]): string[][] =>
  claims.map((claim) =>
    [
      claimTitle(claim),
      statusText(claim, gaps),
      isMissed(claim) && claim.kind !== 'liveness' ? claim.observation.cause : evidenceText(claim),
    ].map(plain),
  );

function gapText([first, ...others]: readonly [Claim, ...Claim[]]): string {
  if (isExcused(first)) return `this may be a bug or the design: ${evidenceText(first)}`;
  const names = [first, ...others].map(({ name }) => name).join(', ');
  const [s, was] = others.length === 0 ? ['', 'was'] : ['s', 'were'];
  const what = {
    checker: `the checker${s} ${names} had no evidence`,
    scenario: `the scenario${s} ${names} ${was} never reached`,
    invariant: `the invariant${s} ${names} ${was} never checked`,
    liveness: `the final check${s} ${names} ${was} skipped`,
    fault: `the planned fault${s} ${names} ${first.mayBeChance ? 'never took effect' : `${was} never tested`}`,
  };
  return `${what[first.kind]}: ${evidenceText(first)}`;
}

/** One sentence for each cause, with its remedy. */
export const gapTexts = (gaps: readonly MissedClaim[]): string[] =>
  [...Map.groupBy(gaps, (gap) => gap.kind + evidenceText(gap)).values()].flatMap(
    ([first, ...others]) => (first ? gapText([first, ...others]) : []),
  );

export const claimsCaption =
  'What each checker, invariant and fault observed. A claim that is “NOT tested” prevents a pass; one that is “not reached” or “excused” does not.';
