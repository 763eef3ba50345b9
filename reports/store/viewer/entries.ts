/** The list of everything in the store. */

import { grouped, plural } from '../../kit/text.ts';
import { type Child, h, table } from '../../kit/viewer/dom.ts';
import type { StorePageData, TimedRow } from '../types.ts';
import { rowFilter } from './filter.ts';
import { kindWords, reportLink, systemText, verdictBadge } from './row-words.ts';
import { createRunSelection, type RunSelection } from './ticked.ts';

/** Rows are paged, because rendering thousands is slow. */
const pageSize = 100;

const columns = [
  { head: '' },
  { head: 'time' },
  { head: 'what' },
  { head: 'system' },
  { head: 'workload and faults' },
  { head: 'verdict' },
  { head: 'figures' },
];

const cellsOf = (row: TimedRow, data: StorePageData, { box }: RunSelection): Child[] => [
  row.alike === undefined || row.figures === '' ? '' : box(row),
  reportLink(row, data, row.time),
  kindWords[row.kind],
  h('span', {}, ...row.systems.map((system) => h('div', {}, systemText(system)))),
  h('span', {}, row.workload, h('small', {}, row.faults.join(', '))),
  verdictBadge(row),
  h('span', {}, row.figures, row.reason === '' ? null : h('small', {}, row.reason)),
];

export function entriesSection(data: StorePageData): HTMLElement {
  const { rows } = data;
  const ticks = createRunSelection(data);
  const list = h('div', {});
  const count = h('p', { class: 'note', role: 'status' });
  let most = pageSize;
  const more = h('button', { type: 'button', class: 'quiet' }, 'Show more');
  const show = (): void => {
    const found = rows.filter(filter.shows);
    const shown = found.slice(0, most);
    count.textContent =
      found.length === rows.length
        ? plural(rows.length, 'entry', 'entries')
        : `${grouped(found.length)} of ${plural(rows.length, 'entry', 'entries')}`;
    list.replaceChildren(
      table(
        'Runs and batches, the newest first; the time opens the report',
        columns,
        shown.map((row) => ({ cells: cellsOf(row, data, ticks) })),
      ),
    );
    more.hidden = shown.length === found.length;
  };
  const filter = rowFilter(rows, () => {
    most = pageSize;
    show();
  });
  more.addEventListener('click', () => {
    most += pageSize;
    show();
  });
  show();
  return h(
    'section',
    { id: 'entries' },
    h('h2', {}, 'Everything that ran'),
    filter.element,
    count,
    ticks.element,
    list,
    more,
  );
}

/** null where everything in the store is from Dissent. */
export const unrecognizedSection = ({ odd }: StorePageData): HTMLElement | null =>
  odd.length === 0
    ? null
    : h(
        'section',
        { id: 'odd' },
        h('h2', {}, 'Also in this folder, and not listed'),
        h('ul', {}, ...odd.map(({ path, why }) => h('li', {}, h('code', {}, path), `: ${why}`))),
      );
