/** Reproduces published experiments in simulation. `dissent reproduce --all` runs the long ones. */

import assert from 'node:assert/strict';
import { total } from '#reports/reproduced/text';
import { firstElection } from '#study/papers/first-election';
import { linksOf } from '#study/papers/graph';
import { holdLinks, scenarioOf } from '#study/papers/held-links';
import { experiments, results } from '#study/papers/index';
import { lostLeaders } from '#study/papers/lost-leader';
import { compared } from '#study/papers/numbers';
import { costOfElection } from '#study/papers/open-entries';

describe('reproduce', () => {
  it('measures WAN latency with and without a leader', async () => {
    const { findings } = (await experiments.get('caspaxos-wan')?.run(() => undefined)) ?? {};
    assert.deepEqual(
      findings?.map(({ holds }) => holds),
      [true, true],
    );
  });

  it('loses a committed entry only if the safety rule is disabled', async () => {
    const { findings } = (await experiments.get('lost-entries')?.run(() => undefined)) ?? {};
    assert.deepEqual(
      findings?.map(({ measured, holds }) => [measured, holds]),
      [
        ['a committed entry is lost', true],
        ['nothing is lost', true],
        ['nothing is lost', true],
        ['a committed entry is lost', true],
        ['nothing is lost', true],
      ],
    );
  });

  it('distinguishes livelock from deadlock under partial connectivity', async () => {
    const links = linksOf('1-2 2-3 1-3 2-4 3-5');
    const plain = { preVote: false, checkQuorum: false };
    const guarded = { preVote: true, checkQuorum: false };
    const first = { nodes: 5, leader: 'n3', links };
    assert.equal((await holdLinks(scenarioOf(first), 'raft', plain, 1)).kind, 'livelocked');
    const second = { nodes: 5, leader: 'n4', links: linksOf('1-2 2-3 1-3 2-4'), dead: 'n5' };
    assert.equal((await holdLinks(scenarioOf(second), 'raft', guarded, 1)).kind, 'deadlocked');
  });

  it('elects no leader without randomized timeouts', async () => {
    const setup = {
      nodes: 5,
      heartbeatMs: 75,
      electionTimeoutMs: 150,
      oneWayMs: [0.1, 0.1],
      fsyncMs: 2,
    } as const;
    const trial = { behind: 2, kills: 3, seed: 1 };
    assert.deepEqual(await lostLeaders({ ...setup, spreadMs: 0 }, trial), [10_000, 10_000, 10_000]);
    for (const ms of await lostLeaders({ ...setup, spreadMs: 150 }, trial)) {
      assert.ok(ms > 70 && ms < 1000, `${ms} ms`);
    }
    const { ms, isAtOnce } = await firstElection({ ...setup, spreadMs: 150 }, 1, 1);
    assert.ok(isAtOnce && ms > 150 && ms < 300, `${ms} ms`);
  });

  it('shows that Paxos elections transfer uncommitted entries and Raft elections do not', async () => {
    const [few, many] = [await costOfElection('raft', 1, 1), await costOfElection('raft', 50, 1)];
    assert.ok(many.electionBytes < 2 * few.electionBytes, `${many.electionBytes} bytes`);
    const paxos = await costOfElection('paxos', 50, 1);
    assert.ok(paxos.electionBytes > 50 * 1000, `${paxos.electionBytes} bytes`);
  });

  it('explains a result only if it differs from the published one', () => {
    const finding = { what: 'x', published: '1 ms', measured: '9 ms', why: 'another disk' };
    assert.match(results({ findings: [{ ...finding, holds: false }] }).join('\n'), /another disk/);
    assert.doesNotMatch(results({ findings: [{ ...finding, holds: true }] }).join('\n'), /another/);
  });

  it('counts a number as reproduced only within the tolerance, on either side', () => {
    assert.deepEqual(compared([[540, 513]], true), { holds: true });
    assert.deepEqual(compared([[352, 513]], true), { holds: false, sameDirection: true });
    assert.deepEqual(
      compared([
        [0.2, 0.2],
        [600, 513],
      ]),
      { holds: false },
    );
    const text = { what: '', published: '', measured: '' };
    const findings = [500, 352].map((ms) => ({ ...text, ...compared([[ms, 513]], true) }));
    assert.match(total([{ findings }]), /^1 of 2 .*same direction only: 1; different: 0/);
  });
});
