/** Each fault method of the simulated `World` takes effect and can be healed. */

import assert from 'node:assert/strict';
import { Unavailable } from '#nemesis/world/world';
import type { SimCluster, SimEvent, Traced } from '#src/builtin/sim/index';
import { type Simulated, type SimulateOptions, simulate } from '#src/run/public/simulate';
import { buildSpec } from '#src/run/spec/build-spec';
import { faultSurface } from '#src/sim/world';

type Act = (cluster: SimCluster) => Promise<unknown>;

interface Watched extends Simulated {
  readonly events: readonly SimEvent[];
  readonly traced: readonly Traced[];
}

/** Simulates 6 s, running each action at its time in ms. */
async function run(
  acts: Readonly<Record<number, Act>>,
  sim: Record<string, unknown> = {},
  options: SimulateOptions = {},
): Promise<Watched> {
  const small = { system: 'raft', nodes: 3, clients: 12, rate: 60, time: 6, opTimeoutMs: 400 };
  const request = { ...small, world: 'sim', sim };
  const events: SimEvent[] = [];
  const traced: Traced[] = [];
  const failures: unknown[] = [];
  const simulated = await simulate(buildSpec(request, 3), {
    ...options,
    witness: (event) => events.push(event),
    observe: (event) => traced.push(event),
    onCluster: (cluster) => {
      for (const [ms, act] of Object.entries(acts)) {
        cluster.timeline.at(Number(ms) * 1e6, () => {
          Promise.resolve(act(cluster)).catch((error: unknown) => failures.push(error));
        });
      }
    },
  });
  if (failures.length > 0) throw failures[0];
  return { ...simulated, events, traced };
}

const ended = ({ history }: Simulated, node: string, fromMs: number, toMs: number) =>
  history.filter(
    (op) =>
      op.node === node && op.type !== 'invoke' && op.time > fromMs * 1e6 && op.time < toMs * 1e6,
  );
const okOf = (...of: Parameters<typeof ended>): number =>
  ended(...of).filter(({ type }) => type === 'ok').length;

const startsOf = ({ events }: Watched, node: string) =>
  events.flatMap((event) => (event.kind === 'started' && event.node === node ? [event] : []));

const leaderOf = async ({ world }: SimCluster): Promise<string> => (await world.leaders())[0] ?? '';
const followerOf = async (cluster: SimCluster): Promise<string> => {
  const leader = await leaderOf(cluster);
  return cluster.world.nodes.find((node) => node !== leader) ?? '';
};

describe('sim: processes', () => {
  it('fails a pause whose node exits from a disk error while it starts', async () => {
    const node = {
      isDown: false,
      pause() {},
      async start() {
        this.end = { cause: 'injected' };
        throw new Error('n1 exited at its start');
      },
    };
    const { processes } = faultSurface({ nodeOf: () => node, network: {} });
    await assert.rejects(processes.pause('owner', 'n1'), /exited at its start/);
  });

  it('a heal succeeds if another fault kills its node during the restart', async () => {
    const result = await run({
      1000: ({ world }) => world.processes.kill('first', 'n1'),
      1100: ({ world }) => world.processes.release('first'),
      1101: ({ world }) => world.processes.kill('second', 'n1'),
      2000: ({ world }) => world.processes.release('second'),
    });
    assert.ok(startsOf(result, 'n1')[1].timeNs > 2e9);
  });

  it('a kill keeps unsynced writes, and a power loss drops them', async () => {
    const records: Record<string, number> = {};
    for (const unsynced of ['kept', 'lost'] as const) {
      let node = '';
      const result = await run({
        1500: async (cluster) => {
          node = await followerOf(cluster);
          await cluster.world.disks.trouble('slow', node, { kind: 'slow', fsyncMs: 2_000 });
        },
        2500: ({ world }) => world.processes.kill('k', node, unsynced),
        3000: async ({ world }) => {
          await world.disks.release('slow');
          await world.processes.release('k');
        },
      });
      const [first, second] = startsOf(result, node);
      assert.equal(first?.records, 0);
      assert.equal(second?.incarnation, 2);
      records[unsynced] = second?.records ?? 0;
      assert.ok(okOf(result, node, 4_000, 6_000) > 10);
    }
    assert.ok((records['kept'] ?? 0) > (records['lost'] ?? 0), JSON.stringify(records));
  });

  it('a paused leader is idle, gets replaced and serves again after resuming', async () => {
    let paused = '';
    const result = await run({
      2000: async (cluster) => {
        paused = await leaderOf(cluster);
        await cluster.world.processes.pause('p', paused);
      },
      4000: ({ world }) => world.processes.release('p'),
    });
    const during = (one: Traced): boolean => one.timeNs > 2e9 && one.timeNs < 4e9;
    assert.ok(result.traced.some((one) => during(one) && one.ev === 'becomeLeader'));
    assert.deepEqual(
      result.traced.filter((one) => during(one) && one.node === paused),
      [],
    );
    assert.ok(okOf(result, paused, 4_500, 6_000) > 10);
  });

  it('a node killed by two faults restarts only when both are healed', async () => {
    const result = await run({
      1000: ({ world }) => world.processes.kill('a', 'n2'),
      1200: ({ world }) => world.processes.kill('b', 'n2'),
      2000: ({ world }) => world.processes.release('a'),
      3000: ({ world }) => world.processes.release('b'),
    });
    const [, second] = startsOf(result, 'n2');
    assert.ok(second !== undefined && second.timeNs > 3e9);
  });
});

describe('sim: clients', () => {
  for (const style of ['hold', 'drop', 'refuse'] as const) {
    it(`complete no operation on a partitioned node until healed (${style})`, async () => {
      const result = await run({
        2000: ({ world }) => world.clients.cut('c', ['n1'], style),
        4000: ({ world }) => world.clients.heal('c'),
      });
      assert.equal(okOf(result, 'n1', 2_050, 4_000), 0);
      assert.ok(okOf(result, 'n2', 2_050, 4_000) > 10);
      assert.ok(okOf(result, 'n1', 4_300, 6_000) > 10);
      // A refused connection is a definite failure; a request that may have arrived is
      // indeterminate.
      const writes = ended(result, 'n1', 2_050, 4_100).filter(({ f }) => f !== 'read');
      const expected = style === 'refuse' ? 'fail' : 'info';
      assert.ok(writes.some(({ type }) => type === expected));
    });
  }
});

describe('sim: clocks', () => {
  it('overlapping drifts multiply, up to the limits of a clock', async () => {
    const rates = [];
    await run({
      100: async ({ world: { clocks } }) => {
        for (const rate of [3, 12, 0.05]) {
          await clocks.adjust('a', 'n1', { rate });
          rates.push((await clocks.adjust('b', 'n1', { rate })).rate);
          for (const owner of ['a', 'b']) await clocks.release(owner);
        }
      },
    });
    assert.deepEqual(rates, [9, 100, 0.01]);
  });

  it('a fast clock triggers elections until it is healed', async () => {
    const result = await run({
      1500: async (cluster) => {
        const node = await followerOf(cluster);
        const reading = await cluster.world.clocks.adjust('c', node, { rate: 20, offsetMs: -500 });
        assert.equal(reading.rate, 20);
        assert.equal(Math.round(reading.offsetMs), -500);
      },
      3500: async (cluster) => {
        await cluster.world.clocks.release('c');
        for (const node of cluster.world.nodes) assert.equal(cluster.node(node).clock.rate, 1);
      },
    });
    const campaigns = (fromMs: number, toMs: number): number =>
      result.traced.filter(
        ({ ev, timeNs }) =>
          ev === 'becomePreCandidate' && timeNs > fromMs * 1e6 && timeNs < toMs * 1e6,
      ).length;
    assert.equal(campaigns(1_000, 1_500), 0);
    assert.ok(campaigns(1_500, 3_500) > 5);
    assert.equal(campaigns(4_000, 6_000), 0);
  });
});

describe('sim: disks', () => {
  it('a disk error causes an expected exit, and healing restarts the node', async () => {
    for (const code of ['EIO', 'ENOSPC'] as const) {
      const result = await run({
        2000: ({ world }) => world.disks.trouble('d', 'n3', { kind: 'error', code, once: false }),
        4000: ({ world }) => world.disks.release('d'),
      });
      assert.equal(result.ends.length, 1);
      assert.match(result.ends[0]?.error ?? '', new RegExp(`^disk: ${code}.*injected`));
      assert.deepEqual(result.brokenNodes, []);
      assert.ok(!result.history.some(({ f }) => f === 'node-exit'));
      assert.equal(okOf(result, 'n3', 2_500, 4_000), 0);
      assert.ok(okOf(result, 'n3', 4_500, 6_000) > 10);
    }
  });

  it('a node paused during a disk error exits on resuming, and restarts although the disk has healed', async () => {
    const result = await run({
      2000: ({ world }) => world.disks.trouble('slow', 'n3', { kind: 'slow', fsyncMs: 100 }),
      2500: async ({ world }) => {
        await world.disks.trouble('d', 'n3', { kind: 'error', code: 'EIO', once: false });
        await world.processes.pause('p', 'n3');
      },
      3000: ({ world }) => world.disks.release('d'),
      3500: async ({ world }) => {
        await world.disks.release('slow');
        await world.processes.release('p');
      },
    });
    assert.deepEqual(
      result.ends.map(({ node, timeNs }) => [node, timeNs / 1e6]),
      [['n3', 3500]],
    );
    assert.ok(okOf(result, 'n3', 4_000, 6_000) > 10);
  });

  it("healing succeeds if a node's log was corrupted after it exited on a disk error", async () => {
    const result = await run({
      1000: ({ world }) =>
        world.disks.trouble('d', 'n1', { kind: 'error', code: 'EIO', once: true }),
      2000: ({ world }) => world.disks.damage('n1', { kind: 'bit-rot', sectors: 1, seed: 1 }),
      3000: ({ world }) => world.disks.release('d'),
    });
    assert.deepEqual(
      result.ends.map(({ cause, isForGood }) => ({ cause, isForGood })),
      [
        { cause: 'injected', isForGood: false },
        { cause: 'injected', isForGood: true },
      ],
    );
  });

  it('a corrupt log keeps its node down, and corrupting a majority is refused', async () => {
    const result = await run({
      2000: async ({ world }) => {
        await assert.rejects(
          world.disks.damage('n1', { kind: 'bit-rot', sectors: 1, seed: 1 }),
          /kill it first/,
        );
        await world.processes.kill('a', 'n1');
        await world.disks.damage('n1', { kind: 'bit-rot', sectors: 1, seed: 1 });
        await world.processes.release('a');
        await world.processes.kill('b', 'n2');
        await assert.rejects(
          world.disks.damage('n2', { kind: 'misdirected', seed: 1 }),
          (error: unknown) =>
            error instanceof Unavailable && /no majority of intact copies/.test(error.message),
        );
        await world.processes.release('b');
      },
    });
    assert.match(result.ends[0]?.error ?? '', /^disk: .*batch/);
    assert.equal(startsOf(result, 'n1').length, 1);
    assert.deepEqual(
      result.history.filter(({ f }) => f === 'node-lost').map(({ node }) => node),
      ['n1'],
    );
    assert.ok(okOf(result, 'n3', 3_000, 6_000) > 10);
  });
});

describe('sim: unsupported faults', () => {
  it('are refused with a reason instead of being recorded without effect', async () => {
    const links = [{ from: 'n1', to: 'n2' }];
    const refusal = (words: RegExp) => (error: unknown) =>
      error instanceof Unavailable && words.test(error.message);
    await run({
      1000: async ({ world }) => {
        await assert.rejects(
          world.links.degrade('o', links, { reordered: 0.5 }),
          refusal(/streams/),
        );
        await assert.rejects(world.links.degrade('o', links, { sliceBytes: 1 }), refusal(/chunks/));
      },
    });
    const datagrams = { network: { transport: 'datagram' } };
    await run(
      { 1000: ({ world }) => assert.rejects(world.links.reset(links), refusal(/datagrams/)) },
      datagrams,
    );
  });
});
