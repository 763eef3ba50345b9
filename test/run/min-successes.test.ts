import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { BadInput, buildSpec, checkFile, runTest } from 'dissent';
import { hunt, judge } from 'dissent/sim';
import { huntNotes } from '#reports/hunt/console';
import { originOf, reproOf } from '#src/batch/hunt/repro/repro';
import { useWarmWorker } from '#test/support/warm-worker';

describe('a minimum of successful operations', () => {
  useWarmWorker();
  const store = mkdtempSync(`${tmpdir()}/dissent-successes-`);
  after(() => rmSync(store, { recursive: true }));
  const small = { system: 'raft', workload: 'register', nodes: 3, time: 2, rate: 50 };
  const specOf = (minSuccesses: number) => buildSpec({ ...small, world: 'sim', minSuccesses }, 1);

  it('decides a test and its history, without counting the final reads', async () => {
    const { results, folder } = await runTest(specOf(1000), { store });
    assert.equal(results.exitCode, 2);
    const count = Number(/^(\d+) operations .* requires 1000$/.exec(results.reasons[0])?.[1]);
    assert.ok(count < results.counts.ok);
    const check = { file: folder, model: 'cas-register', timeLimitMs: 60_000 };
    for (const [minSuccesses, kind, valid] of [
      [count, 'passed', true],
      [count + 1, 'idle', 'unknown'],
    ] as const) {
      assert.equal((await judge(specOf(minSuccesses))).verdict.kind, kind);
      assert.equal((await checkFile({ ...check, minSuccesses })).valid, valid);
    }
    assert.throws(() => specOf(0.5), BadInput);
    await assert.rejects(checkFile({ ...check, minSuccesses: 0 }), BadInput);
  });

  it('makes a hunt inconclusive if no test has it', async () => {
    const result = await hunt({ ...small, minSuccesses: 1000, runs: 3, workers: 1, out: store });
    assert.equal(result.valid, 'unknown');
    assert.match(
      huntNotes(result).join(),
      /requires 1000.*3 tests were idle: too few operations succeeded/,
    );
  });

  it('hides no failure, and is not part of its repro', async () => {
    const spec = { ...specOf(1000), check: 'cat >/dev/null; exit 1' };
    const run = { spec, outcome: await judge(spec) };
    assert.equal(run.outcome.verdict.kind, 'failed');
    assert.equal(reproOf(run, originOf(run)).spec.minSuccesses, undefined);
  });
});
