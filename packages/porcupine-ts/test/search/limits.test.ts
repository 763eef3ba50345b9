/**
 * Every long computation polls the deadline. The tests count polls, because times are unreliable on
 * a busy machine.
 */

import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { OutOfTime, paced } from '../../src/budget.ts';
import { FieldBeam } from '../../src/fields/beam.ts';
import { fieldDecision } from '../../src/fields/decide.ts';
import { type Layout, layout } from '../../src/fields/layout.ts';
import { casRegister, check, type Model, type Operation } from '../../src/index.ts';
import { problem } from '../../src/search/problem.ts';
import { Search } from '../../src/search/search.ts';
import { SpeculativeSearch } from '../../src/search/speculative.ts';
import { endless, log } from '../support/endless.ts';
import { registerHistory } from '../support/generated.ts';

const memoryLimitBytes = 2 ** 28;

/** Counts polls, and throws at poll `stopAt`. */
function clock(stopAt = Infinity): { readonly tick: () => void; readonly polls: () => number } {
  let polls = 0;
  const tick = (): void => {
    polls += 1;
    if (polls >= stopAt) throw new OutOfTime();
  };
  return { tick, polls: () => polls };
}

const register = (operations: number, unknown = 0): Operation<never, never>[] =>
  registerHistory({
    operations,
    clients: 20,
    values: 5,
    read: 0.4,
    write: 0.4,
    unknown,
    seed: 9,
  }) as Operation<never, never>[];

const layoutOf = (history: readonly Operation<never, never>[]): Layout =>
  layout(problem(casRegister(0), history, () => {})) as Layout;

/** A log model that counts its steps. */
function counted(): { readonly model: typeof log; readonly steps: () => number } {
  let steps = 0;
  const model: typeof log = {
    init: () => log.init(),
    step: (state, input, output) => {
      steps += 1;
      return log.step(state, input, output);
    },
  };
  return { model, steps: () => steps };
}

describe('a limit', () => {
  it('is polled before every step of a slow model', () => {
    const { model, steps } = counted();
    const p = { ...problem(model, endless('a'), () => {}), tick: clock(1000).tick };
    assert.throws(() => new Search(p).run(1e6, memoryLimitBytes), OutOfTime);
    // Preprocessing uses a few polls too.
    assert.ok(steps() < 1000 && steps() > 950, `${steps()} steps`);
  });

  it('is polled by the speculative search, which does not swallow the timeout', () => {
    const { model, steps } = counted();
    const p = problem(model, endless('a'), () => {});
    const search = new Search(p);
    search.run(100, memoryLimitBytes);
    const before = steps();
    const speculative = new SpeculativeSearch({ ...p, tick: clock(500).tick }, search.transitions);
    assert.throws(() => {
      while (speculative.run(100, memoryLimitBytes) === 'paused');
    }, OutOfTime);
    assert.ok(steps() - before < 500);
  });

  it('can be imposed by throwing from onProgress, and the error reaches the caller', () => {
    const history = endless('a', 12);
    let isLate = false;
    const onProgress = (): void => {
      isLate = true;
      throw new RangeError('enough');
    };
    assert.throws(() => check(log, history, { onProgress }), /enough/);
    assert.ok(isLate);
  });

  it('is polled at every step of the beam', () => {
    const { tick, polls } = clock();
    const fields = layoutOf(register(2000, 0.1));
    const beam = new FieldBeam({ ...fields, problem: { ...fields.problem, tick } });
    beam.run(500, memoryLimitBytes);
    assert.ok(polls() >= beam.steps, `${polls()} polls in ${beam.steps} steps`);
  });

  it('is polled repeatedly while a long history is preprocessed', () => {
    const history = register(60_000).reverse();
    const opaque: Model<number, never, never> = {
      init: () => 0,
      step: (state) => state,
    };
    for (const model of [casRegister(0), opaque] as const) {
      const { tick, polls } = clock();
      problem<number, never, never>(model as typeof opaque, history, tick);
      assert.ok(polls() > 20, `${polls()} polls`);
      for (const stopAt of [1, 5, 10, 15, 20]) {
        const stop = clock(stopAt).tick;
        assert.throws(() => problem(model as typeof opaque, history, stop), OutOfTime);
      }
    }
  });

  it('preserves the partial linearization found so far', () => {
    for (const stopAt of [20, 50, 1000, 5000]) {
      const p = { ...problem(log, endless('a'), () => {}), tick: clock(stopAt).tick };
      const search = new Search(p);
      assert.throws(() => search.run(1e6, memoryLimitBytes), OutOfTime);
      const placed = search.order().length;
      assert.ok(placed <= 40 && (stopAt < 1000 || placed === 40), `${placed} placed`);
    }
  });

  it("still counts the beam's steps after it has failed", () => {
    const fields = fieldDecision(problem(casRegister(0), register(2000, 0.1), () => {}));
    assert.ok(fields !== undefined);
    const stepsOfSlice = (): number => {
      const before = fields.steps;
      assert.equal(fields.run(256, memoryLimitBytes), 'paused');
      assert.ok(fields.steps >= before + 256, `${before} steps, then ${fields.steps}`);
      return fields.steps - before;
    };
    // The beam adds four steps to each one of the field search.
    while (stepsOfSlice() < 5 * 256);
    const beam = mock.method(FieldBeam.prototype, 'run', () => 'failed');
    try {
      for (let slice = 0; slice < 3; slice += 1) stepsOfSlice();
      assert.equal(beam.mock.callCount(), 1);
    } finally {
      beam.mock.restore();
    }
  });

  it('on memory stops the beam', () => {
    const beam = new FieldBeam(layoutOf(register(5000, 0.1)));
    let end = beam.run(100, memoryLimitBytes);
    while (end === 'paused' && beam.bytes <= 10_000) end = beam.run(100, memoryLimitBytes);
    assert.ok(beam.bytes > 10_000, `${beam.bytes} bytes`);
    assert.equal(beam.run(100, 1000), 'failed');
  });

  it('promptly stops a model that takes 1 ms per step', () => {
    const slow: typeof log = {
      init: () => log.init(),
      step: (state, input, output) => {
        const end = performance.now() + 1;
        while (performance.now() < end);
        return log.step(state, input, output);
      },
    };
    const result = check(slow, endless('a'), { timeLimitMs: 100 });
    assert.equal(result.verdict, 'unknown');
    // 256 steps would take far longer than the limit. A busy machine only lowers the count.
    assert.ok(result.steps < 256, `${result.steps} steps`);
  });
});

describe('a paced clock', () => {
  it('polls on every call when calls are slow, and rarely when they are fast', () => {
    const quick = clock();
    const tick = paced(quick.tick);
    for (let i = 0; i < 100_000; i += 1) tick();
    assert.ok(quick.polls() < 20_000, `${quick.polls()} polls`);
    const slow = clock();
    const often = paced(slow.tick);
    for (let i = 0; i < 20; i += 1) {
      const end = performance.now() + 15;
      while (performance.now() < end);
      often();
    }
    assert.equal(slow.polls(), 20);
  });
});
