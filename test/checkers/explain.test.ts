/** How explanations describe operations. */

import assert from 'node:assert/strict';
import { did, span } from '#checkers/linearizable/explain';
import type { Operation } from '#packages/core/history/operation';
import type { Pair } from '#packages/core/history/pairs';

type End = Pick<Operation, 'type' | 'value' | 'error'>;

const pair = (f: string, value: unknown, end: End): Pair => {
  const about = { process: 0, f };
  return {
    invoke: { ...about, index: 0, time: 0, type: 'invoke', value },
    completion: { ...about, index: 1, time: 1, ...end },
  };
};

describe('the description of an operation', () => {
  it('shows null only if it was written or returned', () => {
    const rows: readonly (readonly [
      f: string,
      argument: unknown,
      answer: unknown,
      words: string,
    ])[] = [
      ['write', null, null, 'write null'],
      ['write', 3, null, 'write 3'],
      ['write', 3, 3, 'write 3'],
      ['delete', null, null, 'delete'],
      ['acquire', null, null, 'acquire'],
      ['read', null, null, 'read → null'],
      ['dequeue', null, null, 'dequeue → null'],
      ['read', null, 3, 'read → 3'],
    ];
    for (const [f, argument, value, words] of rows) {
      assert.equal(did(pair(f, argument, { type: 'ok', value })), `${words} by process 0`);
    }
  });

  it('says "indeterminate" only for info', () => {
    const from = 'from step 0';
    const refused = { type: 'fail', error: 'precondition: 3 is there' } as const;
    assert.equal(span(pair('cas', [1, 2], refused)), `${from} to step 1, refused`);
    assert.equal(span(pair('cas', [1, 2], { type: 'fail' })), `${from} to step 1, failed`);
    assert.equal(span(pair('cas', [1, 2], { type: 'ok' })), `${from} to step 1`);
    assert.equal(span(pair('cas', [1, 2], { type: 'info' })), `${from} on, indeterminate`);
  });
});
