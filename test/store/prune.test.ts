import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readlinkSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { documentText } from '#packages/core/format';
import { ResultsFile } from '#src/batch/results-file';
import { createRunFolder, writeTest } from '#src/run/folder/folder';
import { runFiles } from '#src/run/folder/run-files';
import { buildSpec } from '#src/run/spec/build-spec';
import { type StoredVerdict, storeEntries } from '#src/store/entries';
import { type PruneRules, prune } from '#src/store/prune';
import { campaign, huntOf } from '../batch/chaos/support.ts';

describe('a store', () => {
  let store = '';
  beforeEach(() => {
    store = mkdtempSync(join(tmpdir(), 'dissent-store-'));
  });
  afterEach(() => rmSync(store, { recursive: true }));

  const codes = { valid: 0, violation: 1, unknown: 2, 'not-recovered': 3 } as const;

  /** Writes a run that started `daysAgo`, with about 1 kB of data besides its spec. */
  function run(daysAgo: number, verdict: StoredVerdict, name = 'raft-register'): string {
    const started = new Date(Date.now() - daysAgo * 86_400_000);
    const folder = createRunFolder(store, name, started);
    const circumstances = { startedAt: started.toISOString(), originNs: 0 };
    writeTest(folder, {
      spec: buildSpec({ system: 'raft', name: basename(name) }, 1),
      circumstances,
    });
    writeFileSync(join(folder, runFiles.schedule), '[]');
    writeFileSync(join(folder, runFiles.history), 'x'.repeat(1000));
    if (verdict !== 'unfinished') {
      const results = documentText({ valid: verdict === 'valid', exitCode: codes[verdict] });
      writeFileSync(join(folder, runFiles.results), results);
    }
    return folder;
  }
  const remainingAfter = (rules: PruneRules, dryRun = false): string[] => {
    const { removed, stayed } = prune(store, rules, dryRun);
    for (const { path } of removed) assert.equal(existsSync(path), dryRun, path);
    return stayed.map(({ path }) => path);
  };

  it('lists runs, the newest first, with system, verdict and size', () => {
    const older = run(2, 'violation');
    const newer = run(1, 'valid', 'other');
    const [first, second] = storeEntries(store);
    assert.deepEqual([first?.path, second?.path], [newer, older]);
    assert.deepEqual([first?.verdict, second?.verdict], ['valid', 'violation']);
    assert.deepEqual([first?.system, first?.kind], ['raft', 'run']);
    assert.ok((first?.bytes ?? 0) > 1000);
    assert.throws(() => storeEntries(join(store, 'nowhere')), BadInput);
  });

  it('lists a campaign with the verdict of its command', () => {
    const folder = createRunFolder(store, 'chaos', new Date());
    writeFileSync(join(folder, runFiles.report), '');
    const verdicts = [
      { hunts: [huntOf({})] },
      { hunts: [huntOf({ valid: 'unknown' })] },
      { hunts: [huntOf({})], notRun: ['real raft storm'] },
    ].map((parts) => {
      writeFileSync(join(folder, 'campaign.json'), documentText(campaign(parts)));
      return storeEntries(store)[0].verdict;
    });
    assert.deepEqual(verdicts, ['valid', 'unknown', 'unknown']);
  });

  it('lists repro files', () => {
    const spec = buildSpec({ system: 'paxos' }, 1);
    const failure = { by: 'liveness', name: 'x', explanation: 'y' };
    writeFileSync(join(store, 'a.repro.json'), documentText({ kind: 'x', spec, failure }));
    const [found] = storeEntries(store);
    assert.deepEqual(
      [found?.kind, found?.system, found?.verdict],
      ['repro', 'paxos', 'not-recovered'],
    );
  });

  it('is pruned by age, count and verdict, keeping what any rule retains', () => {
    const [a, b, c, d] = [run(1, 'valid'), run(5, 'unknown'), run(9, 'valid'), run(20, 'valid')];
    assert.deepEqual(remainingAfter({ keepDays: 7 }, true), [a, b]);
    assert.deepEqual(remainingAfter({ keep: 3, keepDays: 7 }, true), [a, b, c]);
    assert.deepEqual(remainingAfter({ keep: 1, verdicts: ['valid'] }, true), [a, b]);
    assert.deepEqual(remainingAfter({ verdicts: ['unknown'] }, true), [a, c, d]);
    assert.deepEqual(remainingAfter({ keep: 1 }), [a]);
  });

  it('is pruned by size, the oldest first', () => {
    const all = [run(1, 'valid'), run(2, 'valid'), run(3, 'valid')];
    const total = storeEntries(store).reduce((sum, { bytes }) => sum + bytes, 0);
    assert.deepEqual(remainingAfter({ maxBytes: total }), all);
    assert.deepEqual(remainingAfter({ maxBytes: total - 1 }), all.slice(0, 2));
  });

  it('always keeps the newest failure and runs in progress', () => {
    const [old, newest] = [run(30, 'violation'), run(20, 'not-recovered')];
    const running = run(10, 'unfinished');
    const dead = run(9, 'unfinished');
    const longAgo = new Date(Date.now() - 8 * 86_400_000);
    for (const file of [runFiles.spec, runFiles.schedule, runFiles.history]) {
      utimesSync(join(dead, file), longAgo, longAgo);
    }
    assert.deepEqual(remainingAfter({ keep: 0, maxBytes: 0 }), [running, newest]);
    assert.ok(!existsSync(old));
  });

  describe('with a batch in progress', () => {
    function hunt(...files: string[]): string {
      const folder = createRunFolder(join(store, 'hunt'), 'raft', new Date(Date.now() - 60_000));
      const head = { kind: 'dissent-batch', startedAt: '', asked: {} };
      writeFileSync(join(folder, 'results.jsonl'), JSON.stringify(head));
      for (const name of files) writeFileSync(join(folder, name), '{}');
      return folder;
    }

    it('keeps it if it is resumed, although its interruption left a report', async () => {
      const [resumed, building] = [hunt(runFiles.results), hunt(runFiles.results, '.resuming')];
      hunt(runFiles.results);
      await ResultsFile.open({ folder: resumed, asked: {} });
      assert.deepEqual(remainingAfter({ keep: 0 }).sort(), [resumed, building].sort());
    });

    it('keeps the repros of a hunt, and the runs of a replay', () => {
      const [old, ...own] = ['a', 'b', 'c'].map((name) => join(store, `hunt/${name}.repro.json`));
      const folder = hunt();
      for (const file of [old, ...own]) writeFileSync(file, '{}');
      utimesSync(old, 1, 1);
      const suite = createRunFolder(store, 'replay', new Date());
      const replayed = run(0, 'valid', join(suite, 'runs/raft'));
      assert.deepEqual(remainingAfter({ keep: 0 }).sort(), [folder, replayed, ...own].sort());
    });
  });

  it('points the latest link at the newest remaining run', () => {
    const stays = run(2, 'violation');
    run(1, 'valid');
    remainingAfter({ keep: 0 });
    assert.equal(basename(readlinkSync(join(store, 'latest'))), basename(stays));
  });
});
