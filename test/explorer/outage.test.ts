import assert from 'node:assert/strict';
import { absentIn } from '#src/adapter/stepped/explorer/outage';
import { scripted, upTo } from './set-up.ts';

describe('the nodes that stay down after an episode', () => {
  const five = ['n1', 'n2', 'n3', 'n4', 'n5'];
  const episode = { outage: { nodes: 2, kind: 'kill' } };
  const outagesIn = ({ state }) => upTo(40).map((seed) => absentIn(state, seed));

  it('leave the quorum with the follower that has applied least', () => {
    const script = scripted({ nodes: five, episode });
    const others = five.filter((node) => node !== 'n4');
    script.emit(...others.map((node) => ({ type: 'apply', node, index: 1, value: 'entry' })));
    assert.deepEqual(new Set(outagesIn(script).flat()), new Set(others));
  });

  it('are none during a removal, and a minority of the others after the decommission', () => {
    const script = scripted({ nodes: five, episode, operations: ['membership'] });
    const members = five.slice(0, 4);
    script.act({ do: 'operate', node: 'n1', f: 'remove-member', subject: 'n5' });
    script.emit(...members.map((node) => ({ type: 'members', node, members })));
    assert.deepEqual(outagesIn(script).flat(), []);
    script.act({ do: 'decommission', node: 'n5' });
    assert.deepEqual(new Set(outagesIn(script).map(String)), new Set(members));
  });
});
