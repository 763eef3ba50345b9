/** A server's search finds what the tests of its seeds miss, and a test then gives the verdict. */

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { hunt } from '#src/batch/hunt/hunt';
import { loadSystemFile } from '#src/run/spec/system-files';
import { useWarmWorker } from '#test/support/warm-worker';
import { bugNamed } from '../../../bench/catalogue/all.ts';
import { writeProject } from '../../../bench/parity/ways.ts';

describe("the search of a server's seed", () => {
  useWarmWorker();
  let out = '';
  before(() => {
    out = mkdtempSync(join(tmpdir(), 'dissent-search-'));
  });
  after(() => rmSync(out, { recursive: true }));

  it('finds a stale read in an episode, and saves it as a test with the whole final phase', async () => {
    const folder = join(out, 'project');
    mkdirSync(folder);
    const { adapter } = writeProject(bugNamed('deposed-reads'), 'server', folder);
    const system = await loadSystemFile(adapter);
    // Seed 28 has an episode that fails, and a test that passes.
    const limits = { seed: 28, runs: 1, workers: 1, shrinkBudgetMs: 0 };
    const { failures, explored } = await hunt({ system, workload: 'register', ...limits, out });
    const { spec, origin, failure } = JSON.parse(readFileSync(failures[0].repro, 'utf8'));
    assert.equal(failure.signature, 'checker linearizable: stale-read');
    assert.equal(origin.seed, 28);
    assert.notEqual(spec.seed, 28);
    assert.equal(spec.sim.minimalFinalPhase, undefined);
    assert.equal(explored.suspects, 0);
  });
});
