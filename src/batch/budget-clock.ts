/** The clock of the time budgets of hunts, shrinking and replay. */

import { perCommand } from '#packages/core/command-scope';

export interface BudgetClock {
  nowMs(): number;
  /** Sets a timer that abandons the runs in progress. */
  after(ms: number, expire: () => void): Disposable | undefined;
  /** Called at the start of each run in this thread. */
  onRun?(): void;
  /** Advances a clock that counts work instead of time. */
  readonly spend?: (workMs: number) => void;
}

/** The longest delay of a timer. */
export const timerMaxMs = 2 ** 31 - 1;

const wallClock: BudgetClock = {
  nowMs: () => performance.now(),
  after: (ms, expire) => setTimeout(expire, Math.min(timerMaxMs, ms)),
};

const chosen = perCommand(() => ({ clock: wallClock }));

export const budgetClock = (): BudgetClock => chosen().clock;

export function useBudgetClock(clock: BudgetClock): Disposable {
  const state = chosen();
  const before = { ...state };
  state.clock = clock;
  return { [Symbol.dispose]: () => Object.assign(state, before) };
}
