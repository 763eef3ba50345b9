/** Throughput and latency of all systems over one time axis, below the faults. */

import type { Timeline } from '#packages/core/metrics/timeline';
import { systemClass, systemDash } from '../../kit/system-look.ts';
import { duration, significant } from '../../kit/text.ts';
import { type Chart, type ChartOptions, chart } from '../../kit/viewer/charts/chart.ts';
import { faultsChart } from '../../kit/viewer/charts/faults-chart.ts';
import { plotOf } from '../../kit/viewer/charts/quantities.ts';
import type { Series } from '../../kit/viewer/charts/series.ts';
import { h, s } from '../../kit/viewer/dom.ts';
import { drawBands, type NumberedFault } from '../../kit/viewer/fault-words.ts';
import { systemColor, systemName } from '../../kit/viewer/system-mark.ts';
import { onThemeChange } from '../../kit/viewer/theme.ts';
import { toolbar } from '../../kit/viewer/timeline.ts';
import { capital } from '../text.ts';
import type { CompareReportData } from '../types.ts';

type Shared = Pick<ChartOptions, 'view' | 'tooltip'>;

/** The faults under the names that the table below uses. */
const faultsOf = ({ firings }: CompareReportData): NumberedFault[] =>
  firings.map(({ fault, role, title, startMs, endMs }, i) => ({
    number: i + 1,
    state: '',
    texture: 'diagonal',
    words: title,
    title: capital(title),
    fault: {
      kind: fault,
      target: role,
      resolved: [],
      startMs,
      endMs,
      outcome: { kind: 'installed' },
      timeToFirstOkMs: null,
      recoveryMs: null,
      unavailableMs: 0,
    },
  }));

const lineSample = (at: number): SVGSVGElement =>
  s(
    'svg',
    { class: `sample ${systemClass(at)}`, viewBox: '0 0 34 8', 'aria-hidden': 'true' },
    s('path', { d: 'M0 4H34', 'stroke-dasharray': systemDash(at).join(' ') }),
  );

interface Quantity {
  readonly name: string;
  readonly key: keyof Timeline;
  readonly words: (value: number) => string;
  /** Latency spans orders of magnitude between a healthy cluster and an election. */
  readonly isLogarithmic: boolean;
}

const quantities: readonly Quantity[] = [
  {
    name: 'Throughput',
    key: 'throughput',
    words: (value) => (value === 0 ? '0' : `${significant(value)}/s`),
    isLogarithmic: false,
  },
  { name: 'p50 latency', key: 'p50Ms', words: duration, isLogarithmic: true },
  { name: 'p99 latency', key: 'p99Ms', words: duration, isLogarithmic: true },
];

function quantityChart(
  { name, key, words, isLogarithmic }: Quantity,
  data: CompareReportData,
  shared: Shared,
): Chart {
  const { systems, timeline } = data;
  const { binMs } = timeline;
  const lines = systems.map((system) => timeline.systems[system]?.[key] ?? []);
  const seen = lines.flat().filter((value) => value !== null);
  const floor = Math.floor(Math.log10(Math.min(1e6, ...seen)));
  const y = (value: number): number => (isLogarithmic ? Math.log10(value) - floor : value);
  const series = lines.map(
    (values, at): Series => ({
      points: values.flatMap((value, bin) =>
        value === null ? [] : [[(bin + 0.5) * binMs, y(value)] as const],
      ),
      look: { kind: 'line', dash: systemDash(at) },
      color: () => systemColor(at),
    }),
  );
  const faults = faultsOf(data);
  return chart({
    ...shared,
    name,
    label: `${name} of ${systems.join(' and ')} over time`,
    axis: key === 'p99Ms',
    height: () => 68,
    plot: plotOf({
      series,
      most: isLogarithmic
        ? Math.max(2, Math.ceil(Math.max(0, ...seen.map(y)))) * 1.1
        : Math.max(1, ...seen) * 1.1,
      words: (value) =>
        words(isLogarithmic ? Number((10 ** (value + floor)).toPrecision(2)) : value),
      range: () => [shared.view.fromMs, shared.view.toMs],
    }),
    draw: (frame) => drawBands(frame, faults),
    hover(frame, x) {
      const bin = Math.floor(frame.ms(x) / binMs);
      const found = lines.flatMap((values, at) => {
        const value = values[bin] ?? null;
        return value === null ? [] : [`${systems[at]}: ${words(value)}`];
      });
      const span = `${name}, ${duration(bin * binMs)} to ${duration((bin + 1) * binMs)}`;
      return found.length === 0 ? null : { lines: [span, ...found] };
    },
  });
}

export function overTime(data: CompareReportData, shared: Shared): HTMLElement {
  const { systems } = data;
  // The default description has the metrics of one run, which a fault of all runs lacks.
  const strip = faultsChart(faultsOf(data), shared, ({ title, fault }) => ({
    lines: [title, `${duration(fault.startMs)} to ${duration(fault.endMs)} on average`],
  }));
  const charts = quantities.map((quantity) => quantityChart(quantity, data, shared));
  onThemeChange(() => {
    for (const one of [strip, ...charts]) one.redraw();
  });
  const row = (name: string, { element }: Chart): HTMLElement =>
    h('div', { class: 'quantity' }, h('span', {}, name), element);
  return h(
    'section',
    { id: 'over-time' },
    h(
      'div',
      { class: 'heading' },
      h('h2', {}, 'Over time'),
      ...systems.map((system, at) =>
        h('span', {}, lineSample(at), ' ', systemName(systems, system)),
      ),
      h('span', { class: 'muted' }, 'all rounds pooled; latency of successes on a log scale'),
      toolbar(shared.view),
    ),
    row('', strip),
    ...charts.map((one, at) => row(quantities[at]?.name ?? '', one)),
  );
}
