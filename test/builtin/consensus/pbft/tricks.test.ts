/** Resource-exhaustion and liveness attacks by one replica, beyond the behaviours in `lies.ts`. */

import assert from 'node:assert/strict';
import {
  batchOf,
  callOf,
  checkpointOf,
  committedOf,
  OneReplica,
  orderOf,
  say,
} from './one-replica.ts';

describe('a replica of PBFT', () => {
  it('does not store commit certificates far ahead of its log', () => {
    const replica = new OneReplica();
    const orders = Array.from({ length: 50 }, (_, i) => committedOf(i + 2, batchOf(`c${i}`)));
    replica.take({ kind: 'committed', orders });
    assert.equal(replica.state.slots.size, 0);
  });

  it('keeps a bounded number of checkpoint states while catching up', () => {
    const replica = new OneReplica();
    const orders = Array.from({ length: 50 }, (_, i) => committedOf(i + 1, batchOf(`c${i}`)));
    replica.take({ kind: 'committed', orders });
    assert.equal(replica.state.checkpoints.size, 2);
    replica.take({ kind: 'stable', proof: ['n1', 'n3', 'n4'].map((by) => checkpointOf(by, 2)) });
    replica.take({ kind: 'committed', orders });
    assert.equal(replica.state.executed, 4);
  });

  it('abandons an endless state transfer', () => {
    const replica = new OneReplica();
    const items = { kind: 'items', items: [0] } as const;
    let asked = 0;
    for (let number = 0; number < 10_000; number += 1) {
      replica.nowMs += 10;
      const piece = number === 0 ? ({ kind: 'open', as: 'list' } as const) : items;
      const chunk = { index: 1_000_000, number, size: 1, pieces: [piece], last: false };
      const said = replica.take({ kind: 'state', chunk }, 'n4');
      asked += said.filter(({ kind }) => kind === 'getState').length;
    }
    assert.ok(asked < 5000, `asked ${asked} times`);
    const proof = ['n1', 'n3', 'n4'].map((by) => checkpointOf(by, 7));
    const piece = { kind: 'whole', value: { sequence: 7, proof, state: 'state' } } as const;
    replica.take({
      kind: 'state',
      chunk: { index: 7, number: 0, size: 1, pieces: [piece], last: true },
    });
    assert.equal(replica.state.executed, 7);
  });

  it('starts a view change if requests are pre-prepared but never executed, although new ones arrive', () => {
    const replica = new OneReplica(64);
    let sequence = 0;
    for (; sequence < 20 && replica.state.view === 1; sequence += 1) {
      const call = callOf('c1', sequence + 1);
      replica.do({ kind: 'call', nowMs: replica.nowMs, call });
      const order = orderOf(1, sequence + 1, [call]);
      replica.take({ ...say('n1', { kind: 'prePrepare', ...order }), batch: [call] });
      replica.nowMs += 80;
      replica.tick();
    }
    assert.ok(sequence < 5, `after ${sequence} requests`);
  });

  it('starts a view change if the primary starves one client, although it sends new requests', () => {
    const replica = new OneReplica(64);
    let sequence = 0;
    for (; sequence < 20 && replica.state.view === 1; sequence += 1) {
      const call = callOf('c1', sequence + 1);
      replica.do({ kind: 'call', nowMs: replica.nowMs, call });
      replica.do({ kind: 'call', nowMs: replica.nowMs, call: callOf('c2', sequence + 1) });
      replica.take({ kind: 'committed', orders: [committedOf(sequence + 1, [call])] });
      replica.nowMs += 80;
      replica.tick();
    }
    assert.ok(sequence < 5, `after ${sequence} requests`);
  });

  it('limits a catch-up response to the message size', () => {
    const replica = new OneReplica(64);
    const full = (from: number) => Array.from({ length: 8 }, (_, i) => callOf(`c${from + i}`));
    const orders = [1, 2].map((sequence) => committedOf(sequence, full(8 * sequence)));
    replica.take({ kind: 'committed', orders });
    const status = { kind: 'status', view: 1, isActive: true, stable: 0, isAsking: true } as const;
    const sent = replica.take({ ...status, executed: 0 });
    const lengths = sent.map((one) => (one.kind === 'committed' ? one.orders.length : 0));
    assert.deepEqual(lengths, [1]);
  });
});
