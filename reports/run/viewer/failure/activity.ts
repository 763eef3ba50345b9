/** The messages in flight, pending requests, unsynced files and last log lines at the cursor. */

import { pushTo } from '#packages/core/maps';
import { partitionPoint } from '#packages/core/search';
import { byteSize, duration, grouped, plural } from '../../../kit/text.ts';
import { h } from '../../../kit/viewer/dom.ts';
import { fates, isPeerMessage } from '../../../sequence/steps.ts';
import { isFileWrite, unsyncedAt } from '../../../state/unsynced.ts';
import { logText } from '../../../verdict/log-text.ts';
import type { RunEvent } from '../../types.ts';
import type { Failure } from './failure.ts';

const most = { rows: 8, linesPerNode: 3 };

const line = (who: string, text: string, remark: string, look = ''): HTMLElement =>
  h(
    'li',
    { class: look },
    h('b', {}, who),
    h('code', { title: text }, text),
    h('span', { class: 'muted' }, remark),
  );

function part<T>(
  id: string,
  title: string,
  items: readonly T[],
  draw: (item: T) => HTMLElement,
  limit = most.rows,
): HTMLElement {
  const left = items.length - limit;
  return h(
    'div',
    { id },
    h('h3', {}, title, items.length === 0 ? h('span', { class: 'muted' }, ' none seen') : null),
    h('ul', {}, ...items.slice(0, limit).map(draw)),
    left > 0 ? h('small', {}, `and ${grouped(left)} more`) : null,
  );
}

const countUpTo = (events: readonly RunEvent[], atMs: number): number =>
  partitionPoint(events.length, (i) => (events[i] as RunEvent).timeMs <= atMs);

/** By node. */
type Streams = Map<string, RunEvent[]>;

function unsyncedPart(disks: Streams, atMs: number): HTMLElement {
  const files = [...disks].flatMap(([node, own]) =>
    [...unsyncedAt(own, atMs)].map(([path, file]) => ({ node, path, ...file })),
  );
  return part('unsynced', 'Unsynced files', files, ({ node, path, writes, bytes, sinceMs }) => {
    const age = `for ${duration(atMs - sinceMs)}`;
    return line(node, `${path}: ${plural(writes, 'write')}, ${byteSize(bytes)}`, age);
  });
}

function outputPart(logs: Streams, atMs: number): HTMLElement {
  const last = [...logs.values()].flatMap((own) => {
    const end = countUpTo(own, atMs);
    return own.slice(Math.max(0, end - most.linesPerNode), end);
  });
  const draw = ({ node, text, timeMs, isNotable }: RunEvent): HTMLElement =>
    line(node, logText(text), `${duration(atMs - timeMs)} ago`, isNotable ? 'unusual' : '');
  return part('output', 'Last log lines', last, draw, Infinity);
}

/** A kind of event that the run lacks has no part. */
export function activityView({ data, events, cursor }: Failure): () => (HTMLElement | null)[] {
  const streams = (): Streams => new Map(data.test.nodes.map((node) => [node, []]));
  const [logs, disks] = [streams(), streams()];
  const [messages, operations]: [RunEvent[], RunEvent[]] = [[], []];
  for (const event of events) {
    const { kind } = event;
    if (kind === 'operation') operations.push(event);
    else if (kind === 'log') pushTo(logs, event.node, event);
    else if (kind === 'disk' || kind === 'process') pushTo(disks, event.node, event);
    else if (isPeerMessage(event)) messages.push(event);
  }
  const hasFiles = [...disks.values()].some((own) => own.some(isFileWrite));
  const hasOutput = [...logs.values()].some((own) => own.length > 0);
  const fateOf = fates(data.events?.list ?? []);
  const unfinished = new Set(messages.filter((one) => fateOf(one) === 'in flight'));
  // It is unknown when a message was lost, so it shows only as it is sent.
  const endOf = (one: RunEvent): number =>
    one.endMs ?? (unfinished.has(one) ? Infinity : one.timeMs);
  return () => {
    const atMs = cursor.timeMs;
    const inFlight = messages
      .filter((one) => one.timeMs === atMs || (one.timeMs < atMs && atMs < endOf(one)))
      .sort((a, b) => (a.endMs ?? atMs) - (b.endMs ?? atMs));
    const pending = operations.filter(
      (one) => one.timeMs <= atMs && atMs < (one.endMs ?? Infinity),
    );
    const message = (one: RunEvent): HTMLElement => {
      const { node, to, text, endMs } = one;
      const missing = unfinished.has(one) ? 'until the end' : 'never arrives';
      const fate = endMs === undefined ? missing : `arrives in ${duration(endMs - atMs)}`;
      return line(`${node} → ${to}`, text, fate);
    };
    const request = ({ node, text, timeMs }: RunEvent): HTMLElement =>
      line(node, text, `for ${duration(atMs - timeMs)}`);
    return [
      messages.length > 0 ? part('in-flight', 'Messages in flight', inFlight, message) : null,
      hasFiles ? unsyncedPart(disks, atMs) : null,
      hasOutput ? outputPart(logs, atMs) : null,
      part('pending', 'Pending operations', pending, request),
    ];
  };
}
