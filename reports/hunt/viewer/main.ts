/** Entry point of the script inside the report of a guided hunt. */

import { counterTable } from '../../campaign/viewer/hunts.ts';
import { copyable } from '../../kit/viewer/copyable.ts';
import { coverageCurves } from '../../kit/viewer/coverage-curves.ts';
import { h } from '../../kit/viewer/dom.ts';
import { loadJson } from '../../kit/viewer/load.ts';
import { showPage } from '../../kit/viewer/show-page.ts';
import { failureTitle } from '../../verdict/failure-title.ts';
import {
  guidanceLines,
  type HuntReportData,
  huntHeadline,
  replayLine,
  reproSize,
} from '../console.ts';

const failureBox = (failure: HuntReportData['failures'][number]): HTMLElement =>
  h(
    'div',
    { class: 'failure violation' },
    failure.headline === undefined ? null : h('h3', {}, failure.headline),
    h('b', {}, `Seed ${failure.seed}: ${failureTitle({ ...failure, name: failure.invariant })}`),
    h('p', {}, failure.explanation),
    ...(failure.liveness ?? []).map((line) => h('p', {}, line)),
    failure.repro === ''
      ? null
      : h('p', {}, `Repro (${reproSize(failure)}): `, copyable(replayLine(failure))),
  );

function page(data: HuntReportData): readonly HTMLElement[] {
  const { system, failures, guidance = [], coverage } = data;
  const counters = Object.entries(coverage)
    .toSorted(([, a], [, b]) => a - b)
    .map(([name, count]) => ({ name, counts: { [system]: count } }));
  const curves = guidance.map(({ curve }) => ({ system: 0, points: curve }));
  return [
    h('p', { class: 'brand' }, h('b', {}, 'Dissent'), ' hunt'),
    h(
      'div',
      { class: 'verdict compared' },
      h(
        'div',
        {},
        h('h1', {}, `Guided hunt of ${system}`),
        ...[huntHeadline(data), ...guidanceLines(data)].map((line) =>
          h('p', { class: 'claim' }, line),
        ),
      ),
    ),
    ...(failures.length === 0
      ? []
      : [h('section', {}, h('h2', {}, 'Failures'), ...failures.map(failureBox))]),
    h(
      'section',
      {},
      h('h2', {}, 'Coverage'),
      coverageCurves(curves, 'Features reached over time'),
      counters.length === 0 ? null : counterTable(counters, [system]),
    ),
  ];
}

showPage(async (main) => {
  main.replaceChildren(...page(await loadJson<HuntReportData>()));
}, 'The same results are in results.json beside it.');
