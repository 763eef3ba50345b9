/** A complete search specialized for one data type, used when the general search proves hard. */

import type { Explanation } from '../explanation.ts';
import type { Operation } from '../operation.ts';
import type { Progress } from './search.ts';

export interface SpecializedSearch<State, Input, Output> {
  readonly steps: number;
  /** After `illegal`: a small set of contradictory operations, if known. */
  readonly conflict: readonly Operation<Input, Output>[] | undefined;
  /** Runs this many steps. Throws OutOfTime and the model's exceptions. */
  run(steps: number, memoryLimitBytes: number): Progress;
  /** After `ok`. */
  linearization(): readonly Operation<Input, Output>[];
  /** After `illegal`. May take a while. */
  explanation(): Explanation<State, Input, Output>;
}
