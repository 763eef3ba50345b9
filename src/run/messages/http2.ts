/** The messages of an HTTP/2 connection: each message of a gRPC call, or else each body. */

import { unescape as percentDecoded } from 'node:querystring';
import { grpcStatuses } from '../../adapter/yaml/grpc.ts';
import {
  contentOf,
  flags,
  frameAt,
  headerBytes,
  preface,
  types,
  type Frame as WireFrame,
} from '../../sim/runtime/net/http2/frames.ts';
import { FieldDecoder } from '../../sim/runtime/net/http2/hpack.ts';
import { Backlog, messageBytesMax } from './backlog.ts';
import { encodingIn, joined, routeOf } from './body.ts';
import { type Frame, noBytes, type Splitter } from './frame.ts';

/** One direction of an HTTP/2 stream. */
interface Half {
  /** With the trailers. */
  readonly headers: Map<string, string>;
  /** Of a body other than gRPC's. */
  readonly parts: Frame[];
  partBytes: number;
  /** Of a gRPC message. */
  readonly backlog: Backlog;
  isEnded: boolean;
}

/** By ID: the request and the response. Both directions share it. */
type Streams = Map<number, readonly [Half, Half]>;

const newHalf = (): Half => ({
  headers: new Map(),
  parts: [],
  partBytes: 0,
  backlog: new Backlog(),
  isEnded: false,
});

/** A response may cross the reset of its stream, so that many of the latest streams are kept. */
const resetsKept = 256;

/** A flag for compression, and the length. */
const grpcPrefixBytes = 5;

/**
 * Whether a connection begins with the HTTP/2 preface or, if the client sent nothing, with the
 * server's settings.
 */
export function isHttp2(sent: Buffer, received: Buffer): boolean {
  if (sent.length > 0) return sent.toString('latin1', 0, preface.length) === preface;
  const first = frameAt(received, 0);
  return first?.type === types.settings && first.id === 0 && first.bits === 0;
}

/** `end` is that of the chunk in the connection. */
function grpcMessages({ backlog, headers }: Half, chunk: Buffer, end: number): Frame[] {
  const frames: Frame[] = [];
  if (backlog.bytes.length <= messageBytesMax) backlog.add(chunk);
  for (let { bytes } = backlog; bytes.length >= grpcPrefixBytes; { bytes } = backlog) {
    const size = grpcPrefixBytes + bytes.readUInt32BE(1);
    if (size > bytes.length) break;
    const payload = bytes.subarray(grpcPrefixBytes, size);
    const encoding = bytes[0] === 1 ? encodingIn(headers.get('grpc-encoding')) : undefined;
    frames.push({ end: end - (bytes.length - size), payload, encoding });
    backlog.drop(size);
  }
  return frames;
}

function grpcFrames(
  half: Half,
  frame: WireFrame,
  end: number,
  path: string,
  isResponse: boolean,
): Frame[] {
  const method = path.slice(path.lastIndexOf('/') + 1);
  if (frame.type === types.reset) return [{ end, payload: noBytes, name: `${method} reset` }];
  if (frame.type === types.data) {
    const name = isResponse ? `${method} reply` : method;
    return grpcMessages(half, contentOf(frame), end).map((one) => ({
      end: one.end,
      payload: one.payload,
      encoding: one.encoding,
      isGrpc: true,
      name,
      path,
      exchange: frame.id,
    }));
  }
  const status = half.headers.get('grpc-status') ?? '0';
  if (status === '0') return [];
  const message = percentDecoded(half.headers.get('grpc-message') ?? '');
  const value = `${grpcStatuses[Number(status)] ?? status} ${message}`.trim();
  return [{ end, payload: noBytes, name: `${method} error`, value }];
}

class Http2Splitter implements Splitter {
  readonly #backlog = new Backlog();
  readonly #hpack = new FieldDecoder();
  readonly #block: Buffer[] = [];
  readonly #streams: Streams;
  readonly #side: 0 | 1;
  /** The streams with data that has given no frame, and may never do so. */
  readonly #unread = new Set<Half>();
  readonly #resets: number[] = [];
  /** Whether the stream ends with the header block that is being read. */
  #endsStream = false;
  #isMalformed = false;

  constructor(streams: Streams, side: 0 | 1) {
    this.#streams = streams;
    this.#side = side;
  }

  get end(): number {
    return this.#backlog.offset;
  }

  /** A body that has not ended may be a stream of messages. */
  get doubtfulBytes(): number {
    return this.#isMalformed || this.#unread.size > 0 ? Infinity : 0;
  }

  split(chunk: Buffer, isWhole = false): Frame[] {
    if (this.#isMalformed) return [];
    const backlog = this.#backlog;
    backlog.add(chunk);
    if (this.#side === 0 && this.end === 0) {
      if (backlog.bytes.length < preface.length) return [];
      backlog.drop(preface.length);
    }
    const frames: Frame[] = [];
    try {
      for (let frame = frameAt(backlog.bytes, 0); frame; frame = frameAt(backlog.bytes, 0)) {
        const size = headerBytes + frame.payload.length;
        for (const one of this.#read(frame, this.end + size)) frames.push(one);
        backlog.drop(size);
      }
    } catch (error) {
      // What follows a malformed frame is shown undecoded.
      if (!(error instanceof RangeError)) throw error;
      this.#isMalformed = true;
    }
    if (!isWhole) {
      while (this.#resets.length > resetsKept) this.#streams.delete(this.#resets.shift() as number);
      return frames;
    }
    const unended = [...this.#streams.values()].flatMap((halves) =>
      halves[this.#side].parts.splice(0),
    );
    return [...frames, ...unended].sort((a, b) => a.end - b.end);
  }

  #read(frame: WireFrame, end: number): Frame[] {
    const { type, bits, id } = frame;
    const hasHeaders = type === types.headers || type === types.continuation;
    if (!hasHeaders && type !== types.data && type !== types.reset) return [];
    if (type !== types.continuation) this.#endsStream = (bits & flags.endStream) !== 0;
    if (hasHeaders && this.#side === 0 && !this.#streams.has(id))
      this.#streams.set(id, [newHalf(), newHalf()]);
    const halves = this.#streams.get(id);
    if (hasHeaders) {
      this.#block.push(contentOf(frame));
      if (!(bits & flags.endHeaders)) return [];
      const parts = this.#block.splice(0);
      const block = parts.length === 1 ? (parts[0] as Buffer) : Buffer.concat(parts);
      for (const [name, value] of this.#hpack.decode(block))
        halves?.[this.#side].headers.set(name, value);
    }
    if (type === types.reset) this.#resets.push(id);
    if (halves === undefined || halves[this.#side].isEnded) return [];
    halves[this.#side].isEnded = this.#endsStream || type === types.reset;
    if (type !== types.reset && halves.every(({ isEnded }) => isEnded)) this.#streams.delete(id);
    const half = halves[this.#side];
    const frames = this.#framesOf(half, halves[0], frame, end);
    if (half.parts.length > 0 || half.backlog.bytes.length > messageBytesMax)
      this.#unread.add(half);
    else this.#unread.delete(half);
    return frames;
  }

  #framesOf(half: Half, request: Half, frame: WireFrame, end: number): Frame[] {
    const path = request.headers.get(':path');
    if (path === undefined) return [];
    const isResponse = half !== request;
    const status = half.headers.get(':status') ?? '200';
    const isGrpc = request.headers.get('content-type')?.startsWith('application/grpc');
    if (isGrpc && status === '200') return grpcFrames(half, frame, end, path, isResponse);
    const name = isResponse ? `HTTP ${status}` : routeOf(half.headers.get(':method') ?? '', path);
    const encoding = encodingIn(half.headers.get('content-encoding'));
    const names = { name, path, encoding, exchange: frame.id };
    if (frame.type === types.data && half.partBytes <= messageBytesMax) {
      half.partBytes += frame.payload.length;
      half.parts.push({ end, payload: contentOf(frame), ...names });
    }
    return this.#endsStream ? [{ end, payload: joined(half.parts.splice(0)), ...names }] : [];
  }
}

/**
 * Returns the splitters for the requests and the responses of one HTTP/2 connection. After an
 * upgrade from HTTP/1, stream 1 has the response to the request for `upgradedPath`.
 */
export function http2Splitters(upgradedPath?: string): Splitter[] {
  const streams: Streams = new Map();
  if (upgradedPath !== undefined) {
    const headers = new Map([[':path', upgradedPath]]);
    streams.set(1, [{ ...newHalf(), headers, isEnded: true }, newHalf()]);
  }
  return [new Http2Splitter(streams, 0), new Http2Splitter(streams, 1)];
}
