/**
 * A fast path for the plain uses of `fetch`: a URL, simple headers, a text body. Web streams and
 * the checks of the standard cost several times as much as the request itself. Everything else,
 * redirects and compression included, goes to Node's own implementation.
 */

import { memoized } from '#packages/core/memoized';
import { Exchange, type Origin } from './http-client.ts';
import type { HttpResponse } from './http-response.ts';

/** The parts of a URL, whose getters would cut each from its text again. */
interface Target extends Origin {
  readonly href: string;
  /** With the query. */
  readonly path: string;
}

export interface PlainRequest {
  readonly url: Target;
  readonly method: string;
  /** Complete lines. */
  readonly headers: string;
  readonly body: string | undefined;
  readonly signal: AbortSignal | undefined;
}

const plainOptions = new Set(['method', 'headers', 'body', 'signal']);
const methodsWithBody = new Set(['POST', 'PUT', 'PATCH', 'DELETE']);
const plainHeader = /^(accept|authorization|content-type|x-[a-z-]+): [!-~]([ -~]*[!-~])?$/;

/** A superset of the ports that the standard blocks. */
const mayBeBlocked = (port: string): boolean =>
  /^(\d{1,3}|17\d\d|2049|3659|4045|4190|506[01]|6000|6566|66\d\d|10080)$/.test(port);

const defaultHeaders =
  'accept-language: *\r\nsec-fetch-mode: cors\r\nuser-agent: node\r\naccept-encoding: gzip, deflate\r\n';

function plainHeaders(
  given: unknown,
  method: string,
  body: string | undefined,
): string | undefined {
  const isRecord = given === undefined || Object.getPrototypeOf(given ?? 0) === Object.prototype;
  if (!isRecord && !(given instanceof Headers)) return undefined;
  const names: string[] = [];
  let lines = 'connection: keep-alive\r\n';
  for (const [key, value] of given instanceof Headers ? given : Object.entries(given ?? {})) {
    const name = key.toLowerCase();
    const isPlain = typeof value === 'string' && plainHeader.test(`${name}: ${value}`);
    if (!isPlain || names.includes(name)) return undefined;
    names.push(name);
    lines += `${name}: ${value}\r\n`;
  }
  if (body !== undefined && !names.includes('content-type')) {
    lines += 'content-type: text/plain;charset=UTF-8\r\n';
  }
  if (!names.includes('accept')) lines += 'accept: */*\r\n';
  const hasLength = method !== 'GET' && (method !== 'DELETE' || Boolean(body));
  const length = hasLength ? `content-length: ${Buffer.byteLength(body ?? '')}\r\n` : '';
  return lines + defaultHeaders + length;
}

/** Clients and status requests repeat few URLs. Returns false for one that is not plain. */
const plainTarget = memoized((text): Target | false => {
  const url = URL.parse(text);
  if (url?.protocol !== 'http:' || url.username !== '' || url.password !== '') return false;
  const { protocol, host, hostname, port, href, pathname, search } = url;
  if (mayBeBlocked(port)) return false;
  return { protocol, host, hostname, port, href, path: pathname + search };
});

/** Undefined unless the fast path would behave exactly as `fetch` does. */
export function plainRequest(input: unknown, init: RequestInit): PlainRequest | undefined {
  const { method = 'GET', body, signal } = init;
  const url = (typeof input === 'string' || input instanceof URL) && plainTarget(String(input));
  if (!url) return undefined;
  if (!Object.keys(init).every((key) => plainOptions.has(key))) return undefined;
  if (signal !== undefined && (!(signal instanceof AbortSignal) || signal.aborted))
    return undefined;
  if (body !== undefined && (typeof body !== 'string' || method === 'GET')) return undefined;
  if (method !== 'GET' && !methodsWithBody.has(method)) return undefined;
  const headers = plainHeaders(init.headers, method, body);
  return headers === undefined ? undefined : { url, method, headers, body, signal };
}

const decoder = new TextDecoder();

/** Passes for a `Response`. It creates a real one only for what it cannot do itself. */
class PlainResponse {
  readonly #exchange: Exchange;
  readonly #request: PlainRequest;
  #headers: Headers | undefined;
  #full: Response | undefined;
  #isUsed = false;

  constructor(exchange: Exchange, request: PlainRequest) {
    this.#exchange = exchange;
    this.#request = request;
  }

  get status(): number {
    return this.#exchange.response.status;
  }

  get statusText(): string {
    return this.#exchange.response.statusText;
  }

  get ok(): boolean {
    return this.status >= 200 && this.status < 300;
  }

  get url(): string {
    return this.#request.url.href.replace(/#.*/, '');
  }

  get redirected(): boolean {
    return false;
  }

  get type(): string {
    return 'basic';
  }

  get headers(): Headers {
    const raw = this.#exchange.response.rawHeaders;
    this.#headers ??= new Headers(
      raw.flatMap((name, i): [string, string][] => (i % 2 === 0 ? [[name, raw[i + 1] ?? '']] : [])),
    );
    return this.#headers;
  }

  get bodyUsed(): boolean {
    return this.#full?.bodyUsed ?? this.#isUsed;
  }

  get body(): Response['body'] {
    return this.#response.body;
  }

  async text(): Promise<string> {
    // An abort also discards a body that has arrived and was not read.
    if (!this.bodyUsed && this.status !== 204) this.#request.signal?.throwIfAborted();
    if (this.#full !== undefined || this.#isUsed || this.status === 204)
      return this.#response.text();
    this.#isUsed = true;
    const exchange = this.#exchange;
    const { response } = exchange;
    while (!response.isComplete) {
      if (exchange.failure !== undefined) throw this.#bodyError();
      await new Promise<void>((resolve) => {
        exchange.onChange = resolve;
      });
    }
    const { chunks } = response;
    return decoder.decode(chunks.length === 1 ? chunks[0] : Buffer.concat(chunks));
  }

  async json(): Promise<unknown> {
    return JSON.parse(await this.text());
  }

  #bodyError(): unknown {
    const { signal } = this.#request;
    const cause = this.#exchange.failure?.error;
    return signal?.aborted ? signal.reason : new TypeError('terminated', { cause });
  }

  get #response(): Response {
    if (this.#full !== undefined) return this.#full;
    const exchange = this.#exchange;
    const start = (controller: ReadableStreamDefaultController<Uint8Array>): void => {
      if (this.#isUsed) return controller.close();
      exchange.onChange = () => {
        const { chunks, isComplete } = exchange.response;
        for (const chunk of chunks.splice(0)) controller.enqueue(new Uint8Array(chunk));
        if (isComplete) controller.close();
        else if (exchange.failure !== undefined) controller.error(this.#bodyError());
      };
      exchange.onChange();
    };
    const cancel = (reason: unknown): void => {
      exchange.onChange = () => undefined;
      exchange.abort(reason);
    };
    const { status, statusText, headers } = this;
    const body = status === 204 ? null : new ReadableStream({ start, cancel });
    this.#full = new Response(body, { status, statusText, headers });
    if (this.#isUsed) void this.#full.arrayBuffer();
    return this.#full;
  }

  /** Call once `Response` is loaded. */
  static install(): void {
    Object.setPrototypeOf(PlainResponse.prototype, Response.prototype);
    for (const name of ['arrayBuffer', 'blob', 'bytes', 'clone', 'formData'] as const) {
      const value = function delegate(this: PlainResponse): unknown {
        const { signal } = this.#request;
        if (name !== 'clone' && signal?.aborted && !this.bodyUsed && this.status !== 204) {
          return Promise.reject(signal.reason);
        }
        return this.#response[name]();
      };
      Object.defineProperty(PlainResponse.prototype, name, { value, writable: true });
    }
  }
}

export const installPlainFetch = (): void => PlainResponse.install();

function isPlainResponse(response: HttpResponse): boolean {
  const { status } = response;
  const isOrdinary = status <= 204 || (status >= 400 && status <= 599 && status !== 407);
  return isOrdinary && response.header('content-encoding') === undefined;
}

/** `handOver` continues with Node's `fetch` from a response that is not plain. */
export function plainFetch(
  plain: PlainRequest,
  handOver: (exchange: Exchange) => Promise<Response>,
  isRetry = false,
): Promise<Response> {
  const { url, method, headers, signal, body } = plain;
  const exchange = new Exchange(url, method, url.path, headers);
  exchange.end(body);
  if (signal !== undefined) {
    const abort = (): void => exchange.abort(signal.reason);
    signal.addEventListener('abort', abort);
    exchange.onOver = () => signal.removeEventListener('abort', abort);
  }
  return new Promise((resolve, reject) => {
    exchange.onChange = () => {
      exchange.onChange = () => undefined;
      const { response, failure } = exchange;
      if (failure !== undefined) {
        const cause = failure.error;
        reject(signal?.aborted ? signal.reason : new TypeError('fetch failed', { cause }));
      } else if (response.status === 421 && !isRetry) {
        // The standard sends a misdirected request once more, whatever its method.
        exchange.abort(undefined);
        resolve(plainFetch(plain, handOver, true));
      } else if (isPlainResponse(response)) resolve(new PlainResponse(exchange, plain) as never);
      else resolve(handOver(exchange));
    };
  });
}
