/** Decoding and pairing during a run, and the mappings that are proposed from that. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { duplexPair } from 'node:stream';
import { connect } from 'node:tls';
import { constants, createDeflateRaw } from 'node:zlib';
import { encode } from '@msgpack/msgpack';
import * as fc from 'fast-check';
import { envelopeDecoder } from '#src/adapter/yaml/envelope';
import { grpcDecoder } from '#src/adapter/yaml/proto';
import { decoderSession } from '#src/run/messages/decoder-session';
import { proposalFor } from '#src/run/messages/propose/propose';
import { cachingRepeats } from '#src/run/messages/repeats';
import { preface } from '#src/sim/runtime/net/http2/frames';
import { assertReads, bytesOf, decoded, grpcTraffic, read, u32 } from './support.ts';

const json = (value) => JSON.stringify(value);

describe('decoding during a run', () => {
  it('pairs pipelined HTTP requests, however the bodies are delimited', () => {
    const post = (term) => `POST /vote HTTP/1.1\r\nContent-Length: 10\r\n\r\n${json({ term })}`;
    const responses = bytesOf(
      'HTTP/1.1 503 No\r\nContent-Length: 0\r\n\r\nHTTP/1.1 100 Continue\r\n\r\n',
      'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{"\r\n6\r\nok":2}\r\n0\r\n\r\n',
      'HTTP/1.0 200 OK\r\n\r\n{"ok":3}',
    );
    assertReads(
      [[1, 2, 3].map(post).join(''), responses],
      [
        ...[1, 2, 3].map((n) => `POST /vote term=${n}`),
        ...[2, 3].map((n) => `HTTP 200 ok=${n} to POST /vote term=${n}`),
      ],
    );
  });

  it('pairs plain messages only while one request is open, and JSON-RPC by its IDs', () => {
    assertReads(
      ['{"a":1}', '{"b":1}', '{"a":2}{"a":3}', '{"b":3}{"b":2}'],
      [
        'message a=1',
        'reply b=1 to message a=1',
        'message a=2',
        'message a=3',
        'reply b=3',
        'reply b=2',
      ],
    );
    assertReads(
      ['{"method":"A","id":1}\n{"method":"B","id":2}\n', '{"id":2}\n'],
      ['A id=1', 'B id=2', 'reply id=2 to B id=2'],
    );
  });

  it('goes on pairing after an empty MessagePack response', () => {
    const turns = [{}, { granted: true }, [], { granted: false }].flatMap((response, term) => [
      encode({ term }),
      encode(response),
    ]);
    const requests = read(turns).flatMap((text) => / to message term=(\d)/.exec(text)?.[1] ?? []);
    assert.deepEqual(requests, ['0', '1', '2', '3']);
  });

  const offer = (protocol, body = '') =>
    `POST / HTTP/1.1\r\nUpgrade: ${protocol}\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
  const switching = 'HTTP/1.1 101 Switching Protocols\r\n\r\n';
  const h2 = (id, headers, body) =>
    bytesOf(
      [0, 0, headers.length, 1, 4],
      u32(id),
      headers,
      [0, 0, body.length, 0, 1],
      u32(id),
      body,
    );

  it('follows an upgrade to HTTP/2, unless it is declined', async () => {
    const turns = [
      offer('h2c', '{"a":1}'),
      'HTTP/1.1 200 OK\r\nContent-Length: 7\r\n\r\n{"b":1}',
      offer('h2c', '{"a":2}'),
      bytesOf(switching, h2(1, [0x88], '{"b":2}')),
      bytesOf(preface, h2(3, [0x83, 0x84], '{"a":3}')),
      h2(3, [0x88], '{"b":3}'),
    ];
    assertReads(
      turns,
      [1, 2, 3].flatMap((n) => [`POST / a=${n}`, `HTTP 200 b=${n} to POST / a=${n}`]),
    );
    const [sent, received] = [0, 1].map((side) =>
      bytesOf(...turns.filter((_, i) => i % 2 === side)),
    );
    const { texts } = await decoded(sent, { received, sizes: [9] });
    assert.deepEqual([texts[2], texts.at(-1)], ['POST / a=3', 'HTTP 200 b=3']);
  });

  it('reads masked and fragmented WebSocket messages between pings', () => {
    const masked = bytesOf(
      [0x81, 0x87, 1, 2, 3, 4],
      bytesOf('{"a":1}').map((byte, i) => byte ^ (1 + (i % 4))),
    );
    const fragments = bytesOf(
      [1, 3],
      '{"b',
      [0x89, 0],
      [0x80, 126, 0, 200],
      `":${'1}'.padStart(198)}`,
    );
    assertReads(
      [offer('WebSocket'), switching, masked, fragments, [0xc1, 1, 7]],
      ['message a=1', 'reply b=1 to message a=1', "compressed with WebSocket's permessage-deflate"],
    );
  });

  it('inflates WebSocket messages that refer to earlier ones', async () => {
    const deflate = createDeflateRaw();
    const frames = [];
    for (const term of [1, 2]) {
      deflate.write(JSON.stringify({ currentTerm: term }));
      await new Promise((flushed) => deflate.flush(constants.Z_SYNC_FLUSH, flushed));
      const payload = deflate.read().subarray(0, -4);
      frames.push(bytesOf([0xc1, payload.length], payload));
    }
    assert.ok(frames[1].length < frames[0].length / 2);
    assertReads(
      [offer('WebSocket'), switching, bytesOf(...frames)],
      ['message currentTerm=1', 'message currentTerm=2'],
    );
  });

  it('names a compression that it lacks', async () => {
    const header = (name, value) => bytesOf([0, name.length], name, [value.length], value);
    const headers = bytesOf(
      [0x84],
      header('content-type', 'application/grpc'),
      header('grpc-encoding', 'snappy'),
    );
    const sent = bytesOf(preface, h2(1, headers, bytesOf([1], u32(2), [8, 5])));
    assertReads([sent], ['compressed with snappy'], { decodeGrpc: () => ({ index: 5 }) });
    assert.match((await decoded(sent)).notes.join(), /compressed with snappy/);
  });

  it('reads framed protobuf if its type is declared, or beyond doubt', async () => {
    const load = (file, ...names) => envelopeDecoder([file], import.meta.filename, names);
    const format = (file, ...names) => ({ framing: 'u32be', decodeEnvelope: load(file, ...names) });
    const vote = bytesOf(u32(4), [10, 2, 8, 5]);
    assertReads([vote], ['vote vote={term=5}'], format('envelope.proto'));
    const stored = { framing: 'u32be', loadEnvelope: () => load('envelope.proto') };
    assert.deepEqual((await decoded(vote, { format: stored })).texts, ['vote vote={term=5}']);
    const bare = bytesOf(u32(2), [8, 1]);
    assertReads([bare], ['in an unknown format'], format('peer.proto'));
    assertReads([bytesOf(u32(2), [0x78, 1])], ['in an unknown format'], format('envelope.proto'));
    assert.match(
      read([bare, u32(0), bare, bare], 1, format('peer.proto', 'Entry', 'Ack'))[3],
      /^Ack success=true to Entry index=1/,
    );
    assert.throws(() => load('peer.proto', 'Akc'), /Akc is unknown; there are: peer.Entry/);
  });

  for (const [script, expected, timeoutMs = 20_000] of [
    [
      String.raw`while read l; do echo "$l" | sed 's/.*"0\(.\)"}/{"Vote":{"n":\1}}/'; done`,
      /^Vote n=1,Vote n=2 to Vote n=1$/,
    ],
    ['while read l; do echo Vote; done', /^decoded as text/],
    ['echo {}; sleep 0.1; cat', /^left to a decoder that printed (different|more) lines/],
    ['echo oops >&2; exit 3', /^left to a decoder that exited with code 3: oops$/],
    ['sort', /must flush each line$/, 50],
  ] as const) {
    it(`asks a decoder program, and names its failure: ${script}`, () => {
      const decoder = decoderSession(
        { words: ['sh', '-c', script], cwd: '.' },
        { timeoutMs, outputBytes: 1000 },
      );
      const turns = [1, 2].map((n) => bytesOf(u32(1), [n]));
      assert.match(read(turns, 1, { framing: 'u32be', decoder }).join(), expected);
    });
  }

  it('follows length prefixes and batches, and takes no inner object for a message', () => {
    const values = [
      { body: { type: 'a' }, n: 1 },
      { shard: 1, msgs: [{ type: 'b' }, { type: 'c' }] },
    ];
    const expected = ['a n=1 body={}', 'b shard=1', 'c shard=1'];
    const prefixed = (format) =>
      values.map(format).flatMap((one: string) => [u32(one.length), one]);
    assertReads([values.map(json).join('\n')], expected);
    assertReads([bytesOf(...prefixed(json))], expected);
    assertReads([bytesOf(...prefixed((one) => encode(one)))], expected, {}, [Infinity, 7]);
  });

  it('decodes a repeated gRPC message once, unless its method or direction differs', () => {
    let count = 0;
    const decode = cachingRepeats(() => ++count);
    const of = (path, isResponse, byte) => decode(path, isResponse, Buffer.of(byte));
    const values = [of('a', false, 1), of('b', false, 1), of('a', true, 1), of('a', false, 2)];
    assert.deepEqual([...values, of('a', false, 1)], [1, 2, 3, 4, 1]);
  });

  it('survives any bytes', async () => {
    const start = fc.constantFrom(
      '',
      preface,
      '{"a":1}',
      'PUT / HTTP/1.1\r\ntransfer-encoding: chunked\r\n\r\n',
    );
    const tail = fc.oneof(
      fc.json(),
      fc.array(fc.oneof(fc.nat(9), fc.nat(255)), { size: 'medium' }),
    );
    await fc.assert(
      fc.property(start, tail, tail, (first, sent, received) => {
        assert.doesNotThrow(() => read([bytesOf(first, sent), received], 9));
      }),
    );
  });

  it('reads gRPC, and names what it cannot decode', async () => {
    const turns = await grpcTraffic();
    const format = { decodeGrpc: grpcDecoder(['peer.proto'], import.meta.filename) };
    assert.deepEqual(read(turns, 1, format).slice(2), [
      'Append index="18446744073709551615" command=""',
      'Append reply success=false',
    ]);
    assertReads(turns, ['gRPC that `proto` does not describe']);
    assert.deepEqual(read([Buffer.alloc(60, 0xc1)]), ['in an unknown format']);
    assert.deepEqual(read([Buffer.alloc(60)], 2), []);
    const [socket, tap] = duplexPair();
    const client = connect({ socket });
    assert.deepEqual(read(await once(tap, 'data')), ['encrypted with TLS']);
    client.destroy();
  });
});

describe('proposed mappings', () => {
  /** Each pair is a request of n1, and a separate response of n2. */
  const propose = (...pairs) =>
    proposalFor(
      pairs.flatMap((pair) =>
        pair.map((body, i) => ({
          from: `n${1 + i}`,
          to: `n${2 - i}`,
          bytes: Buffer.from(json(body)),
        })),
      ),
      {},
    ).mappings;

  it('exclude pre-votes and refusals, and allow for omitted zeros', () => {
    const entries = [{ Term: 1, Command: 'x', Applied: false }];
    assert.deepEqual(
      propose(
        [{ type: 'RequestVote', Term: 1, PreVote: true }],
        [
          { type: 'RequestVote', Term: 1 },
          { type: 'VoteReply', Term: 1, VoteGranted: true },
        ],
        [{ type: 'Append', Term: 1, Entries: entries }],
        [{ type: 'Append', Term: 1, PrevLogIndex: 1, LeaderCommit: 1, Entries: entries }],
      ),
      {
        requestVote: { type: 'RequestVote', when: { 'PreVote?': false }, term: 'Term' },
        vote: { type: 'VoteReply', when: { VoteGranted: true }, term: 'Term' },
        appendEntries: {
          type: 'Append',
          term: 'Term',
          prevIndex: 'PrevLogIndex?',
          commit: 'LeaderCommit?',
          entries: 'Entries',
          entryTerm: 'Term',
          entryValue: 'Command',
        },
      },
    );
  });

  it("order a ballot by its round, and take no acceptor's notice for a decision", () => {
    const of = (type) => ({ type, ballot: { node: 1, round: 2 }, slot: 3, value: 'x' });
    const phases = [
      [of('prepare'), of('promise')],
      [of('accept'), of('accepted')],
    ];
    const { promise, decide } = propose(...phases, [of('learn')]);
    assert.deepEqual(promise, {
      type: 'promise',
      ballot: ['ballot.round', 'ballot.node'],
      slot: 'slot',
    });
    assert.deepEqual(decide, { type: 'learn', slot: 'slot', value: 'value' });
    assert.equal(propose(...phases, [of('learn'), of('learn')]).decide, undefined);
  });

  describe("without the paper's names", () => {
    const election = (vote) => [
      { cmd: 'ask_vote', t: 2 },
      { cmd: 'vote_back', t: 2, ...vote },
    ];
    const append = (pli, lc = pli) => [
      { type: 'AE', t: 2, pli, plt: pli > 0 ? 2 : 0, lc, batch: [[2, `set ${pli}`]] },
      { type: 'AR', t: 2, fine: true },
    ];
    const log = [append(0), append(1), append(2)];

    it('follow the course of an election, and read entries that are tuples', () => {
      const votes = [
        { type: 'RV', t: 2 },
        { type: 'RR', t: 2, choice: true },
      ];
      assert.deepEqual(propose(votes, ...log), {
        requestVote: { type: 'RV', term: 't' },
        vote: { type: 'RR', when: { choice: true }, term: 't' },
        appendEntries: {
          type: 'AE',
          term: 't',
          prevIndex: 'pli',
          prevTerm: 'plt',
          commit: 'lc',
          entries: 'batch',
          entryTerm: '0',
          entryValue: '1',
        },
        appended: { type: 'AR', when: { fine: true }, term: 't' },
      });
      // The earlier of two such requests is a pre-vote.
      assert.equal(propose([{ type: 'PV', t: 2 }], votes, ...log).requestVote.type, 'RV');
    });

    it('take a flag for a vote only if it is the only one, and its candidate won', () => {
      const voteOf = (fields, after = log) => Object(propose(election(fields), ...after).vote).when;
      assert.deepEqual(voteOf({ choice: true }), { cmd: 'vote_back', choice: true });
      assert.equal(voteOf({ stale: true }, []), undefined);
      assert.equal(voteOf({ learner: false }), undefined);
      assert.equal(voteOf({ alive: true, choice: true }), undefined);
    });

    it('adjust indexes that count from another base', () => {
      const fieldsFor = (...appends) => Object(propose(...appends).appendEntries);
      const withLength = fieldsFor(append(-1, 0), append(0, 1), append(1, 1));
      assert.deepEqual([withLength.prevIndex, withLength.commit], ['pli', 'lc - 1']);
      assert.equal(fieldsFor(append(null), ...log).prevIndex, 'pli ?? -1');
    });

    it("look into serde's adjacent tags and wrapper types", () => {
      const request = { type: 'RequestVote', from: 1, value: { term: { value: 1 } } };
      assert.deepEqual(propose([request]).requestVote, {
        type: 'RequestVote',
        term: 'value.term.value',
      });
    });

    it("pair Maelstrom's responses by their IDs", () => {
      const { vote } = propose([
        { type: 'request_vote', term: 1, msg_id: 7 },
        { type: 'res', granted: true, in_reply_to: 7 },
      ]);
      assert.deepEqual(vote, { when: { granted: true } });
    });
  });

  it("find a Paxos's slot by its name or its behaviour, and then its value and decision", () => {
    for (const name of ['log_id', 'cell']) {
      const rounds = [0, 1, 2, 3].flatMap((slot) =>
        ['prepare', 'accept', 'commit'].map((cmd, i) => {
          const body = {
            [name]: slot,
            peer: 1,
            ...(i < 2 && { proposal: 9 - slot }),
            ...(i > 0 && { value: `v${slot}` }),
          };
          return [
            { cmd, body, msg_id: 3 * slot + i },
            { ok: true, in_reply_to: 3 * slot + i },
          ];
        }),
      );
      const { prepare, accept, decide } = Object(propose(...rounds));
      for (const { slot } of [prepare, accept, decide]) assert.equal(slot, `body.${name}`);
      for (const { value } of [accept, decide]) assert.equal(value, 'body.value');
    }
  });

  it('are none for another protocol', () => {
    assert.deepEqual(
      propose([
        { type: 'heartbeat', term: 1 },
        { type: 'heartbeat', term: 1 },
      ]),
      {},
    );
  });
});
