/** The messages of an HTTP/1 connection (RFC 9112). */

import type { RaftLibrary } from '../../system-kind/messages/raftpb.ts';
import { Backlog, messageBytesMax } from './backlog.ts';
import { encodingIn, joined, routeOf, splitBody } from './body.ts';
import { type Frame, noBytes, type Splitter } from './frame.ts';
import { http2Splitters } from './http2.ts';
import { rafthttpReader } from './raftpb-frames.ts';
import { ValueSplitter, valueSplitters } from './value-splitter.ts';
import { WebSocketSplitter } from './websocket.ts';

const headBytesMax = 64 * 1024;
const requestLine = /^([A-Z]+) (\S+) HTTP\/1\.[01]\r?\n/;
const chunkHead = /^([\da-f]+).*\r\n/i;
const statusLine = /^HTTP\/1\.[01] (\d{3})/;

interface Request {
  readonly method: string;
  readonly path: string;
}

/** What both directions share. */
interface Connection {
  readonly library: RaftLibrary | undefined;
  /** Those without a response, by their exchange. */
  readonly requests: Map<number, Request>;
  /** The last request that offered another protocol. */
  offer?: { readonly protocol: string; readonly path: string; readonly exchange: number };
  upgraded?: readonly Splitter[];
}

function splittersOf(
  { protocol, path }: NonNullable<Connection['offer']>,
  library?: RaftLibrary,
): Splitter[] {
  if (protocol === 'h2c') return http2Splitters(path);
  return protocol === 'websocket'
    ? [new WebSocketSplitter(), new WebSocketSplitter()]
    : valueSplitters({ library });
}

/** A message whose head has been read. */
interface Body {
  readonly names: Pick<Frame, 'name' | 'path' | 'exchange' | 'encoding'>;
  readonly headEnd: number;
  readonly length: number | 'chunked' | 'until-close';
  /** Undefined once it has turned out to be a stream of messages. */
  parts: Frame[] | undefined;
  /** Finds the messages in a body that has not ended. */
  values?: ValueSplitter;
  bytes: number;
}

/** Go's net/rpc ends its lines without a carriage return. */
function headOf(bytes: Buffer): string {
  const start = bytes.subarray(0, headBytesMax);
  const ending = start[start.indexOf('\n') - 1] === 0x0d ? '\r\n\r\n' : '\n\n';
  const length = start.indexOf(ending);
  return length === -1 ? '' : bytes.toString('latin1', 0, length + ending.length);
}

/** Whether the bytes begin with an HTTP/1 request line. */
export const isHttp1 = (requests: Buffer): boolean =>
  requestLine.test(requests.toString('latin1', 0, headBytesMax));

function lengthIn(head: string, otherwise: Body['length']): Body['length'] {
  if (/^transfer-encoding:.*chunked/im.test(head)) return 'chunked';
  const [, digits] = /^content-length:[ \t]*(\d+)/im.exec(head) ?? [];
  return digits === undefined ? otherwise : Number(digits);
}

/** A body that never ends, or whose chunks hold several values, is a stream of messages. */
function framesOf(
  parts: readonly Frame[],
  { headEnd, names }: Body,
  end: number | undefined,
  library?: RaftLibrary,
): Frame[] {
  const read = library && rafthttpReader(names);
  const values =
    read || parts.length > 1 || end === undefined
      ? splitBody(parts, (all) => new ValueSplitter({ read, library }).split(all, true))
      : [];
  if (end !== undefined && values.length < (read ? 1 : 2)) return [{ end, payload: joined(parts) }];
  return [{ end: headEnd, payload: noBytes }, ...(values.length > 0 ? values : parts)];
}

class Http1Splitter implements Splitter {
  readonly #backlog = new Backlog();
  readonly #connection: Connection;
  readonly #isResponse: boolean;
  #exchange = 0;
  #body: Body | undefined;
  #hasSwitched = false;
  /** Reads all that follows an upgrade. */
  #next: Splitter | undefined;

  constructor(connection: Connection, isResponse: boolean) {
    this.#connection = connection;
    this.#isResponse = isResponse;
  }

  get end(): number {
    return this.#backlog.offset + (this.#next?.end ?? 0);
  }

  get doubtfulBytes(): number {
    if (this.#next) return this.#next.doubtfulBytes;
    const [body, { bytes }] = [this.#body, this.#backlog];
    const isInBody =
      body &&
      (body.length !== 'chunked' ||
        (body.parts && chunkHead.test(bytes.toString('latin1', 0, 256))));
    return (body?.values?.doubtfulBytes ?? 0) + (isInBody ? 0 : bytes.length);
  }

  split(chunk: Buffer, isWhole = false): Frame[] {
    if (this.#next) return this.#splitUpgraded(chunk, isWhole);
    this.#backlog.add(chunk);
    const frames: Frame[] = [];
    do {
      if (this.#body === undefined && this.#upgrade())
        return [...frames, ...this.#splitUpgraded(this.#backlog.bytes, isWhole)];
      const body = this.#body ?? this.#readHead();
      if (body === undefined) break;
      const parts: Frame[] = [];
      const hasEnded = this.#readParts(body, parts, isWhole);
      const found =
        body.parts && (hasEnded || isWhole)
          ? framesOf(
              [...body.parts, ...parts],
              body,
              hasEnded ? this.end : undefined,
              this.#connection.library,
            )
          : this.#streamed(body, parts);
      for (const frame of found) frames.push({ ...frame, ...body.names });
      this.#body = hasEnded ? undefined : body;
    } while (this.#body === undefined);
    return frames;
  }

  /** The requests may be split before any response, so their own bytes must show the upgrade. */
  #upgrade(): boolean {
    const connection = this.#connection;
    if (connection.offer === undefined) return false;
    const hasSwitched = this.#isResponse
      ? this.#hasSwitched
      : connection.offer.protocol === 'tunnel' ||
        /^(PRI |[^A-Z])/.test(this.#backlog.bytes.toString('latin1', 0, 4));
    if (!hasSwitched) return false;
    connection.upgraded ??= splittersOf(connection.offer, connection.library);
    this.#next = connection.upgraded[Number(this.#isResponse)];
    return true;
  }

  /** HTTP/2's stream 1 continues the exchange of the offer. */
  #splitUpgraded(chunk: Buffer, isWhole: boolean): Frame[] {
    const offered = this.#connection.offer?.exchange ?? 0;
    return (this.#next?.split(chunk, isWhole) ?? []).map((frame) => ({
      ...frame,
      end: this.#backlog.offset + frame.end,
      exchange: frame.isRpc ? frame.exchange : frame.exchange && frame.exchange - 1 + offered,
    }));
  }

  #streamed(body: Body, parts: readonly Frame[]): Frame[] {
    const { library } = this.#connection;
    body.values ??= new ValueSplitter({ library, read: library && rafthttpReader(body.names) });
    if (parts.length === 0 || body.bytes - body.values.end > messageBytesMax) return [];
    const chunk = joined(parts);
    body.bytes += chunk.length;
    const frames = body.values.split(chunk);
    if (frames.length > 0) body.parts = undefined;
    body.parts?.push({ end: this.end, payload: chunk });
    return frames;
  }

  #readHead(): Body | undefined {
    const head = headOf(this.#backlog.bytes);
    const start = this.#isResponse ? this.#response(head) : this.#request(head);
    if (start === undefined) return undefined;
    this.#backlog.drop(head.length);
    const encoding = encodingIn(/^content-encoding:[ \t]*(.*)/im.exec(head)?.[1]);
    return {
      length: start.length,
      names: { ...start.names, encoding },
      headEnd: this.end,
      parts: [],
      bytes: 0,
    };
  }

  #request(head: string): Pick<Body, 'names' | 'length'> | undefined {
    const [, method, path] = requestLine.exec(head) ?? [];
    if (method === undefined || path === undefined) return undefined;
    const exchange = this.#exchange++;
    this.#connection.requests.set(exchange, { method, path });
    const protocol =
      method === 'CONNECT' ? 'tunnel' : /^upgrade:[ \t]*(\w+)/im.exec(head)?.[1]?.toLowerCase();
    if (protocol !== undefined) this.#connection.offer = { protocol, path, exchange };
    return { names: { name: routeOf(method, path), path, exchange }, length: lengthIn(head, 0) };
  }

  #response(head: string): Pick<Body, 'names' | 'length'> | undefined {
    const [, status] = statusLine.exec(head) ?? [];
    if (status === undefined) return undefined;
    const exchange = this.#exchange;
    const { requests } = this.#connection;
    const { method, path } = requests.get(exchange) ?? {};
    this.#hasSwitched = status === (method === 'CONNECT' ? '200' : '101');
    if (!status.startsWith('1')) requests.delete(this.#exchange++);
    const isEmpty = /^(1..|204|304)/.test(status) || method === 'HEAD' || method === 'CONNECT';
    const length = isEmpty ? 0 : lengthIn(head, 'until-close');
    return { names: { name: `HTTP ${status}`, path, exchange }, length };
  }

  /** Adds the complete parts, and returns whether the body has ended. */
  #readParts({ length }: Body, parts: Frame[], isWhole: boolean): boolean {
    const backlog = this.#backlog;
    const take = (from: number, to: number): boolean => {
      if (to > backlog.bytes.length) return false;
      parts.push({ end: backlog.offset + to, payload: backlog.bytes.subarray(from, to) });
      backlog.drop(to);
      return true;
    };
    if (length === 'until-close') return take(0, backlog.bytes.length) && isWhole;
    if (length !== 'chunked') return take(0, length);
    for (;;) {
      if (backlog.bytes.toString('latin1', 0, 2) === '\r\n') backlog.drop(2);
      const [line, digits] = chunkHead.exec(backlog.bytes.toString('latin1', 0, 256)) ?? [];
      if (line === undefined) return false;
      const size = Number.parseInt(digits as string, 16);
      if (size === 0) break;
      if (!take(line.length, line.length + size)) return false;
    }
    const trailers = headOf(backlog.bytes);
    backlog.drop(trailers.length);
    return trailers !== '';
  }
}

/** Returns the splitters for the requests and the responses of one HTTP/1 connection. */
export function http1Splitters(library?: RaftLibrary): Splitter[] {
  const connection: Connection = { library, requests: new Map() };
  return [false, true].map((isResponse) => new Http1Splitter(connection, isResponse));
}
