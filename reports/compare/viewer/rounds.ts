/** The time charts of each round, with the systems stacked on one time axis and scale. */

import type { Chart } from '../../kit/viewer/charts/chart.ts';
import { faultsChart } from '../../kit/viewer/charts/faults-chart.ts';
import { laneKeys } from '../../kit/viewer/charts/lanes.ts';
import { lanesChart } from '../../kit/viewer/charts/lanes-chart.ts';
import { peakRate, throughputChart } from '../../kit/viewer/charts/rates-chart.ts';
import { h, key } from '../../kit/viewer/dom.ts';
import { numbered } from '../../kit/viewer/fault-words.ts';
import { systemName } from '../../kit/viewer/system-mark.ts';
import { onThemeChange } from '../../kit/viewer/theme.ts';
import type { TimeView } from '../../kit/viewer/time-view.ts';
import { toolbar } from '../../kit/viewer/timeline.ts';
import type { Tooltip } from '../../kit/viewer/tooltip.ts';
import type { ComparedRound, ComparedRun, CompareReportData } from '../types.ts';

interface Shared {
  readonly view: TimeView;
  readonly tooltip: Tooltip;
}

interface RoundCharts {
  readonly element: HTMLElement;
  readonly charts: readonly Chart[];
}

function runCharts(
  run: ComparedRun,
  { nodes, systems, faultLooks }: CompareReportData,
  most: number,
  shared: Shared,
): RoundCharts {
  const faults = numbered(run.faults, { faultLooks, faultWords: run.faultWords });
  const strip = faultsChart(faults, shared);
  const rates = throughputChart(run.throughput, faults, shared, most);
  const lanes = lanesChart({ nodes, leaderships: run.leaderships, faults }, shared);
  const element = h(
    'div',
    { class: 'part run' },
    h(
      'h4',
      {},
      systemName(systems, run.system),
      ' ',
      h('span', { class: 'muted' }, 'throughput and leadership'),
    ),
    strip.element,
    rates.element,
    lanes.element,
  );
  return { element, charts: [strip, rates, lanes] };
}

function roundCharts(round: ComparedRound, data: CompareReportData, shared: Shared): RoundCharts {
  const most = Math.max(
    ...data.rounds.flatMap(({ runs }) => runs.map((run) => peakRate(run.throughput))),
  );
  const parts = round.runs.map((run) => runCharts(run, data, most, shared));
  return {
    element: h('div', {}, ...parts.map(({ element }) => element)),
    charts: parts.flatMap(({ charts }) => charts),
  };
}

/** Built when it is first opened: a comparison may have many rounds. */
function roundPart(
  round: ComparedRound,
  data: CompareReportData,
  shared: Shared,
  built: (charts: readonly Chart[]) => void,
): HTMLElement {
  const summary = h(
    'summary',
    {},
    h('b', {}, `Round ${round.round}`),
    ' ',
    h('span', { class: 'muted' }, `seed ${round.seed}`),
  );
  const element = h('details', { class: 'round', 'data-name': `round-${round.round}` }, summary);
  let empty = true;
  element.addEventListener('toggle', () => {
    if (!element.open || !empty) return;
    empty = false;
    const { element: content, charts } = roundCharts(round, data, shared);
    element.append(content);
    built(charts);
  });
  return element;
}

export function compareRounds(data: CompareReportData, shared: Shared): HTMLElement {
  const all: Chart[] = [];
  onThemeChange(() => {
    for (const chart of all) chart.redraw();
  });
  return h(
    'div',
    { id: 'rounds' },
    toolbar(shared.view),
    h(
      'p',
      { class: 'note' },
      `${data.isSameSchedule ? 'All systems have one fault schedule' : 'Each run has its own fault schedule'}; shaded from start to healing. All charts share the time axis and the scale.`,
    ),
    h(
      'div',
      { class: 'keys' },
      key('key-ok', 'succeeded'),
      key('key-refused', 'precondition failed'),
      key('key-fail', 'failed'),
      key('key-info', 'indeterminate'),
      ...laneKeys(),
    ),
    ...data.rounds.map((round) => roundPart(round, data, shared, (charts) => all.push(...charts))),
  );
}
