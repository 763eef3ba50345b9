/** Turns the messages of an event log into events of the timeline. */

import { byteSize, plain, shorten } from '../kit/text.ts';
import type { RunEvent } from '../run/types.ts';
import { condensed, type DecodedMessage, type LoggedEvent, messageLabel } from './event-log.ts';
import { Heartbeats } from './heartbeats.ts';
import {
  bytesText,
  fieldsText,
  isRecord,
  isText,
  namedMessage,
  parseJson,
} from './message-text.ts';

const textMax = 600;
const labelMax = 40;

const printable = (text: string, most: number): string =>
  shorten(
    plain(
      text
        .slice(0, 2 * most)
        .replace(/[\t\r\n]+/g, ' ')
        .trim(),
    ),
    most,
  );

/** The harness, or one of Maelstrom's clients. */
const isClient = (name: string): boolean => /^(client|c\d+)$/.test(name);

/** Parsing a longer text is not worth its time, and it could be nested too deeply. */
const parsedMax = 4000;

/** A Maelstrom message, a write in an unknown format, or one whose bytes were not kept. */
function undecoded({ text, bytes: base64 }: LoggedEvent): DecodedMessage {
  const bytes = Buffer.from(base64 ?? '', 'base64');
  if (!isText(bytes))
    return { label: byteSize(bytes.length), fields: bytesText(bytes), isRaw: true };
  const isJson = text.startsWith('{') && text.length <= parsedMax;
  return (
    (isJson && namedMessage(parseJson(text))) || {
      label: messageLabel(text),
      fields: condensed(text),
    }
  );
}

/** A message of a program's own client, without the glue's ID of its call. */
function callIn(event: LoggedEvent): DecodedMessage {
  const value = parseJson(event.text);
  if (!isRecord(value)) return undecoded(event);
  const { msg_id: _id, in_reply_to: _callId, ...fields } = value;
  const label = isClient(event.node) ? 'request' : 'reply';
  const [only, ...others] = Object.values(fields);
  const content = others.length === 0 && isRecord(only) ? only : fields;
  return namedMessage(fields) ?? { label, fields: content };
}

function textOf({ label, fields, path }: DecodedMessage): string {
  const route = path === undefined || label.endsWith(path) ? '' : `(${path})`;
  const text = fieldsText(fields, textMax - labelMax);
  return [`${text.trim()} `.startsWith(`${label} `) ? '' : label, text, route]
    .filter(Boolean)
    .join(' ');
}

/** It has no arrow, since that of the original ends at its first arrival. */
function duplicateEvent(event: LoggedEvent, message: DecodedMessage): RunEvent {
  const { timeNs, node, to = '', request } = event;
  return {
    timeMs: timeNs / 1e6,
    node: plain(to),
    kind: 'protocol',
    label: printable(`${message.label} again`, labelMax),
    text: printable(`late duplicate from ${node}: ${textOf(message)}`, textMax),
    duplicateFrom: plain(node),
    ...(request !== undefined && { stage: 'duplicate', request }),
  };
}

/** Returns a function that takes the messages in order of time. */
export function messageReader(
  nameOf = ({ label }: DecodedMessage): string => label,
): (event: LoggedEvent) => RunEvent[] {
  const heartbeats = new Heartbeats();
  return (event) => {
    if (event.kind === 'duplicate') {
      const message = undecoded(event);
      return [duplicateEvent(event, { ...message, label: nameOf(message) })];
    }
    const { timeNs, node, to = '', latencyNs, text, decoded, connection } = event;
    const endMs = latencyNs === undefined ? undefined : (timeNs + latencyNs) / 1e6;
    const shown = (label: string, words: string): RunEvent => ({
      timeMs: timeNs / 1e6,
      node: plain(node),
      kind: 'message',
      to: plain(to),
      label: printable(label, labelMax),
      text: printable(words, textMax),
      endMs,
    });
    if (event.kind === 'call') {
      const message = callIn(event);
      return [{ ...shown(message.label, textOf(message)), stage: 'call', request: event.request }];
    }
    // The operations already show the clients' traffic.
    if (isClient(node) || isClient(to))
      return [{ ...shown(messageLabel(text), condensed(text)), isRoutine: true }];
    if (decoded?.length === 0)
      return [{ ...shown('framing', 'framing, or part of a later message'), isRoutine: true }];
    return (decoded ?? [undecoded(event)]).map((message) => {
      const { label, fields, isLost, isRaw } = message;
      // Unlike other statuses, it acknowledges only the delivery.
      if (label === 'HTTP 202' && fields === '') return { ...shown(label, label), isRoutine: true };
      const isHeartbeat = heartbeats.isHeartbeat(node, to, message, connection);
      const name = nameOf(message);
      return {
        ...shown(name, textOf({ ...message, label: name })),
        ...(name !== label && { type: printable(label, labelMax) }),
        ...(isLost && { endMs: undefined }),
        ...(isRaw && { isRaw }),
        ...(isHeartbeat && { isHeartbeat, isRoutine: true }),
      };
    });
  };
}
