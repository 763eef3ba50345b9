import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compareCapacity } from '#src/batch/compare/capacity/capacity';
import { systemGiven } from '#src/batch/system-argument';

describe('the capacity of a simulated program', () => {
  let store = '';
  before(() => {
    store = mkdtempSync(join(tmpdir(), 'dissent-capacity-'));
  });
  after(() => rmSync(store, { recursive: true }));

  it('includes its stalls, although it is faster than a steady one between them', async () => {
    const name = await systemGiven(join(import.meta.dirname, '../../../bench/capacity/queue.yaml'));
    const expected = { [`${name}:serviceMs=5`]: 200, [`${name}:serviceMs=4,stallMs=1000`]: 154 };
    const { result } = await compareCapacity(
      { systems: Object.keys(expected), nodes: 1, world: 'sim', rounds: 1, seed: 1 },
      { store },
    );
    for (const [system, rate] of Object.entries(expected)) {
      const { perSecond, bottleneck } = result.capacity[system];
      assert.ok(Math.abs(perSecond / rate - 1) < 0.1, `${system}: ${perSecond}`);
      assert.equal(bottleneck, 'system');
    }
  });
});
