import assert from 'node:assert/strict';
import { drawDenseTest } from '#src/batch/hunt/builtin/dense';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { drawTest } from '#src/batch/hunt/strategies';
import { specSchema } from '#src/run/spec/spec';

describe('a dense test', () => {
  const seeds = Array.from({ length: 40 }, (_, seed) => seed);
  const subject = { system: 'raft' };

  it('has more faults per request and more varied limits than a plain one', () => {
    const mean = (specs, of) => specs.reduce((sum, spec) => sum + of(spec), 0) / specs.length;
    const dense = seeds.map((seed) => drawDenseTest(subject, seed));
    const plain = seeds.map((seed) => drawTest(subject, seed));
    const density = (specs) =>
      mean(specs, ({ schedule }) => schedule.length) / mean(specs, ({ rate, time }) => rate * time);
    assert.ok(density(dense) > 3 * density(plain), `${density(dense)} and ${density(plain)}`);
    const limits = ({ sim }) => Object.keys(sim.limits ?? {}).length;
    assert.ok(mean(dense, limits) > 2 * mean(plain, limits));
    for (const spec of dense) specSchema.parse(spec);
  });

  it('sends snapshots in several chunks', async () => {
    const sent = { snapshot: 0, snapshotWanted: 0 };
    const witness = ({ kind, message }) => {
      if (kind === 'sent' && message in sent) sent[message] += 1;
    };
    for (const seed of seeds) {
      await runSimulated(drawDenseTest(subject, seed), { by: [], witness });
    }
    assert.ok(sent.snapshotWanted > sent.snapshot / 3, JSON.stringify(sent));
  });

  it('has only the requested faults, some triggered by events', () => {
    const nemesis = ['kill', 'transfer'];
    const entries = seeds.flatMap((seed) => drawDenseTest({ ...subject, nemesis }, seed).schedule);
    assert.deepEqual([...new Set(entries.map(({ fault }) => fault.kind))].toSorted(), nemesis);
    assert.ok(entries.some(({ on }) => on?.event !== undefined));
  });
});
