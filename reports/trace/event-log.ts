/**
 * The event log of a simulated program: node output, messages, disk operations, faults and
 * operations on one virtual clock.
 */

import type { History, Operation } from '#packages/core/history/operation';
import { nodeCpuRemark } from '#packages/core/metrics/node-cpu';
import { loadRemarks } from '#packages/core/metrics/open-loop';
import { shorten, show } from '../kit/text.ts';
import type { Change } from './change.ts';

/** How the text of a `process` event begins if a stalled connection has filled its buffers. */
export const fullBuffersPrefix = 'has filled its buffers to ';

/**
 * The events of a program's own clients. A `call` is a message from or to one, and a `late-call`
 * its arrival after its connection has broken. The text of a `request` is a JSON list of its
 * operation, key and values, and that of `applied` the index of an entry.
 */
export type ClientEventKind =
  | 'request'
  | 'call'
  | 'late-call'
  | 'disconnect'
  | 'applied'
  | 'return'
  | 'client-fault'
  | 'client-crash';

export interface LoggedEvent {
  /** Virtual time. The workload starts at 0. */
  readonly timeNs: number;
  readonly node: string;
  /** `discarded`: what a power loss took from the disk. `duplicate`: a message arrived again. */
  readonly kind:
    | 'stdout'
    | 'stderr'
    | 'message'
    | 'duplicate'
    | 'disk'
    | 'discarded'
    | 'process'
    | 'fault'
    | 'operation'
    | ClientEventKind;
  /** The receiver of a message. */
  readonly to?: string;
  /** How long a message took. The simulator sets it on delivery, so a lost message has none. */
  latencyNs?: number;
  readonly text: string;
  /** What happened to a process or a disk. */
  readonly change?: Change;
  /** Until the log is written: the index of a message among the captured writes. */
  write?: number;
  /** Until the log is written: a message's size on the network, if it is more than its bytes. */
  wireBytes?: number;
  /** The `id` of the request to which an event of a program's own client belongs. */
  request?: number;
  /** What a node wrote to another, in base64. */
  readonly bytes?: string;
  /** Numbers the TCP connections between nodes. */
  readonly connection?: number;
  /** The end that accepted the connection wrote it. */
  readonly isResponse?: true;
  /** The messages that end in this write. Empty if it has only framing, or part of a message. */
  readonly decoded?: readonly DecodedMessage[];
}

export interface DecodedMessage {
  readonly label: string;
  /** Any JSON value. A string is shown as it is. */
  readonly fields?: unknown;
  /** Of an HTTP request. */
  readonly path?: string;
  /** Its content is in an unknown format, so `fields` shows its bytes. */
  readonly isRaw?: true;
  readonly isResponse?: true;
  /** Its end never arrived, although the start of the write did. */
  readonly isLost?: true;
}

function faultText({ f, value, error }: Operation): string {
  const { resolved, parameters } = Object(value) as { resolved?: string[]; parameters?: object };
  const all = f.startsWith('heal-') ? [] : Object.entries(parameters ?? {});
  const details = all.filter(([name]) => name !== 'kind');
  const words = details.map(([name, one]) => `${name}=${show(one, 60)}`);
  return [f, resolved?.join(','), ...words, error].filter(Boolean).join(' ');
}

function eventOf(line: Operation): LoggedEvent[] {
  const { time: timeNs, type, process, f, key, value, error, node = '' } = line;
  if (process !== 'nemesis') {
    const words = [type, f, key, value === undefined ? '' : show(value, 300), error];
    const text = `process ${process}: ${words.filter((word) => word !== undefined && word !== '').join(' ')}`;
    return [{ timeNs, node, kind: 'operation', text }];
  }
  if (
    type === 'invoke' ||
    f === loadRemarks.step ||
    f === loadRemarks.backlog ||
    f === nodeCpuRemark
  )
    return [];
  if (f === 'phase') return [{ timeNs, node, kind: 'process', text: `phase ${show(value)}` }];
  return [{ timeNs, node, kind: 'fault', text: faultText(line) }];
}

/** Merges what the nodes did with the history of the run. */
export const withHistory = (events: readonly LoggedEvent[], history: History): LoggedEvent[] =>
  [...history.flatMap(eventOf), ...events].sort((a, b) => a.timeNs - b.timeNs);

/** Headers that Node adds to every HTTP message. */
const routineHeader =
  /^(accept(-language|-encoding)?|connection|content-(length|type)|host|keep-alive|sec-fetch-mode|transfer-encoding|user-agent): .*\r\n/gim;

/** An HTTP message on one line, without routine headers and the framing of a single chunk. */
export function condensed(message: string): string {
  const end = message.indexOf('\r\n\r\n');
  if (end === -1 || !/^(\w+ \S+ )?HTTP\/1/.test(message)) return message;
  const head = message.slice(0, end + 2).replace(routineHeader, '');
  const body = message.slice(end + 4).replace(/^[\da-f]+\r\n([\s\S]*)\r\n0\r\n\r\n$/, '$1');
  return `${head.replaceAll('\r\n', '  ')}${body}`;
}

/**
 * The kind of a message, guessed from its first bytes: an HTTP route or status, a `type` field, or
 * the first word.
 */
export function messageLabel(message: string): string {
  const text = message.slice(0, 300);
  const [, ...parts] =
    /^([A-Z]+) (\/[a-z_-]*)\S* HTTP\//i.exec(text) ??
    /^(HTTP)\/1\.\d (\d+)/.exec(text) ??
    /"(?:type|kind|op|method)": ?"([^"]+)"/.exec(text) ??
    /([a-z][a-z_-]+)/i.exec(text) ??
    [];
  return shorten(parts.join(' ') || 'data', 24);
}
