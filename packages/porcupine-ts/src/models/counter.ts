/** The model of a counter. */

import { callText } from '../call-text.ts';
import { illegal, type Model } from '../model.ts';

export type CounterInput =
  /** `delta` may be negative. */
  { readonly kind: 'add'; readonly delta: number } | { readonly kind: 'read' };

/** The value read. */
export type CounterOutput = number;

const describe = (input: CounterInput, output: CounterOutput | undefined): string =>
  input.kind === 'add'
    ? callText(['add', String(input.delta)])
    : callText(['read'], output === undefined ? undefined : String(output));

/** A counter that starts as `init`. Sums must stay integers that a double can hold exactly. */
export const counter = (init = 0): Model<number, CounterInput, CounterOutput> => ({
  name: 'counter',
  init: () => init,
  step: (state, input, output) => {
    if (input.kind === 'add') return state + input.delta;
    return output === undefined || output === state ? state : illegal;
  },
  describe,
  readonly: (input) => input.kind === 'read' || input.delta === 0,
  total: (input, output) => input.kind === 'add' || output === undefined,
  shape: {
    kind: 'counter',
    initial: init,
    view: (input, output) => {
      if (input.kind === 'add') return input.delta === 0 ? { kind: 'nothing' } : input;
      return output === undefined ? { kind: 'nothing' } : { kind: 'read', value: output };
    },
  },
});
