/** The campaign report's simulation results: seeds, failures and coverage points. */

import { duration, grouped } from '../../kit/text.ts';
import { coverageCurves } from '../../kit/viewer/coverage-curves.ts';
import { type Child, h, table } from '../../kit/viewer/dom.ts';
import { systemName } from '../../kit/viewer/system-mark.ts';
import type { CampaignReportData, CounterRow } from '../types.ts';

const countCell = (count: number | undefined): Child =>
  count === undefined
    ? h('span', { class: 'none' }, '–')
    : count === 0
      ? h('span', { class: 'never' }, 'never')
      : grouped(count);

export function counterTable(
  counters: readonly CounterRow[],
  systems: readonly string[],
): HTMLElement {
  const never = counters.filter(({ counts }) => Object.values(counts).includes(0)).length;
  const reached = counters.length - never;
  return h(
    'details',
    never > 0 ? { open: '' } : {},
    h(
      'summary',
      {},
      `Coverage points: ${reached} of ${counters.length} reached by every system that has them`,
    ),
    table(
      'How often each was reached, rarest first; a point that was never reached is untested',
      [
        { head: 'coverage point' },
        ...systems.map((name) => ({ head: systemName(systems, name), number: true })),
      ],
      counters.map(({ name, counts }) => ({
        cells: [name, ...systems.map((system) => countCell(counts[system]))],
      })),
    ),
  );
}

/** null without guided hunts. */
function curvesFigure({ hunts, systems }: CampaignReportData): HTMLElement | null {
  const curves = hunts.flatMap(({ system, curves: own = [] }) =>
    own.map((points) => ({ system: systems.indexOf(system), points })),
  );
  if (curves.length === 0) return null;
  const figure = coverageCurves(curves, 'Features reached over time, one curve per hunt and shard');
  figure.append(h('p', { class: 'legend' }, ...systems.map((name) => systemName(systems, name))));
  return figure;
}

/** null without hunts. */
export function huntsSection(data: CampaignReportData): HTMLElement | null {
  const { hunts, counters, systems } = data;
  if (hunts.length === 0) return null;
  return h(
    'section',
    { id: 'hunts' },
    h('h2', {}, 'Deterministic simulation: one test per seed'),
    table(
      'Hunts by system and faults',
      [
        { head: 'faults' },
        { head: 'system' },
        { head: 'seeds', number: true },
        { head: 'virtual time', number: true },
        { head: 'took', number: true },
        { head: 'inconclusive', number: true },
        { head: 'failures', number: true },
      ],
      hunts.map((hunt, at) => ({
        cells: [
          hunts[at - 1]?.group === hunt.group ? '' : h('b', {}, hunt.group),
          systemName(systems, hunt.system),
          grouped(hunt.seeds),
          duration(hunt.virtualSeconds * 1000),
          duration(hunt.seconds * 1000),
          hunt.undecided === 0 ? h('span', { class: 'none' }, '–') : String(hunt.undecided),
          hunt.failures === 0
            ? h('span', { class: 'none' }, '–')
            : h('b', { class: 'lacking' }, String(hunt.failures)),
        ],
      })),
    ),
    curvesFigure(data),
    counters.length === 0 ? null : counterTable(counters, systems),
  );
}
