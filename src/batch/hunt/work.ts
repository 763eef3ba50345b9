/**
 * Measures simulated runs by their work. Work is counted in the ms that it takes a small program on
 * a typical core, but follows from the execution alone. So a budget of work ends at the same run on
 * every machine and under any load, and one seed gives one repro.
 */

import type { SimulatedOutcome } from '../../run/outcome.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { algorithmOf } from '../../systems/index.ts';
import { type BudgetClock, budgetClock } from '../budget-clock.ts';

/** The ms for a run, for each event of its timeline, and for each message between its nodes. */
const prices = {
  builtin: { run: 5, event: 0.005, message: 0 },
  loop: { run: 30, event: 0.004, message: 0.06 },
  server: { run: 50, event: 0.05, message: 0 },
};

/** The ms for one input of a stepped node in an episode. */
export const inputWorkMs = 0.015;

/** Returns the work of a run, with the search that preceded it. */
export function workMsOf(spec: TestSpec, outcome: SimulatedOutcome): number {
  const { counters, explored, verdict } = outcome;
  const isLoop = spec.sim?.stepLoop !== undefined;
  const price = prices[algorithmOf(spec.system) ? 'builtin' : isLoop ? 'loop' : 'server'];
  // The step loop repeats a stall with short steps.
  const runs = isLoop && verdict.kind === 'failed' && verdict.by === 'liveness' ? 2 : 1;
  return (
    runs * (price.run + price.event * counters.events + price.message * counters.messages) +
    inputWorkMs * (explored?.inputs ?? 0)
  );
}

/**
 * A clock that work advances. Time advances it too, so that it shows `workMs` after `limitMs` at
 * the latest, because a large program may be far slower than the prices assume.
 */
class WorkClock implements BudgetClock {
  readonly #startedMs = budgetClock().nowMs();
  readonly #workPerMs: number;
  #spentMs = 0;

  constructor(workMs: number, limitMs: number) {
    this.#workPerMs = workMs / limitMs;
  }

  readonly spend = (workMs: number): void => {
    this.#spentMs += workMs;
  };

  nowMs(): number {
    return Math.max(this.#spentMs, this.#workPerMs * (budgetClock().nowMs() - this.#startedMs));
  }

  /** A simulated run is never abandoned, since that would make its result depend on time. */
  after(): undefined {}
}

/** Adds a run to the work of a clock that counts work, and returns its outcome. */
export function charged<O extends SimulatedOutcome | undefined>(
  clock: BudgetClock,
  spec: TestSpec,
  outcome: O,
): O {
  if (outcome) clock.spend?.(workMsOf(spec, outcome));
  return outcome;
}

/** A budget, and the clock that measures it. */
export interface Budget {
  readonly budgetMs: number;
  readonly clock: BudgetClock;
}

/** Returns a budget of `workMs` within `limitMs` of time, or else one of only that time. */
export const budgetOf = (limitMs: number, workMs?: number): Budget =>
  workMs === undefined || limitMs <= 0
    ? { budgetMs: limitMs, clock: budgetClock() }
    : { budgetMs: workMs, clock: new WorkClock(workMs, limitMs) };

/**
 * Brief shrinking gets a multiple of this work. It is little, because the user is waiting for the
 * repro, and `dissent shrink` can continue later. The steps hide most differences in which tests
 * other workers have finished by then.
 */
const briefStepMs = 10_000;

/** Brief shrinking may take this many times the time that its work should. */
const slowdownMax = 3;

export interface BriefLimits {
  readonly limitMs: number;
  readonly workMs?: number;
}

/** Returns the default limits of shrinking, after a search of this much work and time. */
export function briefLimits(searchWorkMs: number, searchMs: number, mostMs: number): BriefLimits {
  const timeMs = Math.max(briefStepMs, searchMs);
  // A clock that counts runs already repeats.
  if (budgetClock().onRun) return { limitMs: timeMs };
  const workMs = briefStepMs * Math.max(1, Math.floor(searchWorkMs / briefStepMs));
  return { limitMs: slowdownMax * timeMs, workMs: Math.min(mostMs, workMs) };
}
