import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import * as fc from 'fast-check';
import { generateSchedule } from '#nemesis/schedule/generate';
import { type FaultEvent, type FaultRecord, play } from '#nemesis/schedule/player';
import { type PlannedFault, validateSchedule } from '#nemesis/schedule/validate';
import { Unavailable } from '#nemesis/world/world';
import { HarnessFailure } from '#packages/core/errors';
import { faultInWords } from '#reports/kit/fault-sentence';
import { memoryWorld } from './support/memory-world.ts';
import { virtualClock } from './support/virtual-clock.ts';

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
const ms = 1_000_000;
const planned = (entries: unknown) => validateSchedule(entries, { nodes });

/** A schedule player and an in-memory world in virtual time. `at` schedules a callback. */
function setUp(schedule: readonly PlannedFault[], seed = 1) {
  const clock = virtualClock();
  const world = memoryWorld(nodes, clock);
  const events: FaultEvent[] = [];
  const end = new AbortController();
  const never = new AbortController().signal;
  return {
    world,
    events,
    end,
    lines: () => events.map(({ type, f, timeNs }) => `${Math.round(timeNs / ms)} ${type} ${f}`),
    at: (timeMs: number, action: () => void) => {
      void clock.sleepUntil(timeMs * ms, never).then(action);
    },
    run: (report: (event: FaultEvent) => void = () => undefined): Promise<readonly FaultRecord[]> =>
      clock.runUntil(
        play({
          schedule,
          world,
          clock,
          seed,
          signal: end.signal,
          report: (event) => {
            events.push(event);
            report(event);
          },
        }),
      ),
  };
}

describe('schedule player', () => {
  it('does not delay a crash for the status of a node that another fault stalls', async () => {
    const player = setUp(
      planned([
        { at: 0, for: 1000, fault: 'pause', target: 'n1' },
        { at: 100, for: 10, fault: 'kill', target: 'n2' },
      ]),
    );
    player.world.lastLeaders = () => ['n3'];
    player.at(50, () => {
      player.world.leaders = () => new Promise((resolve) => player.at(600, () => resolve([])));
    });
    const [, kill] = await player.run();
    assert.ok(player.lines().includes('110 info kill'), player.lines().join());
    assert.equal(kill.leader, 'n3');
  });

  it('spares the node named by `except`', async () => {
    const entry = { at: 0, for: 10, fault: 'kill', except: 'n2' };
    const [all, only] = await setUp(
      planned(['all', 'n2'].map((target) => ({ ...entry, target }))),
    ).run();
    assert.deepEqual(all.resolved, ['n1', 'n3', 'n4', 'n5']);
    assert.deepEqual(only.outcome, { kind: 'skipped', reason: 'it spares n2' });
  });

  it('chooses another node than that of `except`, if the target has a choice', async () => {
    const entries = ['one', 'follower', 'minority'].flatMap((target, i) =>
      Array.from({ length: 12 }, (_, j) => {
        return { at: 100 * (12 * i + j), for: 10, fault: 'pause', target, except: 'n2' };
      }),
    );
    for (const { entry, resolved } of await setUp(planned(entries)).run()) {
      assert.equal(resolved.length, entry.target === 'minority' ? 2 : 1);
      assert.ok(!resolved.includes('n2'));
    }
  });

  it('records a fault as aborted if it gives up after a first step, and undoes that step', async () => {
    const [kill] = planned([{ at: 0, for: 500, fault: 'kill', target: 'n1' }]);
    const inject = async (_, { world, owner }) => {
      await world.processes.kill(owner, 'n1');
      return { kind: 'skipped', reason: 'on second thought' };
    };
    const player = setUp([{ ...kill, fault: { ...kill.fault, inject } }]);
    const [record] = await player.run();
    assert.deepEqual(record.outcome, { kind: 'aborted', reason: 'on second thought' });
    assert.ok(player.world.isWhole());
    assert.deepEqual(player.events[1].value.strikes, [
      { kind: 'killed', node: 'n1', startNs: 0, endNs: 0 },
    ]);
  });

  it('does not skip a clock fault that changed some of its targets', async () => {
    const player = setUp(planned([{ at: 0, for: 500, fault: 'clock', target: 'n1,n2' }]));
    const adjust = player.world.clocks.adjust.bind(player.world.clocks);
    player.world.clocks.adjust = (owner, node, change) =>
      node === 'n1' ? Promise.reject(new Unavailable('n1 is static')) : adjust(owner, node, change);
    const [{ outcome, hit, detail }] = await player.run();
    assert.deepEqual(
      [outcome.kind, hit, detail.passedOver],
      ['installed', ['n2'], ['n1 is static']],
    );
  });

  it('says when bandwidth is limited per connection', async () => {
    for (const limitsEachConnection of [false, true]) {
      const schedule = planned([{ at: 0, for: 500, fault: 'bandwidth', target: 'n1' }]);
      const player = setUp(schedule);
      Object.assign(player.world, { limitsEachConnection });
      await player.run();
      const text = faultInWords(
        'bandwidth',
        { who: 'n1', isOne: true },
        player.events[1].value.parameters,
      );
      assert.equal(text.endsWith('10000 bytes per second per connection'), limitsEachConnection);
    }
  });

  it('runs a long unsorted schedule on time, with a bounded number of pending timers', async () => {
    const entries = Array.from({ length: 2100 }, (_, i) => ({
      at: 10 * (2100 - i),
      for: 5,
      fault: 'pause',
      target: 'n1',
    }));
    const player = setUp(planned(entries));
    let waiting = 0;
    player.at(1, () => {
      waiting = getEventListeners(player.end.signal, 'abort').length;
    });
    const records = await player.run();
    assert.deepEqual(
      records.map(({ startNs, outcome }) => [startNs / ms, outcome.kind]),
      entries.map(({ at }) => [at, 'installed']),
    );
    assert.ok(waiting > 0 && waiting < 1100, `${waiting}`);
  });

  it('injects on time and heals after the given duration', async () => {
    const player = setUp(planned([{ at: 1000, for: 500, fault: 'kill', target: 'leader' }]));
    const seen: string[] = [];
    for (const time of [999, 1001, 1499, 1501]) {
      player.at(time, () => seen.push(`${time} ${player.world.state('n1')}`));
    }
    player.at(1600, () => seen.push('late enough'));
    const [record] = await player.run();
    assert.deepEqual(seen, ['999 up', '1001 down', '1499 down']);
    assert.deepEqual(player.lines(), [
      '1000 invoke kill',
      '1000 info kill',
      '1500 invoke heal-kill',
      '1500 info heal-kill',
    ]);
    const fault = { kind: 'kill' };
    const fired = {
      resolved: ['n1'],
      leader: 'n1',
      detail: { killed: { n1: undefined } },
      outcome: { kind: 'installed' },
    };
    assert.deepEqual(record, {
      index: 0,
      entry: { at: 1000, for: 500, fault, target: 'leader' },
      ...fired,
      startNs: 1000 * ms,
      endNs: 1500 * ms,
    });
    const value = { index: 0, target: 'leader', parameters: fault, ...fired };
    assert.deepEqual(player.events[1]?.value, value);
    assert.ok(player.world.isWhole());
  });

  it('waits a short while for a leader, and skips when there is none', async () => {
    const schedule = planned([
      { at: 100, for: 200, fault: 'pause', target: 'leader' },
      { at: 5000, for: 200, fault: 'pause', target: 'leader' },
    ]);
    const player = setUp(schedule);
    player.world.leading = [];
    player.at(700, () => {
      player.world.leading = ['n4'];
    });
    player.at(4000, () => {
      player.world.leading = [];
    });
    const [first, second] = await player.run();
    assert.deepEqual(first?.resolved, ['n4']);
    assert.equal(first?.outcome.kind, 'installed');
    assert.ok((first?.startNs ?? 0) >= 700 * ms && (first?.startNs ?? 0) < 800 * ms);
    assert.equal((first?.endNs ?? 0) - (first?.startNs ?? 0), 200 * ms);
    assert.deepEqual(second?.outcome, {
      kind: 'skipped',
      reason: 'no node reports being leader, so none is "leader"; waited 3000 ms for a leader',
    });
    assert.equal(second?.startNs, 8000 * ms);
    assert.deepEqual(player.lines().slice(4), ['5000 invoke pause', '8000 info pause']);
  });

  it('distinguishes unresponsive nodes from non-leaders', async () => {
    const player = setUp(planned([{ at: 0, for: 200, fault: 'pause', target: 'leader' }]));
    Object.assign(player.world, { leading: [], unresponsive: () => ['n2', 'n3'] });
    const [record] = await player.run();
    assert.match(JSON.stringify(record?.outcome), /for a leader; no status response from n2, n3/);
  });

  it('overlapping faults on the same node heal independently', async () => {
    const player = setUp(
      planned([
        { at: 50, for: 450, fault: 'pause', target: 'n2' },
        { at: 100, for: 250, fault: 'kill', target: 'n2' },
        { at: 100, for: 400, fault: 'partition', target: 'n1' },
        { at: 200, for: 600, fault: { kind: 'partition', direction: 'in' }, target: 'n1' },
      ]),
    );
    const seen: unknown[] = [];
    for (const time of [150, 450, 550]) {
      player.at(time, () => seen.push([player.world.state('n2'), player.world.cutLinks().length]));
    }
    player.at(900, () => undefined);
    await player.run();
    assert.deepEqual(seen, [
      ['down', 8],
      ['paused', 8],
      ['up', 4],
    ]);
    assert.ok(player.world.isWhole());
  });

  it('records a failed injection and tries to heal its partial effects', async () => {
    const player = setUp(
      planned([
        { at: 100, for: 100, fault: 'kill', target: 'n3,n4' },
        { at: 400, for: 100, fault: 'kill', target: 'n3' },
      ]),
    );
    player.world.stubborn = ['n4'];
    player.at(100, () => undefined);
    player.at(150, () => {
      player.world.stubborn = [];
    });
    const [first, second] = await player.run();
    assert.deepEqual(first?.outcome, { kind: 'failed', error: 'n4 does not obey' });
    assert.equal(first?.healError, 'n4 does not obey');
    assert.equal(second?.outcome.kind, 'installed');
    assert.equal(player.world.state('n3'), 'down');
    await player.world.processes.release('fault/0');
    assert.ok(player.world.isWhole());
  });

  it('retries healing after a harness failure, but not after a system failure', async () => {
    for (const harness of [true, false]) {
      const player = setUp(planned([{ at: 100, for: 100, fault: 'kill', target: 'n3' }]));
      player.world.refusal = harness
        ? new HarnessFailure('the proxies are busy')
        : new Error('n3 is not up');
      player.at(150, () => {
        player.world.stubborn = ['n3'];
      });
      player.at(900, () => {
        player.world.stubborn = [];
      });
      const [record] = await player.run();
      assert.equal(record?.healError, harness ? undefined : 'n3 is not up');
      assert.equal((record?.endNs ?? 0) / ms, harness ? 1200 : 200);
      assert.equal(player.world.state('n3'), harness ? 'up' : 'down');
    }
  });

  it('aborting heals what is active at once and skips the rest', async () => {
    const player = setUp(
      planned([
        { at: 100, for: 9000, fault: 'partition', target: 'n1' },
        { at: 200, for: 9000, fault: 'pause', target: 'leader' },
        { at: 8000, for: 100, fault: 'kill', target: 'n2' },
      ]),
    );
    player.at(300, () => player.end.abort());
    const records = await player.run();
    assert.ok(player.world.isWhole());
    assert.deepEqual(
      records.map(({ outcome, endNs }) => [outcome.kind, endNs / ms]),
      [
        ['installed', 300],
        ['installed', 300],
        ['skipped', 300],
      ],
    );
  });

  it('heals even when a listener throws, then rethrows', async () => {
    const player = setUp(planned([{ at: 1, for: 1, fault: 'kill', target: 'all' }]));
    const report = (event: FaultEvent) => {
      if (event.type === 'info' && event.f === 'kill') throw new Error('disk full');
    };
    await assert.rejects(player.run(report), /disk full/);
    assert.ok(player.world.isWhole());
  });

  it('runs any generated schedule deterministically, installing and healing every fault', async () => {
    await fc.assert(
      fc.property(fc.integer(), async (seed) => {
        const kinds = ['partition', 'kill', 'pause'];
        const schedule = planned(generateSchedule({ kinds, nodes, durationMs: 30_000, seed }));
        const [one, two] = [setUp(schedule, seed), setUp(schedule, seed)];
        const records = await one.run();
        assert.deepEqual(await two.run(), records);
        assert.deepEqual(two.events, one.events);
        assert.ok(records.every(({ outcome }) => outcome.kind === 'installed'));
        assert.ok(one.world.isWhole());
      }),
      { numRuns: 20 },
    );
  });
});
