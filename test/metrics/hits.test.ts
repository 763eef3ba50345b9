import assert from 'node:assert/strict';
import type { FaultWindow, StrikeWindow } from '#packages/core/metrics/faults';
import { describeTargets } from '#packages/core/metrics/hits';

const leaderships = [{ node: 'n1', term: 1, startMs: 0, endMs: 9000 }];

const strikes = (kind: string, ...nodes: readonly string[]): StrikeWindow[] =>
  nodes.map((node) => ({ kind, node, startNs: 1e9, endNs: 2e9 }));

const fault = (given: Partial<FaultWindow>): FaultWindow => ({
  kind: 'kill',
  target: 'minority',
  resolved: [],
  startNs: 1e9,
  endNs: 2e9,
  outcome: { kind: 'installed' },
  ...given,
});

const hit = (given: Partial<FaultWindow>, led = leaderships): string =>
  describeTargets(fault(given), led, 5);

describe('metrics: the role that a fault hit', () => {
  it('distinguishes minorities with and without the leader', () => {
    assert.equal(hit({ strikes: strikes('killed', 'n1', 'n2') }), 'minority with the leader');
    assert.equal(hit({ strikes: strikes('killed', 'n2', 'n3') }), 'minority without the leader');
  });

  it('depends on the affected nodes, not on the scheduled target', () => {
    for (const target of ['leader', 'one', 'n1', 'minority-third']) {
      assert.equal(hit({ target, strikes: strikes('paused', 'n1') }), 'leader');
    }
    assert.equal(hit({ target: 'one', strikes: strikes('paused', 'n4') }), 'follower');
    assert.equal(hit({ strikes: strikes('killed', 'n2', 'n3', 'n4', 'n5') }), 'followers');
    assert.equal(hit({ strikes: strikes('killed', 'n1', 'n2', 'n3', 'n4', 'n5') }), 'all');
  });

  it('is that of the isolated side of a partition', () => {
    const resolved = ['n1', 'n2', 'n3'];
    const cut = { kind: 'partition', target: 'majority', resolved };
    assert.equal(
      hit({ ...cut, strikes: strikes('cut', 'n4', 'n5') }),
      'minority without the leader cut off',
    );
    // In a bridge, every node still reaches a majority.
    assert.equal(
      hit({ kind: 'partition', target: 'leader', resolved: ['n1'], leader: 'n1' }),
      'leader',
    );
  });

  it('distinguishes rolling from simultaneous faults', () => {
    const rolling = ['n2', 'n1', 'n3'].map((node, i) => ({
      kind: 'killed',
      node,
      startNs: (1 + i) * 1e9,
      endNs: (1.5 + i) * 1e9,
    }));
    assert.equal(hit({ strikes: rolling }), 'majority with the leader in turn');
  });

  it('falls back to the scheduled target if the leader is unknown', () => {
    assert.equal(hit({ strikes: strikes('killed', 'n1', 'n2') }, []), 'minority');
  });
});
