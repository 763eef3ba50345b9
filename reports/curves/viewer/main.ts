/** Entry point of the page of a sheet. */

import { phaseKeys } from '../../compare/viewer/bars.ts';
import { plain } from '../../kit/text.ts';
import { below } from '../../kit/viewer/below.ts';
import { copyable } from '../../kit/viewer/copyable.ts';
import { h, s, table } from '../../kit/viewer/dom.ts';
import { loadJson } from '../../kit/viewer/load.ts';
import { showPage } from '../../kit/viewer/show-page.ts';
import { type Chart, chartFile, chartTree, type SvgNode } from '../chart.ts';
import type { Section, Sheet, SheetPage, Table } from '../sheet.ts';
import { cardOf, cellOf } from './cells.ts';

const drawn = ({ tag, attributes, children }: SvgNode): SVGElement =>
  s(
    tag,
    attributes,
    ...children.map((child) => (typeof child === 'string' ? child : drawn(child))),
  );

/** The file is part of the link, so that the page works without its folder. */
const download = (label: string, name: string, type: string, content: string): HTMLElement =>
  h(
    'a',
    { class: 'save', download: name, href: URL.createObjectURL(new Blob([content], { type })) },
    label,
  );

const figure = (chart: Chart): HTMLElement =>
  h(
    'figure',
    {},
    drawn(chartTree(chart)),
    download('Save as SVG', `${chart.name}.svg`, 'image/svg+xml', chartFile(chart)),
  );

/** A terminal prints the same sentences, so they mark their code with backticks. */
const withCodeSpans = (text: string): (string | HTMLElement)[] =>
  text.split(/`([^`]+)`/).map((part, i) => (i % 2 === 1 ? h('code', {}, part) : part));

const paragraphs = (kind: string, texts: readonly string[]): HTMLElement[] =>
  texts.map((text) => h('p', { class: kind }, ...withCodeSpans(plain(text))));

const tableOf = (title: string, { heads, rows, folders }: Table): HTMLElement =>
  table(
    title,
    heads.map((head) => ({ head: plain(head) })),
    rows.map((row, at) => {
      const [first = '', ...rest] = row.map(cellOf);
      const link = folders?.[at] && h('a', { href: below(`${folders[at]}/report.html`) }, first);
      return { cells: [link || first, ...rest] };
    }),
  );

function sectionOf(section: Section): HTMLElement {
  const { id, findings = [], charts = [], cards = [], caption, isDetail } = section;
  const title = plain(section.title);
  const content = [
    ...paragraphs('finding', findings),
    ...(charts.length === 0
      ? []
      : [
          h('div', { class: 'curves' }, ...charts.map(figure)),
          ...paragraphs('note', [caption ?? '']),
        ]),
    section.table === undefined ? null : tableOf(title, section.table),
    phaseKeys((section.table?.rows.flat() ?? []).map((cell) => Object(cell).bar)),
    ...cards.map(cardOf),
    ...paragraphs('note', section.notes ?? []),
  ];
  const attributes = {
    class: `${isDetail ? 'more' : ''} ${section.table?.isText ? 'sentences' : ''}`.trim(),
    ...(id && { id }),
  };
  return isDetail
    ? h('details', attributes, h('summary', {}, title), ...content)
    : h('section', attributes, h('h2', {}, title), ...content);
}

function header(sheet: Sheet): HTMLElement {
  const { valid, setup, word, headline, warnings, findings, notes, figures = [] } = sheet;
  const verdict = word ? [h('span', { class: 'word' }, plain(word)), ' '] : [];
  const totals = figures.map(([value, label]) =>
    h('div', { class: 'figure' }, h('b', {}, value), h('span', {}, label)),
  );
  const passed = word ? 'valid' : 'compared';
  const tone = { true: passed, false: 'violation', unknown: 'unknown' }[`${valid}` as const];
  const lines = [
    ...paragraphs('alarm', warnings),
    ...paragraphs('finding', findings),
    ...paragraphs('note', [notes.join(' ')]),
  ];
  return h(
    'header',
    {},
    h('p', { class: 'brand' }, h('b', {}, 'Dissent'), ` ${plain(setup)}`),
    h(
      'div',
      { class: `verdict ${tone}` },
      h('div', {}, h('h1', {}, ...verdict, plain(headline)), ...lines),
    ),
    totals.length === 0 ? null : h('div', { class: 'figures' }, ...totals),
  );
}

showPage(async (main) => {
  const { sheet, csv } = await loadJson<SheetPage>();
  main.replaceChildren(
    header(sheet),
    ...sheet.sections.map(sectionOf),
    ...(csv === undefined
      ? []
      : [
          h(
            'p',
            { class: 'note' },
            download('Save the results as CSV', 'results.csv', 'text/csv', csv),
          ),
        ]),
    ...(sheet.command === undefined
      ? []
      : [h('p', { class: 'note' }, 'Run it again: ', copyable(sheet.command))]),
  );
  // The browser looked for the anchor before the script had made it.
  document.getElementById(location.hash.slice(1))?.scrollIntoView();
});
