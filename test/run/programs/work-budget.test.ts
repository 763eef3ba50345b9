import assert from 'node:assert/strict';
import { globSync, mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mock } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { BadInput, Interrupted, Undecided } from '#packages/core/errors';
import { InputCounts } from '#src/adapter/stepped/input-counts';
import { InlinePool } from '#src/batch/worker/inline-pool';
import { symptomsIn, type Verdict } from '#src/run/analyze/verdict';
import { announceSlowTest, printSlowTests, watchTest } from '#src/run/programs/slow-tests';
import { startProgress } from '#src/run/programs/start-progress';
import { type Reading, StormDetector } from '#src/run/programs/storm';
import { runInMemory } from '#src/run/run-in-memory';
import { runTest } from '#src/run/run-test';
import { buildSpec, type TestRequest } from '#src/run/spec/build-spec';
import { systemNamed } from '#src/run/spec/system-files';
import { SimLog } from '#src/sim/runtime/node-log';
import { useWarmWorker } from '#test/support/warm-worker';

const kill = (ms: number) => ({ at: 1000, for: ms, target: 'n2', fault: { kind: 'kill' } });

async function specOf(mode: string, workBudget: number, more: Partial<TestRequest> = {}) {
  const system = await systemNamed(join(import.meta.dirname, '../fixtures/storm/storm.yaml'));
  const test = { system, systemOptions: { mode }, time: 3, rate: 15, schedule: [kill(500)] };
  return buildSpec({ ...test, world: 'sim', sim: { workBudget }, ...more }, 1);
}

const run = async (...args: Parameters<typeof specOf>) => runInMemory(await specOf(...args));
const signaturesOf = (verdict: Verdict) => symptomsIn(verdict).map(({ signature }) => signature);
const storm = 'liveness: traffic-is-bounded';

describe('the work budget of a simulated program', function () {
  useWarmWorker();
  this.timeout(300_000);

  it('ends a message storm as a liveness failure, at the same point whatever is observed', async () => {
    const spec = await specOf('storm', 0.1, { recoveryTimeoutMs: 60_000 });
    const { verdict, ...run } = await runInMemory(spec);
    assert.deepEqual(signaturesOf(verdict), [storm]);
    assert.match(JSON.stringify(verdict), /message storm: .* \(busiest: n[12] \d+ %, n[12] /);
    assert.ok(run.endNs < 8e9);
    assert.equal((await runInMemory(spec, { findsPoints: true })).traceHash, run.traceHash);
  });

  it('is not waited for by a command that is stopped', async () => {
    const spec = await specOf('storm', 1000, { time: 3600, recoveryTimeoutMs: 3_600_000 });
    const pool = new InlinePool();
    const job = pool.run({ name: 'runSimulated', args: [spec, { by: [] }] });
    await setTimeout(500);
    await pool[Symbol.asyncDispose]();
    assert.equal(
      await job.then(
        (run) => Object(run).ended,
        () => 'aborted',
      ),
      'aborted',
    );
  }).timeout(60_000);

  it('ends messages that multiply, also if they begin under a fault', async () => {
    const cut = { at: 500, for: 2400, target: 'n3', fault: { kind: 'pause' } };
    for (const schedule of [[kill(500)], [cut, kill(500)]]) {
      const { verdict, ...ran } = await run('multiplying', 0.03, { schedule });
      assert.deepEqual(signaturesOf(verdict), [storm]);
      assert.ok(ran.endNs < 2e9);
    }
  });

  it('reports a safety violation before the storm that follows it', async () => {
    const [first, ...others] = signaturesOf((await run('lossy', 0.1, { rate: 40 })).verdict);
    assert.match(first ?? '', /^checker /);
    assert.ok(others.includes(storm));
  });

  it('does not blame nodes that are busy only during a fault, or busy while they serve', async () => {
    const long = { time: 8, schedule: [kill(6000)] };
    const busy = await run('busy-in-fault', 0.1, long);
    assert.deepEqual(busy.verdict, { kind: 'passed' });
    assert.ok(busy.counters.messages > 10_000);
    assert.deepEqual((await run('chatty', 0.1, { time: 6 })).verdict, { kind: 'passed' });
    const { verdict } = await run('busy-in-fault', 0.01, long);
    assert.match(JSON.stringify(verdict), /"undecided".*exceeded its work budget/);
  });

  it('leaves an expensive program inconclusive, and names it and the option', async () => {
    const { verdict } = await run('expensive', 0.01);
    assert.ok(verdict.kind === 'undecided');
    assert.match(
      verdict.reason,
      /work budget at 1\.\d+ s.*\(n2 9\d %.*"workBudget":0\.1.*--world real/,
    );
  });

  it('grows with the test, and does not change one that stays within it', async () => {
    const long = { time: 60, rate: 10 };
    const [tight, ample] = [await run('quiet', 0.002, long), await run('quiet', 100, long)];
    assert.deepEqual(tight.verdict, { kind: 'passed' });
    assert.equal(tight.traceHash, ample.traceHash);
  });

  it('is not spent by a costly start, nor by restarts that cost as much', async () => {
    const schedule = [500, 1000, 1500].map((at) => ({ ...kill(100), at }));
    assert.deepEqual((await run('slow-start', 0.005, { schedule })).verdict, { kind: 'passed' });
  });

  // These come last, because a run that throws ends the warm worker.
  it('covers the start of the cluster, which an interruption also ends', async () => {
    await assert.rejects(
      run('expensive-start', 0.002),
      (error) => error instanceof Undecided && /while the cluster was starting/.test(error.message),
    );
    const spec = await specOf('expensive-start', 1000);
    await assert.rejects(runInMemory(spec, { signal: AbortSignal.abort() }), Interrupted);
  });

  it('leaves the logs of a cluster that has not started', async () => {
    using store = mkdtempDisposableSync(join(tmpdir(), 'dissent-start-'));
    const spec = await specOf('expensive-start', 0.002);
    await assert.rejects(runTest(spec, { store: store.path }), Undecided);
    const [log] = globSync(join(store.path, '**/nodes/n1/log'));
    assert.match(readFileSync(log, 'utf8'), /loading plugins/);
  });

  it('is recorded in the test if the environment sets it', async () => {
    try {
      process.env['DISSENT_SIM_WORK_BUDGET'] = '7';
      assert.equal((await specOf('quiet', 1)).sim?.workBudget, 7);
      process.env['DISSENT_SIM_WORK_BUDGET'] = 'lots';
      await assert.rejects(specOf('quiet', 1), BadInput);
    } finally {
      delete process.env['DISSENT_SIM_WORK_BUDGET'];
    }
  });
});

describe('the storm detector', () => {
  /** A cluster serves for 2 s at `usual` messages/s, and then serves nothing at 10 000. */
  function findsStorm(
    usual: number,
    seconds: number,
    state = (_s: number): Partial<Reading> => ({}),
  ): boolean {
    const at = (s: number): Reading => ({
      nowNs: s * 1e9,
      messages: usual * Math.min(s, 2) + 10_000 * Math.max(0, s - 2),
      steps: new Map(),
      invoked: 20,
      succeeded: Math.floor(10 * Math.min(s, 2)),
      isHealthy: true,
      isWaiting: true,
      ...state(s),
    });
    const detector = new StormDetector({ nodes: 3, electionTimeoutMs: 1000, factor: 1 }, at(0));
    const times = Array.from({ length: 10 * (2 + seconds) }, (_, i) => i / 10);
    return times.some((s) => detector.observe(at(s)) !== undefined);
  }

  it('needs unusual traffic that outlasts elections and catching up, while clients wait', () => {
    assert.equal(findsStorm(100, 20), true);
    assert.equal(findsStorm(100, 5), false);
    assert.equal(findsStorm(5000, 20), false);
    assert.equal(
      findsStorm(100, 20, () => ({ invoked: 50_000 })),
      false,
    );
    assert.equal(
      findsStorm(100, 20, () => ({ isHealthy: false })),
      false,
    );
    assert.equal(
      findsStorm(100, 20, () => ({ isWaiting: false })),
      false,
    );
  });

  it('finds a loop of few, costly messages, but blames neither local work nor a cheap outage', () => {
    const loop = (messages: number, steps: number) => (s: number) => ({
      messages: 100 * s + messages * Math.max(0, s - 2),
      steps: new Map([['n1', 3000 * s + steps * Math.max(0, s - 2)]]),
    });
    assert.equal(findsStorm(100, 35, loop(500, 50_000)), true);
    assert.equal(findsStorm(100, 25, loop(500, 50_000)), false);
    assert.equal(findsStorm(100, 200, loop(0, 50_000)), false);
    assert.equal(findsStorm(100, 200, loop(500, 3000)), false);
    const serving = (s: number) => ({ ...loop(500, 50_000)(s), succeeded: Math.floor(s) });
    assert.equal(findsStorm(100, 200, serving), false);
  });

  it('finds such a loop in a cluster that has served only under faults', () => {
    const loop = (steps: number) => (s: number) => ({
      isHealthy: s > 2,
      messages: 100 * s + 500 * Math.max(0, s - 2),
      steps: new Map([['n1', 3000 * s + steps * Math.max(0, s - 2)]]),
    });
    assert.equal(findsStorm(100, 35, loop(50_000)), true);
    assert.equal(findsStorm(100, 200, loop(3000)), false);
  });

  it('finds a flood that begins with the first request, although responses trickle out', () => {
    const flood = (perSecond: number) => (s: number) => ({
      messages: 200_000 * s,
      succeeded: Math.floor(perSecond * s),
    });
    assert.equal(findsStorm(0, 5, flood(2)), true);
    assert.equal(findsStorm(0, 5, flood(100)), false);
  });
});

describe('an outage in a slow test', () => {
  function outageAfter(ms: number, now: Partial<Reading>) {
    const counts = { messages: 0, steps: new Map(), invoked: 9, succeeded: 0 };
    const start = { ...counts, nowNs: 0, isHealthy: true, isWaiting: true };
    const detector = new StormDetector({ nodes: 3, electionTimeoutMs: 200, factor: 1 }, start);
    return detector.outageAt({ ...start, nowNs: ms * 1e6, ...now });
  }

  it('is an election storm only with far more candidacies than timeouts', () => {
    assert.equal(outageAfter(900, { candidacies: 270 })?.isElectionStorm, true);
    assert.equal(outageAfter(20_000, { candidacies: 300 })?.isElectionStorm, false);
  });

  it('is no failover, and ends with a fault or a success', () => {
    assert.equal(outageAfter(600, { candidacies: 9 }), undefined);
    assert.equal(outageAfter(9000, { candidacies: 900, isHealthy: false }), undefined);
    assert.equal(outageAfter(9000, { candidacies: 900, succeeded: 1 }), undefined);
  });
});

describe('a slow simulated test', () => {
  for (const [isOverloaded, advice] of [
    [false, '--world real'],
    [true, 'machine is overloaded'],
  ] as const) {
    it(`is shown with its busiest processes and "${advice}"`, async () => {
      const lines: string[] = [];
      const { promise, resolve } = Promise.withResolvers<void>();
      using _ = printSlowTests(
        (line) => lines.push(line) === 2 && resolve(),
        () => isOverloaded,
      );
      announceSlowTest({
        seed: 4,
        realMs: 10_000,
        virtualMs: 2000,
        workloadMs: 5000,
        busiest: 'n1 90 %',
      });
      await promise;
      assert.equal(lines[0], 'seed 4 is still simulating after 10 s: at 2 s of 5 s · CPU: n1 90 %');
      assert.match(lines[1] ?? '', new RegExp(advice));
    });
  }

  for (const [purpose, subject] of [
    ['trial', 'the preparation'],
    ['inference', 'the preparation'],
    ['repetition', 'seed 1'],
  ] as const) {
    it(`is called "${subject}" in its ${purpose}`, async () => {
      const { promise, resolve } = Promise.withResolvers<string>();
      using _ = printSlowTests(resolve);
      announceSlowTest({ seed: 1, purpose, realMs: 1e4, virtualMs: 0, workloadMs: 1, messages: 2 });
      assert.match(await promise, new RegExp(`^${subject} is still simulating after 10 s`));
    });
  }

  it('shows the messages of the step loop', async () => {
    const { promise, resolve } = Promise.withResolvers<string>();
    using _ = printSlowTests(resolve);
    announceSlowTest({ seed: 4, realMs: 10_000, virtualMs: 2000, workloadMs: 5000, messages: 900 });
    assert.match(await promise, /at 2 s of 5 s · 900 messages$/);
  });

  it('keeps one clock for the search and the short runs of a test', async () => {
    const { promise, resolve } = Promise.withResolvers<string>();
    using _ = printSlowTests(resolve);
    let nowMs = 0;
    const now = mock.method(performance, 'now', () => nowMs);
    mock.timers.enable({ apis: ['setInterval'] });
    try {
      using _test = watchTest();
      for (const seed of [1, 2]) {
        const searching = { seed, workloadMs: 0, phase: 'search', activity: 'n1 is busy' };
        using _run = watchTest((realMs) => ({ ...searching, realMs }));
        nowMs += 6000;
        mock.timers.tick(6000);
      }
    } finally {
      mock.timers.reset();
      now.mock.restore();
    }
    assert.equal(await promise, 'seed 2 is still searching after 12 s · n1 is busy');
  });

  it('names the most frequent input of a stepped node, or those without a response', () => {
    let nowMs = 0;
    const counts = new InputCounts(() => nowMs);
    const [tick, wake] = [
      { node: 'n1', type: 'tick' },
      { node: 'n2', type: 'wake' },
    ];
    counts.sent([[tick, wake], [wake]]);
    assert.equal(counts.describe(), 'n2 has handled 2 timers, of 3 inputs in all');
    nowMs = 8000;
    assert.equal(counts.describe(), 'no response for 8 s to a tick of n1, a timer of n2');
    counts.responded();
    assert.match(counts.describe(), /^n2 has handled/);
  });

  it('shows the virtual time and the latest log line of a start, as text', async () => {
    const logOf = (text: string, timeNs: number) => {
      const log = new SimLog(() => ({ timeNs, text: '' }));
      log.append(text, timeNs);
      return log;
    };
    const logs = new Map([
      ['n1', logOf('booting\n', 1)],
      ['n2', logOf('booting\nloading \x1b[2Jplugins\n\n', 2)],
    ]);
    const start = startProgress({ timeline: { nowNs: () => 3e9 }, logs });
    const { promise, resolve } = Promise.withResolvers<string>();
    using _ = printSlowTests(resolve);
    announceSlowTest({ seed: 4, realMs: 10_000, start, workloadMs: 5000, busiest: 'n2 90 %' });
    assert.match(
      await promise,
      /starting the cluster, at 3 s · CPU: n2 90 % · n2: loading plugins$/,
    );
  });
});
