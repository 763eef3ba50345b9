/**
 * The table of crash cases on a loop-mounted ext4 image and on the FUSE disk. With DISSENT_FUZZ it
 * includes the wait of 70 s.
 */

import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { startFaultyFolder } from '#packages/faulty-folder/faulty-folder';
import { diskProfiles } from '#packages/faulty-folder/model/profile';
import { callsOn, crashCases, setUp } from '#test/packages/faulty-folder/crash-cases';
import { skip } from '#test/support/skip';
import { temporaryFolder } from '../../safety/support/counting-cluster.ts';
import { needsMounts } from '../../safety/support/disk-user.ts';

const exec = (program, ...args) => execFileSync(program, args, { encoding: 'utf8' }).trim();

const readIn = (root) => (name) =>
  fs.existsSync(`${root}/${name}`) ? fs.readFileSync(`${root}/${name}`) : undefined;

const mapper = `
import mmap, os, sys
mapping = mmap.mmap(os.open(sys.argv[1], os.O_RDWR), 4096)
mapping[:] = b'n' * 4096
if sys.argv[2] == 'true': mapping.flush()
print(flush=True)
sys.stdin.read()`;

/**
 * Runs a case up to the power loss. Disposing of the result kills the process that holds a mapping.
 */
async function perform(one, root, whileFailing) {
  await using processes = new AsyncDisposableStack();
  const disk = callsOn(fs, root, {
    wait: delay,
    syncfs: () => exec('sync', '--file-system', root),
    failFsync: (name) => whileFailing(() => assert.throws(() => disk.fsync(name), { code: 'EIO' })),
    async mapped(name, syncs) {
      const child = spawn('python3', ['-c', mapper, disk.path(name), String(syncs)]);
      await once(child.stdout, 'data');
      processes.defer(async () => {
        child.kill('SIGKILL');
        await once(child, 'exit', { signal: AbortSignal.timeout(30_000) });
      });
    },
  });
  setUp(disk);
  // An overwrite journals the inode only if its timestamp changes, and that clock is coarse.
  await delay(20);
  await one.run(disk);
  return processes.move();
}

function mountImage(image, options) {
  const root = `${image}.mounted`;
  fs.mkdirSync(root);
  exec('mount', '-t', 'ext4', '-o', options, image, root);
  return { root, [Symbol.dispose]: () => exec('umount', root) };
}

/** A power loss is a copy of the mounted image, which lacks whatever is only in the page cache. */
async function survivesOnExt4(one) {
  await using base = await temporaryFolder();
  const [image, copy] = [`${base.path}/image`, `${base.path}/copy`];
  exec('mkfs.ext4', '-q', '-b', '4096', '-E', 'lazy_itable_init=0', image, '16M');
  // Unless the case waits for the periodic commit, a slow machine must not reach it.
  using mounted = mountImage(image, one.waitMs > 5000 ? 'loop' : 'loop,commit=600');
  await using _ = await perform(one, mounted.root, (call) => {
    // All I/O fails while the device has no capacity.
    const device = exec('findmnt', '-n', '-o', 'SOURCE', mounted.root);
    const bytes = fs.readFileSync(image);
    const fill = (contents) => {
      fs.writeFileSync(image, contents);
      exec('losetup', '--set-capacity', device);
    };
    fill('');
    try {
      call();
    } finally {
      fill(bytes);
    }
  });
  exec('cp', image, copy);
  using recovered = mountImage(copy, 'loop');
  return one.survived(readIn(recovered.root));
}

async function survivesOnFuse(one, folder) {
  // A failed case may have left the power off, and a synchronous call would then never return.
  await folder.powerOn();
  const root = fs.mkdtempSync(`${folder.mountPoint}/case-`);
  await folder.settle();
  {
    await using _ = await perform(one, root, async (call) => {
      await folder.setFaults([{ kind: 'error', id: root, code: 'EIO', once: true }]);
      call();
    });
    await folder.powerOff();
  }
  await folder.lose('lost', 1);
  await folder.powerOn();
  return one.survived(readIn(root));
}

describe('crash cases on ext4 and on the FUSE disk', () => {
  const resources = new AsyncDisposableStack();
  const folders = [];

  before(async function () {
    needsMounts(this);
    if (!fs.existsSync('/dev/loop-control')) skip(this, 'there are no loop devices');
    const { path } = resources.use(await temporaryFolder());
    for (const profile of diskProfiles) {
      const mountPoint = `${path}/${profile}`;
      const paths = { mountPoint, files: `${mountPoint}.files`, logFile: `${mountPoint}.log` };
      folders.push(resources.use(await startFaultyFolder({ ...paths, profile })));
    }
  });
  after(() => resources.disposeAsync());

  for (const one of crashCases) {
    if (one.waitMs > 10_000 && process.env['DISSENT_FUZZ'] === undefined) continue;
    it(one.title, async () => {
      // In turn: ext4's blocking calls would age the changes on the FUSE disks.
      assert.equal(await survivesOnExt4(one), one.onExt4, 'on real ext4');
      assert.deepEqual(
        await Promise.all(folders.map((folder) => survivesOnFuse(one, folder))),
        diskProfiles.map(one.inModel),
      );
    });
  }
});
