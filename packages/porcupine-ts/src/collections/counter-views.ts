/** Classifies a counter's effects as additions, reads and no-ops. */

import type { Problem } from '../search/problem.ts';
import type { CounterShape, CounterView } from '../shape.ts';
import type { Timeline } from './timeline.ts';

export interface CounterViews {
  readonly initial: number;
  /** By effect. */
  readonly views: readonly CounterView[];
  /** The distinct deltas. */
  readonly amounts: ReadonlySet<number>;
}

/** Undefined if an operation does not fit the shape, or if sums might not be safe integers. */
export function counterViews<State, Input, Output>(
  p: Problem<State, Input, Output>,
  t: Timeline,
  shape: CounterShape<Input, Output>,
): CounterViews | undefined {
  const { initial } = shape;
  const views: CounterView[] = [];
  const amounts = new Set<number>();
  let largest = Math.abs(initial);
  for (const [e, input] of p.inputs.entries()) {
    t.tick();
    const one = shape.view(input, p.outputs[e]);
    if (one === undefined) return undefined;
    views.push(one);
    if (one.kind !== 'add') continue;
    amounts.add(one.delta);
    largest = Math.max(largest, Math.abs(one.delta));
  }
  const isExact = Number.isSafeInteger(initial) && [...amounts].every(Number.isSafeInteger);
  if (!isExact || !Number.isSafeInteger(largest * (t.count + 1))) return undefined;
  return { initial, views, amounts };
}
