/**
 * The HTTP client of a YAML adapter, directly on the simulator's connections. It sends what the
 * client of a real workload sends. `fetch` costs more, and repeats each request that gets the
 * status 421, with which many servers refuse.
 */

import { Exchange, type Origin } from '../../sim/runtime/net/http-client.ts';
import {
  directClient,
  type HttpClient,
  type HttpRequest,
  headersWithDefaults,
} from '../yaml/http.ts';
import type { Response } from '../yaml/responses.ts';

/** A header that needs no validation, and does not concern the connection or the framing. */
const plainHeader =
  /^(?!(?:host|connection|keep-alive|upgrade|expect|content-length|transfer-encoding):)[\w-]+: [ -~]*$/;

const utf8 = new TextDecoder();
/** Shared, because a new error captures a stack. */
const closed = new Error('the connection was closed');

function originOf(host: string): Origin {
  const [, hostname = host, port = ''] = /^(.*):(\d+)$/.exec(host) ?? [];
  return { protocol: 'http:', host, hostname, port };
}

/** Returns the header lines of a request, or undefined if one of them is not plain. */
function headerLines(request: HttpRequest): string | undefined {
  const { method, body } = request;
  let lines = 'connection: keep-alive\r\n';
  for (const [name, value] of Object.entries(headersWithDefaults(request))) {
    const line = `${name}: ${value}`;
    if (!plainHeader.test(line)) return undefined;
    lines += `${line}\r\n`;
  }
  const hasLength = Boolean(body) || !['GET', 'DELETE'].includes(method);
  return hasLength ? `${lines}content-length: ${Buffer.byteLength(body ?? '')}\r\n` : lines;
}

function responseOf({ response }: Exchange): Response {
  const { status, chunks } = response;
  return {
    code: status,
    text: chunks.length === 0 ? '' : utf8.decode(chunks[1] ? Buffer.concat(chunks) : chunks[0]),
    isError: status >= 300,
    header: (name) => response.header(name),
  };
}

/** Call it in a simulated process. */
export function simulatedClient(): HttpClient {
  const pending = new Set<Exchange>();
  return directClient({
    send(host, path, request) {
      const lines = headerLines(request);
      if (lines === undefined) return undefined;
      const { promise, resolve, reject } = Promise.withResolvers<Response>();
      const exchange = new Exchange(originOf(host), request.method, path, lines);
      pending.add(exchange);
      exchange.onOver = () => {
        pending.delete(exchange);
        if (exchange.failure === undefined) resolve(responseOf(exchange));
        else reject(exchange.failure.error);
      };
      exchange.end(request.body);
      return promise;
    },
    close() {
      for (const exchange of pending) exchange.abort(closed);
    },
  });
}
