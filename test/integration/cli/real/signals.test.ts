/**
 * On SIGTERM and SIGHUP, every long-running command stops with all its children and keeps its
 * partial results.
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { eventually } from '#packages/process-clock/proc';
import { dissentInProcess } from '#test/support/command';
import { sideBySide } from '#test/support/side-by-side';
import { descendantsOf, isStillThere, type Seen } from '../../../safety/support/processes.ts';
import { dissent, latest, temporaryStore } from '../../../safety/support.ts';

describe('a termination signal', () => {
  const store = temporaryStore();
  after(() => store.remove());

  const short = ['--nodes', '3', '--clients', '3', '--rate', '20'];
  const commands: Readonly<Record<string, { args: string[]; processes: number }>> = {
    test: { args: ['test', 'raft', '--time', '100', ...short], processes: 4 },
    'simulated test': {
      args: ['test', 'raft', '--world', 'sim', '--time', '100000', ...short],
      processes: 0,
    },
    compare: { args: ['compare', 'raft', 'paxos', '--time', '100', ...short], processes: 4 },
    hunt: {
      args: ['hunt', 'raft', '--time-budget', '100', '--workers', '1', ...short],
      processes: 0,
    },
    'hunt on real processes': {
      args: ['hunt', 'raft', '--world', 'real', '--time-budget', '100', ...short],
      processes: 4,
    },
    chaos: {
      args: ['chaos', 'raft', '--world', 'real', '--groups', 'cuts', '--minutes', '5'],
      processes: 4,
    },
  };

  const it = sideBySide();
  for (const [name, { args, processes }] of Object.entries(commands)) {
    const signal = name === 'compare' ? 'SIGHUP' : 'SIGTERM';
    it(`stops ${name} and all its children (${signal})`, async () => {
      const out = join(store.path, name.replaceAll(' ', '-'));
      const run = dissent([...args, '--out', out], { all: true });
      const pid = run.pid ?? 0;
      const hasBegun = (): boolean =>
        existsSync(latest(out)) && descendantsOf(pid).length >= processes;
      assert.ok(await eventually(hasBegun, 100_000), 'it has begun');
      const seen: readonly Seen[] = descendantsOf(pid);
      process.kill(pid, signal);
      const { exitCode, all } = await run;
      assert.equal(exitCode, 130, String(all));
      const left = (): readonly Seen[] => seen.filter(isStillThere);
      await eventually(() => left().length === 0, 10_000);
      assert.deepEqual(left(), []);
    });
  }

  /** Gives the command a FIFO as input, and signals it while it blocks on the read. */
  async function stopWhileReading(file: string, args: readonly string[]): Promise<void> {
    execFileSync('mkfifo', [file]);
    const run = dissent(args, { all: true });
    // Blocks until the command opens the FIFO.
    const writer = await open(file, 'w');
    const seen = descendantsOf(run.pid ?? 0);
    run.kill('SIGTERM');
    const { signal, all } = await run;
    await writer.close();
    assert.deepEqual([signal, all], ['SIGTERM', '']);
    assert.deepEqual(seen.filter(isStillThere), []);
  }

  it('stops check', async () => {
    const file = join(store.path, 'history.jsonl');
    await stopWhileReading(file, ['check', file, '--model', 'register']);
  });

  const recorded = join(store.path, 'recorded');
  before(async () => {
    const test = ['test', 'raft', '--world', 'sim', '--time', '2', '--seed', '1', ...short];
    assert.equal((await dissentInProcess([...test, '--out', recorded])).exitCode, 0);
  });

  it('stops replay and analyze, and leaves stored results unchanged', async () => {
    const folder = realpathSync(latest(recorded));
    const results = join(folder, 'results.json');
    const before = readFileSync(results, 'utf8');
    rmSync(join(folder, 'history.jsonl'));
    await stopWhileReading(join(folder, 'history.jsonl'), ['analyze', folder]);
    assert.equal(readFileSync(results, 'utf8'), before);

    const spec = readFileSync(join(folder, 'test.json'), 'utf8');
    writeFileSync(join(folder, 'test.json'), spec.replace(/"time": 2\b/, '"time": 100000'));
    const again = join(store.path, 'again');
    const run = dissent(['replay', folder, '--out', again], { all: true });
    assert.ok(await eventually(() => existsSync(latest(again)), 60_000), 'it has begun');
    run.kill('SIGTERM');
    const { exitCode, all } = await run;
    assert.equal(exitCode, 130, String(all));
  });
});
