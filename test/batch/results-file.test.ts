import assert from 'node:assert/strict';
import {
  appendFileSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { resultsFile } from '#src/batch/file-names';
import { ResultsFile, readHead } from '#src/batch/results-file';
import { runBatch, Stopwatch } from '#src/batch/run-batch';

describe('the results of a batch', () => {
  let folder = '';
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'dissent-batch-'));
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  const open = (asked: Record<string, unknown> = { seed: 1 }, onTrouble?: (text: string) => void) =>
    ResultsFile.open({ folder, asked, command: ['hunt', 'raft'], schema: z.number(), onTrouble });

  it('have no recorded end while the batch is resumed', async () => {
    await open();
    const ends = ['results.json', 'report.html', 'junit.xml'].map((name) => join(folder, name));
    for (const file of ends) writeFileSync(file, '');
    await assert.rejects(open({ seed: 2 }), /another batch/);
    assert.ok(ends.every(existsSync));
    await open();
    assert.ok(!ends.some(existsSync));
  });

  it('of an earlier release resume with a warning, and get no version', async () => {
    await open();
    const troubles = [];
    const onTrouble = (text) => troubles.push(text);
    const asked = { seed: 1 };
    const resumed = await ResultsFile.open({ folder, asked, programDigest: 'a', onTrouble });
    assert.equal(resumed.programDigest, undefined);
    assert.match(troubles.join(), /may be of other code/);
  });

  /**
   * Runs or resumes a batch that squares 1 to 6, stopping after `stopsAfter` jobs. Returns the jobs
   * it ran and the overall sum.
   */
  async function runOrResume(
    stopsAfter = 6,
  ): Promise<{ did: number[]; sum: number; seconds: number }> {
    const jobs = [1, 2, 3, 4, 5, 6];
    const did: number[] = [];
    const watch = new Stopwatch();
    let sum = 0;
    const batch = {
      next: () => (did.length < stopsAfter ? jobs.shift() : undefined),
      nameOf: String,
      run: async (job: number) => {
        did.push(job);
        sum += job * job;
        return job * job;
      },
      restore: (square: number) => {
        sum += square;
      },
    };
    const results = await open();
    assert.equal(await runBatch(batch, { workers: 1, results, watch }), undefined);
    return { did, sum, seconds: watch.seconds };
  }

  it('let a resumed batch skip completed jobs', async () => {
    assert.deepEqual((await runOrResume(2)).did, [1, 2]);
    const { did, sum } = await runOrResume();
    assert.deepEqual(did, [3, 4, 5, 6]);
    assert.equal(sum, 91);
    assert.deepEqual((await runOrResume()).did, []);
  });

  it('lose only the job whose line was truncated', async () => {
    await runOrResume(3);
    const file = join(folder, resultsFile);
    writeFileSync(file, readFileSync(file, 'utf8').slice(0, -4));
    assert.deepEqual((await runOrResume(1)).did, [3]);
    assert.equal((await runOrResume()).sum, 91);
  });

  it('accumulate elapsed time across resumes', async () => {
    await runOrResume(1);
    const line = JSON.stringify({ job: '2', seconds: 100, result: 4 });
    appendFileSync(join(folder, resultsFile), `${line}\n`);
    const { seconds, did } = await runOrResume();
    assert.ok(seconds >= 100 && seconds < 130, String(seconds));
    assert.deepEqual(did, [3, 4, 5, 6]);
  });

  it('record their command, and reject a different batch', async () => {
    await runOrResume(1);
    const { command, asked } = await readHead(folder);
    assert.deepEqual([command, asked], [['hunt', 'raft'], { seed: 1 }]);
    await assert.rejects(open({ seed: 2 }), /results of another batch.*"seed":1.*"seed":2/);
    await assert.rejects(readHead(join(folder, 'none')), /results\.jsonl is missing/);
  });

  it('only cause a warning if they cannot be written', async () => {
    const file = join(folder, 'file');
    writeFileSync(file, '');
    folder = join(file, 'below');
    const warnings: string[] = [];
    const results = await open({}, (text) => warnings.push(text));
    results.add({ job: '1', seconds: 1, result: 1 });
    assert.equal(warnings.length, 1);
    assert.match(warnings[0] ?? '', /cannot be resumed later: .*ENOTDIR/);
    folder = file;
  });
});
