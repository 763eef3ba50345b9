/**
 * A lane per node, and the same events as a list. Both follow the time range of the page and open
 * at the failure.
 */

import { stopCommands } from '../../../run/stop-commands.ts';
import type { ReportData, RunEvent } from '../../../run/types.ts';
import { getHashParam } from '../address.ts';
import type { Chart, ChartOptions } from '../charts/chart.ts';
import type { EventMarks } from '../charts/event-marks.ts';
import { laneKeys } from '../charts/lanes.ts';
import { lanesChart } from '../charts/lanes-chart.ts';
import { h, key, reveal } from '../dom.ts';
import type { NumberedFault } from '../fault-words.ts';
import type { TimeView } from '../time-view.ts';
import { EventList } from './event-list.ts';
import { runEvents } from './run-events.ts';

/**
 * The least that is shown on each side of a failure, ms. Messages take milliseconds, so they need a
 * closer view.
 */
const marginMs = { usual: 500, messages: 25 };

/** The kinds of events that can have a row in a lane, from top to bottom. */
const rowKinds = ['operation', 'protocol', 'log', 'disk'] as const;

function openAtFailure({ results: { evidence }, events }: ReportData, view: TimeView): void {
  const { betweenMs } = evidence?.harm ?? {};
  if (betweenMs === undefined || view.zoomed) return;
  const [fromMs, toMs] = betweenMs;
  const hasMessages = events?.list.some(({ kind, isRoutine }) => kind === 'message' && !isRoutine);
  const margin = Math.max(marginMs[hasMessages ? 'messages' : 'usual'], (toMs - fromMs) / 4);
  view.show(fromMs - margin, toMs + margin);
}

function keysOf(
  { leaderships }: ReportData,
  kinds: ReadonlySet<string>,
  hasFailed: boolean,
): HTMLElement {
  const [leader, deposed, ...others] = laneKeys();
  const keys = [
    leaderships.length > 0 && leader,
    leaderships.some(({ isCounted }) => !isCounted) && deposed,
    ...others,
    kinds.has('message') && h('span', {}, '↘ message, × lost'),
    hasFailed && key('k-tick-unusual', 'unusual'),
    hasFailed && key('k-witness', 'witness'),
  ];
  return h('div', { class: 'keys' }, ...keys.map((one) => one || null));
}

/** What other sections use of the timeline. */
export interface TimelineEvents {
  readonly events: readonly RunEvent[];
  /** The invocations that prove the anomaly. */
  readonly witness: ReadonlySet<number>;
  readonly list: EventList;
  readonly select: (event: RunEvent) => void;
}

export function nodesTimeline(
  data: ReportData,
  faults: readonly NumberedFault[],
  shared: Pick<ChartOptions, 'view' | 'tooltip'>,
): Chart & TimelineEvents {
  const { view } = shared;
  const {
    test: { nodes },
    leaderships,
    era,
    events,
    results: { evidence },
    anomalies: [first],
  } = data;
  const witness = [
    ...(first?.operations ?? []),
    evidence?.harm.source ?? [],
    evidence?.harm.before ?? [],
    evidence?.harm.observed ?? [],
  ].flat();
  const all = runEvents(data, faults);
  const kinds = new Set(all.map(({ kind }) => kind));
  const listed = { events: all, witness: new Set(witness.map(({ index }) => index)) };
  const list: EventList = new EventList({
    ...listed,
    nodes,
    stopsAt: (event) => stopCommands(data.test, event),
    isPartial: events?.isPartial === true,
    onFilter: () => lanes.redraw(),
  });
  const marks: EventMarks = {
    rows: rowKinds.filter((kind) => kinds.has(kind)),
    shown: () => list.shown,
    witness,
    onClick: (timeMs, event) => {
      if (event) return list.select(event);
      list.moveTo(timeMs);
      list.onSelect?.(timeMs);
    },
  };
  const lanes = lanesChart(
    { nodes, leaderships, faults, marks, ...(era !== undefined && { era }) },
    shared,
  );
  const element = h(
    'div',
    { id: 'events' },
    keysOf(data, kinds, evidence !== undefined || first !== undefined),
    lanes.element,
    list.element,
  );
  openAtFailure(data, view);
  if (getHashParam('events') !== undefined) requestAnimationFrame(() => element.scrollIntoView());
  return { ...listed, element, redraw: () => lanes.redraw(), list, select: follow(view, list) };
}

/**
 * Keeps the list within the view, unless it follows a cursor. Returns the function that moves both
 * to an event.
 */
function follow(view: TimeView, list: EventList): TimelineEvents['select'] {
  const isInView = (timeMs = Number.NaN): boolean =>
    Math.max(0, timeMs) >= view.fromMs && timeMs <= view.toMs;
  view.onChange((changed) => {
    if (changed && view.markMs === null && view.zoomed && !isInView(list.currentMs))
      list.moveTo(view.fromMs);
  });
  return (event) => {
    const half = (view.toMs - view.fromMs) / 2;
    if (!isInView(event.timeMs)) view.show(event.timeMs - half, event.timeMs + half);
    reveal(list.element, 'end');
    list.select(event);
    list.focus();
  };
}
