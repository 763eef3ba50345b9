/** `--init` is suggested only if an initial value would make the history valid. */

import assert from 'node:assert/strict';
import { missingInit } from '#packages/core/history/index';
import type { Operation } from '#packages/core/history/operation';
import { checkerFor } from '#src/check/models';

/** The hint, computed with the checker that `dissent check` uses. */
const hintFor = (model: string, history: readonly Operation[]): Promise<string | undefined> =>
  missingInit(model, history, async (init) => {
    const { valid } = await checkerFor({ model, init }).check({ history, timeLimitMs: 5000 });
    return valid === true;
  });

type Step = readonly [f: string, value: unknown, answer?: unknown];

const historyOf = (steps: readonly Step[], key?: string): Operation[] =>
  steps
    .flatMap(([f, value, answer = value]) => {
      const about = { process: 0, f, ...(key === undefined ? {} : { key }) };
      return [
        { ...about, type: 'invoke' as const, value },
        { ...about, type: 'ok' as const, value: answer },
      ];
    })
    .map((line, index) => ({ ...line, index, time: index }));

const rows: readonly (readonly [model: string, steps: readonly Step[], init: string])[] = [
  [
    'register',
    [
      ['read', null, 0],
      ['write', 1],
      ['read', null, 1],
    ],
    '--init 0',
  ],
  [
    'cas-register',
    [
      ['cas', [0, 2]],
      ['read', null, 2],
    ],
    '--init 0',
  ],
  ['causal', [['read', null, 7]], '--init 7'],
  ['multi-register', [['txn', [['r', 'x', null]], [['r', 'x', 5]]]], `--init '{"x":5}'`],
  [
    'counter',
    [
      ['add', 1],
      ['read', null, 11],
    ],
    '--init 10',
  ],
  [
    'counter-bounds',
    [
      ['add', 1],
      ['read', null, 11],
    ],
    '--init 10',
  ],
  [
    'set',
    [
      ['add', 1],
      ['read', null, [1, 2]],
    ],
    `--init '[2]'`,
  ],
  [
    'queue',
    [
      ['enqueue', 1],
      ['dequeue', null, 8],
      ['dequeue', null, 9],
    ],
    `--init '[8,9]'`,
  ],
  [
    'stack',
    [
      ['pop', null, 8],
      ['pop', null, 9],
    ],
    `--init '[9,8]'`,
  ],
  [
    'mutex',
    [
      ['release', null],
      ['acquire', null],
    ],
    '--init true',
  ],
];

describe('an initial value', () => {
  for (const [model, steps, init] of rows) {
    it(`is suggested for ${model}`, async () => {
      const sentence = await hintFor(model, historyOf(steps));
      assert.ok(sentence?.endsWith(init), sentence);
    });
  }

  it('is suggested for kv', async () => {
    const sentence = await hintFor('kv', historyOf([['get', null, 'a']], 'k'));
    assert.ok(sentence?.endsWith(`--init '"a"'`), sentence);
  });

  it('is not tried if the history implies none', async () => {
    const wrong: readonly (readonly [model: string, steps: readonly Step[]])[] = [
      [
        'set',
        [
          ['add', 1],
          ['read', null, []],
        ],
      ],
      [
        'queue',
        [
          ['enqueue', 1],
          ['dequeue', null, null],
        ],
      ],
      [
        'multi-register',
        [
          ['txn', [['w', 'x', 1]]],
          ['txn', [['r', 'x', null]]],
        ],
      ],
      [
        'counter',
        [
          ['read', null, 0],
          ['add', 1],
          ['read', null, 0],
        ],
      ],
      [
        'mutex',
        [
          ['acquire', null],
          ['acquire', null],
          ['release', null],
        ],
      ],
    ];
    for (const [model, steps] of wrong) {
      const fits = (init: unknown) =>
        assert.fail(`${model} is rechecked with ${JSON.stringify(init)}`);
      assert.equal(await missingInit(model, historyOf(steps), fits), undefined);
    }
  });

  it('is described as "held initially" for a mutex', async () => {
    const sentence = await hintFor('mutex', historyOf([['release', null]]));
    assert.match(sentence ?? '', /if it was held initially/);
  });

  it('is not suggested if the history would still be invalid', async () => {
    const broken = historyOf([
      ['read', null, 0],
      ['write', 1],
      ['read', null, 0],
    ]);
    assert.equal(await hintFor('register', broken), undefined);
  });
});
