/** Padded and malformed messages from a Byzantine replica. */

import assert from 'node:assert/strict';
import type { Call } from '#study/algorithms/pbft/messages';
import { batchOf, callOf, checkpointOf, OneReplica, orderOf, say } from './one-replica.ts';

describe('a replica of PBFT', () => {
  it('ignores a message with unsigned fields or an oversized digest', () => {
    const replica = new OneReplica();
    const prepare = say('n4', { kind: 'prepare', ...orderOf(1, 1, batchOf('c1')) });
    replica.take({ ...prepare, more: 'x'.repeat(1000) } as typeof prepare);
    replica.take({ ...prepare, digest: 'x'.repeat(1000) });
    assert.equal(replica.state.slots.size, 0);
    replica.take(prepare);
    assert.equal(replica.state.slots.size, 1);
  });

  it('rejects a view-change that is padded with duplicates', () => {
    const replica = new OneReplica();
    const all = ['n1', 'n3', 'n4'].map((by) => checkpointOf(by, 1));
    const viewChange = { kind: 'viewChange', view: 2, stable: 1, prepared: [] } as const;
    const copies = Array.from({ length: 1000 }, () => all).flat();
    replica.take(say('n4', { ...viewChange, proof: copies }));
    assert.ok(!replica.state.viewChanges.has('n4'));
    const batch = batchOf('c1');
    const proven = {
      prePrepare: say('n1', { kind: 'prePrepare', ...orderOf(1, 2, batch) }),
      prepares: ['n3', 'n4'].map((by) => say(by, { kind: 'prepare', ...orderOf(1, 2, batch) })),
    };
    const prepared = Array.from({ length: 1000 }, () => proven);
    replica.take(say('n4', { ...viewChange, proof: all, prepared }));
    assert.ok(!replica.state.viewChanges.has('n4'));
    replica.take(say('n4', { ...viewChange, proof: all, prepared: [proven] }));
    assert.ok(replica.state.viewChanges.has('n4'));
  });

  it('rejects a state transfer with extra fields, and persists a well-formed one', () => {
    const proof = ['n1', 'n3', 'n4'].map((by) => checkpointOf(by, 1));
    const stableAfterRestart = (extra: object) => {
      const replica = new OneReplica();
      const value = { sequence: 1, proof, state: 'state', ...extra };
      replica.take({
        kind: 'state',
        chunk: { index: 1, number: 0, size: 1, pieces: [{ kind: 'whole', value }], last: true },
      });
      assert.doesNotMatch(JSON.stringify(replica.records), /nonsense/);
      replica.restart();
      return replica.state.stable.sequence;
    };
    assert.equal(stableAfterRestart({ kind: 'nonsense' }), 0);
    assert.equal(stableAfterRestart({}), 1);
  });

  it('survives values that cannot be serialized', () => {
    const replica = new OneReplica();
    const deep: unknown = JSON.parse(`${'['.repeat(100_000)}${']'.repeat(100_000)}`);
    const odd = { toString: null };
    const proof = ['n1', 'n3', 'n4'].map((by) => checkpointOf(by, 1));
    const piece = { kind: 'whole', value: { sequence: 1, proof, state: deep } } as const;
    replica.take({
      kind: 'state',
      chunk: { index: 1, number: 0, size: 1, pieces: [piece], last: true },
    });
    const { signed } = callOf('c1');
    for (const call of [
      { kind: 'open-session', deep, signed },
      { kind: 'unknown', deep, signed },
      { kind: 'command', session: odd, sequence: 1, command: {}, signed },
    ]) {
      const batch = [call as unknown as Call];
      replica.take({ kind: 'request', calls: batch });
      replica.take({ kind: 'batch', batch });
    }
    assert.equal(replica.state.pending.size, 0);
  });
});
