import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HarnessFailure } from '#packages/core/errors';
import type { HuntResult } from '#src/batch/formats/hunt-result';
import {
  type HuntLimits,
  type HuntWorld,
  runHunt,
  type TestedSeed,
} from '#src/batch/hunt/run-hunt';
import type { Verdict } from '#src/run/analyze/verdict';

const failed: Verdict = { kind: 'failed', by: 'checker', name: 'register', explanation: 'stale' };
const undecided: Verdict = { kind: 'undecided', reason: 'too hard' };

/** Seed 7 fails and seed 5 is inconclusive. The harness fails at seed `brokenAt`. */
function world(brokenAt?: number): HuntWorld & { readonly tried: number[] } {
  const tried: number[] = [];
  const one = (seed: number): TestedSeed => ({
    seed,
    verdict: seed === 7 ? failed : seed === 5 ? undecided : { kind: 'passed' },
    virtualSeconds: 2,
    coverage: { elected: seed, never: 0 },
    save: async () => ({
      seed,
      by: 'checker',
      invariant: 'register',
      explanation: 'stale',
      faults: 1,
      operations: 2,
      repro: `raft-${seed}.repro.json`,
      shrinkSeconds: 0,
    }),
  });
  return {
    tried,
    world: 'sim',
    workers: 1,
    seedsPerJob: () => 2,
    attempt: async (seeds) => {
      if (brokenAt !== undefined && seeds.includes(brokenAt)) throw new HarnessFailure('no disk');
      tried.push(...seeds);
      return seeds.map(one);
    },
  };
}

describe('a hunt', () => {
  const store = mkdtempSync(join(tmpdir(), 'dissent-hunt-'));
  after(() => rmSync(store, { recursive: true }));
  const limits = (folder?: string, failuresMax = 3): HuntLimits => ({
    system: 'raft',
    systemOptions: undefined,
    workload: undefined,
    nemesis: undefined,
    seed: 1,
    runs: 12,
    shard: { index: 1, of: 1 },
    failuresMax,
    shrinkBudgetMs: 1,
    out: store,
    ...(folder === undefined ? {} : { folder: join(store, folder) }),
  });
  const timeless = (result: HuntResult): HuntResult => ({
    ...result,
    seconds: 0,
    seedsPerSecond: 0,
  });

  it('has the same result after an interruption and a resume', async () => {
    const whole = timeless(await runHunt(limits(), world()));
    assert.deepEqual([whole.runs, whole.undecided, whole.failures.length], [12, 1, 1]);
    assert.deepEqual(whole.coverage, { elected: 78, never: 0 });
    await assert.rejects(runHunt(limits('broken'), world(5)), /no disk/);
    const broken = await runHunt(limits('broken'), world(9));
    assert.match(broken.harnessFailure ?? '', /no disk/);
    const last = world();
    assert.deepEqual(timeless(await runHunt(limits('broken'), last)), whole);
    assert.deepEqual(last.tried, [9, 10, 11, 12]);
  });

  it('counts earlier failures towards its limit when resumed', async () => {
    const first = world();
    await runHunt(limits('full', 1), first);
    assert.deepEqual(first.tried, [1, 2, 3, 4, 5, 6, 7, 8]);
    const again = world();
    const { failures, runs } = await runHunt(limits('full', 1), again);
    assert.deepEqual([again.tried, failures.length, runs], [[], 1, 8]);
  });
});
