/** The top of the page: what happened in the latest night, and what ran last. */

import { bugCounts } from '../../bugs/text.ts';
import { grouped, listed } from '../../kit/text.ts';
import { h } from '../../kit/viewer/dom.ts';
import { howToRead } from '../../kit/viewer/help.ts';
import { latestNight, storeSentence, storeWord } from '../text.ts';
import type { StorePageData, TimedRow } from '../types.ts';
import { kindWords, reportLink, verdictBadge } from './row-words.ts';

const figure = (value: number, label: string): HTMLElement =>
  h('div', { class: 'figure' }, h('b', {}, grouped(value)), h('span', {}, label));

const lastLine = (row: TimedRow, data: StorePageData): HTMLElement =>
  h(
    'p',
    { class: 'claim' },
    `Last: ${kindWords[row.kind]} of ${listed(row.systems) || '?'}, ${row.time}, `,
    verdictBadge(row),
    ' ',
    reportLink(row, data, 'open'),
  );

export function storeHeader(data: StorePageData): HTMLElement {
  const { tone, word } = storeWord(data);
  const { runs, failed } = latestNight(data);
  const { open, fixed, known } = bugCounts(data.bugs);
  const [last] = data.rows;
  return h(
    'header',
    {},
    h('p', { class: 'brand' }, h('b', {}, 'Dissent'), ` ${data.store}, read ${data.readAt}`),
    h(
      'div',
      { class: `verdict ${tone}` },
      h(
        'div',
        {},
        h('h1', {}, h('span', { class: 'word' }, word), ' ', storeSentence(data)),
        last === undefined ? null : lastLine(last, data),
      ),
    ),
    h(
      'div',
      { class: 'figures' },
      figure(runs, 'tests in the latest night'),
      figure(failed, 'of them failed'),
      figure(open, open === 1 ? 'open bug' : 'open bugs'),
      figure(fixed, 'fixed'),
      figure(known, 'known'),
      figure(data.rows.length, 'entries in all'),
    ),
  );
}

export const storeHelp = (): HTMLElement =>
  howToRead([
    ['night', 'From 18:00 to 18:00, with the date of its end.'],
    ['test', 'A run, a seed of a hunt, or an objective of a failover measurement.'],
    [
      'bug',
      'The failures of one system that have one cause, regardless of seed, nodes and values. It is open until it is fixed, known or gone.',
    ],
    ['new', 'First seen in the latest night of this store.'],
    ['fixed', 'A campaign has replayed its repros, and all passed.'],
    ['known', 'An entry of the known failures mutes it.'],
    [
      'gone',
      'It has no repro that campaigns replay, and each test that showed it last has passed on later nights at least as often as it ran in that one.',
    ],
  ]);
