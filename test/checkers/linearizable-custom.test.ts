import assert from 'node:assert/strict';
import { illegal, linearizable } from 'dissent/checkers';

const tickets = {
  init: { next: 0 },
  step: ({ next }, _op, output) =>
    output === undefined || output === next ? { next: next + 1 } : illegal,
};

function check(options, ...completions) {
  const history = completions
    .flatMap(([type, value, key], process) => [
      { type: 'invoke', process, f: 'take', key },
      { type, process, f: 'take', key, value },
    ])
    .map((op, index) => ({ ...op, index, time: index }));
  return linearizable(options).check({ history, timeLimitMs: 60_000 });
}

describe('linearizable with a custom specification', () => {
  it('checks each key, and allows both outcomes of an indeterminate operation', () => {
    for (const options of [tickets, { model: { ...tickets, init: () => ({ next: 0 }) } }]) {
      assert.equal(check(options, ['ok', 0, 'a'], ['ok', 0, 'b']).valid, true);
      assert.equal(check(options, ['info'], ['ok', 0], ['ok', 2]).valid, true);
      assert.equal(check(options, ['fail'], ['ok', 1]).valid, false);
      assert.equal(check(options, ['info']).valid, 'unknown');
      assert.match(check(options, ['ok', 0], ['ok', 0]).anomalies[0].explanation, /take → 0/);
    }
  });

  it('refuses a step that would make every history pass, or modifies its state', () => {
    for (const step of [
      () => false,
      () => undefined,
      (state) => [false, state],
      async () => illegal,
      (state) => Object.assign(state, { next: 1 }),
      (state) => state.taken.add(1),
    ]) {
      assert.throws(
        () => check({ init: { next: 0, taken: new Set() }, step }, ['ok', 0]),
        /the model's step/,
      );
    }
    assert.throws(() => linearizable({ init: 0 }), /\{ init, step \}/);
  });
});
