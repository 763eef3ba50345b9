/**
 * The simulated disk: what survives each kind of crash, and how the real recovery code detects
 * corruption.
 */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { Unavailable, type Unsynced } from '#nemesis/world/world';
import { decodeLog, WalCorrupt } from '#src/builtin/node/wal-format';
import { SimDisk } from '#src/builtin/sim/disk';

/** Batches of one record each, all written, the first `synced` of them durable. */
function written(count: number, synced: number, key = 1, bounded = true): SimDisk {
  const disk = new SimDisk(key, bounded);
  for (let number = 1; number <= count; number += 1) {
    disk.write({ number, synced: Math.min(synced, number - 1), items: [record(number)] });
    if (number <= synced) disk.sync(number);
  }
  return disk;
}

const record = (n: number): unknown => ({ n, text: 'x'.repeat((n * 397) % 3_000) });
const recordsUpTo = (count: number): unknown[] =>
  Array.from({ length: count }, (_, i) => record(i + 1));

function afterCrash(disk: SimDisk, unsynced: Unsynced): readonly unknown[] {
  disk.crash(unsynced);
  return disk.recover().records;
}

describe('sim: disk', () => {
  it('a process crash loses no writes, and a power loss only unsynced ones', () => {
    assert.deepEqual(afterCrash(written(9, 5), 'kept'), recordsUpTo(9));
    assert.deepEqual(afterCrash(written(9, 5), 'lost'), recordsUpTo(5));
  });

  it('recovery makes durable what it read', () => {
    const disk = written(9, 5);
    assert.equal(afterCrash(disk, 'kept').length, 9);
    assert.equal(afterCrash(disk, 'lost').length, 9);
  });

  it('a power loss after a process crash still drops unsynced writes', () => {
    const disk = written(9, 5);
    disk.crash('kept');
    assert.equal(afterCrash(disk, 'lost').length, 5);
  });

  it('a torn power loss keeps the synced batches and any prefix of the rest', async () => {
    await fc.assert(
      fc.property(fc.integer(), fc.integer({ min: 0, max: 6 }), (key, synced) => {
        const found = afterCrash(written(6, synced, key), 'torn');
        assert.ok(found.length >= synced);
        assert.deepEqual(found, recordsUpTo(found.length));
      }),
      { numRuns: 300 },
    );
    const keys = Array.from({ length: 300 }, (_, key) => key);
    const lengths = new Set(keys.map((key) => afterCrash(written(6, 3, key), 'torn').length));
    assert.deepEqual([...lengths].sort(), [3, 4, 5, 6]);
  });

  it('recovery truncates a torn write, and appends continue after it', () => {
    const key = [...Array(50).keys()].find((k) => {
      const disk = written(4, 2, k);
      disk.crash('torn');
      return disk.recover().torn !== undefined;
    });
    assert.ok(key !== undefined, 'no seed produces a torn write');
    const disk = written(4, 2, key);
    disk.crash('torn');
    const { lastBatch } = disk.recover();
    disk.write({ number: lastBatch + 1, synced: lastBatch, items: ['next'] });
    disk.sync(lastBatch + 1);
    assert.deepEqual(decodeLog(disk.bytes()).records, [...recordsUpTo(lastBatch), 'next']);
  });

  it('the cached records equal those decoded from the bytes', () => {
    const disk = written(7, 7);
    assert.deepEqual(disk.recover().records, decodeLog(disk.bytes()).records);
  });

  it('write and fsync errors occur once or until healed', () => {
    const calls = new Set<string>();
    for (let key = 0; key < 20; key += 1) {
      const once = written(3, 3, key);
      once.setTroubles([{ kind: 'error', code: 'EIO', once: true }]);
      const failed = once.write({ number: 4, synced: 3, items: [1] }) ?? once.sync(4);
      assert.match(failed?.message ?? '', /^EIO/);
      calls.add(failed?.message ?? '');
      assert.equal(once.write({ number: 5, synced: 3, items: [1] }), undefined);
      assert.equal(once.sync(5), undefined);
    }
    assert.equal(calls.size, 2, 'both writes and syncs fail');

    const sticky = written(3, 3);
    sticky.setTroubles([{ kind: 'error', code: 'EIO', once: false }]);
    assert.match(sticky.sync(3)?.message ?? '', /^EIO/);
    assert.throws(() => sticky.recover(), /^DiskError: EIO/);
    sticky.setTroubles([]);
    assert.equal(sticky.sync(3), undefined);

    const full = written(3, 3);
    full.setTroubles([{ kind: 'error', code: 'ENOSPC', once: false }]);
    assert.equal(full.sync(3), undefined);
    assert.match(full.write({ number: 4, synced: 3, items: [1] })?.message ?? '', /^ENOSPC/);
  });

  it('data of a failed fsync is lost even if a later fsync succeeds', () => {
    const withFailedSync = (): SimDisk => {
      const disk = written(5, 3);
      disk.setTroubles([{ kind: 'error', code: 'EIO', once: true }]);
      assert.match(disk.sync(5)?.message ?? '', /^EIO/);
      return disk;
    };
    for (const unsynced of ['kept', 'lost', 'torn'] as const) {
      assert.deepEqual(afterCrash(withFailedSync(), unsynced), recordsUpTo(3));
      const again = withFailedSync();
      assert.equal(again.sync(5), undefined);
      assert.deepEqual(afterCrash(again, unsynced), recordsUpTo(3));
      // Ignoring the error leaves a hole, which recovery detects once a later batch records it as
      // synced.
      const onward = withFailedSync();
      for (const number of [6, 7, 8]) {
        onward.write({ number, synced: number - 1, items: [number] });
        onward.sync(number);
      }
      assert.throws(() => afterCrash(onward, unsynced), WalCorrupt);
    }
  });

  it('recovery always detects bit rot and misdirected writes', async () => {
    await fc.assert(
      fc.property(fc.nat(), fc.integer({ min: 1, max: 4 }), fc.boolean(), (seed, sectors, rot) => {
        const disk = written(12, 12);
        disk.crash('kept');
        disk.damage(rot ? { kind: 'bit-rot', sectors, seed } : { kind: 'misdirected', seed });
        assert.throws(() => disk.recover(), WalCorrupt);
        // A second recovery fails too.
        assert.throws(() => disk.recover(), WalCorrupt);
      }),
      { numRuns: 100 },
    );
  });

  it('undetectable data loss is refused unless explicitly allowed', () => {
    const bounded = written(5, 5);
    assert.throws(() => bounded.damage({ kind: 'wiped' }), Unavailable);
    assert.throws(() => bounded.damage({ kind: 'truncated', bytes: 100 }), Unavailable);
    assert.deepEqual(bounded.recover().records, recordsUpTo(5));

    const wiped = written(5, 5, 1, false);
    wiped.damage({ kind: 'wiped' });
    assert.deepEqual(wiped.recover().records, []);
    const truncated = written(5, 5, 1, false);
    truncated.damage({ kind: 'truncated', bytes: 100 });
    assert.deepEqual(truncated.recover().records, recordsUpTo(4));
  });

  it('the unsynced tail of a log may be truncated', () => {
    const disk = written(5, 3);
    disk.damage({ kind: 'truncated', bytes: 100 });
    assert.deepEqual(disk.recover().records, recordsUpTo(4));
  });
});
