import assert from 'node:assert/strict';
import { gunzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { attemptsOf } from '#packages/core/metrics/attempts';
import { renderHtml } from '#reports/kit/html';
import { pack, unpack } from '#reports/kit/pack';
import { duration, escapeMarkup, grouped, percent, plain, shorten, show } from '#reports/kit/text';
import { columnsOf } from '#reports/run/columns';
import { reportData } from '#reports/run/data';
import { outcomeNames } from '#reports/run/types';
import { operationText } from '#reports/verdict/evidence';
import { corners } from '#src/builtin/consensus/invariants/index';
import { anyCodePoint } from '#test/support/unicode';
import { anyHistory } from '../metrics/histories.ts';
import { syntheticReport, syntheticRun } from './support/synthetic.ts';

describe('reports: data', () => {
  it('round-trip through packing for any history', async () => {
    const run = syntheticRun({ seconds: 1 });
    await fc.assert(
      fc.property(anyHistory, fc.array(fc.string({ unit: anyCodePoint })), (history, reasons) => {
        const results = { ...run.results, reasons: reasons.map((text) => text.toWellFormed()) };
        const data = reportData({ ...run, history, results });
        assert.deepEqual(unpack(pack(data)), data);
        assert.equal(data.operations.count, history.filter((op) => op.type === 'invoke').length);
      }),
    );
  });

  it('round-trip through packing for any events', async () => {
    const report = syntheticReport({ seconds: 1 });
    const event = fc.record(
      {
        timeMs: fc.integer().map((us) => us / 1000),
        node: fc.constantFrom('n1', 'n2'),
        kind: fc.constantFrom('log', 'disk'),
        text: fc.oneof(fc.string({ unit: anyCodePoint }), fc.constantFrom('a\nb', '\ufeffa')),
        line: fc.integer({ min: 1 }),
        isNotable: fc.constant(true),
      },
      { requiredKeys: ['timeMs', 'node', 'kind', 'text'], noNullPrototype: true },
    );
    await fc.assert(
      fc.property(fc.array(event), (list) => {
        const events = { list, isPartial: false };
        assert.deepEqual(unpack(pack({ ...report, events })).events, events);
      }),
    );
  });

  it('are embedded in the page as base64 of gzip', () => {
    const data = syntheticReport({ seconds: 3 });
    const base64 = /<template id="report-data">([A-Za-z0-9+/=]+)<\/template>/.exec(
      renderHtml(data),
    );
    assert.deepEqual(unpack(gunzipSync(Buffer.from(base64?.[1] ?? '', 'base64'))), data);
  });

  it('are rejected if truncated or out of order', () => {
    const bytes = pack(syntheticReport({ seconds: 1 }));
    assert.throws(() => unpack(bytes.subarray(0, bytes.length - 5)), /end too early/);
    assert.throws(() => unpack(bytes.subarray(0, 100)));
    const data = syntheticReport({ seconds: 1 });
    const invokeNs = data.operations.invokeNs.toReversed();
    assert.throws(
      () => pack({ ...data, operations: { ...data.operations, invokeNs } }),
      RangeError,
    );
  });

  it("keep each operation's times, outcome and text", () => {
    const run = syntheticRun({ seconds: 5 });
    const { operations } = reportData(run);
    const at = run.history.findIndex((op) => op.type === 'ok' && op.f === 'read' && op.value === 1);
    const completion = run.history[at];
    const invoke = run.history.findLast((op, i) => i < at && op.process === completion?.process);
    const i = operations.index.indexOf(invoke?.index ?? -1);
    assert.equal(operations.invokeNs[i], invoke?.time);
    assert.equal(operations.latencyNs[i], (completion?.time ?? 0) - (invoke?.time ?? 0));
    assert.equal(operations.fNames[operations.f[i] ?? 0], 'read');
    assert.equal(operations.nodeNames[operations.node[i] ?? 0], invoke?.node);
    assert.equal(operations.texts[operations.text[i] ?? 0], `${String(invoke?.key)} → 1`);
    assert.equal(operations.outcome[i], 0);
  });
});

describe('reports: coverage points', () => {
  it('are listed with descriptions, reached ones first', () => {
    const run = syntheticRun({ seconds: 1 });
    const counts = { 'split-vote': 0, 'members-changed': 3 };
    const checkers = { invariants: { valid: true, corners: counts } } as const;
    const describeCorner = (name: string) => corners[name]?.[1];
    const data = reportData({ ...run, describeCorner, results: { ...run.results, checkers } });
    assert.deepEqual(data.corners, [
      {
        name: 'members-changed',
        times: 3,
        meaning: 'a leader appends a new configuration',
      },
      {
        name: 'split-vote',
        times: 0,
        meaning: 'several candidates campaign in a term and none wins',
      },
    ]);
    assert.deepEqual(data.checkers[0]?.details, [], 'not twice');
  });
});

describe('reports: upgrades', () => {
  it("list each node's options and when they took effect", () => {
    const { history: _, ...run } = syntheticRun({ seconds: 1 });
    const line = { type: 'info', process: 'nemesis' } as const;
    const restarted = (node: string, options: unknown) => ({
      index: 0,
      detail: { restarted: { [node]: options } },
    });
    const strikes = [
      { kind: 'killed', node: 'n1', startNs: 1e6, endNs: 2e6 },
      { kind: 'killed', node: 'n2', startNs: 3e6, endNs: 4e6 },
    ];
    const history = [
      { ...line, index: 0, time: 5e6, f: 'upgrade', value: restarted('n1', { a: 1, b: 2 }) },
      {
        ...line,
        index: 1,
        time: 9e6,
        f: 'heal-upgrade',
        value: { ...restarted('n2', 'its first options'), strikes },
      },
    ];
    const { upgrades } = reportData({ ...run, history, controls: { a: 1, b: 1 } });
    assert.deepEqual(upgrades, [
      { node: 'n1', fromMs: 2, runs: 'b: 2' },
      { node: 'n2', fromMs: 4, runs: 'its first options' },
    ]);
  });
});

describe('reports: operations of very long runs', () => {
  it('are downsampled evenly, keeping indeterminate, slow and witness operations', () => {
    const type = (i: number) => (i % 100 === 7 ? 'info' : 'ok');
    const history = Array.from({ length: 10_000 }, (_, i) => [
      { index: 2 * i, time: 2 * i, type: 'invoke' as const, process: i, f: 'read' },
      {
        index: 2 * i + 1,
        time: 2 * i + (i % 100 === 43 ? 1.5 : 1),
        type: type(i) as 'ok' | 'info',
        process: i,
        f: 'read',
      },
    ]).flat();
    const { count, left, outcome, index } = columnsOf(attemptsOf(history), {
      max: 1000,
      named: new Set([2 * 77]),
    });
    assert.ok(count <= 1000 && count > 900, `${count}`);
    assert.equal(count + left, 10_000);
    assert.equal(outcome.filter((code) => code === outcomeNames.indexOf('info')).length, 100);
    const has = (i: number): boolean => index.includes(2 * i);
    assert.ok([77, 43, 543, 9943].every(has));
    assert.equal(has(78), false);
    assert.deepEqual([index[0], (index.at(-1) ?? 0) > 19_900], [0, true]);
  });

  it('keep witness operations even if most outcomes are indeterminate', () => {
    const history = Array.from({ length: 10_000 }, (_, i) => ({
      index: i,
      time: i,
      type: 'invoke' as const,
      process: i,
      f: 'read',
    }));
    const { count, index } = columnsOf(attemptsOf(history), { max: 1000, named: new Set([77]) });
    assert.ok(count <= 1001 && count > 900, `${count}`);
    assert.ok(index.includes(77));
  });
});

describe('reports: evidence', () => {
  it('shows a failed precondition as "refused"', () => {
    const invoke = {
      index: 0,
      time: 0,
      type: 'invoke',
      process: 0,
      f: 'cas',
      value: [1, 2],
    } as const;
    const completion = {
      ...invoke,
      index: 1,
      time: 1,
      type: 'fail',
      error: 'precondition',
    } as const;
    assert.equal(operationText({ invoke, completion, outcome: 'fail' }), 'cas [1,2] → refused');
  });

  it('pairs invocations with completions and marks the illegal operation', () => {
    const { anomalies } = syntheticReport({ verdict: 'violation' });
    const [anomaly] = anomalies;
    assert.equal(anomaly?.checker, 'linearizable');
    assert.equal(anomaly?.left, 0);
    const impossible = anomaly?.operations.filter((op) => op.impossible) ?? [];
    assert.equal(impossible.length, 1);
    assert.match(impossible[0]?.text ?? '', /^read k\d → \d+$/);
    assert.equal(impossible[0]?.node, 'n3');
    const starts = anomaly?.operations.map((op) => op.startMs) ?? [];
    assert.deepEqual(
      starts,
      starts.toSorted((a, b) => a - b),
    );
  });

  it('keeps the latest operations of a long witness if none is marked illegal', () => {
    const run = syntheticRun({ seconds: 20 });
    const oks = run.history.filter((op) => op.type === 'ok').slice(0, 500);
    const last = oks.at(-1);
    const anomaly = { name: 'lost', explanation: 'one\ntwo', operations: oks };
    const checkers = { one: { valid: false, anomalies: [anomaly] } } as const;
    const [found] = reportData({ ...run, results: { ...run.results, checkers } }).anomalies;
    assert.equal(found?.operations.length, 60);
    assert.equal(found?.left, 440);
    assert.equal(found?.explanation, 'one\ntwo');
    assert.ok(found?.operations.every((op) => !op.impossible));
    assert.equal(found?.operations.at(-1)?.endMs, (last?.time ?? 0) / 1e6);
  });

  it('shows indeterminate operations as open-ended, and tolerates unknown ones', () => {
    const run = syntheticRun({ seconds: 20 });
    const info = run.history.filter((op) => op.type === 'info').slice(0, 1);
    const foreign = { index: 9e9, time: 5, type: 'ok', process: 3, f: 'read', value: 1 } as const;
    const anomaly = { name: 'x', explanation: '', operations: [...info, foreign] };
    const checkers = { one: { valid: false, anomalies: [anomaly] } } as const;
    const [found] = reportData({ ...run, results: { ...run.results, checkers } }).anomalies;
    assert.deepEqual(
      found?.operations.map((op) => [op.outcome, op.endMs === null]),
      [
        ['ok', false],
        ['info', true],
      ],
    );
  });
});

describe('reports: text', () => {
  it('escapes control characters and markup', () => {
    assert.equal(plain('a\u001b[2Jb\u2028c\u202ed\u0007'), 'a\\u001b[2Jb\\u2028c\\u202ed\\u0007');
    assert.equal(plain('日本 é 🙂'), '日本 é 🙂');
    assert.equal(plain('\ud800'), '\ufffd');
    assert.equal(
      escapeMarkup(`<a b="c" d='e'>&\u0000`),
      '&lt;a b=&quot;c&quot; d=&#39;e&#39;&gt;&amp;\\u0000',
    );
    assert.equal(show({ a: '\u001b' }), '{"a":"\\u001b"}');
    assert.equal(show(undefined), '');
    assert.equal(show(10n), '(cannot be shown)');
  });

  it('truncates without splitting a surrogate pair', () => {
    assert.equal(shorten('abcdef', 4), 'abc…');
    assert.equal(shorten('ab🙂def', 4), 'ab…');
    assert.equal(shorten('abc', 3), 'abc');
  });

  it('formats durations, counts and percentages', () => {
    assert.deepEqual([null, 0, 0.25, 1, 12.345, 999, 999.7, 1234, 61_000, 200_000].map(duration), [
      '–',
      '0 ms',
      '250 µs',
      '1 ms',
      '12.3 ms',
      '999 ms',
      '1 s',
      '1.23 s',
      '61 s',
      '3 min 20 s',
    ]);
    assert.equal(duration(8 * 3_600_000 - 1000), '8 h 0 min');
    assert.equal(grouped(1234567), '1\u202f234\u202f567');
    // Rounding up to 100% would hide a short outage.
    assert.equal(percent(0.999999), '99.99 %');
    assert.equal(percent(1), '100 %');
  });
});
