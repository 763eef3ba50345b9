/** An ID generator must never return the same ID twice. */

import { BadInput } from '#packages/core/errors';
import type { Pair } from '#packages/core/history/pairs';
import { processOf } from '#packages/core/history/source';
import type { ShippedChecker } from './checker.ts';
import { independent } from './effects.ts';
import { identity } from './identity.ts';
import { type CheckerKind, isListOrNil } from './kind.ts';
import { atFirst, isInitial } from './objects/at-first.ts';
import { proven } from './objects/findings.ts';
import {
  type CheckedObject,
  checkObjects,
  type ObjectChecker,
  type ObjectsOptions,
} from './objects/judge.ts';
import { counted } from './observe.ts';

export interface UniqueIdsOptions extends ObjectsOptions {
  /** IDs that were generated before the history began. Default: none. */
  readonly init?: readonly unknown[] | null;
}

class UniqueIds implements ObjectChecker {
  readonly bytesPerLine = 150;
  readonly tally = {
    /** Responses that contain an ID. */
    acknowledged: 0,
    attempted: 0,
    lowest: undefined as unknown,
    highest: undefined as unknown,
  };
  /** IDs must be unique across all keys. */
  readonly #givenTo = new Map<unknown, Pair>();
  readonly #before: number;

  constructor(init: readonly unknown[]) {
    for (const id of init) this.#givenTo.set(identity(id), atFirst('generate', id));
    this.#before = this.#givenTo.size;
  }

  judge({ operations, findings, budget }: CheckedObject): void {
    for (const pair of operations) {
      budget.step();
      const { invoke, completion } = pair;
      if (invoke.f !== 'generate') throw noSuchOperation(pair);
      this.tally.attempted += 1;
      // A response without a value reveals no ID.
      if (completion?.type !== 'ok' || completion.value === undefined) continue;
      this.tally.acknowledged += 1;
      this.#range(completion.value);
      const id = identity(completion.value);
      const first = this.#givenTo.get(id);
      if (first === undefined) this.#givenTo.set(id, pair);
      else findings.add('duplicate-id', () => twice(first, pair));
    }
  }

  #range(id: unknown): void {
    const { lowest, highest } = this.tally;
    if (typeof id !== 'number' && typeof id !== 'string') return;
    if (lowest === undefined || (typeof lowest === typeof id && id < (lowest as typeof id))) {
      this.tally.lowest = id;
    }
    if (highest === undefined || (typeof highest === typeof id && id > (highest as typeof id))) {
      this.tally.highest = id;
    }
  }

  whyInconclusive(): string | undefined {
    return this.tally.acknowledged < 2
      ? `nothing was checked: ${this.tally.acknowledged === 0 ? 'no id was' : 'only one id was'} issued`
      : undefined;
  }

  details() {
    return { ...this.tally, distinct: this.#givenTo.size - this.#before };
  }
}

const twice = (first: Pair, second: Pair) =>
  proven(
    isInitial(first)
      ? `The id ${JSON.stringify(second.completion?.value)} was issued to process ${processOf(second.invoke)}, and had been issued before.`
      : `The id ${JSON.stringify(second.completion?.value)} was issued twice, to process ${processOf(first.invoke)} and to process ${processOf(second.invoke)}.`,
    [first, second],
    second,
  );

const noSuchOperation = ({ invoke }: Pair): BadInput =>
  new BadInput(
    `operation ${invoke.index}: ${invoke.f} is not an operation of an id generator. Allowed: generate (an id). Choose the model that fits the history.`,
  );

/**
 * Checks that no ID is generated twice. Linear time.
 *
 * `check` throws BadInput for operations other than `generate`.
 */
export const uniqueIds = (options: UniqueIdsOptions = {}): ShippedChecker => ({
  name: 'unique-ids',
  summary: 'no ID is issued twice',
  reduction: independent,
  observationIn: counted('acknowledged', 'IDs compared'),
  check: (context) => checkObjects(context, new UniqueIds(options.init ?? []), options),
});

export const uniqueIdsKind: CheckerKind<Pick<UniqueIdsOptions, 'init'>> = {
  name: 'unique-ids',
  summary: 'generated IDs are unique',
  options: {
    init: {
      about: 'IDs that were issued before the history began (default: none)',
      allowed: 'a list of ids, such as [1, 2]',
      accepts: isListOrNil,
    },
  },
  create: uniqueIds,
};
