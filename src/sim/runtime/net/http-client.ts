/**
 * The HTTP/1.1 client under `fetch`, directly on simulated connections. The client that comes with
 * `fetch` keeps one list of timers for the whole thread, and `node:http` would cost more than all
 * the rest of a request.
 */

import { Timer } from '../globals/timers.ts';
import { refuse } from '../kernel/escapes.ts';
import { current, perProcess } from '../kernel/running.ts';
import { socketError } from '../system-error.ts';
import type { Endpoint } from './endpoint.ts';
import { HttpResponse } from './http-response.ts';
import { keepAliveOptions } from './socket.ts';

/**
 * As in Node's `fetch`: how long a connection stays open unused, and how much sooner than the
 * server it gives up.
 */
const defaultIdleMs = 4000;
const idleMarginMs = 2000;
const keepAlive = { enable: true, initialDelay: 60_000 };

export type Origin = Pick<URL, 'protocol' | 'host' | 'hostname' | 'port'>;

/** The unused connections by host and port, the most recently used last. */
const poolsOf = perProcess(() => new Map<string, Connection[]>());

class Connection {
  readonly #process = current();
  readonly #pool: Connection[];
  readonly #remote: { readonly address: string; readonly port: number };
  readonly #endpoint: Endpoint;
  #unsent: Buffer[] | undefined = [];
  #exchange: Exchange | undefined;
  #idle: Timer | undefined;

  constructor({ hostname, port }: Origin, pool: Connection[]) {
    const { network } = this.#process.simulation;
    const address = network.addressOf(hostname.replace(/^\[|\]$/g, ''));
    this.#pool = pool;
    this.#remote = { address, port: Number(port || 80) };
    const localPort = network.ephemeralPort();
    this.#endpoint = network.connect(this.#process, address, this.#remote.port, localPort);
    this.#endpoint.timeouts.configure(keepAliveOptions(keepAlive));
    this.#endpoint.onChange = () => this.#step();
  }

  begin(exchange: Exchange): void {
    this.#exchange = exchange;
    this.#process.handles += 1;
    this.#idle?.restart(undefined);
  }

  write(bytes: Buffer): void {
    if (this.#unsent === undefined) this.#endpoint.write(bytes);
    else this.#unsent.push(bytes);
  }

  /** Ends the exchange, and keeps the connection for `idleMs`. */
  release(idleMs: number): void {
    this.#exchange = undefined;
    this.#process.handles -= 1;
    if (idleMs <= 0) return this.#endpoint.close();
    this.#pool.push(this);
    if (this.#idle === undefined) this.#idle = new Timer(() => this.#discard(), idleMs).unref();
    else this.#idle.restart(idleMs);
  }

  /** One notification for each event, as on a socket. */
  #step(): void {
    const endpoint = this.#endpoint;
    const exchange = this.#exchange;
    const isOver = endpoint.hasFin || endpoint.error !== undefined;
    if (exchange === undefined) {
      if (isOver || endpoint.hasData) this.#discard();
      return;
    }
    if (this.#unsent !== undefined && endpoint.isConnected) {
      endpoint.write(Buffer.concat(this.#unsent));
      this.#unsent = undefined;
    }
    if (endpoint.hasData) {
      const bytes = endpoint.read() as Buffer;
      if (isOver || endpoint.hasData) endpoint.wake();
      exchange.receive(bytes);
    } else if (endpoint.hasFin) exchange.receive(undefined);
    else if (endpoint.error !== undefined) {
      const { error, isConnected } = endpoint;
      exchange.abort(
        isConnected ? socketError(error, 'read') : socketError(error, 'connect', this.#remote),
      );
    }
  }

  #discard(): void {
    this.#idle?.close();
    this.#pool.splice(this.#pool.indexOf(this), 1);
    this.#endpoint.close();
  }
}

function connectionTo(url: Origin): Connection {
  if (url.protocol !== 'http:') refuse(`TLS (${url.protocol}//${url.host})`);
  const pools = poolsOf();
  const pool = pools.get(url.host) ?? [];
  pools.set(url.host, pool);
  return pool.pop() ?? new Connection(url, pool);
}

const closedEarly = (): Error =>
  Object.assign(new Error('other side closed'), { name: 'SocketError', code: 'UND_ERR_SOCKET' });

/** One request and its response. */
export class Exchange {
  readonly response: HttpResponse;
  /** Why the response will not be completed. */
  failure: { readonly error: unknown } | undefined;
  /** Called when more of the response has arrived, and when the exchange fails. */
  onChange: () => void = () => undefined;
  /** Called once, when it is complete or has failed. */
  onOver: (() => void) | undefined;
  #connection: Connection | undefined;
  /** The request line and headers, until they are sent with the first part of the body. */
  #head: string;
  #isSent = false;

  /** `headers`: complete lines, which must frame the body. */
  constructor(url: Origin, method: string, path: string, headers: string) {
    this.response = new HttpResponse(method);
    this.#head = `${method} ${path} HTTP/1.1\r\nhost: ${url.host}\r\n${headers}\r\n`;
    this.#connection = connectionTo(url);
    this.#connection.begin(this);
  }

  write(bytes: Uint8Array): void {
    this.#connection?.write(Buffer.concat([Buffer.from(this.#head, 'latin1'), bytes]));
    this.#head = '';
  }

  /**
   * Sends the rest of the request. Headers that have not been sent yet must be ASCII, unless `text`
   * is empty.
   */
  end(text = ''): void {
    const rest = Buffer.from(this.#head + text, text === '' ? 'latin1' : 'utf8');
    if (rest.length > 0) this.#connection?.write(rest);
    this.#isSent = true;
  }

  /** Has no effect once the exchange is over. */
  abort(error: unknown): void {
    if (this.#connection === undefined) return;
    this.failure = { error };
    this.#release(0);
    this.onChange();
  }

  /** For its connection. Undefined is the end of the stream. */
  receive(bytes: Buffer | undefined): void {
    const { response } = this;
    try {
      if (bytes === undefined) response.finish();
      else response.feed(bytes);
    } catch (error) {
      return this.abort(error);
    }
    if (response.isComplete) {
      const { keepsAlive, idleMs = defaultIdleMs + idleMarginMs } = response;
      this.#release(keepsAlive && this.#isSent ? idleMs - idleMarginMs : 0);
    } else if (bytes === undefined) return this.abort(closedEarly());
    if (response.status !== 0) this.onChange();
  }

  #release(idleMs: number): void {
    this.#connection?.release(idleMs);
    this.#connection = undefined;
    this.onOver?.();
  }
}
