import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { mock } from 'node:test';
import { realLauncher } from '#src/adapter/client-program/real-launcher';
import { startGuardian } from '#src/cluster/guardian';
import { ownedFolder } from '#src/cluster/owned-folder';
import { temporaryFolder } from '#src/cluster/temporary-folder';

describe('a temporary folder of a process', () => {
  let [alive, dead] = ['', ''];
  const scratch = () => mkdtempDisposableSync(join(tmpdir(), 'owned-'));
  before(() => {
    using parent = scratch();
    alive = basename(ownedFolder('test', parent.path));
    dead = alive.replace(`-${process.pid}-`, `-${spawnSync('true').pid}-`);
  });

  /** Returns the entries that remain after the first call of a process. */
  function remaining(names: string[], create: (path: string) => void = mkdirSync): string[] {
    using parent = scratch();
    for (const name of names) create(join(parent.path, name));
    const own = basename(ownedFolder('test', parent.path));
    return readdirSync(parent.path)
      .filter((name) => name !== own)
      .sort();
  }

  it('is removed by the next process once its own is gone, whatever its purpose', () =>
    assert.deepEqual(remaining([alive, dead, dead.replace('test', 'other')]), [alive]));

  it('holds the pipes of client programs', async () => {
    using parent = scratch();
    using restore = new DisposableStack();
    const before = tmpdir();
    restore.defer(() => Object.assign(process.env, { TMPDIR: before }));
    process.env['TMPDIR'] = parent.path;
    await using _ = await realLauncher(parent.path);
    const prefix = alive.replace('test', 'clients').slice(0, -6);
    assert.deepEqual(
      readdirSync(parent.path).map((name) => name.slice(0, -6)),
      [prefix],
    );
  });

  it('stays if it is from another container, is kept for the user, or is a copy', () => {
    const foreign = dead.replace(/test-\w{8}/, 'test-0123abcd');
    const names = [foreign, 'dissent-found-aB3dE6', `${dead}.saved`, `my-${dead}`].sort();
    assert.deepEqual(remaining(names), names);
  });

  it('stays unless its process is known to be gone', () => {
    const kill = mock.method(process, 'kill', () => {
      throw Object.assign(new Error('not permitted'), { code: 'EPERM' });
    });
    try {
      assert.deepEqual(remaining([dead]), [dead]);
    } finally {
      kill.mock.restore();
    }
  });

  it('is not mistaken for a file or a link with its name', () => {
    using target = scratch();
    for (const create of [
      (path) => writeFileSync(path, ''),
      (path) => symlinkSync(target.path, path),
    ])
      assert.deepEqual(remaining([dead], create), [dead]);
  });
});

describe('the temporary folder of a node', () => {
  it('is not removed by the guardian once its name belongs to another program', async () => {
    await using guardian = await startGuardian();
    await using owner = new AsyncDisposableStack();
    await using abandoned = new AsyncDisposableStack();
    const reused = await temporaryFolder('n1', owner, guardian);
    const guarded = await temporaryFolder('n2', abandoned, guardian);
    await owner.disposeAsync();
    mkdirSync(reused);
    abandoned.defer(() => rmSync(reused, { recursive: true, force: true }));
    await guardian[Symbol.asyncDispose]();
    assert.deepEqual([reused, guarded].map(existsSync), [true, false]);
  });

  it("leaves room for the socket of Python's multiprocessing on macOS", async () => {
    await using owner = new AsyncDisposableStack();
    const path = await temporaryFolder('n10', owner);
    assert.equal(dirname(path), tmpdir());
    const onMac = `/var/folders/xx/${'x'.repeat(30)}/T/${basename(path)}`;
    assert.ok(`${onMac}/pymp-12345678/listener-12345678`.length < 104, path);
  });
});
