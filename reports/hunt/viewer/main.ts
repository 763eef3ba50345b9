/** Entry point of the script inside the report of a hunt. */

import { gapsOfHunt } from '#packages/core/claim';
import { runLink } from '../../campaign/viewer/top.ts';
import { grouped } from '../../kit/text.ts';
import { claimsSection } from '../../kit/viewer/claims.ts';
import { copyable } from '../../kit/viewer/copyable.ts';
import { h, table } from '../../kit/viewer/dom.ts';
import { loadJson } from '../../kit/viewer/load.ts';
import { showPage } from '../../kit/viewer/show-page.ts';
import { failureTitle } from '../../verdict/failure-title.ts';
import { huntHeadline, huntNotes, replayLine, reproductionText, reproSize } from '../console.ts';
import { coveredText, dimensionsOf } from '../coverage.ts';
import { entriesOf, entryOf, seedsText } from '../entries.ts';
import type { FailureRow, HuntReportData } from '../types.ts';
import { coverageSection, seedsSection } from './coverage.ts';
import { sourceSection } from './source.ts';

const worlds = { sim: 'in simulation', real: 'on real clusters' };

function header(data: HuntReportData): HTMLElement {
  const { system, world = 'sim', valid } = data;
  const [tone, word] =
    valid === 'unknown'
      ? ['unknown', 'Inconclusive']
      : valid
        ? ['valid', 'Valid']
        : ['violation', 'Failure found'];
  const heading = h('h1', {}, h('span', { class: 'word' }, word), ' ', huntHeadline(data));
  const notes = huntNotes(data).map((line) => h('li', {}, line));
  const figures = dimensionsOf(data).map((one) =>
    h('div', { class: 'figure' }, h('b', {}, coveredText(one)), h('span', {}, one.title)),
  );
  return h(
    'header',
    {},
    h('p', { class: 'brand' }, h('b', {}, 'Dissent'), ` hunt of ${system}, ${worlds[world]}`),
    h(
      'div',
      { class: `verdict ${tone}` },
      h('div', {}, heading, h('ul', { class: 'why' }, ...notes)),
    ),
    h('div', { class: 'figures' }, ...figures),
  );
}

function failureBox(failure: FailureRow): HTMLElement {
  const { seed, headline, explanation, liveness = [], logged = [], page, again, trouble } = failure;
  const [signature] = failure.signatures ?? [];
  const title = signature
    ? entryOf(signature, failure.faultKinds)
    : failureTitle({ ...failure, name: failure.invariant });
  const size = [reproSize(failure), ...(again ? [reproductionText(again)] : [])].join('; ');
  const lines = [...explanation.split('\n'), ...liveness, ...logged, ...(trouble ? [trouble] : [])];
  return h(
    'div',
    { class: 'failure violation' },
    headline === undefined ? null : h('h3', {}, headline),
    h('p', {}, `Seed ${seed}: ${title}`),
    h('ul', {}, ...lines.map((line) => h('li', {}, line))),
    failure.repro === '' ? null : h('p', {}, `Repro (${size}): `, copyable(replayLine(failure))),
    page === undefined ? null : h('a', { href: runLink(page) }, 'Report of this failure'),
  );
}

function failuresSection({ failures, signatures = [] }: HuntReportData): HTMLElement | null {
  if (failures.length + signatures.length === 0) return null;
  const rows = signatures
    .toSorted((a, b) => Number(a.known !== undefined) - Number(b.known !== undefined))
    .map((row) => ({
      cells: [
        h('div', {}, ...entriesOf(row).map((entry) => h('div', {}, h('code', {}, entry)))),
        row.known === undefined
          ? h('span', { class: 'seed-failed' }, 'new')
          : `known: ${row.known}`,
        grouped(row.tests),
        seedsText(row),
      ],
    }));
  const heads = ['signature', 'status', 'tests', 'first seen'];
  const columns = heads.map((head) => ({ head, number: head === 'tests' }));
  const caption = 'To mute a signature, copy its line to the file of --known';
  return h(
    'section',
    { id: 'failures' },
    h('h2', {}, 'Failures'),
    rows.length === 0 ? null : table(caption, columns, rows),
    ...failures.map(failureBox),
  );
}

showPage(async (main) => {
  const data = await loadJson<HuntReportData>();
  const { claims = [] } = data;
  const parts = [
    header(data),
    failuresSection(data),
    claimsSection(claims, gapsOfHunt(claims)),
    sourceSection(data),
    coverageSection(data),
    seedsSection(data),
  ];
  main.replaceChildren(...parts.filter((part) => part !== null));
}, 'The same results are in results.json beside it.');
