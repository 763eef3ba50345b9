/** Gives each process its own connection pools for `node:http` and `fetch`. */

import type { Agent } from 'node:http';
import { brotliDecompressSync, gunzipSync, inflateSync } from 'node:zlib';
import type { Dispatcher } from 'undici';
import { perProcess, virtualize } from '../kernel/running.ts';
import { Exchange } from './http-client.ts';
import { connectHttp2 } from './http2/connect.ts';
import { installPlainFetch, plainFetch, plainRequest } from './plain-fetch.ts';

/** Loaded on demand, because it must not be loaded before the virtual timers are installed. */
const nodeHttp = () => process.getBuiltinModule('node:http');
let http: ReturnType<typeof nodeHttp>;

/** `global` can be replaced by the program, as `http.globalAgent`. */
export const agentsOf = perProcess((): { global: Agent } => ({
  global: new http.Agent({ keepAlive: true, timeout: 5000 }),
}));

interface DispatchOptions {
  readonly origin: string;
  readonly path: string;
  readonly method: string;
  readonly headers: Record<string, string>;
  readonly body: AsyncIterable<Uint8Array> | null;
}

type Controller = Dispatcher.DispatchController;

/** The interface through which Node's `fetch` receives a response. */
type DispatchHandler = Required<Dispatcher.DispatchHandler>;

/** `fetch` would decompress through a zlib stream, on the thread pool. */
const decoders: Readonly<Record<string, (bytes: Buffer) => Buffer>> = {
  gzip: gunzipSync,
  deflate: inflateSync,
  br: brotliDecompressSync,
};

/** The response is buffered, so it needs no backpressure. */
function controllerOf(exchange: Exchange): Controller {
  const controller = {
    aborted: false,
    paused: false,
    reason: null as Error | null,
    abort(reason: Error): void {
      Object.assign(controller, { aborted: true, reason });
      exchange.abort(reason);
    },
    pause(): void {},
    resume(): void {},
  };
  return controller;
}

function forward(exchange: Exchange, handler: DispatchHandler): void {
  const { response } = exchange;
  const controller = controllerOf(exchange);
  const fail = (error: unknown): void => handler.onResponseError(controller, error as Error);
  let hasHead = false;
  exchange.onChange = () => {
    const { status, statusText, rawHeaders, chunks } = response;
    const contentEncoding = response.header('content-encoding') ?? '';
    const decode = Object.hasOwn(decoders, contentEncoding) ? decoders[contentEncoding] : undefined;
    if (status !== 0 && !hasHead) {
      hasHead = true;
      const isKept = (_: string, i: number): boolean =>
        decode === undefined || !/^content-encoding$/i.test(rawHeaders[i - (i % 2)] ?? '');
      // `fetch` reads these, and not the parsed headers.
      controller.rawHeaders = rawHeaders.filter(isKept).map((text) => Buffer.from(text, 'latin1'));
      handler.onResponseStart(controller, status, {}, statusText);
    }
    if (decode === undefined)
      for (const chunk of chunks.splice(0)) handler.onResponseData(controller, chunk);
    if (exchange.failure !== undefined) return fail(exchange.failure.error);
    if (!response.isComplete) return;
    try {
      if (decode && chunks.length > 0)
        handler.onResponseData(controller, decode(Buffer.concat(chunks)));
    } catch (error) {
      return fail(error);
    }
    handler.onResponseEnd(controller, {});
  };
  handler.onRequestStart(controller, undefined);
  if (response.status !== 0) exchange.onChange();
}

function send({ origin, path, method, headers, body }: DispatchOptions): Exchange {
  const fields = Object.entries(headers);
  const has = (wanted: string): boolean => fields.some(([name]) => name.toLowerCase() === wanted);
  const isChunked = body !== null && !has('content-length');
  if (isChunked) fields.push(['transfer-encoding', 'chunked']);
  else if (method === 'PATCH' && !has('content-length')) fields.push(['content-length', '0']);
  if (!has('connection')) fields.unshift(['connection', 'keep-alive']);
  const lines = fields.map(([name, value]) => `${name}: ${value}\r\n`).join('');
  const exchange = new Exchange(new URL(origin), method, path, lines);
  const chunk = (part: Uint8Array): Buffer =>
    Buffer.concat([Buffer.from(`${part.length.toString(16)}\r\n`), part, Buffer.from('\r\n')]);
  const upload = async (): Promise<void> => {
    for await (const part of body ?? []) {
      if (part.length > 0) exchange.write(isChunked ? chunk(part) : part);
    }
    if (isChunked) exchange.write(chunk(new Uint8Array()));
    exchange.end();
  };
  upload().catch((error: unknown) => exchange.abort(error));
  return exchange;
}

/**
 * Carries Node's `fetch` over the simulated client. `begun` is the first request, if that has
 * already been sent.
 */
function dispatcherOver(begun?: Exchange): object {
  let first = begun;
  const dispatch = (options: DispatchOptions, handler: DispatchHandler): boolean => {
    const exchange = first ?? send(options);
    first = undefined;
    forward(exchange, handler);
    return true;
  };
  return { dispatch };
}

const fetchOver =
  (realFetch: typeof fetch): typeof fetch =>
  async (input, init) => {
    const full = (begun?: Exchange): Promise<Response> =>
      realFetch(input, { dispatcher: dispatcherOver(begun), ...init } as RequestInit);
    const plain = plainRequest(input, init ?? {});
    return plain === undefined ? full() : plainFetch(plain, full);
  };

export function installHttp(): void {
  http = nodeHttp();
  http.globalAgent = new Proxy({} as Agent, {
    get(_, name) {
      const agent = agentsOf().global;
      const member: unknown = Reflect.get(agent, name);
      return typeof member === 'function' ? member.bind(agent) : member;
    },
  });
  // The Date header would come from the real clock.
  Object.defineProperty(http.ServerResponse.prototype, 'sendDate', { get: () => false, set() {} });
  // Loads the implementation now, and not within the first run.
  installPlainFetch();
  virtualize(globalThis, 'fetch', fetchOver(fetch));
  virtualize(process.getBuiltinModule('node:http2'), 'connect', connectHttp2);
}
