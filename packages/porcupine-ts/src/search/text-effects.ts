/**
 * Interns the effects of a partition with the `text` shape: one string with get, put, append and
 * cas (swap).
 */

import type { Model } from '../model.ts';
import type { Operation } from '../operation.ts';
import type { TextShape, TextView } from '../shape.ts';
import type { Effects } from './effects.ts';
import { at, ints } from './ints.ts';
import { none, Parts } from './parts.ts';
import { Observations, PrefixStates } from './texts.ts';

const operationsPerTick = 8192;

export const isIdle = 0;
export const isGet = 1;
export const isPut = 2;
export const isAppend = 3;
export const isSwap = 4;

/** States are the prefix ids of `prefixes`. */
export interface TextEffects {
  readonly prefixes: PrefixStates;
  readonly initial: number;
  readonly initialText: string;
  /** Per effect. */
  readonly kind: Int32Array;
  /** The state that a get or swap observes; 0 for other effects. */
  readonly from: Int32Array;
  /** The state that a put or swap writes; 0 for other effects. */
  readonly to: Int32Array;
  /** The fragment that a put, append or swap writes; `none` for other effects. */
  readonly part: Int32Array;
  readonly parts: Parts;
}

/** Marks an illegal transition. */
const impossible = -1;

export interface TextReading<Input, Output>
  extends Omit<Effects<unknown, Input, Output>, 'register'> {
  readonly text: TextEffects;
}

const nothing: TextView = { kind: 'nothing' };

function viewOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  shape: TextShape<Input, Output>,
  op: Operation<Input, Output>,
): TextView | undefined {
  if (op.kind === 'completed') return shape.view(op.input, op.output, false);
  const view = shape.view(op.input, undefined, true);
  // An indeterminate read-only operation is a no-op.
  return view === undefined && model.readonly?.(op.input, undefined) === true ? nothing : view;
}

class TextReader<State, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #shape: TextShape<Input, Output>;
  readonly #operations: readonly Operation<Input, Output>[];
  readonly #observations = new Observations();
  readonly #parts: Parts;
  /** Effect ids by old value, then by new value. */
  #swaps: Map<string, Map<string, number>> | undefined;
  #idle = none;
  #count = 0;
  /** Per effect: its first operation, its kind, the fragment written and the string observed. */
  readonly #first: Int32Array;
  readonly #kind: Int32Array;
  readonly #part: Int32Array;
  readonly #observation: Int32Array;

  constructor(
    model: Model<State, Input, Output>,
    shape: TextShape<Input, Output>,
    operations: readonly Operation<Input, Output>[],
  ) {
    this.#model = model;
    this.#shape = shape;
    this.#operations = operations;
    const { length } = operations;
    // One extra for the initial value.
    this.#parts = new Parts(length + 1);
    this.#first = ints(length);
    this.#kind = ints(length);
    this.#part = ints(length);
    this.#observation = ints(length);
  }

  /** Undefined if some operation does not fit the shape. */
  read(tick: () => void): TextReading<Input, Output> | undefined {
    const of = ints(this.#operations.length);
    for (let i = 0; i < of.length; i += 1) {
      if (i % operationsPerTick === 0) tick();
      const op = this.#operations[i] as Operation<Input, Output>;
      const view = viewOf(this.#model, this.#shape, op);
      if (view === undefined) return undefined;
      of[i] = this.#effectOf(view, i);
    }
    tick();
    const prefixes = new PrefixStates(this.#observations);
    this.#internReads(of, prefixes);
    tick();
    const inputs: Input[] = [];
    const outputs: (Output | undefined)[] = [];
    inputs.length = this.#count;
    outputs.length = this.#count;
    for (let e = 0; e < this.#count; e += 1) {
      const op = this.#operations[at(this.#first, e)] as Operation<Input, Output>;
      inputs[e] = op.input;
      outputs[e] = op.kind === 'completed' ? op.output : undefined;
    }
    const text = this.#text(prefixes);
    return { of, inputs, outputs, ...hintsOf(text), text };
  }

  #effectOf(view: TextView, i: number): number {
    switch (view.kind) {
      case 'value':
        // A placeholder, which `#internReads` resolves once all reads are known.
        return ~this.#observations.add(view.value);
      case 'put':
        return this.#effectOfPart(this.#parts.puts, isPut, view.value, i);
      case 'append':
        return view.value === ''
          ? this.#noOpEffect(i)
          : this.#effectOfPart(this.#parts.appends, isAppend, view.value, i);
      case 'cas':
        return this.#effectOfSwap(view.from, view.to, i);
      case 'nothing':
        return this.#noOpEffect(i);
    }
  }

  #add(i: number, kind: number, part: number, observation: number): number {
    const effect = this.#count;
    this.#count += 1;
    this.#first[effect] = i;
    this.#kind[effect] = kind;
    this.#part[effect] = part;
    this.#observation[effect] = observation;
    return effect;
  }

  #noOpEffect(i: number): number {
    if (this.#idle === none) this.#idle = this.#add(i, isIdle, none, none);
    return this.#idle;
  }

  #effectOfPart(effects: Int32Array, kind: number, text: string, i: number): number {
    const part = this.#parts.add(text);
    const known = at(effects, part);
    if (known !== none) return known;
    const effect = this.#add(i, kind, part, none);
    effects[part] = effect;
    return effect;
  }

  #effectOfSwap(from: string, to: string, i: number): number {
    this.#swaps ??= new Map();
    let effects = this.#swaps.get(from);
    if (effects === undefined) {
      effects = new Map();
      this.#swaps.set(from, effects);
    }
    let effect = effects.get(to);
    if (effect === undefined) {
      effect = this.#add(i, isSwap, this.#parts.add(to), this.#observations.add(from));
      effects.set(to, effect);
    }
    return effect;
  }

  /** Gives reads of the same string the same effect. */
  #internReads(of: Int32Array, prefixes: PrefixStates): void {
    const byObservation = ints(this.#observations.count).fill(none);
    const byState: (number | undefined)[] = [];
    for (let i = 0; i < of.length; i += 1) {
      if (at(of, i) >= 0) continue;
      const observation = ~at(of, i);
      if (at(byObservation, observation) === none) {
        const state = prefixes.seen(observation);
        byState[state] ??= this.#add(i, isGet, none, observation);
        byObservation[observation] = byState[state];
      }
      of[i] = at(byObservation, observation);
    }
  }

  #text(prefixes: PrefixStates): TextEffects {
    const count = this.#count;
    const kind = this.#kind.subarray(0, count);
    const from = ints(count);
    const to = ints(count);
    for (let e = 0; e < count; e += 1) {
      const code = at(kind, e);
      if (code === isPut || code === isSwap)
        to[e] = prefixes.of(this.#parts.texts[at(this.#part, e)] as string);
      if (at(this.#observation, e) !== none) from[e] = prefixes.seen(at(this.#observation, e));
    }
    return {
      prefixes,
      initial: prefixes.of(this.#shape.initial),
      initialText: this.#shape.initial,
      kind,
      from,
      to,
      part: this.#part,
      parts: this.#parts,
    };
  }
}

/** Derives the hints from each effect's kind. */
function hintsOf({
  kind,
}: TextEffects): Pick<TextReading<unknown, unknown>, 'readonly' | 'blind' | 'total'> {
  const readonly = ints(kind.length);
  const blind = ints(kind.length);
  const total = ints(kind.length);
  for (let e = 0; e < kind.length; e += 1) {
    const code = at(kind, e);
    if (code === isIdle || code === isGet) readonly[e] = 1;
    if (code === isPut) blind[e] = 1;
    if (code !== isGet && code !== isSwap) total[e] = 1;
  }
  return { readonly, blind, total };
}

/** Undefined if some operation does not fit the shape. */
export function readAsText<State, Input, Output>(
  model: Model<State, Input, Output>,
  shape: TextShape<Input, Output>,
  operations: readonly Operation<Input, Output>[],
  tick: () => void,
): TextReading<Input, Output> | undefined {
  return new TextReader(model, shape, operations).read(tick);
}

/** The state after the effect, or -1 if it is illegal. */
export function stepText(text: TextEffects, state: number, effect: number): number {
  switch (at(text.kind, effect)) {
    case isGet:
      return at(text.from, effect) === state ? state : impossible;
    case isPut:
      return at(text.to, effect);
    case isSwap:
      return at(text.from, effect) === state ? at(text.to, effect) : impossible;
    case isAppend:
      return text.prefixes.after(state, text.parts.texts[at(text.part, effect)] ?? '');
    default:
      return state;
  }
}
