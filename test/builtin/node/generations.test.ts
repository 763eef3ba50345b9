/**
 * Log compaction by file replacement. A crash after any disk operation leaves an intact old or new
 * file, with every acknowledged record.
 */

import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import type { Supersedes } from '#src/builtin/consensus/algorithm';
import { isTooLong } from '#src/builtin/node/compaction';
import { recoverWal } from '#src/builtin/node/wal-files';
import { decodeLog } from '#src/builtin/node/wal-format';
import { type MemoryWal, memoryWal } from './support/memory-wal.ts';

/** A padded snapshot of all records up to this sequence number. */
interface State {
  readonly upTo: number;
  readonly padding: readonly string[];
}

const stateUpTo = (upTo: number): State => ({
  upTo,
  padding: Array.from({ length: 12 }, (_, n) => `line ${n}`),
});

/** A log of numbered records, with a model of what must survive a crash. */
class Model {
  readonly #wal: MemoryWal;
  acknowledged = 0;
  #sequence = 0;
  /** The sequence numbers of compactions, which have no record in the old file. */
  readonly #compacted = new Set<number>();

  constructor() {
    const onDurable = (sequence: number): void => {
      assert.ok(sequence > this.acknowledged);
      this.acknowledged = sequence;
    };
    this.#wal = memoryWal({ onDurable }, { pieceSize: 20 });
  }

  append(): void {
    this.#sequence += 1;
    this.#wal.wal.append(this.#sequence, [this.#sequence]);
  }

  supersede(supersedes: Supersedes): void {
    this.#sequence += 1;
    if (supersedes === 'compacted') this.#compacted.add(this.#sequence);
    this.#wal.wal.append(this.#sequence, [stateUpTo(this.#sequence)], supersedes);
  }

  flush(): void {
    this.#wal.wal.flush();
  }

  step(which: 'oldest' | 'newest' = 'oldest'): boolean {
    return this.#wal.disk.step(which);
  }

  /**
   * Checks every crash image: with and without the unsynced rename and data. Returns the last
   * sequence number when nothing is lost.
   */
  check(): number {
    const { named, durablyNamed } = this.#wal.folder;
    const images = [named, durablyNamed].flatMap(({ bytes, durable }) => [bytes, durable]);
    const found = [...new Set(images)].map((image) => this.#lastOf(decodeLog(image).records));
    for (const last of found)
      assert.ok(last >= this.acknowledged, `${last} < ${this.acknowledged}`);
    return found[0] as number;
  }

  /** The last sequence number that the records cover without a gap. */
  #lastOf(records: readonly unknown[]): number {
    let last = 0;
    const skip = (): void => {
      while (this.#compacted.has(last + 1)) last += 1;
    };
    for (const [position, record] of records.entries()) {
      if (typeof record === 'number') {
        skip();
        assert.equal(record, last + 1);
        last = record;
      } else {
        assert.equal(position, 0);
        last = (record as State).upTo;
        assert.deepEqual(record, stateUpTo(last));
      }
    }
    skip();
    return last;
  }
}

type Action = 'append' | 'flush' | 'step' | 'overtake' | Supersedes;

function play(actions: readonly Action[]): Model {
  const model = new Model();
  for (const action of actions) {
    if (action === 'append') model.append();
    else if (action === 'flush') model.flush();
    else if (action === 'step') model.step();
    else if (action === 'overtake') model.step('newest');
    else model.supersede(action);
    model.check();
  }
  return model;
}

describe('generations of the log', () => {
  for (const supersedes of ['compacted', 'installed'] as const) {
    it(`${supersedes}: a crash after any disk operation recovers the old file or the new one`, () => {
      const model = play(['append', 'append', 'flush', 'step', 'step', 'append', 'flush']);
      model.supersede(supersedes);
      model.append();
      model.flush();
      let operations = 0;
      for (; model.step(); operations += 1) {
        model.check();
        if (operations === 5) model.append();
        model.flush();
      }
      assert.ok(operations > 12, `only ${operations} operations`);
      assert.deepEqual([model.acknowledged, model.check()], [6, 6]);
    });
  }

  it('do not duplicate a record that was still queued for the old file', () => {
    // The syncs of the old file stall, so the last records wait while the new file is written.
    const stalled = Array.from({ length: 8 }, (): Action[] => [
      'append',
      'flush',
      'overtake',
    ]).flat();
    const model = play([...stalled, 'compacted', 'append', 'flush']);
    while (model.step('newest')) model.check();
    assert.deepEqual([model.acknowledged, model.check()], [10, 10]);
  });

  it('keep acknowledged records under any interleaving of appends, compactions and crashes', async () => {
    const action = fc.oneof(
      { weight: 6, arbitrary: fc.constant<Action>('step') },
      { weight: 2, arbitrary: fc.constant<Action>('overtake') },
      { weight: 3, arbitrary: fc.constant<Action>('append') },
      { weight: 3, arbitrary: fc.constant<Action>('flush') },
      { weight: 1, arbitrary: fc.constantFrom<Action>('compacted', 'installed') },
    );
    await fc.assert(
      fc.property(fc.array(action, { maxLength: 100 }), (actions) => {
        const model = play(actions);
        model.append();
        model.flush();
        while (model.step()) model.check();
        assert.equal(model.acknowledged, model.check());
      }),
      { numRuns: 60 },
    );
  });

  it('a compaction does not delay acknowledgements', () => {
    const model = play(['append', 'flush', 'step', 'step', 'compacted', 'append', 'flush']);
    model.step();
    model.step();
    model.step();
    model.step();
    assert.equal(model.acknowledged, 3);
  });

  /** Fails a compaction's next write or sync after `calls` disk operations, then compacts again. */
  function failCompactionAfter(calls: number, kind: 'write' | 'sync'): string {
    let outcome = 'compacted';
    const { wal, disk, folder } = memoryWal(
      {
        onNotCompacted: () => {
          outcome = 'put off';
        },
        onFailure: () => {
          outcome = 'fatal';
        },
      },
      { pieceSize: 20 },
    );
    wal.append(1, [1]);
    wal.append(2, [stateUpTo(2)], 'compacted');
    wal.append(3, [3]);
    wal.flush();
    for (let call = 0; call < calls; call += 1) disk.step();
    folder.newest.failNext(kind, new Error('ENOSPC'));
    disk.drain();
    if (outcome !== 'put off') return outcome;
    assert.deepEqual(decodeLog(folder.named.durable).records, [1, 3]);
    wal.append(4, [stateUpTo(4)], 'compacted');
    wal.append(5, [5]);
    wal.flush();
    disk.drain();
    assert.deepEqual(decodeLog(folder.named.durable).records, [stateUpTo(4), 5]);
    return outcome;
  }

  it('a disk error during compaction leaves the old log intact until the next attempt', () => {
    for (const kind of ['write', 'sync'] as const) {
      const outcomes = Array.from({ length: 30 }, (_, calls) => failCompactionAfter(calls, kind));
      // Once the rename is issued, an error is fatal, because either file may be the log.
      assert.match(outcomes.join(), /^(put off,){5,}(fatal,)+compacted/);
    }
  });

  it('compaction is due above both compactBytes and compactRatio times the last compacted size', () => {
    const bounds = { compactBytes: 100, compactRatio: 4, pieceSize: 1 };
    const isLong = (bytes: number, compactedBytes: number, askedBytes = 0): boolean =>
      isTooLong({ bytes, compactedBytes, askedBytes }, bounds);
    assert.deepEqual([isLong(100, 0), isLong(101, 0)], [false, true]);
    assert.deepEqual([isLong(400, 100), isLong(401, 100)], [false, true]);
    assert.deepEqual([isLong(300, 0, 200), isLong(301, 0, 200)], [false, true]);
  });
});

describe('generations of the log on disk', () => {
  let directory: string;
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'dissent-wal-'));
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  const append = (
    appends: readonly (readonly [unknown, Supersedes?])[],
    asked: () => void = () => {},
  ): Promise<void> =>
    new Promise((resolve, reject) => {
      const onDurable = (sequence: number): void => {
        if (sequence === appends.length) setTimeout(closeWhenAlone, 5);
      };
      /** Wait until the new generation has replaced the log. */
      const closeWhenAlone = (): void => {
        if (readdirSync(directory).length > 1) {
          setTimeout(closeWhenAlone, 5);
          return;
        }
        wal.close();
        resolve();
      };
      const handlers = { onDurable, onFailure: reject, onTooLong: asked, onNotCompacted: reject };
      const wal = recoverWal(directory).open(handlers, {
        compactBytes: 200,
        compactRatio: 4,
        pieceSize: 50,
      });
      appends.forEach(([record, supersedes], index) => {
        wal.append(index + 1, [record], supersedes);
      });
      wal.flush();
    });

  it('replace the log file, and are recovered and extended after a restart', async () => {
    const state = Array.from({ length: 40 }, (_, n) => ({ n, text: 'ü€𝄞' }));
    await append([['a'], [state, 'compacted'], ['b']]);
    await append([['c']]);
    const { records, compactedBytes } = recoverWal(directory);
    assert.deepEqual(records, [state, 'b', 'c']);
    assert.ok(compactedBytes > 1000);
    assert.deepEqual(readdirSync(directory), ['wal']);
  });

  it('are requested when the log is too long', async () => {
    let asked = 0;
    const count = (): void => {
      asked += 1;
    };
    await append([['short']], count);
    assert.equal(asked, 0);
    await append([['x'.repeat(200)]], count);
    assert.equal(asked, 1);
  });

  it('are deleted at start-up if incomplete', async () => {
    await append([['a']]);
    writeFileSync(join(directory, 'wal.next7'), 'half a file');
    assert.deepEqual(recoverWal(directory).records, ['a']);
    assert.deepEqual(readdirSync(directory), ['wal']);
  });

  it('are rejected if their snapshot is corrupt', async () => {
    const state = Array.from({ length: 40 }, (_, n) => ({ n }));
    await append([[state, 'installed']]);
    const { path, compactedBytes } = recoverWal(directory);
    const bytes = readFileSync(path);
    for (const at of [20, 100, compactedBytes - 1]) {
      const damaged = Buffer.from(bytes);
      damaged.writeUInt8(damaged.readUInt8(at) ^ 4, at);
      assert.throws(() => decodeLog(damaged), /had been on disk/);
    }
  });
});
