/** Calibration and parallel shrinking, against bugs whose rates are known. */

import assert from 'node:assert/strict';
import { setImmediate } from 'node:timers/promises';
import { fraction, independentStream } from '#packages/core/random/random';
import { calibrationRunsMax, partsOf, variationsNeeded } from '#src/batch/hunt/repro/calibration';
import { missProbability, passesNeeded } from '#src/batch/hunt/repro/reproduction-rate';
import type { Run } from '#src/batch/hunt/runner';
import { contendersOf, generatorOf, measured } from '#src/batch/hunt/shrink/calibrate';
import { Lookahead } from '#src/batch/hunt/shrink/lookahead';
import { race, strongest } from '#src/batch/hunt/shrink/race';
import { type ScriptedTest, shrink } from '#src/batch/hunt/shrink/shrink';
import { variationOf } from '#src/batch/hunt/shrink/variations';
import { buildSpec } from '#src/run/spec/build-spec';
import { specSchema, type TestSpec } from '#src/run/spec/spec';

const kill = (at: number) => ({ at, for: 50, fault: { kind: 'kill' }, target: 'n1' });
const specOf = (more = {}) =>
  buildSpec(
    { system: 'raft', world: 'sim', nodes: 3, rate: 10, time: 1, schedule: [kill(100)], ...more },
    1,
  );
const spec = specOf();
const numbers = (count: number) => Array.from({ length: count }, (_, i) => i + 1);

/** Another `build` has the same bug in other executions. */
const hits = (rate: number, build: string, { seed }: TestSpec) =>
  fraction(independentStream(seed, build)) < rate;

const measure = (fails: (test: TestSpec) => boolean, start = { runs: 0, failed: 0 }) =>
  Array.fromAsync(measured({ spec }, start, async (test) => fails(test)));

describe('the calibration of a repro', () => {
  it('states chances that agree with the misses after an edit', async () => {
    let [expected, missed, missedByDefault] = [0, 0, 0];
    const tests = numbers(1000).map((number) => variationOf({ spec, calibration: {} }, number));
    for (const bug of numbers(100)) {
      const rate = 0.05 + bug / 200;
      const calibration = (await measure((test) => hits(rate, `bug ${bug}`, test))).at(-1);
      for (const edit of numbers(10)) {
        const passes = tests.findIndex((test) => hits(rate, `bug ${bug}, edit ${edit}`, test));
        expected += missProbability(calibration, passesNeeded(calibration));
        missed += Number(passes >= passesNeeded(calibration));
        missedByDefault += Number(passes >= variationsNeeded(calibration));
      }
    }
    assert.ok(missed > expected / 2 && missed < 2 * expected, `${missed}, not ${expected}`);
    assert.ok(missedByDefault < 30, `${missedByDefault} of 1000`);
  });

  it('is not needed for other seeds', () => {
    const repros = [
      { spec },
      { spec, unshrunk: partsOf(spec) },
      { spec: { ...spec, system: 'mine' } },
    ];
    assert.deepEqual(
      repros.map((repro) => variationOf(repro, 1).seed === spec.seed),
      [false, false, false],
    );
  });

  it('continues an interrupted measurement, and ends one that never fails', async () => {
    const fails = (test: TestSpec) => hits(0.2, 'bug', test);
    const steps = await measure(fails);
    assert.deepEqual(await measure(fails, steps[9]), steps.slice(10));
    assert.deepEqual((await measure(() => false)).at(-1), { runs: calibrationRunsMax, failed: 0 });
  });

  it('amplifies a test whose fault must repeat, with other seeds than it measures', async () => {
    const run = { spec, outcome: { history: [] } } as unknown as Run;
    const seeds = new Set<number>();
    const fails = async ({ seed, schedule }: TestSpec) => seeds.add(seed) && schedule.length > 5;
    const calibration = await strongest(
      { spec },
      contendersOf(run, partsOf(spec)),
      fails,
      () => false,
    );
    for (const number of numbers(20)) {
      const { seed, schedule } = variationOf({ spec, calibration }, number);
      assert.ok(schedule.length > 5 && !seeds.has(seed));
    }
  });

  it('restores the removed faults of the kinds that the test needs, with its script', async () => {
    const shrunk = { ...spec, operations: [] };
    const unshrunk = partsOf(
      specOf({
        schedule: [
          kill(100),
          { ...kill(300), target: 'n2' },
          { ...kill(500), fault: { kind: 'pause' } },
        ],
      }),
    );
    const shows = ({ schedule, operations }: TestSpec) =>
      operations?.length === 0 && schedule.map(({ target }) => target).join() === 'n1,n2';
    const repro = { spec: shrunk, unshrunk };
    const run = { spec: shrunk, outcome: { history: [] } } as unknown as Run;
    assert.ok(shows(variationOf(repro, 2)));
    const calibration = await strongest(
      repro,
      contendersOf(run, unshrunk),
      async (test) => shows(test),
      () => false,
    );
    assert.ok(numbers(5).every((number) => shows(variationOf({ ...repro, calibration }, number))));
  });

  it('turns to generated tests with the same kinds of fault only if its own are weak', async () => {
    const program = { spec: specOf({ system: 'etcd' }) };
    const generate = generatorOf(program.spec, program.spec);
    const killsAll = ({ schedule }) => schedule.some(({ target }) => target === 'all');
    const winnerAt = (rate: number) =>
      strongest(
        program,
        [{}],
        async (test) => killsAll(test) || hits(rate, 'bug', test),
        () => false,
        { generate },
      );
    assert.deepEqual(await winnerAt(1), {});
    const test = specSchema.parse(
      variationOf({ ...program, calibration: await winnerAt(0.01) }, 1),
    );
    assert.ok(killsAll(test) && test.schedule.every(({ fault }) => fault.kind === 'kill'));
    assert.deepEqual([test.nodes, test.workload], [3, program.spec.workload]);
  });

  it('tries the former partitions of a test that shrank to no fault, and no other kind', () => {
    const withKinds = (...kinds) => ({
      ...specOf({ system: 'etcd' }),
      schedule: kinds.map((kind) => ({ at: 1, for: 1, target: 'n1', fault: { kind } })),
    });
    const generatedFor = (shrunk) => {
      const generate = generatorOf(shrunk, withKinds('partition', 'kill'));
      const entries = numbers(5).flatMap((seed) => generate(seed).amplified.schedule);
      return [...new Set(entries.map(({ fault }) => fault.kind))];
    };
    assert.deepEqual(generatedFor(withKinds()), ['partition']);
    assert.deepEqual(generatedFor(withKinds('kill')), ['kill']);
    const smallest = { spec: withKinds(), outcome: { history: [] } };
    const [, former] = contendersOf(smallest, withKinds('partition', 'kill'));
    assert.deepEqual(former.amplified.schedule, withKinds('partition').schedule);
  });

  it('rarely settles for the rate at which every test fails', async () => {
    let weak = 0;
    for (const bug of numbers(200)) {
      const random = independentStream(bug, 'race');
      const generate = (seed) => (hits(0.08, `strong ${bug}`, { seed }) ? 0.3 : 0.025);
      const winner = await race(
        (chance) => ({ ...spec, time: 8, chance }),
        [0.02, 0.02, 0.02],
        async ({ chance }) => fraction(random) < chance,
        () => false,
        { generate },
      );
      weak += Number(winner < 0.3);
    }
    assert.ok(weak <= 35, `${weak} of 200`);
  });

  it('avoids a cheap test whose runs would not count as passes after the fix', async () => {
    const [idle, busy] = [4, 5].map((nodes) => ({ amplified: { ...partsOf(spec), nodes } }));
    async function winnerIf(otherwise) {
      const runs = { 4: 0, 5: 0 };
      const fails = async ({ nodes }) => ++runs[nodes] % 5 === 0 || (nodes === 4 && otherwise);
      return strongest({ spec }, [idle, busy], fails, () => false);
    }
    assert.deepEqual([await winnerIf(false), await winnerIf('inconclusive')], [idle, busy]);
  });

  it('relies on neither the seed nor the stall sites of the stored test', () => {
    const narrow = { ...specOf(), system: 'go-server' };
    narrow.sim.goroutines = {
      yields: 0,
      stalls: 1,
      stallMs: { min: 0, mean: 5 },
      sites: { from: 0.5, to: 0.501 },
    };
    const tests = numbers(30).map((number) =>
      specSchema.parse(variationOf({ spec: narrow }, number)),
    );
    assert.equal(new Set([narrow, ...tests].map(({ seed }) => seed)).size, 31);
    const ranges = tests.map(({ sim }) => sim.goroutines.sites);
    for (const site of [0.1, 0.9])
      assert.ok(ranges.some(({ from, to }) => from <= site && site < to));
  });

  it("keeps an episode's stalls only at the sites that no edit moves", () => {
    const episode = { seed: 1, ms: 1000, faults: [], links: 'fifo', spares: 0, actions: [] };
    const variedAt = (sites) => {
      const goroutines = { yields: 0, stalls: 0.6, stallMs: { min: 0, mean: 5 }, sites };
      const test = { ...spec, episode, sim: { ...spec.sim, goroutines } };
      const { stalls, sites: varied } = variationOf({ spec: test }, 1).sim.goroutines;
      return { stalls, sites: varied };
    };
    const [sends, others] = [0, 1].map((i) => ({ from: i / 64, to: (i + 1) / 64 }));
    assert.deepEqual(variedAt(sends), { stalls: 0.6, sites: sends });
    assert.notDeepEqual(variedAt(others).sites, others);
  });
});

describe('shrinking on several workers', () => {
  const test = {
    ...specOf({
      schedule: numbers(12).map((i) => kill(70 * i)),
      workloadOptions: { valueSize: 640_000 },
    }),
    operations: numbers(30).map((i) => ({ at: 30 * i, thread: 0, f: 'write', value: i })),
  };

  async function shrunkBy(workers: number) {
    const counts = { running: 0, most: 0, runs: 0 };
    const lookahead = new Lookahead(async ({ schedule, operations, workloadOptions }) => {
      counts.runs += 1;
      counts.running += 1;
      counts.most = Math.max(counts.most, counts.running);
      await setImmediate();
      counts.running -= 1;
      const needed = operations.filter(({ value }) => Number(value) % 9 === 0);
      return (
        schedule.length > 1 && needed.length === 3 && Number(workloadOptions['valueSize']) > 5000
      );
    }, workers);
    const fails = (one: ScriptedTest, upcoming: readonly ScriptedTest[]) =>
      lookahead.run(one, upcoming);
    return { shrunk: await shrink(test, { fails, seeds: 2, budgetMs: 1, nowMs: () => 0 }), counts };
  }

  it('uses all of them, reuses their runs, and gives the same test, with smaller values', async () => {
    const [one, four] = [await shrunkBy(1), await shrunkBy(4)];
    assert.deepEqual(four.shrunk, one.shrunk);
    assert.deepEqual([one.counts.most, four.counts.most], [1, 4]);
    assert.ok(four.counts.runs < 2 * one.counts.runs, JSON.stringify([one.counts, four.counts]));
    const { schedule, operations, workloadOptions } = one.shrunk.test;
    assert.deepEqual(
      [schedule.length, operations.length, workloadOptions['valueSize']],
      [2, 3, 10_000],
    );
  });
});
