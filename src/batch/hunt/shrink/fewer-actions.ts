/** Delta debugging for the actions of an episode, any subsequence of which is legal. */

import type { Action } from '../../../system-kind/episode.ts';

export interface Trials {
  /** If these actions still fail, resolves with those that were executed until then. */
  run(actions: readonly Action[]): Promise<readonly Action[] | undefined>;
  /** Called once before each run. */
  isOver(): boolean;
  /** Of elections. No more time passes at once. */
  readonly timeoutMs: number;
}

type Selects = (action: Action, index: number) => boolean;

/**
 * Actions that are often irrelevant together: a kind of fault or of operation, or all at a node.
 */
function groupsOf(actions: readonly Action[]): Selects[] {
  const namesOf = (action: Action): string[] => {
    if (action.do === 'inject') return [`fault ${action.fault.kind}`];
    if (action.do === 'operate') return ['operate', action.f];
    if (action.do === 'invoke') return ['invoke', `key ${action.op.key}`, `f ${action.op.f}`];
    if (action.do === 'disturb') return ['disturb'];
    // A failure's evidence says whether any of these is left.
    if (action.do === 'deliver' && action.late) return ['late'];
    return action.do === 'deliver' ? [`node ${action.node}`, `shape ${action.shape}`] : [];
  };
  const names = new Set(actions.flatMap(namesOf));
  return [...names].map((name) => (action) => namesOf(action).includes(name));
}

function merged(actions: readonly Action[], mostMs: number): Action[] {
  const all: Action[] = [];
  for (const action of actions) {
    const last = all.at(-1);
    const ms =
      last?.do === 'time' && action.do === 'time' && !last.holds ? last.ms + action.ms : Infinity;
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

  /**
   * Partitions stay: without their messages, none would be needed, and none would explain the loss.
   */
  remove(selects: Selects): Promise<boolean> {
    const kept = new Set(
      this.best.flatMap((one) =>
        one.do === 'inject' && one.fault.kind === 'partition' ? one.id : [],
      ),
    );
    const stays = (one: Action): boolean => kept.has(one.do === 'heal' ? one.of : one.id);
    return this.attempt(this.best.filter((one, i) => stays(one) || !selects(one, i)));
  }

  /** From the end, because a later action is less likely to have caused another. */
  async removeChunks(size: number): Promise<void> {
    for (let end = this.best.length; end > 0 && !this.isOver; end -= size) {
      const isIn = (i: number): boolean => i >= end - size && i < end;
      // Timeouts and restarts depend on these, so a chunk may have to keep them.
      const isPacing = (one: Action): boolean => one.do === 'time' || one.do === 'heal';
      const hasPacing = this.best.some((one, i) => isIn(i) && isPacing(one));
      if (!(await this.remove((_, i) => isIn(i))) && hasPacing)
        await this.remove((one, i) => isIn(i) && !isPacing(one));
    }
  }
}

/** Removes actions until no single one can go, or the trials are over. */
export async function fewerActions(actions: readonly Action[], trials: Trials): Promise<void> {
  const shrinker = new Shrinker(actions, trials);
  for (let before = Infinity; shrinker.best.length < before && !shrinker.isOver; ) {
    before = shrinker.best.length;
    for (const group of groupsOf(shrinker.best)) await shrinker.remove(group);
    for (let size = shrinker.best.length >> 1; size >= 1; size >>= 1) {
      await shrinker.removeChunks(size);
      await shrinker.attempt(merged(shrinker.best, trials.timeoutMs));
    }
  }
}

/**
 * Removes the partitions that enclose only other faults. They explain no lost message.
 */
export function withoutEmptyPartitions(actions: readonly Action[]): readonly Action[] {
  const isFault = (one: Action): boolean => one.do === 'inject' || one.do === 'heal';
  const empty = new Set(
    actions.flatMap((one, i) => {
      if (one.do !== 'inject' || one.fault.kind !== 'partition') return [];
      const healAt = actions.findIndex((other) => other.do === 'heal' && other.of === one.id);
      return healAt > i && actions.slice(i, healAt).every(isFault) ? one.id : [];
    }),
  );
  return actions.filter((one) => !empty.has(one.do === 'heal' ? one.of : one.id));
}
