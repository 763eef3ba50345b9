/**
 * Delta debugging for an episode, which is a test of stepped nodes that is a list of actions, such
 * as "deliver this message". Impossible actions are skipped, so any subsequence is legal.
 */

import type { Action } from '../../../system-kind/episode.ts';

export interface Trials {
  /**
   * Runs these actions. If they still fail, it resolves with those that were executed until the
   * failure.
   */
  run(actions: readonly Action[]): Promise<readonly Action[] | undefined>;
  /** Whether shrinking must stop. It is called once before each run. */
  isOver(): boolean;
  /** The election timeout. Actions that advance the time are merged only up to this length. */
  readonly timeoutMs: number;
}

type Selects = (action: Action, index: number) => boolean;

/**
 * Returns groups of actions that are often irrelevant together, such as all faults of one kind, all
 * requests for one key, or all deliveries to one node or of one message type (`shape`).
 */
function groupsOf(actions: readonly Action[]): Selects[] {
  const namesOf = (action: Action): string[] => {
    if (action.do === 'inject') return [`fault ${action.fault.kind}`];
    if (action.do === 'operate') return ['operate', action.f];
    if (action.do === 'invoke') return ['invoke', `key ${action.op.key}`, `f ${action.op.f}`];
    if (action.do === 'disturb') return ['disturb'];
    // Late deliveries form a group, because a failure's evidence says whether any is left.
    if (action.do === 'deliver' && action.late) return ['late'];
    return action.do === 'deliver' ? [`node ${action.node}`, `shape ${action.shape}`] : [];
  };
  const names = new Set(actions.flatMap(namesOf));
  return [...names].map((name) => (action) => namesOf(action).includes(name));
}

/** Merges consecutive actions that advance the time, into steps of at most `mostMs`. */
function withTimeStepsMerged(actions: readonly Action[], mostMs: number): Action[] {
  const all: Action[] = [];
  for (const action of actions) {
    const last = all.at(-1);
    // An action with `holds` delays a write, which merging would lose.
    const canMerge = last?.do === 'time' && action.do === 'time' && !last.holds;
    const ms = canMerge ? last.ms + action.ms : Infinity;
    if (ms <= mostMs) all[all.length - 1] = { ...action, do: 'time', ms };
    else all.push(action);
  }
  return all;
}

class Shrinker {
  best: readonly Action[];
  isOver = false;
  readonly #trials: Trials;

  constructor(actions: readonly Action[], trials: Trials) {
    this.best = actions;
    this.#trials = trials;
  }

  async attempt(actions: readonly Action[]): Promise<boolean> {
    if (actions.length >= this.best.length) return false;
    this.isOver ||= this.#trials.isOver();
    const executed = this.isOver ? undefined : await this.#trials.run(actions);
    if (executed === undefined || executed.length >= this.best.length) return false;
    this.best = executed;
    return true;
  }

  remove(selects: Selects): Promise<boolean> {
    return this.attempt(this.best.filter((one, i) => !selects(one, i)));
  }

  /**
   * Removes chunks of this size, beginning at the end, because a later action is less likely to
   * have caused another.
   */
  async removeChunks(size: number): Promise<void> {
    for (let end = this.best.length; end > 0 && !this.isOver; end -= size) {
      const isInChunk = (i: number): boolean => i >= end - size && i < end;
      // Timeouts and restarts depend on the passing of time and on heals, so a chunk is also tried
      // without removing those.
      const isTimeOrHeal = (one: Action): boolean => one.do === 'time' || one.do === 'heal';
      const hasTimeOrHeal = this.best.some((one, i) => isInChunk(i) && isTimeOrHeal(one));
      if (!(await this.remove((_, i) => isInChunk(i))) && hasTimeOrHeal)
        await this.remove((one, i) => isInChunk(i) && !isTimeOrHeal(one));
    }
  }
}

/** Removes actions until no single one can be removed, or the trials are over. */
export async function fewerActions(actions: readonly Action[], trials: Trials): Promise<void> {
  const shrinker = new Shrinker(actions, trials);
  for (let before = Infinity; shrinker.best.length < before && !shrinker.isOver;) {
    before = shrinker.best.length;
    for (const group of groupsOf(shrinker.best)) await shrinker.remove(group);
    for (let size = shrinker.best.length >> 1; size >= 1; size >>= 1) {
      await shrinker.removeChunks(size);
      await shrinker.attempt(withTimeStepsMerged(shrinker.best, trials.timeoutMs));
    }
  }
}
