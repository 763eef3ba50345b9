/** Administrative operations as simulated faults. They count only if they take effect. */

import assert from 'node:assert/strict';
import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import type { SimCluster } from '#src/builtin/sim/index';
import { type Simulated, type SimulateOptions, simulate } from '#src/run/public/simulate';
import { buildSpec } from '#src/run/spec/build-spec';

type Entry = Pick<ScheduleEntry, 'fault' | 'target'> & Partial<ScheduleEntry>;

/** Simulates three nodes for 5 s, and returns the run with its cluster. */
async function runSchedule(
  entries: readonly Entry[],
  options: SimulateOptions = {},
): Promise<Simulated & { readonly cluster: SimCluster }> {
  const schedule = entries.map((entry) => ({ at: 1500, for: 1500, ...entry }));
  const about = { system: 'raft', nodes: 3, clients: 6, rate: 100, time: 5 };
  const spec = buildSpec({ ...about, world: 'sim', schedule }, 3);
  let cluster: SimCluster | undefined;
  const run = await simulate(spec, {
    core: 'all',
    ...options,
    onCluster: (made) => {
      cluster = made;
    },
  });
  assert.ok(cluster !== undefined);
  return { ...run, cluster };
}

/** The nodes that served clients in the final phase. */
const serving = ({ history }: Simulated): readonly string[] => {
  const from = history.findLastIndex(({ f, value }) => f === 'phase' && value === 'final');
  const nodes = history.slice(from).flatMap(({ type, node = '' }) => (type === 'ok' ? [node] : []));
  return [...new Set(nodes)].toSorted();
};

const membersOf = (cluster: SimCluster, node: string): readonly string[] =>
  cluster.node(node).status()?.configuration?.members.toSorted() ?? [];

describe('sim: membership changes', () => {
  const changes = [
    { change: 'add', target: 'one', members: ['n1', 'n2', 'n3', 'n4'] },
    { change: 'remove', target: 'n2', members: ['n1', 'n3'] },
    { change: 'replace', target: 'n2', members: ['n1', 'n3', 'n4'] },
    { change: 'replace', target: 'all', members: ['n4', 'n5', 'n6'] },
  ];
  for (const { change, target, members } of changes) {
    it(`${change} ${target}: the configuration changes and every member serves clients`, async () => {
      const run = await runSchedule([{ fault: { kind: 'membership', change }, target }]);
      assert.deepEqual(run.faults[0]?.outcome, { kind: 'installed' });
      assert.deepEqual(run.cluster.world.nodes.toSorted(), members);
      for (const node of members) assert.deepEqual(membersOf(run.cluster, node), members);
      assert.deepEqual(serving(run), members);
      assert.deepEqual(run.down, []);
    });
  }

  it('complete while the replaced leader is isolated', async () => {
    const fault = { kind: 'membership', change: 'replace', cutOff: true };
    const run = await runSchedule([{ fault, target: 'leader' }]);
    const [{ leader = '', outcome } = {}] = run.faults;
    assert.deepEqual(outcome, { kind: 'installed' });
    assert.ok(!run.cluster.world.nodes.includes(leader));
    assert.deepEqual(serving(run), run.cluster.world.nodes.toSorted());
  });

  it('complete if the leader crashes between append and commit', async () => {
    const configured: { ev: string; timeNs: number; node: string }[] = [];
    const crashes: { timeNs: number; node: string }[] = [];
    const fault = { kind: 'membership', change: 'replace', crash: true };
    const run = await runSchedule([{ fault, target: 'leader' }], {
      observe: (event) => {
        if (event.ev === 'configAppended') configured.push(event);
      },
      witness: (event) => {
        if (event.kind === 'crash') crashes.push(event);
      },
    });
    const [{ leader, outcome, detail } = {}] = run.faults;
    assert.deepEqual(outcome, { kind: 'installed' });
    assert.equal((detail as { killed?: string }).killed, leader);
    const [appended] = configured;
    const [crash] = crashes;
    assert.deepEqual([appended?.node, crash?.node], [leader, leader]);
    const ms = ((crash?.timeNs ?? 0) - (appended?.timeNs ?? 0)) / 1e6;
    assert.ok(ms >= 0 && ms < 0.5, `killed ${ms} ms after it had appended the change`);
    assert.deepEqual(serving(run), run.cluster.world.nodes.toSorted());
  });

  it('overlap with a leadership transfer to the node that joins', async () => {
    const transfers = [];
    const fault = { kind: 'membership', change: 'add', transfer: true };
    const schedule = [{ at: 1500, for: 1500, fault, target: 'leader' }];
    const about = { system: 'paxos', nodes: 3, clients: 3, rate: 20, time: 5, world: 'sim' };
    const { faults } = await simulate(buildSpec({ ...about, schedule }, 3), {
      observe: (event) => event.ev === 'handOverSent' && transfers.push(event),
    });
    assert.partialDeepStrictEqual(faults[0].detail, { joined: 'n4', transfer: 'confirmed' });
    assert.equal(transfers[0].to, 'n4');
    assert.ok(transfers[0].timeNs < faults[0].startNs, 'asked only after the change was confirmed');
  });

  it('are aborted if unconfirmed, leaving the configuration unchanged', async () => {
    const run = await runSchedule([
      { fault: { kind: 'kill' }, target: 'n1,n2', at: 300, for: 9000 },
      { fault: { kind: 'membership' }, target: 'n1', at: 600 },
    ]);
    const [, { outcome } = {}] = run.faults;
    assert.ok(outcome?.kind === 'aborted');
    assert.match(outcome.reason, /^the cluster did not confirm members without n1, n4: n\d: /);
    assert.deepEqual(run.cluster.world.nodes, ['n1', 'n2', 'n3']);
    assert.deepEqual(serving(run), ['n1', 'n2', 'n3']);
  });

  it('preserve a majority of intact disks when combined with corruption, in either order', async () => {
    const damage = { fault: { kind: 'damage' }, target: 'n2' };
    const remove = { fault: { kind: 'membership', change: 'remove' }, target: 'n1' };
    for (const [first, second] of [
      [damage, remove],
      [remove, damage],
    ] as const) {
      const run = await runSchedule([
        { ...first, at: 600, for: 100 },
        { ...second, at: 2000 },
      ]);
      const [{ outcome: before } = {}, { outcome } = {}] = run.faults;
      assert.deepEqual(before, { kind: 'installed' });
      assert.ok(outcome?.kind === 'skipped');
      assert.match(outcome.reason, /no majority (of intact copies would be left|would be intact)$/);
      assert.ok(serving(run).includes('n3'));
    }
  });

  it('are skipped for an algorithm with fixed membership', async () => {
    const fault = { kind: 'membership', change: 'add' };
    const schedule = [{ at: 500, for: 500, fault, target: 'one' }];
    const spec = buildSpec({ system: 'pbft', world: 'sim', time: 2, schedule }, 3);
    const run = await simulate(spec, { core: 'all' });
    assert.equal(run.faults[0]?.outcome.kind, 'skipped');
    assert.deepEqual(run.down, []);
    assert.deepEqual(run.brokenNodes, []);
  });

  it('make later faults target the current configuration', async () => {
    const run = await runSchedule([
      { fault: { kind: 'membership' }, target: 'all' },
      { fault: { kind: 'kill' }, target: 'all', at: 3500, for: 300 },
    ]);
    assert.deepEqual(run.faults[1]?.resolved, ['n4', 'n5', 'n6']);
  });

  it('are deterministic, with or without observers', async () => {
    const entries = [{ fault: { kind: 'membership' }, target: 'all' }];
    const first = await runSchedule(entries, { hash: true });
    const again = await runSchedule(entries, {
      hash: true,
      observe: () => undefined,
      onSamples: () => undefined,
    });
    assert.equal(again.traceHash, first.traceHash);
  });
});

describe('sim: leadership transfer', () => {
  it("makes the fault's target the leader", async () => {
    const run = await runSchedule([{ fault: { kind: 'transfer' }, target: 'follower' }]);
    const [{ outcome, resolved, leader, detail } = {}] = run.faults;
    assert.deepEqual(outcome, { kind: 'installed' });
    assert.deepEqual(detail, { from: leader, to: resolved?.[0] });
    assert.deepEqual(await run.cluster.world.leaders(), resolved);
  });

  it('repeats with everyMs', async () => {
    let elections = 0;
    await runSchedule([{ fault: { kind: 'transfer', everyMs: 200 }, target: 'leader' }], {
      observe: ({ ev }) => {
        if (ev === 'becomeLeader') elections += 1;
      },
    });
    assert.ok(elections >= 6, `${elections} elections`);
  });
});

describe('sim: upgrades', () => {
  it('restart the nodes one by one with new options, which persist', async () => {
    const fault = { kind: 'upgrade', options: { preVote: false } };
    const run = await runSchedule([{ fault, target: 'all' }]);
    const nodes = ['n1', 'n2', 'n3'];
    for (const node of nodes) {
      assert.equal(run.cluster.node(node).program.options['preVote'], false);
      assert.equal(run.cluster.node(node).incarnation, 2);
    }
    assert.deepEqual(serving(run), nodes);
  });

  it('revert to the original options on a second upgrade', async () => {
    const entry = { fault: { kind: 'upgrade' }, target: 'n1', for: 200 };
    const runs = [await runSchedule([entry]), await runSchedule([entry, { ...entry, at: 2500 }])];
    assert.deepEqual(
      runs.map(({ cluster }) => cluster.node('n1').program.options['preVote']),
      [false, true],
    );
  });
});
