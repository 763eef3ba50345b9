/** What the parts of a step loop's schedule are drawn from. */

import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import type { Random } from '#packages/core/random/random';
import type { StepLoop } from '../../../system-kind/step-loop.ts';

/**
 * What most faults of a test are. `restarts`: followers crash again and again while a leader
 * serves, so that each acknowledges writes between two recoveries.
 */
export type Theme = 'failovers' | 'restarts' | 'random';

export interface LoopSpace {
  readonly theme: Theme;
  readonly kinds: readonly string[];
  /** The election timeout, in ms. */
  readonly t: number;
  readonly stepMs: number;
  readonly hasOperations: boolean;
  readonly returns: StepLoop['returns'];
}

export interface Draft extends LoopSpace {
  readonly random: Random;
  readonly nodes: readonly string[];
  readonly steps: number;
  readonly hasLeader: boolean;
  /** Scales the rates of the faults that come at random times. */
  readonly intensity: number;
}

export type Draw = (draft: Draft) => ScheduleEntry[];

export const elected = { event: 'becomeLeader' };

/** A test has hardly more elections, and each entry costs time even if it never fires. */
export const electionsIn = ({ steps, stepMs, t, kinds }: Draft): number =>
  Math.ceil(kinds.includes('clock') ? steps / 10 : (steps * stepMs) / (1.5 * t));
