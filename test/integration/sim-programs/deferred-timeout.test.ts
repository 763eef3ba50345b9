/** A simulated hunt measures the election timeout only when its first election test is due. */

import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { focusFor } from '#src/batch/hunt/generate/swarm';
import { hunt, huntIn } from '#src/batch/hunt/hunt';
import { readRepro } from '#src/batch/hunt/repro/repro';
import { openSimulated } from '#src/batch/hunt/simulated';
import { drawTest } from '#src/batch/hunt/strategies';
import { Workers } from '#src/batch/worker/workers';
import { loadSystemFile } from '#src/run/spec/system-files';
import { useWarmWorker } from '#test/support/warm-worker';

describe('an election timeout that is not declared', () => {
  useWarmWorker();
  let [out, system, systemFile] = ['', '', ''];
  before(async () => {
    out = mkdtempSync(join(tmpdir(), 'dissent-deferred-'));
    // A stale probe key would fail every test, not only the measurement.
    writeFileSync(
      join(out, 'shelf-server.mjs'),
      readFileSync('test/released/programs/shelf-server.mjs', 'utf8').replace(
        '&& said.ok',
        "&& said.ok && !url.includes('progress')",
      ),
    );
    systemFile = join(out, 'shelf.yaml');
    writeFileSync(
      systemFile,
      readFileSync('test/released/programs/shelf.yaml', 'utf8').replace(/^election.*/m, ''),
    );
    system = await loadSystemFile(systemFile);
  });
  after(() => rmSync(out, { recursive: true }));

  const fixed = { nodes: 3, rate: 5, workload: 'register' };
  const limits = {
    seed: 1,
    workers: 1,
    shard: { index: 1, of: 1 },
    failuresMax: 9,
    shrinkBudgetMs: 0,
  };

  it('is asked for by election tests only, which then have its time scale', async () => {
    const subject = { system, systemFile, ...fixed };
    let calls = 0;
    const deferredTimeout = async () => {
      calls += 1;
      return { ms: 150, source: 'measured' };
    };
    const measurement = { deferredTimeout, failed: [] };
    await using workers = new Workers(1);
    await using world = await openSimulated(subject, { ...limits, out }, measurement, workers, 1);
    await world.attempt([1]);
    assert.equal(calls, 0);
    const [attempt] = await world.attempt([3]);
    assert.equal(attempt?.spec?.time, drawTest({ ...subject, electionTimeoutMs: 150 }, 3).time);
    assert.notEqual(attempt?.spec?.time, drawTest(subject, 3).time);
  });

  it('is in the result of the hunt', async () => {
    const { protocol } = await hunt({
      system,
      ...fixed,
      ...limits,
      out,
      runs: 3,
      time: 2,
      nemesis: ['partition'],
    });
    assert.ok(protocol?.electionTimeout && protocol.needs);
  });

  /** Reads are stale, but only the measurement has enough requests to show that. */
  async function failuresWithCache(world) {
    const small = { nemesis: ['partition'], time: 0.5, rate: 1 };
    const subject = { system, systemOptions: { cache: true }, ...fixed, ...small };
    const seed = [1, 2, 3, 4].find((one) => focusFor(subject, world, one) === 'elections');
    const { failures } = await huntIn(world, { ...subject, ...limits, out, seed, runs: 1 });
    return failures.map(({ invariant, repro }) => `${invariant} in ${readRepro(repro).spec.name}`);
  }

  for (const world of ['sim', 'real']) {
    it(`is measured in a run whose violation fails the hunt (${world})`, async () => {
      assert.deepEqual(await failuresWithCache(world), [`linearizable in failover-${system}`]);
    });
  }
});
