/** Against the bytes that gob/record.go has written. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { decodeValue } from '#src/run/messages/values';
import recorded from './gob/recorded.json' with { type: 'json' };
import { assertReads, bytesOf, decoded, read, u32 } from './support.ts';

const writes = (name) => recorded[name].map((one) => Buffer.from(one, 'base64'));
const stream = (name) => bytesOf(...writes(name));
const post = (body) => bytesOf(`POST / HTTP/1.1\r\nContent-Length: ${body.length}\r\n\r\n`, body);

describe('gob', () => {
  const [first, second] = [bytesOf(...writes('appends').slice(0, -1)), writes('appends').at(-1)];
  const fields =
    'Term=2 Prev=-1 Entries=[{Term=1 Command={Key=k _type=Put Value={X=1 Y=-2 _type=Point}}}, … 2 more]';
  const both = [`Append ${fields}`, 'Append Term=300 Prev=0 Entries=[]'];

  it('has every kind of value, and zeros for omitted fields', () => {
    const none = Buffer.alloc(0);
    assert.deepEqual(decodeValue(stream('kinds')).value, {
      Least: -(2n ** 63n),
      Most: 2n ** 64n - 1n,
      Float: -17.25,
      Complex: [1, 2],
      Text: 'né',
      Bytes: Buffer.of(0, 255),
      Array: [false, true],
      Map: { '(1,2)': ['a', ''] },
      Time: Buffer.from('010000000e7791f70000000000ffff', 'hex'),
      Next: {
        Least: 0,
        Most: 0,
        Float: 0,
        Complex: [0, 0],
        Text: '',
        Bytes: none,
        Array: [false, false],
        Map: {},
        Time: none,
        Next: null,
      },
    });
    assert.deepEqual(Object(decodeValue(first).value).Entries.slice(1), [
      { Term: 2, Command: 7 },
      { Term: 0, Command: null },
    ]);
  });

  it('is read in streams, frames and bodies, with one encoder or one for each message', () => {
    assertReads([stream('appends')], both);
    assertReads([bytesOf(first, first)], [both[0], both[0]]);
    assertReads([stream('wrapped')], ['Put Key=k Value=null']);
    assertReads([bytesOf([1], first, second)], both, {}, [Infinity]);
    const frames = bytesOf(u32(first.length), first, u32(second.length), second);
    assertReads([frames], both, { framing: 'u32be' });
    assertReads([frames], both, {}, [Infinity, first.length + 4]);
    assertReads([post(first)], [`POST / ${fields}`]);
  });

  it('may have a tag before each struct', () => {
    const [granted, refused] = ['Term=1 Success=true', 'Term=2 Success=false'];
    assertReads([stream('named')], [`Vote ${granted}`, `Ack ${refused}`, 'Relay Entries=[]']);
    assertReads([stream('numbered')], [`Reply _tag=300 ${granted}`, `Reply _tag=2 ${refused}`]);
    assertReads([stream('introduced')], [`Reply _tag=n1 ${granted}`, `Reply ${refused}`]);
  });

  it('is named by its struct if that only holds a list or a map', () => {
    const expected = ['Forward Entries=[{Term=1 Command=null}]', 'Progress Match={a=1}'];
    assertReads([stream('collections')], expected);
  });

  it("pairs net/rpc's responses by their numbers, with or without HTTP", async () => {
    const [[connect, ...requests], [connected, ...responses]] = ['requests', 'responses'].map(
      writes,
    );
    const calls = [bytesOf(...requests), bytesOf(...responses)];
    const request = (term) => `Raft.Append Term=${term} Prev=0 Entries=[]`;
    const reply = (term) => `Raft.Append reply Term=${term} Success=${term === 1}`;
    const expected = [
      ...[1, 2, 3].map(request),
      ...[2, 1].map((n) => `${reply(n)} to ${request(n)}`),
    ];
    assertReads(calls, expected);
    assertReads([connect, connected, ...calls], expected);
    const { texts } = await decoded(stream('requests'), { received: stream('responses') });
    assert.deepEqual(texts.slice(-3), [reply(2), reply(1), 'Raft.Append error stopped']);
  });

  it("is left to an adapter's decoder", () => {
    assertReads([post(first)], ['Mine n=1'], {
      decoder: () => ({ line: '{"type":"Mine","n":1}' }),
    });
  });

  it('names the possible causes of what it cannot decode', async () => {
    const cut = post(first.subarray(0, -1));
    assert.match(read([cut]).join(), /^gob that is cut short/);
    assert.match((await decoded(cut)).notes.join(), /gob that is cut short/);
    assert.match(read([stream('deep')]).join(), /^gob with too many/);
    assert.match(
      read([bytesOf(...Array(200).fill(writes('appends')[0]))]).join(),
      /^gob with too many/,
    );
    assert.match(read([bytesOf(first, [3, 0xff, 0xf0, 0])])[1], /^invalid gob/);
    const long = bytesOf(first, [0xfc], u32(2 ** 30), Buffer.alloc(35 * 2 ** 20, 1));
    assert.deepEqual(read([long], 2 ** 20), [both[0], 'in a message of over 32 MiB']);
  });

  it('survives any damage', async () => {
    const edits = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { minLength: 1, maxLength: 3 });
    await fc.assert(
      fc.property(fc.constantFrom('appends', 'kinds', 'requests'), edits, (name, damage) => {
        const bytes = stream(name);
        for (const [at, byte] of damage) bytes[at % bytes.length] = byte;
        assert.doesNotThrow(() => read([bytes], 99));
      }),
    );
  });
});
