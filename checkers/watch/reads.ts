/** A read must equal the state that the events up to its revision produce. */

import { isRecord } from '#packages/core/fields';
import type { Pair } from '#packages/core/history/pairs';
import type { Found } from '../found.ts';
import { type ReadResult, resultOf, type Values } from './operations.ts';
import type { Range } from './polls.ts';
import { describe, evidence, hadNoEffect, partitionPoint, report, type Writes } from './writes.ts';

/** The revisions that some poll delivered completely. */
export class Coverage {
  /** Sorted by both ends: no range contains another. */
  readonly #ranges: Range[] = [];
  /** For each range, the last revision of the contiguous coverage that it belongs to. */
  readonly #reach: number[] = [];

  constructor(ranges: readonly Range[]) {
    for (const range of ranges.toSorted((a, b) => a.from - b.from || b.to - a.to)) {
      if (range.to > (this.#ranges.at(-1)?.to ?? -Infinity)) this.#ranges.push(range);
    }
    let [reach, nextFrom] = [-Infinity, Infinity];
    for (const { from, to } of this.#ranges.toReversed()) {
      if (nextFrom > to + 1) reach = to;
      nextFrom = from;
      this.#reach.push(reach);
    }
    this.#reach.reverse();
  }

  #at(revision: number): number {
    return partitionPoint(this.#ranges, ({ from }) => from <= revision) - 1;
  }

  covers(from: number, to: number): boolean {
    return from > to || (this.#reach[this.#at(from)] ?? -Infinity) >= to;
  }

  /** The fewest polls that deliver an interval which is covered. */
  polls(from: number, to: number): readonly (Pair | undefined)[] {
    const polls: (Pair | undefined)[] = [];
    for (let next = from; next <= to;) {
      const range = this.#ranges[this.#at(next)] as Range;
      polls.push(range.poll.pair, range.poll.previous);
      next = range.to + 1;
    }
    return polls;
  }
}

/** A key that the request names and the response omits was read as missing. */
function valuesOf(read: Pair): Values {
  const { key, value } = read.invoke;
  const listed = isRecord(value) && Array.isArray(value['keys']) ? value['keys'] : value;
  const named = isRecord(listed)
    ? Object.keys(listed).filter((name) => listed[name] === null)
    : [listed].flat();
  const absent = [key, ...named].flatMap((name) =>
    typeof name === 'string' ? [[name, null]] : [],
  );
  return { ...Object.fromEntries(absent), ...resultOf<ReadResult>(read).values };
}

/** `coveragesOf`: one for each scope that includes the key. */
export function checkRead(
  read: Pair,
  writes: Writes,
  coveragesOf: (key: string) => readonly Coverage[],
  found: Found,
): void {
  const { revision } = resultOf<ReadResult>(read);
  for (const [key, value] of Object.entries(valuesOf(read))) {
    const latest = writes.latest(key, revision);
    const write = writes.find(key, value)?.write;
    const returned = (): string =>
      `A read at revision ${revision} returned ${key} = ${JSON.stringify(value)}`;
    if (value !== null && Number(write?.pair.invoke.index) > Number(read.completion?.index)) {
      report(found, 'inconsistent-read', () => [
        `${returned()}, but that write began only later.`,
        read,
        write?.pair,
      ]);
    } else if ((latest?.value ?? null) === value) {
    } else if (write === undefined || hadNoEffect(write) || write.revision !== undefined) {
      const state =
        latest === undefined
          ? 'no such write was committed by then'
          : `the last change by then was ${describe(key, latest.value)} at revision ${latest.write.revision}`;
      report(found, 'inconsistent-read', () => [
        `${returned()}, but ${state}.`,
        read,
        ...evidence(latest?.write),
        ...evidence(write),
      ]);
    } else {
      // An indeterminate write that no watch delivered: it needs a revision that no poll covers.
      const bound = [latest?.write, write.after].reduce((a, b) =>
        (b?.revision ?? -Infinity) > (a?.revision ?? -Infinity) ? b : a,
      );
      const from = (bound?.revision ?? -Infinity) + 1;
      const coverage = coveragesOf(key).find((one) => one.covers(from, revision));
      if (coverage === undefined) continue;
      report(found, from > revision ? 'inconsistent-read' : 'missing-event', () => [
        from > revision
          ? `${returned()}, but that write can only follow revision ${from - 1}.`
          : `${returned()}, so that write has a revision from ${from} to ${revision}. Watches passed all of these without delivering it.`,
        read,
        write.pair,
        ...evidence(bound),
        ...(value === null ? evidence(latest?.write) : []),
        ...coverage.polls(from, revision),
      ]);
    }
  }
}
