/**
 * For every model, an anomaly names an operation that was recorded as failed but whose effect was
 * observed.
 */

import assert from 'node:assert/strict';
import { withReduction } from '#checkers/reduce';
import type { Operation } from '#packages/core/history/operation';
import { checkerFor, checkModels } from '#src/check/models';

type Step = readonly [f: string, value: unknown, type: 'ok' | 'fail', answer?: unknown];

interface Row {
  readonly key?: string;
  readonly steps: readonly Step[];
  readonly names: RegExp;
}

const read = (answer: unknown): Step => ['read', null, 'ok', answer];
const write12: Step = ['write', 12, 'fail'];
const writeOf12 = /The only write of 12, by process \d, is recorded as failed/;

/** Models to which this does not apply, with the reason. */
const others: Readonly<Record<string, string>> = {
  refusals: 'checks the failures themselves',
  'unique-ids': 'a failed request returns no ID',
  echo: 'a request has no effect',
  agreement: 'a failed proposal still counts as proposed',
  monotonic: 'observed values are not matched to increments',
};

const rows: Readonly<Record<string, Row>> = {
  register: { steps: [write12, read(12)], names: writeOf12 },
  'cas-register': { steps: [write12, ['cas', [12, 13], 'ok']], names: writeOf12 },
  sequential: { steps: [write12, read(12)], names: writeOf12 },
  causal: { steps: [write12, read(12)], names: writeOf12 },
  eventual: { steps: [write12, read(12)], names: writeOf12 },
  'multi-register': {
    steps: [
      ['txn', [['w', 'x', 12]], 'fail'],
      ['txn', [['r', 'x', null]], 'ok', [['r', 'x', 12]]],
    ],
    names: /The only txn of \[\["w","x",12\]\]/,
  },
  'rw-register': {
    steps: [
      ['txn', [['w', 'x', 12]], 'fail'],
      ['txn', [['r', 'x', null]], 'ok', [['r', 'x', 12]]],
    ],
    names: /The only txn of \[\["w","x",12\]\]/,
  },
  'list-append': {
    steps: [
      ['txn', [['append', 'x', 12]], 'fail'],
      ['txn', [['r', 'x', null]], 'ok', [['r', 'x', [12]]]],
    ],
    names: /The only txn of \[\["append","x",12\]\]/,
  },
  'long-fork': {
    steps: [
      ['write', [['w', 'x', 12]], 'fail'],
      ['read', [['r', 'x', null]], 'ok', [['r', 'x', 12]]],
    ],
    names: /The only write of \[\["w","x",12\]\]/,
  },
  kv: {
    key: 'k',
    steps: [
      ['append', 'a', 'fail'],
      ['get', null, 'ok', 'a'],
    ],
    names: /The only append of "a"/,
  },
  store: {
    steps: [
      ['write', { f: 'write', name: 'x', value: 12 }, 'fail'],
      ['read', { f: 'read', name: 'x' }, 'ok', { f: 'read', name: 'x', answer: 12 }],
    ],
    names: /The only write of \{"f":"write"/,
  },
  set: { steps: [['add', 12, 'fail'], read([12])], names: /The only add of 12/ },
  'set-full': { steps: [['add', 12, 'fail'], read([12])], names: /The only add of 12/ },
  counter: { steps: [['add', 1, 'ok'], ['add', 5, 'fail'], read(6)], names: /The only add of 5/ },
  'g-counter': { steps: [['add', 5, 'fail'], read(5)], names: /The only add of 5/ },
  'pn-counter': { steps: [['add', -5, 'fail'], read(-5)], names: /The only add of -5/ },
  'counter-bounds': {
    steps: [['add', 1, 'ok'], ['add', 5, 'fail'], read(6)],
    names: /The only add of 5/,
  },
  queue: {
    steps: [
      ['enqueue', 12, 'fail'],
      ['dequeue', null, 'ok', 12],
    ],
    names: /The only enqueue of 12/,
  },
  'total-queue': {
    steps: [
      ['enqueue', 12, 'fail'],
      ['dequeue', null, 'ok', 12],
    ],
    names: /The only enqueue of 12/,
  },
  stack: {
    steps: [
      ['push', 12, 'fail'],
      ['pop', null, 'ok', 12],
    ],
    names: /The only push of 12/,
  },
  mutex: {
    steps: [
      ['acquire', null, 'ok'],
      ['release', null, 'fail'],
      ['acquire', null, 'ok'],
    ],
    names: /The only release, by process 1/,
  },
  lock: {
    steps: [
      ['acquire', null, 'ok', 1],
      ['release', 1, 'fail'],
      ['acquire', null, 'ok', 2],
    ],
    names: /The only release of 1/,
  },
  log: {
    key: 'x',
    steps: [
      ['send', 12, 'fail'],
      ['poll', null, 'ok', [[0, 12]]],
    ],
    names: /The only send of 12/,
  },
  'ack-queue': {
    steps: [
      ['enqueue', 12, 'fail'],
      ['receive', 1, 'ok', [[12, 'r']]],
    ],
    names: /The only enqueue of 12/,
  },
  predicate: {
    steps: [
      ['transact', [['insert', 12, null]], 'fail'],
      ['query', [['select', [12, 13], null]], 'ok', [['select', [12, 13], [12]]]],
    ],
    names: /The only transact of \[\["insert",12/,
  },
  watch: {
    steps: [
      ['commit', { x: 12 }, 'fail'],
      ['poll', { from: 1 }, 'ok', { batches: [[[2, 'x', 12]]] }],
    ],
    names: /The only commit of \{"x":12\}/,
  },
  bank: {
    steps: [
      read({ a: 10, b: 10 }),
      ['transfer', { from: 'a', to: 'b', amount: 5 }, 'fail'],
      read({ a: 5, b: 15 }),
    ],
    names: /The only transfer of \{"from":"a"/,
  },
};

/** A sequential history with one process per call. */
const historyOf = ({ steps, key }: Row): Operation[] =>
  steps
    .flatMap(([f, value, type, answer = value], process) => {
      const about = { process, f, ...(key === undefined ? {} : { key }) };
      return [
        { ...about, type: 'invoke' as const, value },
        { ...about, type, value: answer },
      ];
    })
    .map((line, index) => ({ ...line, index, time: index }));

const bankInit = { init: { a: 10, b: 10 } };

describe('failed operations with observed effects', () => {
  for (const model of checkModels.keys()) {
    if (model in others) continue;
    it(`are named for ${model}`, async () => {
      const row = rows[model] ?? assert.fail(`add a row for the model ${model}, or say why not`);
      const checker = withReduction(checkerFor({ model, ...(model === 'bank' ? bankInit : {}) }));
      const result = await checker.check({ history: historyOf(row), timeLimitMs: 20_000 });
      assert.equal(result.valid, false, result.reason);
      const explanations = (result.anomalies ?? [])
        .map(({ explanation }) => explanation)
        .join('\n');
      assert.match(explanations, row.names);
      assert.match(explanations, /record it as info/);
    });
  }

  it('are not blamed for an unrelated anomaly', async () => {
    const history = historyOf({ steps: [write12, read(13)], names: writeOf12 });
    const checker = withReduction(checkerFor({ model: 'register' }));
    const { valid, anomalies } = await checker.check({ history, timeLimitMs: 20_000 });
    assert.equal(valid, false);
    assert.doesNotMatch(anomalies?.[0]?.explanation ?? '', /recorded as failed/);
  });
});
