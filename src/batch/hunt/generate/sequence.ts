/** What a fault sequence is, and the parts that sequences share. */

import type { FaultSpec, ScheduleEntry } from '#nemesis/schedule/schedule';
import { pick, type Random } from '#packages/core/random/random';
import type { FaultSpace } from './space.ts';

/** When a fault starts, and the node that it is aimed at. */
export type Anchor = Pick<ScheduleEntry, 'at' | 'on' | 'target' | 'except'>;

/** Where in a test a sequence is placed. */
export interface Placement extends FaultSpace {
  readonly anchor: Anchor;
  /** The end of the test's faults, if it is known. */
  readonly endMs?: number;
  /** No other sequence follows, so it may go on until then. */
  readonly isAlone?: boolean;
  /** After a crash point: the crash at its anchor. Default: any. */
  readonly fault?: FaultSpec;
}

/** Draws the entries of a sequence. `compose` replaces or drops faults that are not allowed. */
export type Generate = (random: Random, placement: Placement) => readonly ScheduleEntry[];

/** A generator of related faults, with the conditions under which hunts choose it. */
export interface FaultSequence {
  /** A bug that needs it; see the README. */
  readonly bug: string;
  /** Without these, it would lose its purpose. */
  readonly needs?: readonly ((space: FaultSpace) => boolean)[];
  /** Within its family; by default 1. With 0, it is chosen only by name. */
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

export const blackout: FaultSpec = { kind: 'power-loss', unsynced: 'lost' };
export const tornWrite: FaultSpec = { kind: 'power-loss', unsynced: 'torn' };
export const crashKinds: readonly FaultSpec[] = [{ kind: 'kill' }, blackout, tornWrite];

export const crash = (random: Random): FaultSpec => pick(random, crashKinds);
export const powerLoss = (random: Random): FaultSpec => pick(random, [blackout, tornWrite]);

/** A partition that drops all messages between its target and the other nodes. */
export const isolate: FaultSpec = {
  kind: 'partition',
  shape: 'isolate',
  direction: 'both',
  style: 'drop',
};
export const hold: FaultSpec = { ...isolate, style: 'hold' };
export const refuse: FaultSpec = { ...isolate, style: 'refuse' };
export const noClients: FaultSpec = { kind: 'client-cut' };

/** An entry that has nothing to heal, or is healed at once. */
export function instant(at: number, fault: FaultSpec, target = 'one'): ScheduleEntry {
  return { at, for: 1, fault, target };
}

/** Holds the messages from the first node of each pair to the second. */
export const holding = (cuts: readonly (readonly string[])[]): FaultSpec => ({
  ...hold,
  shape: 'graph',
  direction: 'out',
  cuts,
});

/** Whether an entry makes disk operations fail, as opposed to delaying them. */
export const isDiskError = ({ fault }: ScheduleEntry): boolean =>
  fault.kind === 'disk' && fault['mode'] !== 'slow';

export const isDeparture = (fault: FaultSpec): boolean =>
  fault.kind === 'membership' && ['remove', 'demote'].includes(String(fault['change']));

/** The anchor, this much later. */
export const afterwards = (anchor: Anchor, ms: number): Anchor =>
  anchor.on === undefined
    ? { ...anchor, at: anchor.at + ms }
    : { ...anchor, on: { ...anchor.on, delay: (anchor.on.delay ?? 0) + ms } };

/** When the last entry ends, if triggers fire at once. */
export const endOf = (entries: readonly ScheduleEntry[]): number =>
  Math.max(0, ...entries.map((entry) => entry.at + (entry.on?.delay ?? 0) + entry.for));
