/** The model of several registers with atomic read-write transactions. */

import { callText } from '../call-text.ts';
import { type FieldPart, illegal, type Model } from '../model.ts';
import { casRegister } from './register.ts';
import { same, show } from './values.ts';

export type MultiRegisterStep<Value> =
  /** `value` is ignored in an input. In an output it is the value read, or undefined if unknown. */
  | { readonly kind: 'read'; readonly name: string; readonly value?: Value | undefined }
  | { readonly kind: 'write'; readonly name: string; readonly value: Value };

export type MultiRegisterTransaction<Value> = readonly MultiRegisterStep<Value>[];

export type MultiRegisterState<Value> = Readonly<Record<string, Value>>;

const describe = <Value>(steps: MultiRegisterTransaction<Value>, reads: boolean): string => {
  const parts = steps.map((s) =>
    s.kind === 'write'
      ? callText(['write', s.name, show(s.value)])
      : callText(['read', s.name], reads && s.value !== undefined ? show(s.value) : undefined),
  );
  return callText(['txn', parts.join(', ')]);
};

const casSucceeded = { kind: 'swapped', swapped: true } as const;

/**
 * Collapses a transaction's steps on one register into at most one read, write or cas. Undefined if
 * they are internally inconsistent.
 */
function partOf<Value>(
  field: string,
  steps: MultiRegisterTransaction<Value>,
): readonly FieldPart[] | undefined {
  let initialRead: { readonly value: Value } | undefined;
  let current: { readonly value: Value } | undefined;
  let writes = false;
  for (const step of steps) {
    if (step.name !== field) continue;
    if (step.kind === 'write') {
      current = { value: step.value };
      writes = true;
    } else if (step.value !== undefined) {
      if (current !== undefined && !same(current.value, step.value)) return undefined;
      current ??= initialRead = { value: step.value };
    }
  }
  if (current === undefined) return [];
  if (!writes) {
    return [{ field, input: { kind: 'read' }, output: { kind: 'value', value: current.value } }];
  }
  if (initialRead === undefined) {
    return [{ field, input: { kind: 'write', value: current.value }, output: undefined }];
  }
  return [
    {
      field,
      input: { kind: 'cas', from: initialRead.value, to: current.value },
      output: casSucceeded,
    },
  ];
}

function waysOf<Value>(steps: MultiRegisterTransaction<Value>): readonly (readonly FieldPart[])[] {
  const parts: FieldPart[] = [];
  for (const name of new Set(steps.map((step) => step.name))) {
    const some = partOf(name, steps);
    if (some === undefined) return [];
    for (const part of some) parts.push(part);
  }
  return [parts];
}

/**
 * A transaction's steps execute atomically, in order. A register that was never written reads as
 * `missing`.
 */
export const multiRegister = <Value>(
  init: MultiRegisterState<Value>,
  missing: Value,
): Model<
  MultiRegisterState<Value>,
  MultiRegisterTransaction<Value>,
  MultiRegisterTransaction<Value>
> => ({
  name: 'multi-register',
  init: () => init,
  step: (state, input, output) => {
    let after = state;
    for (const s of output ?? input) {
      if (s.kind === 'write') after = { ...after, [s.name]: s.value };
      else if (output !== undefined && s.value !== undefined) {
        const current = Object.hasOwn(after, s.name) ? after[s.name] : missing;
        if (!same(current, s.value)) return illegal;
      }
    }
    return after;
  },
  describe: (input, output) => describe(output ?? input, output !== undefined),
  describeState: show,
  readonly: (input) => input.every((s) => s.kind === 'read'),
  fields: {
    alone: (name, history) => ({
      model: casRegister(Object.hasOwn(init, name) ? init[name] : missing),
      parts: history.map((op) => op.input),
    }),
    ways: (input, output, isUnknown) =>
      waysOf(output === undefined || isUnknown ? input.filter((s) => s.kind === 'write') : output),
  },
  total: (_, output) => output?.every((s) => s.kind === 'write' || s.value === undefined) ?? true,
});
