/** The fault threshold f and the quorum size. */

import assert from 'node:assert/strict';
import { faultyOf, pbftRoles, primaryOf, quorumOf } from '#study/algorithms/pbft/quorums';

describe('quorums of pbft', () => {
  it('intersect in a correct node, and need no faulty one', () => {
    for (let nodes = 4; nodes <= 31; nodes += 1) {
      const [faulty, quorum] = [faultyOf(nodes), quorumOf(nodes)];
      assert.ok(2 * quorum - nodes > faulty, `${nodes} nodes: two quorums may share only liars`);
      assert.ok(quorum <= nodes - faulty, `${nodes} nodes: they may lack a quorum`);
      assert.ok(2 * (quorum - 1) - nodes <= faulty, `${nodes} nodes: fewer would do`);
    }
    assert.deepEqual([4, 5, 7].map(quorumOf), [3, 4, 5]);
  });

  it('are rejected for fewer than four nodes', () => {
    assert.throws(() => pbftRoles(['n1', 'n2', 'n3']), /3 nodes withstands no lie/);
  });

  it('the primary rotates with the view', () => {
    const members = ['n1', 'n2', 'n3', 'n4'];
    const leaders = [1, 2, 4, 5].map((view) => primaryOf(view, members));
    assert.deepEqual(leaders, ['n1', 'n2', 'n4', 'n1']);
  });
});
