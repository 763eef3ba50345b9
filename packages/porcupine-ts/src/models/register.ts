/** The models of a read-write register and a compare-and-set register. */

import { callText } from '../call-text.ts';
import { illegal, type Model, type RegisterView } from '../model.ts';
import { same, show } from './values.ts';

export type RegisterInput<Value> =
  { readonly kind: 'read' } | { readonly kind: 'write'; readonly value: Value };

export type CasRegisterInput<Value> =
  RegisterInput<Value> | { readonly kind: 'cas'; readonly from: Value; readonly to: Value };

export type RegisterOutput<Value> =
  | { readonly kind: 'value'; readonly value: Value }
  /** Whether a cas succeeded. */
  | { readonly kind: 'swapped'; readonly swapped: boolean };

export type CasRegisterModel<Value> = Model<Value, CasRegisterInput<Value>, RegisterOutput<Value>>;

const step = <Value>(
  state: Value,
  input: CasRegisterInput<Value>,
  output: RegisterOutput<Value> | undefined,
) => {
  switch (input.kind) {
    case 'read':
      return output?.kind !== 'value' || same(output.value, state) ? state : illegal;
    case 'write':
      return input.value;
    case 'cas': {
      const swaps = same(state, input.from);
      if (output?.kind === 'swapped' && output.swapped !== swaps) return illegal;
      return swaps ? input.to : state;
    }
  }
};

const view = <Value>(
  input: CasRegisterInput<Value>,
  output: RegisterOutput<Value> | undefined,
  isUnknown: boolean,
): RegisterView<Value> | undefined => {
  switch (input.kind) {
    case 'read':
      return output?.kind === 'value' ? { kind: 'read', value: output.value } : undefined;
    case 'write':
      return input;
    case 'cas':
      return isUnknown || (output?.kind === 'swapped' && output.swapped) ? input : undefined;
  }
};

const describe = <Value>(
  input: CasRegisterInput<Value>,
  output: RegisterOutput<Value> | undefined,
): string => {
  switch (input.kind) {
    case 'read':
      return callText(['read'], output?.kind === 'value' ? show(output.value) : undefined);
    case 'write':
      return callText(['write', show(input.value)]);
    case 'cas':
      return callText(
        ['cas', show([input.from, input.to])],
        output?.kind === 'swapped' && !output.swapped ? 'false' : undefined,
      );
  }
};

/**
 * A register with read, write and compare-and-set, which starts as `init`. Values are plain data.
 */
export const casRegister = <Value>(init: Value): CasRegisterModel<Value> => ({
  name: 'cas-register',
  init: () => init,
  step,
  describe,
  describeState: show,
  readonly: (input, output) =>
    input.kind === 'read' ||
    (input.kind === 'cas' &&
      (same(input.from, input.to) || (output?.kind === 'swapped' && !output.swapped))),
  blind: (input) => input.kind === 'write',
  total: (input, output) =>
    (input.kind === 'read' && output?.kind !== 'value') ||
    (input.kind === 'cas' && output?.kind !== 'swapped'),
  asRegister: view,
  // Declaring a single field enables the field search, which handles many indeterminate operations.
  fields: {
    alone: (_, history) => ({
      model: casRegister(init),
      parts: history.map((op) => op.input),
    }),
    ways: (input, output) => [[{ field: 'value', input, output }]],
  },
});

/** A register that starts as `init` and can be read and written. Values are plain data. */
export const register = <Value>(
  init: Value,
): Model<Value, RegisterInput<Value>, RegisterOutput<Value>> => ({
  ...casRegister(init),
  name: 'register',
});
