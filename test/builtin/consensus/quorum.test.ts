/** Quorums and configurations against their definition, for all small sets. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { differByOne, nodesOf, sameNodes, votersOf } from '#packages/core/configuration';
import { Quorum } from '#packages/core/quorum';

const nodes = fc.uniqueArray(fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f', 'g'), { minLength: 1 });

const isMajority = (some: readonly string[], of: readonly string[]): boolean =>
  2 * of.filter((node) => some.includes(node)).length > of.length;

describe('quorums', () => {
  it('are majorities, of both configurations during joint consensus', async () => {
    await fc.assert(
      fc.property(nodes, fc.option(nodes, { nil: undefined }), nodes, (members, next, some) => {
        const quorum = new Quorum(next === undefined ? { members } : { members, next });
        const expected =
          isMajority(some, members) && (next === undefined || isMajority(some, next));
        assert.equal(quorum.isReachedBy(new Set(some)), expected);
      }),
    );
  });

  it('intersect if their configurations differ by one node', async () => {
    await fc.assert(
      fc.property(nodes, nodes, nodes, nodes, (a, b, some, others) => {
        fc.pre(differByOne(a, b) && isMajority(some, a) && isMajority(others, b));
        assert.ok(some.some((node) => others.includes(node)));
      }),
    );
  });

  it('list each voter and learner once', () => {
    const configuration = { members: ['a', 'b'], next: ['b', 'c'], learners: ['c', 'd'] };
    assert.deepEqual(votersOf(configuration), ['a', 'b', 'c']);
    assert.deepEqual(nodesOf(configuration), ['a', 'b', 'c', 'd']);
    assert.ok(sameNodes(['a', 'b'], ['b', 'a']) && !sameNodes(['a'], ['b']));
  });
});
