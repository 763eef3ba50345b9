/**
 * The HTTP client of a real cluster's workload, on undici's lowest interface. `fetch` and
 * `node:http` take several times the CPU time, which would limit the load.
 *
 * Undici resends only requests that were pipelined behind a failed one, and none is pipelined here.
 */

import type * as Undici from 'undici';
import { getOrCreate } from '#packages/core/maps';
import { directClient, type HttpClient, type HttpRequest, headersWithDefaults } from './http.ts';
import { FinalResponseSocket } from './interim-responses.ts';
import type { Response } from './responses.ts';

// Loads Node's `fetch` first. The package would otherwise install its own dispatcher for it.
new Headers();
const { Client } = await import('undici');

/** The operation has its own timeout. */
const options: Undici.Client.Options = {
  pipelining: 1,
  headersTimeout: 0,
  bodyTimeout: 0,
  keepAliveTimeoutThreshold: 1000,
};

/** A client of one host, and its current socket. */
class Connection {
  readonly client: Undici.Client;
  socket: FinalResponseSocket | undefined;

  constructor(host: string) {
    const connect: Undici.buildConnector.connector = ({ hostname, port }, attach) => {
      const socket = new FinalResponseSocket({ noDelay: true });
      const fail = (error: Error): void => attach(error, null);
      this.socket = socket.once('error', fail);
      socket.connect(Number(port || 80), hostname, () => attach(null, socket.off('error', fail)));
    };
    this.client = new Client(`http://${host}`, { ...options, connect });
  }
}

const utf8 = new TextDecoder();

type ResponseHeaders = Record<string, string | string[] | undefined>;

class Receiver implements Undici.Dispatcher.DispatchHandler {
  readonly result = Promise.withResolvers<Response>();
  readonly #connection: Connection;
  readonly #chunks: Buffer[] = [];
  #code = 0;
  #headers: ResponseHeaders = {};

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  onRequestStart(): void {
    this.#connection.socket?.expectResponse();
  }

  onResponseStart(_: unknown, code: number, headers: ResponseHeaders): void {
    this.#code = code;
    this.#headers = headers;
  }

  onResponseData(_: unknown, chunk: Buffer): void {
    this.#chunks.push(chunk);
  }

  onResponseEnd(): void {
    const chunks = this.#chunks;
    this.result.resolve({
      code: this.#code,
      text: chunks.length === 0 ? '' : utf8.decode(chunks[1] ? Buffer.concat(chunks) : chunks[0]),
      isError: this.#code >= 300,
      header: (name) => this.#headers[name.toLowerCase()]?.toString(),
    });
  }

  onResponseError(_: unknown, error: Error): void {
    // As in `fetch`. A TypeError is reported as a bug of the adapter, and not as an outage.
    const isMalformed = /^(InvalidArgument|NotSupported)Error$/.test(error.name);
    this.result.reject(isMalformed ? new TypeError(error.message) : error);
  }
}

function exchange(connection: Connection, path: string, given: HttpRequest): Promise<Response> {
  const { method, body = null } = given;
  const headers = headersWithDefaults(given);
  // By default, undici reconnects after a GET or DELETE with a body.
  const reset = headers['connection']?.toLowerCase() === 'close';
  const receiver = new Receiver(connection);
  connection.client.dispatch({ path, method, headers, body, reset, idempotent: false }, receiver);
  return receiver.result.promise;
}

/** Keeps its own connections alive. */
export function keepAliveClient(): HttpClient {
  const byHost = new Map<string, Connection>();
  const connectionTo = (host: string) => getOrCreate(byHost, host, () => new Connection(host));
  return directClient({
    send: (host, path, request) => exchange(connectionTo(host), path, request),
    close() {
      for (const { client } of byHost.values()) void client.destroy();
    },
  });
}
