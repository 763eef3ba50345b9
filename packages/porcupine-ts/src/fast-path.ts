/**
 * The fast paths: near-linear algorithms that need no search. Each is sound, and complete on its
 * class of histories.
 */

import { decideShape } from './collections/decide.ts';
import type { Operation } from './operation.ts';
import { decideRegister } from './register/register.ts';
import { withIdle } from './search/idle.ts';
import type { Problem } from './search/problem.ts';

export type FastVerdict<State, Input, Output> =
  | { readonly kind: 'ok'; readonly linearization: readonly Operation<Input, Output>[] }
  | FastViolation<State, Input, Output>
  /** No fast path covers this history. */
  | { readonly kind: 'unsuited' };

export interface FastViolation<State, Input, Output> {
  readonly kind: 'illegal';
  /** Cannot be linearized together with everything that returned before it. */
  readonly blocked: Operation<Input, Output>;
  /**
   * A linearization of everything that returned before `blocked`, and its final state, if known.
   */
  readonly before?:
    | {
        readonly order: readonly Operation<Input, Output>[];
        readonly state: State;
      }
    | undefined;
  /** A small set of operations that contradict each other. */
  readonly conflict?: readonly Operation<Input, Output>[];
  /**
   * `blocked` is the first such operation by return and `before` is set, so a search would add
   * nothing.
   */
  readonly isExact?: true | undefined;
  /** All fields except `kind` and `conflict` are computed on first access. */
  readonly isLazy?: true;
}

/**
 * Tries the fast paths. If the partition is `easy` to search, skips those that can only refute.
 * Propagates exceptions from `tick`.
 */
export function decideFast<State, Input, Output>(
  p: Problem<State, Input, Output>,
  tick: () => void,
  easy = false,
): FastVerdict<State, Input, Output> {
  const verdict = decideShape(p);
  const last = verdict.kind === 'unsuited' ? decideRegister(p, tick, easy) : verdict;
  if (last.kind !== 'ok' || p.idle.length === 0) return last;
  return { kind: 'ok', linearization: withIdle(p, last.linearization, true) };
}
