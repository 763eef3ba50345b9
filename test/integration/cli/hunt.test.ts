/** `hunt`, `merge` and `replay` end to end: output, files and exit codes. */

import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type HuntResult, huntResultSchema } from '#src/batch/formats/hunt-result';
import { replayRepro } from '#src/batch/hunt/repro/replay';
import { readRepro } from '#src/batch/hunt/repro/repro';
import { readTest } from '#src/run/folder/folder';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';
import { dissentInProcess } from '#test/support/command';
import { until } from '../../safety/support/counting-cluster.ts';
import { type Refusal, refuses } from '../../safety/support/refused.ts';
import { dissent, temporaryStore } from '../../safety/support.ts';
import { staleReads } from './stale-reads.ts';

const short = ['--nodes', '3', '--rate', '50', '--workers', '1'];

describe('dissent hunt', () => {
  const store = temporaryStore();
  after(() => store.remove());
  const at = (name: string): string => join(store.path, name);

  const hunted = async (...args: string[]): Promise<{ code: number; result: HuntResult }> => {
    const { exitCode, stdout, stderr } = await dissentInProcess(
      ['hunt', 'raft', '--json', ...args],
      { msPerRun: 100 },
    );
    assert.ok(typeof stdout === 'string' && stdout !== '', String(stderr));
    return { code: exitCode ?? -1, result: huntResultSchema.parse(JSON.parse(stdout)) };
  };

  it('passes a correct system, reports coverage, and exits with 0', async () => {
    const args = ['hunt', 'raft', '--runs', '6', ...short, '--time', '3', '--workers', '2'];
    const { exitCode, stdout } = await dissentInProcess([...args, '--json', '--out', at('none')], {
      hasOwnWorkers: true,
    });
    assert.equal(exitCode, 0);
    const result = huntResultSchema.parse(JSON.parse(stdout));
    assert.equal(result.valid, true);
    assert.equal(result.runs, 6);
    assert.deepEqual(result.failures, []);
    assert.ok((result.coverage['leader-elected'] ?? 0) > 0);
    assert.ok(result.virtualSeconds > 6);
    assert.ok(!readdirSync(at('none')).some((name) => name.endsWith('.repro.json')));
  });

  it('resumes after a kill, with the same result', async () => {
    const args = ['--runs', '24', ...short, '--time', '2', '--out'];
    const { result: whole } = await hunted(...args, at('whole'));
    const killed = dissent(['hunt', 'raft', ...args, at('killed')]);
    const results = at('killed/latest/results.jsonl');
    const lines = (): number => readFileSync(results, 'utf8').split('\n').length - 1;
    await until('two jobs', async () => existsSync(results) && lines() >= 3);
    killed.kill('SIGKILL');
    await killed;
    assert.ok(lines() < 7, 'it was not done yet');
    const half = await dissentInProcess(['merge', at('killed/latest')]);
    assert.equal(half.exitCode, 2, String(half.stderr));
    const resumed = await dissentInProcess(['resume', at('killed/latest'), '--json']);
    assert.equal(resumed.exitCode, 0, String(resumed.stderr));
    const result = huntResultSchema.parse(JSON.parse(String(resumed.stdout)));
    assert.deepEqual([result.runs, result.coverage], [whole.runs, whole.coverage]);
    const merged = await dissentInProcess(['merge', at('killed/latest')]);
    assert.equal(merged.exitCode, 0, String(merged.stderr));
  });

  it('finds and shrinks a bug, exits with 1, and replays it deterministically', async () => {
    const args = ['--runs', '400', '--shrink-budget', '2', ...short, '--out', at('some')];
    const { code, result } = await hunted(...args, '--workload', 'register', ...staleReads);
    assert.equal(code, 1);
    const [failure] = result.failures;
    assert.ok(failure);
    const repro = readRepro(failure.repro);
    assert.ok(repro.spec.schedule.length <= repro.origin.faults);
    assert.equal(repro.spec.schedule.length, failure.faults);
    // The budget holds 20 runs, of which the first and the last few are not candidates.
    assert.ok(repro.origin.tried >= 14 && repro.origin.tried < 20, `${repro.origin.tried} runs`);
    const again = await dissentInProcess([
      'replay',
      failure.repro,
      '--json',
      '--out',
      at('replayed'),
    ]);
    assert.equal(again.exitCode, 1, String(again.stderr));
    assert.match(
      String(again.stderr),
      new RegExp(`Same outcome, same events \\(trace hash ${repro.traceHash}\\)`),
    );
    const other = { ...repro, traceHash: '0' };
    writeFileSync(at('other.json'), JSON.stringify(other));
    const told = await dissentInProcess(['replay', at('other.json'), '--out', at('replayed')]);
    assert.match(String(told.stdout), /Same outcome, different events/);
  });

  it('announces a saved repro before shrinking, keeps it on Ctrl-C, and mutes its signatures', async () => {
    const args = ['--workload', 'register', ...short, '--out', at('known'), ...staleReads];
    const stop = new AbortController();
    const { exitCode, stdout: printed } = await dissentInProcess(
      ['hunt', 'raft', '--runs', '400', '--nemesis', 'partition', ...args],
      {
        signal: stop.signal,
        onOutput: (all) => all.includes('saved: ') && stop.abort(),
      },
    );
    assert.equal(exitCode, 130);
    const repro = readRepro(/saved: (.*)/.exec(printed)[1]);
    assert.equal((await replayRepro(repro)).kind, 'same');
    const others = /^other symptoms: (.*)/m.exec(printed)?.[1].split(/ \(\d+ tests?\)(?:, )?/);
    writeFileSync(at('known.txt'), [/signature: .*/.exec(printed), ...(others ?? [])].join('\n'));
    const seed = ['--seed', String(repro.origin.seed), '--runs', '1', '--nemesis', 'partition'];
    const { code, result } = await hunted(...args, ...seed, '--known', at('known.txt'));
    // The violation ends the only test, so the hunt neither fails nor has evidence for a pass.
    assert.deepEqual([code, result.seeds[0].verdict, result.failures], [2, 'known', []]);
  });

  it('replays a recorded run with the same surviving quorum', async () => {
    const spec = buildSpec({ system: 'raft', nodes: 5, clients: 5, time: 3, world: 'sim' }, 7);
    const whole = await runTest(spec, { store: at('whole') });
    const some = await runTest(spec, { store: at('whole'), core: 'some' });
    assert.notEqual(some.results.traceHash, whole.results.traceHash, 'a seed that stops nodes');
    assert.equal(readTest(whole.folder).circumstances.core, undefined);
    for (const { folder } of [whole, some]) {
      const again = await dissentInProcess(['replay', folder, '--out', at('again')]);
      assert.match(String(again.stdout), /^Identical execution: trace hash/m);
    }
  });

  it('splits the seeds among shards, and merges their results @nightly', async () => {
    const six = ['--runs', '6', ...short];
    for (const shard of ['1/2', '2/2']) {
      const { result } = await hunted(...six, '--shard', shard, '--out', at('shared'));
      writeFileSync(at(`shard-${shard[0]}.json`), JSON.stringify(result));
    }
    const whole = await hunted(...six, '--out', at('shards'));
    const files = [at('shard-1.json'), at('shard-2.json')];
    const merged = await dissentInProcess([
      'merge',
      ...files,
      '--json',
      '--out',
      at('merged.json'),
    ]);
    assert.equal(merged.exitCode, 0, String(merged.stderr));
    const result = huntResultSchema.parse(JSON.parse(String(merged.stdout)));
    assert.equal(result.runs, 6);
    const shared = await dissentInProcess(['merge', at('shared'), '--json']);
    assert.deepEqual(huntResultSchema.parse(JSON.parse(String(shared.stdout))), result);
    assert.deepEqual(result.coverage, whole.result.coverage);
    assert.ok(Math.abs(result.virtualSeconds - whole.result.virtualSeconds) < 1e-6);
    const half = await dissentInProcess(['merge', at('shard-1.json')]);
    assert.equal(half.exitCode, 2);
    assert.match(String(half.stdout), /1 of 2 shards are missing/);
    const twice = await dissentInProcess(['merge', at('shard-1.json'), at('shard-1.json')]);
    assert.equal(twice.exitCode, 254);
  });

  const refused: readonly Refusal[] = [
    ['a shard beyond the last', ['hunt', 'raft', '--shard', '3/2'], /3\/2.*1\/n/s],
    ['no runs', ['hunt', 'raft', '--runs', '0'], /--runs 0.*an integer of at least 1/],
    ['no time', ['hunt', 'raft', '--time-budget', '0'], /--time-budget 0/],
    ['a fractional seed', ['hunt', 'raft', '--seed', '1.5'], /--seed 1\.5/],
    ['an unknown system', ['hunt', 'zab', '--runs', '1'], /zab.*raft/s],
    ['an unknown workload', ['hunt', 'raft', '--runs', '1', '--workload', 'nope'], /nope/],
    ['an unknown fault', ['hunt', 'raft', '--runs', '1', '--nemesis', 'meteor'], /meteor/],
    ['an unknown world', ['hunt', 'raft', '--world', 'mars'], /mars.*sim, real/],
    [
      'several real clusters on one Toxiproxy',
      ['hunt', 'raft', '--world', 'real', '--workers', '2', '--toxiproxy', 'http://127.0.0.1:1'],
      /--workers 2: the tests would share one Toxiproxy/,
    ],
    [
      'repeated runs of a deterministic simulation',
      ['hunt', 'raft', '--runs-per-candidate', '3'],
      /--runs-per-candidate 3 is for --world real/,
    ],
    ['a missing repro file', ['replay', 'nowhere.repro.json'], /nowhere/],
    ['a folder without repros', ['replay', 'bin'], /has no repros/],
    ['a file that no hunt wrote', ['merge', 'package.json'], /package\.json/],
    ['nothing to merge', ['merge'], /files/],
  ];
  refuses(refused, store.path);
});
