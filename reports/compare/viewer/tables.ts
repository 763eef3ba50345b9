/** The metrics side by side, a table for the whole run and one for each kind of fault and role. */

import type { ComparedMetric } from '#packages/core/metrics/compare';
import { faultFree, wholeRun } from '#packages/core/metrics/episodes';
import { inWords, metricWords } from '#packages/core/metrics/metric-words';
import { phases } from '#packages/core/metrics/phases';
import { plural } from '../../kit/text.ts';
import { type Child, h, table } from '../../kit/viewer/dom.ts';
import { howToRead, type Term } from '../../kit/viewer/help.ts';
import { systemName } from '../../kit/viewer/system-mark.ts';
import type { Tooltip } from '../../kit/viewer/tooltip.ts';
import { phaseDefinitions, phaseNames } from '../causes.ts';
import { capital, errorNote, type Group, groupsOf, metricName, spreadInWords } from '../text.ts';
import type { CompareReportData } from '../types.ts';
import { spreadDrawing } from './spread-drawing.ts';

/** A term that shows its definition on hover or focus. */
function term(name: string, definition: string, tooltip: Tooltip): HTMLElement {
  const element = h('span', { class: 'term', tabindex: '0', 'aria-description': definition }, name);
  const show = (): void => {
    const { left, bottom } = element.getBoundingClientRect();
    tooltip.show({ x: left, y: bottom - 6, lines: [name, definition] });
  };
  const hide = (): void => tooltip.show(null);
  element.addEventListener('pointerenter', show);
  element.addEventListener('focus', show);
  element.addEventListener('pointerleave', hide);
  element.addEventListener('blur', hide);
  element.addEventListener('keydown', (event) => {
    if (event.key === 'Escape') hide();
  });
  return element;
}

function definitionOf({ fault, metric }: ComparedMetric): string {
  const { definition } = metricWords[metric];
  if (fault === faultFree)
    return definition.replace('from the start of the fault to the next one', 'without faults');
  if (fault !== wholeRun) return definition;
  return definition
    .replace(', of those invoked while the fault was in effect', '')
    .replace('from the start of the fault to the next one', 'over the whole workload');
}

function valueCell(row: ComparedMetric, system: string): Child {
  const { metric, values, missing } = row;
  const spread = values[system] ?? null;
  const absent = missing[system] ?? 0;
  const words = metricWords[metric].absent;
  const lacking =
    words === undefined || absent === 0
      ? null
      : `${words}: ${absent} of ${absent + (spread?.n ?? 0)}`;
  if (spread === null)
    return h(
      'span',
      {},
      h('b', {}, '–'),
      lacking === null ? null : h('small', { class: 'lacking' }, lacking),
    );
  const range =
    spread.min === spread.max
      ? spread.n === 1
        ? '1 value'
        : `all ${spread.n} equal`
      : `${inWords(metric, spread.min)} – ${inWords(metric, spread.max)}`;
  return h(
    'span',
    {},
    h('b', {}, inWords(metric, spread.median)),
    h('small', {}, range),
    lacking === null ? null : h('small', { class: 'lacking' }, lacking),
  );
}

function verdictCell({ verdict, metric }: ComparedMetric, systems: readonly string[]): Child {
  switch (verdict.kind) {
    case 'larger-than-noise':
      return h(
        'div',
        { class: 'judged clear' },
        systemName(systems, verdict.better),
        ` ${metricWords[metric].better}`,
        h('small', {}, verdict.sentence),
      );
    case 'within-noise':
      return h('div', { class: 'judged' }, `≈ ${verdict.sentence}`);
    case 'too-few':
    case 'not-ranked':
    case 'unlike-hits':
      return h('div', { class: 'judged' }, `? ${verdict.sentence}`);
  }
}

function cells(row: ComparedMetric, systems: readonly string[], tooltip: Tooltip): Child[] {
  const words = systems.map((system) => `${system} ${spreadInWords(row, row.values[system])}`);
  const isFraction = metricWords[row.metric].unit === 'share';
  return [
    term(metricName(row), definitionOf(row), tooltip),
    ...systems.map((system) => valueCell(row, system)),
    spreadDrawing(
      systems.map((system) => row.values[system] ?? null),
      words.join('; '),
      isFraction,
    ),
    verdictCell(row, systems),
  ];
}

/** How often the fault took effect, over all rounds. */
function occurrences({ fault, rows }: Group, systems: readonly string[]): string {
  if (fault === wholeRun) return 'with and without faults';
  if (fault === faultFree) return 'before the first fault, and from a second after each recovery';
  const main = rows.find(({ isMain }) => isMain === true);
  const counts = systems.map((name) => `${plural(main?.values[name]?.n ?? 0, 'time')} in ${name}`);
  return `took effect ${counts.join(', ')}`;
}

const groupPart = (group: Group, data: CompareReportData, tooltip: Tooltip): HTMLElement =>
  h(
    'div',
    { class: 'part group' },
    h(
      'h3',
      {},
      capital(group.title),
      ' ',
      h('span', { class: 'muted' }, occurrences(group, data.systems)),
    ),
    table(
      `Median and range of each metric: ${group.title}`,
      [
        { head: 'metric' },
        ...data.systems.map((system) => ({ head: systemName(data.systems, system) })),
        { head: 'ranges and medians', title: 'each on a scale of its own' },
        { head: 'significance' },
      ],
      group.rows.map((row) => ({
        cells: cells(row, data.systems, tooltip),
        ...(row.verdict.kind === 'larger-than-noise' ? { mark: 'clear' } : {}),
      })),
    ),
  );

export const compareTables = (data: CompareReportData, tooltip: Tooltip): HTMLElement =>
  h(
    'div',
    { id: 'figures' },
    h(
      'p',
      { class: 'note' },
      `Each metric is measured once per run or per fault injection; the tables show the median and the range. ${errorNote} Hover over a name, or focus it, for its definition.`,
    ),
    ...groupsOf(data.table).map((group) => groupPart(group, data, tooltip)),
  );

const hints: readonly Term[] = [
  [
    'downtime',
    'The total length of the outages. An outage is an interval in which requests are pending and none gets a response, if it reaches the outage threshold or ends in a failure.',
  ],
  ['availability', 'The fraction of the time that was not downtime.'],
  ...phases.map((phase): Term => [phaseNames[phase], phaseDefinitions[phase]]),
  [
    'confidence interval',
    'The value after ± is half the 95 % confidence interval of the mean of the rounds; an interval that would reach below zero is written as a range. All rounds run the same schedule; they vary with machine load, randomized timeouts and the moment at which a fault hits the protocol.',
  ],
  [
    'margin',
    'The smallest difference that these rounds could have found significant. "Not significant" does not mean equal: more rounds detect smaller differences.',
  ],
  ['roles', 'A target such as "leader" is resolved in each cluster when the fault starts.'],
  [
    'leader',
    'The node that currently orders all writes. When it fails, no write succeeds until the other nodes have elected a new one.',
  ],
  [
    'per operation',
    'Everything that the nodes sent or wrote, divided by the successful operations. Heartbeats are sent even when idle, so these costs fall as the load rises.',
  ],
];

export const compareHelp = (): HTMLElement => howToRead(hints);
