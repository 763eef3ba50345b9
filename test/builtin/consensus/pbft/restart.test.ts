import assert from 'node:assert/strict';
import type { Batch, Prepared } from '#study/algorithms/pbft/messages';
import {
  batchOf,
  checkpointOf,
  committedOf,
  keys,
  OneReplica,
  orderOf,
  say,
} from './one-replica.ts';

const preparedCertificate = (batch: Batch): Prepared => {
  const order = orderOf(1, 1, batch);
  return {
    prePrepare: say('n1', { kind: 'prePrepare', ...order }),
    prepares: ['n3', 'n4'].map((by) => say(by, { kind: 'prepare', ...order })),
  };
};

/** The sequence numbers that n2 pre-prepares after a client request. */
function assignedSequences(replica: OneReplica): readonly number[] {
  const sent = replica.take({ kind: 'request', calls: batchOf('c9') });
  const orders = sent.flatMap((message) => (message.kind === 'prePrepare' ? [message] : []));
  return [...new Set(orders.map(({ sequence }) => sequence))];
}

describe('a primary of PBFT that restarts in its view', () => {
  const begin = (replica: OneReplica, prepared: readonly Prepared[]) => {
    const viewChange = { kind: 'viewChange', view: 2, stable: 0, proof: [], prepared } as const;
    for (const by of ['n3', 'n4']) replica.take(say(by, viewChange));
  };

  it('does not reuse a sequence number from its new-view, although it lacks the batch', () => {
    const replica = new OneReplica();
    begin(replica, [preparedCertificate(batchOf('c1'))]);
    replica.restart();
    assert.deepEqual(assignedSequences(replica), [2]);
  });

  it('does not skip sequence numbers that only an earlier view used', () => {
    const replica = new OneReplica();
    for (const sequence of [1, 2]) {
      const batch = batchOf(`c${sequence}`);
      const order = orderOf(1, sequence, batch);
      replica.take({ ...say('n1', { kind: 'prePrepare', ...order }), batch });
    }
    begin(replica, []);
    replica.restart();
    assert.deepEqual(assignedSequences(replica), [1]);
    replica.restart();
    assert.deepEqual(assignedSequences(replica), [2]);
  });
});

describe('a replica of PBFT whose log was compacted', () => {
  it('keeps the batch of a prepared certificate, although a later view reassigned its sequence number', () => {
    const replica = new OneReplica();
    const agree = (sequence: number, batch: Batch) => {
      const order = orderOf(1, sequence, batch);
      replica.take({ ...say('n1', { kind: 'prePrepare', ...order }), batch });
      for (const by of ['n3', 'n4']) replica.take(say(by, { kind: 'prepare', ...order }));
      return order;
    };
    // Batch 1 is executed everywhere, and batch 2 is prepared only at n2.
    const first = agree(1, batchOf('c1'));
    for (const by of ['n1', 'n3', 'n4']) replica.take(say(by, { kind: 'commit', ...first }));
    const state = { sequence: 1, digest: keys.digest(JSON.stringify('state')) };
    const proof = ['n1', 'n3', 'n4'].map((by) => say(by, { kind: 'checkpoint', ...state }));
    for (const checkpoint of proof) replica.take(checkpoint);
    const { digest } = agree(2, batchOf('c2'));
    // View 3 starts without n2, and assigns sequence number 2 to another batch.
    const viewChange = { kind: 'viewChange', view: 3, stable: 1, proof, prepared: [] } as const;
    const viewChanges = ['n1', 'n3', 'n4'].map((by) => say(by, viewChange));
    replica.take(say('n3', { kind: 'newView', view: 3, viewChanges, orders: [] }));
    const batch = batchOf('c3');
    const other = orderOf(3, 2, batch);
    replica.take({ ...say('n3', { kind: 'prePrepare', ...other }), batch });

    replica.compact();
    assert.equal(replica.records[1]?.kind, 'snapshot');
    replica.restart();
    for (const wants of [digest, other.digest]) {
      const answers = replica.take({ kind: 'fetch', digest: wants });
      assert.ok(
        answers.some(({ kind }) => kind === 'batch'),
        `the batch ${wants} is gone`,
      );
    }
  });

  it('keeps a batch that it pre-prepared in an earlier view, for which others hold the certificate', () => {
    const replica = new OneReplica();
    replica.take({ kind: 'committed', orders: [committedOf(1, batchOf('c1'))] });
    const batch = batchOf('c2');
    replica.take({ ...say('n1', { kind: 'prePrepare', ...orderOf(1, 2, batch) }), batch });
    const proof = ['n1', 'n3', 'n4'].map((by) => checkpointOf(by, 1));
    const viewChange = { kind: 'viewChange', view: 3, stable: 1, proof, prepared: [] } as const;
    const viewChanges = ['n1', 'n3', 'n4'].map((by) => say(by, viewChange));
    replica.take(say('n3', { kind: 'newView', view: 3, viewChanges, orders: [] }));
    const other = batchOf('c3');
    replica.take({ ...say('n3', { kind: 'prePrepare', ...orderOf(3, 2, other) }), batch: other });
    for (const checkpoint of proof) replica.take(checkpoint);
    assert.equal(replica.state.stable.sequence, 1);

    const { digest } = orderOf(1, 2, batch);
    const has = () => replica.take({ kind: 'fetch', digest }).some(({ kind }) => kind === 'batch');
    assert.ok(has(), 'gone with the checkpoint');
    replica.compact();
    replica.restart();
    assert.ok(has(), 'gone with the restart');
    assert.equal(replica.state.slots.get(2)?.accepted?.view, 3);
  });
});

describe('a replica of PBFT that restarts', () => {
  it('counts its own checkpoints', () => {
    const replica = new OneReplica();
    for (const sequence of [1, 2]) {
      replica.take({ kind: 'committed', orders: [committedOf(sequence, batchOf(`c${sequence}`))] });
    }
    replica.restart();
    for (const by of ['n3', 'n4']) replica.take(checkpointOf(by, 2));
    assert.equal(replica.state.stable.sequence, 2);
  });

  it('recovers an executed batch that arrived after the new-view', () => {
    const replica = new OneReplica();
    const prepared = [preparedCertificate(batchOf('c1'))];
    const viewChange = { kind: 'viewChange', view: 3, stable: 0, proof: [], prepared } as const;
    const viewChanges = ['n1', 'n3', 'n4'].map((by) => say(by, viewChange));
    const order = say('n3', { kind: 'prePrepare', ...orderOf(3, 1, batchOf('c1')) });
    replica.take(say('n3', { kind: 'newView', view: 3, viewChanges, orders: [order] }));
    replica.take({ kind: 'committed', orders: [committedOf(1, batchOf('c1'), 3)] });
    assert.equal(replica.state.executed, 1);
    replica.restart();
    assert.equal(replica.state.executed, 1);
  });
});
