/** Checking time and memory must scale linearly on highly repetitive histories. */

import assert from 'node:assert/strict';
import type { Operation } from '#packages/core/history/operation';
import { checkerFor } from '#src/check/models';
import { useCpuClock } from '#test/support/clock';

const many = 130_000;

type Step = readonly [type: 'invoke' | 'ok', f: string, value: unknown, key?: string];

const history = (steps: readonly Step[]): Operation[] =>
  steps.map(([type, f, value, key], index) => ({
    index,
    time: index,
    type,
    // The first operation never completes.
    process: index === 0 ? 1 : 0,
    f,
    value,
    ...(key === undefined ? {} : { key }),
  }));

const repeated = (step: (i: number) => readonly Step[]): readonly Step[] =>
  Array.from({ length: many }, (_, i) => step(i)).flat();

const repeatedCall = (f: string, argument: unknown, answer: unknown) =>
  repeated(() => [
    ['invoke', f, argument],
    ['ok', f, answer],
  ]);

const pending = (f: string, value: unknown, key?: string): Step =>
  key === undefined ? ['invoke', f, value] : ['invoke', f, value, key];

/** The steps are built on demand, or the worker would keep them for all later files. */
const cases: readonly (readonly [
  name: string,
  model: string,
  valid: boolean,
  steps: () => readonly Step[],
])[] = [
  [
    'reads of a pending write',
    'register',
    true,
    () => [pending('write', 1), ...repeatedCall('read', null, 1)],
  ],
  ...[many, many - 1].map(
    (length) =>
      [
        `appends of the same text, of which a get shows ${length}`,
        'kv',
        length === many,
        () => [
          pending('get', null, 'other'),
          ...repeated(() => [
            ['invoke', 'append', 'x', 'k'],
            ['ok', 'append', null, 'k'],
          ]),
          ['invoke', 'get', null, 'k'],
          ['ok', 'get', 'x'.repeat(length), 'k'],
        ],
      ] as const,
  ),
  [
    'refused releases of a lock that is held',
    'lock',
    false,
    () => [
      pending('acquire', null),
      ['invoke', 'acquire', null],
      ['ok', 'acquire', 1],
      ...repeatedCall('release', 1, false),
    ],
  ],
  [
    'counters',
    'monotonic',
    true,
    () => [
      pending('read', null, 'k'),
      ...repeated((i) => [
        ['invoke', 'inc', null, `k${i}`],
        ['ok', 'inc', 1, `k${i}`],
      ]),
    ],
  ],
];

describe('a very long, repetitive history', () => {
  useCpuClock();
  for (const [name, model, valid, steps] of cases) {
    it(`is checked in time: ${name}`, async () => {
      const context = { history: history(steps()), timeLimitMs: 60_000 };
      const result = await checkerFor({ model }).check(context);
      assert.equal(result.valid, valid, result.reason);
    });
  }
});
