import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import * as fc from 'fast-check';
import type { LogBounds } from '#src/builtin/node/compaction';
import { recoverWal } from '#src/builtin/node/wal-files';
import { decodeLog, fileHeaderBytes } from '#src/builtin/node/wal-format';
import { type MemoryWal, memoryWal } from './support/memory-wal.ts';

interface Fixture extends MemoryWal {
  readonly durable: number[];
  readonly failures: Error[];
}

function fixture(bounds: Partial<LogBounds> = {}): Fixture {
  const durable: number[] = [];
  const failures: Error[] = [];
  const handlers = {
    onDurable: (sequence: number) => durable.push(sequence),
    onFailure: (error: Error) => failures.push(error),
  };
  return { ...memoryWal(handlers, bounds), durable, failures };
}

describe('write-ahead log', () => {
  it('group-commits, with at most one write and two syncs in flight', () => {
    const { disk, wal, durable, counters } = fixture();
    wal.append(1, ['a']);
    wal.flush();
    for (let sequence = 2; sequence <= 100; sequence += 1) {
      wal.append(sequence, [sequence]);
      wal.flush();
    }
    assert.equal(disk.inFlight, 1);
    disk.step();
    wal.append(101, [101]);
    assert.equal(disk.inFlight, 2, 'the sync of the first, and the next write');
    disk.step('newest');
    wal.flush();
    assert.equal(disk.inFlight, 2, 'both syncs');
    disk.step('newest');
    assert.deepEqual(durable, [100], 'it covers the first');
    disk.drain();
    assert.deepEqual(durable, [100, 101]);
    assert.deepEqual([disk.writes, disk.syncs], [3, 3]);
    const { end } = decodeLog(disk.bytes);
    assert.deepEqual(counters, { fsyncs: 3, bytesPersisted: end - fileHeaderBytes });
  });

  it('acknowledges only records that would survive a power loss', async () => {
    const action = fc.constantFrom('append', 'flush', 'step', 'overtake');
    await fc.assert(
      fc.property(fc.array(action, { maxLength: 60 }), (actions) => {
        const { disk, wal, durable } = fixture();
        let sequence = 0;
        for (const doing of actions) {
          if (doing === 'flush') wal.flush();
          else if (doing === 'step') disk.step();
          else if (doing === 'overtake') disk.step('newest');
          else wal.append(++sequence, [sequence]);
          const acknowledged = durable.at(-1) ?? 0;
          const survives = decodeLog(disk.durable).records;
          const expected = Array.from({ length: survives.length }, (_, i) => i + 1);
          assert.deepEqual(survives, expected);
          assert(survives.length >= acknowledged);
        }
        wal.flush();
        disk.drain();
        assert.equal(durable.at(-1) ?? 0, sequence);
      }),
    );
  });

  for (const kind of ['write', 'sync'] as const) {
    it(`acknowledges nothing and issues no I/O after a failed ${kind}`, () => {
      const { disk, wal, durable, failures } = fixture();
      disk.failNext(kind, new Error('EIO'));
      wal.append(1, ['a']);
      wal.flush();
      disk.drain();
      wal.append(2, ['b']);
      wal.flush();
      disk.drain();
      assert.deepEqual(durable, []);
      assert.deepEqual(
        failures.map((error) => error.message),
        ['EIO'],
      );
      assert.deepEqual([disk.writes, disk.syncs], [1, kind === 'write' ? 0 : 1]);
    });
  }

  it('distrusts a concurrent sync after a failed one', () => {
    const { disk, wal, durable, failures } = fixture();
    wal.append(1, ['a']);
    wal.flush();
    disk.step();
    wal.append(2, ['b']);
    wal.flush();
    disk.step('newest');
    disk.failNext('sync', new Error('EIO'));
    disk.drain();
    assert.deepEqual([durable, failures.length], [[], 1]);
  });

  it('writes and reports nothing once it is closed', async () => {
    for (const steps of [0, 1, 2]) {
      const { disk, wal, durable } = fixture();
      wal.append(1, ['a']);
      wal.flush();
      for (let n = 0; n < steps; n += 1) disk.step();
      wal.append(2, ['b']);
      wal.close();
      wal.flush();
      disk.drain();
      // Longer than the idle time before a seal.
      await sleep(40);
      assert.deepEqual([durable, disk.writes, disk.closed], [steps === 2 ? [1] : [], 1, true]);
    }
  });

  it('seals the last batch when idle, and appends after the seal', async () => {
    const { disk, wal, durable } = fixture();
    wal.append(1, ['a']);
    wal.flush();
    disk.drain();
    while (disk.inFlight === 0) await sleep(5);
    // A batch appended while the seal is being written follows it.
    wal.append(2, ['b']);
    wal.flush();
    disk.drain();
    assert.equal(decodeLog(disk.bytes).lastBatch, 3);
    assert.deepEqual(decodeLog(disk.bytes).records, ['a', 'b']);
    assert.deepEqual(durable, [1, 2]);
    assert.equal(disk.syncs, 2);
  });
});

describe('write-ahead log on disk', () => {
  let directory: string;
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'dissent-wal-'));
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  const write = (records: readonly unknown[]): Promise<void> =>
    new Promise((resolve, reject) => {
      const onDurable = (): void => {
        wal.close();
        resolve();
      };
      const wal = recoverWal(directory).open({
        onDurable,
        onFailure: reject,
        onTooLong() {},
        onNotCompacted: reject,
      });
      wal.append(1, records);
      wal.flush();
    });

  it('starts empty, and recovers all records across restarts', async () => {
    assert.deepEqual(recoverWal(directory).records, []);
    await write([{ term: 1 }]);
    await write([{ term: 2 }, { term: 3 }]);
    assert.deepEqual(recoverWal(directory).records, [{ term: 1 }, { term: 2 }, { term: 3 }]);
  });

  it('truncates a torn tail, and appends from there', async () => {
    await write(['kept']);
    await write(['torn']);
    const { path, end } = recoverWal(directory);
    truncateSync(path, end - 1);
    const recovered = recoverWal(directory);
    assert.deepEqual(recovered.records, ['kept']);
    assert.notEqual(recovered.torn, undefined);
    assert.equal(statSync(path).size, recovered.end);
    await write(['after']);
    const again = recoverWal(directory);
    assert.deepEqual([again.records, again.torn], [['kept', 'after'], undefined]);
  });

  it('does not touch a corrupt log', async () => {
    await write(['a']);
    await write(['b']);
    const { path } = recoverWal(directory);
    const bytes = readFileSync(path);
    bytes.writeUInt8(bytes.readUInt8(30) ^ 1, 30);
    writeFileSync(path, bytes);
    assert.throws(() => recoverWal(directory), /had been on disk/);
    assert.deepEqual(readFileSync(path), bytes);
  });
});
