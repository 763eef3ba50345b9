/** A YAML client understands a response, or reports it as unexplained. */

import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { describedSystem } from '#src/adapter/described';
import { SuspectResponse } from '#src/adapter/mistakes';
import { isAborted } from '#src/adapter/system';
import { atOf, testServers } from './yaml-support.ts';

const adapter = ({ read, write, ...more }) =>
  describedSystem(
    {
      name: 'x',
      command: 'x',
      client: {
        read: { GET: '/{key}', ...read },
        write: { PUT: '/{key}', body: '{value}', ...write },
        ...more,
      },
    },
    'x.yaml',
  );

const unexplained = (message) => ({ name: 'UnexplainedResponse', message });
const indeterminate = { name: 'Error' };
const result = {
  found: (Ok) => [200, { Ok }],
  missing: [200, { Ok: null }],
  written: [200, { Ok: null }],
};

describe('the responses to a YAML client', () => {
  const { http, closed } = testServers();
  afterEach(() => mock.restoreAll());

  it('never take the rejection of a large value for a failed comparison', async () => {
    const responses = [[200, { swapped: false, why: 'value too long' }], [413]];
    const system = adapter({ cas: { POST: '/{key}', body: '[{from},{to}]', field: 'swapped' } });
    const client = await system.connect(await http(() => responses.shift()), atOf('n1'));
    const cas = () => client.cas('k', 1, `2:${'x'.repeat(100)}`);
    await assert.rejects(cas, indeterminate);
    await assert.rejects(cas, isAborted);
  });

  it('are a refusal if no connection was established, unless a redirect led there', async () => {
    const nowhere = await closed();
    const write = async (address) => {
      const client = await adapter({}).connect(address, atOf('n1'));
      return client.write('k', 1).finally(() => client.close());
    };
    const message = /^no connection to n1: connect ECONNREFUSED/;
    await assert.rejects(write(nowhere), { name: 'Refused', node: 'n1', message });
    const location = `http://127.0.0.1:${nowhere.port}/k`;
    await assert.rejects(write(await http(() => [303, '', { location }])), indeterminate);
  });

  /** A correct store with the given formats. `next` replaces its next response. */
  async function store(
    rules,
    { found = (value) => [200, JSON.stringify(value)], missing = [404], written = [200] } = {},
  ) {
    const values = new Map();
    const queued = [];
    const address = await http(({ method, url }, body) => {
      const key = decodeURIComponent(url.slice(1));
      if (queued.length > 0) return queued.shift();
      if (method === 'GET') return values.has(key) ? found(values.get(key), key) : missing;
      values.set(key, JSON.parse(body));
      return written;
    });
    const client = await adapter(rules).connect(address, atOf('n1'));
    return { ...client, next: (...response) => queued.push(response) && client };
  }

  it('mean "no value" with a 404, by default', async () => {
    assert.equal(await (await store({})).read('k'), null);
  });

  it('may be wrong if they hold no value, although a missing key yields a 404', async () => {
    const client = await store({});
    await client.write('k', 1);
    assert.deepEqual([await client.read('k'), await client.read('other')], [1, null]);
    await assert.rejects(client.next(200).read('k'), SuspectResponse);
  });

  for (const rule of ['indeterminate', 'refused']) {
    it(`are unexplained if \`${rule}\` hides every missing key, until it has \`lacks\``, async () => {
      const read = { missing: { has: 'no rows' } };
      const open = async (condition, text = 'Error: no rows') => {
        const client = await store({ read, [rule]: condition }, { missing: [200, text] });
        await client.write('other', 1);
        return client;
      };
      const error = rule === 'refused' ? { name: 'Refused' } : indeterminate;
      await assert.rejects(
        (await open({ has: 'Error' })).read('k'),
        unexplained(/but also.*lacks/s),
      );
      const transient = await open({ has: 'Error' }, 'no rows');
      await assert.rejects(transient.next(200, 'Error: busy, no rows').read('k'), error);
      const narrowed = await open({ has: 'Error', lacks: 'no rows' });
      assert.equal(await narrowed.read('k'), null);
      await assert.rejects(narrowed.next(200, 'Error: busy').read('k'), error);
    });
  }

  it('follow requests with the ID of their client and an increasing number', async () => {
    const sent = [];
    const address = await http((_, body) => sent.push(JSON.parse(body)) && [200]);
    const system = adapter({ write: { body: ['{clientId}', '{requestNumber|number}'] } });
    const connect = () => system.connect(address, atOf('n1', { isSimulated: true }));
    const [a, b] = [await connect(), await connect()];
    for (const client of [a, b, a]) await client.write('k', 0);
    assert.deepEqual(sent, [
      ['1', 1],
      ['2', 2],
      ['1', 3],
    ]);
  });

  it('are classified by a field', async () => {
    const client = await store(
      { read: { field: 'Ok' }, ok: { field: 'Ok' }, refused: { field: 'Err', is: 'busy' } },
      result,
    );
    await client.write('k', false);
    assert.equal(await client.read('k'), false);
    assert.equal(client.lastResponse(), '200: {"Ok":false}');
    await assert.rejects(client.next(200, { Err: 'busy' }).read('k'), { name: 'Refused' });
    await assert.rejects(client.next(200, { Err: 'lost' }).write('k', 1), indeterminate);
    await assert.rejects(client.next(200, { Ok: false }).write('k', 1), indeterminate);
    await assert.rejects(client.next(500, { Ok: true }).write('k', 1), indeterminate);
  });

  it('are classified by their text before their status, per request', async () => {
    const client = await store(
      {
        read: { missing: 422, refused: { status: 422, has: 'follower' } },
        indeterminate: { has: 'timeout' },
      },
      { missing: [422] },
    );
    assert.equal(await client.read('k'), null);
    await assert.rejects(client.next(422, 'a follower').read('k'), { name: 'Refused' });
    await assert.rejects(client.next(422, 'timeout').read('k'), indeterminate);
    await assert.rejects(client.next(422, 'a follower').write('k', 1), indeterminate);
  });

  it('may have the key as a field, even with dots in it', async () => {
    const client = await store(
      { read: { field: 'data.{key}' } },
      { found: (value, key) => [200, { data: { [key]: value } }] },
    );
    await client.write('a.b[0]', 4);
    assert.equal(await client.read('a.b[0]'), 4);
  });

  it('have the same shape if they differ only in the encoded key', async () => {
    const client = await store({ read: { field: '{key|hex}', decode: 'json' } });
    assert.equal(await client.next(200, { 61: '' }).read('a'), null);
    assert.equal(await client.next(200, { 62: '' }).read('b'), null);
  });

  it('name the leader by its name, number or address', async () => {
    for (const [leader, response, node] of [
      [{ field: 'to' }, [503, { to: 'n3' }], 'n3'],
      [{ field: 'to' }, [503, { to: 2 }], 'n2'],
      [{ field: 'to' }, [503, { to: 'n1' }], undefined],
      [{ field: 'to' }, [503, { to: '127.0.0.1:70031' }], undefined],
      [{ pattern: 'try (\\S{1,30})' }, [503, 'try 127.0.0.1:7103'], 'n3'],
      [
        { header: 'x-leader' },
        [307, '', { location: '/k', 'x-leader': 'http://127.0.0.1:7002/k' }],
        'n2',
      ],
    ] as const) {
      const client = await store({ refused: [503, 307], leader });
      await assert.rejects(client.next(...response).write('k', 1), { name: 'Refused', node });
    }
  });

  for (const body of [
    { Err: 'busy' },
    { Ok: null, error: { kind: 1 } },
    { Ok: null, status: 'failed' },
    { Ok: null, code: 7 },
    { Later: 1 },
    'not the leader',
  ]) {
    it(`are unexplained with ${JSON.stringify(body)} in a 200`, async () => {
      const client = await store({ read: { field: 'Ok' } }, result);
      await client.read('k');
      await client.write('k', 1);
      await assert.rejects(
        client.next(200, body).write('k', 2),
        unexplained(/200: .*\nnext: add client\.(write\.)?ok/),
      );
      await assert.rejects(
        client.next(200, body).read('k'),
        unexplained(/200: .*\nnext: .*refused/),
      );
    });
  }

  it('need no rule for unused error fields, optional fields and error-like values', async () => {
    const client = await store(
      { read: { field: 'result' } },
      {
        found: (result) => [200, { result, err: 'OK' }],
        missing: [200, { error: 'key not found' }],
        written: [200, { error: null, errors: [], code: 201 }],
      },
    );
    await client.write('k', 'failed');
    await client.next(200, { error: '', previous: 1, code: 200 }).write('j', 2);
    assert.equal(await client.read('k'), 'failed');
    assert.equal(await client.read('none'), null);
  });

  for (const missing of [
    [422],
    [500, 'oops'],
    [200, 'nothing'],
    [200, { error: 'no such key' }],
    [200, '""'],
  ]) {
    it(`name \`missing\` if a missing key yields ${JSON.stringify(missing)}`, async () => {
      await assert.rejects(
        (await store({}, { missing })).read('k'),
        unexplained(/next: .*missing/),
      );
    });
  }

  it('are indeterminate after a transient error, and returned if corrupt', async () => {
    const client = await store({});
    await assert.rejects(client.next(500).read('k'), indeterminate);
    assert.equal(await client.next(200, '"garbage"').read('k'), 'garbage');
  });

  it('are returned if corrupt at a follower, where no probe can be written', async () => {
    const client = await store({}, { missing: [200, 'null'], written: [500] });
    await client.read('k');
    await client.next(200, '1').read('k');
    assert.equal(await client.next(200, '"garbage"').read('k'), 'garbage');
  });

  it('name `field` or `decode` if the value is still wrapped', async () => {
    for (const [read, next] of [
      [{}, /client\.read\.field/],
      [{ field: 'v' }, /client\.read\.decode/],
    ]) {
      const client = await store({ read }, { found: (value) => [200, { v: `${value}` }] });
      await client.write('k', 1);
      await assert.rejects(client.read('k'), unexplained(next));
    }
  });

  for (const [cause, rules, formats, f, next] of [
    [
      'a wrong path',
      { read: { GET: '/v2/{key}' } },
      {},
      'read',
      /check the request in client\.read/,
    ],
    ['a wrong method', {}, { written: [405] }, 'write', /check the request in client\.write/],
    [
      'a failure without a rule',
      { ok: { field: 'code', is: 'done' } },
      { written: [200, { code: 'fail' }] },
      'write',
      /add `indeterminate: \{ field: code, is: "fail" \}`/,
    ],
    ['a misspelt `ok`', { ok: { field: 'ok' } }, result, 'write', /correct `ok`/],
    [
      'a follower',
      {},
      { missing: [500, 'not leader'], written: [500, 'not leader'] },
      'read',
      /client\.refused/,
    ],
  ] as const) {
    it(`are indeterminate for ${cause}, and unexplained if that persists`, async () => {
      const client = await store(rules, formats);
      for (let i = 0; i < 9; i += 1) await assert.rejects(client[f]('k', 1), indeterminate);
      const later = performance.now() + 3001;
      mock.method(performance, 'now', () => later);
      await assert.rejects(client[f]('k', 1), unexplained(next));
    });
  }

  it('have rules whose mistakes are named', () => {
    assert.throws(
      () => adapter({ refused: [503, { feild: 'x' }] }),
      /client\.refused\[1\]\.feild is not known; there are: status/,
    );
    assert.throws(() => adapter({ ok: { has: '{kee}' } }), /client has \{kee\}/);
    assert.throws(() => adapter({ write: { body: { v: { value: null } } } }), /quote text/);
  });
});
