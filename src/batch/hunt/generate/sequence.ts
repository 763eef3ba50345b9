/**
 * What a fault sequence is, and the parts that sequences share. `sequences.ts` has the table of all
 * of them.
 */

import type { FaultSpec, ScheduleEntry } from '#nemesis/schedule/schedule';
import { pick, type Random } from '#packages/core/random/random';
import type { FaultSpace } from './space.ts';

/** A schedule entry whose fault may not be allowed, and which may exceed the test. */
export type Slot = ScheduleEntry;

/** When a fault starts, and the node that it is aimed at. */
export type Anchor = Pick<ScheduleEntry, 'at' | 'on' | 'target'>;

/** Where in a test a sequence is placed. */
export interface Placement extends FaultSpace {
  readonly anchor: Anchor;
  /** The end of the test's faults, if it is known. */
  readonly endMs?: number;
  /** No other sequence follows, so it may go on until then. */
  readonly isAlone?: boolean;
  /** For an exposure: the crash at its anchor. Default: any. */
  readonly fault?: FaultSpec;
}

/**
 * Draws the slots of one fault sequence. It may use any fault: the composer replaces or drops those
 * that are not allowed.
 */
export type Generate = (random: Random, placement: Placement) => readonly Slot[];

/** A generator of related faults, with the conditions under which hunts choose it. */
export interface FaultSequence {
  readonly family: 'reaction' | 'election' | 'operation' | 'recovery' | 'exposure' | 'script';
  readonly generate: Generate;
  /** Without these, it would lose its purpose. */
  readonly needs?: readonly ((space: FaultSpace) => boolean)[];
  /** Within its family. Default: 1. */
  readonly weight?: number;
}

/** A kill, and power losses that drop or tear unsynced writes. */
export const crashKinds: readonly FaultSpec[] = [
  { kind: 'kill' },
  { kind: 'power-loss', unsynced: 'lost' },
  { kind: 'power-loss', unsynced: 'torn' },
];

/** Draws one of `crashKinds`. */
export const crash = (random: Random): FaultSpec => pick(random, crashKinds);

/** Draws a power loss that drops or tears unsynced writes. */
export const powerLoss = (random: Random): FaultSpec => pick(random, crashKinds.slice(1));

/** A partition that drops all messages between its target and the other nodes. */
export const isolate: FaultSpec = {
  kind: 'partition',
  shape: 'isolate',
  direction: 'both',
  style: 'drop',
};

/** Holds the messages from the first node of each pair to the second. */
export const holding = (cuts: readonly (readonly string[])[]): FaultSpec => ({
  kind: 'partition',
  shape: 'graph',
  direction: 'out',
  style: 'hold',
  cuts,
});

/** Whether an entry makes disk operations fail, as opposed to delaying them. */
export const isDiskError = ({ fault }: ScheduleEntry): boolean =>
  fault.kind === 'disk' && fault['mode'] !== 'slow';

/** Whether a fault removes or demotes a member. */
export const isDeparture = (fault: FaultSpec): boolean =>
  fault.kind === 'membership' && ['remove', 'demote'].includes(String(fault['change']));

/** The anchor, this much later. */
export const afterwards = (anchor: Anchor, ms: number): Anchor =>
  anchor.on === undefined
    ? { ...anchor, at: anchor.at + ms }
    : { ...anchor, on: { ...anchor.on, delay: (anchor.on.delay ?? 0) + ms } };

/** When the last slot ends, if triggers fire at once. */
export const endOf = (slots: readonly Slot[]): number =>
  Math.max(0, ...slots.map((slot) => slot.at + (slot.on?.delay ?? 0) + slot.for));

/** Log-uniform between `min` and `max`: most faults are short, and some are long. */
export function logUniform(random: Random, min: number, max: number): number {
  const share = random.below(1_000_001) / 1_000_000;
  return Math.max(1, Math.round(min * (max / min) ** share));
}

/** A uniformly random integer in this range. */
export const between = (random: Random, min: number, max: number): number =>
  Math.round(min) + random.below(Math.max(1, Math.round(max - min) + 1));
