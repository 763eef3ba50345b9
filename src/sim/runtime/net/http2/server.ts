/** `http2.createServer` for simulated processes: the core API in cleartext, as gRPC uses it. */

import type { OutgoingHttpHeaders, ServerOptions, ServerStreamResponseOptions } from 'node:http2';
import { Server, type Socket } from 'node:net';
import { refuse, refusing } from '../../kernel/escapes.ts';
import { nodeError } from '../../system-error.ts';
import { preface, settings, types, uint32 } from './frames.ts';
import type { Field } from './hpack.ts';
import { Session } from './session.ts';
import { type Done, fieldsOf, headersOf, Stream } from './stream.ts';

const statusesWithoutBody: readonly unknown[] = [204, 205, 304];

class ServerStream extends Stream {
  headRequest = false;
  headersSent = false;
  readonly pushAllowed = false;
  #waitsForTrailers = false;
  #afterTrailers: (() => void) | undefined;

  respond(headers: OutgoingHttpHeaders = {}, options: ServerStreamResponseOptions = {}): void {
    if (this.closed)
      throw nodeError(Error, 'ERR_HTTP2_INVALID_STREAM', 'The stream has been destroyed');
    if (this.headersSent)
      throw nodeError(Error, 'ERR_HTTP2_HEADERS_SENT', 'Response has already been initiated.');
    const fields = fieldsOf({ ':status': 200, ...headers });
    const endStream =
      options.endStream === true ||
      this.headRequest ||
      statusesWithoutBody.includes(Number(headers[':status']));
    this.headersSent = true;
    this.#waitsForTrailers = options.waitForTrailers === true && !endStream;
    this.sendHeaders(fields, endStream);
    if (endStream) this.end();
  }

  additionalHeaders(headers: OutgoingHttpHeaders): void {
    this.sendHeaders(fieldsOf(headers), false);
  }

  sendTrailers(trailers: OutgoingHttpHeaders): void {
    const fields = fieldsOf(trailers);
    if (fields.length > 0) this.sendHeaders(fields, true);
    this.#afterTrailers?.();
  }

  override onHeaders(fields: readonly Field[], bits: number): void {
    this.emit('trailers', headersOf(fields), bits);
    this.onData(Buffer.alloc(0), 0, bits);
  }

  /** A handler must learn of a cancellation even if it is not reading. */
  override onReset(code: number): void {
    super.onReset(code);
    this.destroy();
  }

  override _write(bytes: Buffer | undefined, encoding: string, done: Done): void {
    if (!this.headersSent && !this.closed) this.respond();
    super._write(bytes, encoding, done);
  }

  override _final(done: Done): void {
    this.#afterTrailers = () => {
      this.#afterTrailers = undefined;
      super._final(done);
      // As in Node, an unread request does not keep its stream open.
      if (this.readableFlowing === null && !this.readableDidRead)
        setImmediate(() => (this.closed ? this.resume() : this.close()));
    };
    if (!(this.#waitsForTrailers && this.isOpen && this.emit('wantTrailers')))
      this.#afterTrailers();
  }
}

for (const name of ['pushStream', 'respondWithFile', 'respondWithFD'])
  Reflect.set(ServerStream.prototype, name, refusing(`Http2Stream.${name}`));

class ServerSession extends Session {
  #awaitedPreface = preface;
  #isAccepting = true;

  constructor(socket: Socket, options: ServerOptions) {
    super(socket);
    const limit = uint32(options.settings?.maxConcurrentStreams ?? 2 ** 32 - 1);
    this.send(types.settings, 0, 0, Buffer.of(0, settings.maxConcurrentStreams, ...limit));
  }

  override goaway(code?: number, lastId?: number, data?: Uint8Array): void {
    super.goaway(code, lastId, data);
    this.#isAccepting = false;
  }

  /** Closing with unread input would reset the connection, and lose the last responses. */
  protected override disconnect(): void {
    if (this.closed) this.socket.end();
    else super.disconnect();
  }

  protected override onData(chunk: Buffer): void {
    const start = chunk.toString('latin1', 0, this.#awaitedPreface.length);
    if (!this.#awaitedPreface.startsWith(start))
      return this.destroy(nodeError(Error, 'ERR_HTTP2_ERROR', 'Protocol error: no client preface'));
    this.#awaitedPreface = this.#awaitedPreface.slice(start.length);
    super.onData(chunk.subarray(start.length));
  }

  protected override onFields(id: number, fields: readonly Field[], bits: number): void {
    if (id <= this.lastId) return super.onFields(id, fields, bits);
    // The client may retry what follows a GOAWAY, so it must not take effect here.
    if (!this.#isAccepting) return;
    this.lastId = id;
    const stream = Object.assign(new ServerStream(this.transport), { id, session: this });
    const headers = headersOf(fields);
    stream.headRequest = headers[':method'] === 'HEAD';
    this.open.set(id, stream);
    this.emit('stream', stream, headers, bits, fields.flat());
    stream.onData(Buffer.alloc(0), 0, bits);
  }
}

const refuseRequestHandler = (): never => refuse('the compatibility API of an HTTP/2 server');

class Http2Server extends Server {
  timeout = 0;
  readonly updateSettings = refusing('Http2Server.updateSettings');
  readonly #sessions = new Set<ServerSession>();

  constructor(options: ServerOptions) {
    super();
    this.on('connection', (socket) => this.#accept(new ServerSession(socket, options)));
    this.on('newListener', (event) => event === 'request' && refuseRequestHandler());
  }

  setTimeout(ms: number, callback?: () => void): this {
    this.timeout = ms;
    return callback ? this.on('timeout', callback) : this;
  }

  override close(closed?: (error?: Error) => void): this {
    super.close(closed);
    for (const session of this.#sessions) session.close();
    return this;
  }

  #accept(session: ServerSession): void {
    this.#sessions.add(session);
    session.on('close', () => this.#sessions.delete(session));
    session.on('error', (error) => this.emit('sessionError', error, session));
    session.on('stream', (...request) => this.emit('stream', ...request));
    session.setTimeout(this.timeout, () => this.emit('timeout', session) || session.destroy());
    this.emit('session', session);
  }
}

export function createHttp2Server(options: ServerOptions = {}, onRequest?: unknown): Server {
  if (typeof options === 'function' || onRequest !== undefined) refuseRequestHandler();
  return new Http2Server(options);
}
