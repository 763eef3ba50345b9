/**
 * One proxied connection: the client's socket, the one to the upstream, and a link in each
 * direction.
 */

import { connect, type Socket } from 'node:net';
import { fraction, stream } from '../seeded-random/random.ts';
import type { HostPort } from './address.ts';
import { limits } from './limits.ts';
import { Link } from './link.ts';
import type { Behaviour, CloseHow, Stream, Toxic } from './toxic.ts';
import type { ProxyTraffic } from './traffic.ts';

export interface ConnectionOptions {
  readonly upstream: HostPort;
  /** Seeds every random choice on this connection. */
  readonly seed: number;
  /** Names the connection's random streams: the proxy and the number of the connection on it. */
  readonly label: string;
  /** The proxy's current toxics, in order. */
  readonly toxics: () => readonly Toxic[];
  /** The proxy's byte counters. */
  readonly traffic: ProxyTraffic;
  /** Receives the local port of the connection to the upstream. */
  readonly sourcePorts: Set<number>;
  /** Called when both sockets have closed. */
  readonly onClosed: () => void;
}

export class Connection {
  readonly #options: ConnectionOptions;
  readonly #client: Socket;
  readonly #upstream: Socket;
  #links: Readonly<Record<Stream, Link>> | undefined;
  #closing = false;
  #open = 2;

  /**
   * Takes an accepted, paused client socket and dials the upstream. Closes the client if that
   * fails.
   */
  constructor(client: Socket, options: ConnectionOptions) {
    this.#options = options;
    this.#client = client;
    const { host, port } = options.upstream;
    // Half-open: the end of one direction must not end the other.
    this.#upstream = connect({ host, port, family: 4, allowHalfOpen: true, noDelay: true });
    this.#upstream.once('connect', () => {
      this.#recordSourcePort();
      this.#start();
    });
    this.#watch(this.#client, 'upstream');
    this.#watch(this.#upstream, 'downstream');
  }

  /** Call after the proxy's toxics have changed. */
  apply(): void {
    this.#links?.upstream.apply(this.#affecting('upstream'));
    this.#links?.downstream.apply(this.#affecting('downstream'));
  }

  /** Call after a toxic's attributes have changed. */
  update(toxic: Toxic): void {
    this.#links?.[toxic.stream].update(toxic);
  }

  /** With `fin`, data already written is still delivered. Data buffered in toxics is dropped. */
  close(how: CloseHow): void {
    if (this.#closing) return;
    this.#closing = true;
    // The kernel may have connected the socket already, and 'connect' will not report it.
    if (this.#upstream.connecting) this.#recordSourcePort();
    this.#links?.upstream.stop();
    this.#links?.downstream.stop();
    for (const socket of [this.#client, this.#upstream]) {
      if (how === 'reset') socket.resetAndDestroy();
      else closeGracefully(socket);
    }
  }

  #recordSourcePort(): void {
    const { localPort } = this.#upstream;
    if (localPort) this.#options.sourcePorts.add(localPort);
  }

  #start(): void {
    if (this.#closing) return;
    const owner = {
      behaviour: (toxic: Toxic) => this.#behaviour(toxic),
      close: (how: CloseHow) => this.close(how),
    };
    const { traffic } = this.#options;
    this.#links = {
      upstream: new Link(this.#client, this.#upstream, owner, traffic.upstream),
      downstream: new Link(this.#upstream, this.#client, owner, traffic.downstream),
    };
    this.apply();
    // Only the client socket starts paused.
    this.#client.resume();
  }

  /** `reads` is the direction that this socket is the source of. */
  #watch(socket: Socket, reads: Stream): void {
    // 'close' always follows an error, and handles it.
    socket.on('error', () => {});
    socket.on('close', () => {
      this.#open -= 1;
      if (this.#open === 0) this.#options.onClosed();
      else this.#onSocketClosed(reads);
    });
  }

  /**
   * Handles the close of one socket. Data already read from it still passes through the toxics.
   * Then the other socket is closed, since nothing that it sends could arrive.
   */
  #onSocketClosed(reads: Stream): void {
    if (this.#closing) return;
    if (this.#links === undefined) {
      this.close('fin');
      return;
    }
    const survivor = reads === 'upstream' ? this.#upstream : this.#client;
    this.#links[reads === 'upstream' ? 'downstream' : 'upstream'].stop();
    survivor.resume();
    if (survivor.writableFinished) this.close('fin');
    else survivor.once('finish', () => this.close('fin'));
    this.#links[reads].end();
  }

  #affecting(direction: Stream): readonly Toxic[] {
    return this.#options.toxics().filter((t) => t.stream === direction && this.#isAffectedBy(t));
  }

  /**
   * Derived from the seed, so it is fixed per connection and toxic, even if other toxics change.
   */
  #isAffectedBy(toxic: Toxic): boolean {
    if (toxic.toxicity >= 1) return true;
    const { seed, label } = this.#options;
    return fraction(stream(seed, `${label}/${toxic.name}/toxicity`)) < toxic.toxicity;
  }

  #behaviour(toxic: Toxic): Behaviour {
    const { seed, label } = this.#options;
    return toxic.kind.create(toxic.attributes, stream(seed, `${label}/${toxic.name}`), toxic.name);
  }
}

/**
 * Sends FIN, then discards input until the peer closes or the grace period ends. Closing with
 * unread input would send a RST, which can overtake the last bytes written. The grace period is
 * renewed as long as the peer keeps reading.
 */
function closeGracefully(socket: Socket): void {
  if (socket.destroyed) return;
  if (socket.connecting) {
    socket.destroy();
    return;
  }
  let unsent = socket.writableLength;
  const timer = setInterval(() => {
    if (socket.writableLength >= unsent) socket.destroy();
    unsent = socket.writableLength;
  }, limits.closeGraceMs);
  timer.unref();
  socket.once('close', () => clearInterval(timer));
  socket.resume();
  socket.end();
}
