/**
 * A vacuous history, in which no response could have been wrong, must be inconclusive. There is one
 * row per model of `dissent check`.
 */

import assert from 'node:assert/strict';
import type { Operation } from '#packages/core/history/operation';
import { checkerFor, checkModels } from '#src/check/models';

/** An invocation and its outcome: `{ ok: result }`, 'fail' or 'info'. */
type Call = readonly [
  f: string,
  value: unknown,
  outcome: { readonly ok: unknown } | 'fail' | 'info',
];

interface Row {
  readonly key?: string;
  /** Calls that form a vacuous history. */
  readonly nothing: readonly Call[];
  /** Additional calls that make it checkable. */
  readonly something: readonly Call[];
}

const write = (value: unknown): Call => ['write', value, { ok: value }];
const transaction = (steps: unknown, answer: unknown): Call => ['txn', steps, { ok: answer }];

const register: Row = {
  nothing: [write(1), ['read', null, 'fail'], ['read', null, 'info'], ['write', 2, 'fail']],
  something: [['read', null, { ok: 1 }]],
};

const bounds: Row = {
  nothing: [
    ['add', 1, { ok: 1 }],
    ['read', null, 'info'],
  ],
  something: [['read', null, { ok: 1 }]],
};

const rows: Readonly<Record<string, Row>> = {
  register,
  agreement: {
    nothing: [
      ['decide', 1, 'info'],
      ['decide', 2, 'fail'],
    ],
    something: [['decide', 3, { ok: 1 }]],
  },
  echo: { nothing: [['echo', 'a', 'info']], something: [['echo', 'b', { ok: 'b' }]] },
  'cas-register': {
    nothing: [...register.nothing, ['cas', [1, 2], 'fail'], ['cas', [1, 3], 'info']],
    something: [['cas', [1, 4], { ok: [1, 4] }]],
  },
  'multi-register': {
    nothing: [transaction([['w', 'x', 1]], [['w', 'x', 1]]), ['txn', [['r', 'x', null]], 'fail']],
    something: [transaction([['r', 'x', null]], [['r', 'x', 1]])],
  },
  kv: {
    key: 'k',
    nothing: [
      ['put', 'a', { ok: 'a' }],
      ['append', 'b', { ok: 'b' }],
      ['get', null, 'info'],
    ],
    something: [['get', null, { ok: 'ab' }]],
  },
  set: {
    nothing: [
      ['add', 1, { ok: 1 }],
      ['remove', 1, { ok: 1 }],
      ['read', null, 'fail'],
    ],
    something: [['contains', 1, { ok: false }]],
  },
  counter: {
    nothing: [
      ['add', 1, { ok: 1 }],
      ['read', null, 'info'],
    ],
    something: [['read', null, { ok: 1 }]],
  },
  queue: {
    nothing: [
      ['enqueue', 1, { ok: 1 }],
      ['dequeue', null, 'fail'],
    ],
    something: [['dequeue', null, { ok: 1 }]],
  },
  stack: {
    nothing: [
      ['push', 1, { ok: 1 }],
      ['pop', null, 'fail'],
    ],
    something: [['pop', null, { ok: 1 }]],
  },
  mutex: {
    nothing: [
      ['acquire', null, 'fail'],
      ['acquire', null, 'info'],
    ],
    something: [['acquire', null, { ok: null }]],
  },
  store: {
    nothing: [
      [
        'write',
        { f: 'write', name: 'x', value: 1 },
        { ok: { f: 'write', name: 'x', value: 1, answer: null } },
      ],
      ['read', { f: 'read', name: 'x' }, 'info'],
    ],
    something: [['read', { f: 'read', name: 'x' }, { ok: { f: 'read', name: 'x', answer: 1 } }]],
  },
  'list-append': {
    nothing: [
      transaction([['append', 'x', 1]], [['append', 'x', 1]]),
      ['txn', [['r', 'x', null]], 'info'],
    ],
    something: [transaction([['r', 'x', null]], [['r', 'x', [1]]])],
  },
  'rw-register': {
    nothing: [transaction([['w', 'x', 1]], [['w', 'x', 1]]), ['txn', [['r', 'x', null]], 'fail']],
    something: [transaction([['r', 'x', null]], [['r', 'x', 1]])],
  },
  'set-full': {
    nothing: [
      ['add', 1, { ok: 1 }],
      ['read', null, 'fail'],
    ],
    something: [['read', null, { ok: [1] }]],
  },
  'counter-bounds': bounds,
  'total-queue': {
    nothing: [
      ['enqueue', 1, 'fail'],
      ['dequeue', null, 'info'],
    ],
    something: [
      ['enqueue', 2, { ok: 2 }],
      ['drain', null, { ok: [2] }],
    ],
  },
  lock: {
    nothing: [
      ['acquire', null, 'fail'],
      ['acquire', null, 'info'],
    ],
    something: [['acquire', null, { ok: 7 }]],
  },
  refusals: {
    nothing: [write(1), ['cas', [1, 2], { ok: [1, 2] }], ['cas', [5, 6], 'info']],
    something: [['cas', [7, 8], 'fail']],
  },
  'unique-ids': {
    nothing: [
      ['generate', null, 'fail'],
      ['generate', null, { ok: 1 }],
    ],
    something: [['generate', null, { ok: 2 }]],
  },
  monotonic: {
    key: 'x',
    nothing: [
      ['inc', null, 'info'],
      ['read', null, 'fail'],
    ],
    something: [
      ['read', null, { ok: 0 }],
      ['read', null, { ok: 1 }],
    ],
  },
  'long-fork': {
    nothing: [
      ['write', [['w', 'x', 1]], { ok: [['w', 'x', 1]] }],
      ['read', [['r', 'x', null]], 'fail'],
    ],
    something: [['read', [['r', 'x', null]], { ok: [['r', 'x', 1]] }]],
  },
  log: {
    key: 'x',
    nothing: [
      ['send', 1, { ok: [0, 1] }],
      ['poll', null, 'info'],
    ],
    something: [['poll', null, { ok: [[0, 1]] }]],
  },
  'ack-queue': {
    nothing: [
      ['enqueue', 1, 'info'],
      ['receive', 1, { ok: [] }],
    ],
    something: [
      ['receive', 1, { ok: [[1, 'r']] }],
      ['ack', [[1, 'r']], { ok: [[1, 'r']] }],
    ],
  },
  predicate: {
    nothing: [
      ['transact', [['insert', 1, null]], { ok: [['insert', 1, null]] }],
      ['query', [['select', [1, 2], null]], 'fail'],
    ],
    something: [['query', [['select', [1, 2], null]], { ok: [['select', [1, 2], [1]]] }]],
  },
  watch: {
    nothing: [
      ['commit', { x: 1 }, { ok: { revision: 2 } }],
      ['poll', { from: 2 }, { ok: { batches: [] } }],
    ],
    something: [['poll', { from: 2 }, { ok: { batches: [[[2, 'x', 1]]] } }]],
  },
  causal: register,
  eventual: register,
  sequential: register,
  'g-counter': bounds,
  'pn-counter': bounds,
  bank: {
    nothing: [
      ['transfer', { from: 'a', to: 'b', amount: 1 }, { ok: { from: 'a', to: 'b', amount: 1 } }],
      ['read', null, 'info'],
    ],
    something: [['read', null, { ok: { a: 1, b: 2 } }]],
  },
};

const fault: Omit<Operation, 'index' | 'time'> = { process: 'nemesis', type: 'info', f: 'kill' };

/** A fault, then the calls in sequence with one process each. */
function historyOf(calls: readonly Call[], key: string | undefined): Operation[] {
  const about = key === undefined ? {} : { key };
  const lines = calls.flatMap(([f, value, outcome], process) => {
    const type = typeof outcome === 'string' ? outcome : 'ok';
    const answer = typeof outcome === 'string' ? value : outcome.ok;
    const error = type === 'fail' ? { error: 'precondition: it was refused' } : {};
    return [
      { process, type: 'invoke' as const, f, value, ...about },
      { process, type, f, value: answer, ...about, ...error } as const,
    ];
  });
  return [fault, ...lines].map((line, index) => ({ ...line, index, time: index }));
}

const check = (model: string, calls: readonly Call[], key?: string) =>
  checkerFor({ model }).check({ history: historyOf(calls, key), timeLimitMs: 5000 });

describe('a vacuous history', () => {
  for (const model of checkModels.keys()) {
    it(`is inconclusive for ${model}, and valid once a checkable response is added`, async () => {
      const row = rows[model];
      assert.ok(row !== undefined, `add a row for the model ${model}`);
      const { nothing, something, key } = row;
      for (const calls of [[], nothing]) {
        const { valid, reason, provesNothing } = await check(model, calls, key);
        assert.deepEqual({ valid, provesNothing }, { valid: 'unknown', provesNothing: true });
        assert.match(reason ?? '', /^nothing was (?:checked|read)/);
      }
      const { valid, reason } = await check(model, [...nothing, ...something], key);
      assert.equal(valid, true, reason);
    });
  }

  it('says what the history lacks and what it has instead', async () => {
    const { reason } = await check('register', register.nothing);
    assert.match(reason ?? '', /successful read.*Of 4 operations 1 succeeded \(write\), 2 failed/);
  });
});
