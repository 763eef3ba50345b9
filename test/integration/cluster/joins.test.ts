import assert from 'node:assert/strict';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildSpec, loadSystemFile, runTest } from '#src/index';
import { readRecorded } from '#src/run/folder/recorded';
import { useWarmWorker } from '#test/support/warm-worker';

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

describe('a new node that exits while it joins', () => {
  useWarmWorker();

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

  it("is started again after an error that Rust's main returns", async () => {
    assert.equal((await addNode('sim', { line: 'Error: ConnectionRefused' })).valid, true);
  });

  const crashes = {
    'the exit code of a panic': { code: 101, line: 'no peer' },
    'a failed assertion': { line: 'AssertionError' },
    'a failed assertion in its fatal line': { line: 'FATAL assertion failed: term > 0' },
    'an exception in Node': { throws: true, line: 'no entry 3' },
    'an exception in Python': {
      line: 'Traceback (most recent call last):\n  File "kv.py", line 9, in join\nKeyError: 3',
    },
    'a stack trace that is longer than the tail of its log': {
      line: `Exception in thread "main" java.lang.StackOverflowError${'\n\tat Kv.join(Kv.java:9)'.repeat(300)}`,
    },
    'an exception in Java': {
      line: 'Exception in thread "main" java.lang.NullPointerException\n\tat Kv.join(Kv.java:9)',
    },
  };
  for (const [name, options] of Object.entries(crashes)) {
    for (const world of options.throws ? ['real', 'sim'] : ['sim']) {
      it(`fails the run with ${name}: ${world}`, async () => {
        assert.equal((await addNode(world, options)).valid, false);
      });
    }
  }
});
