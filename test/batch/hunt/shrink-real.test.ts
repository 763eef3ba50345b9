import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { Operation } from '#packages/core/history/operation';
import { describeRealReplay } from '#src/batch/hunt/repro/replay';
import { readRepro, reproSchema } from '#src/batch/hunt/repro/repro';
import { type RealOutcome, realCandidates } from '#src/batch/hunt/run-real';
import { guesses } from '#src/batch/hunt/shrink/guesses';
import type { ScriptedTest } from '#src/batch/hunt/shrink/shrink';
import { shrinkFailure } from '#src/batch/hunt/shrink/shrink-failure';
import { buildSpec } from '#src/run/spec/build-spec';
import type { TestSpec } from '#src/run/spec/spec';

const kill = (at: number) => ({ at, for: 1000, fault: { kind: 'kill' }, target: 'leader' });

const spec: TestSpec = {
  ...buildSpec({ system: 'raft', nodes: 3, clients: 3, time: 9, world: 'real' }, 5),
  schedule: [kill(1000), kill(4000), kill(7000)],
};

/** 90 operations, one every 100 ms; every third one on `k1`. */
const history: Operation[] = Array.from({ length: 90 }, (_, i) => ({
  index: i,
  time: i * 100e6,
  type: 'invoke',
  process: i % 3,
  f: 'write',
  key: i % 3 === 0 ? 'k1' : 'k2',
  value: i,
}));

const failure = { kind: 'failed', by: 'checker', name: 'linearizable', explanation: 'no' } as const;

const ranWith = (verdict: RealOutcome['verdict']): RealOutcome => ({
  verdict,
  results: {
    valid: false,
    exitCode: 1,
    reasons: [],
    system: 'raft',
    workload: 'register',
    world: 'real',
    seed: 5,
    counts: { ok: 1, fail: 0, info: 0 },
    checkers: {},
    latency: {},
    availability: { fraction: 1, windowMs: 100, longestOutageMs: 0 },
    faults: [],
    leader: { changes: 0, elections: 1 },
    cost: { messagesPerOp: null, bytesPerOp: null, fsyncsPerOp: null },
  },
  history,
  folder: '/nonexistent/run',
  evidence: { untilMs: 8000, key: 'k1' },
});

/**
 * A runner that fails every `oneIn`-th run that has a fault and this operation. Asserts that runs
 * never overlap.
 */
function flaky(oneIn: number, value: number) {
  let runs = 0;
  let running = 0;
  const run = async (test) => {
    running += 1;
    assert.equal(running, 1, 'two clusters at once');
    await Promise.resolve();
    running -= 1;
    runs += 1;
    const has = (test.operations ?? []).some((one) => one.value === value);
    const fails = has && test.schedule.length > 0 && runs % oneIn === 0;
    return ranWith(fails ? failure : { kind: 'passed' });
  };
  return { run, runs: () => runs };
}

const options = { budgetMs: 60_000 };

const shrinkReal = (failed, { runsPerCandidate, ...limits }, run) =>
  shrinkFailure(failed, realCandidates(run, runsPerCandidate), limits);

describe('shrinking a failure of real processes', () => {
  it('finds the one fault and the one operation, though only every third run fails', async () => {
    const { run, runs } = flaky(3, 60);
    const reported: number[] = [];
    const onRun = (tried: number): unknown => reported.push(tried);
    const repro = await shrinkReal(
      { spec, outcome: ranWith(failure) },
      { ...options, runsPerCandidate: 3, onRun },
      run,
    );
    assert.equal(repro.spec.schedule.length, 1);
    assert.deepEqual(
      repro.spec.operations?.map(({ value }) => value),
      [60],
    );
    assert.equal(repro.spec.world, 'real');
    assert.deepEqual(repro.again, { runs: 3, failed: 1 });
    assert.equal(repro.origin.faults, 3);
    assert.equal(repro.origin.operations, 90);
    assert.equal(repro.origin.tried, runs());
    assert.equal(reported.at(-1), runs());
    assert.deepEqual(reproSchema.parse(JSON.parse(JSON.stringify(repro))), repro);
  });

  it('rejects candidates that fail differently', async () => {
    const run = () =>
      Promise.resolve(ranWith({ ...failure, by: 'liveness', name: 'healed-cluster-serves' }));
    const repro = await shrinkReal(
      { spec, outcome: ranWith(failure) },
      { ...options, runsPerCandidate: 2 },
      run,
    );
    assert.deepEqual(repro.spec, spec);
    assert.deepEqual(repro.again, { runs: 2, failed: 0 });
    assert.equal(repro.failure.name, 'linearizable');
  });

  it('does not slide to another bug of the same checker, or to a known one', async () => {
    const rare = { ...failure, signature: 'rare' };
    for (const frequent of [
      { ...failure, signature: 'frequent' },
      { ...rare, known: 'known.txt:1' },
    ]) {
      const run = async ({ operations }) => {
        const symptoms = operations.some(({ value }) => value === 60)
          ? [frequent, rare]
          : [frequent];
        return ranWith({ ...frequent, symptoms });
      };
      const repro = await shrinkReal(
        { spec, outcome: ranWith(rare) },
        { ...options, runsPerCandidate: 1 },
        run,
      );
      assert.deepEqual([repro.failure.signature, repro.operations], ['rare', 1]);
    }
  });

  it('fits repetitions and amplification into its budget', async () => {
    for (const budgetMs of [0, 20_000, 300_000]) {
      let nowMs = 0;
      const run = async ({ time, schedule }) => {
        nowMs += 1000 * (time + 4);
        return ranWith(schedule.length > 5 ? failure : { kind: 'passed' });
      };
      performance.now = () => nowMs;
      const repro = await shrinkReal(
        { spec, outcome: ranWith(failure) },
        { budgetMs, runsPerCandidate: 3 },
        run,
      ).finally(() => delete performance.now);
      assert.ok(nowMs <= budgetMs, `${nowMs} of ${budgetMs} ms`);
      assert.equal(repro.amplified === true, budgetMs === 300_000);
    }
  });

  it('interrupts a run at the end of its budget, and does not count it as a pass', async () => {
    const run = (_, signal) => once(signal, 'abort').then(() => ranWith({ kind: 'undecided' }));
    const failed = { spec: { ...spec, time: 0.001 }, outcome: ranWith(failure) };
    const repro = await shrinkReal(failed, { budgetMs: 100, runsPerCandidate: 3 }, run);
    assert.deepEqual([repro.origin.tried, repro.again], [0, { runs: 1, failed: 1 }]);
  });

  it('keeps the shortest failing run of a test that cannot be shrunk', async () => {
    const lengths = [120, 70, 110];
    const run = (test) => {
      const length = test.operations === undefined ? lengths.shift() : undefined;
      if (length === undefined) return Promise.resolve(ranWith({ kind: 'passed' }));
      const longer = [...history, ...history].slice(0, length);
      return Promise.resolve({ ...ranWith(failure), history: longer });
    };
    const repro = await shrinkReal(
      { spec, outcome: ranWith(failure) },
      { ...options, runsPerCandidate: 3 },
      run,
    );
    assert.deepEqual(repro.spec, spec);
    assert.deepEqual(repro.again, { runs: 3, failed: 3 });
    assert.equal(repro.operations, 70);
  });

  it('returns the best result so far when interrupted', async () => {
    const interrupt = new AbortController();
    let runs = 0;
    const run = () => {
      runs += 1;
      if (runs === 2) interrupt.abort();
      return Promise.resolve(ranWith(failure));
    };
    const { signal } = interrupt;
    const repro = await shrinkReal(
      { spec, outcome: ranWith(failure) },
      { ...options, runsPerCandidate: 3, signal },
      run,
    );
    assert.equal(runs, 2);
    assert.ok(repro.spec.operations !== undefined && repro.again !== undefined);
  });

  it('first tries the seconds before the failure, and only its key', () => {
    const operations = history.map(({ time, process, f, key, value }) => ({
      at: time / 1e6,
      thread: Number(process),
      f,
      ...(key === undefined ? {} : { key }),
      value,
    }));
    const whole: ScriptedTest = { ...spec, operations };
    const [first, ...others] = guesses(whole, { untilMs: 6000, key: 'k1' });
    assert.ok(first);
    assert.ok(Math.abs(first.time - 3) < 1e-6, String(first.time));
    // The second fault is in effect when the window begins, the third comes after it.
    assert.deepEqual(first.schedule, [kill(800)]);
    assert.ok(first.operations.every(({ key, at }) => key === 'k1' && at < 3000));
    assert.equal(others.length, 3);
    assert.ok(others.every((one) => one.operations.length > 0));
    assert.deepEqual(guesses(whole, undefined), []);
    // For a failure in the final phase, try the last seconds of the workload.
    const late = guesses(whole, { untilMs: whole.time * 1000 + 20_000 });
    assert.ok(late.length > 0 && late.every(({ time }) => time >= 3 - 1e-6));
  });
});

describe('a real-cluster repro', () => {
  it('is reported with its reproduction rate', () => {
    const { by, name, explanation } = failure;
    const reported = describeRealReplay(
      { attempts: 4, failed: 1 },
      { failure: { by, name, explanation }, again: { runs: 3, failed: 2 } },
    );
    assert.match(reported, /^1 of 4 attempts .* \(checker linearizable\)\. .*2 of 3 did\.$/);
  });

  it('requires a reproduction rate, as a simulated one requires a trace hash', () => {
    const repro = {
      kind: 'dissent-repro',
      failure: { by: 'checker', name: 'linearizable', explanation: 'no' },
      operations: 1,
      origin: { seed: 1, faults: 1, operations: 1, tried: 1 },
    };
    const issue = (input: unknown): string =>
      reproSchema.safeParse(input).error?.issues[0]?.path.join('.') ?? 'none';
    assert.equal(issue({ ...repro, spec }), 'again');
    assert.equal(issue({ ...repro, spec: { ...spec, world: 'sim' } }), 'traceHash');
    assert.equal(issue({ ...repro, spec, again: { runs: 3, failed: 1 } }), 'none');
    assert.throws(() => readRepro('/nonexistent.json'), /cannot read .*dissent hunt/s);
  });
});
