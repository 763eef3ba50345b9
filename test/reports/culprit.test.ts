import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { linearizable } from '#checkers/linearizable/linearizable';
import { withCause } from '#checkers/recorded-as-failed';
import type { Operation } from '#packages/core/history/operation';
import { consoleSummary } from '#reports/run/console';
import { reportData } from '#reports/run/data';
import { junitXml } from '#reports/run/junit';
import { markdownSummary } from '#reports/run/markdown';
import { syntheticRun } from './support/synthetic.ts';

/**
 * Write 2 completes before the read of 1 begins. Write 3 is concurrent with the read and completes
 * last.
 */
const lines: readonly (readonly [ms: number, type: Operation['type'], Partial<Operation>])[] = [
  [0, 'invoke', { process: 0, f: 'write', value: 1 }],
  [10, 'ok', { process: 0, f: 'write', value: 1 }],
  [20, 'invoke', { process: 0, f: 'write', value: 2 }],
  [30, 'ok', { process: 0, f: 'write', value: 2 }],
  [40, 'invoke', { process: 1, f: 'read', value: null }],
  [42, 'invoke', { process: 2, f: 'write', value: 3 }],
  [50, 'ok', { process: 1, f: 'read', value: 1 }],
  [60, 'ok', { process: 2, f: 'write', value: 3 }],
];
const history = lines.map(
  ([ms, type, rest], index) =>
    ({ index, time: ms * 1e6, type, key: 'x', node: `n${rest.process}`, ...rest }) as Operation,
);

async function failedRun() {
  const run = syntheticRun({ verdict: 'violation' });
  const checked = await linearizable({ model: 'register' }).check({ history, timeLimitMs: 5000 });
  assert.equal(checked.valid, false);
  const strike = { kind: 'cut', node: 'n1', startMs: 35, endMs: 90, wasLeader: true };
  const [fault] = run.results.faults;
  assert.ok(fault !== undefined);
  const results = {
    ...run.results,
    faults: [{ ...fault, strikes: [strike] }],
    reasons: [checked.reason ?? ''],
    checkers: { linearizable: checked },
  };
  return { ...run, history, results };
}

describe('reports: the blamed operation', () => {
  const culprit =
    /read x → 1 by process 1 at n1 \(40 ms to 50 ms\) is illegal, while n1 was isolated/;

  it('is the stale read, not the concurrent write, in terminal, JUnit, Markdown and HTML', async () => {
    const run = await failedRun();
    const data = reportData(run);
    const [head = ''] = /<failure message="[^"]*"/.exec(junitXml(run.results)) ?? [];
    const terminal = consoleSummary(run.results, { stream: new PassThrough() });
    assert.match(
      markdownSummary(data),
      /\*\*Seen\*\*: At 50 ms n1 returned “read x → 1”, which is illegal after “write x 2”/,
    );
    for (const text of [terminal, head, data.verdict.why.join()]) {
      assert.match(text, culprit);
      assert.doesNotMatch(text, /write x 3.*illegal/);
    }
    const marked = data.anomalies.flatMap(({ operations }) =>
      operations.filter(({ impossible }) => impossible).map(({ text }) => text),
    );
    assert.deepEqual(marked, ['read x → 1']);
  });

  it('is printed with a possible recording error', async () => {
    const run = await failedRun();
    const { linearizable } = run.results.checkers;
    const [first, ...more] = linearizable?.anomalies ?? [];
    assert.ok(linearizable !== undefined && first !== undefined);
    const anomalies = [withCause(first, 'The only write of 1 is recorded as failed.'), ...more];
    const checkers = { linearizable: { ...linearizable, anomalies } };
    const terminal = consoleSummary({ ...run.results, checkers }, { stream: new PassThrough() });
    assert.match(terminal, /· The only write of 1 is recorded as failed\./);
  });

  it('is absent if the checker blames no single operation', async () => {
    const run = await failedRun();
    const anomaly = { name: 'mine', explanation: 'these do not fit', operations: history };
    const checkers = {
      mine: { valid: false, reason: 'two in a row', anomalies: [anomaly] },
    } as const;
    const results = { ...run.results, reasons: ['two in a row'], checkers };
    const data = reportData({ ...run, results });
    assert.ok(data.anomalies[0]?.operations.every(({ impossible }) => !impossible));
    assert.deepEqual(data.verdict.why.slice(0, 1), ['two in a row']);
  });
});
