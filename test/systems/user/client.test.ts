/**
 * Maps an adapter client's results and errors to outcomes. A failure is definite only if the client
 * says so.
 */

import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import type { Call } from '#packages/core/client/connection';
import { connectUser, type Dialler } from '#src/adapter/client';
import { keyValueInvoker } from '#src/adapter/kv/invoker';
import { canServe } from '#src/adapter/kv/requests';
import { aborted, type Client, refused } from '#src/adapter/system';

const write: Call = { f: 'write', key: 'k', value: 1 };
const read: Call = { f: 'read', key: 'k' };

/** Three nodes with these clients; those that have none are down. */
function nodesWith(clients: Readonly<Record<string, Client>>) {
  const mistakes: string[] = [];
  const dialler: Dialler<Call> = {
    nodes: ['n1', 'n2', 'n3'],
    isUp: (node) => clients[node] !== undefined,
    isServer: (node) => node === 'n4',
    connect: async (node) => {
      const client = clients[node];
      if (client === undefined) throw new Error('connection refused');
      return keyValueInvoker(client);
    },
    onAdapterBug: (what) => mistakes.push(what),
  };
  return { connection: connectUser('n1', dialler), mistakes };
}

const failing = (error: unknown): Client => ({ write: () => Promise.reject(error) });

describe("an adapter's client", () => {
  it('returns the result', async () => {
    const { connection } = nodesWith({ n1: { read: async () => 0, write: async () => 'done' } });
    assert.deepEqual(await connection.call(read, 500), { kind: 'ok', result: 0 });
    assert.deepEqual(await connection.call(write, 500), { kind: 'ok', result: null });
  });

  it('waits retryPauseMs after every node has refused, but not beyond the timeout', async () => {
    let attempts = 0;
    const refusing = () => Promise.reject(refused(`attempt ${++attempts}`));
    const dialler = {
      nodes: ['n1'],
      isUp: () => true,
      connect: async () => ({ invoke: refusing }),
      retryPauseMs: 60_000,
    };
    const outcome = await connectUser('n1', dialler).call(write, 300);
    assert.deepEqual(outcome, { kind: 'fail', error: 'attempt 1' });
  });

  it('replaces a client that refuses everything for 2 s, which helps no failed server', async () => {
    const outcomes = async (isServing: boolean) => {
      let sockets = 0;
      const connect = async () => {
        const works = ++sockets > 1 && isServing;
        return { invoke: () => (works ? Promise.resolve(1) : Promise.reject(refused('closed'))) };
      };
      const dialler = { nodes: ['n1'], isUp: () => true, connect, whenStuck: 'unknown' };
      const connection = connectUser('n1', dialler);
      return [(await connection.call(write, 2500)).kind, (await connection.call(write, 200)).kind];
    };
    assert.deepEqual(await Promise.all([true, false].map(outcomes)), [
      ['unknown', 'ok'],
      ['unknown', 'fail'],
    ]);
  });

  it('emulates all operations with `update`, recomputing after a conflict', async () => {
    const store = new Map<string, unknown>([['k', [1]]]);
    let tries = 0;
    const client: Client = {
      async update(keys, change) {
        const first = change(keys.map((key) => (tries === 0 ? null : store.get(key)) ?? null));
        tries += 1;
        const changed = tries === 1 ? change(keys.map((key) => store.get(key) ?? null)) : first;
        for (const [key, value] of changed) store.set(key, value);
      },
    };
    const { connection } = nodesWith({ n1: client });
    const append: Call = { f: 'append', key: 'k', value: 2 };
    assert.deepEqual(await connection.call(append, 500), { kind: 'ok', result: 2 });
    assert.deepEqual(await connection.call(read, 500), { kind: 'ok', result: [1, 2] });
    const steps = [
      ['append', 'k', 3],
      ['r', 'k', null],
      ['w', 'l', 4],
    ] as const;
    assert.deepEqual(await connection.call({ f: 'txn', steps }, 500), {
      kind: 'ok',
      result: [steps[0], ['r', 'k', [1, 2, 3]], steps[2]],
    });
    const both: Call = { f: 'read-many', keys: ['l', 'm'] };
    assert.deepEqual(await connection.call(both, 500), { kind: 'ok', result: [4, null] });
    assert.ok(canServe(client, { f: 'dequeue', key: 'q', count: 1 }));
  });

  it('follows a leader hint after a refusal, or else tries the next node', async () => {
    const contacted: string[] = [];
    const named = (node: string, next?: string): Client => ({
      write: async () => {
        contacted.push(node);
        if (node !== 'n2') throw refused('not the leader', next);
      },
    });
    const hinted = nodesWith({ n1: named('n1', 'n2'), n2: named('n2'), n3: named('n3') });
    assert.equal((await hinted.connection.call(write, 500)).kind, 'ok');
    assert.deepEqual(contacted.splice(0), ['n1', 'n2']);
    const unhinted = nodesWith({ n1: named('n1'), n2: named('n2'), n3: named('n3') });
    assert.equal((await unhinted.connection.call(write, 500)).kind, 'ok');
    assert.deepEqual(contacted, ['n1', 'n2']);
  });

  it('follows a hint to a server that is not a member, but to no other node', async () => {
    const serving = { read: async () => 5 };
    const naming = (node) => ({ read: () => Promise.reject(refused('not the leader', node)) });
    const servedBy = async (clients) => (await nodesWith(clients).connection.call(read, 5000)).node;
    assert.equal(await servedBy({ n1: naming('n4'), n2: naming('n4'), n4: serving }), 'n4');
    assert.equal(await servedBy({ n1: naming('n4'), n2: serving, n4: naming('n4') }), 'n2');
    assert.equal(await servedBy({ n1: naming('n4'), n2: serving }), 'n2');
    assert.equal(await servedBy({ n1: naming('n5'), n2: serving, n5: serving }), 'n2');
    const { connection } = nodesWith({ n1: naming('n4'), n4: naming('n4') });
    assert.equal((await connection.call(read, 1000)).kind, 'fail');
  });

  it('names the node that responded after a redirect', async () => {
    const n3 = { read: async () => 5 };
    const n1 = { read: () => Promise.reject(refused('not the leader', 'n3')) };
    const outcome = await nodesWith({ n1, n3 }).connection.call(read, 5000);
    assert.deepEqual(outcome, { kind: 'ok', result: 5, node: 'n3', refusal: 'not the leader' });
  });

  it('treats an abort as a definite failure, without retrying or closing', async () => {
    const calls: string[] = [];
    const client: Client = {
      async write() {
        calls.push('write');
        throw aborted('deadlock');
      },
      close: () => calls.push('close'),
    };
    const outcome = await nodesWith({ n1: client, n2: client }).connection.call(write, 5000);
    assert.deepEqual(outcome, { kind: 'fail', error: 'aborted: deadlock' });
    assert.deepEqual(calls, ['write']);
  });

  it('treats a null txn result as an abort, unless the transaction checks a balance', async () => {
    const { connection, mistakes } = nodesWith({ n1: { txn: async () => null } });
    const txn = (step) => connection.call({ f: 'txn', steps: [step] }, 5000);
    const failed = { kind: 'fail', error: 'aborted: txn returned null' };
    assert.deepEqual(await txn(['append', 'k', 1]), failed);
    assert.deepEqual(await connection.call(write, 5000), failed);
    assert.deepEqual(await txn(['at-least', 'k', 1]), { kind: 'ok', result: null });
    assert.deepEqual(mistakes, []);
  });

  it('appends with a transaction, and hides the prefix of a running cluster', async () => {
    const keys = new Set<string>();
    const txn = async (steps) =>
      steps.map(([f, key, value]) => keys.add(key) && [f, key, f === 'r' ? [4, 9] : value]);
    const client = keyValueInvoker({ txn }, 'p_');
    assert.equal(await client.invoke({ f: 'append', key: 'k', value: 9 }), 2);
    assert.deepEqual(await client.invoke({ f: 'txn', steps: [['r', 'k', null]] }), [
      ['r', 'k', [4, 9]],
    ]);
    assert.deepEqual([...keys], ['p_k']);
  });

  it('fails with the reason if every node refuses', async () => {
    const no = failing(refused('no leader'));
    const { connection } = nodesWith({ n1: no, n2: no, n3: no });
    assert.deepEqual(await connection.call(write, 200), { kind: 'fail', error: 'no leader' });
  });

  it("lists each node's reason if they differ", async () => {
    const { connection } = nodesWith({
      n1: failing(refused('not the leader')),
      n2: failing(refused('no majority')),
    });
    assert.deepEqual(await connection.call(write, 200), {
      kind: 'fail',
      error: 'n1: not the leader; n2: no majority',
    });
  });

  it('waits for its node if that is down, then fails definitely', async () => {
    const { connection } = nodesWith({
      n2: { write: async () => assert.fail('must not contact another node') },
    });
    assert.deepEqual(await connection.call(write, 200), { kind: 'fail', error: 'n1 is down' });
  });

  it('treats any other error as indeterminate and does not retry', async () => {
    let calls = 0;
    const broken: Client = {
      write: () => {
        calls += 1;
        return Promise.reject(new TypeError('fetch failed', { cause: new Error('ECONNRESET') }));
      },
    };
    const { connection, mistakes } = nodesWith({ n1: broken, n2: broken });
    assert.deepEqual(await connection.call(write, 300), { kind: 'unknown', error: 'fetch failed' });
    assert.deepEqual([calls, mistakes.length], [1, 0]);
  });

  it('is closed after a timeout', async () => {
    let closed = 0;
    const silent: Client = {
      write: () => delay(2000, undefined, { ref: false }),
      close: () => {
        closed += 1;
      },
    };
    const { connection } = nodesWith({ n1: silent });
    const outcome = await connection.call(write, 150);
    assert.deepEqual(outcome, { kind: 'unknown', error: 'no response in time' });
    assert.equal(closed, 1);
    const open = connection.call(write, 1000);
    await delay(10);
    connection.close();
    assert.deepEqual(await open, { kind: 'unknown', error: 'the connection was closed' });
  });

  it('has its programming errors reported as adapter bugs', async () => {
    const wrong: readonly [Client, RegExp][] = [
      [failing(new TypeError("Cannot read properties of undefined (reading 'x')")), /TypeError: /],
      [failing(new ReferenceError('x is not defined')), /write threw ReferenceError: x is not/],
      [{ read: async () => 1 }, /nothing to write with; it has: read/],
    ];
    for (const [client, message] of wrong) {
      const { connection, mistakes } = nodesWith({ n1: client });
      assert.notEqual((await connection.call(write, 200)).kind, 'ok');
      assert.match(mistakes.join(), message);
    }
    const cas = nodesWith({ n1: { cas: async () => 'OK' as unknown as boolean } });
    await cas.connection.call({ f: 'cas', key: 'k', from: 1, to: 2 }, 200);
    assert.match(cas.mistakes.join(), /^in cas: cas gave "OK"; it has to give whether it was set/);
  });

  it('emulates single-key updates with read and cas, and reads with transactions', async () => {
    const values = new Map<string, unknown>();
    let races = 2;
    const client: Client = {
      read: async (key) => values.get(key),
      cas: async (key, from, to) => {
        if (races > 0) {
          races -= 1;
          values.set(key, [...((values.get(key) as unknown[] | undefined) ?? []), `other${races}`]);
        }
        if (JSON.stringify(values.get(key) ?? null) !== JSON.stringify(from)) return false;
        values.set(key, to);
        return true;
      },
    };
    const { connection } = nodesWith({ n1: client });
    const appended = await connection.call({ f: 'append', key: 'l', value: 'mine' }, 500);
    assert.deepEqual(appended, { kind: 'ok', result: 3 });
    assert.deepEqual(values.get('l'), ['other1', 'other0', 'mine']);
    assert.ok(
      !canServe(client, {
        f: 'txn',
        steps: [
          ['r', 'a', null],
          ['r', 'b', null],
        ],
      }),
    );
    const txn = nodesWith({
      n1: { txn: async (steps) => steps.map(([f, key]) => [f, key, `${key}!`]) },
    });
    const many = await txn.connection.call({ f: 'read-many', keys: ['a', 'b'] }, 500);
    assert.deepEqual(many, { kind: 'ok', result: ['a!', 'b!'] });
  });
});
