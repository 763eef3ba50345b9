/** Power loss and corruption of the write-ahead log, and how recovery handles them. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { Unavailable } from '#nemesis/world/world';
import { stream } from '#packages/core/random/random';
import { damaged, withoutUnsynced, withTornWrites } from '#src/builtin/cluster/log-damage';
import type { UnsyncedWrite } from '#src/builtin/node/fault-hooks';
import { decodeLog, encodeBatch, encodeFileHeader, WalCorrupt } from '#src/builtin/node/wal-format';

interface Written {
  readonly log: Buffer;
  readonly syncedBytes: number;
  readonly writes: readonly UnsyncedWrite[];
  readonly batches: readonly (readonly string[])[];
  readonly syncedBatches: number;
}

/**
 * Builds a log as a node would: each batch records the last synced one, and space is preallocated.
 */
function write(
  batches: readonly (readonly string[])[],
  unsynced: number,
  preallocated: number,
): Written {
  const syncedBatches = Math.max(0, batches.length - unsynced);
  let log = encodeFileHeader();
  let end = log.length;
  let syncedBytes = log.length;
  const writes: UnsyncedWrite[] = [];
  for (const [index, texts] of batches.entries()) {
    const number = index + 1;
    const bytes = encodeBatch(number, Math.min(index, syncedBatches), texts);
    const padded = end + bytes.length > log.length ? bytes.length + preallocated : bytes.length;
    const next = Buffer.concat([log], Math.max(log.length, end + padded));
    bytes.copy(next, end);
    log = next;
    if (number > syncedBatches) writes.push({ position: end, bytes: padded });
    end += bytes.length;
    if (number <= syncedBatches) syncedBytes = log.length;
  }
  return { log, syncedBytes, writes, batches, syncedBatches };
}

const written = fc
  .record({
    batches: fc.array(
      fc.array(
        fc.string({ maxLength: 900 }).map((text) => JSON.stringify(text)),
        { minLength: 1, maxLength: 4 },
      ),
      { minLength: 1, maxLength: 8 },
    ),
    unsynced: fc.nat(3),
    room: fc.constantFrom(0, 100, 5_000),
  })
  .map(({ batches, unsynced, room: preallocated }) => write(batches, unsynced, preallocated));

const recordsOf = (batches: Written['batches']) => batches.flat().map((text) => JSON.parse(text));

describe('write-ahead log faults', () => {
  it('power loss keeps exactly the synced records', async () => {
    await fc.assert(
      fc.property(written, ({ log, syncedBytes, writes, batches, syncedBatches }) => {
        const { bytes } = withoutUnsynced(log, syncedBytes, writes);
        const { records, torn } = decodeLog(bytes);
        assert.deepEqual(records, recordsOf(batches.slice(0, syncedBatches)));
        assert.equal(torn, undefined);
        assert.equal(bytes.length, syncedBytes);
      }),
    );
  });

  it('torn writes keep the synced records and a prefix of the rest, and are not reported as corruption', async () => {
    const kept = new Set<number>();
    await fc.assert(
      fc.property(written, fc.nat(), ({ log, syncedBytes, writes, ...rest }, seed) => {
        const random = stream(seed, 'torn');
        const { bytes } = withTornWrites(log, syncedBytes, writes, random);
        const { records, lastBatch } = decodeLog(bytes);
        assert.ok(lastBatch >= rest.syncedBatches, 'a synced batch was lost');
        assert.deepEqual(records, recordsOf(rest.batches.slice(0, lastBatch)));
        kept.add(lastBatch - rest.syncedBatches);
      }),
      { numRuns: 300 },
    );
    assert.ok(
      kept.has(0) && kept.has(1),
      'unsynced batches must be both lost and kept across seeds',
    );
  });

  it('bit rot and misdirected writes are always detected', async () => {
    await fc.assert(
      fc.property(
        written,
        fc.nat(),
        fc.constantFrom<'bit-rot' | 'misdirected'>('bit-rot', 'misdirected'),
        fc.integer({ min: 1, max: 5 }),
        ({ log }, seed, kind, sectors) => {
          let bytes: Buffer | undefined;
          try {
            const damage = kind === 'bit-rot' ? { kind, sectors, seed } : { kind, seed };
            ({ bytes } = damaged(log, damage, stream(seed, 'damage')));
          } catch (error) {
            assert.ok(error instanceof Unavailable, String(error));
            return;
          }
          assert.ok(bytes !== undefined && !bytes.equals(log), 'nothing has changed');
          assert.throws(() => decodeLog(bytes as Buffer), WalCorrupt);
        },
      ),
      { numRuns: 300 },
    );
  });

  it('truncation is detected, loses no record or is refused', async () => {
    await fc.assert(
      fc.property(written, fc.integer({ min: 1, max: 20_000 }), ({ log, batches }, bytes) => {
        let left: Buffer | undefined;
        try {
          ({ bytes: left } = damaged(log, { kind: 'truncated', bytes }, stream(1, '')));
        } catch (error) {
          assert.ok(error instanceof Unavailable, String(error));
          return;
        }
        let records: readonly unknown[];
        try {
          ({ records } = decodeLog(left as Buffer));
        } catch (error) {
          assert.ok(error instanceof WalCorrupt, String(error));
          return;
        }
        assert.deepEqual(records, recordsOf(batches));
      }),
    );
  });
});
