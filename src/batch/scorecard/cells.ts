/** Combines the rounds of a scenario into a cell, and finds the differences between cells. */

import { estimateQuantile } from '#packages/core/metrics/quantile-bounds';
import { significanceOf } from '#packages/core/metrics/significance';
import { downtimesDiffer } from '#packages/core/metrics/waits';
import {
  type Cell,
  type Column,
  cellAt,
  type Difference,
  type Interval,
  type Row,
  severityOf,
  type Trial,
} from '#reports/scorecard/types';

type Round = Cell['rounds'][number];

/** The tested rounds, from the best to the worst. */
export const ranked = <One extends Round>(rounds: readonly One[]): One[] =>
  rounds
    .filter(({ outcome }) => outcome !== 'not-tested')
    .toSorted(
      (a, b) =>
        severityOf(a.outcome) - severityOf(b.outcome) || (a.downtimeMs ?? 0) - (b.downtimeMs ?? 0),
    );

function intervalOf(trials: readonly Trial[]): Interval | null {
  const sorted = trials.flatMap(({ downtimeMs }) => downtimeMs ?? []).sort((a, b) => a - b);
  const [least, most] = [sorted[0], sorted.at(-1)];
  if (least === undefined || most === undefined) return null;
  const { from, to } = estimateQuantile(sorted, 0.5);
  return [from ?? least, to ?? most];
}

/** A failure in any round decides the cell. Returns undefined without trials. */
export function cellOf(system: string, trials: readonly Trial[]): Cell | undefined {
  const tested = ranked(trials);
  const shown =
    tested.findLast(({ failure }) => failure) ?? tested[tested.length >> 1] ?? trials[0];
  if (shown === undefined) return undefined;
  const byOutcome = [...Map.groupBy(trials, ({ outcome }) => outcome)];
  const { scenario, ...figures } = shown;
  return {
    scenario,
    system,
    ...figures,
    intervalMs: intervalOf(trials),
    outcomes: Object.fromEntries(byOutcome.map(([outcome, own]) => [outcome, own.length])),
    rounds: trials
      .toSorted((a, b) => a.round - b.round)
      .map((trial) => {
        const { scenario: _, timeline: __, ...round } = trial;
        return round;
      }),
  };
}

/** A busy host may cause a shorter outage. One with an election lasts longer. */
export const hiccupMsOf = ({ electionTimeoutMs }: Column): number => 0.75 * electionTimeoutMs;

/**
 * The downtime from which a round is worse than those of a cell without an outage. That cell would
 * have missed an outage below its own threshold.
 */
export const leastWorseMs = ({ rounds }: Cell, hiccupMs: number): number =>
  Math.max(hiccupMs, ...rounds.map(({ thresholdMs = 0 }) => thresholdMs));

/** The probability of any false difference in downtime among equal systems. */
const level = 0.03;

/**
 * Outcomes differ if every round of one system is worse than every round of the other, by more than
 * the hiccup of a busy host. One violation suffices.
 */
function hasWorseOutcome(worse: Cell, better: Cell, hiccupMs: number): boolean {
  const [best, worst] = [ranked(worse.rounds)[0], ranked(better.rounds).at(-1)];
  if (best === undefined || worst === undefined) return false;
  if (worse.outcome === 'unsafe') return better.outcome !== 'unsafe';
  if (severityOf(best.outcome) <= severityOf(worst.outcome)) return false;
  return best.outcome !== 'recovers' || (best.downtimeMs ?? 0) >= leastWorseMs(better, hiccupMs);
}

function downtimesOf({ rounds }: Cell, count: number): number[] {
  return Array.from({ length: count }, (_, i) => rounds[i]?.downtimeMs ?? Number.NaN);
}

function differencesOfPair(
  pairs: readonly (readonly [Cell, Cell])[],
  hiccupMs: number,
  share: number,
) {
  const difference = (worse: Cell, better: Cell, kind: Difference['in']): Difference => ({
    scenario: worse.scenario,
    better: better.system,
    worse: worse.system,
    in: kind,
  });
  const inOutcome = pairs.flatMap(([a, b]) => {
    if (hasWorseOutcome(a, b, hiccupMs)) return difference(a, b, 'outcome');
    return hasWorseOutcome(b, a, hiccupMs) ? difference(b, a, 'outcome') : [];
  });
  // The downtime of a system that stays down only says how long its fault was held.
  const open = pairs.filter(
    ([a, b]) =>
      inOutcome.every(({ scenario }) => scenario !== a.scenario) &&
      [a, b].some(({ outcome }) => outcome === 'recovers') &&
      [a, b].every(({ outcome }) => outcome !== 'unsafe' && outcome !== 'not-tested'),
  );
  const [countA = 0, countB = 0] = [0, 1].map((side) =>
    Math.max(0, ...open.map((pair) => pair[side]?.rounds.length ?? 0)),
  );
  if (Math.min(countA, countB) < 2) return inOutcome;
  const family = open.map(([a, b]) => ({
    runs: [downtimesOf(a, countA), downtimesOf(b, countB)] as const,
    rank: 'secondary' as const,
    leastDeviation: 50,
  }));
  const inDowntime = significanceOf(family, level * share).flatMap((tested, at) => {
    const [a, b] = open[at] as readonly [Cell, Cell];
    const [worse, better] = tested.difference > 0 ? [a, b] : [b, a];
    const [more, less] = [worse.downtimeMs ?? 0, better.downtimeMs ?? 0];
    const isSignificant = Math.abs(tested.difference) > tested.critical * tested.standardError;
    const isVisible = more >= leastWorseMs(better, 0);
    const counts = isSignificant && more > less && downtimesDiffer(more, less) && isVisible;
    return counts ? difference(worse, better, 'downtime') : [];
  });
  return [...inOutcome, ...inDowntime];
}

export function differencesIn(
  scorecard: readonly Cell[],
  scenarios: readonly Row[],
  columns: readonly Column[],
): Difference[] {
  const pairs = columns.flatMap((a, i) => columns.slice(i + 1).map((b) => [a, b] as const));
  return pairs.flatMap(([a, b]) => {
    const cells = scenarios.flatMap(({ name }) => {
      const [one, other] = [a, b].map(({ system }) => cellAt({ scorecard }, name, system));
      return one && other ? [[one, other] as const] : [];
    });
    const hiccupMs = Math.min(hiccupMsOf(a), hiccupMsOf(b));
    return differencesOfPair(cells, hiccupMs, 1 / pairs.length);
  });
}
