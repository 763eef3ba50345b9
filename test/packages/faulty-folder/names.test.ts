/** Directory operations and their undo, against snapshots of the tree. */

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import * as fc from 'fast-check';
import { stream } from '#packages/core/random/random';
import { rootInode } from '#packages/faulty-folder/inodes';
import { CrashModel } from '#packages/faulty-folder/model/crash-model';
import { Names } from '#packages/faulty-folder/names';
import { ErrnoError } from '#packages/faulty-folder/protocol';

const root = { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 };

interface Stage {
  readonly model: CrashModel<number>;
  readonly names: Names;
  readonly files: string;
  readonly trash: string;
  readonly tree: () => readonly string[];
}

function withFolder(profile, use: (stage: Stage) => void): void {
  const base = mkdtempSync(join(tmpdir(), 'dissent-names-'));
  try {
    const files = join(base, 'files');
    const trash = join(base, 'trash');
    mkdirSync(files);
    mkdirSync(trash);
    const model = new CrashModel<number>(profile, {
      nowMs: () => 0,
      pathOf: String,
      apply: assert.fail,
    });
    const names = new Names(files, trash, model);
    use({ model, names, files, trash, tree: () => treeOf(files) });
  } finally {
    rmSync(base, { recursive: true });
  }
}

/** All paths, with the contents of files. */
function treeOf(folder: string): readonly string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .map((entry) => {
      const path = join(entry.parentPath, entry.name);
      const name = relative(folder, path);
      return entry.isDirectory() ? `${name}/` : `${name}=${readFileSync(path, 'utf8')}`;
    })
    .toSorted();
}

const name = fc.constantFrom('a', 'b', 'c');
/** A name in the root or in one of two directories. */
const place = fc.record({ directory: fc.constantFrom('', 'd', 'e'), name });
const act = fc.oneof(
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('file' as const), at: place }) },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constant('directory' as const),
      name: fc.constantFrom('d', 'e'),
    }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('remove' as const), at: place }) },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant('remove-directory' as const),
      name: fc.constantFrom('d', 'e'),
    }),
  },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('move' as const), at: place, to: place }) },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant('move-directory' as const),
      name: fc.constantFrom('d', 'e'),
      to: fc.constantFrom('d', 'e'),
    }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('link' as const), at: place, to: place }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('sync' as const) }) },
);
type Act = typeof act extends fc.Arbitrary<infer T> ? T : never;

/** Looks up a directory. Throws if it does not exist. */
const inodeOf = ({ names }: Stage, directory: string): number =>
  directory === '' ? rootInode : names.lookup(rootInode, directory).inode;

function perform(stage: Stage, one: Act, n: number): void {
  const { names } = stage;
  const at = (where: { readonly directory: string; readonly name: string }) => ({
    parent: inodeOf(stage, where.directory),
    name: where.name,
  });
  switch (one.kind) {
    case 'file': {
      const { parent, name: own } = at(one.at);
      const { inode } = names.makeFile(parent, own, 0o644, root);
      // The contents only identify the file.
      writeFileSync(names.path(inode), String(n));
      return;
    }
    case 'directory':
      names.makeDirectory(rootInode, one.name, 0o755, root);
      return;
    case 'remove':
      names.removeFile(at(one.at).parent, one.at.name);
      return;
    case 'remove-directory':
      names.removeDirectory(rootInode, one.name);
      return;
    case 'move':
      names.lookup(at(one.at).parent, one.at.name);
      names.move(at(one.at), at(one.to), false);
      return;
    case 'move-directory':
      names.move(at({ directory: '', name: one.name }), at({ directory: '', name: one.to }), false);
      return;
    case 'link': {
      const { inode } = names.lookup(at(one.at).parent, one.at.name);
      names.link(inode, at(one.to).parent, one.to.name);
      return;
    }
    case 'sync':
      stage.model.beginSync(rootInode, 'directory').succeed();
  }
}

/** Returns whether the call succeeded. */
function attempt(stage: Stage, one: Act, n: number): boolean {
  try {
    perform(stage, one, n);
    return true;
  } catch (error) {
    if (error instanceof ErrnoError || (error instanceof Error && 'code' in error)) return false;
    throw error;
  }
}

/** All trees since the last sync, the synced one first. */
function runAll(stage: Stage, acts: readonly Act[]): readonly (readonly string[])[] {
  let trees = [stage.tree()];
  for (const [n, one] of acts.entries()) {
    const before = stage.model.pendingOperations;
    const isDone = attempt(stage, one, n);
    if (!isDone) assert.deepEqual(stage.tree(), trees.at(-1), 'a refused call changed something');
    if (one.kind === 'sync') trees = [stage.tree()];
    else if (stage.model.pendingOperations > before) trees.push(stage.tree());
  }
  return trees;
}

describe('directory operations of the FUSE disk', () => {
  it('are undone back to the last sync by a power loss', async () => {
    await fc.assert(
      fc.property(fc.array(act, { maxLength: 30 }), (acts) => {
        withFolder('ext4', (stage) => {
          const trees = runAll(stage, acts);
          const lost = stage.model.losePower('lost', stream(1, 'torn')).undone.length;
          assert.equal(lost, trees.length - 1);
          assert.deepEqual(stage.tree(), trees[0]);
          assert.deepEqual(readdirSync(stage.trash), [], 'the trash was not emptied');
        });
      }),
      { numRuns: 60 },
    );
  });

  it('torn: a prefix of them survives', async () => {
    await fc.assert(
      fc.property(fc.array(act, { maxLength: 30 }), fc.integer(), (acts, seed) => {
        withFolder('ext4', (stage) => {
          const trees = runAll(stage, acts);
          const lost = stage.model.losePower('torn', stream(seed, 'torn')).undone.length;
          assert.deepEqual(stage.tree(), trees[trees.length - 1 - lost]);
        });
      }),
      { numRuns: 40 },
    );
  });

  it('posix: any subset can be undone, and a synced directory keeps its entries', async () => {
    const inRoot = (tree) => tree.filter((path) => !/\/./.test(path));
    await fc.assert(
      fc.property(fc.array(act, { maxLength: 40, size: 'max' }), fc.integer(), (acts, seed) => {
        withFolder('posix', (stage) => {
          const isSynced = seed % 2 === 0;
          runAll(stage, isSynced ? [...acts, { kind: 'sync' }] : acts);
          const before = inRoot(stage.tree());
          stage.model.losePower('torn', stream(seed, 'torn'));
          if (isSynced) assert.deepEqual(inRoot(stage.tree()), before);
          assert.deepEqual(readdirSync(stage.trash), []);
        });
      }),
      { numRuns: 40 },
    );
  });

  it('keep the inode number of a linked file that the kernel forgets', () => {
    withFolder('ext4', ({ names }) => {
      const { inode } = names.makeFile(rootInode, 'wal', 0o644, root);
      names.forget(inode, 1);
      assert.equal(names.lookup(rootInode, 'wal').inode, inode);
    });
  });

  it('keep the node ID of a renamed file, and invalidate that of a replaced one', () => {
    withFolder('ext4', ({ names }) => {
      const wal = names.makeFile(rootInode, 'wal', 0o644, root).inode;
      const next = names.makeFile(rootInode, 'next', 0o644, root).inode;
      assert.notEqual(wal, next);
      names.move({ parent: rootInode, name: 'next' }, { parent: rootInode, name: 'wal' }, false);
      assert.equal(names.lookup(rootInode, 'wal').inode, next);
      assert.equal(names.hasName(wal), false);
      assert.throws(() => names.path(wal), ErrnoError);
      names.reset();
      assert.throws(() => names.path(next), ErrnoError, 'a node ID survived the reset');
    });
  });
});
