/** What survives a power loss on a simulated disk. */

import assert from 'node:assert/strict';
import { Directory, File } from '#src/sim/runtime/fs/inodes';
import { Volume } from '#src/sim/runtime/fs/volume';

function disk(key = 1) {
  const volume = new Volume(key);
  volume.mount('/simulated/data', volume.data);
  const path = (name) => `/simulated/data/${name}`;
  const find = (name) => volume.find(path(name), 'test');
  return {
    volume,
    append: (name, text) => {
      if (find(name) === undefined) volume.bind('open', [path(name), new File()]);
      const file = find(name);
      volume.beforeWrite(file, 'write');
      file.contents.write(file.contents.size, Buffer.from(text));
    },
    rename: (from, to) => volume.bind('rename', [path(from), undefined], [path(to), find(from)]),
    beginSync: (name) => volume.beginSync(find(name)),
    sync: (name) => volume.beginSync(find(name)).commit(),
    files: () =>
      Object.fromEntries(volume.data.names().map((one) => [one, String(find(one).contents.bytes)])),
  };
}

describe('a simulated disk', () => {
  it('keeps unsynced writes after a kill, but not after a power loss', () => {
    const { volume, append, sync, files } = disk();
    append('log', 'synced');
    sync('log');
    append('log', ' cached');
    append('new', 'cached');
    volume.crash('kept');
    assert.deepEqual(files(), { log: 'synced cached', new: 'cached' });
    volume.crash('lost');
    assert.deepEqual(files(), { log: 'synced' });
  });

  it('does not make a write durable if it began during the fsync', () => {
    const { volume, append, beginSync, files } = disk();
    append('log', 'before');
    const pending = beginSync('log');
    append('log', ' during');
    pending.commit();
    volume.crash('lost');
    assert.deepEqual(files(), { log: 'before' });
  });

  for (const [syncsFile, syncsDirectory, left] of [
    [true, true, { state: 'new' }],
    [true, false, { next: 'new', state: 'old' }],
    [false, true, { state: '' }],
  ] as const) {
    it(`replaces a file by a rename: file synced ${syncsFile}, directory synced ${syncsDirectory}`, () => {
      const { volume, append, sync, rename, files } = disk();
      append('state', 'old');
      sync('state');
      append('next', 'new');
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
      const { volume, append, sync, files } = disk(key);
      append('log', whole[0]);
      sync('log');
      for (const part of whole.slice(1)) append('log', part);
      volume.crash('torn');
      const { log } = files();
      assert.ok(whole.join('').startsWith(log));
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
    const { volume, append, sync } = disk();
    volume.setTroubles([{ kind: 'error', code: 'ENOSPC', once: true }]);
    assert.throws(() => append('log', 'a'), { code: 'ENOSPC' });
    append('log', 'a');
    volume.setTroubles([{ kind: 'error', code: 'EIO', once: false }]);
    assert.throws(() => sync('log'), { code: 'EIO' });
    assert.throws(() => sync('log'), { code: 'EIO' });
    assert.equal(volume.effects.failed, 3);
  });

  it('corrupts the largest matching file', () => {
    const { volume, append, files } = disk();
    append('large.txt', 'x'.repeat(50));
    append('small.wal', 'abcdef');
    volume.data.set('empty', new Directory());
    assert.equal(
      volume.damage({ kind: 'truncated', bytes: 2, files: '*.wal' }),
      'small.wal: truncated',
    );
    volume.data.set('empty', undefined);
    volume.damage({ kind: 'bit-rot', sectors: 1, seed: 1 });
    assert.equal(files()['small.wal'], 'abcd');
    assert.equal(files()['large.txt'].replaceAll('x', '').length, 1);
  });
});
