/** Deletes, empty values, and a server's own counters, lists and locks. */

import assert from 'node:assert/strict';
import { keyValueClients } from '#src/adapter/client-program/clients';
import { invokerOf } from '#src/adapter/client-program/protocol';
import { describedSystem } from '#src/adapter/described';
import { keyValueInvoker } from '#src/adapter/kv/invoker';
import { canServe } from '#src/adapter/kv/requests';
import { UnexplainedResponse } from '#src/adapter/mistakes';
import { workloadsFor } from '#src/run/spec/abilities';
import { emptyValueErrors } from '#workloads/empty-value';
import { withPurpose } from '#workloads/purpose';
import { registerCall } from '#workloads/register';
import { atOf, testServers } from './yaml-support.ts';

const key = 'k';
const [read, remove] = [
  { f: 'read', key },
  { f: 'delete', key },
];
const write = { f: 'write', key, value: 1 };
const empty = withPurpose('empty-value', { ...write, value: '' });
const systemOf = (client) => describedSystem({ name: 'kv', command: 'kv', client }, 'kv.yaml');

describe('a YAML client', () => {
  const { http } = testServers();
  const plain = { read: { GET: '/{key}' }, write: { PUT: '/{key}', body: '{value}' } };

  /** A handler gets the stored text and the body, and returns `[status, body, new text]`. */
  async function open(requests, handlers = {}) {
    const table = new Map();
    const all = {
      GET: (text) => (text === undefined ? [404] : [200, text]),
      PUT: (_, body) => [200, '', body],
      DELETE: (text) => [text === undefined ? 404 : 200, '', undefined],
      ...handlers,
    };
    const address = await http(({ method, url }, body) => {
      const [status, text, ...stored] = all[method](table.get(url), body);
      if (stored.length > 0) table.set(url, stored[0]);
      return [status, text];
    });
    const client = await systemOf(requests).connect(address, atOf('n1'));
    const invoker = keyValueInvoker(client);
    const last = async (...calls) => {
      const results = [];
      for (const call of calls) results.push(await invoker.invoke(call));
      return results.at(-1);
    };
    return { last, table, workloads: () => workloadsFor((call) => canServe(client, call)) };
  }

  it('takes 404 for the delete of a missing key only once the path has worked', async () => {
    const { last } = await open({ ...plain, delete: { DELETE: '/{key}' } });
    assert.equal(await last(remove, read), null);
    assert.equal(await last(write, remove, remove, read), null);
    const misrouted = await open({ ...plain, delete: { DELETE: '/typo/{key}' } });
    await assert.rejects(misrouted.last(write, remove), /404/);
  });

  const deleting = { ...plain, delete: { DELETE: '/{key}' } };
  const parsed = (text) => JSON.stringify(JSON.parse(text));

  for (const [server, handlers, stored, result] of [
    ['stores bytes', {}, '', ''],
    ['parses JSON', { PUT: (_, body) => [200, '', parsed(body)] }, '""', ''],
    ['drops it', { PUT: (text, body) => [200, '', body || text] }, '1', 1],
  ] as const) {
    it(`writes the empty value to a server that ${server}`, async () => {
      const { last, table } = await open(deleting, handlers);
      assert.equal(await last(write, empty, read), result);
      assert.equal(table.get('/k'), stored);
    });
  }

  for (const [server, handlers, stored, error = 'readsAsMissing'] of [
    ['returns no bytes for a missing key', { GET: (text) => [200, text] }, '', 'alwaysEmpty'],
    ['takes no bytes for a delete', { PUT: (_, body) => [200, '', body || undefined] }, undefined],
    ['keeps empty tombstones', { DELETE: () => [200, '', ''] }, ''],
  ] as const) {
    it(`writes the empty value only as null to a server that ${server}`, async () => {
      const { last, table } = await open(deleting, handlers);
      await assert.rejects(last(write, empty), { message: emptyValueErrors[error] });
      assert.equal(table.get('/k'), '1');
      assert.equal(await last(registerCall({ f: 'write', key, value: null }), read), null);
      assert.equal(table.get('/k'), stored);
    });
  }

  it('never sends quotes that the server would store as the empty value', async () => {
    const embedded = { ...plain, write: { PUT: '/{key}', body: 'v {value}' } };
    const raw = await open(embedded, { PUT: (_, body) => [200, '', body.slice(2)] });
    await assert.rejects(raw.last(write, empty), { message: emptyValueErrors.unsendable });
    assert.equal(raw.table.get('/k'), '1');
    const parsing = await open(embedded, { PUT: (_, body) => [200, '', parsed(body.slice(2))] });
    assert.equal(await parsing.last(write, empty, read), '');
  });

  it('does not take a stale read for a server that parses JSON', async () => {
    const { last } = await open(plain, { GET: () => [404] });
    await assert.rejects(last(empty), { message: emptyValueErrors.unverified });
  });

  it('lets a server refuse the empty value in any words', async () => {
    for (const refusal of [[400], [200, { error: 'value required' }]]) {
      const PUT = (_, body) => (['', '""'].includes(body) ? refusal : [200, '', body]);
      const { last } = await open(plain, { PUT });
      for (const calls of [[write, empty], [empty]])
        await assert.rejects(last(...calls), (error) => !(error instanceof UnexplainedResponse));
      assert.equal(await last(read), 1);
    }
  });

  it("sends the server's own add, and uses its result only with `field`", async () => {
    const sum = (text, body) => String(Number(text ?? 0) + Number(body || 1));
    const PATCH = (text, body) => [200, { sum: sum(text, body) }, sum(text, body)];
    const add = { f: 'add', key, delta: 1 };
    const increments = await open({ ...plain, add: { PATCH: '/{key}' } }, { PATCH });
    assert.equal(
      await increments.last(...[add, add, read].map((one) => withPurpose('counter', one))),
      2,
    );
    assert.deepEqual(increments.workloads(), ['register', 'causal', 'counter']);
    const sums = await open(
      { ...plain, add: { PATCH: '/{key}', body: '{delta}', field: 'sum' } },
      { PATCH },
    );
    assert.equal(await sums.last(add, { ...add, delta: -5 }), -4);
    assert.ok(sums.workloads().includes('unique-ids'));
  });

  it('reads appended text as a list, and names a missing comma', async () => {
    const POST = (text, body) => [200, '', (text ?? '') + body];
    const calls = [{ ...write, f: 'append' }, { f: 'append', key, value: 'a,b' }, read];
    const listOf = async (body) => {
      const { last } = await open({ ...plain, append: { POST: '/{key}', body } }, { POST });
      return last(...calls.map((one) => withPurpose('list', one)));
    };
    assert.deepEqual(await listOf('{value},'), [1, 'a,b']);
    await assert.rejects(listOf('{value}'), /holds no list.*with a comma/s);
  });

  const locks = {
    acquire: { POST: '/{key}', body: '{owner} {leaseSeconds}', no: 409, leaseMs: 60_000 },
    release: { PATCH: '/{key}', body: '{owner}', no: 409 },
  };

  for (const [field, first] of [
    ['token', 71],
    [undefined, 1],
  ] as const) {
    it(`releases a lock as the owner of its grant, ${field ? 'with' : 'without'} tokens`, async () => {
      let token = 70;
      const { last, workloads } = await open(
        { ...locks, acquire: { ...locks.acquire, ...(field && { field }) } },
        {
          POST: (held, body) =>
            held && held !== body ? [409] : [200, { token: `${++token}` }, body],
          PATCH: (held, body) => (held === `${body} 60` ? [200, '', undefined] : [409]),
        },
      );
      const [acquire, release] = [
        { f: 'acquire', key, leaseMs: 60_000 },
        { f: 'release', key, token: first },
      ];
      const results = [];
      for (const call of [acquire, acquire, release, acquire, release])
        results.push(await last(call));
      assert.deepEqual(results, [first, null, true, first + 1, false]);
      assert.deepEqual(workloads(), ['lock']);
      await assert.rejects(last({ f: 'acquire', key }), /set the workload option leaseMs to 60000/);
    });
  }

  it('passes its lease to the workload, and refuses a lock that cannot be checked', () => {
    assert.deepEqual(systemOf(locks).defaults, {
      workload: 'lock',
      workloadOptions: { lock: { leaseMs: 60_000 } },
    });
    const releasing = (body) => () => systemOf({ ...locks, release: { ...locks.release, body } });
    assert.throws(releasing('x'), /needs \{owner\} or \{token\}/);
    assert.throws(releasing('{token}'), /acquire.field is missing/);
    assert.throws(() => systemOf({ acquire: locks.acquire }), /release is missing/);
  });
});

describe('a client program', () => {
  async function linesFor(operations, ...calls) {
    const lines = [];
    const request = async (line) => {
      lines.push(line);
      return JSON.stringify({ type: 'ok', value: line.includes('acquire') ? 7 : true });
    };
    const invoker = keyValueInvoker(
      keyValueClients({ operations })({ invoke: invokerOf({ request }) }),
    );
    for (const call of calls) await invoker.invoke(call);
    return lines;
  }

  it('gets a delete only if it declares one', async () => {
    assert.deepEqual(await linesFor(['delete'], remove), ['{"f":"delete","key":"k","value":null}']);
    await assert.rejects(linesFor(['read', 'write', 'cas'], remove), /nothing to delete with/);
  });

  it('gets owners only with leases', async () => {
    const lines = (lease) =>
      linesFor(
        ['acquire', 'release'],
        { f: 'acquire', key, ...lease },
        { f: 'release', key, token: 7 },
      );
    assert.deepEqual(await lines({}), [
      '{"f":"acquire","key":"k","value":null}',
      '{"f":"release","key":"k","value":7}',
    ]);
    assert.deepEqual(await lines({ leaseMs: 9 }), [
      '{"f":"acquire","key":"k","value":null,"owner":"1","leaseMs":9}',
      '{"f":"release","key":"k","value":7,"owner":"1"}',
    ]);
  });
});
