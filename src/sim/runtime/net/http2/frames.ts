/** The framing layer of HTTP/2 (RFC 9113). */

export const types = {
  data: 0,
  headers: 1,
  reset: 3,
  settings: 4,
  ping: 6,
  goaway: 7,
  windowUpdate: 8,
  continuation: 9,
} as const;
export const flags = { endStream: 1, ack: 1, endHeaders: 4, padded: 8, priority: 32 } as const;
export const settings = { enablePush: 2, maxConcurrentStreams: 3, initialWindowSize: 4 } as const;
export const errorCodes = { none: 0, internal: 2, refusedStream: 7, cancel: 8 } as const;

/** By code, as Node's errors name them. */
export const errorNames: readonly string[] = (
  'NO_ERROR PROTOCOL_ERROR INTERNAL_ERROR FLOW_CONTROL_ERROR SETTINGS_TIMEOUT STREAM_CLOSED ' +
  'FRAME_SIZE_ERROR REFUSED_STREAM CANCEL COMPRESSION_ERROR CONNECT_ERROR ENHANCE_YOUR_CALM ' +
  'INADEQUATE_SECURITY HTTP_1_1_REQUIRED'
)
  .split(' ')
  .map((name) => `NGHTTP2_${name}`);

export const preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
export const defaultWindow = 65_535;
/** The largest payload that every peer accepts. */
export const payloadMax = 16_384;

export const headerBytes = 9;

export interface Frame {
  readonly type: number;
  readonly bits: number;
  readonly id: number;
  readonly payload: Buffer;
}

export function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

export function encodeFrame({ type, bits, id, payload }: Frame): Buffer {
  const bytes = Buffer.allocUnsafe(headerBytes + payload.length);
  bytes.writeUIntBE(payload.length, 0, 3);
  bytes[3] = type;
  bytes[4] = bits;
  bytes.writeUInt32BE(id, 5);
  bytes.set(payload, headerBytes);
  return bytes;
}

/** The payload of DATA or HEADERS, without padding and priority. */
export function contentOf({ type, bits, payload }: Frame): Buffer {
  const unpadded =
    bits & flags.padded ? payload.subarray(1, payload.length - payload.readUInt8()) : payload;
  return type === types.headers && bits & flags.priority ? unpadded.subarray(5) : unpadded;
}

/** Undefined if the bytes end before the frame does. */
export function frameAt(bytes: Buffer, at: number): Frame | undefined {
  if (bytes.length < at + headerBytes) return undefined;
  const end = at + headerBytes + bytes.readUIntBE(at, 3);
  if (bytes.length < end) return undefined;
  return {
    type: bytes.readUInt8(at + 3),
    bits: bytes.readUInt8(at + 4),
    id: bytes.readUInt32BE(at + 5) & 0x7fffffff,
    payload: bytes.subarray(at + headerBytes, end),
  };
}

export class FrameReader {
  #rest: Buffer = Buffer.alloc(0);

  /** The frames that this chunk completes. Throws RangeError if the peer does not speak HTTP/2. */
  *read(chunk: Buffer): Generator<Frame> {
    this.#rest = Buffer.concat([this.#rest, chunk]);
    while (this.#rest.length >= headerBytes) {
      if (this.#rest.readUIntBE(0, 3) > payloadMax) throw new RangeError('frame too large');
      const frame = frameAt(this.#rest, 0);
      if (frame === undefined) return;
      this.#rest = this.#rest.subarray(headerBytes + frame.payload.length);
      yield frame;
    }
  }
}
