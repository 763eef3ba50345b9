/** Generates the client operations of an episode. Each update of a key has a unique value. */

import { lateProposal } from '#workloads/consensus';
import type { ClientOperation } from './clients.ts';
import type { Rng } from './rng.ts';
import type { EpisodeState } from './state.ts';
import { episodeWorkloads } from './workloads.ts';

type Op = ClientOperation['op'];

/**
 * The maximum number of updates of one counter or set. The quick checks need a bit for each update,
 * and indeterminate updates are costly to check.
 */
const growOnlyUpdatesMax = 12;

/**
 * The number of updates of a backlog that clients send per beat, a tenth of an election timeout.
 */
export const backlogPerBeat = 2;

/**
 * The first key or value that is reserved for `reservedUpdate`, whose updates the fault-free phase
 * sends.
 */
const firstReserved = 9000;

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

/** One of the keys that are in use at the same time. A new key replaces it after enough updates. */
interface Slot {
  key: string;
  updates: number;
  hadEmptyValue: boolean;
}

const prefixOf = ({ setup }: EpisodeState): string =>
  episodeWorkloads[setup.workload]?.prefix ?? '';

/**
 * Returns the first number from `lowest` on that the episode has not used as a key, or as a value
 * if there is only one key. That matters if the episode began by replaying another one's actions.
 */
function firstUnused(state: EpisodeState, lowest: number): number {
  const used = state.trace
    .flatMap((action) => (action.do === 'invoke' ? action.op : []))
    .flatMap(({ key, value }) =>
      state.setup.hasOneKey ? value : key.slice(prefixOf(state).length),
    )
    .map(Number)
    .filter((one) => one >= lowest && one < lowest + firstReserved);
  return used.reduce((next, one) => Math.max(next, one + 1), lowest);
}

/** Returns the first `n` with which this episode has not called `reservedUpdate`. */
export const firstUnusedReserved = (state: EpisodeState): number =>
  firstUnused(state, firstReserved) - firstReserved;

/**
 * Returns the `n`th plain update of a key, counting from 0. It is never a `cas`, a delete or the
 * write of an empty value.
 */
function updateOf(workload: string, key: string, n: number): Op {
  if (workload === 'register') return { f: 'write', key, value: n };
  if (workload === 'consensus') return { f: 'decide', key, value: n + 1 };
  return { f: 'add', key, value: workload === 'counter' ? 2 ** n : n + 1 };
}

/**
 * Returns an update that differs from all other operations. It has a key of its own, or a value of
 * its own if there is only one key.
 */
export function reservedUpdate(state: EpisodeState, n: number): Op {
  const { workload, hasOneKey } = state.setup;
  const [key, value] = hasOneKey ? [0, firstReserved + n] : [firstReserved + n, 0];
  return updateOf(workload, prefixOf(state) + key, value);
}

/**
 * Returns a read of the key. The workload `consensus` has no reads, so it proposes a value that no
 * other request has.
 */
export const readOf = ({ setup }: EpisodeState, key: string): Op =>
  setup.workload === 'consensus' ? { ...lateProposal(key), key } : { f: 'read', key, value: null };

export class Requests {
  /** The number of updates that clients have yet to send in addition to their usual rate. */
  backlog = 0;
  readonly #state: EpisodeState;
  readonly #rng: Rng;
  readonly #options: Options;
  readonly #updatesMax: number;
  readonly #slots: readonly Slot[];
  #nextKeyNumber: number;

  constructor(state: EpisodeState, rng: Rng) {
    const { workload, workloadOptions } = state.setup;
    const options: Options = workloadOptions;
    const updatesPerKey = options.proposalsPerKey ?? options.operationsPerKey ?? Infinity;
    const isGrowOnly = workload === 'counter' || workload === 'set-full';
    this.#state = state;
    this.#rng = rng;
    this.#options = options;
    this.#updatesMax = isGrowOnly ? Math.min(updatesPerKey, growOnlyUpdatesMax) : updatesPerKey;
    const unused = firstUnused(state, 0);
    const updates = state.setup.hasOneKey ? unused : 0;
    this.#nextKeyNumber = state.setup.hasOneKey ? 0 : unused;
    this.#slots = Array.from({ length: options.activeKeys ?? 1 }, () => ({
      ...this.#newSlot(),
      updates,
    }));
  }

  /** Returns a read or an update, in the ratio that the workload's options specify. */
  any(): Op {
    const { readShare = 0.3 } = this.#options;
    const isRead = this.#state.setup.workload !== 'consensus' && this.#rng.chance(readShare);
    return isRead ? this.read() : this.update();
  }

  read(): Op {
    return readOf(this.#state, this.#rng.pick(this.#slots).key);
  }

  /** Returns reads of the `count` newest keys. */
  reads(count: number): Op[] {
    return [...this.#state.clients.seen.keys()]
      .slice(-count)
      .map((key) => readOf(this.#state, key));
  }

  update(): Op {
    const { workload } = this.#state.setup;
    const slot = this.#rng.pick(this.#slots);
    if (slot.updates >= this.#updatesMax) Object.assign(slot, this.#newSlot());
    const casOrErasure = workload === 'register' ? this.#drawCasOrErasure(slot) : undefined;
    slot.updates += 1;
    return casOrErasure ?? updateOf(workload, slot.key, slot.updates - 1);
  }

  #newSlot(): Slot {
    return { key: prefixOf(this.#state) + this.#nextKeyNumber++, updates: 0, hadEmptyValue: false };
  }

  #drawCasOrErasure(slot: Slot): Op | undefined {
    const { key, updates } = slot;
    const rng = this.#rng;
    const { cas, delete: deletes, emptyValues, erasureOneIn = 8 } = this.#options;
    if (updates > 0 && rng.below(erasureOneIn) === 0) {
      const isEmpty = emptyValues && !slot.hadEmptyValue && !(deletes && rng.chance(0.5));
      slot.hadEmptyValue ||= isEmpty === true;
      if (isEmpty || deletes)
        return isEmpty ? { f: 'write', key, value: '' } : { f: 'delete', key, value: null };
    }
    const seen = this.#state.clients.seen.get(key) ?? null;
    // A key that has had the empty value gets no `cas`, since a node may treat that value as a
    // missing key.
    if (cas === false || slot.hadEmptyValue || !rng.chance(0.25)) return undefined;
    return { f: 'cas', key, value: [seen, updates] };
  }
}
