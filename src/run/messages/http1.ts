/** The messages of an HTTP/1 connection (RFC 9112). */

import { Backlog, messageBytesMax } from './backlog.ts';
import { inflated, joined, routeOf, splitBody } from './body.ts';
import { type Frame, noBytes, type Splitter } from './frame.ts';
import { ValueSplitter } from './value-splitter.ts';
import { detectValues } from './values.ts';

const headBytesMax = 64 * 1024;
const requestLine = /^([A-Z]+) (\S+) HTTP\/1\.[01]\r\n/;
const statusLine = /^HTTP\/1\.[01] (\d{3})/;

interface Request {
  readonly method: string;
  readonly path: string;
}

/** A message whose head has been read. */
interface Body {
  readonly names: Pick<Frame, 'name' | 'path' | 'exchange'>;
  readonly headEnd: number;
  readonly length: number | 'chunked' | 'until-close';
  /** Undefined once it has turned out to be a stream of messages. */
  parts: Frame[] | undefined;
  /** Finds the messages in a body that has not ended. */
  values?: ValueSplitter;
  bytes: number;
}

function headOf(bytes: Buffer): string {
  const length = bytes.subarray(0, headBytesMax).indexOf('\r\n\r\n');
  return length === -1 ? '' : bytes.toString('latin1', 0, length + 4);
}

export const isHttp1 = (requests: Buffer): boolean =>
  requestLine.test(requests.toString('latin1', 0, headBytesMax));

function lengthIn(head: string, otherwise: Body['length']): Body['length'] {
  if (/^transfer-encoding:.*chunked/im.test(head)) return 'chunked';
  const [, digits] = /^content-length:[ \t]*(\d+)/im.exec(head) ?? [];
  return digits === undefined ? otherwise : Number(digits);
}

/** A body that never ends, or whose chunks hold several values, is a stream of messages. */
function framesOf(parts: readonly Frame[], headEnd: number, end: number | undefined): Frame[] {
  const values =
    parts.length > 1 || end === undefined
      ? splitBody(parts, (all) => detectValues(all).frames)
      : [];
  if (end !== undefined && values.length < 2) return [{ end, payload: inflated(joined(parts)) }];
  return [{ end: headEnd, payload: noBytes }, ...(values.length > 0 ? values : parts)];
}

class Http1Splitter implements Splitter {
  readonly #backlog = new Backlog();
  /** Those without a response, by their exchange. Both directions share it. */
  readonly #requests: Map<number, Request>;
  readonly #isResponse: boolean;
  #exchange = 0;
  #body: Body | undefined;

  constructor(requests: Map<number, Request>, isResponse: boolean) {
    this.#requests = requests;
    this.#isResponse = isResponse;
  }

  get end(): number {
    return this.#backlog.offset;
  }

  split(chunk: Buffer, isWhole = false): Frame[] {
    this.#backlog.add(chunk);
    const frames: Frame[] = [];
    do {
      const body = this.#body ?? this.#readHead();
      if (body === undefined) break;
      const parts: Frame[] = [];
      const hasEnded = this.#readParts(body, parts, isWhole);
      const found =
        body.parts && (hasEnded || isWhole)
          ? framesOf([...body.parts, ...parts], body.headEnd, hasEnded ? this.end : undefined)
          : this.#streamed(body, parts);
      for (const frame of found) frames.push({ ...frame, ...body.names });
      this.#body = hasEnded ? undefined : body;
    } while (this.#body === undefined);
    return frames;
  }

  #streamed(body: Body, parts: readonly Frame[]): Frame[] {
    body.values ??= new ValueSplitter();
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
    return { ...start, headEnd: this.end, parts: [], bytes: 0 };
  }

  #request(head: string): Pick<Body, 'names' | 'length'> | undefined {
    const [, method, path] = requestLine.exec(head) ?? [];
    if (method === undefined || path === undefined) return undefined;
    const exchange = this.#exchange++;
    this.#requests.set(exchange, { method, path });
    return { names: { name: routeOf(method, path), path, exchange }, length: lengthIn(head, 0) };
  }

  #response(head: string): Pick<Body, 'names' | 'length'> | undefined {
    const [, status] = statusLine.exec(head) ?? [];
    if (status === undefined) return undefined;
    const exchange = this.#exchange;
    const { method, path } = this.#requests.get(exchange) ?? {};
    if (!status.startsWith('1')) this.#requests.delete(this.#exchange++);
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
      const [line, digits] =
        /^([\da-f]+).*\r\n/i.exec(backlog.bytes.toString('latin1', 0, 256)) ?? [];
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

export function http1Splitters(): Splitter[] {
  const requests = new Map<number, Request>();
  return [false, true].map((isResponse) => new Http1Splitter(requests, isResponse));
}
