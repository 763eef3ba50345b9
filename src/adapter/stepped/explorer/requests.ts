/** The operations of an episode's clients. Each update of a key has a value of its own. */

import { lateProposal } from '#workloads/consensus';
import type { ClientOperation } from './clients.ts';
import type { Dice } from './dice.ts';
import { episodeWorkloads } from './workloads.ts';
import type { World } from './world.ts';

type Op = ClientOperation['op'];

/** A key of the other workloads has a bit for each update, and indeterminate ones are costly. */
const growingUpdatesMax = 12;

/** The rate at which clients send a backlog. */
export const backlogPerBeat = 2;

/** The keys or values that a calm phase writes begin here. */
const firstSpare = 9000;

/** The options of the workload that decide its operations. */
interface Options {
  readonly activeKeys?: number;
  readonly operationsPerKey?: number;
  readonly proposalsPerKey?: number;
  readonly readShare?: number;
  readonly cas?: boolean;
  readonly delete?: boolean;
  readonly emptyValues?: boolean;
  readonly erasureOneIn?: number;
}

interface Slot {
  key: string;
  updates: number;
  hadEmptyValue: boolean;
}

const prefixOf = ({ setup }: World): string => episodeWorkloads[setup.workload]?.prefix ?? '';

/**
 * Returns the first number from `lowest` on that the episode has not used yet: as a key, or as a
 * value if there is only one key. The prefix of a continuation has used some.
 */
function firstUnused(world: World, lowest: number): number {
  const used = world.trace
    .flatMap((action) => (action.do === 'invoke' ? action.op : []))
    .flatMap(({ key, value }) =>
      world.setup.hasOneKey ? value : key.slice(prefixOf(world).length),
    )
    .map(Number)
    .filter((one) => one >= lowest && one < lowest + firstSpare);
  return used.reduce((next, one) => Math.max(next, one + 1), lowest);
}

/** Returns the first `n` that `spareUpdate` has not had in this episode. */
export const firstUnusedSpare = (world: World): number =>
  firstUnused(world, firstSpare) - firstSpare;

/** The `n`th update of a key, from 0, unless it is a register's `cas` or erasure. */
function updateOf(workload: string, key: string, n: number): Op {
  if (workload === 'register') return { f: 'write', key, value: n };
  if (workload === 'consensus') return { f: 'decide', key, value: n + 1 };
  return { f: 'add', key, value: workload === 'counter' ? 2 ** n : n + 1 };
}

/**
 * Returns an update that no other operation makes: of a key of its own, unless there is only one.
 */
export function spareUpdate(world: World, n: number): Op {
  const { workload, hasOneKey } = world.setup;
  const [key, value] = hasOneKey ? [0, firstSpare + n] : [firstSpare + n, 0];
  return updateOf(workload, prefixOf(world) + key, value);
}

/** A decided key is read by proposing a value that no other request has. */
export const readOf = ({ setup }: World, key: string): Op =>
  setup.workload === 'consensus' ? { ...lateProposal(key), key } : { f: 'read', key, value: null };

export class Requests {
  /** Updates that clients send beside their usual rate. */
  backlog = 0;
  readonly #world: World;
  readonly #dice: Dice;
  readonly #options: Options;
  readonly #updatesMax: number;
  readonly #slots: readonly Slot[];
  #keys: number;

  constructor(world: World, dice: Dice) {
    const { workload, workloadOptions } = world.setup;
    const options: Options = workloadOptions;
    const lifetime = options.proposalsPerKey ?? options.operationsPerKey ?? Infinity;
    const isGrowing = workload === 'counter' || workload === 'set-full';
    this.#world = world;
    this.#dice = dice;
    this.#options = options;
    this.#updatesMax = isGrowing ? Math.min(lifetime, growingUpdatesMax) : lifetime;
    const unused = firstUnused(world, 0);
    const updates = world.setup.hasOneKey ? unused : 0;
    this.#keys = world.setup.hasOneKey ? 0 : unused;
    this.#slots = Array.from({ length: options.activeKeys ?? 1 }, () => ({
      ...this.#newSlot(),
      updates,
    }));
  }

  /** A read or an update, as the workload's options mix them. */
  any(): Op {
    const { readShare = 0.3 } = this.#options;
    const isRead = this.#world.setup.workload !== 'consensus' && this.#dice.chance(readShare);
    return isRead ? this.read() : this.update();
  }

  read(): Op {
    return readOf(this.#world, this.#dice.pick(this.#slots).key);
  }

  /** Reads the keys that were used last. */
  reads(count: number): Op[] {
    return [...this.#world.clients.seen.keys()]
      .slice(-count)
      .map((key) => readOf(this.#world, key));
  }

  update(): Op {
    const { workload } = this.#world.setup;
    const slot = this.#dice.pick(this.#slots);
    if (slot.updates >= this.#updatesMax) Object.assign(slot, this.#newSlot());
    const special = workload === 'register' ? this.#specialUpdate(slot) : undefined;
    slot.updates += 1;
    return special ?? updateOf(workload, slot.key, slot.updates - 1);
  }

  #newSlot(): Slot {
    return { key: prefixOf(this.#world) + this.#keys++, updates: 0, hadEmptyValue: false };
  }

  #specialUpdate(slot: Slot): Op | undefined {
    const { key, updates } = slot;
    const dice = this.#dice;
    const { cas, delete: deletes, emptyValues, erasureOneIn = 8 } = this.#options;
    if (updates > 0 && dice.below(erasureOneIn) === 0) {
      const isEmpty = emptyValues && !slot.hadEmptyValue && !(deletes && dice.chance(0.5));
      slot.hadEmptyValue ||= isEmpty === true;
      if (isEmpty || deletes)
        return isEmpty ? { f: 'write', key, value: '' } : { f: 'delete', key, value: null };
    }
    const seen = this.#world.clients.seen.get(key) ?? null;
    // A node may treat the empty value as a missing key in a comparison.
    if (cas === false || slot.hadEmptyValue || !dice.chance(0.25)) return undefined;
    return { f: 'cas', key, value: [seen, updates] };
  }
}
