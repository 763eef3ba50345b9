/** The abstract states by which a hunt of a program tells rare moments from usual ones. */

import assert from 'node:assert/strict';
import { ClusterState } from '#src/run/programs/cluster-state';

const healthy = { isUp: () => true, isOpen: () => true };
const leads = (node, ballot) => ({ node, ev: 'becomeLeader', ballot });
const applies = (node, index) => ({ node, ev: 'apply', index });
const follows = (node, ballot) => ({ node, ev: 'becomeFollower', ballot });

function viewsAfter(events, node = 'n1', topology = healthy) {
  const state = new ClusterState();
  for (const one of ['n1', 'n2', 'n3']) state.event({ node: one, ev: 'started', incarnation: 1 });
  for (const event of events) {
    if (event.disk) state.disk(node, event.disk);
    else state.event(event);
  }
  return state.viewsOf(node, topology).join();
}

describe('the state of a cluster', () => {
  const usual = [leads('n1', '2'), applies('n1', '5')];

  it('does not depend on names, terms or indexes', () => {
    const later = [leads('n2', '9'), follows('n2', '10'), leads('n3', '11'), applies('n3', '70')];
    assert.equal(viewsAfter(later, 'n3'), viewsAfter(usual));
    assert.equal(viewsAfter([...usual, { disk: 'write' }, { disk: 'fsync' }]), viewsAfter(usual));
  });

  it('tells elections, logs, disks and faults apart', () => {
    const views = [
      ...[
        [],
        [follows('n2', '10')],
        [leads('n2', '3')],
        [leads('n2', '3'), applies('n2', '6')],
        [leads('n1', '3')],
        [leads('n1', '3'), leads('n1', '4')],
        [follows('n1', '2')],
        [{ node: 'n1', ev: 'started', incarnation: 2 }],
        [{ disk: 'write' }],
      ].map((more) => viewsAfter([...usual, ...more])),
      viewsAfter(usual, 'n1', { ...healthy, isUp: (node) => node === 'n1' }),
      viewsAfter(usual, 'n1', { ...healthy, isOpen: (_, to) => to === 'n1' }),
    ];
    assert.equal(new Set(views).size, views.length);
  });
});
