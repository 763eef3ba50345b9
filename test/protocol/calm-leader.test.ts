/** The final check `idle`, on scripted leaders. */

import assert from 'node:assert/strict';
import { excusesOf } from '#packages/core/excuse';
import { afterCalm, rotating } from './support/calm-cluster.ts';

async function outcomeOf(...given: Parameters<typeof afterCalm>): Promise<string> {
  const { goesOn, violations, observation } = await afterCalm(...given);
  assert.equal(goesOn, violations.length === 0);
  if (observation.kind === 'missed') return excusesOf(observation)[0]?.name ?? observation.cause;
  return violations[0]?.explanation ?? 'passed';
}

const sameNode = (timeouts): [string, number] => ['n1', 1 + Math.floor(timeouts / 2)];

describe('a calm cluster', () => {
  it('is watched without requests and with them', async () => {
    const { observation } = await afterCalm(() => ['n2', 4]);
    assert.deepEqual(Object(observation).counts, { 'idle periods': 1, 'periods with requests': 1 });
  });

  it('is excused if its leader only renews its term, unless others take over too', async () => {
    const renewing =
      (tenure) =>
      (timeouts, writesAt): [string, number] => [
        rotating(tenure)(timeouts, writesAt)[0],
        1 + Math.floor(timeouts),
      ];
    assert.equal(await outcomeOf(sameNode), 'rotating-leader');
    assert.equal(await outcomeOf(sameNode, { logsOnly: true }), 'rotating-leader');
    assert.equal(await outcomeOf(renewing(8)), 'rotating-leader');
    assert.match(await outcomeOf(renewing(3)), /at least 40 elections/);
  });

  it('fails with `stableLeader` if it keeps electing the same node, even if only its logs show that', async () => {
    for (const logsOnly of [false, true]) {
      assert.match(
        await outcomeOf(sameNode, { logsOnly, adapter: { stableLeader: true } }),
        /without requests, there were at least 20 elections in 40 .*first leader: n1 in term 1; last: n1 in term 21/,
      );
    }
  });

  it('fails if it elects only under load', async () => {
    const underLoad = (timeouts, writesAt) => rotating(1.5)(writesAt.length && timeouts, writesAt);
    assert.match(await outcomeOf(underLoad), /with one write at a time, there were at least 1\d /);
  });

  for (const [design, leaderAt] of Object.entries({
    'replaces a departing leader once': (timeouts) => (timeouts < 5 ? ['n3', 1] : ['n2', 2]),
    'elects for every request': (_, writesAt) => [writesAt.at(-1) ?? 'n2', 1 + writesAt.length],
    'has no leader until a request': (_, writesAt) => writesAt[0] && [writesAt.at(-1), 1],
  })) {
    it(`passes if it ${design}`, async () => assert.equal(await outcomeOf(leaderAt), 'passed'));
  }

  it('is untested without a known leader', async () =>
    assert.equal(await outcomeOf(() => undefined), 'the leader was unknown'));

  it('may rotate slowly, unless its adapter decides', async () => {
    const declaring = (stableLeader) => ({ adapter: { stableLeader } });
    assert.equal(await outcomeOf(rotating(5)), 'rotating-leader');
    assert.match(await outcomeOf(rotating(15), declaring(true)), /at least 2 elections/);
    assert.match(
      await outcomeOf(rotating(1), declaring(false)),
      /declares that leadership rotates/,
    );
  });

  it('is inconclusive if other nodes keep taking over, until its adapter decides', async () => {
    const doubtsOf = async (...given: Parameters<typeof afterCalm>) =>
      (await afterCalm(...given)).doubts.map(({ suffix }) => suffix).join();
    const underLoad = (timeouts, writesAt) => rotating(6)(writesAt.length && timeouts, writesAt);
    for (const leaderAt of [rotating(5), rotating(15), underLoad])
      assert.match(await doubtsOf(leaderAt), /declare `stableLeader: false`/);
    assert.equal(await doubtsOf(sameNode), '');
    assert.equal(await doubtsOf(rotating(5), { adapter: { stableLeader: false } }), '');
    assert.equal(await doubtsOf(rotating(5), { world: 'real' }), '');
  });

  it('needs more periods with elections on a real host, which may be busy', async () => {
    const real = { world: 'real', adapter: { stableLeader: true } };
    const burst = (timeouts, writesAt) => rotating(1)(Math.min(timeouts, 14), writesAt);
    assert.equal(await outcomeOf(burst, real), 'passed');
    assert.match(await outcomeOf(rotating(2), real), /at least 10 elections in 20 /);
  });
});
