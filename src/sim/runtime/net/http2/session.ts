/**
 * `Http2Session` over any socket. Node's own implementation schedules its writes on the real
 * event loop, so its timing would not repeat from a seed.
 */

import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { refuse } from '../../kernel/escapes.ts';
import { nodeError } from '../../system-error.ts';
import {
  contentOf,
  defaultWindow,
  encodeFrame,
  errorCodes,
  type Frame,
  FrameReader,
  flags,
  payloadMax,
  settings,
  types,
  uint32,
} from './frames.ts';
import { type Field, FieldDecoder } from './hpack.ts';
import type { Stream, Transport } from './stream.ts';

type OnPong = (error: Error | null, durationMs?: number, payload?: Buffer) => void;

const empty = Buffer.alloc(0);

const sessionError = (code: number): Error =>
  nodeError(Error, 'ERR_HTTP2_SESSION_ERROR', `Session closed with error code ${code}`);

const cancelledPing = (): Error =>
  nodeError(Error, 'ERR_HTTP2_PING_CANCEL', 'HTTP2 ping cancelled');

export abstract class Session extends EventEmitter {
  readonly alpnProtocol = 'h2c';
  readonly encrypted = false;
  readonly socket: Socket;
  readonly remoteSettings = { maxConcurrentStreams: 2 ** 32 - 1, initialWindowSize: defaultWindow };
  connecting = false;
  closed = false;
  destroyed = false;
  readonly #reader = new FrameReader();
  readonly #decoder = new FieldDecoder();
  protected readonly open = new Map<number, Stream>();
  readonly #pings: { readonly sentMs: number; readonly onPong: OnPong }[] = [];
  protected readonly transport: Transport = {
    window: defaultWindow,
    initialWindow: defaultWindow,
    endCode: errorCodes.none,
    send: (...frame) => this.send(...frame),
    release: (stream) => this.release(stream),
  };
  /** A HEADERS frame and its continuations so far. */
  #headers: Frame[] = [];
  /** Received bytes that the peer has not been given credit for. */
  #owed = 0;
  #hasGoaway = false;
  /** The last stream that the peer has opened. */
  protected lastId = 0;

  constructor(socket: Socket) {
    super();
    this.socket = socket;
    socket.on('data', (chunk: Buffer) => this.onData(chunk));
    socket.on('error', (error: NodeJS.ErrnoException) => {
      // A peer that has said goodbye may close its socket with unread input.
      this.destroy(error.code === 'ECONNRESET' && this.#hasGoaway ? undefined : error);
    });
    socket.on('close', () => this.#onSocketClose());
    socket.on('timeout', () => this.emit('timeout'));
  }

  get state(): object {
    return {
      localWindowSize: defaultWindow - this.#owed,
      remoteWindowSize: this.transport.window,
    };
  }

  ping(...args: readonly [OnPong] | readonly [Buffer, OnPong]): boolean {
    const [payload, onPong] = args.length === 1 ? [Buffer.alloc(8), args[0]] : args;
    if (this.closed) {
      process.nextTick(onPong, cancelledPing());
      return false;
    }
    this.#pings.push({ sentMs: performance.now(), onPong });
    this.send(types.ping, 0, 0, payload);
    return true;
  }

  setLocalWindowSize(size: number): void {
    if (size > defaultWindow) this.send(types.windowUpdate, 0, 0, uint32(size - defaultWindow));
  }

  settings(): never {
    refuse('Http2Session.settings');
  }

  setTimeout(ms: number, callback?: () => void): void {
    this.socket.setTimeout(ms);
    if (callback) this.once('timeout', callback);
  }

  ref(): void {
    this.socket.ref();
  }

  unref(): void {
    this.socket.unref();
  }

  /** Names the last stream that it has accepted, whichever the caller gives. */
  goaway(code: number = errorCodes.none, _lastId?: number, data: Uint8Array = empty): void {
    this.send(types.goaway, 0, 0, Buffer.concat([uint32(this.lastId), uint32(code), data]));
  }

  /** Lets the existing streams finish. */
  close(closed?: () => void): void {
    if (closed) this.once('close', closed);
    if (!this.closed) this.goaway();
    this.closed = true;
    this.advance();
  }

  destroy(cause?: Error | number | null, given?: number): void {
    if (this.destroyed) return;
    const isCode = typeof cause === 'number';
    const code = isCode ? cause : (given ?? (cause ? errorCodes.internal : errorCodes.none));
    const error = (isCode ? cause !== errorCodes.none && sessionError(cause) : cause) || undefined;
    if (!this.closed || code !== errorCodes.none) this.goaway(code);
    this.destroyed = true;
    this.transport.endCode ||= code;
    this.endStreams(error);
    for (const { onPong } of this.#pings.splice(0)) onPong(cancelledPing());
    this.socket.uncork();
    this.disconnect();
    process.nextTick(() => {
      if (error) this.emit('error', error);
      this.emit('close');
    });
  }

  /** Frames of one tick share a packet. */
  protected send(type: number, bits: number, id: number, payload: Buffer = empty): void {
    const { socket } = this;
    if (this.destroyed || !socket.writable) return;
    if (socket.writableCorked === 0) {
      socket.cork();
      process.nextTick(() => socket.uncork());
    }
    socket.write(encodeFrame({ type, bits, id, payload }));
  }

  protected disconnect(): void {
    this.socket.destroy();
  }

  protected endStreams(error: Error | undefined): void {
    for (const stream of this.open.values()) stream.destroy(error);
  }

  #onSocketClose(): void {
    if (this.destroyed) return;
    for (const stream of this.open.values()) stream.close(errorCodes.cancel);
    this.closed = true;
    this.destroy();
  }

  protected release(stream: Stream): void {
    if (this.open.delete(stream.id ?? 0)) this.advance();
  }

  /** Ends a closed session after its last stream. */
  protected advance(): void {
    if (this.closed && this.open.size === 0) this.destroy();
  }

  protected onData(chunk: Buffer): void {
    try {
      for (const frame of this.#reader.read(chunk)) if (!this.destroyed) this.#onFrame(frame);
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      this.destroy(nodeError(Error, 'ERR_HTTP2_ERROR', `Protocol error: ${error.message}`));
    }
  }

  #onFrame(frame: Frame): void {
    const { type, bits, id, payload } = frame;
    const stream = this.open.get(id);
    switch (type) {
      case types.data:
        this.#owed += payload.length;
        if (this.#owed >= payloadMax) {
          this.send(types.windowUpdate, 0, 0, uint32(this.#owed));
          this.#owed = 0;
        }
        return stream?.onData(contentOf(frame), payload.length, bits);
      case types.headers:
      case types.continuation:
        return this.#onHeaders(frame);
      case types.reset:
        return stream?.onReset(payload.readUInt32BE());
      case types.settings:
        return bits & flags.ack ? undefined : this.#onSettings(payload);
      case types.ping: {
        if (!(bits & flags.ack)) return this.send(types.ping, flags.ack, 0, payload);
        const ping = this.#pings.shift();
        return ping?.onPong(null, performance.now() - ping.sentMs, payload);
      }
      case types.goaway:
        return this.#onGoaway(payload);
      case types.windowUpdate:
        if (id !== 0) return stream?.onCredit(payload.readUInt32BE());
        this.transport.window += payload.readUInt32BE();
        for (const one of this.open.values()) one.onCredit(0);
    }
  }

  #onHeaders(frame: Frame): void {
    this.#headers.push(frame);
    if (!(frame.bits & flags.endHeaders)) return;
    const frames = this.#headers.splice(0);
    // The headers of a closed stream still change the dynamic table.
    const fields = this.#decoder.decode(Buffer.concat(frames.map(contentOf)));
    this.onFields(frame.id, fields, (frames[0] as Frame).bits);
  }

  protected onFields(id: number, fields: readonly Field[], bits: number): void {
    this.open.get(id)?.onHeaders(fields, bits);
  }

  /** The peer will process none of our streams after this one. */
  protected onLastStream(_id: number): void {}

  #onSettings(payload: Buffer): void {
    for (let at = 0; at < payload.length; at += 6) {
      for (const name of ['maxConcurrentStreams', 'initialWindowSize'] as const) {
        if (payload.readUInt16BE(at) === settings[name])
          this.remoteSettings[name] = payload.readUInt32BE(at + 2);
      }
    }
    this.transport.initialWindow = this.remoteSettings.initialWindowSize;
    this.send(types.settings, flags.ack, 0);
    for (const stream of this.open.values()) stream.onCredit(0);
    this.advance();
    this.emit('remoteSettings', this.remoteSettings);
  }

  #onGoaway(payload: Buffer): void {
    const [lastId, code] = [payload.readUInt32BE(), payload.readUInt32BE(4)];
    this.emit('goaway', code, lastId, payload.subarray(8));
    this.#hasGoaway = true;
    this.transport.endCode = code;
    if (code !== errorCodes.none) return this.destroy(sessionError(code), errorCodes.none);
    this.onLastStream(lastId);
    this.close();
  }
}
