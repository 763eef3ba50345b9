/**
 * Runs the general search on one partition. If that proves hard and the model has few hints,
 * interleaves a speculative search with inferred hints.
 */

import { illegal } from '../model.ts';
import type { Operation } from '../operation.ts';
import { withIdle } from './idle.ts';
import type { Problem } from './problem.ts';
import { replay } from './replay.ts';
import { type Progress, Search } from './search.ts';
import { SpeculativeSearch } from './speculative.ts';

/** The schedule of the speculative search. */
export interface Turns {
  /** The complete search counts as hard after this many steps, beyond four per operation. */
  readonly hardAfterSteps: number;
  /** Steps of the complete search per speculative step. */
  readonly stepsPerStep: number;
}

const defaultTurns: Turns = { hardAfterSteps: 2000, stepsPerStep: 1 };
/** The speculative search's fraction of the memory limit. */
const speculativeShare = 0.25;

export class Portfolio<State, Input, Output> {
  readonly #p: Problem<State, Input, Output>;
  readonly #search: Search<State, Input, Output>;
  readonly #turns: Turns;
  #speculative: SpeculativeSearch<State, Input, Output> | undefined;
  #speculativeSteps = 0;
  #maySpeculate: boolean;
  #isOk = false;
  #witness: readonly Operation<Input, Output>[] | undefined;

  constructor(p: Problem<State, Input, Output>, turns = defaultTurns) {
    this.#p = p;
    this.#search = new Search(p);
    this.#turns = turns;
    this.#maySpeculate = p.text === undefined && p.register === undefined;
  }

  get steps(): number {
    return this.#search.steps + this.#speculativeSteps;
  }

  /** Runs about this many steps of each search. */
  run(steps: number, memoryLimitBytes: number): Progress {
    const end = this.#search.run(steps, memoryLimitBytes - (this.#speculative?.bytes ?? 0));
    if (end !== 'paused') {
      this.#isOk = end === 'ok';
      return end;
    }
    const { hardAfterSteps, stepsPerStep } = this.#turns;
    const isHard = this.#search.steps > 4 * this.#p.required.length + hardAfterSteps;
    if (!this.#maySpeculate || !isHard) return 'paused';
    const share = Math.ceil(steps / stepsPerStep);
    if (!this.#speculate(share, speculativeShare * memoryLimitBytes)) return 'paused';
    this.#isOk = true;
    return 'ok';
  }

  #speculate(steps: number, memoryLimitBytes: number): boolean {
    this.#speculative ??= new SpeculativeSearch(this.#p, this.#search.transitions);
    const speculative = this.#speculative;
    const got = speculative.run(steps, memoryLimitBytes);
    this.#speculativeSteps = speculative.steps;
    if (got === 'paused') return false;
    this.#maySpeculate = false;
    this.#speculative = undefined;
    if (got === 'failed') return false;
    const order = speculative.order();
    // Inferred hints may be wrong, so the witness must be verified.
    if (!this.#isWitness(order)) return false;
    this.#witness = Array.from(order, (i) => this.#p.operations[i] as Operation<Input, Output>);
    return true;
  }

  /** The longest partial linearization so far; complete after `ok`. */
  order(): readonly Operation<Input, Output>[] {
    return withIdle(this.#p, this.#witness ?? this.#search.order(), this.#isOk);
  }

  /** After `illegal`. */
  blocked(): Operation<Input, Output> {
    return this.#search.blocked();
  }

  /** After `illegal`: states in which `blocked` was rejected. */
  statesBefore(): readonly State[] {
    return this.#search.statesBefore();
  }

  /** Whether the order has every required operation, no duplicates, and passes replay. */
  #isWitness(order: Int32Array): boolean {
    const p = this.#p;
    const placed = new Set(order);
    if (placed.size < order.length || !p.required.every((i) => placed.has(i))) return false;
    return replay(p, order) !== illegal;
  }
}
