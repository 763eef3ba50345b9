/** The undo log, against a copy of every version of the file. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { stream } from '#packages/core/random/random';
import { UndoLog } from '#packages/faulty-folder/model/undo-log';
import {
  type Change,
  type Step,
  undoAfterCut,
  undoAll,
  undoTorn,
} from '#packages/faulty-folder/model/undo-steps';

type Act =
  | { readonly kind: 'write'; readonly offset: number; readonly bytes: Uint8Array }
  | { readonly kind: 'resize'; readonly size: number }
  | { readonly kind: 'sync-starts' }
  | { readonly kind: 'sync-ends' };

const act: fc.Arbitrary<Act> = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.record({
      kind: fc.constant('write' as const),
      offset: fc.nat(40),
      bytes: fc.uint8Array({ minLength: 1, maxLength: 30 }),
    }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('resize' as const), size: fc.nat(60) }) },
  { weight: 1, arbitrary: fc.constant({ kind: 'sync-starts' as const }) },
  { weight: 1, arbitrary: fc.constant({ kind: 'sync-ends' as const }) },
);

const resized = (bytes: Buffer, size: number): Buffer =>
  size <= bytes.length
    ? Buffer.from(bytes.subarray(0, size))
    : Buffer.concat([bytes, Buffer.alloc(size - bytes.length)]);

function written(bytes: Buffer, offset: number, what: Uint8Array): Buffer {
  const next = resized(bytes, Math.max(bytes.length, offset + what.length));
  next.set(what, offset);
  return next;
}

const applied = (bytes: Buffer, steps: readonly Step[]): Buffer =>
  steps.reduce(
    (now, step) =>
      step.kind === 'resize' ? resized(now, step.size) : written(now, step.offset, step.bytes),
    bytes,
  );

/** The change as the file system records it. */
function changeOf(before: Buffer, after: Buffer, act: Act): Change {
  const [from, until] =
    act.kind === 'write'
      ? [act.offset, Math.min(before.length, act.offset + act.bytes.length)]
      : [after.length, before.length];
  const old = Buffer.from(before.subarray(from, Math.max(from, until)));
  // Truncated zeros are omitted, as the FUSE disk omits them.
  const isKept = old.length > 0 && (act.kind === 'write' || old.some((byte) => byte !== 0));
  return {
    replaced: isKept ? [{ offset: from, bytes: old }] : [],
    offset: from,
    length: act.kind === 'write' ? act.bytes.length : 0,
    sizeBefore: before.length,
    sizeAfter: after.length,
  };
}

/** All versions since the last completed sync, the synced one first. */
function runAll(acts: readonly Act[]): { readonly log: UndoLog; readonly contents: Buffer[] } {
  const log = new UndoLog();
  const contents: Buffer[] = [Buffer.alloc(0)];
  let syncing: { readonly end: number; readonly content: Buffer } | undefined;
  for (const [sequence, one] of acts.entries()) {
    const now = contents.at(-1) as Buffer;
    if (one.kind === 'sync-starts') syncing ??= { end: sequence, content: now };
    else if (one.kind === 'sync-ends') {
      if (syncing === undefined) continue;
      log.persist((change) => change.sequence < syncing.end);
      contents.splice(0, contents.indexOf(syncing.content));
      syncing = undefined;
    } else {
      const next =
        one.kind === 'write' ? written(now, one.offset, one.bytes) : resized(now, one.size);
      log.add({ ...changeOf(now, next, one), sequence, atMs: 0 });
      contents.push(next);
    }
  }
  return { log, contents };
}

const sectorBytes = 8;
const sectorsOf = (bytes: Buffer, size: number): readonly Buffer[] =>
  Array.from({ length: Math.ceil(size / sectorBytes) }, (_, n) =>
    resized(bytes, Math.max(bytes.length, size)).subarray(
      n * sectorBytes,
      Math.min(size, (n + 1) * sectorBytes),
    ),
  );

describe('the undo log of a file', () => {
  it('restores the synced contents after any writes and truncations', async () => {
    await fc.assert(
      fc.property(fc.array(act, { maxLength: 25 }), (acts) => {
        const { log, contents } = runAll(acts);
        const lost = applied(contents.at(-1) as Buffer, undoAll(log.changes));
        assert.deepEqual(lost, contents[0]);
        assert.equal(log.changes.length, contents.length - 1);
      }),
      { numRuns: 500 },
    );
  });

  it('cut: the file has every change before some write, and that write up to a sector', async () => {
    await fc.assert(
      fc.property(fc.array(act, { maxLength: 12 }), fc.integer(), (acts, seed) => {
        const { log, contents } = runAll(acts);
        const outcomes = log.changes.flatMap(({ offset, length }, n) =>
          Array.from({ length }, (_, kept) => offset + kept)
            .filter((end) => end > offset && end % sectorBytes === 0)
            .map((end) => written(contents[n], offset, contents[n + 1].subarray(offset, end))),
        );
        const steps = undoAfterCut(log.changes, sectorBytes, stream(seed, 'cut'));
        assert.equal(steps === undefined, outcomes.length === 0);
        const cut = steps && applied(contents.at(-1), steps);
        assert.ok(!cut || outcomes.some((one) => one.equals(cut)));
      }),
      { numRuns: 300 },
    );
  });

  it('torn: each sector has a version since the sync, and the size is an earlier one or a partial append', async () => {
    await fc.assert(
      fc.property(fc.array(act, { maxLength: 25 }), fc.integer(), (acts, seed) => {
        const { log, contents } = runAll(acts);
        const steps = undoTorn(log.changes, sectorBytes, stream(seed, 'torn'));
        const torn = applied(contents.at(-1) as Buffer, steps);
        const sizes = contents.map(({ length }) => length);
        const isPartialAppend =
          torn.length % sectorBytes === 0 &&
          torn.length > Math.min(...sizes) &&
          torn.length < Math.max(...sizes);
        assert.ok(sizes.includes(torn.length) || isPartialAppend);
        for (const [n, sector] of sectorsOf(torn, torn.length).entries()) {
          const known = contents.map((content) => sectorsOf(content, torn.length)[n] as Buffer);
          assert.ok(
            known.some((one) => one.equals(sector)),
            `sector ${n} has never looked like this`,
          );
        }
      }),
      { numRuns: 500 },
    );
  });

  it('torn: never restores data that a surviving truncation removed', () => {
    const { log, contents } = runAll([
      { kind: 'write', offset: 0, bytes: Buffer.alloc(32, 'a') },
      { kind: 'sync-starts' },
      { kind: 'sync-ends' },
      { kind: 'resize', size: 0 },
      { kind: 'write', offset: 24, bytes: Buffer.alloc(8, 'b') },
    ]);
    for (let seed = 0; seed < 50; seed += 1) {
      const steps = undoTorn(log.changes, sectorBytes, stream(seed, 'torn'));
      const torn = applied(contents.at(-1) as Buffer, steps);
      const isOld = torn.equals(Buffer.alloc(32, 'a'));
      assert.ok(isOld || !torn.includes('a'), `${torn.toString('latin1')} mixes before and after`);
    }
  });

  it('torn: mixes old and new sectors of one write', () => {
    const { log, contents } = runAll([
      { kind: 'write', offset: 0, bytes: Buffer.alloc(64, 'a') },
      { kind: 'sync-starts' },
      { kind: 'sync-ends' },
      { kind: 'write', offset: 0, bytes: Buffer.alloc(64, 'b') },
    ]);
    const torn = Array.from({ length: 20 }, (_, seed) =>
      applied(
        contents.at(-1) as Buffer,
        undoTorn(log.changes, sectorBytes, stream(seed, 'torn')),
      ).toString(),
    );
    assert.ok(torn.every((text) => /^(a{8}|b{8})*$/.test(text) && text.length === 64));
    assert.ok(torn.filter((text) => text.includes('a') && text.includes('b')).length > 10);
  });

  it('counts its saved bytes, and frees them at a sync', () => {
    const { log } = runAll([
      { kind: 'write', offset: 0, bytes: Buffer.alloc(10, 'a') },
      { kind: 'sync-starts' },
      { kind: 'write', offset: 5, bytes: Buffer.alloc(10, 'b') },
    ]);
    log.persist(({ sequence }) => sequence === 0);
    assert.deepEqual([log.savedBytes, log.changes.length], [5, 1]);
    log.persist(() => true);
    assert.deepEqual([log.savedBytes, log.isEmpty], [0, true]);
  });
});
