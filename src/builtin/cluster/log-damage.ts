/** Pure functions that apply power loss and corruption to the WAL bytes of a stopped node. */

import { type DiskDamage, Unavailable } from '#nemesis/world/world';
import { pick, type Random, shuffle } from '#packages/core/random/random';
import type { UnsyncedWrite } from '../node/fault-hooks.ts';
import { type BatchLocation, batchLocations, fileHeaderBytes } from '../node/wal-format.ts';

/** The atomic write units of the disk and of the kernel's page cache. */
const sectorBytes = 512;
const pageBytes = 4096;

export interface DamagedLog {
  readonly bytes: Buffer;
  /** A description for the history. */
  readonly done: string;
}

/**
 * Drops unsynced writes by restoring the last synced size and zeroing their ranges. The WAL is
 * append-only, so those ranges held zeros before.
 */
export function withoutUnsynced(
  log: Buffer,
  syncedBytes: number,
  writes: readonly UnsyncedWrite[],
): DamagedLog {
  const bytes = Buffer.from(log.subarray(0, syncedBytes));
  const within = (offset: number): number => Math.min(offset, bytes.length);
  for (const { position, bytes: length } of writes) {
    bytes.fill(0, within(position), within(position + length));
  }
  return { bytes, done: describe(writes, 'lost') };
}

/**
 * Keeps none, all or some sectors of each unsynced write. Sectors are aligned to the file, not to
 * the write.
 */
export function withTornWrites(
  log: Buffer,
  syncedBytes: number,
  writes: readonly UnsyncedWrite[],
  random: Random,
): DamagedLog {
  const { bytes: whole } = withoutUnsynced(log, syncedBytes, writes);
  const bytes = Buffer.concat([whole], Math.max(syncedBytes, log.length));
  let kept = 0;
  for (const { position, bytes: length } of writes) {
    const outcome = random.below(4);
    const unitBytes = random.below(2) === 0 ? sectorBytes : pageBytes;
    const end = Math.min(position + length, log.length);
    for (let at = position; at < end;) {
      const next = Math.min((Math.floor(at / unitBytes) + 1) * unitBytes, end);
      if (outcome === 1 || (outcome > 1 && random.below(2) === 0)) {
        log.copy(bytes, at, at, next);
        kept += next - at;
      }
      at = next;
    }
  }
  const there = writes.length === 0 ? '' : `, of which ${kept} bytes are there`;
  return { bytes, done: `${describe(writes, 'torn')}${there}` };
}

function describe(writes: readonly UnsyncedWrite[], what: string): string {
  const [first] = writes;
  if (first === undefined) return 'everything written had been synced';
  const total = writes.reduce((sum, { bytes }) => sum + bytes, 0);
  return `${writes.length} unsynced writes of ${total} bytes from ${first.position} on are ${what}`;
}

/**
 * Corrupts a log; `bytes` is undefined if the file is to be deleted. Throws Unavailable for
 * undetectable corruption: no algorithm tolerates a node that silently forgets its promises, so a
 * violation would be a false positive.
 */
export function damaged(
  log: Buffer,
  damage: DiskDamage,
  random: Random,
): DamagedLog | { readonly bytes: undefined; readonly done: string } {
  const places = batchLocations(log);
  switch (damage.kind) {
    case 'bit-rot':
      return flipBits(log, provenEnd(places), damage.sectors, random);
    case 'misdirected':
      return misdirected(log, provenEnd(places), random);
    case 'truncated':
      return truncated(log, places, damage.bytes);
    case 'wiped':
      // Detectable, because the fact that the node has run before is recorded outside the log.
      return { bytes: undefined, done: 'the log is gone' };
  }
}

/**
 * The end of the prefix that a later batch header marks as synced. Corruption there cannot be
 * mistaken for a torn write.
 */
function provenEnd(places: readonly BatchLocation[]): number {
  const proven = places.reduce((most, { synced }) => Math.max(most, synced), 0);
  return places[proven - 1]?.end ?? fileHeaderBytes;
}

function flipBits(log: Buffer, end: number, sectors: number, random: Random): DamagedLog {
  if (end <= fileHeaderBytes) throw new Unavailable('the log has nothing yet that can be damaged');
  const bytes = Buffer.from(log);
  const count = Math.ceil(end / sectorBytes);
  const chosen = shuffle(
    random,
    Array.from({ length: count }, (_, sector) => sector),
  ).slice(0, sectors);
  const offsets = chosen.map((sector) => {
    const from = Math.max(fileHeaderBytes, sector * sectorBytes);
    const offset = from + random.below(Math.min(end, (sector + 1) * sectorBytes) - from);
    bytes.writeUInt8(bytes.readUInt8(offset) ^ (1 << random.below(8)), offset);
    return offset;
  });
  return { bytes, done: `a flipped bit at ${offsets.toSorted((a, b) => a - b).join(', ')}` };
}

function misdirected(log: Buffer, end: number, random: Random): DamagedLog {
  const count = Math.floor(end / sectorBytes);
  if (count < 2) throw new Unavailable('the log has no two whole sectors yet');
  const sector = (n: number): Buffer => log.subarray(n * sectorBytes, (n + 1) * sectorBytes);
  const from = random.below(count);
  const others = Array.from({ length: count }, (_, n) => n).filter(
    (n) => !sector(n).equals(sector(from)),
  );
  if (others.length === 0) throw new Unavailable('all sectors of the log are equal');
  const to = pick(random, others);
  const bytes = Buffer.from(log);
  sector(from).copy(bytes, to * sectorBytes);
  return { bytes, done: `sector ${from} in the place of sector ${to}` };
}

function truncated(log: Buffer, places: readonly BatchLocation[], cut: number): DamagedLog {
  const end = places.at(-1)?.end ?? fileHeaderBytes;
  const keep = Math.max(0, end - cut);
  // A truncated file header is detectable, but any other truncation looks like an older log.
  const isLossy = places.some((batch) => batch.records > 0 && batch.end > keep);
  if (keep >= fileHeaderBytes && isLossy) {
    throw new Unavailable(
      `the last ${cut} bytes would be gone without a trace, and with them what this node promised: no algorithm can keep its ` +
        "guarantees when that node comes back under its name, so a violation would be the test's fault",
    );
  }
  return { bytes: Buffer.from(log.subarray(0, keep)), done: `the log ends at ${keep}, not ${end}` };
}
