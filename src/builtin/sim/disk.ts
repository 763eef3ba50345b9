/**
 * A node's simulated disk, with crashes and corruption. A write goes to the page cache, and is
 * durable after a sync. A crash treats unsynced writes in one of three ways:
 *
 *     kept   process crash: all survive
 *     lost   power loss: none survive
 *     torn   power loss: each is lost, kept, or partly kept in 512 B or 4 KiB sectors
 *
 * Batches are stored as records. They are encoded in the real WAL format only for torn writes and
 * corruption, and the real recovery code then decodes them.
 */

import type { DiskDamage, Unsynced } from '#nemesis/world/world';
import { Unavailable } from '#nemesis/world/world';
import { mix } from '../../sim/mix.ts';
import { decodeLog, encodeBatch, encodeFileHeader, fileHeaderBytes } from '../node/wal-format.ts';
import { type Batch, MemoryDisk, type RecoveredLog } from './memory-disk.ts';

const salts = { fate: 1, grain: 2, sector: 3, damage: 4 } as const;

const sectorBytes = 512;
const pageBytes = 4096;

const textsOf = (items: readonly unknown[]): string[] => items.map((item) => JSON.stringify(item));

const bytesOf = ({ number, synced, items, arePieces }: Batch): Buffer =>
  encodeBatch(number, synced, textsOf(items), arePieces);

/** Preallocated space after the last batch. */
const zeros = (bytes: number): Buffer => Buffer.alloc(bytes);

export class SimDisk extends MemoryDisk {
  readonly #bounded: boolean;
  /** The log's bytes after a torn write or corruption, when they differ from the batches. */
  #image: Buffer | undefined;

  constructor(key: number, bounded: boolean, beside?: SimDisk) {
    super(key, beside);
    this.#bounded = bounded;
  }

  override createBeside(): SimDisk {
    return new SimDisk(this.key, this.#bounded, this);
  }

  /** Power loss dropped the log's directory entry, and with it the contents. */
  override unlink(): void {
    super.unlink();
    this.#image = undefined;
  }

  override crash(unsynced: Unsynced): void {
    this.crashes += 1;
    // The image is already durable, and the node has not run since it was made.
    if (this.#image !== undefined) return;
    if (unsynced === 'lost') {
      this.batches.truncate(this.durable);
    } else if (unsynced === 'torn' && this.durable < this.batches.length) {
      this.#image = this.#tear();
      this.dropped.clear();
    }
  }

  /**
   * Recovers the log as at startup: truncates a torn tail and syncs the rest. Throws WalCorrupt if
   * synced data is corrupt, or an injected I/O error.
   */
  override recover(): RecoveredLog {
    const error = this.fail('fdatasync', (code) => code === 'EIO');
    if (error !== undefined) throw error;
    if (this.dropped.size > 0) this.#loseDropped();
    let found: RecoveredLog;
    if (this.#image === undefined) {
      found = this.found();
    } else {
      const { records, lastBatch, torn, compactedBytes } = decodeLog(this.#image);
      const why = torn === undefined ? {} : { torn: torn.reason };
      found = { records, lastBatch, compactedBytes, ...why };
      // Batches are atomic, so a prefix of them remains.
      this.batches.truncate(lastBatch);
      this.#image = undefined;
    }
    this.durable = this.batches.length;
    return found;
  }

  /**
   * Corrupts a stopped node's files. Throws Unavailable for undetectable loss, which no algorithm
   * tolerates.
   */
  override damage(damage: DiskDamage): string {
    if (this.dropped.size > 0) this.#loseDropped();
    const done = this.#damage(damage);
    this.damaged = true;
    return done;
  }

  #damage(damage: DiskDamage): string {
    switch (damage.kind) {
      case 'bit-rot':
        return this.#flipBits(damage.sectors, damage.seed);
      case 'misdirected':
        return this.#misdirect(damage.seed);
      case 'truncated':
        return this.#truncate(damage.bytes);
      case 'wiped':
        this.#refuse(this.batches.length > 0, 'the whole log');
        this.unlink();
        return 'everything';
    }
  }

  /** Evicts the pages whose writeback failed, so that they read back as preallocated zeros. */
  #loseDropped(): void {
    this.loseTail();
    const isHole = [...this.dropped].some((number) => number <= this.batches.length);
    if (isHole) this.#image = this.bytes();
    this.dropped.clear();
  }

  #read(batch: Batch): Buffer {
    const bytes = bytesOf(batch);
    return this.dropped.has(batch.number) ? Buffer.alloc(bytes.length) : bytes;
  }

  /** The log as it would be read now. */
  bytes(): Buffer {
    return (
      this.#image ??
      Buffer.concat([
        this.#header(),
        ...this.batches.slice(0).map((batch) => this.#read(batch)),
        zeros(pageBytes),
      ])
    );
  }

  #header(): Buffer {
    return encodeFileHeader(this.batches.compactedBytes > 0 ? 2 : 1);
  }

  #refuse(isLossy: boolean, what: string): void {
    if (!isLossy || !this.#bounded) return;
    throw new Unavailable(
      `${what} would be gone without a trace, and with it what this node promised: no algorithm can keep its guarantees ` +
        "when that node comes back under its name, so a violation would be the test's fault",
    );
  }

  /**
   * The bytes that power loss leaves: durable batches, and of each later write nothing, all, or
   * some sectors.
   */
  #tear(): Buffer {
    const durable = this.batches.slice(0, this.durable).map((batch) => this.#read(batch));
    const whole = Buffer.concat([this.#header(), ...durable]);
    const unsynced = this.batches.slice(this.durable);
    const image = Buffer.concat([
      whole,
      zeros(pageBytes + unsynced.reduce((n, b) => n + bytesOf(b).length, 0)),
    ]);
    let offset = whole.length;
    for (const batch of unsynced) {
      const bytes = this.#read(batch);
      const bits = mix(mix(this.key, this.crashes), batch.number);
      const fate = mix(bits, salts.fate) % 4;
      if (fate === 1) bytes.copy(image, offset);
      if (fate > 1) tearOne(bytes, offset, image, bits);
      offset += bytes.length;
    }
    return image;
  }

  /** Flips bits in the part of the log that later batches mark as synced. */
  #flipBits(sectors: number, seed: number): string {
    const image = Buffer.from(this.bytes());
    const end = this.#provenEnd();
    if (end <= fileHeaderBytes)
      throw new Unavailable('the log has nothing yet that can be damaged');
    const offsets: number[] = [];
    for (let i = 0; i < sectors; i += 1) {
      const bits = mix(mix(seed, salts.damage), i);
      const offset = fileHeaderBytes + (bits % (end - fileHeaderBytes));
      // A second flip could undo the first.
      if (offsets.includes(offset)) continue;
      image[offset] = (image[offset] as number) ^ (1 << (mix(bits, 1) % 8));
      offsets.push(offset);
    }
    this.#image = image;
    return `a flipped bit at ${offsets.join(', ')}`;
  }

  #misdirect(seed: number): string {
    const image = Buffer.from(this.bytes());
    const end = this.#provenEnd();
    const count = Math.floor(end / sectorBytes);
    if (count < 2) throw new Unavailable('the log has no two whole sectors yet');
    const from = mix(seed, 1) % count;
    const others = Array.from({ length: count - 1 }, (_, i) => (from + 1 + i) % count);
    const sector = (n: number): Buffer => image.subarray(n * sectorBytes, (n + 1) * sectorBytes);
    const different = others.filter((other) => !sector(other).equals(sector(from)));
    const to = different[mix(seed, 2) % different.length];
    if (to === undefined) throw new Unavailable('all sectors of the log are equal');
    image.copy(image, to * sectorBytes, from * sectorBytes, (from + 1) * sectorBytes);
    this.#image = image;
    return `sector ${from} in the place of sector ${to}`;
  }

  #truncate(bytes: number): string {
    const end =
      fileHeaderBytes +
      this.batches.slice(0).reduce((sum, batch) => sum + bytesOf(batch).length, 0);
    const keep = Math.max(0, end - bytes);
    let offset = fileHeaderBytes;
    const isLossy = this.batches.slice(0).some((batch, index) => {
      offset += bytesOf(batch).length;
      return index < this.durable && offset > keep && batch.items.length > 0;
    });
    this.#refuse(isLossy, `the last ${bytes} bytes`);
    this.#image = Buffer.from(this.bytes().subarray(0, Math.max(fileHeaderBytes, keep)));
    return `the log ends at ${Math.max(fileHeaderBytes, keep)} instead of ${end}`;
  }

  /**
   * The end of the prefix that a later batch header marks as synced. Corruption there cannot be
   * mistaken for a torn write.
   */
  #provenEnd(): number {
    const proven = this.batches.lastSynced;
    if (!this.#bounded) return this.bytes().length - pageBytes;
    let end = fileHeaderBytes;
    for (const batch of this.batches.slice(0, proven)) end += bytesOf(batch).length;
    return end;
  }
}

/**
 * Keeps a random subset of a write's sectors. Sectors are aligned to the file, not to the write.
 */
function tearOne(bytes: Buffer, offset: number, image: Buffer, bits: number): void {
  const grain = mix(bits, salts.grain) % 2 === 0 ? sectorBytes : pageBytes;
  for (let at = offset; at < offset + bytes.length;) {
    const sector = Math.floor(at / grain);
    const end = Math.min((sector + 1) * grain, offset + bytes.length);
    if (mix(mix(bits, salts.sector), sector) % 2 === 0) {
      bytes.copy(image, at, at - offset, end - offset);
    }
    at = end;
  }
}
