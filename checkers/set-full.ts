/**
 * Grow-only sets that are read in full: once an element is known to exist, every later read must
 * contain it.
 *
 *     add 3     |-------------|                  It is known when the add or the first read that contains it
 *     read           |--[3]--|                   completes, whichever is earlier.
 *     read               |------[]------|        may miss it: it began before that
 *     read                           |--[]--|    must not: stale if a later read contains it, otherwise lost
 *
 * This is exact for each element: without an anomaly, it has a linearization point within an add.
 * The linearizable `set` model checks whether the points of all elements are consistent with each
 * other. The time is linear in the size of the history.
 */

import { BadInput } from '#packages/core/errors';
import type { Key, Operation } from '#packages/core/history/operation';
import type { Pair } from '#packages/core/history/pairs';
import type { ShippedChecker } from './checker.ts';
import { elements } from './effects.ts';
import { when } from './found.ts';
import { identity } from './identity.ts';
import { type CheckerKind, flag, initFromFirstRead, isListOrNil } from './kind.ts';
import { atFirst, isInitial, withInitial } from './objects/at-first.ts';
import { type Element, elementsOf, type ReadOfSet } from './objects/elements.ts';
import { endOf, type Findings, ofKey, proven } from './objects/findings.ts';
import {
  type CheckedObject,
  checkObjects,
  type ObjectChecker,
  type ObjectsOptions,
} from './objects/judge.ts';
import { unconvergedReads } from './objects/last-reads.ts';
import { spread } from './objects/spread.ts';
import { counted } from './observe.ts';

export interface SetFullOptions extends ObjectsOptions {
  /**
   * For eventually consistent sets: a read that misses an element which later reads contain is only
   * counted. Default false.
   */
  readonly mayBeStale?: boolean;
  /** The initial elements of each set. Default: none. */
  readonly init?: readonly unknown[] | null;
  /** Treats elements that were never added, and are in all reads, as initial. Default false. */
  readonly initFromFirstRead?: boolean;
}

class SetFull implements ObjectChecker {
  readonly bytesPerLine = 250;
  readonly tally = {
    attempted: 0,
    acknowledged: 0,
    /** Elements that every read from some point on contains. */
    stable: 0,
    /** Stable elements that a read missed after they were known. */
    stale: 0,
    lost: 0,
    /** Acknowledged elements after which no read began. */
    neverRead: 0,
    /** Elements that were read although their add was not acknowledged. */
    recovered: 0,
    duplicated: 0,
    unexpected: 0,
  };
  readonly #mayBeStale: boolean;
  readonly #first: readonly Pair[];
  readonly #initFromFirstRead: boolean;
  /** Per stable element: from when it was known to the last read that missed it. */
  readonly #stableNs: number[] = [];
  /** Per lost element: from when it was known to the last read that contained it. */
  readonly #lostNs: number[] = [];
  /**
   * With `mayBeStale`: the elements of the current set that a last read lacks, each with that read.
   */
  #unconverged: ReadonlyMap<Element, Pair> = new Map();

  constructor({ mayBeStale = false, init, initFromFirstRead = false }: SetFullOptions) {
    this.#mayBeStale = mayBeStale;
    this.#first = (init ?? []).map((element) => atFirst('add', element));
    this.#initFromFirstRead = initFromFirstRead;
  }

  judge({ key, operations, findings, budget }: CheckedObject): void {
    for (const pair of operations) checkOperation(pair);
    const all = withInitial(this.#first, operations);
    const elements = [
      ...elementsOf(all, budget, (element, read) => {
        this.tally.duplicated += 1;
        findings.add('duplicated', () => duplicated(element, read, key));
      }),
    ];
    if (this.#mayBeStale)
      this.#unconverged = missingFromLastReads(operations, elements, this.#initFromFirstRead);
    for (const element of elements) {
      budget.step();
      this.#judgeElement(element, key, findings);
    }
  }

  #judgeElement(element: Element, key: Key | undefined, findings: Findings): void {
    const { tally } = this;
    const { added, acknowledged, firstSeen } = element;
    const isFromFirst = added !== undefined && isInitial(added);
    if (element.attempts > 0 && !isFromFirst) tally.attempted += 1;
    if (isFromFirst) {
      // An initial element needs no add.
    } else if (acknowledged !== undefined) tally.acknowledged += 1;
    else if (added !== undefined && firstSeen !== undefined) tally.recovered += 1;
    // A read that completed before the first add was invoked saw an element that did not exist yet.
    if (firstSeen !== undefined && isSeenBeforeAdd(element)) {
      if (this.#initFromFirstRead && this.#mayHaveBeenThere(element)) {
        // A single read only determines the initial state, and proves nothing.
        if (firstSeen === element.lastPresent && element.lastAbsent === undefined) return;
        this.#judgeReads(element, atFirst('add', element.value), key, findings);
        return;
      }
      tally.unexpected += 1;
      findings.add('unexpected', () => unexpected(element, firstSeen, key));
      return;
    }
    const known = knownSince(element);
    if (known === undefined) return;
    this.#judgeReads(element, known, key, findings);
  }

  /**
   * These sets only grow, so an initial element is in every read, or with `mayBeStale` in the last
   * ones.
   */
  #mayHaveBeenThere(element: Element): boolean {
    return element.lastAbsent === undefined || (this.#mayBeStale && !this.#isLost(element));
  }

  /**
   * With `mayBeStale`, the read that contains the element may be the later one, unless it completed
   * before the other began.
   */
  #isLost({ lastAbsent, lastPresent, lastSeen }: Element): boolean {
    if (lastAbsent === undefined) return false;
    const presentUntil = this.#mayBeStale ? lastSeen && endOf(lastSeen) : lastPresent?.invoke.index;
    return lastAbsent.invoke.index > (presentUntil ?? -1);
  }

  #judgeReads(element: Element, known: Pair, key: Key | undefined, findings: Findings): void {
    const { lastAbsent, lastPresent } = element;
    const knownAt = endOf(known);
    const isMissed = lastAbsent !== undefined && lastAbsent.invoke.index > knownAt;
    const isLost = isMissed && this.#isLost(element);
    const absent = isLost ? lastAbsent : this.#unconverged.get(element);
    if (absent !== undefined) {
      this.tally.lost += 1;
      this.#lostNs.push(Math.max(0, (lastPresent?.invoke.time ?? 0) - timeOf(known)));
      findings.add('lost', () => lost(element, known, absent, key));
      return;
    }
    if (lastPresent === undefined) {
      this.tally.neverRead += 1;
      return;
    }
    this.tally.stable += 1;
    this.#stableNs.push(isMissed ? lastAbsent.invoke.time - timeOf(known) : 0);
    if (!isMissed) return;
    this.tally.stale += 1;
    if (!this.#mayBeStale) findings.add('stale', () => stale(element, known, lastAbsent, key));
  }

  whyInconclusive(): string | undefined {
    return this.tally.stable === 0
      ? 'nothing was checked: no successful read began after an element was known to be there'
      : undefined;
  }

  details() {
    return {
      ...this.tally,
      stableLatencyMs: spread(this.#stableNs),
      lostLatencyMs: spread(this.#lostNs),
    };
  }
}

const timeOf = ({ invoke, completion }: Pair): number => (completion ?? invoke).time;

/** The acknowledged add or the first read that contained the element, whichever completed first. */
function knownSince({ acknowledged, firstSeen }: Element): Pair | undefined {
  if (acknowledged === undefined || firstSeen === undefined) return acknowledged ?? firstSeen;
  return endOf(acknowledged) < endOf(firstSeen) ? acknowledged : firstSeen;
}

/** The elements that a last read lacks, each with that read. */
function missingFromLastReads(
  operations: readonly Pair[],
  elements: readonly Element[],
  initFromFirstRead: boolean,
): ReadonlyMap<Element, Pair> {
  const knownAt = (element: Element): number => {
    if (isSeenBeforeAdd(element)) return initFromFirstRead ? -1 : Infinity;
    const known = knownSince(element);
    return known === undefined ? Infinity : endOf(known);
  };
  const lackedBy = (read: Pair, notBefore: number): readonly Element[] => {
    const shown = new Set(((read.completion?.value ?? []) as readonly unknown[]).map(identity));
    return elements.filter((one) => knownAt(one) < notBefore && !shown.has(identity(one.value)));
  };
  const reads = unconvergedReads(operations, (...last) => lackedBy(...last).length > 0);
  return new Map(reads.flatMap((last) => lackedBy(...last).map((one) => [one, last[0]] as const)));
}

/** Whether a read contained it before its first add was invoked. */
const isSeenBeforeAdd = ({ added, firstSeen }: Element): boolean =>
  firstSeen !== undefined && (added?.invoke.index ?? Infinity) > endOf(firstSeen);

const show = ({ value }: Element): string => JSON.stringify(value) ?? 'nothing';

const present = (pairs: readonly (Pair | undefined)[]): Pair[] =>
  pairs.filter((pair) => pair !== undefined);

const lost = (element: Element, known: Pair, absent: Pair, key: Key | undefined) => {
  const { added, lastPresent } = element;
  const seen =
    lastPresent === undefined
      ? 'No read ever returned it'
      : lastPresent.invoke.index < absent.invoke.index
        ? 'No later read contains it either'
        : 'That is a final read, which must contain every element';
  return proven(
    `Element ${show(element)}${ofKey(key)} is lost: it was there at ${moment(known, absent)} at the latest, and a read that began afterwards, at ${when(absent.invoke, lineOf(known))}, does not contain it. ${seen}.`,
    present([added, known, lastPresent, absent]),
    absent,
  );
};

const stale = (element: Element, known: Pair, absent: Pair, key: Key | undefined) =>
  proven(
    `A read${ofKey(key)} is stale: element ${show(element)} was there at ${moment(known, absent)} at the latest, a read that began afterwards, at ${when(absent.invoke, lineOf(known))}, does not contain it, and a still later read contains it again.`,
    present([element.added, known, absent, element.lastPresent]),
    absent,
  );

const lineOf = ({ invoke, completion }: Pair): Operation => completion ?? invoke;

/** The time of an operation's completion, formatted to be comparable with that of `other`. */
const moment = (pair: Pair, other: Pair): string => when(lineOf(pair), other.invoke);

const unexpected = (element: Element, seen: Pair, key: Key | undefined) => {
  const { added, attempts } = element;
  const neverAdded = attempts === 0 ? 'no process added it' : 'every add of it had failed';
  const why = added === undefined ? neverAdded : 'no add of it had been invoked by then';
  return proven(
    `A read${ofKey(key)} contains element ${show(element)}, but ${why}.`,
    present([added, seen]),
    seen,
  );
};

const duplicated = (element: Element, { pair }: ReadOfSet, key: Key | undefined) =>
  proven(
    `A read${ofKey(key)} contains element ${show(element)} more than once.`,
    present([element.added, pair]),
    pair,
  );

function checkOperation({ invoke, completion }: Pair): void {
  const { f, value, index } = invoke;
  if (f === 'add' && value !== undefined) return;
  const answer = completion?.type === 'ok' ? completion.value : undefined;
  if (f === 'read' && (answer === undefined || answer === null || Array.isArray(answer))) return;
  throw new BadInput(
    `operation ${index}: ${f} ${JSON.stringify(f === 'read' ? answer : value) ?? 'without a value'} is not a set-full operation. Allowed: add of an element, read (a list of elements). Choose the model that fits the history.`,
  );
}

/**
 * Checks grow-only sets for lost, stale, duplicate and unexpected elements.
 *
 * `check` throws BadInput for operations other than `add` and `read`, and for reads of something
 * that is no list.
 */
export const setFull = (options: SetFullOptions = {}): ShippedChecker => ({
  name: 'set-full',
  summary: 'grow-only sets: no lost, stale, duplicate or unexpected elements',
  distinct: elements,
  observationIn: counted('stable', 'elements read back'),
  check: (context) => checkObjects(context, new SetFull(options), options),
});

export const setFullKind: CheckerKind<Omit<SetFullOptions, 'memoryLimitBytes'>> = {
  name: 'set-full',
  summary: 'grow-only sets: no lost, stale, duplicate or unexpected elements',
  options: {
    init: {
      about: 'the initial elements of each set (default: none)',
      allowed: 'a list of elements, such as [1, 2]',
      accepts: isListOrNil,
    },
    initFromFirstRead,
    mayBeStale: flag('reads may be stale; the final reads must include every element'),
  },
  create: setFull,
};
