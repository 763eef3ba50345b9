/** Integers above 2^53 and absent values, on each path between a user's system and the checkers. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { bank } from '#checkers/index';
import { parseHistory } from '#packages/core/history/index';
import { parseExactJson, withoutBigInts } from '#packages/core/large-integers';
import { parseUserJson } from '#packages/core/user-files/json';
import { parseUserYaml } from '#packages/core/user-files/yaml';
import { describedSystem } from '#src/adapter/described';
import { perform } from '#src/adapter/kv/requests';
import { parseReply } from '#src/adapter/resp';
import { methodFinder, readMethods } from '#src/adapter/yaml/proto';
import { readAdapterYaml } from '#src/adapter/yaml/read';
import { fieldIn, satisfies } from '#src/adapter/yaml/responses';
import { jsonObject, jsonOrText } from '#src/cli/options';
import { optionValue } from '#src/run/spec/subjects';
import { atOf, testServers } from './yaml-support.ts';

const large = '7587869753155676423';

describe('exact values', () => {
  const { http } = testServers();
  let folder = '';
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'dissent-values-'));
  });
  after(() => rmSync(folder, { recursive: true }));

  function saved(name, text) {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  }

  it('keep all digits of an integer, in the form that an imported history has', async () => {
    const nearLimit = fc.bigInt(2n ** 53n - 5n, 2n ** 53n + 5n);
    const property = fc.property(fc.oneof(nearLimit, fc.bigInt(-(2n ** 80n), 2n ** 80n)), (n) => {
      const line = `{"type":"invoke","f":"write","process":0,"value":${n}}\n`;
      const [{ value }] = parseHistory(line, { format: 'jsonl' }).history;
      assert.equal(String(value), String(n));
      const parsed = [
        parseExactJson(line).value,
        parseUserJson(line, 'x').value,
        parseUserYaml(line, 'x').value.value,
        jsonObject(line).value,
        jsonOrText(`${n}`),
        optionValue(`${n}`),
        parseReply(Buffer.from(`:${n}\r\n`))[0],
        withoutBigInts({ list: [n] }).list[0],
      ];
      for (const one of parsed) assert.equal(one, value);
    });
    await fc.assert(property);
  });

  it('reach commands, requests and rules from a YAML adapter', async () => {
    const file = saved(
      'kv.yaml',
      `name: kv
options: { cluster: 0x694d7b5b6d6cf307 }
command: [kv, &id ${large}]
client:
  read: { GET: '/{key}', field: value }
  write: { PUT: '/{key}', headers: { lease: *id }, body: { lease: *id, text: '${large}', v: '{value}' } }
  refused: { field: member, is: *id }`,
    );
    const system = describedSystem(readAdapterYaml(file), file);
    assert.equal(system.options.cluster, String(0x694d7b5b6d6cf307n));
    assert.deepEqual(system.command(atOf('n1')), ['kv', large]);
    const [requests, members] = [[], [BigInt(large) + 1n, large]];
    const address = await http(({ headers }, body) => {
      requests.push([headers.lease, body]);
      return [200, `{"member":${members.shift()}}`];
    });
    const client = await system.connect(address, atOf('n1'));
    await client.write('k', 1);
    await assert.rejects(client.write('k', 1), { name: 'Refused' });
    assert.deepEqual(requests[0], [large, `{"lease":${large},"text":"${large}","v":"1"}`]);
  });

  it('may be bigints in a JavaScript client', async () => {
    const client = { add: async () => BigInt(large), acquire: async () => BigInt(large) };
    assert.equal(await perform(client, { f: 'add', key: 'k', delta: 1 }), large);
    await assert.rejects(perform(client, { f: 'acquire', key: 'k' }), /423 is beyond the limit/);
  });

  it('expose a balance that has wrapped around, and refuse one that rounding could hide', async () => {
    const check = async (value) => {
      const history = ['invoke', 'ok'].map((type, index) => ({
        type,
        f: 'read',
        process: 0,
        index,
        time: index,
        value,
      }));
      return bank({ total: 10 }).check({ history, timeLimitMs: 1e6 });
    };
    assert.equal(
      (await check({ a: '18446744073709551615', b: 11 })).anomalies[0].name,
      'wrong-total',
    );
    await assert.rejects(check({ a: large, b: `-${large}` }), /beyond the limit/);
  });

  describe('in protobuf', () => {
    const method = (fields, syntax = 'syntax = "proto3";') => {
      const text = `${syntax} import "google/protobuf/struct.proto";
        service S { rpc Call(M) returns (M); } message M { ${fields} }`;
      return methodFinder(readMethods([saved('s.proto', text)], join(folder, 'x.yaml')))('Call');
    };
    const field = (response, path) => fieldIn(response, path, () => undefined);

    it('span the range of their type, and no more', () => {
      for (const [types, min, max] of [
        ['int32 sint32 sfixed32', -(2n ** 31n), 2n ** 31n - 1n],
        ['uint32 fixed32', 0n, 2n ** 32n - 1n],
        ['int64 sint64 sfixed64', -(2n ** 63n), 2n ** 63n - 1n],
        ['uint64 fixed64', 0n, 2n ** 64n - 1n],
        ['float', -(2n ** 24n), 2n ** 24n],
        ['double', -(2n ** 53n), 2n ** 53n],
      ]) {
        for (const type of types.split(' ')) {
          const call = method(`${type} n = 1;`);
          for (const n of [min, max])
            assert.equal(String(field(call.decode(call.encode({ n })), 'n')), `${n}`, type);
          for (const n of [min - 1n, max + 1n])
            assert.throws(() => call.check({ n }), new RegExp(`${n} does not fit`));
        }
      }
    });

    it('stay absent with explicit presence, at any depth', () => {
      const more = 'repeated M list = 2; map<int64, M> table = 3;';
      for (const [syntax, declared, absent] of [
        ['edition = "2023";', 'int64 n = 1;', undefined],
        ['edition = "2023";', 'int64 n = 1 [features.field_presence = IMPLICIT];', '0'],
        ['syntax = "proto2";', 'optional int64 n = 1 [default = 5];', undefined],
        ['syntax = "proto3";', 'optional int64 n = 1;', undefined],
        ['syntax = "proto3";', 'int64 n = 1;', '0'],
      ]) {
        const call = method(declared + more, syntax);
        // list: [{}, {n: 0}], table: {7: {}, 1: {n: 0}}
        const response = call.decode(
          Buffer.from('1200120208001a04080712001a06080112020800', 'hex'),
        );
        assert.deepEqual(
          ['n', 'list[0].n', 'table.7.n', 'list[1].n', 'table.1.n'].map((path) =>
            field(response, path),
          ),
          [absent, absent, absent, '0', '0'],
        );
      }
    });

    it('equal their default in a rule', () => {
      const response = method('optional bool done = 1;', '').decode(Buffer.alloc(0));
      assert.ok(satisfies(response, { field: 'done', is: false }, () => undefined));
    });

    it('have the declared names of well-known types', () => {
      const call = method('google.protobuf.Value v = 1;');
      for (const name of ['string_value', 'stringValue']) {
        const bytes = call.encode({ v: { [name]: '7' } });
        assert.equal(Buffer.from(bytes).toString('hex'), '0a031a0137');
        assert.equal(field(call.decode(bytes), `v.${name}`), '7');
      }
    });

    it('set at most one member of a oneof', () => {
      const call = method('oneof kind { string a = 1; string b = 2; }');
      assert.throws(() => call.check({ a: '{key}', b: 'x' }), /a and b belong to the oneof kind/);
      call.check({ a: '{key}', b: null });
    });
  });
});
