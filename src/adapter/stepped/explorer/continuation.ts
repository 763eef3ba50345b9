/**
 * A policy that replays the actions up to a lead, and then hands the episode to a new adversary.
 */

import type { Action } from '../../../system-kind/episode.ts';
import type { Effect } from '../contract.ts';
import { Adversary } from './adversary.ts';
import { type Policy, replayOf } from './policy.ts';
import { drawProfile } from './profile.ts';
import type { World } from './world.ts';

export interface Branch {
  /** The seed of the adversary's profile and choices. */
  readonly key: number;
  /** The node that took the lead's step. */
  readonly culprit?: string | undefined;
}

/** A message that is older than this many strides counts as lost, unless links lose none. */
const stridesInFlight = 2;

export class Continuation implements Policy {
  readonly #world: World;
  readonly #prefix: Policy;
  readonly #branch: Branch;
  #adversary: Adversary | undefined;

  constructor(world: World, prefix: readonly Action[], branch: Branch) {
    this.#world = world;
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
    const world = this.#world;
    const { outbox, setup, trace } = world;
    const { key, culprit } = this.#branch;
    const strides =
      setup.episode.links === 'reliable' ? [] : trace.filter((one) => one.do === 'time');
    const firstId = strides.at(-stridesInFlight)?.id ?? 0;
    const inFlight = outbox.filter(({ deliveries, by }) => deliveries === 0 && by >= firstId);
    outbox.splice(0, Infinity, ...inFlight);
    this.#adversary = new Adversary(world, drawProfile(setup, key), key, setup.episode.ms);
    this.#adversary.pursue(culprit);
    return this.#adversary;
  }
}
