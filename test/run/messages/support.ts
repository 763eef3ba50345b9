/** Decodes the bytes of one connection between n1 and n2, during a run or after it. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, performServerHandshake } from 'node:http2';
import { duplexPair } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { messageReader } from '#reports/trace/message-events';
import { fieldsOf } from '#reports/trace/message-fields';
import { fieldsText } from '#reports/trace/message-text';
import { LogDecoder } from '#src/run/messages/decode';
import { LiveDecoder } from '#src/run/messages/live';
import { MessageCapture } from '#src/sim/runtime/net/capture';

export const bytesOf = (...parts) => Buffer.concat(parts.map((part) => Buffer.from(part)));

export function u32(length) {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(length);
  return bytes;
}

/** `sizes` are those of the writes, in a cycle. Each write takes 1 ms. */
export async function decoded(
  sent,
  { received = '' as string | Buffer, sizes = [Infinity], format = {}, delivered = Infinity } = {},
) {
  const capture = new MessageCapture();
  const events = [];
  for (const [stream, from, to] of [
    [sent, 'n1', 'n2'],
    [received, 'n2', 'n1'],
  ]) {
    for (let rest = Buffer.from(stream); rest.length > 0;) {
      const bytes = rest.subarray(0, sizes[events.length % sizes.length]);
      rest = rest.subarray(bytes.length);
      const { write } = capture.add({ from, to }, bytes, capture, from === 'n2');
      capture.delivered(write, Math.min(delivered, bytes.length));
      events.push({
        timeNs: write * 1e6,
        latencyNs: 1e6,
        node: from,
        to,
        kind: 'message',
        text: bytes.toString(),
        write,
      });
    }
  }
  const decoder = new LogDecoder(capture, format);
  const log = { events: await decoder.decode(events), notes: [...decoder.notes] };
  const stored = JSON.parse(JSON.stringify(log.events));
  const messages = stored.flatMap(messageReader()).filter(({ label }) => label !== 'framing');
  return { ...log, messages, texts: messages.map(({ text }) => text) };
}

/** The ends of a connection write in turns. A response is shown with its request. */
export function read(turns, size = Infinity, format = {}) {
  const texts = [];
  const decoder = new LiveDecoder(format, ({ label, fields, request, isUndecoded }) => {
    const text = `${label} ${fieldsText(fieldsOf(fields), 40)}`;
    if (!isUndecoded) texts.push(request ? `${text} to ${Object(request).text}` : text);
    return { text, arrive: () => undefined };
  });
  for (const [i, bytes] of turns.map((one) => Buffer.from(one)).entries()) {
    for (let at = 0; at < bytes.length; at += size)
      decoder.onWrite({ from: 'a', to: 'b' }, bytes.subarray(at, at + size), turns, i % 2 === 1);
  }
  return [...texts, ...decoder.undecoded()];
}

export function assertReads(turns, expected, format = {}, sizes = [Infinity, 1, 7]) {
  for (const size of sizes) assert.deepEqual(read(turns, size, format), expected, `${size}`);
}

/** Two calls between Node's own client and server, of which the second fails. */
export async function grpcTraffic() {
  const [[near, tapNear], [tapFar, far]] = [duplexPair(), duplexPair()];
  const [sent, received] = [[], []];
  tapNear.on('data', (chunk) => sent.push(Buffer.from(chunk))).pipe(tapFar);
  tapFar.on('data', (chunk) => received.push(Buffer.from(chunk))).pipe(tapNear);
  const server = performServerHandshake(far).on('stream', (stream) => {
    stream.resume().on('end', () => {
      stream.respond(stream.id === 1 ? {} : { 'grpc-status': 14, 'grpc-message': 'no%20leader' });
      stream.end(stream.id === 1 ? Buffer.alloc(5) : undefined);
    });
  });
  const client = connect('http://localhost', { createConnection: () => near });
  const zipped = gzipSync(bytesOf([8, 6, 18, 7], '{"k":1}'));
  const largest = [8, ...Array(9).fill(255), 1];
  for (const body of [
    bytesOf([0], u32(2), [8, 5], [1], u32(zipped.length), zipped),
    bytesOf([0], u32(11), largest),
  ]) {
    const call = client.request({
      ':method': 'POST',
      ':path': '/peer.Peer/Append',
      'content-type': 'application/grpc',
    });
    await once(call.end(body).resume(), 'close');
  }
  const both = [bytesOf(...sent), bytesOf(...received)];
  for (const session of [client, server]) session.on('error', () => undefined).destroy();
  return both;
}
