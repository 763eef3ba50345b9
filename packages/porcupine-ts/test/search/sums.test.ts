/** The subset-sum search, for counters with many indeterminate additions. */

import assert from 'node:assert/strict';
import { type CounterInput, check, counter, type Operation } from '../../src/index.ts';
import { random } from '../oracle/random.ts';

type CounterOperation = Operation<CounterInput, number>;

/**
 * One client adds and reads. Another's additions are indeterminate, and half of them take effect
 * late.
 */
function counterHistory(seed: number, lost: number, least: number): readonly CounterOperation[] {
  const rng = random(seed);
  const history: CounterOperation[] = [];
  const due: { readonly delta: number; readonly at: number }[] = [];
  let value = 0;
  for (let n = 0; n < 3 * lost; n += 1) {
    const call = 10 * n;
    const delta = least + rng.below(1000);
    if (n % 3 === 0) {
      history.push({ kind: 'unknown', input: { kind: 'add', delta }, call });
      if (rng.oneIn(2)) due.push({ delta, at: n + rng.below(20) });
    } else if (n % 3 === 1) {
      value += delta;
      const input = { kind: 'add', delta } as const;
      history.push({ kind: 'completed', input, output: undefined, call, return: call + 1 });
    }
    for (const late of due.splice(0)) {
      if (late.at > n) due.push(late);
      else value += late.delta;
    }
    if (n % 9 === 8) {
      const input = { kind: 'read' } as const;
      history.push({ kind: 'completed', input, output: value, call, return: call + 1 });
    }
  }
  return history;
}

describe('a counter with many indeterminate additions', () => {
  for (const [what, least] of [
    ['that only grows', 1],
    ['that goes up and down', -500],
  ] as const) {
    it(`is found linearizable, for one ${what}`, () => {
      for (const seed of [1, 2, 3, 4]) {
        const history = counterHistory(seed, 60, least);
        const result = check(counter(), history);
        assert.equal(result.verdict, 'ok');
      }
    });
  }

  it('is illegal if a read is below the lower bound', () => {
    const history = counterHistory(1, 20, 1);
    const last = history.findLastIndex(
      ({ kind, input }) => kind === 'completed' && input.kind === 'read',
    );
    const corrupted = history.map((op, i) =>
      i === last && op.kind === 'completed' ? { ...op, output: (op.output ?? 0) - 5000 } : op,
    );
    const [part] = check(counter(), corrupted).partitions;
    assert.ok(part?.verdict === 'illegal');
    assert.equal(part.blocked, corrupted[last]);
  });
});
