import assert from 'node:assert/strict';
import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { cutOff, StrikeLog } from '#nemesis/schedule/strikes';
import { rolesOf } from '#packages/core/metrics/coverage';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { strikesOf } from '#packages/core/metrics/strikes';
import { simulate } from '#src/run/execute/simulate';
import { buildSpec } from '#src/run/spec/build-spec';

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];

/** Simulates a one-entry schedule and returns its fault window. */
async function faultWindowOf(fault: ScheduleEntry['fault'], target: string) {
  const schedule = [{ at: 1000, for: 4000, fault, target }];
  const spec = buildSpec({ system: 'raft', nodes: 5, time: 6, world: 'sim', schedule }, 4);
  const { history } = await simulate(spec);
  const [window] = faultWindowsOf(history);
  assert.ok(window !== undefined);
  return window;
}

describe('per-node fault intervals (strikes)', () => {
  it('a rolling kill records a disjoint interval for each node', async () => {
    const {
      strikes = [],
      startNs,
      endNs,
    } = await faultWindowOf({ kind: 'kill', pattern: 'rolling', downMs: 300, upMs: 300 }, 'all');
    assert.deepEqual(new Set(strikes.map(({ node }) => node)), new Set(nodes));
    for (const [i, strike] of strikes.entries()) {
      assert.equal(strike.kind, 'killed');
      assert.ok(strike.startNs >= startNs - 1e6 && strike.endNs <= endNs);
      assert.ok(i === 0 || strike.startNs >= (strikes[i - 1]?.endNs ?? 0), 'two at once');
    }
  });

  it('an upgrade begins when the first node goes down, not when it is back', async () => {
    const { strikes = [], startNs } = await faultWindowOf({ kind: 'upgrade' }, 'leader');
    const [first] = strikes;
    assert.ok(first !== undefined && first.endNs > first.startNs);
    assert.equal(startNs, first.startNs);
  });

  it('a fault counts as hitting the leader only if the node was leader at the time', async () => {
    const window = await faultWindowOf({ kind: 'kill', pattern: 'rolling' }, 'all');
    const first = window.strikes?.[0];
    const never = [{ node: 'n9', term: 1, startMs: 0, endMs: 60_000 }];
    const roles = (leaderships: typeof never) =>
      rolesOf({ resolved: nodes, strikes: strikesOf(window, leaderships) }, 5);
    assert.deepEqual(roles(never), ['follower', 'minority']);
    const led = [{ node: first?.node ?? '', term: 1, startMs: 0, endMs: 60_000 }];
    assert.ok(roles(led).includes('leader'));
  });

  it('a partition marks exactly the nodes that cannot reach a majority', async () => {
    const { strikes = [], resolved } = await faultWindowOf(
      { kind: 'partition', shape: 'isolate' },
      'minority',
    );
    assert.deepEqual(new Set(strikes.map(({ node }) => node)), new Set(resolved));
    const bothWays = (a: string, b: string) => [
      { from: a, to: b },
      { from: b, to: a },
    ];
    const others = ['n2', 'n3', 'n4', 'n5'];
    assert.deepEqual(
      cutOff(
        nodes,
        others.flatMap((node) => bothWays('n1', node)),
      ),
      ['n1'],
    );
    assert.deepEqual(cutOff(nodes, bothWays('n1', 'n2')), []);
  });
});

describe('a node that reaches a quorum', () => {
  const done = async () => undefined;
  function recorded() {
    const world = {
      nodes,
      links: { cut: done, heal: done },
      processes: { kill: done, pause: done, release: done },
    };
    const log = new StrikeLog(world as never, { nowNs: () => 0 });
    return { ...log.world, quorate: () => nodes.filter((node) => log.reachesQuorum(node)) };
  }
  const into = (to: string, ...senders: string[]) => senders.map((from) => ({ from, to }));

  it('needs both directions of its links, under all cuts together', async () => {
    const { links, quorate } = recorded();
    await links.cut('a', into('n1', 'n2', 'n3'), 'drop');
    assert.deepEqual(quorate(), nodes);
    await links.cut('b', into('n4', 'n1'), 'drop');
    assert.deepEqual(quorate(), nodes.slice(1));
    await links.heal('a');
    assert.deepEqual(quorate(), nodes);
  });

  it('runs, and does not count peers that are killed or paused', async () => {
    const { links, processes, quorate } = recorded();
    await processes.kill('a', 'n5');
    await processes.pause('b', 'n4');
    await links.cut('c', into('n1', 'n2'), 'drop');
    assert.deepEqual(quorate(), ['n3']);
    await processes.release('b');
    assert.deepEqual(quorate(), nodes.slice(0, 4));
  });
});
