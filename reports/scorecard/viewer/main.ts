/** Entry point of the page of a scorecard: the table, and beside it the selected cell. */

import { plain } from '../../kit/text.ts';
import { copyable } from '../../kit/viewer/copyable.ts';
import { h } from '../../kit/viewer/dom.ts';
import { loadJson } from '../../kit/viewer/load.ts';
import { showPage } from '../../kit/viewer/show-page.ts';
import {
  agreementText,
  columnText,
  figureText,
  headlineOf,
  labelsOf,
  legend,
  outcomeText,
  setupText,
} from '../text.ts';
import { type Cell, cellAt, type Scorecard, severityOf } from '../types.ts';
import { detailOf } from './detail.ts';

const anchorOf = (card: Scorecard, { scenario, system }: Cell): string =>
  `#${encodeURIComponent(scenario)}/${card.systems.indexOf(system) + 1}`;

function cellOf(card: Scorecard, cell: Cell | undefined): HTMLElement {
  if (cell === undefined) return h('td', {}, '–');
  const agreement = agreementText(cell);
  const isWorse = card.differences.some(
    ({ scenario, worse }) => scenario === cell.scenario && worse === cell.system,
  );
  return h(
    'td',
    {},
    h(
      'a',
      { href: anchorOf(card, cell), class: `cell ${cell.outcome}`, title: plain(cell.reason) },
      h('b', {}, outcomeText(cell)),
      agreement ? h('i', {}, ` ${agreement}`) : null,
      figureText(cell) ? `: ${figureText(cell)}` : null,
      isWorse ? h('span', { title: 'worse than another system' }, ' ▼') : null,
    ),
  );
}

function tableOf(card: Scorecard): HTMLElement {
  const label = labelsOf(card.systems);
  const heads = ['Scenario', ...card.systems.map(label)];
  const groups = [...Map.groupBy(card.scenarios, ({ group }) => group).values()].map((rows) =>
    h(
      'tbody',
      {},
      ...rows.map(({ name, title }) =>
        h(
          'tr',
          {},
          h('th', { scope: 'row', title: plain(name) }, plain(title)),
          ...card.systems.map((system) => cellOf(card, cellAt(card, name, system))),
        ),
      ),
    ),
  );
  const head = h('tr', {}, ...heads.map((text) => h('th', { scope: 'col' }, plain(text))));
  return h(
    'div',
    { class: 'scroll', tabindex: '0', role: 'region', 'aria-label': 'Scorecard' },
    h('table', { id: 'scorecard' }, h('thead', {}, head), ...groups),
  );
}

function header(card: Scorecard): HTMLElement {
  const tone = { true: 'compared', false: 'violation', unknown: 'unknown' }[
    `${card.valid}` as const
  ];
  return h(
    'header',
    { class: tone },
    h('h1', {}, plain(headlineOf(card))),
    h('p', { class: 'finding' }, plain(card.findings[0] ?? '')),
    h('p', {}, plain(card.findings.slice(1).join(' '))),
    card.warnings.length === 0 ? null : h('p', { class: 'alarm' }, plain(card.warnings.join(' '))),
  );
}

const provenance = (card: Scorecard): HTMLElement =>
  h(
    'section',
    { id: 'compared' },
    h('h2', {}, 'What was compared'),
    ...card.columns.map((one) =>
      h('p', {}, h('b', {}, plain(one.system)), `: ${plain(columnText(one))}`),
    ),
    h('p', {}, plain(`${setupText(card)}.`)),
    card.command === undefined ? null : h('p', {}, 'Run it again: ', copyable(card.command)),
  );

showPage(async (main) => {
  const card = await loadJson<Scorecard>();
  const detail = h('aside', { id: 'cell', 'aria-live': 'polite' });
  const weightOf = (cell: Cell): number => 1e9 * severityOf(cell.outcome) + (cell.downtimeMs ?? 0);
  const [gravest] = card.scorecard.toSorted((a, b) => weightOf(b) - weightOf(a));
  const select = (): void => {
    const cell = card.scorecard.find((one) => anchorOf(card, one) === location.hash) ?? gravest;
    if (cell === undefined) return;
    detail.replaceChildren(...detailOf(card, cell));
    for (const link of main.querySelectorAll('a.cell'))
      link.setAttribute('aria-current', `${link.getAttribute('href') === anchorOf(card, cell)}`);
  };
  const note = h(
    'p',
    { class: 'note' },
    `${legend} ▼ is worse than another system. Select a cell for its cause.`,
  );
  main.replaceChildren(
    header(card),
    h('div', { class: 'board' }, h('div', {}, tableOf(card), note), detail),
    provenance(card),
  );
  select();
  addEventListener('hashchange', () => {
    select();
    detail.scrollIntoView({ block: 'nearest' });
  });
}, 'The same results are in summary.md.');
