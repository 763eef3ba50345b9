import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { needGo } from '../sim-go/support.ts';
import { useProjects } from './support.ts';

describe('the labs of courses', () => {
  const project = useProjects();
  before(function () {
    needGo(this);
  });

  it('connect TinyKV without an edit, recover its snapshots, and seed its own source', async () => {
    const { cwd, dissent, schedule } = project();
    cpSync('test/fixtures/tinykv', cwd, { recursive: true });
    assert.match(await dissent('init'), /TinyKV/);
    schedule({ at: 1000, for: 10, target: 'all', fault: { kind: 'power-loss' } });
    const test = 'test --seed 1 --nodes 1 --time 2 --rate 20 --sim-options {"stepLoop":{}}';
    assert.match(
      await dissent(
        `${test} --workload counter --schedule s.json --system-options {"snapshotEvery":3}`,
      ),
      /power-loss +tested/,
    );
    const start = { type: 'start', node: 'n1', now: 0, version: 1, nodes: ['n1'], records: [] };
    const effectsOf = (seed: number): string =>
      String(
        execFileSync(join(cwd, 'dissent-node/node'), {
          input: `${JSON.stringify([{ ...start, options: { snapshotEvery: 0 }, seed }])}\n`,
        }),
      );
    assert.equal(effectsOf(1), effectsOf(1));
    assert.notEqual(effectsOf(1), effectsOf(2));
  });
});
