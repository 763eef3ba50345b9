/** The outcomes of all cells: one per graph and subject, over several seeds. */

import { duration } from '#reports/kit/text';
import type { OutcomeKind } from '#src/batch/papers/outcome';
import { type Graph, graphs, type Subject, subjects } from './cells.ts';
import { type Measured, measure } from './measure.ts';

export interface Cell {
  readonly graph: string;
  readonly subject: string;
  /** The most frequent outcome over the seeds. */
  readonly outcome: OutcomeKind;
  readonly isUnanimous: boolean;
  readonly published?: OutcomeKind;
  readonly runs: readonly Measured[];
}

/** Throws if a run is invalid. */
export async function measureCell(
  graph: Graph,
  subject: Subject,
  seeds: readonly number[],
): Promise<Cell> {
  const runs: Measured[] = [];
  for (const seed of seeds) runs.push(await measure(graph, subject, seed));
  const published = subject.published?.[graph.name];
  const counted = countOutcomes(runs);
  return {
    graph: graph.name,
    subject: subject.name,
    outcome: counted[0]?.[0] ?? 'deadlocked',
    isUnanimous: counted.length === 1,
    ...(published === undefined ? {} : { published }),
    runs,
  };
}

/** Outcomes and how many seeds had them, the most frequent first. */
function countOutcomes(runs: readonly Measured[]): [OutcomeKind, number][] {
  const counts = new Map<OutcomeKind, number>();
  for (const { outcome } of runs) counts.set(outcome, (counts.get(outcome) ?? 0) + 1);
  return [...counts].toSorted(([, a], [, b]) => b - a);
}

/** Measures all cells, calling `onCell` as each completes. */
export async function measureAll(
  seeds: readonly number[],
  onCell: (cell: Cell) => void = () => undefined,
): Promise<Cell[]> {
  const cells: Cell[] = [];
  for (const graph of graphs) {
    for (const subject of subjects) {
      const cell = await measureCell(graph, subject, seeds);
      cells.push(cell);
      onCell(cell);
    }
  }
  return cells;
}

const columns = ['outcome', 'published', 'changes', 'elections', 'back', 'outage', 'served'];
const widths = [38, 30, 17, 9, 11, 9, 9];

export const heading = (graph: string): string =>
  [graph, ...columns].map((text, i) => text.padEnd(widths[i] ?? 0)).join('');

/** A table row: medians over the seeds, with a count of each outcome if the seeds disagree. */
export function row({ subject, published, runs, isUnanimous, outcome }: Cell): string {
  const outcomeText = isUnanimous
    ? outcome
    : countOutcomes(runs)
        .map(([which, count]) => `${count}x ${which}`)
        .join(', ');
  const recoveries = runs.flatMap(({ recoveryMs }) => recoveryMs ?? []);
  const served = median(runs.map((run) => run.served / run.asked));
  const cells = [
    `  ${subject}`,
    outcomeText,
    published === undefined ? '' : published === outcome ? published : `${published} (!)`,
    spread(runs.map(({ leaderChanges }) => leaderChanges)),
    spread(runs.map(({ elections }) => elections)),
    recoveries.length === 0 ? 'never' : duration(median(recoveries)),
    duration(median(runs.map(({ outageMs }) => outageMs))),
    `${(100 * served).toFixed(0)} %`,
  ];
  return cells
    .map((text, i) => text.padEnd(widths[i] ?? 0))
    .join('')
    .trimEnd();
}

/** `1`, or `1-7` where seeds differ. */
function spread(values: readonly number[]): string {
  const [least, most] = [Math.min(...values), Math.max(...values)];
  return least === most ? String(least) : `${least}-${most}`;
}

function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.floor(sorted.length / 2)] ?? Number.NaN;
}
