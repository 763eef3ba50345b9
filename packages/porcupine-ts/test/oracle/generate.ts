/** Small random histories: linearizable ones, mutations of those, and arbitrary ones. */

import type { Operation } from '../../src/index.ts';
import type { Random } from './random.ts';
import type { Subject } from './subjects.ts';

export interface Shape {
  /** The maximum number of operations. */
  readonly operations: number;
  /** One in this many operations is indeterminate. */
  readonly unknownIn: number;
  /** Time units between operations. Small values give touching and equal intervals. */
  readonly spread: number;
  /** The bound on an operation's duration, in time units. */
  readonly lasts: number;
}

/** Small enough for the brute-force oracle. */
export const small = (random: Random): Shape => ({
  operations: 6,
  unknownIn: random.pick([3, 5, 100]),
  spread: random.pick([1, 2, 2]),
  lasts: random.pick([2, 4, 6]),
});

/** For comparisons with the general search. */
export const larger = (random: Random): Shape => ({
  operations: 12,
  unknownIn: random.pick([4, 10, 100]),
  spread: random.pick([1, 2, 3]),
  lasts: random.pick([2, 5, 8]),
});

/** Many indeterminate operations, as after a partition. */
export const troubled = (random: Random): Shape => ({
  operations: 8,
  unknownIn: random.pick([2, 2, 3, 5]),
  spread: random.pick([1, 2, 3]),
  lasts: random.pick([2, 4, 6]),
});

/**
 * A linearizable history: a sequential execution, with an interval around each linearization point.
 */
function linearizableHistory<State, Whole, Input, Output>(
  subject: Subject<State, Whole, Input, Output>,
  random: Random,
  shape: Shape,
): Operation<Input, Output>[] {
  const history: Operation<Input, Output>[] = [];
  let state = random.pick(subject.whole.init());
  const count = 1 + random.below(shape.operations);
  for (let n = 0; n < count; n += 1) {
    const input = subject.input(random, n);
    const output = subject.answer(state, input);
    const after = subject.whole.step(state, input, output);
    // A failed operation has no effect, and is omitted.
    if (after.length === 0 || random.oneIn(20)) continue;
    const moment = n * shape.spread;
    const call = moment - random.below(shape.lasts);
    if (random.oneIn(shape.unknownIn)) {
      if (random.oneIn(2)) state = random.pick(after);
      history.push({ kind: 'unknown', input, call });
      continue;
    }
    state = random.pick(after);
    const recorded = random.oneIn(25) ? undefined : output;
    const end = moment + random.below(shape.lasts);
    history.push({ kind: 'completed', input, output: recorded, call, return: end });
  }
  return history;
}

/** Changes one operation's output, interval or input. */
function mutated<State, Whole, Input, Output>(
  subject: Subject<State, Whole, Input, Output>,
  random: Random,
  history: readonly Operation<Input, Output>[],
): Operation<Input, Output>[] {
  const at = random.below(Math.max(1, history.length));
  return history.map((op, i) => {
    if (i !== at || op.kind === 'unknown') return op;
    if (random.oneIn(3)) {
      const call = op.call + random.below(9) - 4;
      return { ...op, call, return: Math.max(call, op.return + random.below(5) - 2) };
    }
    const input = random.oneIn(3) ? subject.input(random, i) : op.input;
    return { ...op, input, output: subject.anyAnswer(random, input) };
  });
}

/** Independent random inputs, outputs and intervals. */
function arbitraryHistory<State, Whole, Input, Output>(
  subject: Subject<State, Whole, Input, Output>,
  random: Random,
  shape: Shape,
): Operation<Input, Output>[] {
  const count = 1 + random.below(shape.operations);
  return Array.from({ length: count }, (_, n): Operation<Input, Output> => {
    const input = subject.input(random, n);
    const call = random.below(10);
    if (random.oneIn(shape.unknownIn)) return { kind: 'unknown', input, call };
    const output = subject.anyAnswer(random, input);
    return { kind: 'completed', input, output, call, return: call + random.below(5) };
  });
}

/** About half of the generated histories are linearizable. */
export function generate<State, Whole, Input, Output>(
  subject: Subject<State, Whole, Input, Output>,
  random: Random,
  shape: Shape,
): Operation<Input, Output>[] {
  const dice = random.below(12);
  if (dice < 3) return arbitraryHistory(subject, random, shape);
  let history = linearizableHistory(subject, random, shape);
  for (let times = dice < 5 ? 0 : dice < 8 ? 2 : 3; times > 0; times -= 1) {
    history = mutated(subject, random, history);
  }
  return history;
}
