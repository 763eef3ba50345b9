/**
 * Defines a fault sequence, which is a named generator of related faults, and the helpers that
 * place one in time.
 */

import type { FaultSpec, Schedule, ScheduleEntry } from '#nemesis/schedule/schedule';
import type { Random } from '#packages/core/random/random';
import type { FaultSpace } from './space.ts';

/** When a fault starts, and the node that it is aimed at. */
export type Anchor = Pick<ScheduleEntry, 'at' | 'on' | 'target' | 'except'>;

/** Where in a test a sequence is placed. */
export interface Placement extends FaultSpace {
  readonly anchor: Anchor;
  /** The end of the test's faults, if it is known. */
  readonly endMs?: number;
  /** Whether no other sequence follows, so that this one may last until `endMs`. */
  readonly isAlone?: boolean;
  /** The crash to inject at the anchor, for a sequence at a crash point. Default: any crash. */
  readonly fault?: FaultSpec;
}

/** The times that are given before a test's faults are drawn. */
export interface Timing {
  /** The duration of the preload. */
  readonly fromMs: number;
  /** The duration of the workload, if the user has set it. */
  readonly fixedMs: number | undefined;
}

/** The faults of a test, and when its workload ends. */
export interface Faults {
  readonly entries: Schedule;
  readonly endMs: number;
}

/** Draws faults that begin at `at`. */
export type Draw<Space = FaultSpace> = (random: Random, at: number, space: Space) => Schedule;

/** Draws the entries of a sequence. `compose` replaces or drops faults that are not allowed. */
export type Generate = (random: Random, placement: Placement) => Schedule;

/** A generator of related faults, with the conditions under which hunts choose it. */
export interface FaultSequence {
  /** A bug that needs this sequence. The README describes how that is checked. */
  readonly bug: string;
  /** The conditions without which the sequence would lose its purpose. */
  readonly needs?: readonly ((space: FaultSpace) => boolean)[];
  /** The weight within its family; by default 1. A sequence of weight 0 is chosen only by name. */
  readonly weight?: number;
  readonly generate: Generate;
}

export function sequence(about: Omit<FaultSequence, 'generate'>, generate: Generate) {
  return { ...about, generate };
}

/** Wraps a sequence that is written from time 0, so that it starts at its anchor's time. */
export const relative =
  (generate: Generate): Generate =>
  (random, placement) =>
    generate(random, placement).map((one) => ({ ...one, at: one.at + placement.anchor.at }));

/** Returns the anchor, delayed by `ms`. */
export const afterwards = (anchor: Anchor, ms: number): Anchor =>
  anchor.on === undefined
    ? { ...anchor, at: anchor.at + ms }
    : { ...anchor, on: { ...anchor.on, delay: (anchor.on.delay ?? 0) + ms } };

/** Returns when the last entry ends, assuming that triggers fire at once. */
export const endOf = (entries: Schedule): number =>
  Math.max(0, ...entries.map((entry) => entry.at + (entry.on?.delay ?? 0) + entry.for));
