/** Arranges the report of a failure around one time cursor. */

import { getHashParam, setHashParam, watchHashParam } from '../../../kit/viewer/address.ts';
import { Cursor } from '../../../kit/viewer/cursor.ts';
import { h } from '../../../kit/viewer/dom.ts';
import type { EventList } from '../../../kit/viewer/events/event-list.ts';
import { evidenceSteps, type Step } from '../../../kit/viewer/events/evidence-steps.ts';
import type { TimelineEvents } from '../../../kit/viewer/events/nodes-timeline.ts';
import { messagesSection } from '../../../kit/viewer/sequence/diagram.ts';
import { banner, brand, causeList, facts, figures } from '../../../kit/viewer/summary.ts';
import type { TimeView } from '../../../kit/viewer/time-view.ts';
import { failureMs } from '../../../sequence/steps.ts';
import { outagesIn } from '../../../state/outages.ts';
import { isBlocked } from '../../../threads/groups.ts';
import { anomaliesSection } from '../anomalies.ts';
import type { Failure } from './failure.ts';
import { scrubber } from './scrubber.ts';
import { sourceSection } from './source.ts';
import { statePane } from './state.ts';
import { stepper } from './stepper.ts';
import { tabs } from './tabs.ts';
import { threadsSection } from './threads.ts';

export interface Sections {
  readonly view: TimeView;
  readonly timeline: TimelineEvents & { readonly element: HTMLElement };
  readonly metrics: readonly (HTMLElement | null)[];
  readonly checks: readonly (HTMLElement | null)[];
  readonly settings: readonly (HTMLElement | null)[];
}

function connect(cursor: Cursor, list: EventList, view: TimeView): void {
  list.onSelect = (timeMs, event) => cursor.move(timeMs, event, list);
  view.moveCursor = (timeMs) => cursor.move(timeMs);
  cursor.onMove((mover) => {
    const { timeMs } = cursor;
    if (mover !== list) list.follow(cursor);
    view.mark(timeMs);
    if (mover === view) return;
    setHashParam('at', String(timeMs));
    const half = (view.toMs - view.fromMs) / 2;
    if (timeMs < view.fromMs || timeMs > view.toMs) view.show(timeMs - half, timeMs + half);
  });
}

/** Opens where a link says, or else where the failure showed. Neither changes the zoom. */
function open({ cursor, evidence, events }: Failure, list: EventList, view: TimeView): void {
  const firstMs = cursor.timeMs;
  watchHashParam('at', (text) => {
    const atMs = text && Number.isFinite(Number(text)) ? Number(text) : firstMs;
    const steps = evidence.steps.filter(({ timeMs }) => timeMs === atMs);
    const cited = steps.map((step) => list.eventOf(step)).findLast(Boolean);
    cursor.move(atMs, cited ?? events.find(({ timeMs }) => timeMs === atMs), view);
  });
}

function firstTab({ data }: Failure, hasMessages: boolean): string {
  if (getHashParam('events') !== undefined) return 'events';
  if (getHashParam('operation') !== undefined) return 'timeline';
  if (data.events?.threads?.nodes.some(({ groups }) => groups.some(isBlocked))) return 'threads';
  if (hasMessages) return 'messages';
  return data.anomalies[0]?.operations.length ? 'anomalies' : 'events';
}

/** A source line precedes the steps of its own instant, which it caused. */
function stepsOf({
  data: { source },
  evidence,
}: Pick<Failure, 'data' | 'evidence'>): readonly Step[] {
  if (source?.kind !== 'traced') return evidence.steps;
  return [...source.lines, ...evidence.steps].sort((a, b) => a.timeMs - b.timeMs);
}

function whyNoLines({ source }: Failure['data']): HTMLElement | null {
  if (source === undefined || (source.kind === 'traced' && source.lines.length > 0)) return null;
  const reason =
    source.kind === 'traced' ? 'no traced step is linked to this failure' : source.reason;
  return h('p', { class: 'note' }, `No source lines: ${reason}`);
}

function evidencePane({ data, steps: all, cursor }: Failure, list: EventList): HTMLElement {
  const steps = evidenceSteps(all, cursor, list);
  const pane = h(
    'details',
    { id: 'evidence', class: 'pane', open: '' },
    h('summary', {}, 'Evidence'),
    causeList(data, steps),
    whyNoLines(data),
  );
  cursor.onMove(() => {
    if (pane.scrollHeight > pane.clientHeight)
      steps.querySelector('[aria-current]')?.scrollIntoView({ block: 'nearest' });
  });
  return pane;
}

export function failurePage(
  given: Pick<Failure, 'data' | 'evidence' | 'faults'>,
  { view, timeline, metrics, checks, settings }: Sections,
): HTMLElement {
  const { data, evidence } = given;
  const { events, list } = timeline;
  // A final check ends its outage at the instant at which it gives up.
  const shownMs = evidence.liveness ? evidence.liveness.toMs - 0.001 : failureMs(evidence);
  const cursor = new Cursor(Number.isFinite(shownMs) ? shownMs : data.durationMs);
  const failure = { ...given, steps: stepsOf(given), events, cursor, outages: outagesIn(events) };
  const messages = messagesSection(data, timeline, cursor);
  const panels = tabs(
    {
      Messages: [messages],
      Source: [data.source?.kind === 'traced' ? sourceSection(data.source, cursor) : null],
      Threads: [data.events?.threads ? threadsSection(data.events.threads) : null],
      Events: [list.element],
      Anomalies: [anomaliesSection(data, view)],
      Timeline: [timeline.element],
      Metrics: [figures(data), ...metrics],
      Checks: checks,
      Settings: [facts(data), ...settings],
    },
    firstTab(failure, messages !== null),
    // A hidden panel cannot scroll to the cursor.
    () => cursor.move(cursor.timeMs, cursor.event, view),
  );
  const element = h(
    'div',
    { class: 'failure' },
    h('header', {}, banner(data), brand(data)),
    h('div', { class: 'time pane' }, scrubber(failure), stepper(failure, list)),
    evidencePane(failure, list),
    statePane(failure),
    panels,
  );
  connect(cursor, list, view);
  open(failure, list, view);
  return element;
}
