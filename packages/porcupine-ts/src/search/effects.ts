/** Interns operations as effects: operations that behave identically share an effect id. */

import type { Interner } from '../intern.ts';
import type { Model } from '../model.ts';
import type { Operation } from '../operation.ts';
import { at, copied, ints } from './ints.ts';
import { StructuralIds } from './numbers.ts';
import { PairTable } from './pairs.ts';
import { stateInterner } from './states.ts';
import { readAsText, type TextEffects } from './text-effects.ts';

const operationsPerTick = 8192;

/** No value. */
export const none = -1;

/**
 * The effects as register operations on value ids: a read observes `from`, a write stores `to`, and
 * a cas does both.
 */
export interface RegisterEffects<State> {
  /** Per effect; `none` for a write. */
  readonly from: Int32Array;
  /** Per effect; `none` for a read, and for a cas from a value to itself. */
  readonly to: Int32Array;
  readonly values: Interner<State>;
  readonly initial: number;
}

export interface Effects<State, Input, Output> {
  /** The effect of each operation. */
  readonly of: Int32Array;
  /** A representative input and output per effect. */
  readonly inputs: readonly Input[];
  readonly outputs: readonly (Output | undefined)[];
  /** The model's hints per effect, as 0 or 1. */
  readonly readonly: Int32Array;
  readonly blind: Int32Array;
  /** Legal in every state. */
  readonly total: Int32Array;
  /** Set if every operation has a register view. */
  readonly register: RegisterEffects<State> | undefined;
  /** Set if every operation fits the `text` shape. */
  readonly text: TextEffects | undefined;
}

/** Derives the hints from register semantics. */
export function registerHints({
  from,
  to,
}: Pick<RegisterEffects<unknown>, 'from' | 'to'>): Pick<
  Effects<unknown, unknown, unknown>,
  'readonly' | 'blind' | 'total'
> {
  const readonly = ints(from.length);
  const blind = ints(from.length);
  const total = ints(from.length);
  for (let e = 0; e < from.length; e += 1) {
    const isUnconditional = at(from, e) === none;
    const changes = at(to, e) !== none;
    if (!changes) readonly[e] = 1;
    if (isUnconditional && changes) blind[e] = 1;
    if (isUnconditional) total[e] = 1;
  }
  return { readonly, blind, total };
}

/** Interns effects through the model's `asRegister`. */
class RegisterReader<State, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #values: Interner<State>;
  readonly #known = new PairTable();
  readonly #inputs: Input[] = [];
  readonly #outputs: (Output | undefined)[] = [];
  readonly #from: number[] = [];
  readonly #to: number[] = [];

  constructor(model: Model<State, Input, Output>) {
    this.#model = model;
    this.#values = stateInterner(model);
  }

  /** Undefined if some operation has no register view. */
  read(
    operations: readonly Operation<Input, Output>[],
    tick: () => void,
  ): Effects<State, Input, Output> | undefined {
    const initial = this.#values.idOf(this.#model.init());
    const of = ints(operations.length);
    for (let i = 0; i < operations.length; i += 1) {
      if (i % operationsPerTick === 0) tick();
      const effect = this.#effectOf(operations[i] as Operation<Input, Output>);
      if (effect === none) return undefined;
      of[i] = effect;
    }
    const from = copied(this.#from);
    const to = copied(this.#to);
    return {
      of,
      inputs: this.#inputs,
      outputs: this.#outputs,
      ...registerHints({ from, to }),
      register: { from, to, values: this.#values, initial },
      text: undefined,
    };
  }

  #effectOf(op: Operation<Input, Output>): number {
    const isUnknown = op.kind === 'unknown';
    const output = isUnknown ? undefined : op.output;
    const view = this.#model.asRegister?.(op.input, output, isUnknown);
    if (view === undefined) {
      // A read-only operation that is indeterminate or always legal is a no-op.
      const isIdle =
        this.#model.readonly?.(op.input, output) === true &&
        (isUnknown || this.#model.total?.(op.input, output) === true);
      return isIdle ? this.#effect(none, none, op.input, output) : none;
    }
    const from =
      view.kind === 'write'
        ? none
        : this.#values.idOf(view.kind === 'cas' ? view.from : view.value);
    const written =
      view.kind === 'read' ? none : this.#values.idOf(view.kind === 'cas' ? view.to : view.value);
    const to = written === from ? none : written;
    return this.#effect(from, to, op.input, output);
  }

  #effect(from: number, to: number, input: Input, output: Output | undefined): number {
    const effect = this.#known.numberOf(from, to, this.#inputs.length);
    if (effect < this.#inputs.length) return effect;
    this.#inputs.push(input);
    this.#outputs.push(output);
    this.#from.push(from);
    this.#to.push(to);
    return effect;
  }
}

/** Initial table capacities, sized for short histories. */
const pairsPerOperation = 4;
const firstPairs = 128;

function genericEffects<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  tick: () => void,
): Effects<State, Input, Output> {
  const of = ints(operations.length);
  const inputs: Input[] = [];
  const outputs: (Output | undefined)[] = [];
  const numbers = new StructuralIds(
    tick,
    Math.min(pairsPerOperation * operations.length, firstPairs),
  );
  const known = new PairTable(Math.min(operations.length, firstPairs));
  for (let i = 0; i < operations.length; i += 1) {
    if (i % operationsPerTick === 0) tick();
    const op = operations[i] as Operation<Input, Output>;
    const output = op.kind === 'completed' ? op.output : undefined;
    const effect = known.numberOf(numbers.of(op.input), numbers.of(output), inputs.length);
    of[i] = effect;
    if (effect < inputs.length) continue;
    inputs.push(op.input);
    outputs.push(output);
  }
  const readonly = ints(inputs.length);
  const blind = ints(inputs.length);
  const total = ints(inputs.length);
  for (let e = 0; e < inputs.length; e += 1) {
    if (e % operationsPerTick === 0) tick();
    const input = inputs[e] as Input;
    if (model.readonly?.(input, outputs[e]) === true) readonly[e] = 1;
    if (model.blind?.(input, outputs[e]) === true) blind[e] = 1;
    if (blind[e] === 1 || model.total?.(input, outputs[e]) === true) total[e] = 1;
  }
  return { of, inputs, outputs, readonly, blind, total, register: undefined, text: undefined };
}

/** Propagates exceptions from `tick`. */
export function effects<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  tick: () => void,
): Effects<State, Input, Output> {
  if (model.shape?.kind === 'text') {
    const found = readAsText(model, model.shape, operations, tick);
    if (found !== undefined) return { ...found, register: undefined };
  }
  if (model.asRegister !== undefined) {
    const found = new RegisterReader(model).read(operations, tick);
    if (found !== undefined) return found;
  }
  return genericEffects(model, operations, tick);
}
