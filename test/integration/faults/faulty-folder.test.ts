/**
 * The mounted FUSE disk, observed by a child process. Each test fails if its fault has no effect.
 */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import type { FaultyFolder } from '#packages/faulty-folder/faulty-folder';
import { isMounted } from '#packages/faulty-folder/mount';
import { isAlive } from '#packages/process-clock/proc';
import { temporaryFolder, until } from '../../safety/support/counting-cluster.ts';
import { DiskUser, needsMounts, withFolder } from '../../safety/support/disk-user.ts';

/** Longer than any test waits for a sync. */
const neverMs = 60_000;

const ownerFixture = fileURLToPath(import.meta.resolve('#test/safety/fixtures/folder-owner'));

const withUser = (use: (user: DiskUser, folder: FaultyFolder) => Promise<void>) =>
  withFolder(async (folder) => {
    await using user = new DiskUser(folder.mountPoint);
    await use(user, folder);
  });

async function losePower(folder: FaultyFolder, user: DiskUser, how: 'lost' | 'torn', seed = 1) {
  await folder.powerOff();
  await user.kill();
  const loss = await folder.lose(how, seed);
  await folder.powerOn();
  return loss;
}

describe('the FUSE disk', () => {
  before(function () {
    needsMounts(this);
  });

  it('behaves like a plain directory without faults', async () => {
    await withUser(async (user, folder) => {
      await user.do('write', 'a', 0, 'x'.repeat(300_000));
      await user.do('write', 'a', 1, 'abc');
      await user.do('truncate', 'a', 10);
      await user.do('append', 'b', 'one');
      await user.do('append', 'b', 'two');
      await user.do('rename', 'b', 'c');
      await user.do('fsync', 'a');
      assert.equal(await user.do('read', 'a'), `x${'abc'}${'x'.repeat(6)}`);
      assert.equal(await user.do('read', 'c'), 'onetwo');
      assert.deepEqual(
        await user.try('unlink', 'b').then((seen) => !seen.ok && seen.code),
        'ENOENT',
      );
      assert.deepEqual(readdirSync(folder.mountPoint).toSorted(), ['a', 'c']);
      assert.deepEqual(readdirSync(folder.files).toSorted(), ['a', 'c']);
      await user.do('unlink', 'c');
      assert.deepEqual(readdirSync(folder.mountPoint), ['a']);
    });
  });

  it('supports fallocate, whose changes a power loss undoes until they are synced', async () => {
    await withUser(async (user, folder) => {
      const fallocate = (...args: string[]) =>
        execa('fallocate', [...args, `${folder.mountPoint}/a`]);
      await user.do('write', 'a', 0, 'abcdef');
      await user.do('fsync', 'a');
      await fallocate('--keep-size', '--length', '100');
      await fallocate('--length', '3');
      assert.equal(await user.do('read', 'a'), 'abcdef');
      // fallocate(1) syncs the file at its end.
      await folder.setFaults([{ kind: 'lying', id: '1' }]);
      await fallocate('--offset', '4', '--length', '4');
      await fallocate('--punch-hole', '--offset', '1', '--length', '2');
      assert.equal(await user.do('read', 'a'), 'a\0\0def\0\0');
      await folder.setFaults([{ kind: 'error', id: '2', code: 'ENOSPC', once: false }]);
      await assert.rejects(fallocate('--length', '100'), /No space left/);
      await losePower(folder, user, 'lost');
      assert.equal(readFileSync(`${folder.files}/a`, 'utf8'), 'abcdef');
    });
  });

  it('discards only unsynced writes at a power loss', async () => {
    await withUser(async (user, folder) => {
      await user.do('write', 'wal', 0, 'synced');
      await user.do('fsync', 'wal');
      await user.do('write', 'wal', 6, ' and not');
      await user.do('write', 'wal', 0, 'SYN');
      await user.do('write', 'new', 0, 'never synced');
      assert.equal(await user.do('read', 'wal'), 'SYNced and not');
      const loss = await losePower(folder, user, 'lost');
      assert.partialDeepStrictEqual(loss, {
        unsynced: [
          { path: 'wal', changes: 2 },
          { path: 'new', changes: 1 },
        ],
        undone: [{ text: 'creation of new' }],
      });
      await using next = new DiskUser(folder.mountPoint);
      assert.equal(await next.do('read', 'wal'), 'synced');
      assert.deepEqual(
        await next.try('read', 'new').then((seen) => !seen.ok && seen.code),
        'ENOENT',
      );
      await next.do('write', 'new', 0, 'again');
      assert.equal(await next.do('read', 'new'), 'again');
    });
  });

  it('keeps unsynced writes when a process is killed', async () => {
    await withUser(async (user, folder) => {
      await user.do('write', 'wal', 0, 'never synced');
      await user.kill();
      await using next = new DiskUser(folder.mountPoint);
      assert.equal(await next.do('read', 'wal'), 'never synced');
    });
  });

  it('undoes unsynced renames and removals', async () => {
    await withUser(async (user, folder) => {
      await user.do('write', 'state', 0, 'old');
      await user.do('write', 'gone', 0, 'still here');
      await user.do('fsync', 'state');
      await user.do('fsync', 'gone');
      await user.do('write', 'state.tmp', 0, 'new');
      await user.do('fsync', 'state.tmp');
      await user.do('rename', 'state.tmp', 'state');
      await user.do('unlink', 'gone');
      const loss = await losePower(folder, user, 'lost');
      assert.equal(loss.undone.length, 2);
      await using next = new DiskUser(folder.mountPoint);
      assert.equal(await next.do('read', 'state'), 'old');
      assert.equal(await next.do('read', 'state.tmp'), 'new');
      assert.equal(await next.do('read', 'gone'), 'still here');
      await next.do('rename', 'state.tmp', 'state');
      await next.do('fsync', '.');
      await losePower(folder, next, 'lost');
      await using last = new DiskUser(folder.mountPoint);
      assert.equal(await last.do('read', 'state'), 'new');
    });
  });

  it('tears unsynced writes at sector boundaries', async () => {
    await withUser(async (user, folder) => {
      await user.do('write', 'wal', 0, 'a'.repeat(64 * 512));
      await user.do('fsync', 'wal');
      await user.do('write', 'wal', 0, 'b'.repeat(64 * 512));
      await losePower(folder, user, 'torn', 5);
      const sectors = readFileSync(`${folder.mountPoint}/wal`, 'latin1').match(/.{512}/g) ?? [];
      assert.equal(sectors.length, 64);
      assert.ok(sectors.every((sector) => /^(a+|b+)$/.test(sector)));
      assert.equal(new Set(sectors).size, 2, 'the write was not torn');
    });
  });

  it('fails the next call, or every call until the heal', async () => {
    await withUser(async (user, folder) => {
      const codeOf = async (...call: Parameters<DiskUser['try']>) => {
        const seen = await user.try(...call);
        return seen.ok ? 'ok' : seen.code;
      };
      await user.do('write', 'wal', 0, 'fine');
      await folder.setFaults([{ kind: 'error', id: '1', code: 'EIO', once: true }]);
      assert.equal(await codeOf('write', 'wal', 0, 'lost'), 'EIO');
      assert.equal(await codeOf('write', 'wal', 4, '!'), 'ok');
      assert.equal(await user.do('read', 'wal'), 'fine!');
      await folder.setFaults([{ kind: 'error', id: '2', code: 'EIO', once: true }]);
      assert.equal(await codeOf('fsync', 'wal'), 'EIO');
      assert.equal(await codeOf('fdatasync', 'wal'), 'ok');
      const { effects, faults } = await folder.setFaults([
        { kind: 'error', id: '3', code: 'ENOSPC', once: false },
      ]);
      assert.deepEqual([effects.failed, faults.length], [2, 1]);
      assert.equal(await codeOf('write', 'wal', 0, 'lost'), 'ENOSPC');
      assert.equal(await codeOf('write', 'new', 0, 'lost'), 'ENOSPC');
      assert.equal(await codeOf('fsync', 'wal'), 'ok');
      assert.equal(await codeOf('write', 'wal', 0, 'lost'), 'ENOSPC');
      await folder.setFaults([{ kind: 'error', id: '4', code: 'EIO', once: false }]);
      assert.equal(await codeOf('fdatasync', 'wal'), 'EIO');
      assert.equal(await codeOf('fdatasync', 'wal'), 'EIO');
      assert.equal((await folder.setFaults([])).effects.failed, 7);
      assert.equal(await codeOf('write', 'wal', 0, 'FINE'), 'ok');
      assert.equal(await codeOf('fsync', 'wal'), 'ok');
      assert.equal(await user.do('read', 'wal'), 'FINE!');
    });
  });

  it('delays syncs, but not writes', async () => {
    await withUser(async (user, folder) => {
      await user.do('write', 'wal', 0, 'text');
      await folder.setFaults([{ kind: 'slow', id: '1', fsyncMs: 300 }]);
      const { ms } = await user.try('fsync', 'wal');
      assert.ok(ms >= 299, `a sync took ${ms} ms where each takes 300`);
      const { effects } = await folder.setFaults([{ kind: 'slow', id: '2', fsyncMs: neverMs }]);
      assert.equal(effects.delayed, 1);
      await user.do('write', 'wal', 0, 'more');
      const unsynced = user.try('fsync', 'wal');
      await delay(50);
      await user.kill();
      assert.equal(await Promise.race([unsynced, Promise.resolve('no answer')]), 'no answer');
      assert.equal((await folder.status()).unsynced.changes, 1, 'the sync completed early');
    });
  });

  it('neither executes nor acknowledges calls while the power is off', async () => {
    await withUser(async (user, folder) => {
      await user.do('write', 'wal', 0, 'synced');
      await user.do('fsync', 'wal');
      await folder.powerOff();
      const held = user.try('write', 'wal', 0, 'SYNCED');
      assert.equal(await Promise.race([held, delay(200, 'held')]), 'held');
      await user.kill();
      await folder.lose('lost', 1);
      await folder.powerOn();
      assert.equal(readFileSync(`${folder.files}/wal`, 'utf8'), 'synced');
    });
  });

  it('can acknowledge syncs without making them durable', async () => {
    await withUser(async (user, folder) => {
      await user.do('write', 'wal', 0, 'synced');
      await user.do('fsync', 'wal');
      await folder.setFaults([{ kind: 'lying', id: '1' }]);
      await user.do('write', 'wal', 6, ' or so it seems');
      await user.do('fsync', 'wal');
      assert.equal((await folder.status()).effects.lied, 1);
      await losePower(folder, user, 'lost');
      assert.equal(readFileSync(`${folder.mountPoint}/wal`, 'utf8'), 'synced');
    });
  });

  it('shows changes to the backing directory', async () => {
    await withUser(async (user, folder) => {
      await user.do('write', 'wal', 0, 'before');
      await user.kill();
      await folder.writeBack();
      writeFileSync(`${folder.files}/wal`, 'damaged, and longer');
      await using next = new DiskUser(folder.mountPoint);
      assert.equal(await next.do('read', 'wal'), 'damaged, and longer');
      await losePower(folder, next, 'lost');
      assert.equal(readFileSync(`${folder.mountPoint}/wal`, 'utf8'), 'damaged, and longer');
    });
  });
});

describe('the FUSE server process', () => {
  before(function () {
    needsMounts(this);
  });

  it('exits on disposal, and leaves only the files', async () => {
    let pid = 0;
    await withFolder(async (folder, base) => {
      ({ pid } = folder);
      assert.ok(isMounted(folder.mountPoint));
      writeFileSync(`${folder.mountPoint}/file`, 'text');
      await folder[Symbol.asyncDispose]();
      assert.equal(isMounted(folder.mountPoint), false);
      assert.deepEqual(readdirSync(base).toSorted(), ['files', 'log', 'mnt']);
      assert.equal(readFileSync(`${base}/files/file`, 'utf8'), 'text');
      assert.equal(readFileSync(`${base}/log`, 'utf8'), '');
    });
    assert.equal(isAlive(pid), false);
  });

  it('unmounts a busy mount', async () => {
    await withFolder(async (folder) => {
      await using user = new DiskUser(folder.mountPoint);
      await user.do('write', 'wal', 0, 'text');
      await folder[Symbol.asyncDispose]();
      assert.equal(isMounted(folder.mountPoint), false);
      assert.equal(isAlive(folder.pid), false);
    });
  });

  it('exits when its parent is killed', async () => {
    await using base = await temporaryFolder();
    const owner = spawn(process.execPath, [ownerFixture, base.path], {
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    const [line] = (await once(createInterface({ input: owner.stdout }), 'line')) as [string];
    const pid = Number(line);
    assert.ok(isMounted(`${base.path}/mnt`));
    owner.kill('SIGKILL');
    await until('the end of the server', async () => !isAlive(pid));
    assert.equal(isMounted(`${base.path}/mnt`), false);
  });

  it('is reported when it crashes, and its mount is cleaned up', async () => {
    await withFolder(async (folder) => {
      process.kill(folder.pid, 'SIGKILL');
      assert.match(await folder.died, /ended with SIGKILL/);
      await assert.rejects(folder.status(), /is gone/);
      await folder[Symbol.asyncDispose]();
      assert.equal(isMounted(folder.mountPoint), false);
    });
  });
});
