/** An HTTP/1.1 response as `fetch` receives it, and its incremental parser (RFC 9112). */

import { memoized } from '#packages/core/memoized';

/** As in Node. */
const maxHeadBytes = 16 * 1024;

const statusLine = /^HTTP\/1\.([01]) (\d{3})(?: (.*))?$/;
const [lineEnd, headEnd] = [Buffer.from('\r\n'), Buffer.from('\r\n\r\n')];
const nothing: Buffer = Buffer.alloc(0);

const invalid = (what: string): Error =>
  Object.assign(new Error(`Response does not match the HTTP/1.1 protocol (${what})`), {
    name: 'HTTPParserError',
  });

interface Head {
  readonly status: number;
  readonly statusText: string;
  readonly rawHeaders: readonly string[];
  /** By name, in lower case. */
  readonly fields: ReadonlyMap<string, string>;
  readonly closes: boolean;
  readonly idleMs: number | undefined;
}

/** A server repeats few heads. */
const parseHead = memoized((text): Head | 'interim' => {
  const [first = '', ...lines] = text.split('\r\n');
  const [, minorVersion, code, statusText = ''] = statusLine.exec(first) ?? [];
  const status = Number(code);
  if (code === undefined || status === 101) throw invalid('invalid status line');
  if (status < 200) return 'interim';
  const fields = new Map<string, string>();
  const rawHeaders: string[] = [];
  for (const line of lines) {
    const colon = line.indexOf(':');
    if (colon < 1) throw invalid('invalid header');
    const [name, value] = [line.slice(0, colon), line.slice(colon + 1).trim()];
    rawHeaders.push(name, value);
    fields.set(name.toLowerCase(), value);
  }
  const closes = /close/i.test(fields.get('connection') ?? (minorVersion === '1' ? '' : 'close'));
  const seconds = /timeout=(\d+)/.exec(fields.get('keep-alive') ?? '')?.[1];
  const idleMs = seconds === undefined ? undefined : 1000 * Number(seconds);
  return { status, statusText, rawHeaders, fields, closes, idleMs };
});

/** What the parser expects next. */
type Part = 'head' | 'body' | 'chunk-size' | 'chunk' | 'chunk-end' | 'trailer' | 'nothing';

export class HttpResponse {
  /** 0 until the head has arrived. */
  status = 0;
  statusText = '';
  /** Names and values, alternating. */
  rawHeaders: readonly string[] = [];
  /** The unread chunks of the body. */
  readonly chunks: Buffer[] = [];
  /** Whether the connection may carry another request afterwards. */
  keepsAlive = false;
  /** The server's `Keep-Alive` timeout. */
  idleMs: number | undefined;
  readonly #isHeadOnly: boolean;
  #fields: Head['fields'] | undefined;
  #expected: Part = 'head';
  #unparsed = nothing;
  /** Of the body or the chunk. Infinite if the body ends with the connection. */
  #leftBytes = 0;

  constructor(method: string) {
    this.#isHeadOnly = method === 'HEAD';
  }

  get isComplete(): boolean {
    return this.#expected === 'nothing';
  }

  /** Returns the last value of a header. */
  header(name: string): string | undefined {
    return this.#fields?.get(name.toLowerCase());
  }

  /** Throws for bytes that are not HTTP. */
  feed(bytes: Buffer): void {
    const input = this.#unparsed.length === 0 ? bytes : Buffer.concat([this.#unparsed, bytes]);
    let at = 0;
    while (at < input.length && !this.isComplete) {
      const isData = this.#expected === 'body' || this.#expected === 'chunk';
      const next = isData ? this.#readData(input, at) : this.#readText(input, at);
      if (next === at) break;
      at = next;
    }
    this.#unparsed = at === input.length ? nothing : input.subarray(at);
    if (this.isComplete && at < input.length) this.keepsAlive = false;
  }

  /** The server has closed the connection. */
  finish(): void {
    if (this.#leftBytes === Number.POSITIVE_INFINITY) this.#expected = 'nothing';
  }

  #readData(input: Buffer, at: number): number {
    const end = Math.min(input.length, at + this.#leftBytes);
    this.chunks.push(input.subarray(at, end));
    this.#leftBytes -= end - at;
    if (this.#leftBytes === 0) this.#expected = this.#expected === 'body' ? 'nothing' : 'chunk-end';
    return end;
  }

  /** Returns `at` if the head or line is incomplete. */
  #readText(input: Buffer, at: number): number {
    const delimiter = this.#expected === 'head' ? headEnd : lineEnd;
    const end = input.indexOf(delimiter, at);
    if ((end === -1 ? input.length : end) - at > maxHeadBytes) throw invalid('header overflow');
    if (end === -1) return at;
    const text = end === at ? '' : input.toString('latin1', at, end);
    if (this.#expected === 'head') this.#onHead(parseHead(text));
    else this.#onLine(text);
    return end + delimiter.length;
  }

  #onLine(line: string): void {
    if (this.#expected === 'chunk-size') {
      if (!/^[\da-f]{1,12}(;|$)/i.test(line)) throw invalid('invalid chunk size');
      this.#leftBytes = Number.parseInt(line, 16);
      this.#expected = this.#leftBytes === 0 ? 'trailer' : 'chunk';
    } else if (this.#expected === 'chunk-end') {
      if (line !== '') throw invalid('a chunk is longer than its size');
      this.#expected = 'chunk-size';
    } else if (line === '') this.#expected = 'nothing';
  }

  #onHead(head: Head | 'interim'): void {
    if (head === 'interim') return;
    this.#frame(head.status, head.fields);
    this.keepsAlive = !head.closes && Number.isFinite(this.#leftBytes);
    this.idleMs = head.idleMs;
    this.#fields = head.fields;
    this.rawHeaders = head.rawHeaders;
    this.statusText = head.statusText;
    this.status = head.status;
  }

  /** Decides how the body ends. */
  #frame(status: number, fields: ReadonlyMap<string, string>): void {
    const length = fields.get('content-length');
    if (this.#isHeadOnly || status === 204 || status === 304) this.#expected = 'nothing';
    else if (/chunked$/i.test(fields.get('transfer-encoding') ?? '')) this.#expected = 'chunk-size';
    else {
      if (length !== undefined && !/^\d+$/.test(length)) throw invalid('invalid content length');
      this.#leftBytes = length === undefined ? Number.POSITIVE_INFINITY : Number(length);
      this.#expected = this.#leftBytes === 0 ? 'nothing' : 'body';
    }
  }
}
