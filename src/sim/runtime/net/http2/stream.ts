/** `Http2Stream`: the flow control and lifetime that both ends of a request share. */

import type { OutgoingHttpHeaders } from 'node:http2';
import { Duplex } from 'node:stream';
import { nodeError } from '../../system-error.ts';
import { errorCodes, errorNames, flags, payloadMax, types, uint32 } from './frames.ts';
import { encodeFields, type Field } from './hpack.ts';

export type Done = (error?: Error | null) => void;

/** The session, as its streams see it. */
export interface Transport {
  /** The connection's send window. */
  window: number;
  /** The send window of a new stream. */
  initialWindow: number;
  /** The error code with which the session is ending, or 0. */
  endCode: number;
  send(type: number, bits: number, id: number, payload?: Buffer): void;
  release(stream: Stream): void;
}

/** RFC 9113, section 8.2.2. */
const connectionSpecific =
  /^(?:connection|upgrade|http2-settings|keep-alive|proxy-connection|transfer-encoding|te)$/;

function fieldOf(given: string, value: unknown): Field {
  const name = given.toLowerCase();
  if (!connectionSpecific.test(name) || (name === 'te' && value === 'trailers'))
    return [name, String(value)];
  const message = `HTTP/1 Connection specific headers are forbidden: "${name}"`;
  throw nodeError(TypeError, 'ERR_HTTP2_INVALID_CONNECTION_HEADERS', message);
}

export const fieldsOf = (headers: OutgoingHttpHeaders): Field[] =>
  Object.entries(headers).flatMap(([name, values]) =>
    [values ?? []].flat().map((value) => fieldOf(name, value)),
  );

/** As in Node, a cancelled stream ends without an error. */
function errorOf(code: number): Error | null {
  if (code === errorCodes.none || code === errorCodes.cancel) return null;
  const message = `Stream closed with error code ${errorNames[code] ?? code}`;
  return nodeError(Error, 'ERR_HTTP2_STREAM_ERROR', message);
}

export function headersOf(fields: readonly Field[]): Record<string, unknown> {
  const headers = Object.create(null) as Record<string, unknown>;
  for (const [name, same] of Map.groupBy(fields, ([one]) => one)) {
    const values = same.map(([, value]) => value);
    if (name === ':status') headers[name] = Number(values[0]);
    else headers[name] = name === 'set-cookie' ? values : values.join(', ');
  }
  return headers;
}

export abstract class Stream extends Duplex {
  /** Undefined while it waits for the connection, or for other streams to end. */
  id: number | undefined;
  rstCode: number = errorCodes.none;
  aborted = false;
  #isClosed = false;
  readonly #transport: Transport;
  /** The send window, relative to the initial one. */
  #credit = 0;
  /** Received bytes that the peer has not been given credit for. */
  #owed = 0;
  /** `bytes` is undefined for the end of the body. */
  #outgoing: { bytes: Buffer | undefined; readonly done: Done } | undefined;
  #hasEndedWithHeaders = false;
  #hasSentEnd = false;
  #hasReceivedEnd = false;
  #isReset = false;
  #idle: NodeJS.Timeout | undefined;

  constructor(transport: Transport) {
    super();
    this.#transport = transport;
  }

  get pending(): boolean {
    return this.id === undefined;
  }

  /** Whether HTTP/2 has closed it, which may be before its data was read. */
  // @ts-expect-error: Node declares an accessor of streams as a property.
  override get closed(): boolean {
    return this.#isClosed;
  }

  /** Without an error, a body that has ended is still sent in full. */
  close(code: number = errorCodes.none, closed?: () => void): void {
    if (this.#isClosed) return;
    if (closed) this.once('close', closed);
    const isDraining = code === errorCodes.none && this.writableEnded && !this.writableFinished;
    const reset = (): void => {
      if (this.isOpen) this.#transport.send(types.reset, 0, this.id as number, uint32(code));
      this.onReset(code);
    };
    this.#markClosed(code);
    if (isDraining) this.once('finish', reset);
    else reset();
  }

  #markClosed(code: number): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.rstCode = code;
    if (this.writableEnded) return;
    this.aborted = true;
    this.emit('aborted');
  }

  /** Both directions have ended, or the stream was reset. */
  #release(): void {
    this.#isClosed = true;
    this.#transport.release(this);
  }

  setTimeout(ms: number, callback?: () => void): this {
    clearTimeout(this.#idle);
    this.#idle = ms > 0 ? setTimeout(() => this.emit('timeout'), ms).unref() : undefined;
    return callback ? this.once('timeout', callback) : this;
  }

  protected sendHeaders(fields: readonly Field[], isLast: boolean): void {
    if (!this.isOpen) return;
    this.#hasEndedWithHeaders = isLast;
    const block = encodeFields(fields);
    for (let at = 0; at < block.length; at += payloadMax) {
      const bits =
        (at + payloadMax >= block.length ? flags.endHeaders : 0) |
        (at === 0 && isLast ? flags.endStream : 0);
      this.#transport.send(
        at === 0 ? types.headers : types.continuation,
        bits,
        this.id as number,
        block.subarray(at, at + payloadMax),
      );
    }
  }

  abstract onHeaders(fields: readonly Field[], bits: number): void;

  /** `size` includes padding. */
  onData(bytes: Buffer, size: number, bits: number): void {
    if (this.#hasReceivedEnd) return;
    this.#idle?.refresh();
    this.#owed += size;
    if (bytes.length > 0 && this.push(bytes)) this._read();
    if (bits & flags.endStream) this.#endInput();
  }

  /** Sends as much as flow control allows. */
  onCredit(increment: number): void {
    this.#credit += increment;
    const [id, outgoing, transport] = [this.id, this.#outgoing, this.#transport];
    if (outgoing === undefined || (id === undefined && !this.#isReset)) return;
    while (this.isOpen && outgoing.bytes?.length) {
      const size = Math.min(
        outgoing.bytes.length,
        payloadMax,
        transport.window,
        transport.initialWindow + this.#credit,
      );
      if (size <= 0) return;
      transport.send(types.data, 0, id as number, outgoing.bytes.subarray(0, size));
      outgoing.bytes = outgoing.bytes.subarray(size);
      transport.window -= size;
      this.#credit -= size;
    }
    this.#outgoing = undefined;
    if (outgoing.bytes === undefined) {
      if (this.isOpen && !this.#hasEndedWithHeaders)
        transport.send(types.data, flags.endStream, id as number);
      this.#hasSentEnd = true;
      if (!this.isOpen) this.#release();
    }
    outgoing.done();
  }

  onReset(code: number): void {
    if (this.#isReset) return;
    this.#isReset = true;
    this.#markClosed(code);
    if (errorOf(code) !== null) {
      this.destroy();
      return;
    }
    this.#endInput();
    this.onCredit(0);
    if (!this.writableEnded) this.end();
  }

  protected get isOpen(): boolean {
    return !this.pending && !this.#isReset && !(this.#hasSentEnd && this.#hasReceivedEnd);
  }

  #endInput(): void {
    this.#hasReceivedEnd = true;
    this.push(null);
    this.read(0);
    if (!this.isOpen) this.#release();
  }

  override _read(): void {
    if (this.#owed < payloadMax || !this.isOpen) return;
    this.#transport.send(types.windowUpdate, 0, this.id as number, uint32(this.#owed));
    this.#owed = 0;
  }

  override _write(bytes: Buffer | undefined, _encoding: string, done: Done): void {
    this.#idle?.refresh();
    this.#outgoing = { bytes, done };
    this.onCredit(0);
  }

  override _final(done: Done): void {
    this._write(undefined, '', done);
  }

  override _destroy(error: Error | null, done: Done): void {
    const { endCode } = this.#transport;
    const own = error?.name === 'AbortError' ? errorCodes.cancel : errorCodes.internal;
    const code = error ? endCode || own : this.#isClosed ? this.rstCode : endCode;
    if (this.isOpen) this.#transport.send(types.reset, 0, this.id as number, uint32(code));
    this.#isReset = true;
    this.#markClosed(code);
    this.push(null);
    clearTimeout(this.#idle);
    this.#release();
    done(error ?? errorOf(code));
  }
}
