/**
 * The parts of a guided search: features, the corpus, and branches that keep the start of a run.
 */

import assert from 'node:assert/strict';
import { independentStream } from '#packages/core/random/random';
import { drawDenseTest } from '#src/batch/hunt/builtin/dense';
import { inTimeOrder } from '#src/batch/hunt/generate/compose';
import { branchesFrom } from '#src/batch/hunt/guided/branch';
import { Corpus } from '#src/batch/hunt/guided/corpus';
import { GuidedSearch } from '#src/batch/hunt/guided/search';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { drawTest } from '#src/batch/hunt/strategies';
import { buildSpec } from '#src/run/spec/build-spec';
import { specSchema } from '#src/run/spec/spec';

const small = { system: 'raft', world: 'sim', nodes: 3, clients: 3, rate: 20, time: 3 };
const specOf = (schedule) => buildSpec({ ...small, schedule }, 7);
const featuresOf = async (spec) => (await runSimulated(spec, { by: [], features: true })).features;
const keyOf = ({ label, context }) => `${label}/${context}`;

describe('features of a run', () => {
  const isolation = { at: 1000, for: 1500, fault: { kind: 'partition' }, target: 'leader' };

  it('are distinct, lie within the workload, and leave the run unchanged', async () => {
    const spec = specOf([isolation]);
    const { features, traceHash } = await runSimulated(spec, { features: true, hash: true });
    assert.equal(traceHash, (await runSimulated(spec, { hash: true })).traceHash);
    assert.equal(new Set(features.map(keyOf)).size, features.length);
    assert.ok(features.every(({ ms }) => ms < 3000));
  });

  it('grow with what happens, not with the length of a steady state', async () => {
    const steady = await featuresOf(specOf([]));
    const longer = await featuresOf({ ...specOf([]), time: 9 });
    assert.ok(longer.length < 1.5 * steady.length, `${steady.length} and ${longer.length}`);
    const labels = (features) => features.map(({ label }) => label);
    const disturbed = labels(await featuresOf(specOf([isolation])));
    for (const label of ['late heartbeat', 'stepDown check-quorum']) {
      assert.ok(disturbed.includes(label) && !labels(longer).includes(label), label);
    }
  });
});

describe('a corpus', () => {
  const feature = (label, cost = 1, context = 0) => ({ label, context, cost, ms: 1 });

  it('keeps the test that reaches a feature with the least work', () => {
    const corpus = new Corpus();
    corpus.add('slow', [feature('a', 9), feature('b', 9)]);
    corpus.add('fast', [feature('a', 2)]);
    corpus.add('redundant', [feature('a', 5), feature('b', 10)]);
    assert.deepEqual(corpus.tests().toSorted(), ['fast', 'slow']);
    assert.equal(corpus.features, 2);
  });

  it('prefers a rare event to a common one with many rare contexts', () => {
    const corpus = new Corpus();
    for (let i = 1; i <= 500; i += 1) corpus.add('usual', [feature('a'), feature('a', 1, i)]);
    corpus.add('unusual', [feature('b')]);
    const random = independentStream(1, 'test');
    const chosen = Array.from({ length: 20 }, () => corpus.choose(random).spec);
    assert.ok(chosen.filter((spec) => spec === 'unusual').length > 15, JSON.stringify(chosen));
  });
});

describe('a branch', () => {
  for (const system of ['raft', 'caspaxos']) {
    it(`of ${system} repeats the run up to the chosen feature, and then differs`, async () => {
      const subject = { system, nemesis: ['kill', 'partition', 'power-loss'] };
      const drawn = drawTest(subject, 3);
      const spec = { ...drawn, rate: 20, schedule: inTimeOrder(drawn.schedule) };
      const before = await featuresOf(spec);
      const feature = before[Math.floor(before.length / 2)];
      const earlier = (features) =>
        features.filter(({ ms }) => ms < feature.ms).map((one) => [keyOf(one), one.ms]);
      for (const branch of branchesFrom(independentStream(1, 'test'), subject, { spec, feature })) {
        assert.ok(branch.schedule.every(({ fault }) => subject.nemesis.includes(fault.kind)));
        const after = await featuresOf(branch);
        assert.deepEqual(earlier(after), earlier(before));
        assert.ok(after.some((one) => keyOf(one) === keyOf(feature)));
        assert.notDeepEqual(after, before);
      }
    });
  }
});

describe('a dense test', () => {
  const seeds = Array.from({ length: 40 }, (_, seed) => seed);
  const subject = { system: 'raft' };

  it('has more faults per request and more varied limits than a plain one', () => {
    const mean = (specs, of) => specs.reduce((sum, spec) => sum + of(spec), 0) / specs.length;
    const dense = seeds.map((seed) => drawDenseTest(subject, seed, () => undefined));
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
      await runSimulated(
        drawDenseTest(subject, seed, () => undefined),
        { by: [], witness },
      );
    }
    assert.ok(sent.snapshotWanted > sent.snapshot / 3, JSON.stringify(sent));
  });

  it('has only the requested faults, some triggered by the chosen events', () => {
    const nemesis = ['kill', 'transfer'];
    const entries = seeds.flatMap(
      (seed) =>
        drawDenseTest({ ...subject, nemesis }, seed, () => ({ event: 'restored' })).schedule,
    );
    assert.deepEqual([...new Set(entries.map(({ fault }) => fault.kind))].toSorted(), nemesis);
    assert.ok(entries.some(({ on }) => on?.event === 'restored'));
  });
});

describe('a guided search', () => {
  it('keeps the system options that the user gave', () => {
    const systemOptions = { electionTimeoutMs: 200, keptEntries: 100 };
    const search = new GuidedSearch({ system: 'raft', systemOptions });
    for (let seed = 0; seed < 10; seed += 1) {
      assert.partialDeepStrictEqual(
        (search.next(seed) ?? drawTest({ system: 'raft', systemOptions }, seed)).systemOptions,
        systemOptions,
      );
    }
  });

  it('runs each stored test once, between new ones', () => {
    const stored = [specOf([]), { ...specOf([]), seed: 8 }];
    const search = new GuidedSearch({ system: 'raft' }, stored);
    const seeds = Array.from({ length: 50 }, (_, i) => search.next(1000 + i).seed);
    assert.deepEqual(
      seeds.filter((seed) => seed < 1000).toSorted((a, b) => a - b),
      [7, 8],
    );
  });
});
