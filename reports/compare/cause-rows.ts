/** The rows of a comparison's tables of downtime by phase and of cost by cause. */

import { ranked } from '#packages/core/metrics/attribution';
import type { ComparedMetric } from '#packages/core/metrics/compare';
import { phases } from '#packages/core/metrics/phases';
import { listed } from '../kit/text.ts';
import { causeName, partInWords, phaseNames } from './causes.ts';
import {
  capital,
  costName,
  costRows,
  faultFreeCostRows,
  mainRows,
  missingBaselineNote,
  notCompared,
} from './text.ts';
import type { Overview, TitledMetric } from './types.ts';

/**
 * With its head, and without the phases that took no time. Empty if no system with downtime shows
 * its phases.
 */
export function phaseTable({ systems, table }: Overview): string[][] {
  const spreads = mainRows(table).flatMap(({ values }) => Object.values(values));
  const used = phases.filter((phase) => spreads.some((one) => (one?.parts?.[phase] ?? 0) >= 0.5));
  const rows = mainRows(table).flatMap(({ title, values }) => {
    if (!systems.some((system) => values[system]?.parts && values[system].mean)) return [];
    return systems.map((system, at) => [
      at === 0 ? capital(title) : '',
      system,
      ...used.map((phase) => {
        const ms = values[system]?.parts?.[phase];
        return ms === undefined ? '–' : partInWords('lostMs', ms);
      }),
    ]);
  });
  const head = ['downtime by phase', '', ...used.map((phase) => phaseNames[phase])];
  return rows.length === 0 ? [] : [head, ...rows];
}

/** Says why the downtime of some systems has no phases. */
function missingPhasesNote({ systems, table }: Overview): string[] {
  const { values = {} } = mainRows(table)[0] ?? {};
  const lacking = systems.filter((system) => values[system]?.mean && !values[system].parts);
  return lacking.length === 0
    ? []
    : [
        `No phases of downtime for ${listed(lacking)}: declare \`events.candidate\` and \`events.leader\`, and omit --no-trace.`,
      ];
}

/** What the table of the faults lacks, and why. */
export const faultNotes = (overview: Overview): string[] => [
  ...notCompared(overview.table),
  ...missingBaselineNote(overview.table),
  ...missingPhasesNote(overview),
];

/** Smaller parts, and those beyond this many of one system, are added up as `others`. */
const shown = { parts: 5, share: 0.02 };

/** A name and a cell for each system. Empty if the causes are not known. */
export function causeRows(
  { metric, values }: ComparedMetric,
  systems: readonly string[],
): string[][] {
  const all = systems.map((system) => {
    const { parts, mean = 0 } = values[system] ?? {};
    return parts && { parts: new Map(ranked(parts)), mean };
  });
  const names = new Set(
    all.flatMap((own) =>
      [...(own?.parts ?? [])]
        .slice(0, shown.parts)
        .flatMap(([name, value]) => (value >= shown.share * (own?.mean ?? 0) ? name : [])),
    ),
  );
  const cell = (value: number | undefined): string => (value ? partInWords(metric, value) : '–');
  const others = all.map((own) =>
    [...(own?.parts ?? [])].reduce((sum, [name, value]) => sum + (names.has(name) ? 0 : value), 0),
  );
  return [
    ...[...names].map((name) => [
      causeName(metric, name),
      ...all.map((own) => cell(own?.parts.get(name))),
    ]),
    ...(others.some((value) => value >= 0.005) ? [['others', ...others.map(cell)]] : []),
  ];
}

/** The costs that are divided by cause: those without faults, or of a whole run that had none. */
export function dividedCosts(table: readonly TitledMetric[]): TitledMetric[] {
  const faultFree = faultFreeCostRows(table);
  return faultFree.length > 0 ? faultFree : costRows(table);
}

/** For each cost whose causes are known: its name, and its rows. */
export const causeTables = (overview: Overview): (readonly [string, string[][]])[] =>
  dividedCosts(overview.table).flatMap((row) => {
    const rows = causeRows(row, overview.systems);
    return rows.length === 0 ? [] : [[costName(row, overview), rows] as const];
  });
