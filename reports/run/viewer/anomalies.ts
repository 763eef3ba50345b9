/** The anomalies: for each its explanation, and its operations as intervals and as a table. */

import { plural } from '../../kit/text.ts';
import { h, reveal, table } from '../../kit/viewer/dom.ts';
import { intervals } from '../../kit/viewer/intervals.ts';
import type { TimeView } from '../../kit/viewer/time-view.ts';
import { groupsOf } from '../../verdict/anomaly-groups.ts';
import { summarizeAnomaly } from '../../verdict/cause.ts';
import type { EvidenceOperation, ReportAnomaly, ReportData } from '../types.ts';
import { cycleDrawing } from './cycle.ts';
import { cycleColumn } from './cycle-column.ts';
import { folded } from './folded.ts';

/** The margin around an anomaly on the timeline, as a fraction of its duration. */
const margin = 0.6;

/** The current width of the page's content, px. A wider diagram scrolls. */
function roomForDiagram(): number {
  const share = getComputedStyle(document.body).getPropertyValue('--content-share');
  return Math.min(1290, Math.max(280, innerWidth * Number(share || 1) - 120));
}

function timelineButton(
  { operations, events = [], scene }: ReportAnomaly,
  view: TimeView,
): HTMLElement[] {
  if (scene === undefined) return [];
  const times = [
    scene.toMs,
    ...operations.flatMap(({ startMs, endMs }) => [startMs, endMs ?? startMs]),
    ...events.map(({ timeNs }) => timeNs / 1e6),
  ];
  const [from, to] = [Math.min(...times), Math.max(...times)];
  const around = Math.max(5, (to - from) * margin);
  const button = h('button', { type: 'button', class: 'quiet' }, 'Show on the timeline');
  button.addEventListener('click', () => {
    view.show(from - around, to + around);
    view.moveCursor?.(scene.toMs);
    reveal(document.getElementById('timeline'));
  });
  return [button];
}

function operationsTable(operations: readonly EvidenceOperation[]): HTMLElement {
  const hasResponses = operations.some((op) => op.rawResponse !== undefined);
  return table(
    'Operations of this anomaly, in order of invocation',
    [
      { head: 'line', number: true, title: 'of history.jsonl, counted from 0' },
      { head: 'operation' },
      { head: 'process', number: true },
      { head: 'node' },
      { head: 'outcome' },
      { head: 'invoked, s', number: true },
      { head: 'completed, s', number: true },
      { head: '' },
      ...(hasResponses ? [{ head: 'response' }] : []),
    ],
    operations.map((op) => ({
      ...(op.impossible ? { mark: 'impossible' } : {}),
      cells: [
        String(op.index),
        h('code', {}, op.text),
        op.process,
        op.node,
        op.error === undefined ? op.outcome : `${op.outcome}: ${op.error}`,
        (op.startMs / 1000).toFixed(6),
        op.endMs === null ? 'unknown' : (op.endMs / 1000).toFixed(6),
        op.impossible ? h('b', {}, 'illegal') : null,
        ...(hasResponses ? [h('code', {}, op.rawResponse ?? '')] : []),
      ],
    })),
  );
}

/** The width that a ring needs, px. Below it, the boxes form a column. */
const ringWidth = 500;

/** The dependency cycle, if the anomaly is one. */
function ring({ cycle }: ReportAnomaly): HTMLElement[] {
  const draw = roomForDiagram() < ringWidth ? cycleColumn : cycleDrawing;
  const drawing = cycle === undefined ? null : draw(cycle);
  if (drawing === null) return [];
  const label = 'The dependency cycle: each transaction must precede the next';
  return [
    h(
      'div',
      { class: 'scroll diagram', tabindex: '0', role: 'region', 'aria-label': label },
      drawing,
    ),
    h(
      'p',
      { class: 'note' },
      'Each arrow points to the transaction that must come later. ww: write dependency (overwrote or appended after); wr: read dependency (observed the write); rw: anti-dependency (missed the write); process: session order; realtime: completed before the other was invoked.',
    ),
  ];
}

/** On a narrow screen, the illegal operation may be out of view. */
function showCulprit(drawing: HTMLElement): void {
  const culprit = drawing.querySelector('.impossible');
  if (culprit === null) return;
  const beyond = culprit.getBoundingClientRect().right - drawing.getBoundingClientRect().right;
  if (beyond > 0) drawing.scrollLeft = beyond + 12;
}

/** Keeps the names of lanes visible while the lanes scroll. */
function keepNames(drawing: HTMLElement): void {
  const names = drawing.querySelectorAll('.process:not(.beside)');
  drawing.addEventListener('scroll', () => {
    for (const name of names) name.setAttribute('x', String(drawing.scrollLeft));
  });
}

/** Empty for an anomaly without operations, such as a violated invariant. */
function pictured({ operations, left }: ReportAnomaly): HTMLElement[] {
  if (operations.length === 0) return [];
  const impossible = operations.find((op) => op.impossible);
  const label = `${operations.length} operations as intervals over time${impossible === undefined ? '' : `; ${impossible.text} is illegal`}`;
  const drawing = h(
    'div',
    { class: 'scroll diagram', tabindex: '0', role: 'region', 'aria-label': label },
    intervals(operations, label, roomForDiagram()),
  );
  keepNames(drawing);
  requestAnimationFrame(() => showCulprit(drawing));
  return [
    drawing,
    h(
      'p',
      { class: 'note' },
      'Each bar runs from the invocation of an operation to its completion; the operation took effect at some point in between. The order along the axis is exact, distances are not to scale.',
      left > 0
        ? ` ${plural(left, 'more operation is', 'more operations are')} part of this and not shown.`
        : null,
    ),
    h(
      'details',
      { class: 'evidence' },
      h('summary', {}, 'The operations as a table'),
      operationsTable(operations),
    ),
  ];
}

/** The circumstances and the witness of an anomaly. */
const proof = (one: ReportAnomaly, view: TimeView): readonly HTMLElement[] => [
  ...meanwhile(one),
  h('p', { class: 'explanation' }, one.explanation),
  ...ring(one),
  ...pictured(one),
  ...timelineButton(one, view),
];

function meanwhile({ scene }: ReportAnomaly): HTMLElement[] {
  const words = scene?.circumstances.join(' ') ?? '';
  return words === '' ? [] : [h('p', { class: 'circumstances' }, h('b', {}, 'Meanwhile: '), words)];
}

/** The first anomaly in full, and the others collapsed. */
function group(anomalies: readonly ReportAnomaly[], view: TimeView): readonly HTMLElement[] {
  const [first, ...others] = anomalies;
  if (first === undefined) return [];
  const { name, checker } = first;
  const times = others.length === 0 ? '' : `${anomalies.length} examples, `;
  return [
    h('h3', {}, name, ' ', h('span', { class: 'muted' }, `${times}found by ${checker}`)),
    ...proof(first, view),
    ...(others.length === 0
      ? []
      : [
          h('h4', {}, plural(others.length, 'more like it', 'more like it')),
          ...others.map((one) => folded(summarizeAnomaly(one), () => proof(one, view))),
        ]),
  ];
}

/** Null if there is no anomaly. */
export function anomaliesSection({ anomalies }: ReportData, view: TimeView): HTMLElement | null {
  const [first, ...others] = groupsOf(anomalies);
  if (first === undefined) return null;
  return h(
    'section',
    { id: 'anomalies' },
    h('h2', {}, 'Anomalies'),
    h('article', { class: 'anomaly' }, ...group(first, view)),
    ...(others.length === 0 ? [] : [h('h3', {}, 'More anomalies')]),
    ...others.map((one) =>
      folded(one[0] === undefined ? '' : summarizeAnomaly(one[0]), () => group(one, view)),
    ),
  );
}
