/** The role of a node that lost its leadership while a fault was still being injected. */

import assert from 'node:assert/strict';
import { strikesOf } from '#packages/core/metrics/strikes';

describe('a leader that steps down before the fault is confirmed', () => {
  const leaderships = [
    { node: 'n1', term: 1, startMs: 0, endMs: 1400 },
    { node: 'n3', term: 2, startMs: 1500, endMs: 5000 },
  ];
  const wasLeader = (kind, node) => {
    const strikes = [{ kind, node, startNs: 2e9, endNs: 3e9 }];
    return strikesOf({ strikes, leader: 'n1', startNs: 2e9 }, leaderships)[0]?.wasLeader;
  };

  it('counts as the leader for a partition, which takes effect link by link', () => {
    assert.deepEqual([wasLeader('cut', 'n1'), wasLeader('cut', 'n2')], [true, false]);
  });

  it('does not count as the leader for a kill', () => {
    assert.equal(wasLeader('killed', 'n1'), false);
  });
});
