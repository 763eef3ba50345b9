import assert from 'node:assert/strict';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadSystemFile } from '#src/index';
import { checkOperations } from '#src/run/validate/operation-check';
import { useWarmWorker } from '#test/support/warm-worker';

describe("the check of an adapter's operations", () => {
  useWarmWorker();
  it('tells an error, a hang and a missing effect from a success', async () => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'dissent-operations-'));
    const system = await loadSystemFile(join(import.meta.dirname, 'fixtures/operations.yaml'));
    const [snapshot, compact, add, remove, transfer] = await checkOperations(
      { system, nodes: 3, world: 'sim' },
      folder.path,
      {},
    );
    assert.deepEqual(snapshot, { name: '`maintenance.snapshot` takes effect' });
    assert.match(compact.details[0], /compact on n1: 404/);
    assert.match(add.problem, /`add` hangs/);
    assert.match(remove.problem, /`remove` succeeded without a visible effect/);
    assert.match(transfer.problem, /`transfer` succeeded without a visible effect/);
  });
});
