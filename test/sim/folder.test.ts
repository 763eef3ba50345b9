/**
 * The simulated directory: which entries and data survive a power loss, including one at any call
 * during startup.
 */

import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import * as fc from 'fast-check';
import type { Unsynced } from '#nemesis/world/world';
import { type Files, writeDurably } from '#src/builtin/node/durable-file';
import { start } from '#src/builtin/node/start';
import { makeLog, walFileName } from '#src/builtin/node/wal-files';
import { Interrupted, interruptedAfter, SimFolder } from '#src/builtin/sim/folder';

const [old, fresh] = [Buffer.from('old'), Buffer.from('fresh')];

function withOld(): SimFolder {
  const folder = new SimFolder(7);
  writeDurably('file', old, folder);
  return folder;
}

/** The file's content after a crash, or undefined if it is missing. */
function afterCrash(folder: SimFolder, unsynced: Unsynced = 'lost'): string | undefined {
  folder.crash(unsynced);
  return folder.exists('file') ? folder.read('file').toString() : undefined;
}

function replaceWithout(step: 'sync' | 'rename' | 'syncDirectory', folder: SimFolder): void {
  folder.write('file.new', fresh);
  if (step !== 'sync') folder.sync('file.new');
  if (step !== 'rename') folder.rename('file.new', 'file');
  if (step !== 'syncDirectory') folder.syncDirectory();
}

/**
 * Runs a node's startup, interrupting it after `calls` calls. Returns the incarnation, or undefined
 * if interrupted.
 */
function startedAfter(calls: number, life: number, folder: SimFolder): number | undefined {
  const files = interruptedAfter(calls, folder);
  try {
    return start('', life, files, () => makeLog('', files)).incarnation;
  } catch (error) {
    if (error instanceof Interrupted) return undefined;
    throw error;
  }
}

const uninterrupted = Number.POSITIVE_INFINITY;

describe('sim: folder', () => {
  it('a rename is durable only after a directory fsync', () => {
    const folder = withOld();
    replaceWithout('syncDirectory', folder);
    assert.equal(folder.read('file').toString(), 'fresh');
    assert.equal(afterCrash(folder), 'old');
  });

  it('a new file is durable only after a directory fsync', () => {
    const folder = new SimFolder(7);
    folder.write('file', fresh);
    folder.sync('file');
    assert.equal(afterCrash(folder), undefined);
  });

  it('a file renamed without an fsync survives empty', () => {
    const folder = withOld();
    replaceWithout('sync', folder);
    assert.equal(afterCrash(folder), '');
  });

  it('a process crash loses nothing', () => {
    const folder = withOld();
    replaceWithout('syncDirectory', folder);
    assert.equal(afterCrash(folder, 'kept'), 'fresh');
  });

  it('a torn power loss keeps or drops a rename, depending on the seed', () => {
    const found = new Set<string | undefined>();
    for (let key = 0; key < 40; key += 1) {
      const folder = new SimFolder(key);
      writeDurably('file', old, folder);
      replaceWithout('syncDirectory', folder);
      found.add(afterCrash(folder, 'torn'));
    }
    assert.deepEqual([...found].sort(), ['fresh', 'old']);
  });

  it('writeDurably is atomic at every crash point', () => {
    const found = new Set<string | undefined>();
    for (const unsynced of ['lost', 'torn', 'kept'] as const) {
      for (let calls = 0; calls <= 4; calls += 1) {
        const folder = withOld();
        try {
          writeDurably('file', fresh, interruptedAfter(calls, folder));
        } catch (error) {
          assert.ok(error instanceof Interrupted && calls < 4);
        }
        const after = afterCrash(folder, unsynced);
        assert.ok(after === 'old' || after === 'fresh', `${after}: ${unsynced}, ${calls} calls`);
        if (calls === 4) assert.equal(after, 'fresh');
        found.add(after);
      }
    }
    assert.deepEqual([...found].sort(), ['fresh', 'old']);
  });

  it('crashes at any point of startup never lose the log or reuse an incarnation', async () => {
    const cut = fc.record({
      calls: fc.integer({ min: 0, max: 9 }),
      unsynced: fc.constantFrom<Unsynced>('lost', 'torn', 'kept'),
    });
    await fc.assert(
      fc.property(fc.integer(), fc.array(cut, { maxLength: 8 }), (key, cuts) => {
        const folder = new SimFolder(key);
        const incarnations: number[] = [];
        for (const { calls, unsynced } of cuts) {
          const incarnation = startedAfter(calls, 0, folder);
          if (incarnation !== undefined) incarnations.push(incarnation);
          folder.crash(unsynced);
          if (incarnations.length > 0) assert.ok(folder.exists(walFileName));
        }
        incarnations.push(startedAfter(uninterrupted, 0, folder) ?? Number.NaN);
        assert.deepEqual(
          incarnations,
          [...new Set(incarnations)].sort((a, b) => a - b),
        );
      }),
      { numRuns: 500 },
    );
  });

  it('a startup without a directory fsync loses the log on power loss', () => {
    const folder = new SimFolder(7);
    const withoutDirectorySync: Files = {
      exists: (path) => folder.exists(path),
      read: (path) => folder.read(path),
      write: (path, bytes) => folder.write(path, bytes),
      sync: (path) => folder.sync(path),
      rename: (from, to) => folder.rename(from, to),
      makeDirectory: () => folder.makeDirectory(),
      syncDirectory: (directory) => assert.equal(directory, dirname(walFileName)),
    };
    start('', 1, withoutDirectorySync, () => makeLog('', withoutDirectorySync));
    assert.ok(folder.exists(walFileName));
    folder.crash('lost');
    assert.ok(!folder.exists(walFileName));
  });
});
