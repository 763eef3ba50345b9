import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { realStrategy } from '#src/batch/hunt/generate/real';

const subject = {
  system: 'raft',
  systemOptions: { checkQuorum: false },
  workload: undefined,
  nemesis: undefined,
};

const unrequested = new Set(['damage', 'byzantine', 'membership', 'transfer', 'upgrade']);

const kindsIn = ({ schedule }) => [...new Set(schedule.map(({ fault }) => fault.kind))];

describe('a generated real-cluster test', () => {
  it('is deterministic and short, with default faults that heal before the end', async () => {
    await fc.assert(
      fc.property(fc.nat(), (seed) => {
        const spec = realStrategy.generate(subject, seed);
        assert.deepEqual(realStrategy.generate(subject, seed), spec);
        assert.equal(spec.world, 'real');
        assert.equal(spec.systemOptions['checkQuorum'], false);
        assert.ok(spec.time >= 6 && spec.time <= 10);
        const kinds = new Set(spec.schedule.map(({ fault }) => fault.kind));
        assert.ok(kinds.size > 0 && kinds.isDisjointFrom(unrequested) && spec.nemesis.length <= 3);
        // Only a regular schedule guarantees that each of its kinds takes effect.
        if (spec.nemesis.length > 0) assert.deepEqual(kinds, new Set(spec.nemesis));
        for (const { at, for: lasts } of spec.schedule) assert.ok(at + lasts <= spec.time * 1000);
      }),
      { numRuns: 200 },
    );
  });

  it('uses only the requested fault kinds, and varies by seed', () => {
    const specs = [1, 2, 3, 4, 5, 6, 7, 8].map((seed) =>
      realStrategy.generate({ ...subject, nemesis: ['kill'] }, seed),
    );
    for (const spec of specs) assert.deepEqual(kindsIn(spec), ['kill']);
    assert.ok(new Set(specs.map(({ nodes }) => nodes)).size > 1);
    assert.ok(new Set(specs.map(({ workload }) => workload)).size > 2);
    const systemOptions = { bin: './node' };
    const nodes = { ...subject, system: 'maelstrom', systemOptions };
    for (const spec of [1, 2, 3, 4, 5, 6, 7, 8].map((seed) => realStrategy.generate(nodes, seed))) {
      assert.ok(!kindsIn(spec).includes('kill') && spec.schedule.length > 0);
    }
    assert.throws(() => realStrategy.generate({ ...subject, nemesis: ['meteor'] }, 1), /meteor/);
    assert.throws(() => realStrategy.generate({ ...subject, system: 'zab' }, 1), /zab/);
  });

  it('has fewer kinds of fault if the time is too short for all', () => {
    for (let seed = 1; seed <= 20; seed += 1)
      assert.ok(realStrategy.generate({ system: 'raft', time: 2 }, seed).schedule.length > 0);
  });
});
