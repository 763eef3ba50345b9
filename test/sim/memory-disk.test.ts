/**
 * Compares the record-level `MemoryDisk` with the byte-level `SimDisk`, which uses the real log
 * recovery.
 */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { Unavailable } from '#nemesis/world/world';
import { WalCorrupt } from '#src/builtin/node/log-file';
import { SimDisk } from '#src/builtin/sim/disk';
import { type Disk, MemoryDisk } from '#src/builtin/sim/memory-disk';

type Act = 'write' | 'sync' | 'failing-sync' | 'kept' | 'lost';

/** Applies the actions and returns the result of each recovery. */
function recoveries(disk: Disk, acts: readonly Act[]): unknown[] {
  const found: unknown[] = [];
  let synced = 0;
  for (const [at, act] of acts.entries()) {
    const last = disk.lastBatch;
    if (act === 'write') disk.write({ number: last + 1, synced, items: [{ at }] });
    else if (act === 'sync') {
      disk.sync(last);
      synced = last;
    } else if (act === 'failing-sync') {
      disk.setTroubles([{ kind: 'error', code: 'EIO', once: true }]);
      disk.sync(last);
      disk.setTroubles([]);
    } else {
      disk.crash(act);
      try {
        const { records, lastBatch } = disk.recover();
        found.push([records, lastBatch]);
        synced = lastBatch;
      } catch (error) {
        assert.ok(error instanceof WalCorrupt);
        return [...found, 'corrupt'];
      }
    }
  }
  return found;
}

describe('sim: disk in memory', () => {
  it('agrees with the byte-level disk after crashes and failed fsyncs', async () => {
    const act = fc.constantFrom<Act>('write', 'write', 'sync', 'failing-sync', 'kept', 'lost');
    let corrupt = 0;
    await fc.assert(
      fc.property(fc.array(act, { maxLength: 25 }), (acts) => {
        const found = recoveries(new MemoryDisk(1), [...acts, 'kept']);
        assert.deepEqual(found, recoveries(new SimDisk(1, true), [...acts, 'kept']));
        if (found.includes('corrupt')) corrupt += 1;
      }),
      { numRuns: 2000 },
    );
    assert.ok(corrupt > 0);
  });

  it('keeps the synced batches and any prefix of the rest after a torn power loss', () => {
    const lengths = Array.from({ length: 100 }, (_, key) => {
      const disk = new MemoryDisk(key);
      recoveries(disk, ['write', 'write', 'sync', 'write', 'write']);
      disk.crash('torn');
      return disk.recover().lastBatch;
    });
    assert.deepEqual([...new Set(lengths)].sort(), [2, 3, 4]);
  });

  it('byte-level disk: data that survived a torn write survives a second power loss', () => {
    const afterCrashes = (key: number, ...crashes: readonly ('torn' | 'lost')[]) => {
      const disk = new SimDisk(key, true);
      recoveries(disk, ['write', 'sync', 'write', 'write']);
      for (const crash of crashes) disk.crash(crash);
      const { records } = disk.recover();
      // What a node has recovered is durable.
      disk.crash('lost');
      assert.deepEqual(disk.recover().records, records);
      return records;
    };
    for (let key = 0; key < 50; key += 1) {
      assert.deepEqual(afterCrashes(key, 'torn', 'lost'), afterCrashes(key, 'torn'));
      assert.deepEqual(afterCrashes(key, 'torn', 'torn'), afterCrashes(key, 'torn'));
    }
  });

  it('does not support corruption', () => {
    assert.throws(() => new MemoryDisk(1).damage({ kind: 'wiped' }), Unavailable);
  });
});
