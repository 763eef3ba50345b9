/**
 * The loop of one episode, independent of how the program is run. The caller alternates between
 * `nextInputs`, whose inputs it gives to the program, and `take`, to which it passes the effects.
 *
 * A policy chooses the actions, and `EpisodeState` executes them.
 */

import type { Action } from '../../../system-kind/episode.ts';
import type { Effect, Input } from '../contract.ts';
import type { Policy } from './policy.ts';
import type { EpisodeState } from './state.ts';

export class EpisodeRun {
  readonly state: EpisodeState;
  policy: Policy;
  readonly #hasFailed: () => boolean;
  /**
   * The action whose effects are awaited. It is undefined for the first step, which starts the
   * nodes.
   */
  #action: Action | undefined;
  #hasStarted = false;

  constructor(state: EpisodeState, policy: Policy, hasFailed: () => boolean) {
    this.state = state;
    this.policy = policy;
    this.#hasFailed = hasFailed;
  }

  /**
   * Executes the policy's actions until one yields inputs for the program, and returns those
   * inputs. Returns undefined at the end of the episode.
   */
  nextInputs(): readonly Input[] | undefined {
    const { state, policy } = this;
    if (!this.#hasStarted) {
      this.#hasStarted = true;
      return state.start();
    }
    while (!this.#hasFailed()) {
      const action = policy.next();
      if (action === undefined) break;
      const inputs = state.begin(action);
      this.#action = action;
      if (inputs.length > 0) return inputs;
      policy.follow?.(action);
    }
    return undefined;
  }

  /** Performs the effects of the last inputs. Throws Mistake for a response of the wrong type. */
  take(effects: readonly Effect[]): void {
    const { state, policy } = this;
    const taken = state.trace.at(-1);
    if (taken) policy.react?.(taken, effects);
    state.perform(effects);
    policy.follow?.(this.#action);
  }
}
