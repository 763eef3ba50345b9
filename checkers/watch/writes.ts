/**
 * The committed writes in revision order, as acknowledgements and events reveal them. Every change
 * is unique, so an event names its write.
 */

import { BadInput } from '#packages/core/errors';
import type { Operation } from '#packages/core/history/operation';
import type { Pair } from '#packages/core/history/pairs';
import type { Found } from '../found.ts';
import {
  type PollResult,
  resultOf,
  type Values,
  type WatchEvent,
  type WriteResult,
} from './operations.ts';

type Value = Values[string];

export interface Write {
  readonly pair: Pair;
  readonly changes: Change[];
  /** Known once the write is acknowledged or delivered. */
  revision?: number;
  /** The operation that revealed `revision`. */
  source?: Pair;
  /** The write with the highest revision among those acknowledged before this one began. */
  after?: Write | undefined;
}

export interface Change {
  readonly write: Write;
  readonly key: string;
  readonly value: Value;
  /**
   * The operations that prove that it has an event. Deleting a missing key has none, so for a
   * deletion this may stay unknown.
   */
  proof?: readonly (Pair | undefined)[];
}

/** Sorted by revision. */
export type Committed = readonly (Write & { readonly revision: number })[];

export const describe = (key: string, value: Value): string =>
  value === null ? `the deletion of ${key}` : `${key} = ${JSON.stringify(value)}`;

const nameOf = ({ changes }: Write): string =>
  `{${changes.map(({ key, value }) => `${key}: ${JSON.stringify(value)}`).join(', ')}}`;

/** Whether it failed, or reported that it changed nothing. */
export const hadNoEffect = ({ pair: { completion } }: Write): boolean =>
  completion?.type === 'fail' ||
  (completion?.type === 'ok' && (completion.value as WriteResult).revision === null);

/** The operations that prove a write's revision. */
export const evidence = (write: Write | undefined) => [write?.pair, write?.source];

/** Records an anomaly whose first operation is the one that cannot be explained. */
export function report(
  found: Found,
  name: string,
  example: () => readonly [explanation: string, ...witness: (Pair | undefined)[]],
): void {
  found.add(name, () => {
    const [explanation, ...witness] = example();
    const operations = witness.flatMap((pair): (Operation | undefined)[] => [
      pair?.invoke,
      pair?.completion,
    ]);
    return { explanation, operations, impossible: witness[0]?.invoke.index };
  });
}

/** The number of leading items for which `isBefore` holds. */
export function partitionPoint<T>(sorted: readonly T[], isBefore: (item: T) => boolean): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(sorted[middle] as T)) low = middle + 1;
    else high = middle;
  }
  return low;
}

export class Writes {
  readonly #found: Found;
  readonly #all: Write[] = [];
  readonly #changes = new Map<string, Map<Value, Change>>();
  /** By key: the committed changes, in revision order. */
  readonly #versions = new Map<string, Change[]>();

  constructor(found: Found) {
    this.#found = found;
  }

  /**
   * Writes must be added in the order of their invocations. Throws BadInput for a change that is
   * not unique.
   */
  add(pair: Pair): void {
    const write: Write = { pair, changes: [] };
    this.#all.push(write);
    for (const [key, value] of Object.entries(pair.invoke.value as Values)) {
      const ofKey = this.#changes.get(key) ?? new Map<Value, Change>();
      if (ofKey.has(value)) {
        throw new BadInput(
          `operation ${pair.invoke.index} repeats ${describe(key, value)}. The model watch needs distinct values, and at most one deletion of each key.`,
        );
      }
      const change = { write, key, value };
      this.#changes.set(key, ofKey.set(value, change));
      write.changes.push(change);
    }
    if (pair.completion?.type !== 'ok' || hadNoEffect(write)) return;
    write.revision = (pair.completion.value as WriteResult).revision as number;
    write.source = pair;
  }

  find(key: string, value: Value): Change | undefined {
    return this.#changes.get(key)?.get(value);
  }

  /** The committed writes that certainly have an event of this key. */
  ofKey(key: string): Committed {
    return (this.#versions.get(key) ?? []).flatMap(({ write, proof }) =>
      proof ? [write] : [],
    ) as Committed;
  }

  /** The last committed change of a key up to a revision. */
  latest(key: string, revision: number): Change | undefined {
    const versions = this.#versions.get(key) ?? [];
    return versions[
      partitionPoint(versions, ({ write }) => Number(write.revision) <= revision) - 1
    ];
  }

  /**
   * Matches the events of a successful poll with their writes. Returns whether all of them match.
   */
  observe(poll: Pair): boolean {
    let isSound = true;
    for (const batch of resultOf<PollResult>(poll).batches) {
      for (const event of batch) isSound = this.#observe(poll, event) && isSound;
    }
    return isSound;
  }

  #observe(poll: Pair, [revision, key, value]: WatchEvent): boolean {
    const change = this.find(key, value);
    const reject = (name: string, reason: string, ...witness: (Pair | undefined)[]): false => {
      report(this.#found, name, () => [
        `A watch delivered ${describe(key, value)} at revision ${revision}, but ${reason}.`,
        poll,
        ...witness,
      ]);
      return false;
    };
    if (change === undefined) return reject('garbage-event', 'no client wrote that');
    const { write } = change;
    if (write.pair.invoke.index > Number(poll.completion?.index)) {
      return reject('garbage-event', 'that write began only later', write.pair);
    }
    if (hadNoEffect(write)) return reject('aborted-event', 'that write had no effect', write.pair);
    write.revision ??= revision;
    write.source ??= poll;
    if (write.revision !== revision) {
      const how = write.source === write.pair ? 'acknowledged' : 'also delivered';
      const reason = `that write was ${how} with revision ${write.revision}`;
      return reject('inconsistent-revision', reason, ...evidence(write));
    }
    if (value === null) change.proof ??= [poll];
    return true;
  }

  /** Call once, after all polls were observed. */
  order(): Committed {
    const committed = (
      this.#all.filter(({ revision }) => revision !== undefined) as Committed
    ).toSorted((a, b) => a.revision - b.revision);
    for (const [i, write] of committed.entries()) {
      const previous = committed[i - 1];
      if (previous?.revision === write.revision) {
        report(this.#found, 'inconsistent-revision', () => [
          `The writes ${nameOf(previous)} and ${nameOf(write)} both have revision ${write.revision}.`,
          ...evidence(write),
          ...evidence(previous),
        ]);
      }
      this.#checkDeletions(write);
      for (const change of write.changes) this.#append(change);
    }
    this.#checkRealTime();
    return committed;
  }

  #append(change: Change): void {
    const versions = this.#versions.get(change.key) ?? [];
    const previous = versions.at(-1);
    this.#versions.set(change.key, versions);
    versions.push(change);
    if (change.value !== null) change.proof = none;
    else if (previous !== undefined) change.proof = evidence(previous.write);
  }

  /** Deleting a missing key has no event, and a write that does nothing else has no revision. */
  #checkDeletions(write: Write): void {
    const putsOf = ({ key }: Change): readonly Write[] =>
      [...(this.#changes.get(key)?.values() ?? [])].flatMap((put) =>
        put.value === null ? [] : [put.write],
      );
    const ofMissingKeys = write.changes.filter(
      (change) =>
        change.value === null &&
        !this.#versions.has(change.key) &&
        putsOf(change).every((put) => put.revision !== undefined || hadNoEffect(put)),
    );
    const delivered = ofMissingKeys.find(({ proof }) => proof !== undefined);
    if (delivered === undefined && ofMissingKeys.length < write.changes.length) return;
    const deletions = delivered === undefined ? ofMissingKeys : [delivered];
    report(this.#found, 'garbage-event', () => [
      `Revision ${write.revision} deleted ${deletions.map(({ key }) => key).join(', ')}, which no earlier write created.`,
      ...(delivered?.proof ?? []),
      ...evidence(write),
      ...deletions.flatMap(putsOf).flatMap(evidence),
    ]);
  }

  #checkRealTime(): void {
    const endOf = ({ pair }: Write): number => Number(pair.completion?.index);
    const acknowledged = this.#all
      .filter(({ source, pair }) => source === pair)
      .sort((a, b) => endOf(a) - endOf(b));
    let [next, highest]: [number, Write | undefined] = [0, undefined];
    for (const write of this.#all) {
      for (let one = acknowledged[next]; one && endOf(one) < write.pair.invoke.index;) {
        if (highest === undefined || Number(one.revision) > Number(highest.revision)) highest = one;
        next += 1;
        one = acknowledged[next];
      }
      const after = highest;
      write.after = after;
      if (after === undefined || !(Number(write.revision) < Number(after.revision))) continue;
      report(this.#found, 'nonmonotonic-revision', () => [
        `The write ${nameOf(write)} has revision ${write.revision}, but began after ${nameOf(after)} was acknowledged with revision ${after.revision}.`,
        ...evidence(write),
        after.pair,
      ]);
    }
  }
}

const none: readonly Pair[] = [];
