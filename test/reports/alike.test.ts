/** The terminal, summary.md and the pages describe one run in the same words. */

import assert from 'node:assert/strict';
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readHistory } from '#packages/core/history/index';
import { consoleSummary } from '#reports/run/console';
import { reportData } from '#reports/run/data';
import { markdownSummary } from '#reports/run/markdown';
import { annotationsOf } from '#src/check/history-page';
import { readReport } from '#src/run/analyze/render';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';
import { syntheticRun } from './support/synthetic.ts';

describe('the name of a fault', () => {
  it("is the same in the terminal, summary.md, the report and the history's page", async () => {
    using store = mkdtempDisposableSync(join(tmpdir(), 'dissent-alike-'));
    const schedule = [
      { at: 500, for: 200, fault: { kind: 'partition' }, target: 'n1,n2,n3' },
      { at: 1000, for: 200, fault: { kind: 'kill' }, target: 'n1,n2' },
    ];
    const names = ['n4 and n5 are isolated', 'n1 and n2 are killed'];
    const request = { system: 'raft', world: 'sim', nodes: 5, time: 1.5, rate: 10, schedule };
    const { folder, results } = await runTest(buildSpec(request, 1), { store: store.path });

    assert.deepEqual((await readReport(folder)).faultWords, names);
    const summary = readFileSync(join(folder, 'summary.md'), 'utf8');
    for (const name of names) {
      assert.ok(consoleSummary(results).includes(name), name);
      assert.ok(summary.includes(`\n| ${name} |`), summary);
    }
    const { history } = await readHistory(join(folder, 'history.jsonl'));
    const annotations = annotationsOf(history);
    assert.deepEqual(
      annotations.filter(({ row }) => row === 'faults').map(({ text }) => text),
      names,
    );
  });
});

describe('the availability of a run', () => {
  const run = syntheticRun({ seconds: 4, rate: 10 });
  const data = reportData(run);
  const none = { fraction: 0, longestOutageMs: 4000, lostMs: 4000 };
  const availability = {
    ...run.results.availability,
    ...none,
    reads: none,
    writes: { fraction: 0.5, longestOutageMs: 2000, lostMs: 2000 },
  };

  for (const [story, ok, info, by, isShown] of [
    ['has no operations', 0, 0, 'invariant', false],
    ['ends in a violation before its first response', 0, 3, 'invariant', false],
    ['ends in a violation after a response', 1, 3, 'invariant', true],
    ['stalls from its start', 0, 3, 'liveness', true],
  ]) {
    it(`is ${isShown ? 'shown' : 'omitted'} if it ${story}`, () => {
      const failure = { by, name: 'some-rule', explanation: 'violated' };
      const results = { ...run.results, availability, counts: { ok, fail: 0, info }, failure };
      const summary = markdownSummary({ ...data, results });
      const figures = [
        consoleSummary(results).match(/available [\d.]+ %/g),
        summary.match(/\| availability( of \w+)? \| [\d.]+ %/g),
      ];
      assert.deepEqual(
        figures.map((found) => found?.length ?? 0),
        isShown ? [3, 3] : [0, 0],
      );
      assert.equal(summary.includes('| availability | not observed |'), !isShown);
    });
  }
});
