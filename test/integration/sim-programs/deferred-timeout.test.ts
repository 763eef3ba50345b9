/** A simulated hunt measures the election timeout only when its first election test is due. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { huntPlanOf } from '#src/batch/hunt/generate/plan';
import { hunt } from '#src/batch/hunt/hunt';
import { openSimulated } from '#src/batch/hunt/simulated';
import { drawTest } from '#src/batch/hunt/strategies';
import { Workers } from '#src/batch/worker/workers';
import { useWarmWorker } from '#test/support/warm-worker';
import { failuresWithCache, fixed, limits, shelfWithoutTimeout } from './shelf.ts';

describe('an election timeout that is not declared', () => {
  useWarmWorker();
  let [out, system, systemFile] = ['', '', ''];
  before(async () => {
    out = mkdtempSync(join(tmpdir(), 'dissent-deferred-'));
    ({ system, systemFile } = await shelfWithoutTimeout(out));
  });
  after(() => rmSync(out, { recursive: true }));

  it('is asked for by election tests only, which then have its time scale', async () => {
    // The server survives no crash, and a failure in the seed's search would replace its test.
    const subject = { system, systemFile, ...fixed, nemesis: ['partition', 'clock'] };
    let calls = 0;
    const deferredTimeout = async () => {
      calls += 1;
      return { ms: 150, source: 'measured' };
    };
    const measurement = { deferredTimeout, failed: [] };
    await using workers = new Workers(1);
    await using world = await openSimulated(subject, { ...limits, out }, measurement, workers);
    await world.attempt([1]);
    assert.equal(calls, 0);
    const seed = huntPlanOf(subject, 'sim').round.indexOf('elections') + 1;
    const [attempt] = await world.attempt([seed]);
    assert.equal(attempt?.spec?.time, drawTest({ ...subject, electionTimeoutMs: 150 }, seed).time);
    assert.notEqual(attempt?.spec?.time, drawTest(subject, seed).time);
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

  it('is measured in a run whose violation fails the hunt', async () => {
    assert.deepEqual(await failuresWithCache('sim', system, out), [
      `linearizable in failover-${system}`,
    ]);
  });
});
