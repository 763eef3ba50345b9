/** If a transaction reads a list twice, each edge's explanation quotes the relevant read. */

import assert from 'node:assert/strict';
import type { CheckResult } from '#checkers/checker';
import { listAppend } from '#checkers/list-append';
import type { Operation } from '#packages/core/history/operation';

type Line = readonly [process: number, type: Operation['type'], value: unknown];

const lines: readonly Line[] = [
  [
    0,
    'invoke',
    [
      ['r', 'x', null],
      ['r', 'x', null],
    ],
  ],
  [1, 'invoke', [['append', 'x', 1]]],
  [
    0,
    'ok',
    [
      ['r', 'x', []],
      ['r', 'x', [1]],
    ],
  ],
  [1, 'ok', [['append', 'x', 1]]],
];

describe('explanations of transaction cycles', () => {
  it('quote the read that did not see an element, and the one that did', () => {
    const history = lines.map(([process, type, value], index) => {
      return { process, type, f: 'txn', value, index, time: index };
    });
    const { anomalies = [] } = listAppend().check({ history, timeLimitMs: 20_000 }) as CheckResult;
    const explanation = anomalies.find(({ name }) => name.startsWith('G-single'))?.explanation;
    assert.match(explanation ?? '', /read x as \[\] and so did not see 1/);
    assert.match(explanation ?? '', /read x as \[1\] and so saw 1/);
  });
});
