/** Faults that other faults kept from taking effect are retried after the schedule. */

import assert from 'node:assert/strict';
import type { FaultEvent } from '#nemesis/schedule/player';
import { playWithRetries } from '#nemesis/schedule/retries';
import { validateSchedule } from '#nemesis/schedule/validate';
import { memoryWorld } from './support/memory-world.ts';
import { virtualClock } from './support/virtual-clock.ts';

const nodes = ['n1', 'n2', 'n3'];

async function runSchedule(
  entries: readonly object[],
  required: readonly string[] = [],
  rejoinedMs = 0,
) {
  const clock = virtualClock();
  const notJoined = async () =>
    clock.nowNs() > 200e6 && clock.nowNs() < rejoinedMs * 1e6 ? ['n1'] : [];
  const world = Object.assign(memoryWorld(nodes, clock), { notJoined });
  const events: (FaultEvent & { isOwing: boolean })[] = [];
  const playing = playWithRetries(
    {
      schedule: validateSchedule(entries, { nodes }),
      world,
      clock,
      seed: 3,
      signal: new AbortController().signal,
      report: (event) => events.push({ ...event, isOwing: playing.isOwing() }),
    },
    required,
  );
  const records = await clock.runUntil(playing.over);
  assert.ok(world.isWhole());
  assert.equal(playing.isOwing(), false);
  const outcomes = records.map(
    ({ index, entry, outcome }) => `${index} ${entry.fault.kind} ${outcome.kind}`,
  );
  return { records, events, outcomes };
}

const rollingKill = {
  at: 100,
  for: 500,
  fault: { kind: 'kill', pattern: 'rolling' },
  target: 'all',
};

describe('retries of a generated schedule', () => {
  it('rerun a blocked fault kind after the schedule, under a new index', async () => {
    const { records, events, outcomes } = await runSchedule([
      rollingKill,
      { at: 200, for: 300, fault: 'pause', target: 'n2' },
      { at: 300, for: 300, fault: 'pause', target: 'n3' },
    ]);
    assert.deepEqual(outcomes, [
      '0 kill installed',
      '1 pause skipped',
      '2 pause skipped',
      '3 pause installed',
    ]);
    assert.ok(Number(records[3]?.startNs) > Number(records[0]?.endNs));
    assert.equal(events.filter(({ value }) => value.index === 3).length, 4);
    assert.ok(events.every(({ isOwing }) => isOwing));
  });

  it('omit a kind that already took effect', async () => {
    const { events, outcomes } = await runSchedule([
      rollingKill,
      { at: 200, for: 300, fault: 'pause', target: 'n2' },
      { at: 900, for: 300, fault: 'pause', target: 'n2' },
    ]);
    assert.deepEqual(outcomes, ['0 kill installed', '1 pause skipped', '2 pause installed']);
    assert.equal(events.at(-1)?.isOwing, false);
  });

  it('cover a required kind and target even if the kind took effect elsewhere', async () => {
    const entries = [
      rollingKill,
      { at: 200, for: 300, fault: 'pause', target: 'majority' },
      { at: 900, for: 300, fault: 'pause', target: 'n2' },
    ];
    assert.equal(
      (await runSchedule(entries, ['pause:majority'])).outcomes.at(-1),
      '3 pause installed',
    );
  });

  it('omit a skipped fault that no other fault blocked', async () => {
    const { outcomes } = await runSchedule([
      rollingKill,
      { at: 5000, for: 300, fault: { kind: 'damage', files: '*.log' }, target: 'n2' },
    ]);
    assert.deepEqual(outcomes, ['0 kill installed', '1 damage skipped']);
  });
});

describe('a node that has not rejoined', () => {
  const kill = { at: 100, for: 100, fault: 'kill', target: 'n1' };
  const pause = { at: 9000, for: 100, fault: 'pause', target: 'n2' };

  it('defers the next fault until it rejoins', async () => {
    const { outcomes, records } = await runSchedule([kill, pause], [], 30_000);
    assert.deepEqual(outcomes, ['0 kill installed', '1 pause skipped', '2 pause installed']);
    assert.match(records[1].outcome.reason, /^n1 has not rejoined/);
    assert.ok(records[2].startNs >= 30_000e6);
  });

  it('does not defer a fault that is scheduled to overlap', async () => {
    const { outcomes } = await runSchedule([{ ...kill, for: 10_000 }, pause], [], 30_000);
    assert.deepEqual(outcomes, ['0 kill installed', '1 pause installed']);
  });
});
