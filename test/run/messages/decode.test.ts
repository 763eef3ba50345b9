/** The built-in decoders, on streams that other libraries have encoded. */

import assert from 'node:assert/strict';
import { encode } from '@msgpack/msgpack';
import * as fc from 'fast-check';
import { messageReader } from '#reports/trace/message-events';
import { grpcDecoder } from '#src/adapter/yaml/proto';
import { LogDecoder } from '#src/run/messages/decode';
import { msgpackAt } from '#src/run/messages/msgpack';
import { captureLimits, MessageCapture } from '#src/sim/runtime/net/capture';
import { preface } from '#src/sim/runtime/net/http2/frames';
import { bytesOf, decoded, grpcTraffic, u32 } from './support.ts';

async function assertDecodes(sent, expected, options = {}) {
  for (const sizes of [[Infinity], [1], [7], [3, 100, 1]]) {
    assert.deepEqual((await decoded(sent, { ...options, sizes })).texts, expected, sizes.join());
  }
}

describe('decoding messages', () => {
  const values = [
    { type: 'vote', term: 2 },
    { from: 1, msg: { Append: { entries: ['}"é'] } } },
  ];
  const expected = ['vote term=2', 'Append from=1 msg={entries=["}\\"é"]}'];
  const json = (value) => Buffer.from(JSON.stringify(value));
  const delimiters = {
    nothing: (body) => [body],
    u32be: (body) => [u32(body.length), body],
    u64le: (body) => [u32(body.length).reverse(), u32(0), body],
    varint: (body) => [[body.length], body],
    'a length that counts itself': (body) => [u32(body.length + 4), body],
    'a type and a length': (body) => [[7], u32(body.length), body],
  };
  for (const [name, delimit] of Object.entries(delimiters)) {
    it(`finds JSON and MessagePack delimited by ${name}, whatever the segmentation`, async () => {
      for (const format of [json, encode]) {
        await assertDecodes(bytesOf(...values.flatMap((one) => delimit(format(one)))), expected);
      }
    });
  }

  it('finds JSON lines, also after a handshake, and keeps the digits of large integers', async () => {
    for (const hello of ['', 'HELLO n1\n', u32(1)]) {
      await assertDecodes(
        bytesOf(hello, ...values.flatMap((one) => [json(one), '\r\n'])),
        expected,
      );
    }
    await assertDecodes('PREPARE {"ballot":9007199254740993}\n', [
      'PREPARE ballot="9007199254740993"',
    ]);
  });

  it('resumes after a line that is not JSON', async () => {
    await assertDecodes('{"type":"a"}\nPING\n{"type":"b"}\n', ['a', 'PING', 'b']);
  });

  it('does not mistake a length for the start of a value', async () => {
    for (let length = 20; length < 260; length += 1) {
      const body = json({ type: 'a', pad: 'x'.repeat(length) });
      for (const prefix of [u32(body.length), u32(body.length).reverse()]) {
        const { messages } = await decoded(bytesOf(prefix, body, prefix, body));
        assert.deepEqual(
          messages.map(({ label }) => label),
          ['a', 'a'],
          `${length}`,
        );
      }
    }
  });

  it('reads HTTP/1 bodies: sized, chunked, absent and streamed', async () => {
    const chunked = 'Transfer-Encoding: chunked\r\n\r\n';
    const sent = bytesOf(
      'POST /raft/vote HTTP/1.1\r\nContent-Length: 10\r\n\r\n{"term":2}',
      `PUT /kv/k1?x HTTP/1.1\r\n${chunked}2\r\n{"\r\n5\r\na":1}\r\n0\r\n\r\n`,
      'HEAD / HTTP/1.1\r\n\r\nGET /log HTTP/1.1\r\n\r\n',
    );
    const received = bytesOf(
      'HTTP/1.1 503 No\r\ncontent-length: 4\r\n\r\nbusyHTTP/1.1 204 OK\r\n\r\n',
      'HTTP/1.1 404 No\r\nContent-Length: 9\r\n\r\n',
      `HTTP/1.1 200 OK\r\n${chunked}18\r\n{"type":"a"}{"type":"b"}\r\n`,
    );
    const requests = ['POST /raft/vote term=2', 'PUT /kv/* a=1 (/kv/k1?x)', 'HEAD /', 'GET /log'];
    const responses = ['HTTP 503 busy', 'HTTP 204', 'HTTP 404', 'HTTP 200', 'a', 'b'];
    await assertDecodes(sent, [...requests, ...responses], { received });
  });

  it('names gRPC methods, and decodes their fields with `proto`', async () => {
    const [sent, received] = await grpcTraffic();
    const format = (file) => ({ loadProto: () => grpcDecoder([file], import.meta.filename) });
    const texts = [
      'Append index=5 command=""',
      'Append index=6 command={k=1}',
      'Append index="18446744073709551615" command=""',
      'Append reply success=false',
      'Append error UNAVAILABLE no leader',
    ];
    await assertDecodes(sent, texts, { received, format: format('peer.proto') });
    const without = await decoded(sent, { received, format: format('missing.proto') });
    assert.equal(without.texts[0], 'Append 0805');
    assert.match(without.notes[0], /cannot load missing\.proto/);
  });

  it('names the RPCs of hashicorp/raft', async () => {
    const header = { ProtocolVersion: 3, ID: 'n1' };
    const received = bytesOf(encode(''), encode({ ...header, Granted: true }));
    const texts = ['RequestVote Term=2', 'RequestVote reply Granted=true'];
    await assertDecodes(bytesOf([1], encode({ ...header, Term: 2 })), texts, { received });
  });

  it('finds the end of any MessagePack value', async () => {
    const value = fc.anything({
      withDate: true,
      withTypedArray: true,
      key: fc.constantFrom('a', 'b'),
    });
    await fc.assert(
      fc.property(value, fc.constantFrom(1, 20, 300, 70_000), (one, size) => {
        const bytes = bytesOf(
          encode([one, 'x'.repeat(size), Buffer.alloc(size), Array(size % 999)]),
        );
        assert.equal(msgpackAt(bytesOf(bytes, [1]), 0).end, bytes.length);
        assert.equal(msgpackAt(bytes.subarray(0, -1), 0), undefined);
      }),
    );
  });

  it('times a message by its last byte, and loses it if that never arrives', async () => {
    const sent = '{"type":"a"}\n{"type":"b"}\n';
    const times = async (options) =>
      (await decoded(sent, options)).messages.map(({ timeMs, endMs }) => [timeMs, endMs]);
    assert.deepEqual(await times({ sizes: [12] }), [
      [1, 2],
      [2, 3],
    ]);
    assert.deepEqual(await times({ delivered: 20 }), [
      [0, 1],
      [0, undefined],
    ]);
  });

  it('shows unknown formats as bytes, and keeps the bytes of any stream', async () => {
    await assertDecodes(bytesOf(u32(2), [0, 255]), ['2 B 00ff'], { format: { framing: 'u32be' } });
    assert.deepEqual((await decoded(bytesOf([3, 0x91, 0, 0], 'command'))).texts, [
      '11 B 03910000 ‹command›',
    ]);
    const noise = await decoded(bytesOf([0x81, 0xc0, 1, 0xc1, 0]));
    assert.deepEqual(noise.texts, ['5 B 81c001c1 00']);
    const starts = fc.constantFrom(
      '',
      preface,
      '{"a":1}',
      'PUT / HTTP/1.1\r\ntransfer-encoding: chunked\r\n\r\n',
    );
    const tails = fc.array(fc.oneof(fc.nat(1), fc.nat(9), fc.nat(255)), { size: 'medium' });
    await fc.assert(
      fc.property(starts, tails, async (start, tail) => {
        const { events } = await decoded(bytesOf(start, tail), { sizes: [9] });
        assert.deepEqual(
          bytesOf(...events.map(({ bytes }) => Buffer.from(bytes, 'base64'))),
          bytesOf(start, tail),
        );
      }),
    );
  });

  it('survives deep nesting and enormous declared lengths', async () => {
    const size = 50_000;
    for (const sent of [
      '['.repeat(size) + ']'.repeat(size),
      bytesOf(Buffer.alloc(size, 0x91), [1]),
      Buffer.alloc(size, 0xdc),
    ]) {
      assert.equal((await decoded(sent)).messages.length, 1);
    }
  });

  it('keeps nothing after the limit, and says so', () => {
    const capture = new MessageCapture();
    const add = (size) => capture.add({ from: 'n1', to: 'n2' }, new Uint8Array(size)).write;
    assert.deepEqual([add(1), add(captureLimits.bytes), add(1)], [0, undefined, undefined]);
    assert.match([...new LogDecoder(capture).notes][0], /first 64 MiB/);
  });
});

describe('heartbeats', () => {
  const folded = (...messages) => {
    const read = messageReader();
    return messages.map((body) => {
      const [node, to] = body.in_reply_to ? ['n2', 'n1'] : ['n1', 'n2'];
      return (
        read({ timeNs: 0, kind: 'message', node, to, text: JSON.stringify(body) })[0].isHeartbeat ??
        false
      );
    });
  };

  it('are repeats, apart from identifiers; the response to a new request is none', () => {
    const exchange = (id, commit) => [
      { type: 'append', commit, msg_id: id },
      { type: 'ok', in_reply_to: id },
    ];
    assert.deepEqual(folded(...exchange(1, 5), ...exchange(2, 5), ...exchange(3, 6)), [
      false,
      false,
      true,
      true,
      false,
      false,
    ]);
  });

  it('may count rounds, but not change the term', () => {
    const rounds = (type) => folded(...[1, 1, 2].map((term, round) => ({ type, term, round })));
    assert.deepEqual(rounds('Heartbeat'), [false, true, false]);
    assert.deepEqual(rounds('Prepare'), [false, false, false]);
  });
});
