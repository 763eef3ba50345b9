/**
 * A minimal gRPC client for etcd that multiplexes calls over HTTP/2, like etcd's own. It implements
 * only two unary calls, because a library would take CPU from the nodes on the same host.
 *
 *     request    HEADERS (HPACK-indexed), DATA
 *     response   HEADERS, DATA, HEADERS with END_STREAM; an error has no DATA
 */

import type { Address } from '#packages/core/address';
import { type Answered, dial, type Pipe, Writer } from './pipe.ts';

const frames = { data: 0, headers: 1, settings: 4, ping: 6, windowUpdate: 8 } as const;
const flags = { ack: 1, endStream: 1, endHeaders: 4 } as const;
const frameHeaderBytes = 9;

const frame = (kind: number, flag: number, stream: number, payload: Buffer): Buffer => {
  const out = Buffer.allocUnsafe(frameHeaderBytes + payload.length);
  out.writeUIntBE(payload.length, 0, 3);
  out.writeUInt8(kind, 3);
  out.writeUInt8(flag, 4);
  out.writeUInt32BE(stream, 5);
  payload.copy(out, frameHeaderBytes);
  return out;
};

/** A length-prefixed string under 128 bytes, for HPACK and protobuf. */
const text = (value: string): Buffer =>
  Buffer.concat([Buffer.of(Buffer.byteLength(value)), Buffer.from(value)]);

/**
 * The first request adds its headers to the HPACK dynamic table, which is indexed from 62, newest
 * first.
 */
const firstHeaders = (path: string, authority: string): Buffer =>
  Buffer.concat([
    Buffer.of(0x83, 0x86, 0x44),
    text(path),
    Buffer.of(0x41),
    text(authority),
    Buffer.of(0x5f),
    text('application/grpc'),
    Buffer.of(0x40),
    text('te'),
    text('trailers'),
  ]);
const laterHeaders = Buffer.of(0x83, 0x86, 0xc1, 0xc0, 0xbf, 0xbe);

const field = (number: number, value: string): Buffer =>
  Buffer.concat([Buffer.of(number * 8 + 2), text(value)]);

/** One kind of call over one connection. */
class Calls {
  readonly #path: string;
  readonly #authority: string;
  readonly #waiting = new Map<number, { readonly answered: Answered; bytes: number }>();
  readonly #leastBytes: number;
  readonly #writer: Writer<Buffer>;
  readonly close: () => void;
  #stream = -1;
  #rest: Buffer = Buffer.alloc(0);

  /** `leastBytes` is the minimum size of a successful response. */
  static async open(address: Address, path: string, leastBytes: number): Promise<Calls> {
    const socket = await dial(address);
    const calls = new Calls(
      address,
      path,
      leastBytes,
      (bytes) => socket.write(bytes),
      () => socket.destroy(),
    );
    socket.on('data', (chunk) => calls.#received(chunk));
    return calls;
  }

  private constructor(
    { host, port }: Address,
    path: string,
    leastBytes: number,
    write: (bytes: Buffer) => void,
    close: () => void,
  ) {
    this.#path = path;
    this.#authority = `${host}:${port}`;
    this.#leastBytes = leastBytes;
    this.#writer = new Writer<Buffer>((parts) => write(Buffer.concat(parts)));
    this.close = close;
    // This flow control window holds all responses of a run.
    const window = Buffer.alloc(4);
    window.writeUInt32BE(2 ** 30);
    this.#writer.push(Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'));
    this.#writer.push(frame(frames.settings, 0, 0, Buffer.alloc(0)));
    this.#writer.push(frame(frames.windowUpdate, 0, 0, window));
  }

  ask(message: Buffer, answered: Answered): void {
    this.#stream += 2;
    const stream = this.#stream;
    const headers = stream === 1 ? firstHeaders(this.#path, this.#authority) : laterHeaders;
    this.#waiting.set(stream, { answered, bytes: 0 });
    const prefix = Buffer.alloc(5);
    prefix.writeUInt32BE(message.length, 1);
    this.#writer.push(frame(frames.headers, flags.endHeaders, stream, headers));
    this.#writer.push(
      frame(frames.data, flags.endStream, stream, Buffer.concat([prefix, message])),
    );
  }

  #received(chunk: Buffer): void {
    const bytes = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    let at = 0;
    while (bytes.length - at >= frameHeaderBytes) {
      const end = at + frameHeaderBytes + bytes.readUIntBE(at, 3);
      if (end > bytes.length) break;
      const [kind, flag, stream] = [bytes[at + 3], bytes[at + 4] ?? 0, bytes.readUInt32BE(at + 5)];
      this.#take(kind, flag, stream, bytes.subarray(at + frameHeaderBytes, end));
      at = end;
    }
    this.#rest = bytes.subarray(at);
  }

  #take(kind: number | undefined, flag: number, stream: number, payload: Buffer): void {
    const isAck = (flag & flags.ack) !== 0;
    if ((kind === frames.settings || kind === frames.ping) && !isAck) {
      const echo = kind === frames.ping ? Buffer.from(payload) : Buffer.alloc(0);
      this.#writer.push(frame(kind, flags.ack, 0, echo));
      return;
    }
    const call = this.#waiting.get(stream);
    if (call === undefined) return;
    if (kind === frames.data) call.bytes += payload.length;
    if (kind !== frames.headers || (flag & flags.endStream) === 0) return;
    this.#waiting.delete(stream);
    call.answered(call.bytes >= this.#leastBytes);
  }
}

/** `valueBytes`: how long the values are that are read. */
export async function etcdPipe(address: Address, valueBytes: number): Promise<Pipe> {
  const puts = await Calls.open(address, '/etcdserverpb.KV/Put', 5);
  const gets = await Calls.open(address, '/etcdserverpb.KV/Range', valueBytes);
  return {
    put: (_, key, value, answered) =>
      puts.ask(Buffer.concat([field(1, key), field(2, value)]), answered),
    get: (_, key, answered) => gets.ask(field(1, key), answered),
    close() {
      puts.close();
      gets.close();
    },
  };
}
