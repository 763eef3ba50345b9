/** `hunt` and `replay` on real clusters. */

import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { huntResultSchema } from '#src/batch/formats/hunt-result';
import { readRepro } from '#src/batch/hunt/repro/repro';
import { dissentInProcess } from '#test/support/command';
import { until } from '../../../safety/support/counting-cluster.ts';
import { dissent, processesWith, temporaryStore } from '../../../safety/support.ts';
import { staleReads } from '../stale-reads.ts';

describe('a hunt on real processes', () => {
  const store = temporaryStore();
  after(() => store.remove());

  it('finds and shrinks a known bug, and reports its reproduction rate', async () => {
    const out = join(store.path, 'found');
    const args = ['hunt', 'raft', '--world', 'real', '--runs', '8', '--out', out, '--json'];
    const only = ['--workload', 'register', '--nemesis', 'partition', '--nodes', '3'];
    // The budget holds two candidates and the final run.
    const little = ['--runs-per-candidate', '1', '--shrink-budget', '350', '--workers', '1'];
    const hunt = await dissentInProcess([...args, ...only, ...little, ...staleReads], {
      msPerRun: 100_000,
    });
    assert.equal(hunt.exitCode, 1, String(hunt.stderr));
    const result = huntResultSchema.parse(JSON.parse(String(hunt.stdout)));
    assert.equal(result.world, 'real');
    assert.ok((result.coverage['fault partition'] ?? 0) > 0);
    const [failure] = result.failures;
    assert.ok(failure);
    const repro = readRepro(failure.repro);
    assert.equal(repro.spec.world, 'real');
    assert.equal(repro.again?.runs, 1);
    // Final operations are not compared: they are retried until they succeed, so their number
    // varies.
    assert.ok((repro.spec.operations?.length ?? 0) <= repro.origin.operations);
    assert.ok(repro.spec.schedule.length <= repro.origin.faults);
    assert.ok(repro.origin.tried >= 1);
    // Only the last failing run is kept.
    assert.equal(readdirSync(join(out, 'runs', 'hunt-raft')).length, 1);
    const replay = await dissentInProcess([
      'replay',
      failure.repro,
      '--attempts',
      '1',
      '--out',
      join(store.path, 'again'),
    ]);
    assert.match(String(replay.stdout), /[01] of 1 attempts on real processes failed in the same/);
    assert.deepEqual(processesWith(store.path), []);
  });

  it('stops parallel clusters on Ctrl-C with partial results, and leaks no process', async () => {
    const out = join(store.path, 'ended');
    const hunt = dissent([
      'hunt',
      'raft',
      '--world',
      'real',
      '--runs',
      '50',
      '--nodes',
      '3',
      '--workers',
      '2',
      '--out',
      out,
    ]);
    await until('nodes', async () => processesWith(out).length >= 7);
    await sleep(1500);
    hunt.kill('SIGINT');
    const { exitCode, stdout, stderr } = await hunt;
    assert.equal(exitCode, 130, String(stderr));
    assert.match(String(stdout), /^\d+ tests? in .*: no failure/m);
    assert.match(String(stdout), /hunt was interrupted, so these results are partial/);
    assert.deepEqual(processesWith(out), []);
  });
});
