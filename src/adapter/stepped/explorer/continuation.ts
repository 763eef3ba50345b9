/**
 * A continuation is a policy that replays an episode's actions up to a lead, and then lets a new
 * adversary try to turn that lead into a failure.
 *
 * A lead is a violated protocol rule that may be harmless, and so fails a test only if a crash, an
 * anomaly or a violated invariant follows.
 */

import type { Action } from '../../../system-kind/episode.ts';
import type { Effect } from '../contract.ts';
import { Adversary } from './adversary.ts';
import { type Policy, replayOf } from './policy.ts';
import { profileOf } from './profile.ts';
import type { EpisodeState } from './state.ts';

export interface Branch {
  /** The seed of the new adversary's profile and choices. */
  readonly key: number;
  /** The node whose step violated the protocol rule. */
  readonly culprit?: string | undefined;
}

/**
 * When the new adversary takes over, an undelivered message counts as lost if the time has advanced
 * this often since it was sent, unless the links are reliable.
 */
const timeActionsInFlight = 2;

export class Continuation implements Policy {
  readonly #state: EpisodeState;
  readonly #prefix: Policy;
  readonly #branch: Branch;
  #adversary: Adversary | undefined;

  constructor(state: EpisodeState, prefix: readonly Action[], branch: Branch) {
    this.#state = state;
    this.#prefix = replayOf(prefix);
    this.#branch = branch;
  }

  next(): Action | undefined {
    return this.#prefix.next() ?? (this.#adversary ?? this.#takeOver()).next();
  }

  react(action: Action, effects: readonly Effect[]): void {
    this.#adversary?.react(action, effects);
  }

  follow(action: Action | undefined): void {
    this.#adversary?.follow(action);
  }

  #takeOver(): Adversary {
    const state = this.#state;
    const { outbox, setup, trace } = state;
    const { key, culprit } = this.#branch;
    const timeActions =
      setup.episode.links === 'reliable' ? [] : trace.filter((one) => one.do === 'time');
    // A message's `by` is the ID of the action that caused it, and IDs grow with time.
    const firstId = timeActions.at(-timeActionsInFlight)?.id ?? 0;
    const inFlight = outbox.filter(({ deliveries, by }) => deliveries === 0 && by >= firstId);
    outbox.splice(0, Infinity, ...inFlight);
    this.#adversary = new Adversary(state, profileOf(setup, key), key, setup.episode.ms);
    this.#adversary.pursue(culprit);
    return this.#adversary;
  }
}
