/** Entry point of the script inside the page of `dissent reproduce`. */

import { systemDash } from '../../kit/system-look.ts';
import { duration, significant } from '../../kit/text.ts';
import { distributionChart, rangeOf } from '../../kit/viewer/charts/distribution.ts';
import { figureOf, type Quantities } from '../../kit/viewer/charts/quantities.ts';
import type { Series } from '../../kit/viewer/charts/series.ts';
import { h, table } from '../../kit/viewer/dom.ts';
import { loadJson } from '../../kit/viewer/load.ts';
import { showPage } from '../../kit/viewer/show-page.ts';
import { systemColor, systemName } from '../../kit/viewer/system-mark.ts';
import { criterion, statusOf, total } from '../text.ts';
import type { Figure, Finding, ReproducedExperiment } from '../types.ts';

type FigureOf<Kind extends Figure['kind']> = Extract<Figure, { readonly kind: Kind }>;

const outcome = (finding: Finding): HTMLElement =>
  h('span', { class: finding.holds ? 'held' : 'differs' }, statusOf(finding));

const legend = (names: readonly string[]): HTMLElement =>
  h('p', { class: 'legend' }, ...names.flatMap((name) => [systemName(names, name), ' ']));

/** The cumulative distribution of the measured durations. */
function times({ title, lines }: FigureOf<'times'>): readonly HTMLElement[] {
  const names = lines.map(({ name }) => name);
  const measured = lines.map(({ values }, at) => ({
    values: values.toSorted((a, b) => a - b),
    count: values.length,
    at,
  }));
  const words = measured.map(({ values, count, at }) => {
    const median = values[Math.ceil(count / 2) - 1] ?? null;
    return `${names[at]}: half within ${duration(median)}`;
  });
  return [
    h('h3', {}, `Cumulative distribution: ${title}`),
    legend(names),
    h(
      'figure',
      {},
      distributionChart(measured, rangeOf(measured), `${title}. ${words.join('; ')}`),
    ),
  ];
}

function rates({ title, fromMs, stepMs, lines }: FigureOf<'rates'>): readonly HTMLElement[] {
  const names = lines.map(({ name }) => name);
  const series = lines.map(
    ({ values }, at): Series => ({
      // In the middle of each step.
      points: values.map((value, step) => [fromMs + (step + 0.5) * stepMs, value]),
      look: { kind: 'line', dash: systemDash(at) },
      color: () => systemColor(at),
    }),
  );
  const most = Math.max(1, ...lines.flatMap(({ values }) => values));
  const toMs = fromMs + stepMs * Math.max(...lines.map(({ values }) => values.length));
  const least = lines.map(
    ({ name, values }) => `${name}: at least ${significant(Math.min(...values))}`,
  );
  const quantities: Quantities = {
    series,
    most: 1.05 * most,
    words: significant,
    range: () => [fromMs, toMs],
    xWords: duration,
    isLinear: true,
  };
  return [
    h('h3', {}, title),
    legend(names),
    h('figure', {}, figureOf(quantities, 190, `${title}. ${least.join('; ')}`)),
  ];
}

const figure = (drawn: Figure): readonly HTMLElement[] =>
  drawn.kind === 'times' ? times(drawn) : rates(drawn);

const section = ({ summary, source, setup, findings, figure: drawn }: ReproducedExperiment) =>
  h(
    'section',
    {},
    h('h2', {}, summary),
    table(
      source,
      [{ head: 'result' }, { head: 'published' }, { head: 'here' }, { head: '' }],
      findings.map((finding) => ({
        cells: [
          h(
            'div',
            {},
            finding.what,
            finding.holds || finding.why === undefined ? null : h('small', {}, finding.why),
          ),
          finding.published,
          finding.measured,
          outcome(finding),
        ],
      })),
    ),
    ...(drawn === undefined ? [] : figure(drawn)),
    h('p', { class: 'note' }, setup),
  );

showPage(async (main) => {
  const experiments = await loadJson<readonly ReproducedExperiment[]>();
  main.replaceChildren(
    h('p', { class: 'brand' }, h('b', {}, 'Dissent'), ' reproduce'),
    h(
      'div',
      { class: 'verdict compared' },
      h(
        'div',
        {},
        h('h1', {}, total(experiments)),
        h(
          'p',
          { class: 'claim' },
          `${criterion} Measured with the built-in algorithms in deterministic simulation.`,
        ),
      ),
    ),
    ...experiments.map(section),
  );
});
