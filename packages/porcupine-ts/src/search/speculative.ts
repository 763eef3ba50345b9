/**
 * A speculative search, pruned by inferred hints (see `hint-inference.ts`). The caller must verify
 * its witness, and its failure is inconclusive.
 */

import { HintInference } from './hint-inference.ts';
import type { Problem } from './problem.ts';
import { Search } from './search.ts';
import type { Transitions } from './transitions.ts';

/** The step budget: this many per operation, plus a constant. */
const stepsPerOperation = 200;
const minSteps = 20_000;

export class SpeculativeSearch<State, Input, Output> {
  readonly #p: Problem<State, Input, Output>;
  readonly #transitions: Transitions<State, Input, Output>;
  readonly #maxSteps: number;
  /** Set if `tick` threw, to distinguish that from the model's exceptions. */
  #isStopped = false;
  #inference: HintInference<State, Input, Output> | undefined;
  #search: Search<State, Input, Output> | undefined;

  /** Hints are inferred from the states that `transitions` has seen by the first `run`. */
  constructor(p: Problem<State, Input, Output>, transitions: Transitions<State, Input, Output>) {
    this.#p = { ...p, tick: () => this.#tick(p.tick) };
    this.#transitions = transitions;
    this.#maxSteps = minSteps + stepsPerOperation * p.required.length;
  }

  get steps(): number {
    return (this.#inference?.steps ?? 0) + (this.#search?.steps ?? 0);
  }

  /** Estimated memory use. */
  get bytes(): number {
    return this.#search?.bytes ?? 0;
  }

  /** Runs about this many steps. `failed`: it has given up. Throws OutOfTime. */
  run(steps: number, memoryLimitBytes: number): 'ok' | 'failed' | 'paused' {
    try {
      return this.#run(steps, memoryLimitBytes);
    } catch (error) {
      if (this.#isStopped) throw error;
      // Speculation may try transitions that the model does not expect. Leave it to the complete
      // search.
      return 'failed';
    }
  }

  #tick(tick: () => void): void {
    this.#isStopped = true;
    tick();
    this.#isStopped = false;
  }

  /** After `ok`. */
  order(): Int32Array {
    return this.#search?.ids() ?? new Int32Array(0);
  }

  #run(steps: number, memoryLimitBytes: number): 'ok' | 'failed' | 'paused' {
    if (this.#search === undefined) {
      this.#inference ??= new HintInference(this.#p, this.#transitions);
      if (!this.#inference.run(steps)) return 'paused';
      const hinted = this.#inference.problem();
      if (hinted === undefined) return 'failed';
      this.#search = new Search(hinted);
    }
    const end = this.#search.run(steps, memoryLimitBytes);
    return end === 'illegal' || (end === 'paused' && this.steps > this.#maxSteps) ? 'failed' : end;
  }
}
