/** What survives a power loss on a simulated disk. */

import assert from 'node:assert/strict';
import { Directory, File } from '#src/sim/runtime/fs/inodes';
import { Volume } from '#src/sim/runtime/fs/volume';

function disk(key = 1, profile = 'ext4') {
  const volume = new Volume(key, profile);
  volume.mount('/simulated/data', volume.data);
  volume.record = () => undefined;
  const path = (name) => `/simulated/data/${name}`;
  const find = (name) => volume.find(path(name), 'test');
  return {
    volume,
    /** Appends by default. */
    write: (name, text, offset?) => {
      if (find(name) === undefined) volume.bind('open', [path(name), new File()]);
      const file = find(name);
      volume.write(file, offset ?? file.contents.size, Buffer.from(text));
    },
    rename: (from, to) => volume.bind('rename', [path(from), undefined], [path(to), find(from)]),
    beginSync: (name) => volume.beginSync(find(name), 'fsync'),
    sync: (name) => {
      const { error, commit } = volume.beginSync(find(name), 'fsync').end();
      commit();
      if (error) throw error;
    },
    truncate: (name, size) => volume.truncate(find(name), size),
    losePowerAt: (ms) => {
      let description = '';
      volume.nowMs = () => ms;
      volume.record = (text) => {
        description = text;
      };
      volume.crash('lost');
      return description;
    },
    files: () =>
      Object.fromEntries(volume.data.names().map((one) => [one, String(find(one).contents.bytes)])),
  };
}

describe('a simulated disk', () => {
  it('names an open file by its new path after its directory is renamed', () => {
    const { volume, write, rename } = disk();
    volume.bind('mkdir', ['/simulated/data/wal.tmp', new Directory()]);
    write('wal.tmp/log', 'a');
    rename('wal.tmp', 'wal');
    const calls = [];
    volume.onCall = (...call) => void calls.push(call);
    write('wal/log', 'b');
    assert.deepEqual(calls, [['write', 'wal/log']]);
  });

  it('leaves the beginning of a write in the given fraction of torn power losses', () => {
    const record = 'x'.repeat(600);
    const cutsAt = (share) =>
      Array.from({ length: 100 }, (_, key) => {
        const { volume, write, sync, files } = disk(key);
        write('log', '');
        sync('log');
        write('log', record);
        volume.crash('torn', share);
        return files().log;
      }).filter((left) => left === record.slice(0, 512)).length;
    assert.equal(cutsAt(1), 100);
    assert.ok(cutsAt(0) < 10 && cutsAt(0.5) > 35 && cutsAt(0.5) < 65);
  });

  it('keeps unsynced writes after a kill, but not after a power loss', () => {
    const { volume, write, sync, files } = disk();
    write('log', 'synced');
    sync('log');
    write('log', ' cached');
    write('new', 'cached');
    volume.crash('kept');
    assert.deepEqual(files(), { log: 'synced cached', new: 'cached' });
    volume.crash('lost');
    assert.deepEqual(files(), { log: 'synced' });
  });

  it('does not make a write durable if it began during the fsync', () => {
    const { volume, write, beginSync, files } = disk();
    write('log', 'before');
    const pending = beginSync('log');
    write('log', ' during');
    pending.end().commit();
    volume.crash('lost');
    assert.deepEqual(files(), { log: 'before' });
  });

  for (const [syncsFile, syncsDirectory, left] of [
    [true, true, { state: 'new' }],
    [true, false, { state: 'old' }],
    [false, true, { state: '' }],
  ] as const) {
    it(`posix: replaces a file by a rename: file synced ${syncsFile}, directory synced ${syncsDirectory}`, () => {
      const { volume, write, sync, rename, files } = disk(1, 'posix');
      write('state', 'old');
      volume.syncAll();
      write('next', 'new');
      if (syncsFile) sync('next');
      rename('next', 'state');
      if (syncsDirectory) sync('');
      volume.crash('lost');
      assert.deepEqual(files(), left);
    });
  }

  it('tears unsynced writes at sector boundaries, and never touches synced bytes', () => {
    const whole = ['a'.repeat(100), 'b'.repeat(1000), 'c'.repeat(1000)];
    const sizes = new Set();
    for (let key = 1; key <= 200; key += 1) {
      const { volume, write, sync, files } = disk(key);
      write('log', whole[0]);
      sync('log');
      for (const part of whole.slice(1)) write('log', part);
      volume.crash('torn');
      const { log } = files();
      assert.match(log, /^a{100}[b\0]{0,1000}[c\0]{0,1000}$/);
      sizes.add(log.length);
      volume.crash('lost');
      assert.equal(files().log, log);
    }
    assert.deepEqual(
      [...sizes].sort((a, b) => a - b),
      [100, 512, 1024, 1100, 1536, 2048, 2100],
    );
  });

  it('fails one call, or all of them, while a fault lasts', () => {
    const { volume, write, sync } = disk();
    volume.setTroubles([{ kind: 'error', code: 'ENOSPC', once: true }]);
    assert.throws(() => write('log', 'a'), { code: 'ENOSPC' });
    write('log', 'a');
    volume.setTroubles([{ kind: 'error', code: 'EIO', once: false }]);
    assert.throws(() => sync('log'), { code: 'EIO' });
    assert.throws(() => sync('log'), { code: 'EIO' });
    assert.equal(volume.effects.failed, 3);
  });

  it('reorders unsynced overwrites of one file', () => {
    const outcomes = new Set();
    for (let key = 1; key <= 100; key += 1) {
      const { volume, write, sync, files } = disk(key);
      write('db', '-'.repeat(8192));
      sync('db');
      write('db', 'D', 4096);
      write('db', 'H', 0);
      volume.crash('torn');
      outcomes.add(files().db[0] + files().db[4096]);
    }
    assert.deepEqual(outcomes, new Set(['--', '-D', 'H-', 'HD']));
  });

  it('writes data back after 30 s, and reports the rule and the age of what it discards', () => {
    const { volume, write, files, losePowerAt } = disk();
    write('log', 'old');
    volume.nowMs = () => 2000;
    write('log', 'new');
    assert.equal(
      losePowerAt(31_000),
      'not synced and discarded: 1 write to log (3 bytes), up to 29.0 s old [ext4 rule unsynced-data]',
    );
    assert.deepEqual(files(), { log: 'old' });
  });

  it('keeps data readable after a failed fsync, and never writes it back', () => {
    const { volume, write, sync, files, losePowerAt } = disk();
    volume.setTroubles([{ kind: 'error', code: 'EIO', once: true, only: 'fsync' }]);
    write('log', 'abc');
    assert.throws(() => sync('log'), { code: 'EIO' });
    sync('log');
    volume.crash('kept');
    assert.deepEqual(files(), { log: 'abc' });
    assert.match(losePowerAt(90_000), /90\.0 s old \[ext4 rule failed-fsync\]$/);
    assert.deepEqual(files(), { log: '\0\0\0' });
  });

  it('corrupts written bytes, not preallocated space', () => {
    for (let seed = 0; seed < 20; seed += 1) {
      const { volume, write, truncate, files } = disk();
      write('wal', 'x'.repeat(600));
      truncate('wal', 100_000);
      volume.damage({ kind: 'bit-rot', sectors: 1, seed });
      assert.equal(files().wal.replaceAll(/[^x]+/g, '').length, 599);
    }
  });

  it('corrupts only matching files, and wipes directories too', () => {
    const { volume, write, files } = disk();
    write('large.txt', 'x'.repeat(50));
    write('small.wal', 'abcdef');
    assert.equal(
      volume.damage({ kind: 'truncated', bytes: 2, files: '*.wal' }),
      'small.wal: the content ends at 4, not 6',
    );
    assert.equal(files()['small.wal'], 'abcd');
    volume.data.set('empty', new Directory());
    volume.damage({ kind: 'wiped' });
    assert.deepEqual(files(), {});
  });
});
