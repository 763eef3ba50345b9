/** Runs one episode for any host of the program: it yields inputs, and takes their effects. */

import type { Action } from '../../../system-kind/episode.ts';
import type { Effect, Input } from '../contract.ts';
import type { Policy } from './policy.ts';
import type { World } from './world.ts';

export class EpisodeRun {
  readonly world: World;
  policy: Policy;
  readonly #hasFailed: () => boolean;
  /** The action whose effects are due; undefined for the first step. */
  #action: Action | undefined;
  #hasStarted = false;

  constructor(world: World, policy: Policy, hasFailed: () => boolean) {
    this.world = world;
    this.policy = policy;
    this.#hasFailed = hasFailed;
  }

  /** Executes the policy's actions up to one that needs the program. Undefined at the end. */
  nextInputs(): readonly Input[] | undefined {
    const { world, policy } = this;
    if (!this.#hasStarted) {
      this.#hasStarted = true;
      return world.start();
    }
    while (!this.#hasFailed()) {
      const action = policy.next();
      if (action === undefined) break;
      const inputs = world.begin(action);
      this.#action = action;
      if (inputs.length > 0) return inputs;
      policy.follow?.(action);
    }
    return undefined;
  }

  /** Throws Mistake for a response of the wrong type. */
  take(effects: readonly Effect[]): void {
    const { world, policy } = this;
    const taken = world.trace.at(-1);
    if (taken) policy.react?.(taken, effects);
    world.perform(effects);
    policy.follow?.(this.#action);
  }
}
