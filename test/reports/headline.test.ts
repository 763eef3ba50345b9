import assert from 'node:assert/strict';
import { linearizable } from '#checkers/linearizable/linearizable';
import { listAppend } from '#checkers/list-append';
import { consoleSummary } from '#reports/run/console';
import { reportData } from '#reports/run/data';
import { junitXml } from '#reports/run/junit';
import { markdownSummary } from '#reports/run/markdown';
import { headlineText, propertyHeld, violationHeadline } from '#reports/verdict/headline';
import { verdictOf } from '#reports/verdict/verdict';
import { syntheticRun } from './support/synthetic.ts';

/** Lines are [process, type, f, value], one per millisecond. */
const historyOf = (lines, more = {}) =>
  lines.map(([process, type, f, value], index) => ({
    index,
    time: index * 1e6,
    process,
    type,
    f,
    value,
    node: `n${process}`,
    ...more,
  }));

const write = (value, type = 'ok', process = 2) => [
  [process, 'invoke', 'write', value],
  [process, type, 'write', value],
];
const read = (value) => [
  [1, 'invoke', 'read', null],
  [1, 'ok', 'read', value],
];
const fault = (kind, startMs, endMs, outcome = 'installed') => ({
  kind,
  startMs,
  endMs,
  outcome: { kind: outcome },
});

const textOf = (checkers, faults = []) =>
  headlineText(violationHeadline(checkers, faults) ?? assert.fail('no violation'));

async function register(lines, faults = []) {
  const history = historyOf(lines, { key: 'k4' });
  const checker = linearizable({ model: 'cas-register' });
  return textOf({ linearizable: await checker.check({ history, timeLimitMs: 30_000 }) }, faults);
}

const transactions = async (model, lines) => ({
  'list-append': await listAppend({ consistencyModels: [model] }).check({
    history: historyOf(lines),
    timeLimitMs: 30_000,
  }),
});

/** `r x 1 2` reads [1, 2], and `a x 1` appends. */
function txn(process, text, type = 'ok') {
  const steps = text.split(', ').map((step) => {
    const [f, key, ...values] = step.split(' ');
    return f === 'r' ? ['r', key, values.map(Number)] : ['append', key, Number(values[0])];
  });
  const request = steps.map(([f, key, value]) => [f, key, f === 'r' ? null : value]);
  return [
    [process, 'invoke', 'txn', request],
    [process, type, 'txn', type === 'ok' ? steps : request],
  ];
}

describe('reports: headline', () => {
  const stale = [...write(1), ...write(2), ...read(1)];

  it('names a stale read with its key, its node and the faults that overlap it', async () => {
    const headline = 'Not linearizable: stale read of k4 at n1';
    assert.equal(await register(stale), headline);
    assert.equal(await register([...write(1), ...read(null)]), headline);
    const faults = [fault('partition', 3, 9), fault('kill', 0, 2), fault('pause', 3, 9, 'skipped')];
    assert.equal(await register(stale, faults), `${headline} during a partition`);
  });

  const [invoke2, ok2] = write(2, 'ok', 3);
  const nearMisses = {
    'a value that was never written': [...write(1), ...write(2), ...read(7)],
    'a value whose write failed': [...write(1, 'fail'), ...write(2), ...read(1)],
    'a value that is written later': [...write(2), ...read(1), ...write(1)],
    'a value whose successor was not acknowledged yet': [
      ...write(1),
      invoke2,
      ...read(2),
      ...read(1),
      ok2,
    ],
    'a value whose write was concurrent with the other': [
      invoke2,
      ...write(1),
      ok2,
      ...read(2),
      ...read(1),
    ],
    'a value whose write is indeterminate': [
      ...write(1, 'info', 4),
      ...read(1),
      ...write(2),
      ...read(1),
    ],
  };
  for (const [name, lines] of Object.entries(nearMisses)) {
    it(`does not call it stale to read ${name}`, async () => {
      assert.match(
        await register(lines),
        /^Not linearizable: no valid order for the \w+ on k4 at n\d$/,
      );
    });
  }

  it('names write skew only for two transactions with disjoint writes', async () => {
    const skew = [...txn(1, 'r x, a y 1'), ...txn(2, 'r y, a x 1'), ...txn(3, 'r x 1, r y 1')];
    assert.equal(
      textOf(await transactions('serializable', skew)),
      'Not serializable: write skew (G2-item)',
    );
    const three = [...txn(1, 'r x, a y 1'), ...txn(2, 'r y, a z 1'), ...txn(3, 'r z, a x 1')];
    assert.equal(
      textOf(await transactions('serializable', three)),
      'Not serializable: anti-dependency cycle (G2-item)',
    );
    const sameKey = [...txn(1, 'r x, a x 1'), ...txn(2, 'r x, a x 2')];
    assert.doesNotMatch(textOf(await transactions('serializable', sameKey)), /write skew/);
    assert.equal(
      propertyHeld(await transactions('snapshot-isolation', skew)),
      'Snapshot isolation holds',
    );
  });

  it('distinguishes a stale read from other cycles with one anti-dependency', async () => {
    assert.equal(
      textOf(await transactions('strict-serializable', [...txn(1, 'a x 1'), ...txn(2, 'r x')])),
      'Not strict serializable: stale read (G-single-realtime)',
    );
    const half = [...txn(1, 'a x 1, a y 1'), ...txn(2, 'r x 1, r y')];
    assert.equal(
      textOf(await transactions('snapshot-isolation', half)),
      'Snapshot isolation violated: cycle with one anti-dependency (G-single)',
    );
    const aborted = [...txn(1, 'a x 1', 'fail'), ...txn(2, 'r x 1')];
    assert.equal(
      textOf(await transactions('read-committed', aborted)),
      'Read committed violated: aborted read (G1a)',
    );
  });

  it('puts a lost write first, with the faults between its acknowledgement and its loss', () => {
    const anomalies = [{ name: 'lost-write', operations: [], lostBetweenMs: [1200, 3000] }];
    const checkers = {
      linearizable: { valid: false },
      'lost-writes': { valid: false, lost: 3, checked: 120, anomalies },
    };
    const faults = [
      fault('pause', 0, 900),
      fault('power-loss', 1500, 2000),
      fault('kill', 4e3, 5e3),
    ];
    assert.equal(
      textOf(checkers, faults),
      'Lost write: acknowledged at 1.2 s and missing at 3 s, after a power loss (3 of 120 writes lost)',
    );
  });

  it('names no consistency model if none was checked', () => {
    assert.equal(propertyHeld({ bank: { valid: true }, stats: { valid: true } }), 'Valid');
    assert.equal(textOf({ mine: { valid: false } }), 'Violation: the mine check failed');
  });

  it('says of a system that only elects that it had no leader', () => {
    const { results } = syntheticRun({ verdict: 'not-recovered', seconds: 4 });
    const failure = { by: 'liveness', name: 'majority-serves', explanation: '' } as const;
    const of = (workload) => headlineText(verdictOf({ ...results, failure, workload }));
    assert.match(of('election'), /had no working leader during an outage/);
    assert.match(of('register'), /stopped serving requests during an outage/);
  });

  it('is the same in the terminal, summary.md, JUnit and the HTML report', () => {
    for (const verdict of ['valid', 'violation', 'unknown', 'not-recovered']) {
      const run = syntheticRun({ verdict, seconds: 4 });
      const headline = headlineText(verdictOf(run.results));
      const data = reportData(run);
      for (const text of [
        consoleSummary(run.results),
        markdownSummary(data),
        junitXml(run.results),
        headlineText(data.verdict),
      ]) {
        assert.ok(text.includes(headline), `${headline}\n${text}`);
      }
    }
  });

  it("shows a node's last log lines as lines", () => {
    const run = syntheticRun({ verdict: 'unknown', seconds: 4 });
    const reasons = ['n1 did not restart:\n    IOException: no snapshot\n    \tat Main.load'];
    const results = { ...run.results, reasons };
    const terminal = consoleSummary(results);
    assert.match(terminal, /restart:\n {8}IOException: no snapshot\n {10}at Main\.load\n/);
    const data = reportData({ ...run, results });
    for (const text of [terminal, markdownSummary(data), junitXml(results), data.cause.seen]) {
      assert.doesNotMatch(text, /u000[a9]/);
    }
  });
});
