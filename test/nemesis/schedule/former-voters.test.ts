import assert from 'node:assert/strict';
import { linksAround, linkText } from '#nemesis/links-around';
import { resolveTarget } from '#nemesis/schedule/targets';
import { stream } from '#packages/core/random/random';

describe('a former voter', () => {
  const members = { nodes: ['n1', 'n2'], formerVoters: ['n3'], leaders: ['n1'] };
  const resolved = (target) => resolveTarget(target, members, stream(1, 'target')).nodes;

  it('is a target only by its name', () => {
    assert.deepEqual(['n3', 'n4', 'followers', 'all'].map(resolved), [
      ['n3'],
      undefined,
      ['n2'],
      ['n1', 'n2'],
    ]);
  });

  it('has links to the members', () => {
    assert.deepEqual(linksAround(['n3'], members.nodes, 'in').map(linkText), ['n1->n3', 'n2->n3']);
  });
});
