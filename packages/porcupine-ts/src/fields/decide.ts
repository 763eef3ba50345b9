/**
 * Checks a multi-field partition: first each field alone with the fast paths, then all together by
 * search.
 */

import type { Explanation } from '../explanation.ts';
import { decideFast } from '../fast-path.ts';
import type { Operation } from '../operation.ts';
import { firstImpossible } from '../search/first-impossible.ts';
import { withIdle } from '../search/idle.ts';
import type { Problem } from '../search/problem.ts';
import type { Progress } from '../search/search.ts';
import type { SpecializedSearch } from '../search/specialized-search.ts';
import { FieldBeam } from './beam.ts';
import { type Field, type Layout, layout } from './layout.ts';
import { FieldSearch } from './search.ts';

/** Steps for each operation after which the complete search counts as hard. */
const easyStepsPerOperation = 4;
/** Beam search steps per step of the complete search. */
const beamStepsPerStep = 4;
/** The beam search's fraction of the memory limit. */
const beamShare = 0.25;

export class FieldDecision<State, Input, Output>
  implements SpecializedSearch<State, Input, Output>
{
  conflict: readonly Operation<Input, Output>[] | undefined;
  readonly #p: Problem<State, Input, Output>;
  readonly #layout: Layout;
  readonly #search: FieldSearch;
  #isBegun = false;
  /** Alternates with the complete search once that proves hard. */
  #beam: FieldBeam | undefined;
  #beamSteps = 0;
  #triesBeam = true;
  #witness: Int32Array | undefined;

  constructor(p: Problem<State, Input, Output>, fields: Layout) {
    this.#p = p;
    this.#layout = fields;
    this.#search = new FieldSearch(fields);
  }

  get steps(): number {
    return this.#search.steps + this.#beamSteps;
  }

  run(steps: number, memoryLimitBytes: number): Progress {
    if (!this.#isBegun) {
      this.#isBegun = true;
      if (this.#layout.fields.some((field) => this.#isIllegal(field))) return 'illegal';
    }
    const end = this.#search.run(steps, memoryLimitBytes - (this.#beam?.bytes ?? 0));
    if (end !== 'paused') return end;
    return this.#runBeam(steps, beamShare * memoryLimitBytes) ? 'ok' : 'paused';
  }

  #runBeam(steps: number, memoryLimitBytes: number): boolean {
    const { length } = this.#p.required;
    if (!this.#triesBeam || this.#search.steps < easyStepsPerOperation * length) return false;
    this.#beam ??= new FieldBeam(this.#layout);
    const end = this.#beam.run(beamStepsPerStep * steps, memoryLimitBytes);
    this.#beamSteps = this.#beam.steps;
    if (end === 'paused') return false;
    this.#triesBeam = false;
    if (end === 'ok') this.#witness = this.#beam.order();
    this.#beam = undefined;
    return end === 'ok';
  }

  linearization(): readonly Operation<Input, Output>[] {
    const order = Array.from(this.#witness ?? this.#search.order(), (i) => this.#operation(i));
    return withIdle(this.#p, order, true);
  }

  explanation(): Explanation<State, Input, Output> {
    // A prefix must not use what later responses reveal about indeterminate operations.
    const fields = layout(this.#p, true) as Layout;
    return firstImpossible(this.#p, (until) => new FieldSearch(fields, until));
  }

  #isIllegal({ problem, origin }: Field): boolean {
    const verdict = decideFast(problem, this.#p.checkBudget);
    if (verdict.kind !== 'illegal') return false;
    this.conflict = verdict.conflict?.map((op) =>
      this.#operation(origin[problem.operations.indexOf(op)] as number),
    );
    return true;
  }

  #operation(index: number): Operation<Input, Output> {
    return this.#p.operations[index] as Operation<Input, Output>;
  }
}

/** Undefined if the model declares no fields, or cannot decompose some operation. */
export function fieldDecision<State, Input, Output>(
  p: Problem<State, Input, Output>,
): FieldDecision<State, Input, Output> | undefined {
  const fields = layout(p);
  return fields === undefined ? undefined : new FieldDecision(p, fields);
}
