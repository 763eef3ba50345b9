import assert from 'node:assert/strict';
import { deliver, Node, run } from './nodes.ts';

describe('an Omni-Paxos leader with a lagging log', () => {
  it('catches up without timeouts from a node with a smaller batch size', () => {
    const members = ['n1', 'n2', 'n3'];
    const [n1, n2, n3] = [
      new Node('n1', members, 8),
      new Node('n2', members),
      new Node('n3', members, 8),
    ];
    run({ n1, n3 }, 500);
    assert.equal(n1.status.role, 'leader');
    deliver({ n1, n3 }, 'n1', n1.propose(250, 'x'));
    run({ n2, n3 }, 400);
    assert.equal(n2.status.role, 'leader');
  });
});
