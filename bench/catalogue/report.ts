/** The text that the catalogue's command prints. */

import { aligned } from '#reports/kit/aligned';
import { type Changes, foundIn, type Row } from './changes.ts';
import type { Hunted } from './outcome.ts';

export const sideNames = { ours: 'this', theirs: 'other' } as const;
export type Side = keyof typeof sideNames;

export const progressOf = ({ outcome, seed, tests, cpuSeconds }: Hunted): string =>
  `${outcome}${seed === undefined ? '' : ` in seed ${seed}`} (${tests} tests, ${cpuSeconds.toFixed(1)} CPU s)`;

function cellsOf(hunts: readonly Hunted[]): string[] {
  const each = (figure: (hunt: Hunted) => number): string =>
    hunts.map((one) => `${one.outcome === 'found' ? '' : '>'}${figure(one).toFixed(0)}`).join(' ');
  const notes = hunts.flatMap(({ outcome, signature = '' }) =>
    outcome === 'passed'
      ? []
      : outcome === 'found'
        ? signature
        : `(${outcome}) ${signature}`.trim(),
  );
  return [
    `${foundIn(hunts)}/${hunts.length}`,
    each(({ tests }) => tests),
    each(({ cpuSeconds }) => cpuSeconds),
    [...new Set(notes)].join('; '),
  ];
}

export const tableOf = (rows: readonly Row[], sides: readonly Side[]): string[] =>
  aligned([
    ['bug', 'checkout', 'found', 'tests', 'CPU s', 'failure'],
    ...rows.flatMap((row) =>
      sides.map((side) => [row.name, sideNames[side], ...cellsOf(row[side])]),
    ),
  ]);

export function totalOf(rows: readonly Row[], side: Side): string {
  const hunts = rows.flatMap((row) => row[side]);
  const bugs = rows.filter((row) => foundIn(row[side]) > 0).length;
  const minutes = hunts.reduce((sum, one) => sum + one.totalCpuSeconds, 0) / 60;
  const perSeed = (minutes * rows.length) / hunts.length;
  return (
    `${sideNames[side]} checkout: ${bugs} of ${rows.length} found, in ${foundIn(hunts)} of ${hunts.length} hunts; ` +
    `${minutes.toFixed(1)} CPU minutes, ${perSeed.toFixed(1)} per seed`
  );
}

const listed = (rows: readonly Row[]): string =>
  rows
    .map(({ name, ours, theirs }) => `${name} (${foundIn(ours)} against ${foundIn(theirs)})`)
    .join(', ') || 'none';

export const linesOf = ({ gained, lost, regressed }: Changes): string[] => [
  `gained: ${listed(gained)}`,
  `lost: ${listed(lost)}`,
  `missed twice, although the other always finds it: ${listed(regressed)}`,
];
