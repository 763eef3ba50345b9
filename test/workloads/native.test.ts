/** Every shipped workload passes a correct native client and fails a broken one. */

import assert from 'node:assert/strict';
import { checkNativeClient, nativeWorkloadNamed } from '#src/run/validate/native-check';
import { shippedWorkloads } from '#workloads/index';
import { withValueSize } from '#workloads/value-size';
import { Broker } from '../checkers/ack-queue/broker.ts';
import { Table } from '../checkers/predicate/table.ts';
import { Feed } from '../checkers/watch/feed.ts';

/** A single copy of the data, written from docs/clients.md. */
function memoryClient({ name, keys, options }) {
  if (name === 'predicate') return Table.prototype.invoke.bind(new Table());
  if (name === 'ack-queue') return Broker.prototype.invoke.bind(new Broker());
  if (name === 'watch') return Feed.prototype.invoke.bind(new Feed());
  const data = new Map(keys.map((key) => [key, options.initial ?? 0]));
  const set = (key, value) => data.set(key, value).get(key);
  const list = (key) => data.get(key) ?? set(key, []);
  const add = (key, delta) => set(key, (data.get(key) ?? 0) + delta);
  const step = (group) => (one) => {
    const [f, key, value] = one;
    if (f === 'r') one[2] = structuredClone(data.get(group + key));
    if (f === 'w') set(group + key, value);
    if (f === 'append') list(group + key).push(value);
    return one;
  };
  const steps = ({ key = '', value }) => value.map(step(key));
  const common = {
    read: ({ key }) => (key === undefined ? Object.fromEntries(data) : data.get(key)),
    write: ({ key, value }) => set(key, value),
    cas: ({ key, value: [from, to] }) => (data.get(key) ?? null) === from && !!data.set(key, to),
    txn: steps,
    transfer({ value: { from, to, amount } }) {
      if (data.get(from) < amount) return false;
      add(from, -amount);
      add(to, amount);
      return true;
    },
    inc: ({ key }) => add(key, 1),
    add: ({ key, value }) => !list(key).includes(value) && list(key).push(value) > 0,
    remove: ({ key, value }) =>
      list(key).includes(value) && !!list(key).splice(list(key).indexOf(value), 1),
    contains: ({ key, value }) => list(key).includes(value),
    enqueue: ({ key, value }) => void list(key).push(value),
    dequeue: ({ key }) => list(key).shift(),
    take: ({ key, value }) => list(key).splice(0, value),
    drain: ({ key }) => list(key).splice(0),
    send: ({ key, value }) => list(key).push(value) - 1,
    poll: ({ key, value }) => [...list(key).entries()].slice(value),
    acquire: ({ key }) => (data.get(key) ? null : set(key, add('tokens', 1))),
    release: ({ key, value }) => data.get(key) === value && data.delete(key),
    look: ({ key }) => data.get(key),
    generate: () => `id-${String(add('ids', 1))}`,
    decide: ({ key, value }) => data.get(key) ?? set(key, value),
  };
  const own = {
    'long-fork': { read: steps, write: steps },
    counter: { add: ({ key, value }) => add(key, value) },
  }[name];
  return (op) => structuredClone({ ...common, ...own }[op.f](op) ?? null);
}

function check(workload, invoke) {
  const call = async (op) => {
    const sent = structuredClone(op);
    const result = invoke(op);
    assert.equal(workload.expected(sent, result), undefined, JSON.stringify([sent, result]));
    return { kind: 'ok', result };
  };
  const session = { connect: () => ({ call, close() {} }) };
  return checkNativeClient(workload, session, 'n1', new AbortController().signal);
}

const named = (name) => nativeWorkloadNamed(name, ['n1']);

describe('native workloads', () => {
  for (const name of [...shippedWorkloads.keys()].filter((one) => one !== 'store')) {
    it(`${name} passes a correct client, and fails one that forgets its data`, async () => {
      const workload = named(name);
      assert.equal(await check(workload, memoryClient(workload)), undefined);
      // An empty read is not a long fork, and a lost message shows only after a long quiet period
      // (see ack-queue.test.ts).
      if (name === 'long-fork' || name === 'ack-queue') return;
      assert.ok(await check(workload, (op) => memoryClient(workload)(op)));
    });
  }

  it('have markers that are visible only after their write', () => {
    const marked = [...shippedWorkloads.keys()].map(named).filter(({ marker }) => marker);
    assert.ok(marked.length > 8);
    for (const workload of marked) {
      const { marker, name } = workload;
      const read = (invoke) => invoke(structuredClone(marker.read));
      assert.ok(!marker.shows(read(memoryClient(workload)), 77), name);
      const invoke = memoryClient(workload);
      invoke(marker.write(77));
      assert.ok(marker.shows(read(invoke), 77), name);
    }
  });

  it('reject results of the wrong shape', () => {
    const txn = { f: 'txn', value: [['append', 'k', 1]] };
    assert.match(named('list-append').expected(txn, [['append', 'k', 2]]), /the same steps/);
    assert.match(named('bank').expected({ f: 'read' }, { a0: '10' }), /a number for each key/);
    assert.match(named('register').expected({ f: 'cas' }, 1), /true or false/);
  });

  describe('with valueSize', () => {
    const padded = withValueSize(named('queue'), 100);
    const { value } = padded.call({ f: 'enqueue', key: 'q', value: 7 });
    const dequeued = (result) => padded.completion({ f: 'dequeue' }, { kind: 'ok', result }).value;

    it('send large values and record the integers', async () => {
      assert.match(value, /^7:\w{98}$/);
      assert.deepEqual([dequeued(value), dequeued(7)], [7, 7]);
      for (const name of ['register', 'set-full', 'log', 'queue', 'total-queue']) {
        const workload = withValueSize(named(name), 100);
        assert.equal(await check(workload, memoryClient(workload)), undefined, name);
      }
    });

    it('pad some values of every workload that has the option, and notice their truncation', async () => {
      // A transaction's response repeats its writes.
      function truncated(_, one) {
        return typeof one === 'string' && !['w', 'append'].includes(this[0])
          ? one.slice(0, 200)
          : one;
      }
      for (const [name, { options }] of shippedWorkloads) {
        if (!options.safeParse({ valueSize: 32 }).success) continue;
        const workload = withValueSize(named(name), 4000, 0.5);
        assert.equal(await check(workload, memoryClient(workload)), undefined, name);
        const client = memoryClient(workload);
        const lossy = (op) => JSON.parse(JSON.stringify(client(op) ?? null), truncated);
        assert.ok(await check(workload, lossy), name);
      }
    });

    it('do not accept the start of one value with the rest of another', () => {
      const mixed = withValueSize(named('queue'), 32, 1);
      const [a, b] = [1, 2].map((one) => mixed.call({ f: 'enqueue', key: 'q', value: one }).value);
      const result = a.slice(0, 16) + b.slice(16);
      assert.match(mixed.completion({ f: 'dequeue' }, { kind: 'ok', result }).value, /^corrupted/);
    });

    it('do not accept corrupted padding', () => {
      assert.match(dequeued(`${value.slice(0, -1)}!`), /^corrupted: 7:/);
    });
  });
});
