/** Entry point of the script inside the report of `dissent failover`. */

import { thresholdNote } from '../../kit/availability-text.ts';
import { timeoutsInWords } from '../../kit/setup-text.ts';
import { listed } from '../../kit/text.ts';
import { rangeOf } from '../../kit/viewer/charts/distribution.ts';
import { copyable } from '../../kit/viewer/copyable.ts';
import { h, table } from '../../kit/viewer/dom.ts';
import { loadJson } from '../../kit/viewer/load.ts';
import { showPage } from '../../kit/viewer/show-page.ts';
import { systemName } from '../../kit/viewer/system-mark.ts';
import {
  boundsNote,
  budgetInWords,
  columnsOf,
  impossibleInWords,
  measuredInWords,
} from '../text.ts';
import type { FailoverResult } from '../types.ts';
import { failureModeChart, legend, measuredOf } from './curves.ts';

const toneOf = ({ valid }: FailoverResult): string =>
  valid === true ? 'valid' : valid === false ? 'violation' : 'unknown';

const header = (result: FailoverResult): HTMLElement =>
  h(
    'header',
    {},
    h('p', { class: 'brand' }, h('b', {}, 'Dissent'), ' failover'),
    h(
      'div',
      { class: `verdict ${toneOf(result)}` },
      h(
        'div',
        {},
        h('h1', {}, `Failover of ${listed(result.systems)}`),
        h('p', { class: 'claim' }, measuredInWords(result)),
        h(
          'ul',
          { class: 'why' },
          ...[...budgetInWords(result.budget), ...result.warnings].map((line) => h('li', {}, line)),
        ),
      ),
    ),
  );

function charts(result: FailoverResult): HTMLElement {
  const range = rangeOf(result.rows.map((row) => measuredOf(row, result.systems)));
  const measured = new Set(result.rows.filter(({ events }) => events > 0).map(({ way }) => way));
  return h(
    'section',
    { id: 'curves' },
    h('h2', {}, 'Cumulative distribution of downtime'),
    legend(result),
    h(
      'div',
      { class: 'ways' },
      ...[...measured].map((way) => failureModeChart(way, result, range)),
    ),
  );
}

const figures = (result: FailoverResult): HTMLElement =>
  h(
    'section',
    { id: 'figures' },
    h('h2', {}, 'Downtime'),
    table(
      'By failure mode and system',
      columnsOf(result).map(([head], at) => ({ head, number: at > 1 })),
      result.rows.map((row) => ({
        cells: columnsOf(result).map(([head, cell]) =>
          head === 'system' ? systemName(result.systems, row.system) : cell(row),
        ),
      })),
    ),
    h('p', { class: 'note' }, boundsNote),
    ...[...thresholdNote(result.outageThreshold), ...timeoutsInWords(result.timeouts)].map((line) =>
      h('p', { class: 'note' }, line),
    ),
    ...impossibleInWords(result).map((why) => h('p', { class: 'note' }, why)),
    h('p', { class: 'note' }, 'Run it again: ', copyable(result.command)),
  );

showPage(async (main) => {
  const result = await loadJson<FailoverResult>();
  main.replaceChildren(header(result), charts(result), figures(result));
}, 'The same results are in failover.json beside it.');
