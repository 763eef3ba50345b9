/**
 * Infers likely hints for a model that declares few, by sampling each effect in a few states.
 *
 * Inferred hints only prune the speculative search (`speculative.ts`), whose witness is verified by
 * replay. A wrong hint can therefore lose a witness, but never cause a wrong verdict.
 */

import type { Interner } from '../intern.ts';
import { illegal, type Model } from '../model.ts';
import { none } from './effects.ts';
import type { EffectGrowth } from './growth.ts';
import { at, ints } from './ints.ts';
import type { Problem } from './problem.ts';
import { candidateStates, extendsState, isSequence } from './sequences.ts';
import { stateInterner } from './states.ts';
import type { Transitions } from './transitions.ts';

/** The sample size. */
const maxStates = 6;
/** With fewer states, nothing is inferred. */
const minStates = 3;

/** Marks an effect whose resulting state varies. */
const differing = -2;

/** How one effect behaved in the sampled states. */
interface Sample {
  legal: number;
  rejected: number;
  changed: number;
  /** The common resulting state; `none` before the first, or `differing`. */
  result: number;
  /** Whether some result did not extend its previous state. */
  jumped: boolean;
}

const emptySample = (): Sample => ({
  legal: 0,
  rejected: 0,
  changed: 0,
  result: none,
  jumped: false,
});

export class HintInference<State, Input, Output> {
  readonly #p: Problem<State, Input, Output>;
  readonly #states: readonly State[];
  readonly #interner: Interner<State>;
  readonly #initial: State;
  readonly #samples: Sample[] = [];
  /** Per effect: the only state in which it appears to be legal, if known. */
  readonly #targets: (State | undefined)[] = [];

  /** Samples the states that `transitions` has seen so far. Propagates the model's exceptions. */
  constructor(p: Problem<State, Input, Output>, transitions: Transitions<State, Input, Output>) {
    this.#p = p;
    this.#interner = stateInterner(p.model);
    this.#initial = p.model.init();
    const { known } = transitions;
    const count = Math.min(maxStates, known);
    const step = count > 1 ? (known - 1) / (count - 1) : 0;
    this.#states = Array.from({ length: count }, (_, i) => transitions.state(Math.round(i * step)));
  }

  /** Effects sampled so far. */
  get steps(): number {
    return this.#samples.length;
  }

  /**
   * Samples this many more effects, and returns true when all are done. Propagates the model's
   * exceptions.
   */
  run(effects: number): boolean {
    const count = this.#p.inputs.length;
    const until = Math.min(count, this.#samples.length + effects);
    for (let effect = this.#samples.length; effect < until; effect += 1) {
      this.#samples.push(this.#sample(effect));
      this.#targets.push(this.#targetOf(effect));
    }
    return until === count;
  }

  /** The problem with the inferred hints; undefined if they add nothing to the declared ones. */
  problem(): Problem<State, Input, Output> | undefined {
    if (this.#states.length < minStates) return undefined;
    const growth = this.#p.growth ?? this.#growth();
    const readonly = this.#flags(this.#p.readonly, ({ changed }) => changed === 0);
    const blind = this.#flags(
      this.#p.blind,
      ({ rejected, changed, result }) => rejected === 0 && changed > 0 && result !== differing,
    );
    const total = this.#flags(this.#p.total, ({ rejected }) => rejected === 0);
    const gains = (before: Int32Array, after: Int32Array): boolean =>
      after.some((value, e) => value !== at(before, e));
    const isBetter =
      growth !== this.#p.growth || gains(this.#p.blind, blind) || gains(this.#p.total, total);
    return isBetter ? { ...this.#p, readonly, blind, total, growth } : undefined;
  }

  #flags(declared: Int32Array, infer: (sample: Sample) => boolean): Int32Array {
    const flags = ints(declared.length);
    for (let e = 0; e < flags.length; e += 1) {
      flags[e] = at(declared, e) === 1 || infer(this.#samples[e] ?? emptySample()) ? 1 : 0;
    }
    return flags;
  }

  #sample(effect: number): Sample {
    const sample = emptySample();
    const { model, inputs, outputs, tick } = this.#p;
    for (const before of this.#states) {
      tick();
      const after = model.step(before, inputs[effect] as Input, outputs[effect]);
      if (after === illegal) {
        sample.rejected += 1;
        continue;
      }
      const to = this.#interner.idOf(after);
      sample.legal += 1;
      sample.result = sample.result === none || sample.result === to ? to : differing;
      if (to === this.#interner.idOf(before)) continue;
      sample.changed += 1;
      sample.jumped ||= !extendsState(after, before);
    }
    return sample;
  }

  /**
   * For a read-like effect: a value in its output or input that is a state in which it is legal.
   */
  #targetOf(effect: number): State | undefined {
    const sample = this.#samples[effect];
    const { model, inputs, outputs } = this.#p;
    const initial = this.#initial;
    if (sample === undefined || sample.legal > 1 || sample.rejected === 0 || !isSequence(initial)) {
      return undefined;
    }
    const input = inputs[effect] as Input;
    return candidateStates(initial, [outputs[effect], input]).find((state) =>
      isLegal(model, state, input, outputs[effect]),
    );
  }

  #growth(): EffectGrowth<State> | undefined {
    const targets = this.#targets;
    const growing = this.#samples.filter(({ changed, jumped }) => changed > 0 && !jumped).length;
    if (growing === 0 || !targets.some((target) => target !== undefined)) return undefined;
    return {
      jumps: (effect) => this.#samples[effect]?.jumped === true,
      leadsTo: (state, effect) => {
        const target = targets[effect];
        return target === undefined || extendsState(target, state);
      },
    };
  }
}

/** The model may throw on a made-up state. */
function isLegal<State, Input, Output>(
  model: Model<State, Input, Output>,
  state: State,
  input: Input,
  output: Output | undefined,
): boolean {
  try {
    return model.step(state, input, output) !== illegal;
  } catch {
    return false;
  }
}
