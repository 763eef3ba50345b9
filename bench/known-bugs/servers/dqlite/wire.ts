/** Version 1 of dqlite's wire protocol. A connection carries one request at a time. */

import { connect } from 'node:net';

const requests = {
  leader: 0,
  open: 3,
  exec: 8,
  query: 9,
  add: 12,
  assign: 13,
  remove: 14,
  cluster: 16,
  transfer: 17,
};
const responses = { failure: 0, rows: 7 };
const moreRows = 0xee;

export type Request = [type: keyof typeof requests, ...fields: (number | string)[]];

const paddedLength = (text: string): number => (Buffer.byteLength(text) + 8) & ~7;

function encode(field: number | string): Buffer {
  const bytes = Buffer.alloc(typeof field === 'string' ? paddedLength(field) : 8);
  if (typeof field === 'string') bytes.write(field);
  else bytes.writeUInt32LE(field);
  return bytes;
}

function reader(body: Buffer) {
  let offset = 0;
  return {
    /** The low half of a word. */
    number(): number {
      offset += 8;
      return body.readUInt32LE(offset - 8);
    },
    text(): string {
      const text = body.toString('utf8', offset, body.indexOf(0, offset));
      offset += paddedLength(text);
      return text;
    },
  };
}

export function open({ host, port }: { host: string; port: number }) {
  const socket = connect({ host, port, noDelay: true });
  const chunks: AsyncIterator<Buffer> = socket[Symbol.asyncIterator]();
  socket.write(encode(1));
  let buffered = Buffer.alloc(0);
  async function take(length: number): Promise<Buffer> {
    while (buffered.length < length) {
      const next = await chunks.next();
      if (next.done) throw new Error('connection closed');
      buffered = Buffer.concat([buffered, next.value]);
    }
    const taken = buffered.subarray(0, length);
    buffered = buffered.subarray(length);
    return taken;
  }
  /** Discards all batches of rows but the first. */
  async function receive(): Promise<ReturnType<typeof reader>> {
    const header = await take(8);
    const body = await take(8 * header.readUInt32LE());
    const response = reader(body);
    if (header[4] === responses.failure)
      throw new Error(`${response.number()}: ${response.text()}`);
    if (header[4] === responses.rows && body.at(-1) === moreRows) await receive();
    return response;
  }
  function send(...[type, ...fields]: Request) {
    const body = Buffer.concat(fields.map(encode));
    const header = encode(body.length / 8);
    header[4] = requests[type];
    socket.write(Buffer.concat([header, body]));
    return receive();
  }
  return { socket, send };
}
