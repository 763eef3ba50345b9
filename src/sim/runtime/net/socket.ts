/**
 * `net.Socket` over a simulated connection. Node's own `http`, and packages such as `ws`, run on
 * top of it unchanged.
 */

import { AsyncResource } from 'node:async_hooks';
import { addAbortSignal, Duplex, type DuplexOptions } from 'node:stream';
import { Timer } from '../globals/timers.ts';
import { refuse } from '../kernel/escapes.ts';
import { current } from '../kernel/running.ts';
import { nodeError, socketError } from '../system-error.ts';
import type { Endpoint } from './endpoint.ts';
import type { TimeoutOptions } from './timeouts.ts';

type Done = (error?: Error | null) => void;

export interface SocketOptions extends Pick<DuplexOptions, 'allowHalfOpen' | 'signal'> {
  readonly port?: number | string;
  readonly host?: string;
  readonly path?: string | null;
  readonly timeout?: number;
  readonly fd?: number;
  readonly onread?: unknown;
  readonly keepAlive?: boolean;
  readonly keepAliveInitialDelay?: number;
}

/** Durations are in ms. */
interface KeepAlive {
  readonly enable?: unknown;
  readonly initialDelay?: number | undefined;
  readonly interval?: number | undefined;
  readonly count?: number | undefined;
}

/** With libuv's defaults. A delay below one second leaves the timing as it is. */
export function keepAliveOptions(given: KeepAlive): TimeoutOptions {
  const { enable, initialDelay = 0, interval = 1000, count = 10 } = given;
  if (!enable || !(initialDelay >= 1000)) return { SO_KEEPALIVE: enable ? 1 : 0 };
  return {
    SO_KEEPALIVE: 1,
    TCP_KEEPIDLE: Math.floor(initialDelay / 1000),
    TCP_KEEPINTVL: Math.max(1, Math.floor(interval / 1000)),
    TCP_KEEPCNT: Math.max(1, count),
  };
}

/** The arguments of `connect` and `listen`: options or a port and host, then a callback. */
export function parseAddress(args: readonly unknown[]): [SocketOptions, (() => void) | undefined] {
  const [first, second] = args;
  const callback = args.findLast((arg) => typeof arg === 'function') as (() => void) | undefined;
  const host = typeof second === 'string' ? { host: second } : {};
  const isPath = typeof first === 'string' && Number.isNaN(Number(first));
  const plain = () => (isPath ? { path: first } : { port: Number(first) || 0, ...host });
  const options: SocketOptions = typeof first === 'object' && first !== null ? first : plain();
  if (options.path) refuse(`the Unix socket ${options.path}`);
  return [options, callback];
}

/** What `node:http` attaches to a socket. An open parser is a garbage collection root. */
interface HttpParser {
  remove(): void;
  close(): void;
}

export class Socket extends Duplex {
  connecting = false;
  bytesRead = 0;
  bytesWritten = 0;
  timeout: number | undefined;
  localAddress: string | undefined;
  localPort: number | undefined;
  localFamily: string | undefined;
  server: object | null = null;
  remoteAddress: string | undefined;
  remotePort: number | undefined;
  remoteFamily: string | undefined;
  parser: HttpParser | null | undefined;
  readonly #process = current();
  readonly #context = new AsyncResource('SimulatedSocket');
  #endpoint: Endpoint | undefined;
  #idle: Timer | undefined;
  /** A write or shutdown that waits for the connection or the window. */
  #blocked: (() => void) | undefined;
  #isReading = true;
  #hasEnded = false;
  #hasRef = true;
  #isCounted = false;
  #resets = false;
  #keepAlive: TimeoutOptions = {};

  constructor(options: SocketOptions = {}) {
    super({ allowHalfOpen: options.allowHalfOpen ?? false, emitClose: false });
    if (options.fd !== undefined) refuse('a socket on a file descriptor');
    if (options.onread !== undefined) refuse('the socket option onread');
    if (options.keepAlive) this.setKeepAlive(true, options.keepAliveInitialDelay);
    if (options.signal) addAbortSignal(options.signal, this);
  }

  get pending(): boolean {
    return this.#endpoint === undefined || this.connecting;
  }

  get bufferSize(): number {
    return this.writableLength;
  }

  get readyState(): string {
    if (this.connecting) return 'opening';
    if (this.readable) return this.writable ? 'open' : 'readOnly';
    return this.writable ? 'writeOnly' : 'closed';
  }

  address(): object {
    return this.pending ? {} : { address: this.localAddress, family: 'IPv4', port: this.localPort };
  }

  connect(...args: unknown[]): this {
    const [{ host = 'localhost', port }, connected] = parseAddress(args);
    const { network } = this.#process.simulation;
    // A closed socket may be connected again.
    if (this.destroyed) Reflect.apply(Reflect.get(this, '_undestroy') as () => void, this, []);
    if (connected) this.once('connect', connected);
    const remote = { address: network.addressOf(host), port: Number(port) };
    const localPort = network.ephemeralPort();
    this.connecting = true;
    const endpoint = network.connect(this.#process, remote.address, remote.port, localPort);
    this.attach(endpoint, localPort, remote);
    return this;
  }

  /** Binds the socket to its end of a connection. */
  attach(endpoint: Endpoint, localPort: number, remote: { address: string; port: number }): void {
    this.#endpoint = endpoint;
    endpoint.timeouts.configure(this.#keepAlive);
    this.#hasEnded = false;
    this.#isReading = true;
    this.localAddress = this.#process.machine.address;
    this.localPort = localPort;
    this.remoteAddress = remote.address;
    this.remotePort = remote.port;
    this.localFamily = 'IPv4';
    this.remoteFamily = 'IPv4';
    this.#count();
    this.#process.simulation.cleanups.add(this.#releaseParser);
    endpoint.onChange = () => this.#context.runInAsyncScope(() => this.#step(endpoint));
    if (endpoint.hasData || endpoint.hasFin || endpoint.error) endpoint.wake();
  }

  /**
   * One notification for each event, as in libuv: the program handles the data before it learns of
   * the end.
   */
  #step(endpoint: Endpoint): void {
    if (this.connecting) return this.#finishConnect(endpoint);
    if (this.#blocked !== undefined && (!endpoint.isWindowFull || endpoint.error)) this.#unblock();
    if (!this.#isReading || this.#hasEnded || this.destroyed) return;
    if (endpoint.hasData) {
      const bytes = endpoint.read() as Buffer;
      if (endpoint.hasData || endpoint.hasFin || endpoint.error) endpoint.wake();
      this.bytesRead += bytes.length;
      this.#resetIdle();
      this.#isReading = false;
      if (this.push(bytes)) this.#isReading = true;
    } else if (endpoint.hasFin) {
      this.#hasEnded = true;
      this.push(null);
      this.read(0);
    } else if (endpoint.error) this.destroy(socketError(endpoint.error, 'read'));
    this.#count();
  }

  #finishConnect(endpoint: Endpoint): void {
    if (endpoint.isConnected) {
      this.connecting = false;
      this.#resetIdle();
      endpoint.wake();
      this.#unblock();
      this.emit('connect');
      this.emit('ready');
    } else if (endpoint.error) {
      const at = { address: this.remoteAddress ?? '', port: this.remotePort ?? 0 };
      this.destroy(socketError(endpoint.error, 'connect', at));
    }
  }

  #unblock(): void {
    const blocked = this.#blocked;
    this.#blocked = undefined;
    blocked?.();
  }

  override _read(): void {
    if (this.#isReading) return;
    this.#isReading = true;
    this.#count();
    const endpoint = this.#endpoint;
    if (endpoint?.hasData || endpoint?.hasFin || endpoint?.error) endpoint.wake();
  }

  /**
   * A socket that is not half-open has been ended by the peer's FIN. Node reports that as a broken
   * pipe.
   */
  override write(chunk: unknown, ...rest: unknown[]): boolean {
    if (this.allowHalfOpen || !this.readableEnded || !this.writableEnded) {
      return super.write(chunk, ...(rest as []));
    }
    const error = nodeError(Error, 'EPIPE', 'This socket has been ended by the other party');
    const done = rest.find((arg) => typeof arg === 'function');
    if (done !== undefined) process.nextTick(done, error);
    this.destroy(error);
    return false;
  }

  override _writev(chunks: { chunk: Buffer }[], done: Done): void {
    const endpoint = this.#endpoint;
    if (this.connecting) {
      this.#blocked = () => this._writev(chunks, done);
      return;
    }
    if (endpoint === undefined) {
      return done(nodeError(Error, 'ERR_SOCKET_CLOSED', 'Socket is closed'));
    }
    if (endpoint.error)
      return done(socketError(endpoint.hasFin ? 'EPIPE' : endpoint.error, 'write'));
    const bytes = Buffer.concat(chunks.map(({ chunk }) => chunk));
    this.bytesWritten += bytes.length;
    this.#resetIdle();
    if (bytes.length > 0) endpoint.write(bytes);
    if (!endpoint.isWindowFull) return done();
    this.#blocked = () => this._writev([], done);
    this.#count();
  }

  override _final(done: Done): void {
    if (this.connecting) {
      this.#blocked = () => this._final(done);
      return;
    }
    this.#endpoint?.shutdown();
    this.#process.request(0, done);
  }

  override _destroy(error: Error | null, done: Done): void {
    this.connecting = false;
    this.#idle?.close();
    this.#idle = undefined;
    this.#endpoint?.close(this.#resets || undefined);
    this.#endpoint = undefined;
    this.#unblock();
    this.#count();
    done(error);
    this.#process.request(0, () => {
      this.#process.simulation.cleanups.delete(this.#releaseParser);
      this.emit('close', Boolean(error));
    });
  }

  destroySoon(): void {
    if (this.writable) this.end();
    if (this.writableFinished) this.destroy();
    else this.once('finish', () => this.destroy());
  }

  resetAndDestroy(): this {
    this.#resets = true;
    return this.destroy();
  }

  setTimeout(ms: number, callback?: () => void): this {
    if (this.destroyed) return this;
    this.timeout = ms;
    if (ms > 0) this.#idle ??= new Timer(() => this.emit('timeout'), ms).unref();
    this.#resetIdle();
    if (callback !== undefined) this[ms > 0 ? 'once' : 'off']('timeout', callback);
    return this;
  }

  #resetIdle(): void {
    this.#idle?.restart(this.timeout || undefined);
  }

  setNoDelay(): this {
    return this;
  }

  setKeepAlive(enable?: unknown, initialDelay?: number, interval?: number, count?: number): this {
    const isOptions = typeof enable === 'object' && enable !== null;
    this.#keepAlive = keepAliveOptions(
      isOptions ? enable : { enable, initialDelay, interval, count },
    );
    this.#endpoint?.timeouts.configure(this.#keepAlive);
    return this;
  }

  /** It has no effect on the simulated network. Clients set it as a hint. */
  setTypeOfService(): this {
    return this;
  }

  getTypeOfService(): never {
    refuse('Socket.getTypeOfService');
  }

  ref(): this {
    this.#hasRef = true;
    return this.#count();
  }

  unref(): this {
    this.#hasRef = false;
    return this.#count();
  }

  /** A socket keeps its process alive while it connects, reads or waits to write. */
  #count(): this {
    const isActive = this.#blocked !== undefined || (this.#isReading && !this.#hasEnded);
    const isCounted = this.#hasRef && this.#endpoint !== undefined && isActive;
    this.#process.handles += Number(isCounted) - Number(this.#isCounted);
    this.#isCounted = isCounted;
    return this;
  }

  readonly #releaseParser = (): void => {
    this.parser?.remove();
    this.parser?.close();
  };
}
