/** Correctly signed requests that a Byzantine node must not get executed. */

import assert from 'node:assert/strict';
import { maxRequestBytes } from '#src/builtin/consensus/limits';
import { belowFloor, firstFloor } from '#src/builtin/consensus/request-floor';
import { clientsKey, plainSignatures, signRequest } from '#src/builtin/consensus/signatures';
import { Store } from '#study/algorithms/pbft/store';
import { callOf, config, OneReplica, orderOf, say } from './one-replica.ts';

describe('PBFT: a request of an evicted client', () => {
  const create = (responses = []) => {
    const setup = { config: { ...config, limits: { ...config.limits, maxSessions: 1 } } };
    return new Store(setup, undefined, (_, response) => responses.push(response));
  };

  const above = (client, by = 1) => callOf(client, firstFloor + by);

  it('is not executed again, also after a state transfer', () => {
    const store = create();
    store.execute(1, [callOf('c0'), above('c1'), above('c2')]);
    const restored = create();
    restored.restore(JSON.parse(JSON.stringify(store.snapshot())));
    for (const one of [store, restored]) {
      one.execute(1, [callOf('c0'), above('c1')]);
      assert.equal(one.lastIndex, 3);
    }
  });

  it('gets an indeterminate response with the floor, and the next request is served', () => {
    const responses = [];
    const store = create(responses);
    store.execute(1, [above('c1'), above('c2')]);
    store.await(1, above('c1'));
    store.await(2, above('c1', 2));
    store.execute(1, [above('c1', 2)]);
    assert.deepEqual(responses, [belowFloor(firstFloor + 1), { kind: 'ok', result: 3 }]);
    assert.equal(responses[0].code, 'answer-forgotten');
  });

  it('gets that response too if the floor rises while it waits', () => {
    const responses = [];
    const store = create(responses);
    store.await(1, above('c3'));
    store.execute(1, [above('c1', 5), above('c2')]);
    assert.deepEqual(responses, [belowFloor(firstFloor + 5)]);
    assert.equal(store.waiting, 0);
  });

  it('cannot arise from a new client with a low number once the table is full', () => {
    const store = create();
    assert.equal(store.refusalOf(callOf('c1')), undefined);
    store.execute(1, [callOf('c1')]);
    assert.equal(store.refusalOf(callOf('c1', 2)), undefined);
    assert.deepEqual(store.refusalOf(callOf('c2')), belowFloor(firstFloor));
    assert.equal(store.refusalOf(above('c2')), undefined);
  });

  it('leaves nothing behind but the floor', () => {
    const store = create();
    for (let n = 1; n <= 500; n += 1) store.execute(1, [above(`c${n}`, n)]);
    assert.equal(store.lastIndex, 500);
    assert.ok(JSON.stringify(store.snapshot()).length < 400);
  });
});

describe('PBFT: a request that the client port rejects as too large', () => {
  const limit = maxRequestBytes(config.limits);
  const withValue = (value) =>
    signRequest(plainSignatures(clientsKey), 'c1', 1, {
      kind: 'command',
      session: 1,
      sequence: 1,
      command: { kind: 'write', key: 'k', value },
    });
  const overhead = JSON.stringify({ id: 1, body: withValue('') }).length;

  for (const [name, value, isAccepted] of [
    ['just above the limit', 'x'.repeat(limit - overhead + 12), false],
    ['above it only in UTF-8', '€'.repeat(limit / 2), false],
    ['below it', 'x'.repeat(limit - 1000), true],
  ]) {
    it(`${name}: is ${isAccepted ? 'accepted' : 'ignored'} from other nodes`, () => {
      const batch = [withValue(value)];
      const backup = new OneReplica();
      backup.take({ kind: 'request', calls: batch }, 'n3');
      assert.equal(backup.state.pending.has('c1'), isAccepted);
      const order = say('n1', { kind: 'prePrepare', ...orderOf(1, 1, batch) });
      const said = backup.take({ ...order, batch });
      assert.equal(
        said.some(({ kind }) => kind === 'prepare'),
        isAccepted,
      );
    });
  }
});
