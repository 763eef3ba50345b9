import assert from 'node:assert/strict';
import { pause } from '#nemesis/pause';
import { generateSchedule } from '#nemesis/schedule/generate';
import { runInMemory } from '#src/run/run-in-memory';
import { buildSpec } from '#src/run/spec/build-spec';

describe('the faults of a new test', () => {
  it('include the leader independently of each other', () => {
    const plans = () => [{ parameters: { kind: 'pause' }, target: 'one', weight: 1 }];
    const faults = new Map([['pause', { ...pause, plans }]]);
    const options = { kinds: ['pause'], nodes: ['n1', 'n2', 'n3'], durationMs: 30_000, faults };
    const patterns = new Set<string>();
    for (let seed = 1; seed <= 150; seed += 1) {
      const first = generateSchedule({ ...options, seed }).slice(0, 4);
      patterns.add(first.map(({ withLeader }) => withLeader).join());
    }
    assert.equal(patterns.size, 16);
  });

  it('draw other targets than a stored test without `independentFaults`', async () => {
    const fault = { kind: 'slow-link' };
    const schedule = Array.from({ length: 12 }, (_, i) => ({
      at: 50 * i,
      for: 9,
      fault,
      target: 'one',
    }));
    const spec = buildSpec(
      { system: 'raft', world: 'sim', nodes: 3, time: 1, rate: 5, schedule },
      1,
    );
    const targetsOf = async (test) =>
      (await runInMemory(test)).history
        .flatMap(({ type, f, value }) =>
          type === 'info' && f === fault.kind ? value.resolved : [],
        )
        .join(' ');
    const { independentFaults: _, ...stored } = spec;
    // As in release 0.10.0.
    assert.equal(await targetsOf(stored), 'n2 n1 n1 n3 n3 n2 n1 n3 n3 n2 n1 n2');
    assert.notEqual(await targetsOf(spec), await targetsOf(stored));
  });
});
