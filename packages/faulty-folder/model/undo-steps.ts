/**
 * Computes the steps that turn a file's cached contents into what a power loss leaves of them.
 *
 *     synced | write 1 | write 2 | truncate | write 3
 *
 * `lost` undoes all four, the last one first. With `torn`, each sector keeps one of the versions
 * that it has had since the sync.
 */

import { pick, type Random } from '../../seeded-random/random.ts';

export interface Extent {
  readonly offset: number;
  readonly bytes: Buffer;
}

/** A write, or a resize if `length` is 0. */
export interface Change {
  /** The bytes that were overwritten or truncated. Zeros may be omitted. */
  readonly replaced: readonly Extent[];
  readonly offset: number;
  readonly length: number;
  readonly sizeBefore: number;
  readonly sizeAfter: number;
  /** Whether a write filled a hole or preallocated space, which changes the file's block map. */
  readonly allocates?: boolean;
}

export type Step =
  | { readonly kind: 'write'; readonly offset: number; readonly bytes: Buffer }
  | { readonly kind: 'resize'; readonly size: number };

export const shrinks = ({ sizeBefore, sizeAfter }: Change): boolean => sizeAfter < sizeBefore;

const resize = (size: number): Step => ({ kind: 'resize', size });

export const write = (extent: Extent): Step => ({ kind: 'write', ...extent });

export function undoAll(changes: readonly Change[]): readonly Step[] {
  return changes.toReversed().flatMap((change): Step[] => {
    const { offset, length, sizeBefore, sizeAfter } = change;
    if (shrinks(change)) return [resize(sizeBefore), ...change.replaced.map(write)];
    const end = Math.min(offset + length, sizeBefore);
    return [
      ...(offset < end ? [write(overwritten(change, offset, end))] : []),
      ...(sizeAfter === sizeBefore ? [] : [resize(sizeBefore)]),
    ];
  });
}

/**
 * Sectors and the size reach the disk independently, so a later write can survive an earlier one.
 * Truncations are barriers: a file system neither restores what a durable truncation removed, nor
 * keeps what was written after a lost one.
 */
export function undoTorn(
  changes: readonly Change[],
  sectorBytes: number,
  random: Random,
): readonly Step[] {
  const survivors = random.below(changes.length + 1);
  const start = changes.slice(0, survivors).findLastIndex(shrinks) + 1;
  const barrier = changes.findIndex((change, n) => n >= survivors && shrinks(change));
  const end = barrier < 0 ? changes.length : barrier;
  const steps = [...undoAll(changes.slice(end))];
  const firstLostIn = new Map<number, number>();
  for (let n = end - 1; n >= start; n -= 1) {
    const change = changes[n] as Change;
    for (const [sector, from, until] of blocksOf(change, sectorBytes)) {
      const firstLost = firstLostIn.get(sector) ?? start + random.below(end - start + 1);
      firstLostIn.set(sector, firstLost);
      if (n >= firstLost) steps.push(write(overwritten(change, from, until)));
    }
  }
  const interrupted = changes[survivors];
  if (interrupted !== undefined) steps.push(resize(sizeDuring(interrupted, sectorBytes, random)));
  return steps;
}

/**
 * The outcome of `undoTorn` in which writeback is in order, and ends within a write. Undefined if
 * no write spans two sectors.
 */
export function undoAfterCut(
  changes: readonly Change[],
  sectorBytes: number,
  random: Random,
): readonly Step[] | undefined {
  const cuts = changes.flatMap((change, n) =>
    [...blocksOf(change, sectorBytes)].slice(1).map(([, from]) => ({ change, n, from })),
  );
  if (cuts.length === 0) return undefined;
  const { change, n, from } = pick(random, cuts);
  return [
    ...undoAll(changes.slice(n + 1)),
    write(overwritten(change, from, change.offset + change.length)),
    resize(Math.max(change.sizeBefore, from)),
  ];
}

/** An append that was partly written back ends at a sector boundary. */
function sizeDuring(change: Change, sectorBytes: number, random: Random): number {
  const { offset, length, sizeBefore } = change;
  if (length === 0) return sizeBefore;
  const reached = offset + random.below(length);
  const boundary = reached - (reached % sectorBytes);
  return boundary > offset ? Math.max(sizeBefore, boundary) : sizeBefore;
}

/** Splits a write at block boundaries. */
export function* blocksOf(
  { offset, length }: Change,
  blockBytes: number,
): Generator<readonly [block: number, from: number, until: number]> {
  for (let from = offset; from < offset + length;) {
    const block = Math.floor(from / blockBytes);
    const until = Math.min((block + 1) * blockBytes, offset + length);
    yield [block, from, until];
    from = until;
  }
}

/** The contents of a range before a write, with zeros beyond the old end of the file. */
export function overwritten({ replaced }: Change, from: number, until: number): Extent {
  const bytes = Buffer.alloc(until - from);
  for (const extent of replaced) {
    const start = Math.max(from, extent.offset);
    const stop = Math.min(until, extent.offset + extent.bytes.length);
    if (start < stop) {
      extent.bytes.copy(bytes, start - from, start - extent.offset, stop - extent.offset);
    }
  }
  return { offset: from, bytes };
}
