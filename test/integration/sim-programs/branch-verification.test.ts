/** What a hunt does if a branch is not the execution that its test has from the start. */

import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { runAttempts } from '#src/batch/hunt/run-attempts';
import { recordSimulated, runSimulated } from '#src/batch/hunt/run-simulated';
import { saveSimulated } from '#src/batch/hunt/save-simulated';
import { candidatesOf, runCandidate } from '#src/batch/hunt/shrink/shrink-simulated';
import { Workers } from '#src/batch/worker/workers';
import { buildSpec, loadSystemFile } from '#src/index';
import { SimWorker } from '#src/run/programs/worker';
import { readRepro } from '#src/sim-api';
import { useWarmWorker } from '#test/support/warm-worker';
import { temporaryFolder } from '../../safety/support/counting-cluster.ts';

const subject = { system: 'compacting', workload: 'register' };

function testOf(bug) {
  const on = { before: 'rename snapshot' };
  const schedule = [{ at: 1000, on, for: 10, fault: { kind: 'kill' }, target: 'trigger' }];
  const load = { rate: 30, time: 2, workloadOptions: { operationsPerKey: 3, readShare: 0 } };
  return buildSpec(
    { ...subject, ...load, systemOptions: { bug }, nodes: 1, clients: 2, schedule, world: 'sim' },
    1,
  );
}

/** Falsifies the next run. Returns the jobs from then on. */
function divergeOnce(change) {
  const run = Reflect.get(SimWorker.prototype, 'run');
  const jobs = [];
  mock.method(SimWorker.prototype, 'run', async function (job, observers) {
    const isFirst = jobs.push(job) === 1;
    return { ...(await run.call(this, job, observers)), ...(isFirst && change) };
  });
  return jobs;
}

describe('runs that take a shortcut', () => {
  useWarmWorker();
  before(() => loadSystemFile(`${import.meta.dirname}/fixtures/compacting.yaml`));
  afterEach(() => mock.reset());

  const branch = { traceHash: 'other', branchedAtNs: 1 };
  const sampledSeed = 50;

  it('a sampled branch with another hash is replaced, and turns checkpoints off', async () => {
    const jobs = divergeOnce({ ...branch, endNs: 1 });
    const stderr = mock.method(process.stderr, 'write', () => true);
    const tests = [sampledSeed, 1].map((seed) => ({ seed, spec: testOf('none') }));
    const [sampled, next] = await runAttempts(subject, tests, {});
    assert.equal(sampled.virtualSeconds, next.virtualSeconds);
    assert.deepEqual([jobs[0].usesCheckpoints, jobs.at(-1).usesCheckpoints], [true, false]);
    assert.match(stderr.mock.calls.at(-1).arguments[0], /seed 50 .* without checkpoints/);
  });

  it('another hash without a branch is nondeterminism', async () => {
    divergeOnce({ traceHash: 'other' });
    const tests = [{ seed: sampledSeed, spec: testOf('none') }];
    await assert.rejects(runAttempts({ ...subject, isNative: true }, tests, {}), /differ/);
  });

  it('an unshrunk repro has the hash of its run from the start', async () => {
    await using out = await temporaryFolder();
    await using workers = new Workers(1);
    const spec = testOf('window');
    divergeOnce(branch);
    mock.method(process.stderr, 'write', () => true);
    const [attempt] = await runAttempts(subject, [{ seed: 1, spec }], {});
    const limits = { out: out.path, shrinkBudgetMs: 0, knownFailures: [] };
    const saved = saveSimulated(attempt, attempt.unshrunk.failure, workers, limits);
    await saved.verify();
    const { repro } = await saved.finish();
    assert.equal(readRepro(repro).traceHash, (await runSimulated(spec)).traceHash);
  });

  it('a failure that only a branch shows is not recorded', () =>
    assert.rejects(recordSimulated(testOf('none'), 'other'), /One failed, and the other did not/));

  it('the candidates of a crash during the workload skip their final phase', async () => {
    const spec = testOf('none');
    const whole = await runSimulated(spec);
    const crashed = { ...whole, history: [] };
    const candidates = candidatesOf(
      spec.system,
      crashed,
      'crash',
      (options) => (test) => runCandidate(test, options),
    );
    const { verdict, history, endNs } = await candidates.run(spec);
    assert.equal(verdict.kind, 'passed');
    assert.ok(endNs >= 2e9 && history.length < whole.history.length);
  });
});
