/** Dispatches to the fast path for the model's shape. */

import type { FastVerdict } from '../fast-path.ts';
import type { Problem } from '../search/problem.ts';
import { decideBuffer } from './buffer.ts';
import { decideCounter } from './counter.ts';
import { decideSet, decideToggle } from './set.ts';
import { timeline } from './timeline.ts';
import { proven, type ShapeVerdict } from './verdict.ts';

/**
 * Returns `unsuited` unless the model has a shape whose fast path covers the history. Throws
 * OutOfTime.
 */
export function decideShape<State, Input, Output>(
  p: Problem<State, Input, Output>,
): FastVerdict<State, Input, Output> {
  const { shape } = p.model;
  if (shape === undefined || shape.kind === 'text') return { kind: 'unsuited' };
  const t = timeline(p);
  const decide = (): ShapeVerdict => {
    switch (shape.kind) {
      case 'toggle':
        return decideToggle(p, t, shape);
      case 'set':
        return decideSet(p, t, shape);
      case 'counter':
        return decideCounter(p, t, shape);
      case 'queue':
      case 'stack':
        return decideBuffer(p, t, shape);
    }
  };
  const verdict = decide();
  p.checkBudget();
  return proven(p, t, verdict);
}
