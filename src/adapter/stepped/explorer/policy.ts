/** What chooses the actions of an episode: the adversary, a stored list, or the calm phase. */

import type { Action } from '../../../system-kind/episode.ts';
import type { Effect } from '../contract.ts';

export interface Policy {
  /** Undefined at the end. */
  next(): Action | undefined;
  /** Called with the effects of an action's step, before the world performs them. */
  react?(action: Action, effects: readonly Effect[]): void;
  /** Called after each action, and without one after the first step. */
  follow?(action: Action | undefined): void;
}

export function replayOf(actions: readonly Action[]): Policy {
  let position = 0;
  return { next: () => actions[position++] };
}
