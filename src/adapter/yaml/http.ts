/**
 * The HTTP requests of a YAML client. A real cluster gets them through `fetch`, except for those of
 * its workload.
 */

import type { IncomingMessage } from 'node:http';
import type { Response } from './responses.ts';

export interface HttpRequest {
  readonly method: string;
  /** With names in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly redirect?: 'manual';
}

export interface HttpClient {
  send(url: string, request: HttpRequest): Promise<Response>;
  /** Also ends the requests that are pending. */
  close(): void;
}

/** Whether a request has failed because no connection was established, and so was never sent. */
export const isConnectError = (error: unknown): error is Error =>
  Object(error).syscall === 'connect';

/**
 * Shared, because a client is closed after every status request, and a new error captures a stack.
 */
const closed: unknown = AbortSignal.abort().reason;

/** The request that follows a redirect, by the rules of `fetch`. */
function redirected(given: HttpRequest, code: number, isSameOrigin: boolean): HttpRequest {
  const headers = { ...given.headers };
  if (!isSameOrigin)
    for (const name of ['authorization', 'proxy-authorization', 'cookie', 'host'])
      delete headers[name];
  const becomesGet = code === 303 || (code < 303 && given.method === 'POST');
  if (!becomesGet) return { ...given, headers };
  delete headers['content-type'];
  return { method: 'GET', headers };
}

const redirects: ReadonlySet<unknown> = new Set([301, 302, 303, 307, 308]);
const redirectsMax = 20;

type Send = (url: string, request: HttpRequest, hops?: number) => Promise<Response>;

/** The first request was sent, so a failure to reach the location must not pass for its own. */
function failAfterRedirect(error: unknown): never {
  throw isConnectError(error) ? new Error(`after a redirect: ${error.message}`) : error;
}

/** The response itself, unless it is a redirect. */
function followed(
  response: Response,
  send: Send,
  url: string,
  given: HttpRequest,
  hops: number,
): Response | Promise<Response> {
  const location = redirects.has(response.code) && response.header?.('location');
  if (!location || given.redirect === 'manual') return response;
  const next = URL.parse(location, url);
  if (next === null) throw new Error('a redirect has an invalid location');
  if (hops === redirectsMax) throw new Error('too many redirects');
  const isSameOrigin = next.origin === new URL(url).origin;
  const request = redirected(given, Number(response.code), isSameOrigin);
  return send(next.href, request, hops + 1).catch(failAfterRedirect);
}

/** `fetch` refuses it, but some servers expect their key there. */
async function getWithBody(
  url: string,
  { headers: own, body = '' }: HttpRequest,
  signal: AbortSignal,
): Promise<Response> {
  // It must not be loaded before a simulation has installed its timers.
  const { request } = process.getBuiltinModule('node:http');
  const headers = {
    'content-type': 'text/plain;charset=UTF-8',
    ...own,
    'content-length': Buffer.byteLength(body),
  };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(url, { headers, signal, agent: false }, resolve).on('error', reject).end(body);
  });
  const code = response.statusCode ?? 0;
  return {
    code,
    text: new TextDecoder().decode(Buffer.concat(await response.toArray())),
    isError: code >= 300,
    header: (name) => response.headers[name.toLowerCase()]?.toString(),
  };
}

export function fetchClient(): HttpClient {
  const closing = new AbortController();
  const { signal } = closing;
  let pending = 0;
  let isClosed = false;
  const send: Send = async (url, given, hops = 0) => {
    if (isClosed) closing.abort(closed);
    pending += 1;
    try {
      if (given.method === 'GET' && given.body !== undefined)
        return followed(await getWithBody(url, given, signal), send, url, given, hops);
      const headers = Object.keys(given.headers).length > 0 ? new Headers(given.headers) : {};
      const response = await fetch(url, { ...given, headers, signal });
      const header = (name: string) => response.headers.get(name);
      return { code: response.status, text: await response.text(), isError: !response.ok, header };
    } finally {
      pending -= 1;
    }
  };
  const close = (): void => {
    isClosed = true;
    // An abort costs as much as a simulated request.
    if (pending > 0) closing.abort(closed);
  };
  return { send, close };
}

/** Returns the headers of a request, with those that `fetch` would add and that servers rely on. */
export function headersWithDefaults({ headers: own, body }: HttpRequest): Record<string, string> {
  const headers: Record<string, string> = { accept: '*/*', 'user-agent': 'node' };
  if (body !== undefined) headers['content-type'] = 'text/plain;charset=UTF-8';
  for (const [name, value] of Object.entries(own)) headers[name] = value.trim();
  return headers;
}

/** The host and path of a URL that needs no escaping and has no dot segments. */
const plainUrl = /^http:\/\/([\d.]+:\d+)(\/[\w/-]*)$/;

/** The same parts of any URL. */
function normalized(url: string): readonly string[] {
  const { href, host, pathname, search } = new URL(url);
  return [href, host, pathname + search];
}

/** Sends single requests over plain HTTP/1.1, at a lower cost than `fetch`. */
interface Transport {
  /** Returns undefined for a request that it leaves to `fetch`. */
  send(host: string, path: string, request: HttpRequest): Promise<Response> | undefined;
  close(): void;
}

/** Returns a client that follows redirects itself. It leaves compression and TLS to `fetch`. */
export function directClient(transport: Transport): HttpClient {
  let fallback: HttpClient | undefined;
  let isClosed = false;
  const send: Send = async (url, given, hops = 0) => {
    if (isClosed) throw new Error('the connection was closed');
    const [, host = '', path = ''] = plainUrl.exec(url) ?? normalized(url);
    const isDirect = url.startsWith('http:') && !('accept-encoding' in given.headers);
    const response = isDirect ? transport.send(host, path, given) : undefined;
    if (response !== undefined) return followed(await response, send, url, given, hops);
    fallback ??= fetchClient();
    return fallback.send(url, given);
  };
  return {
    send,
    close() {
      isClosed = true;
      transport.close();
      fallback?.close();
    },
  };
}
