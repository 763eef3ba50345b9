/** Reassembles captured writes into streams, and splits these into messages. */

import type { CapturedWrite } from '../../sim/runtime/net/capture.ts';
import { preface } from '../../sim/runtime/net/http2/frames.ts';
import type { StreamFormat } from '../../system-kind/message-format.ts';
import { type Framed, framed, type Splitter } from './frame.ts';
import { http1Splitters, isHttp1 } from './http1.ts';
import { http2Splitters, isHttp2 } from './http2.ts';
import { valueSplitters } from './value-splitter.ts';

/** One direction of a TCP connection, or a datagram. */
export interface Stream extends Framed, Pick<CapturedWrite, 'from' | 'to' | 'isResponse'> {
  readonly writes: readonly CapturedWrite[];
  readonly bytes: Buffer;
  /** Whether its frames were inferred from the content, if it has any. */
  readonly isUnframed: boolean;
}

const requestLineMax = 4096;

/** Whether the first bytes of a connection are too few to tell. */
export function mayBecomeHttp(sent: Buffer): boolean {
  if (sent.length > requestLineMax) return false;
  const text = sent.toString('latin1');
  return preface.slice(0, -1).startsWith(text) || /^[A-Z]{1,7}( ([/h][ -~]*\r?)?)?$/.test(text);
}

/**
 * Returns the splitters for the requests and the responses of a connection that begins with these
 * bytes. `isUnframed`: it is not HTTP, and has no declared framing.
 */
export function splittersFor(
  sent: Buffer,
  received: Buffer,
  format: StreamFormat,
): { splitters: Splitter[]; isUnframed: boolean } {
  if (isHttp2(sent, received)) return { splitters: http2Splitters(), isUnframed: false };
  if (isHttp1(sent)) return { splitters: http1Splitters(format.library), isUnframed: false };
  return { splitters: valueSplitters(format), isUnframed: format.framing === undefined };
}

function splitConnection(sent: Buffer, received: Buffer, format: StreamFormat) {
  const { splitters, isUnframed } = splittersFor(sent, received, format);
  const split = splitters.map((one, i) => ({
    frames: one.split(i === 0 ? sent : received, true),
    end: one.end,
    isUnframed,
  }));
  const [requests = [], responses = []] = split.map(({ frames }) => frames);
  for (const [i, frame] of responses.entries()) {
    const name = frame.isRpc && frame.exchange === undefined && requests[i]?.name;
    if (name) responses[i] = { ...frame, name: `${name} reply` };
  }
  return split;
}

function directionsOf(all: readonly CapturedWrite[], format: StreamFormat): Stream[] {
  const sides = [false, true].map((side) => all.filter(({ isResponse }) => isResponse === side));
  const both = sides.map((writes) => Buffer.concat(writes.map(({ bytes }) => bytes)));
  const [sent, received] = both as [Buffer, Buffer];
  const isDatagram = all[0]?.connection === undefined;
  const directions = isDatagram
    ? [{ ...framed([{ end: sent.length, payload: sent }]), isUnframed: false }]
    : splitConnection(sent, received, format);
  return directions.flatMap((split, i) => {
    const writes = sides[i] ?? [];
    if (writes[0] === undefined) return [];
    const { from, to, isResponse } = writes[0];
    return { ...split, from, to, isResponse, writes, bytes: both[i] as Buffer };
  });
}

/**
 * Joins captured writes into streams: one for each direction of a connection, and one for each
 * datagram.
 */
export const streamsOf = (writes: readonly CapturedWrite[], format: StreamFormat): Stream[] =>
  [...Map.groupBy(writes, (write) => write.connection ?? write).values()].flatMap((own) =>
    directionsOf(own, format),
  );
