import assert from 'node:assert/strict';
import type { Batch, Prepared } from '#src/builtin/consensus/pbft/messages';
import {
  batchOf,
  checkpointOf,
  committedOf,
  keys,
  OneReplica,
  orderOf,
  say,
} from './one-replica.ts';

const proofOf = (batch: Batch): Prepared => {
  const order = orderOf(1, 1, batch);
  return {
    prePrepare: say('n1', { kind: 'prePrepare', ...order }),
    prepares: ['n3', 'n4'].map((by) => say(by, { kind: 'prepare', ...order })),
  };
};

/** The numbers that n2 gives when a client asks. */
function given(disk: OneReplica): readonly number[] {
  const said = disk.take({ kind: 'request', calls: batchOf('c9') });
  const orders = said.flatMap((message) => (message.kind === 'prePrepare' ? [message] : []));
  return [...new Set(orders.map(({ sequence }) => sequence))];
}

describe('a primary of PBFT that restarts in its view', () => {
  const begin = (disk: OneReplica, prepared: readonly Prepared[]) => {
    const wanted = { kind: 'viewChange', view: 2, stable: 0, proof: [], prepared } as const;
    for (const by of ['n3', 'n4']) disk.take(say(by, wanted));
  };

  it('gives no number again with which the view began, although it lacks the batch', () => {
    const disk = new OneReplica();
    begin(disk, [proofOf(batchOf('c1'))]);
    disk.restart();
    assert.deepEqual(given(disk), [2]);
  });

  it('leaves out no number that only an earlier view had used', () => {
    const disk = new OneReplica();
    for (const sequence of [1, 2]) {
      const batch = batchOf(`c${sequence}`);
      const order = orderOf(1, sequence, batch);
      disk.take({ ...say('n1', { kind: 'prePrepare', ...order }), batch });
    }
    begin(disk, []);
    disk.restart();
    assert.deepEqual(given(disk), [1]);
    disk.restart();
    assert.deepEqual(given(disk), [2]);
  });
});

describe('a replica of PBFT whose log was compacted', () => {
  it('still has the batch of its proof, although a later view gave the number to another', () => {
    const disk = new OneReplica();
    const agree = (sequence: number, batch: Batch) => {
      const order = orderOf(1, sequence, batch);
      disk.take({ ...say('n1', { kind: 'prePrepare', ...order }), batch });
      for (const by of ['n3', 'n4']) disk.take(say(by, { kind: 'prepare', ...order }));
      return order;
    };
    // The first is executed everywhere, the second proven to n2 alone.
    const first = agree(1, batchOf('c1'));
    for (const by of ['n1', 'n3', 'n4']) disk.take(say(by, { kind: 'commit', ...first }));
    const state = { sequence: 1, digest: keys.digest(JSON.stringify('state')) };
    const proof = ['n1', 'n3', 'n4'].map((by) => say(by, { kind: 'checkpoint', ...state }));
    for (const checkpoint of proof) disk.take(checkpoint);
    const { digest } = agree(2, batchOf('c2'));
    // View 3 begins without n2, and gives number 2 to another batch.
    const wanted = { kind: 'viewChange', view: 3, stable: 1, proof, prepared: [] } as const;
    const viewChanges = ['n1', 'n3', 'n4'].map((by) => say(by, wanted));
    disk.take(say('n3', { kind: 'newView', view: 3, viewChanges, orders: [] }));
    const batch = batchOf('c3');
    const other = orderOf(3, 2, batch);
    disk.take({ ...say('n3', { kind: 'prePrepare', ...other }), batch });

    disk.compact();
    assert.equal(disk.records[1]?.kind, 'snapshot');
    disk.restart();
    for (const wants of [digest, other.digest]) {
      const answers = disk.take({ kind: 'fetch', digest: wants });
      assert.ok(
        answers.some(({ kind }) => kind === 'batch'),
        `the batch ${wants} is gone`,
      );
    }
  });

  it('still has a batch that it has agreed to, although others have the proof and the view is over', () => {
    const replica = new OneReplica();
    replica.take({ kind: 'committed', orders: [committedOf(1, batchOf('c1'))] });
    const batch = batchOf('c2');
    replica.take({ ...say('n1', { kind: 'prePrepare', ...orderOf(1, 2, batch) }), batch });
    const proof = ['n1', 'n3', 'n4'].map((by) => checkpointOf(by, 1));
    const wanted = { kind: 'viewChange', view: 3, stable: 1, proof, prepared: [] } as const;
    const viewChanges = ['n1', 'n3', 'n4'].map((by) => say(by, wanted));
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

  it('has executed what it had, also where the view began before the batch came', () => {
    const replica = new OneReplica();
    const prepared = [proofOf(batchOf('c1'))];
    const wanted = { kind: 'viewChange', view: 3, stable: 0, proof: [], prepared } as const;
    const viewChanges = ['n1', 'n3', 'n4'].map((by) => say(by, wanted));
    const order = say('n3', { kind: 'prePrepare', ...orderOf(3, 1, batchOf('c1')) });
    replica.take(say('n3', { kind: 'newView', view: 3, viewChanges, orders: [order] }));
    replica.take({ kind: 'committed', orders: [committedOf(1, batchOf('c1'), 3)] });
    assert.equal(replica.state.executed, 1);
    replica.restart();
    assert.equal(replica.state.executed, 1);
  });
});
