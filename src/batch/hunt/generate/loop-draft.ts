/** What the parts of a step loop's schedule are drawn from. */

import type { FaultSpec, ScheduleEntry } from '#nemesis/schedule/schedule';
import { needsLeader } from '#nemesis/schedule/targets';
import { fraction, pick, type Random } from '#packages/core/random/random';
import type { StepLoop } from '../../../system-kind/step-loop.ts';

/**
 * What most faults of a test are. `restarts`: followers crash again and again while a leader
 * serves, so that each acknowledges writes between two recoveries. `lag`: leaders last, so that
 * operations complete and logs are compacted, while a changing minority falls behind.
 */
export type Theme = 'failovers' | 'restarts' | 'lag' | 'random';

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
  readonly hasFailovers: boolean;
  /** Scales the rates of the faults that come at random times. */
  readonly intensity: number;
}

export type Draw = (draft: Draft) => ScheduleEntry[];

export const elected = { event: 'becomeLeader' };

/** A test has hardly more elections, and each entry costs time even if it never fires. */
export const electionsIn = ({ steps, stepMs, t, kinds }: Draft): number =>
  Math.ceil(kinds.includes('clock') ? steps / 9 : (steps * stepMs) / (1.5 * t));

/** In ms. A kind that is alone in a hunt never has the rate zero. */
export function timesOf(draft: Draft, rates: readonly number[]): number[] {
  const { random, steps, stepMs, kinds, intensity } = draft;
  const rate = intensity * pick(random, kinds.length > 1 ? rates : rates.filter(Boolean));
  const times: number[] = [];
  for (let step = 0; rate > 0; times.push(Math.round(step * stepMs))) {
    step -= Math.log(1 - fraction(random)) / rate;
    if (step >= steps) break;
  }
  return times;
}

export const poisson =
  (
    rates: readonly number[],
    durations: readonly number[],
    faultOf: (draft: Draft) => FaultSpec,
    targets: readonly string[] = ['one'],
  ): Draw =>
  (draft) =>
    timesOf(draft, rates).map((at) => ({
      at,
      for: draft.stepMs * pick(draft.random, durations),
      fault: faultOf(draft),
      target: pick(
        draft.random,
        targets.filter((one) => draft.hasLeader || !needsLeader(one)),
      ),
    }));
