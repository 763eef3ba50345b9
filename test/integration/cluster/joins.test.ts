import assert from 'node:assert/strict';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildSpec, loadSystemFile, runTest } from '#src/index';
import { readRecorded } from '#src/run/folder/recorded';

async function addNode(world, systemOptions) {
  await using store = await mkdtempDisposable(join(tmpdir(), 'dissent-joins-'));
  const system = await loadSystemFile(join(import.meta.dirname, 'joining-store.mjs'));
  const fault = { kind: 'membership', change: 'add' };
  const schedule = [{ at: 200, for: 100, fault, target: 'n1' }];
  const load = { nodes: 1, rate: 30, time: 3, workloadOptions: { cas: false } };
  const spec = buildSpec({ system, systemOptions, world, schedule, ...load }, 1);
  const { folder, results } = await runTest(spec, { store: store.path });
  const { history } = await readRecorded(folder);
  return { ...results, exits: [...history].map(({ f }) => f).filter((f) => f.startsWith('node-')) };
}

describe('a new node that exits while it joins', function () {
  this.timeout(120_000);

  for (const world of ['real', 'sim']) {
    it(`is started again until it has joined: ${world}`, async () => {
      const { valid, reasons, faults, exits } = await addNode(world, {});
      assert.equal(valid, true, reasons.join('; '));
      assert.equal(faults[0].outcome.kind, 'installed');
      assert.deepEqual(exits, ['node-stopped', 'node-stopped']);
    });
  }

  it('makes the run inconclusive if it never joins', async () => {
    const { valid, faults } = await addNode('sim', { exits: 1000 });
    assert.equal(valid, 'unknown');
    assert.match(JSON.stringify(faults), /did not confirm/);
  });

  it('fails the run with the exit code of a panic, or a failed assertion', async () => {
    for (const options of [{ code: 101, line: 'no peer' }, { line: 'AssertionError' }]) {
      assert.equal((await addNode('sim', options)).valid, false, options.line);
    }
  });
});
