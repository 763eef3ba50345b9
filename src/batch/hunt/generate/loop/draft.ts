/** What the parts of a step loop's schedule are drawn from. */

import type { FaultSpec, ScheduleEntry } from '#nemesis/schedule/schedule';
import { needsLeader } from '#nemesis/schedule/targets';
import { fraction, pick, type Random } from '#packages/core/random/random';
import { stepEvents } from '../../../../system-kind/events/step-events.ts';
import type { StepLoop } from '../../../../system-kind/step-loop.ts';
import { crashKinds } from '../sequence.ts';
import type { LoopFocus } from './foci.ts';
import type { Tempo } from './pace.ts';

/** What most faults of a test are. */
export type Theme =
  /** One leader after another is lost. */
  | 'failovers'
  /** Followers crash again and again, and acknowledge writes between two recoveries. */
  | 'restarts'
  /** A leader lasts, so that logs are compacted, while a changing minority falls behind. */
  | 'lag'
  | 'random'
  /** Proposers compete for each key, while messages overtake each other and acceptors restart. */
  | 'contention'
  /** Commits and then an election depend on a node that is catching up. */
  | 'bare-quorum'
  /** The target of a transfer is isolated as it campaigns. */
  | 'lost-successor'
  /** Concurrent changes remove a majority, which is cut off before it learns of them. */
  | 'removed-majority'
  /** Nodes join, and the cluster is then split. */
  | 'scale-up'
  /** Nodes are decommissioned, and the others restart. */
  | 'scale-down';

export interface LoopSpace {
  readonly focus: LoopFocus;
  readonly theme: Theme;
  readonly tempo: Tempo;
  readonly kinds: readonly string[];
  /** The election timeout, in ms. */
  readonly t: number;
  readonly stepMs: number;
  readonly hasOperations: boolean;
  readonly loop: StepLoop;
}

/** What the faults of one test of the step loop are drawn from. */
export interface Draft extends LoopSpace {
  readonly random: Random;
  readonly nodes: readonly string[];
  /** The events that can trigger faults. */
  readonly events: readonly string[];
  readonly steps: number;
  readonly hasLeader: boolean;
  /** False if the links carry datagrams. */
  readonly hasConnections: boolean;
  readonly hasFailovers: boolean;
  /** Scales the rates of the faults that come at random times. */
  readonly intensity: number;
}

/** Draws some of a test's faults, and advances the draft's random stream. */
export type Draw = (draft: Draft) => ScheduleEntry[];

/** The trigger for a node that becomes the leader. */
export const elected = { event: 'becomeLeader' };
/** The trigger for a leader's first acknowledged update. */
export const served = { event: stepEvents.served };

/** A leadership transfer that is requested once, without waiting for other operations. */
export const transfer: FaultSpec = { kind: 'transfer', overlap: true, once: true };

/** An entry that starts `steps` after an anchor. */
export type Relative = Omit<ScheduleEntry, 'at' | 'on'> & { readonly steps?: number };

/**
 * Places the entries at a time or a trigger, and drops those whose kind the hunt does not allow.
 */
export const anchored = (
  { kinds, stepMs }: Draft,
  { at, on }: Pick<ScheduleEntry, 'at' | 'on'>,
  entries: readonly Relative[],
): ScheduleEntry[] =>
  entries
    .filter(({ fault }) => kinds.includes(fault.kind))
    .map(({ steps = 0, ...entry }) =>
      on
        ? { at, on: { ...on, delay: (on.delay ?? 0) + stepMs * steps }, ...entry }
        : { at: Math.max(0, Math.round(at + stepMs * steps)), ...entry },
    );

/** A kind of crash that the hunt allows, if there is one. */
export function crashOf({ random, kinds }: Draft): FaultSpec {
  const allowed = crashKinds.filter(({ kind }) => kinds.includes(kind));
  return pick(random, allowed.length > 0 ? allowed : crashKinds);
}

/** A crash from which the nodes return before the next step. */
export const restart = (draft: Draft, target: string, steps = 0): Relative => ({
  for: draft.stepMs / 4,
  fault: crashOf(draft),
  target,
  steps,
});

/** Returns an entry that shifts the target's clock. The offset stays after the entry has ended. */
export const clockJump = (offsetMs: number, target: string, steps = 0): Relative => ({
  for: 1,
  fault: { kind: 'clock', mode: 'jump', offsetMs },
  target,
  steps,
});

/**
 * The number of elections for which to plan faults. A test has hardly more elections, and each
 * entry costs time even if it never fires.
 */
export const electionsIn = ({ steps, stepMs, t, kinds }: Draft): number =>
  Math.ceil(kinds.includes('clock') ? steps / 9 : (steps * stepMs) / (1.5 * t));

/**
 * Draws the times of a Poisson process, in ms, at one of these rates per step. A kind that is alone
 * in a hunt never has the rate zero.
 */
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

/**
 * Returns a draw of faults at the times of `timesOf`, each with one of the durations, in steps, and
 * one of the targets.
 */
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
