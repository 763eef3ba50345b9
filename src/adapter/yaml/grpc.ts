/**
 * Unary gRPC calls over cleartext HTTP/2. A gRPC library reports a broken connection as UNAVAILABLE, which adapters list as a refusal, although
 * the request may have been executed. Here only a status that the server sent is a response, and nothing is retried.
 */

import { once } from 'node:events';
import { type ClientHttp2Session, connect, type IncomingHttpHeaders } from 'node:http2';
import { unescape as percentDecoded } from 'node:querystring';
import type { Address } from '../system.ts';
import type { Method } from './proto.ts';
import type { Response } from './responses.ts';

/** In the order of their numbers. */
export const grpcStatuses: readonly string[] =
  `OK CANCELLED UNKNOWN INVALID_ARGUMENT DEADLINE_EXCEEDED NOT_FOUND ALREADY_EXISTS PERMISSION_DENIED RESOURCE_EXHAUSTED
   FAILED_PRECONDITION ABORTED OUT_OF_RANGE UNIMPLEMENTED INTERNAL UNAVAILABLE DATA_LOSS UNAUTHENTICATED`.split(
    /\s+/,
  );

/** A message follows a compression flag and its length. */
const prefixBytes = 5;

function responseOf(method: Method, metadata: IncomingHttpHeaders, body: Buffer): Response {
  const header = (name: string) => metadata[name.toLowerCase()]?.toString();
  const status = header('grpc-status');
  if (status === undefined) throw new Error('the stream ended without a gRPC status');
  const code = grpcStatuses[Number(status)] ?? 'UNKNOWN';
  if (code !== 'OK') {
    return { code, text: percentDecoded(header('grpc-message') ?? ''), isError: true, header };
  }
  if (
    body.length < prefixBytes ||
    body[0] !== 0 ||
    body.readUInt32BE(1) !== body.length - prefixBytes
  ) {
    throw new Error('the response is not one uncompressed gRPC message');
  }
  return { code, text: method.decode(body.subarray(prefixBytes)), isError: false, header };
}

export class GrpcConnection {
  readonly #url: string;
  #session: ClientHttp2Session | undefined;
  #isClosed = false;

  constructor({ host, port }: Address) {
    this.#url = `http://${host}:${port}`;
  }

  async call(method: Method, body: unknown, headers: Headers): Promise<Response> {
    const framed = Buffer.concat([Buffer.alloc(prefixBytes), method.encode(body)]);
    framed.writeUInt32BE(framed.length - prefixBytes, 1);
    const stream = this.#open().request({
      ':method': 'POST',
      ':path': method.path,
      ...Object.fromEntries(headers),
      'content-type': 'application/grpc',
      te: 'trailers',
    });
    const chunks: Buffer[] = [];
    const metadata: IncomingHttpHeaders = {};
    // A response without a message has its status in the headers.
    for (const event of ['response', 'trailers']) {
      stream.on(event, (received: object) => Object.assign(metadata, received));
    }
    stream.on('data', (chunk: Buffer) => chunks.push(chunk)).end(framed);
    await once(stream, 'close');
    return responseOf(method, metadata, Buffer.concat(chunks));
  }

  close(): void {
    this.#isClosed = true;
    this.#session?.destroy();
  }

  #open(): ClientHttp2Session {
    if (this.#isClosed) throw new Error('the connection was closed');
    if (this.#session === undefined || this.#session.closed || this.#session.destroyed) {
      // Its streams report the same error.
      this.#session = connect(this.#url).on('error', () => undefined);
    }
    return this.#session;
  }
}
