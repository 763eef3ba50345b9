/** One message, operation or change of a node in a sequence diagram. */

import type { Step } from '../../../sequence/steps.ts';
import { duration, seconds } from '../../text.ts';
import { type Child, h } from '../dom.ts';
import { type Lifelines, placed } from './lifelines.ts';

/** In columns: how far before its receiver an arrow ends if it does not arrive in this row. */
const shortfall = 0.3;

function arrow(from: number, to: number, look: string, arrives = true): HTMLElement {
  const end = from === to ? to + shortfall : arrives ? to : to - Math.sign(to - from) * shortfall;
  const classes = `seq-arrow seq-${end > from ? 'right' : 'left'} seq-${look}`;
  return placed(h('i', { class: classes }), from, end);
}

const labelOver = (columns: readonly number[], text: string): HTMLElement =>
  placed(
    h('span', { class: 'seq-label' }, h('span', {}, text)),
    Math.min(...columns),
    Math.max(...columns),
  );

function fateText({ fate, isEnd, isSplit, event }: Step): string | undefined {
  const { timeMs, endMs = timeMs } = event;
  if (isEnd) return `arrives after ${duration(endMs - timeMs)}`;
  if (isSplit) return `${fate === 'delayed' ? fate : 'in flight'} until ${seconds(endMs)}`;
  if (fate === 'delayed') return `delayed: takes ${duration(endMs - timeMs)}`;
  return fate === 'lost' ? 'lost' : fate === 'in flight' ? 'in flight at the end' : undefined;
}

interface Parts {
  readonly drawing: readonly Child[];
  readonly words: readonly Child[];
}

function messageParts(steps: readonly Step[], lines: Lifelines): Parts {
  const step = steps[0] as Step;
  const {
    fate,
    isEnd,
    event: { node, text, label = text },
  } = step;
  const receivers = steps.map(({ event }) => event.to ?? '');
  const from = lines.columnOf(node);
  const targets = receivers.map((name) => lines.columnOf(name));
  const arrives = isEnd || (step.event.endMs !== undefined && !step.isSplit);
  const look = fate === 'lost' || arrives ? `${fate}` : 'pending';
  const remark = fateText(step);
  return {
    drawing: [
      ...targets.map((to) => arrow(from, to, look, arrives)),
      labelOver([from, ...targets], label),
      h('span', { class: 'seq-spoken' }, ` from ${node} to ${receivers.join(', ')} `),
    ],
    words: [
      remark === undefined ? null : h('b', { class: `seq-badge seq-${look}` }, remark),
      text.startsWith(label) ? text.slice(label.length).replace(/^,? /, '') : text,
    ],
  };
}

function operationParts({ event, isEnd }: Step, lines: Lifelines): Parts {
  const { node, text, label = text, outcome = 'ok' } = event;
  const column = lines.columnOf(node);
  const [request = '', result = 'ok'] = label.replace(/ — .*/, '').split(' → ');
  const isAnswered = outcome !== 'info';
  const response = outcome === 'ok' ? result : isAnswered ? outcome : 'indeterminate';
  return {
    drawing: [
      isEnd
        ? arrow(column, 0, isAnswered ? 'response' : 'pending', isAnswered)
        : arrow(0, column, 'request'),
      labelOver([0, column], isEnd ? response : request),
    ],
    words: [isEnd || event.endMs === undefined ? text : null],
  };
}

function noteParts({ event: { node, kind, text, label } }: Step, lines: Lifelines): Parts {
  if (lines.columnOf(node) === 0)
    return { drawing: [h('span', { class: 'seq-banner' }, text)], words: [] };
  const word = label ?? (kind === 'process' ? text.replace(/(:| with| \().*/, '') : kind);
  const note = placed(h('span', { class: 'seq-note' }, word), lines.columnOf(node));
  return {
    drawing: [note],
    words: [`${node}${kind === 'log' || kind === 'disk' ? ':' : ''} ${text}`],
  };
}

export function stepRow(steps: readonly Step[], lines: Lifelines): HTMLElement {
  const step = steps[0] as Step;
  const { kind, isNotable, isWitness } = step.event;
  const { drawing, words } =
    kind === 'message'
      ? messageParts(steps, lines)
      : (kind === 'operation' ? operationParts : noteParts)(step, lines);
  const isMarked =
    isWitness ||
    steps.some(({ isQuoted }) => isQuoted) ||
    (step.isKey && (kind === 'operation' || isNotable));
  return h(
    'summary',
    { class: `seq-row seq-of-${kind}${isMarked ? ' seq-evidence' : ''}` },
    h('span', { class: 'seq-time' }, seconds(step.timeMs)),
    lines.cell(step.timeMs, ...drawing),
    h('span', { class: 'seq-words' }, ...words.filter(Boolean)),
  );
}
