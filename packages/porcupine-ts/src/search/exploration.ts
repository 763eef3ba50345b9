/**
 * Derives exact hints for a model with few states, by enumerating its state space.
 *
 * Applying all effects in any order and any number of times over-approximates the states that the
 * history can reach, so a property of all these states holds throughout the search. If every effect
 * acts as a read, write or cas, the model is treated as a register.
 */

import { illegal } from '../model.ts';
import { none, type RegisterEffects, registerHints } from './effects.ts';
import { at, ints } from './ints.ts';
import { type Problem, problem } from './problem.ts';
import { stateInterner } from './states.ts';

/**
 * The budget of model steps, which is less than most searches take. Beyond it, no hints are
 * derived.
 */
const stepsPerOperation = 4;

/** Marks an illegal transition. */
const impossible = -1;

/** The transition table, by state and effect. */
interface Table<State> {
  readonly rows: readonly Int32Array[];
  readonly states: RegisterEffects<State>['values'];
}

/** Undefined if there are too many states or the model throws. Throws OutOfTime. */
function tableOf<State, Input, Output>(p: Problem<State, Input, Output>): Table<State> | undefined {
  const { model, inputs, outputs } = p;
  const states = stateInterner(model);
  const maxStates = (stepsPerOperation * p.operations.length) / inputs.length;
  const rows: Int32Array[] = [];
  const successor = (state: State, effect: number): number => {
    const after = model.step(state, inputs[effect] as Input, outputs[effect]);
    return after === illegal ? impossible : states.idOf(after);
  };
  try {
    states.idOf(model.init());
  } catch {
    return undefined;
  }
  while (rows.length < states.size) {
    const state = states.valueOf(rows.length);
    const row = ints(inputs.length);
    for (let e = 0; e < row.length; e += 1) {
      p.tick();
      try {
        row[e] = successor(state, e);
      } catch {
        // No real order may ever reach this transition, so the exception is not the model's fault.
        return undefined;
      }
      if (states.size > maxStates) return undefined;
    }
    rows.push(row);
  }
  return { rows, states };
}

/** In how many states an effect is legal, and how many it changes. */
interface EffectSummary {
  legal: number;
  changing: number;
  /** The last such state of each kind. */
  legalIn: number;
  changingIn: number;
  /** Whether it always yields the same state. */
  isConstant: boolean;
}

function summarize(rows: readonly Int32Array[], effect: number): EffectSummary {
  const summary: EffectSummary = {
    legal: 0,
    changing: 0,
    legalIn: none,
    changingIn: none,
    isConstant: true,
  };
  let result = none;
  for (let state = 0; state < rows.length; state += 1) {
    const to = at(rows[state] as Int32Array, effect);
    if (to === impossible) continue;
    summary.legal += 1;
    summary.legalIn = state;
    summary.isConstant &&= result === none || result === to;
    result = to;
    if (to === state) continue;
    summary.changing += 1;
    summary.changingIn = state;
  }
  return summary;
}

type Move = Readonly<Record<'from' | 'to', number>>;

/**
 * The equivalent register operation, if any. For an effect that is only ever `optional`, states
 * that it does not change can be ignored.
 */
function moveOf(rows: readonly Int32Array[], effect: number, optional: boolean): Move | undefined {
  const { legal, changing, legalIn, changingIn, isConstant } = summarize(rows, effect);
  const successorOf = (state: number): number => at(rows[state] as Int32Array, effect);
  const isTotal = legal === rows.length;
  if (changing === 0 && (isTotal || optional)) return { from: none, to: none };
  if (isTotal && isConstant) return { from: none, to: successorOf(legalIn) };
  if (legal === 1) return { from: legalIn, to: changing === 0 ? none : successorOf(legalIn) };
  return optional && changing === 1 ? { from: changingIn, to: successorOf(changingIn) } : undefined;
}

/** Undefined if the model does not behave as a register. */
function registerOf<State>(
  { rows, states }: Table<State>,
  p: Problem<State, unknown, unknown>,
): RegisterEffects<State> | undefined {
  const count = p.inputs.length;
  const isCompleted = ints(count);
  for (let j = 0; j < p.effect.length; j += 1) isCompleted[at(p.effect, j)] = 1;
  for (let n = 0; n < p.idle.length; n += 1) isCompleted[at(p.effectOf, at(p.idle, n))] = 1;
  const from = ints(count);
  const to = ints(count);
  for (let e = 0; e < count; e += 1) {
    const move = moveOf(rows, e, at(isCompleted, e) === 0);
    if (move === undefined) return undefined;
    from[e] = move.from;
    to[e] = move.to;
  }
  return { from, to, values: states, initial: 0 };
}

function hintsOf<State>({ rows }: Table<State>, count: number) {
  const readonly = ints(count);
  const blind = ints(count);
  const total = ints(count);
  for (let e = 0; e < count; e += 1) {
    const { legal, changing, isConstant } = summarize(rows, e);
    if (changing === 0) readonly[e] = 1;
    if (legal < rows.length) continue;
    total[e] = 1;
    if (changing > 0 && isConstant) blind[e] = 1;
  }
  return { readonly, blind, total };
}

/** Whether the new hints reveal a no-op, which can be removed from the problem. */
function anyIdle(
  p: Problem<unknown, unknown, unknown>,
  hints: Pick<Problem<unknown, unknown, unknown>, 'readonly' | 'total'>,
): boolean {
  for (let e = 0; e < p.inputs.length; e += 1) {
    const isIdle = at(hints.readonly, e) === 1 && at(hints.total, e) === 1;
    if (isIdle && (at(p.readonly, e) === 0 || at(p.total, e) === 0)) return true;
  }
  return false;
}

/** The problem with the derived hints; undefined if there are too many states. Throws OutOfTime. */
export function explored<State, Input, Output>(
  p: Problem<State, Input, Output>,
): Problem<State, Input, Output> | undefined {
  const table = tableOf(p);
  if (table === undefined) return undefined;
  p.checkBudget();
  const { inputs, outputs, effectOf: of } = p;
  const register = registerOf(table, p);
  const hints = register === undefined ? hintsOf(table, inputs.length) : registerHints(register);
  if (!anyIdle(p, hints)) return { ...p, ...hints, register };
  const effects = { of, inputs, outputs, ...hints, register, text: undefined };
  return problem(p.model, p.operations, p.checkBudget, effects);
}
