import assert from 'node:assert/strict';
import { leaderFigures, roleEventsOf } from '#packages/core/metrics/leaderships';
import { strikesOf } from '#packages/core/metrics/strikes';
import { leaderTermsOf } from '#reports/kit/viewer/charts/leader-terms';

describe('the leaders of several shards', () => {
  const elected = (node, timeMs, term, shard) => [
    ...roleEventsOf(node, [
      JSON.stringify({ timeNs: timeMs * 1e6, incarnation: 1, ev: 'becomeLeader', term, shard }),
    ]),
  ];
  const events = [elected('n1', 0, 1, 'a'), elected('n2', 1, 2, 'b'), elected('n3', 50, 3, 'b')];
  const { leaderships, changes } = leaderFigures(events.flat(), [], 100e6);

  it('change only within a shard', () => {
    assert.equal(changes, 1);
    assert.deepEqual(
      leaderTermsOf(leaderships).map(({ overtakenMs }) => overtakenMs),
      [100, 50, 100],
    );
  });

  it('each count as a leader when a fault hits them', () => {
    const hit = (node) => ({ kind: 'killed', node, startNs: 60e6, endNs: 70e6 });
    const strikes = strikesOf({ strikes: ['n1', 'n2', 'n3'].map(hit), startNs: 60e6 }, leaderships);
    assert.deepEqual(
      strikes.map(({ wasLeader }) => wasLeader),
      [true, false, true],
    );
  });
});
