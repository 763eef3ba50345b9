import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { listAppend } from '#checkers/list-append';
import { rwRegister } from '#checkers/rw-register';
import { judge, type TransactionsResult } from '#checkers/transactions/judge';
import { listTransactions } from '#checkers/transactions/list-append';
import { consistencyModel } from '#checkers/transactions/models';
import { BadInput } from '#packages/core/errors';
import { readHistory } from '#packages/core/history/index';
import type { History } from '#packages/core/history/operation';
import { stream } from '#packages/core/random/random';
import { useCpuClock } from '#test/support/clock';
import { corpusFolder } from '#test/support/corpus';
import { concurrent, registerSteps, sequential } from '../../checkers/transactions/histories.ts';
import { plant, simulate, simulation } from '../../checkers/transactions/simulate.ts';

const lists = (history: History, ...consistencyModels: string[]): TransactionsResult =>
  listAppend(consistencyModels.length === 0 ? {} : { consistencyModels }).check({
    history,
    timeLimitMs: 60_000,
  }) as TransactionsResult;

const names = (result: TransactionsResult): readonly string[] =>
  Object.keys(result.anomalyCounts).toSorted();

describe('list-append', () => {
  useCpuClock();
  it('is inconclusive without reads, but valid without dependencies', () => {
    for (const history of [[], concurrent(['ax1', 'ay1']), concurrent(['ax1!', 'rx?'])]) {
      assert.equal(lists(history).valid, 'unknown');
      assert.match(lists(history).reason ?? '', /nothing was read/);
    }
    assert.equal(lists(concurrent(['ax1', 'ry'])).valid, true);
  });

  it('checks the requested model, and also reports the anomalies that it allows', () => {
    const skew = concurrent(['rxay1', 'ryax1']);
    assert.equal(lists(skew).valid, false);
    const weak = lists(skew, 'snapshot-isolation');
    assert.equal(weak.valid, true);
    assert.deepEqual(weak.allowedAnomalies, ['G2-item']);
    assert.deepEqual(weak.not, ['repeatable-read']);
    assert.deepEqual(weak.possible, ['snapshot-isolation']);
    assert.equal(lists(skew, 'PL-SI', 'PL-2.99').valid, false);
  });

  it('is inconclusive for a model that forbids anomalies which it cannot detect', () => {
    const skew = concurrent(['rxay1', 'ryax1']);
    // Both transactions update, so the updates have no serial order.
    const { valid, reason } = lists(skew, 'update-serializable');
    assert.equal(valid, 'unknown');
    assert.match(reason ?? '', /found G2-item: whether a history of update-serializable can show/);
    // The history satisfies snapshot isolation, which implies these models.
    assert.equal(lists(skew, 'read-atomic', 'prefix', 'cursor-stability').valid, true);
    // A fractured read.
    const fractured = concurrent(['ax1ay1', 'rx1ry']);
    assert.equal(lists(fractured, 'cursor-stability').valid, 'unknown');
    for (const name of ['read-atomic', 'causal', 'monotonic-atomic-view']) {
      assert.equal(lists(fractured, name).valid, false, name);
    }
    assert.deepEqual(names(lists(fractured, 'monotonic-atomic-view')), ['G-single', 'OTV']);
    assert.equal(lists(concurrent(['ax1ay1', 'ryrx1']), 'monotonic-atomic-view').valid, true);
    assert.equal(lists(fractured, 'read-committed').valid, true);
    assert.equal(lists(fractured, 'parallel-snapshot-isolation').valid, false);
    assert.equal(lists(concurrent(['ax1', 'rx1']), 'causal', 'update-serializable').valid, true);
  });

  it('keeps its verdict when the cycle search runs out of time', () => {
    const history = concurrent(['ax1ry1', 'ax2ay1', 'rx12', 'rzaw1', 'rwaz1']);
    const verdict = (model: string): unknown => {
      let clockReads = 0;
      // The time is up when the search begins.
      const nowMs = (): number => {
        clockReads += 1;
        return clockReads <= 2 ? 0 : 1e9;
      };
      const options = { kind: listTransactions(), timeLimitMs: 1000, memoryLimitBytes: 1e9, nowMs };
      return judge(history, { ...options, models: [consistencyModel(model)] }).valid;
    };
    assert.equal(verdict('read-uncommitted'), true);
    assert.equal(verdict('read-committed'), false);
    assert.equal(verdict('strict-serializable'), false);
  });

  it('uses process and real-time edges only if the model requires them', () => {
    const stale = sequential(['ax1', 'ax2', 'rx1', 'rx12']);
    assert.equal(lists(stale, 'serializable').valid, true);
    assert.deepEqual(names(lists(stale)), ['G-single-realtime']);
    const own = sequential(['0:ax1', '1:ax2', '1:rx1', '2:rx12']);
    assert.deepEqual(names(lists(own, 'strong-session-serializable')), ['G-single-process']);
  });

  it('treats an indeterminate transaction as committed only if it was observed', () => {
    assert.equal(lists(concurrent(['ax1?', 'rx'])).valid, true);
    assert.equal(lists(concurrent(['ax1ay1?', 'rx1', 'ry'])).valid, true);
    assert.deepEqual(names(lists(concurrent(['ax1ay1?', 'rx1ry']))), ['G-single']);
  });

  it('explains a cycle edge by edge, as text and as structured data', () => {
    const [anomaly] = lists(concurrent(['ax1ry1', 'ax2ay1', 'rx12'])).anomalies ?? [];
    assert.equal(anomaly?.name, 'G1c');
    assert.match(
      anomaly?.explanation ?? '',
      /T1 read y as \[1\] and so saw 1, which T2 had appended/,
    );
    assert.match(anomaly?.explanation ?? '', /T1 appended 1 to x and T2 appended 2 after it/);
    assert.deepEqual(
      anomaly?.cycle?.dependencies.map(({ from, to, kind }) => [from, to, kind]),
      [
        [0, 1, 'ww'],
        [1, 0, 'wr'],
      ],
    );
    assert.deepEqual(
      anomaly?.operations.map((op) => op.index),
      [0, 1, 3, 4],
    );
  });

  it('takes initial lists from the options or from the first read', () => {
    const texts = ['rx01', 'ax1', 'rx012', 'ax2'];
    const checkWith = (options: Parameters<typeof listAppend>[0], history = concurrent(texts)) =>
      listAppend(options).check({ history, timeLimitMs: 60_000 }) as TransactionsResult;
    assert.deepEqual(names(checkWith({})), ['garbage-read']);
    assert.equal(checkWith({ init: [0] }).valid, true);
    assert.equal(checkWith({ init: { x: [0] } }).valid, true);
    assert.equal(checkWith({ initFromFirstRead: true }).valid, true);
    const lost = checkWith({ init: [0] }, concurrent(['ax1', 'rx1']));
    assert.deepEqual(names(lost), ['incompatible-order']);
    assert.match(
      lost.anomalies?.[0]?.explanation ?? '',
      /read x as \[1\], although it began as \[0\]/,
    );
  });

  it('can assume per-key linearizability or sequential consistency under a weaker model', () => {
    const checkWith = (history: History, options: Parameters<typeof listAppend>[0]) =>
      listAppend({ consistencyModels: ['serializable'], ...options }).check({
        history,
        timeLimitMs: 60_000,
      }) as TransactionsResult;
    const stale = sequential(['ax1', 'rx', 'rx1']);
    assert.equal(checkWith(stale, {}).valid, true);
    assert.equal(checkWith(stale, { sequentialKeys: true }).valid, true);
    assert.deepEqual(names(checkWith(stale, { linearizableKeys: true })), ['cyclic-versions']);
    const own = sequential(['0:ax1', '0:rx', '1:rx1']);
    assert.deepEqual(names(checkWith(own, { sequentialKeys: true })), ['cyclic-versions']);
    // No read reveals the version order, but real time does: 1 before 2 in x, 2 before 1 in y.
    const unread = sequential(['ax1', 'ax2ay2', 'ay1', 'rz']);
    assert.equal(checkWith(unread, { linearizableKeys: true }).valid, true);
  });

  it('rejects duplicate appends, register writes and unknown models', () => {
    const twice = concurrent(['ax1', 'ax1']);
    assert.throws(
      () => lists(twice),
      (e) => e instanceof BadInput && /written twice/.test(e.message),
    );
    assert.throws(() => lists(concurrent(['wx1'])), BadInput);
    assert.throws(() => lists(concurrent(['rx_'], registerSteps), 'cheese'), BadInput);
    assert.equal(lists(concurrent(['ax1!', 'ax1', 'rx1'])).valid, true);
  });

  it('reports its progress when it reaches the time or memory limit', () => {
    const history = simulate(stream(1, 'budget'), { ...simulation, transactions: 60_000 });
    const late = listAppend().check({ history, timeLimitMs: 0.001 }) as TransactionsResult;
    assert.equal(late.valid, 'unknown');
    assert.match(late.reason ?? '', /checked up to operation \d+ of/);
    const small = listAppend({ memoryLimitBytes: 1_000_000 });
    const part = small.check({ history, timeLimitMs: 60_000 }) as TransactionsResult;
    assert.equal(part.valid, 'unknown');
    assert.ok((part.checkedUpTo ?? 0) > 0 && (part.checkedUpTo ?? 0) < history.length);
    const bad = plant(history, [{ text: 'ax1rx', from: 0, to: 1 }], 'list', 50, 1);
    assert.equal(
      (small.check({ history: bad, timeLimitMs: 60_000 }) as TransactionsResult).valid,
      false,
    );
  });

  it('gives the expected verdict on the recorded histories', async function () {
    const folder = join(corpusFolder(this), 'elle');
    const expected = JSON.parse(readFileSync(join(folder, 'expected.json'), 'utf8')) as {
      readonly files: Readonly<
        Record<
          string,
          {
            readonly opts: { readonly 'consistency-models'?: readonly string[] };
            readonly valid: boolean | null;
            readonly not?: readonly string[];
            readonly 'anomaly-types'?: readonly string[];
          }
        >
      >;
    };
    for (const [file, { opts, valid, ...rest }] of Object.entries(expected.files)) {
      const { history } = await readHistory(join(folder, file));
      const result = lists(history, ...(opts['consistency-models'] ?? []));
      if (valid !== null) assert.equal(result.valid, valid, file);
      if (rest.not) assert.deepEqual(result.not, rest.not, file);
      if (rest['anomaly-types']) assert.deepEqual(names(result), rest['anomaly-types'], file);
    }
    const paper = await readHistory(join(folder, 'paper-example.edn'));
    assert.deepEqual(names(lists(paper.history)), ['G-single']);
  });
});

describe('rw-register', () => {
  useCpuClock();
  const check = (texts: string[], options: Parameters<typeof rwRegister>[0] = {}) =>
    rwRegister(options).check({
      history: sequential(texts, registerSteps),
      timeLimitMs: 60_000,
    }) as TransactionsResult;

  it('infers per-key version orders only on request, or when the model implies them', () => {
    const texts = ['0:wx1wy2', '1:wx2wy1', '0:rx2', '1:ry2'];
    const serializable = { consistencyModels: ['serializable'] };
    assert.equal(check(texts, serializable).valid, true);
    assert.deepEqual(names(check(texts, { ...serializable, sequentialKeys: true })), ['G0']);
    assert.equal(check(texts).valid, false);
  });

  it('an assumption about keys that the history contradicts is reported', () => {
    const found = check(['0:wx1', '0:wx2', '0:rx1'], {
      consistencyModels: ['read-uncommitted'],
      sequentialKeys: true,
    });
    assert.deepEqual(names(found), ['cyclic-versions']);
    assert.equal(found.valid, false);
  });

  it('takes initial values from the options or from the first read', () => {
    const texts = ['rx0', 'wx5', 'rx5', 'ry0'];
    assert.deepEqual(names(check(texts)), ['garbage-read']);
    assert.equal(check(texts, { init: 0 }).valid, true);
    assert.equal(check(texts, { init: { x: 0, y: 0 } }).valid, true);
    assert.deepEqual(names(check(texts, { init: { x: 0 } })), ['garbage-read']);
    assert.equal(check(texts, { initFromFirstRead: true }).valid, true);
    assert.deepEqual(names(check(['wx5', 'rx0'], { init: 0 })), ['G-single-realtime']);
    assert.equal(check(['wx0', 'rx0'], { init: 0 }).valid, true);
    assert.throws(() => check(['wx0', 'wx5', 'rx0'], { init: 0 }), BadInput);
  });

  it('refuses writes of nil', () => {
    const op = { time: 0, process: 0, f: 'txn', value: [['w', 'x', null]] };
    const history: History = [
      { ...op, index: 0, type: 'invoke' },
      { ...op, index: 1, type: 'ok' },
    ];
    assert.throws(() => rwRegister().check({ history, timeLimitMs: 1000 }), BadInput);
  });
});
