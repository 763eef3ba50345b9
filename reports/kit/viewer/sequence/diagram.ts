/** The section "Messages": a sequence diagram of the events around the evidence. */

import { stopCommands } from '../../../run/stop-commands.ts';
import type { ReportData, RunEvent, TestFacts } from '../../../run/types.ts';
import { type Row, SequenceLayout } from '../../../sequence/rows.ts';
import { failureMs, isPeerMessage, type Step, sequenceSteps } from '../../../sequence/steps.ts';
import { duration } from '../../text.ts';
import type { Cursor } from '../cursor.ts';
import { h } from '../dom.ts';
import type { TimelineEvents } from '../events/nodes-timeline.ts';
import { stopList } from '../events/stops.ts';
import { hiddenRow } from './hidden-row.ts';
import { Lifelines, placed } from './lifelines.ts';
import { stepRow } from './step-row.ts';

function deliveryText({ node, to, timeMs, endMs }: RunEvent): string {
  const end =
    endMs === undefined ? 'never delivered' : `delivered after ${duration(endMs - timeMs)}`;
  return `${node} → ${to}: sent at ${timeMs.toFixed(3)} ms, ${end}`;
}

function detailsOf(steps: readonly Step[], test: TestFacts, timeline: TimelineEvents): HTMLElement {
  const events = steps.map(({ event }) => event);
  const first = events[0] as RunEvent;
  const link = h('button', { type: 'button', class: 'quiet' }, 'Show among all events');
  link.addEventListener('click', () => timeline.select(first));
  const stops = events.flatMap((event) => stopCommands(test, event));
  return h(
    'div',
    { class: 'seq-details' },
    h('code', {}, first.text),
    ...events.map((event) =>
      event.to === undefined ? null : h('p', { class: 'muted' }, deliveryText(event)),
    ),
    stopList(
      stops.filter(({ purpose }, at) => stops.findIndex((one) => one.purpose === purpose) === at),
    ),
    link,
  );
}

function legend(): HTMLElement {
  const key = (classes: string, text: string): HTMLElement =>
    h('span', {}, h('span', { class: 'seq-sample' }, h('i', { class: classes })), text);
  return h(
    'div',
    { class: 'seq-legend' },
    ...['delivered', 'delayed', 'lost'].map((fate) => key(`seq-arrow seq-right seq-${fate}`, fate)),
    ...['leader', 'paused', 'down'].map((state) => key(`seq-life seq-${state}`, state)),
  );
}

function notesOf({ test, events }: ReportData): HTMLElement[] {
  const { messageNotes = [] } = test;
  const isRaw = messageNotes.length === 0 && events?.list.some((event) => event.isRaw);
  const hints = [
    isRaw &&
      'Some messages are shown as bytes. An adapter’s “proto” or “decoder” decodes them: see docs/messages.md.',
    !events?.hasEveryMessage && 'This page does not hold every message of the run.',
  ];
  return [
    ...messageNotes.map((note) => h('p', { class: 'warning' }, note)),
    ...hints.flatMap((hint) => (hint ? h('p', { class: 'note' }, hint) : [])),
  ];
}

/** Scrolls only the diagram, not the page. What led to the row matters more than what follows. */
function scrollToRow(diagram: HTMLElement, row: HTMLElement | undefined): void {
  if (row === undefined) return;
  const { scrollTop, clientHeight } = diagram;
  const top = row.offsetTop - scrollTop;
  if (top < 0.15 * clientHeight || top > 0.85 * clientHeight)
    diagram.scrollTop = row.offsetTop - 0.7 * clientHeight;
}

function diagram(
  layout: SequenceLayout,
  lines: Lifelines,
  describe: (steps: readonly Step[]) => HTMLElement,
  cursor: Cursor | undefined,
): HTMLElement {
  const names = lines.names.map((name, at) => placed(h('b', { class: 'seq-note' }, name), at));
  const head = h(
    'div',
    { class: 'seq-row seq-head' },
    h('span'),
    h('span', { class: 'seq-lanes' }, ...names),
  );
  const element = h('div', { class: 'seq' });
  element.style.setProperty('--lanes', String(names.length));
  let [rows, drawn]: [Row[], HTMLElement[]] = [[], []];
  let current: Step | undefined;
  const rowOf = (step: Step | undefined): HTMLElement | undefined =>
    step && drawn[rows.findIndex(({ steps }) => steps.includes(step))];
  const draw = (focused?: Step): void => {
    rows = layout.rows();
    drawn = rows.map((row, i) => {
      const previousMs = rows[i - 1]?.steps.at(-1)?.timeMs ?? -Infinity;
      if (row.kind !== 'step')
        return hiddenRow(row, lines, previousMs, (side) => draw(layout.open(row, side)));
      const summary = stepRow(row.steps, lines);
      const { timeMs, event } = row.steps.at(-1) as Step;
      summary.addEventListener('click', () => cursor?.move(timeMs, event, element));
      const details = h('details', {}, summary);
      details.addEventListener('toggle', () => details.append(describe(row.steps)), { once: true });
      return details;
    });
    element.replaceChildren(head, ...drawn);
    rowOf(current)?.setAttribute('aria-current', 'time');
    rowOf(focused)?.querySelector('summary')?.focus({ preventScroll: true });
  };
  cursor?.onMove((mover) => {
    if (element.closest('[hidden]')) return;
    rowOf(current)?.removeAttribute('aria-current');
    current = layout.stepAt(cursor.timeMs, cursor.event);
    if (current && !layout.isOpen(current)) {
      layout.visit(current);
      draw();
    }
    rowOf(current)?.setAttribute('aria-current', 'time');
    if (mover !== element) requestAnimationFrame(() => scrollToRow(element, rowOf(current)));
  });
  draw();
  return element;
}

/** Null unless the run was simulated and its nodes exchanged messages. */
export function messagesSection(
  data: ReportData,
  timeline: TimelineEvents,
  cursor?: Cursor,
): HTMLElement | null {
  const { evidence, world } = data.results;
  if (world !== 'sim' || !data.events?.list.some(isPeerMessage)) return null;
  const steps = sequenceSteps({ ...timeline, evidence });
  const layout = new SequenceLayout(steps, evidence && failureMs(evidence));
  const subject = evidence
    ? 'What the nodes exchanged around the evidence'
    : 'The start of the run';
  return h(
    'section',
    { id: 'messages' },
    h('div', { class: 'heading' }, h('h2', {}, 'Messages'), legend()),
    h('p', { class: 'muted' }, `${subject}. Select a row for its details.`),
    ...notesOf(data),
    diagram(
      layout,
      new Lifelines(data, timeline.events, steps),
      (row) => detailsOf(row, data.test, timeline),
      cursor,
    ),
  );
}
