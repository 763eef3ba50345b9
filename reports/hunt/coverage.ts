/** The coverage of a hunt by dimension, for its summary and its report. */

import { gapsOfHunt, isMissed } from '#packages/core/claim';
import { gapTexts } from '../kit/claim-text.ts';
import type { HuntSummary } from './types.ts';

export interface Dimension {
  /** A plural, such as `fault kinds`. */
  readonly title: string;
  /** With the number of tests, or of hits. */
  readonly covered: readonly (readonly [value: string, count: number])[];
  readonly untested: readonly string[];
}

const titles = {
  faults: 'fault kinds',
  sequences: 'fault sequences',
  workloads: 'workloads',
  nodes: 'cluster sizes',
  options: 'options',
  checks: 'final checks',
};

export const situationsTitle = 'situations';
export const crashPointsTitle = 'crash points';
export const countersTitle = 'coverage points';

type Covered = Pick<HuntSummary, 'tested' | 'crashPoints' | 'coverage' | 'claims'>;

const dimension = (title: string, all: Dimension['covered']): Dimension => ({
  title,
  covered: all.filter(([, count]) => count > 0),
  untested: all.filter(([, count]) => count === 0).map(([value]) => value),
});

/** Real hunts also count their faults among the coverage points, which would list them twice. */
export const countersOf = ({ tested, coverage }: Covered): Dimension['covered'] =>
  Object.entries(coverage).filter(([name]) => tested === undefined || !name.startsWith('fault '));

/**
 * A crash point counts once for each fault that applies to it. Dimensions without values are
 * omitted.
 */
export function dimensionsOf(result: Covered): Dimension[] {
  const { tested = {}, crashPoints = [], claims = [] } = result;
  const situations = claims
    .filter(({ kind }) => kind === 'scenario')
    .map((one) => [one.name, isMissed(one) ? 0 : one.tests] as const);
  const points = crashPoints.flatMap(({ name, faults, covered }) =>
    faults.map((fault) => [`${name} (${fault})`, Number(covered.includes(fault))] as const),
  );
  return [
    dimension(situationsTitle, situations),
    ...Object.entries(titles).map(([key, title]) =>
      dimension(title, Object.entries(tested[key] ?? {})),
    ),
    dimension(crashPointsTitle, points),
    dimension(countersTitle, countersOf(result)),
  ].filter(({ covered, untested }) => covered.length + untested.length > 0);
}

/** Faults or contention may explain fewer. */
const fewestFailures = 10;

/**
 * What a single test may lack, but not all: evidence for each claim, a fault with effect, and a
 * success of each operation. One sentence each.
 */
export function missingEvidence({
  claims = [],
  tested,
  outcomes = {},
}: Pick<HuntSummary, 'claims' | 'tested' | 'outcomes'>): string[] {
  const counts = Object.values(tested?.['faults'] ?? {});
  // A fault that was injected and missed is either a gap, or has nothing to act on by design.
  const wasInjected = claims.some(({ kind, mayBeChance }) => kind === 'fault' && !mayBeChance);
  const lacksFault = !wasInjected && counts.length > 0 && counts.every((count) => count === 0);
  const gaps = gapsOfHunt(claims).sort((a, b) => Number(!b.mayBeChance) - Number(!a.mayBeChance));
  return [
    ...(lacksFault ? ['no fault took effect in a conclusive run'] : []),
    ...gapTexts(gaps),
    ...Object.entries(outcomes)
      .filter(([, { ok, failed }]) => ok === 0 && failed >= fewestFailures)
      .map(([name, { error = '' }]) => `no ${name} ever succeeded: ${error}`),
  ];
}

/**
 * If most tests are idle, the others are those with the mildest faults. Up to half are idle for
 * correct nodes that recover slowly. The count is what a hunt of 100 tests needs.
 */
const activeTests = { oneIn: 5, enough: 20 };

/** How many of a hunt's tests must not be idle. */
export const activeTestsNeeded = (runs: number): number =>
  Math.max(1, Math.min(activeTests.enough, Math.ceil(runs / activeTests.oneIn)));

export const coveredText = ({ covered, untested }: Dimension): string =>
  `${covered.length} of ${covered.length + untested.length}`;
