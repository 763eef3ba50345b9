/** Reports select events by their `change`, so every simulator has to record it. */

import assert from 'node:assert/strict';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { useWarmWorker } from '#test/support/warm-worker';
import { writeProject } from '../../../bench/catalogue/all.ts';
import { useProjects } from './support.ts';

describe('the changes in the event log', () => {
  useWarmWorker();
  const project = useProjects();
  const ofProcess = ['start', 'pause', 'resume', 'kill', 'power-loss'];

  async function changesOf({ cwd, dissent, schedule }, subject: string) {
    const faults = ['pause', 'kill', 'power-loss'].map((kind) => ({ kind }));
    schedule(...faults.map((fault, i) => ({ at: 300 + 500 * i, for: 200, target: 'n1', fault })));
    await dissent(`test ${subject} --seed 1 --time 2 --rate 20 --schedule s.json`);
    const lines = readFileSync(join(cwd, 'store/latest/events.jsonl'), 'utf8').trim().split('\n');
    const changes = lines.flatMap((line) => JSON.parse(line).change ?? []);
    const kinds = new Set(changes.map(({ kind }) => kind));
    assert.ok(kinds.has('discard') || kinds.has('nothing-discarded'), [...kinds].join());
    return { changes, lacks: (expected) => expected.filter((kind) => !kinds.has(kind)) };
  }

  it('follow the process and the files of a server', async () => {
    const own = project();
    cpSync('test/fixtures/replica', own.cwd, { recursive: true });
    const { changes, lacks } = await changesOf(own, 'journal.yaml');
    assert.deepEqual(lacks([...ofProcess, 'write', 'sync']), []);
    assert.ok(changes.some(({ path, bytes }) => path === 'journal' && bytes > 0));
  });

  it('follow the process and the log of a stepped node', async () => {
    const own = project();
    writeProject('deposed-reads', own.cwd, 'twin');
    const { lacks } = await changesOf(own, '--nodes 3 --sim-options {"stepLoop":{}}');
    assert.deepEqual(lacks([...ofProcess, 'wal-write', 'wal-sync']), []);
  });
});
