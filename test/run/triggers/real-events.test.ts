import assert from 'node:assert/strict';
import { realEvents } from '#src/run/triggers/real-events';

describe('a trigger before a disk call of a real node', () => {
  it('also watches the nodes that have yet to join', () => {
    const watched = [];
    const world = { nodes: ['n1'], disks: { watchCalls: (node) => void watched.push(node) } };
    const watch = realEvents(world, ['n1', 'n2'], 'unused', (poll) => poll());
    watch({ before: 'fsync log' }, () => undefined)();
    assert.deepEqual(watched, ['n1', 'n2']);
  });
});
