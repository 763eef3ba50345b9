import assert from 'node:assert/strict';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { HarnessFailure } from '#packages/core/errors';
import type { Operation } from '#packages/core/history/operation';
import type { Results } from '#reports/run/results';
import { reproFile, reproOfRun, shrunkRun } from '#src/batch/chaos/repro';
import { summaryOf } from '#src/batch/chaos/summary/summary';
import type { CampaignRun } from '#src/batch/formats/campaign';
import { readRepro, reproSchema } from '#src/batch/hunt/repro/repro';
import { outcomeIn } from '#src/batch/hunt/run-real';
import { readRecorded } from '#src/run/folder/recorded';
import { runFiles } from '#src/run/folder/run-files';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';
import type { TestSpec } from '#src/run/spec/spec';
import { campaign, run } from './support.ts';

const stale = {
  kind: 'failed',
  by: 'checker',
  name: 'register',
  explanation: 'stale',
  signature: 'checker register: stale',
} as const;

describe('campaign: repro of a run', () => {
  const store = mkdtempSync(join(tmpdir(), 'dissent-campaign-'));
  after(() => rmSync(store, { recursive: true, force: true }));

  it('contains the spec, the scripted operations and the failure', async () => {
    const request = { system: 'raft', world: 'sim', nodes: 3, clients: 3, rate: 50, time: 3 };
    const spec = buildSpec({ ...request, nemesis: ['kill'] }, 5);
    const ran = await runTest(spec, { store });
    assert.equal(reproOfRun(await outcomeIn(ran)), undefined);

    const repro = reproOfRun(await outcomeIn({ ...ran, verdict: stale }));
    assert.deepEqual(repro?.failure, {
      by: 'checker',
      name: 'register',
      explanation: 'stale',
      signature: 'checker register: stale',
    });
    const { history } = await readRecorded(ran.folder);
    const invocations = history.filter(
      ({ type, process, time }) => type === 'invoke' && process !== 'nemesis' && time < 3e9,
    );
    assert.ok(invocations.length > 50);
    assert.deepEqual(
      repro.spec.operations?.map(({ f, value }) => [f, value]),
      invocations.map(({ f, value }) => [f, value]),
    );
    assert.deepEqual(repro.spec.schedule, spec.schedule);
    const inRealWorld = { ...repro, spec: { ...repro.spec, world: 'real', sim: undefined } };
    const read: unknown = JSON.parse(JSON.stringify(inRealWorld));
    assert.equal(reproSchema.parse(read).spec.operations?.length, invocations.length);
  });

  describe('shrinking', () => {
    interface Failed {
      /** The campaign's folder. */
      readonly folder: string;
      readonly one: CampaignRun;
      readonly results: Results;
    }

    /** A campaign with one run that is marked as a stale read. */
    async function failedRun(): Promise<Failed> {
      const folder = mkdtempSync(join(store, 'shrinking-'));
      const request = { system: 'raft', world: 'sim', nodes: 3, clients: 3, rate: 20, time: 3 };
      const spec = buildSpec({ ...request, nemesis: ['kill'] }, 5);
      const ran = await runTest(spec, { store: join(folder, 'real') });
      const results: Results = { ...ran.results, exitCode: 1, failures: [stale] };
      writeFileSync(join(ran.folder, runFiles.results), JSON.stringify(results));
      const repro = reproOfRun(await outcomeIn({ ...ran, verdict: stale }));
      assert.ok(repro !== undefined);
      const path = join(ran.folder, reproFile);
      const inRealWorld = { ...repro.spec, world: 'real', sim: undefined };
      writeFileSync(path, JSON.stringify({ ...repro, spec: inRealWorld }));
      const one = run({
        exitCode: 1,
        folder: relative(folder, ran.folder),
        repro: relative(folder, path),
      });
      return { folder, one, results };
    }

    /** A fake runner that creates a folder per run and echoes the scripted operations. */
    const fakeRunner = ({ folder, results }: Failed, fails: (test: TestSpec) => boolean) => {
      const made: string[] = [];
      const play = (test) => {
        const own = join(folder, 'shrunk', `run-${made.length}`);
        made.push(own);
        mkdirSync(own, { recursive: true });
        const history = (test.operations ?? []).map(
          ({ at, f, value }, index): Operation => ({
            index,
            time: at * 1e6,
            type: 'invoke',
            process: 0,
            f,
            value,
          }),
        );
        const verdict = fails(test) ? stale : ({ kind: 'passed' } as const);
        return Promise.resolve({ verdict, results, history, folder: own });
      };
      return { play, made };
    };

    const options = { budgetMs: 20_000, running: { toxiproxy: 'auto' } };

    it('reports the shrunk repro, keeping the original and one run of the smaller test', async () => {
      const failed = await failedRun();
      const { folder, one } = failed;
      const whole = readRepro(join(folder, one.repro ?? ''));
      const needed = whole.spec.operations?.find(({ f }) => f === 'write')?.value;
      const { play, made } = fakeRunner(failed, ({ operations = [] }) =>
        operations.some(({ f, value }) => f === 'write' && value === needed),
      );
      const shrunk = await shrunkRun(one, { ...options, folder }, play);
      assert.deepEqual(shrunk.shrunk, { faults: 0, operations: 1 });
      assert.deepEqual(shrunk.again, { runs: 2, failed: 2 });
      assert.notEqual(shrunk.repro, one.repro);
      const smaller = readRepro(join(folder, shrunk.repro ?? ''));
      assert.deepEqual(
        smaller.spec.operations?.map(({ value }) => value),
        [needed],
      );
      assert.ok(existsSync(join(folder, one.folder ?? '', runFiles.results)));
      assert.ok(existsSync(join(folder, one.repro ?? '')));
      assert.equal(made.filter((path) => existsSync(path)).length, 1);
      assert.match(
        summaryOf(campaign({ runs: [shrunk] }), '').failures[0]?.reasons.at(-1) ?? '',
        /^shrunk to 0 faults and 1 operation; 2 of 2 more runs of it failed in the same way$/,
      );
    });

    it('keeps the original if nothing smaller fails, and records its reproduction rate', async () => {
      const failed = await failedRun();
      const { folder, one } = failed;
      const { play } = fakeRunner(failed, () => false);
      const same = await shrunkRun(one, { ...options, folder }, play);
      assert.equal(same.repro, one.repro);
      assert.deepEqual(same.again, { runs: 2, failed: 0 });
      assert.deepEqual(readRepro(join(folder, one.repro ?? '')).again, { runs: 2, failed: 0 });
    });

    it('keeps the original if the harness fails', async () => {
      const { folder, one } = await failedRun();
      const play = () => Promise.reject(new HarnessFailure('no port is free'));
      assert.deepEqual(await shrunkRun(one, { ...options, folder }, play), one);
    });
  });
});
