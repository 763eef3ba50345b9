/**
 * What Linux cannot be the oracle for: the crash model and disk faults under a native program, and
 * its isolation from the host.
 */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { constants } from 'node:os';
import { dirname, join } from 'node:path';
import { compile, needCompiler, sharedDirectory, simulate } from './support.ts';

const sh = (script) => ['/bin/sh', '-c', script];

const afterPowerLoss = {
  nothing: 'f old',
  fsync: 'f new',
  fdatasync: 'f new',
  O_SYNC: 'f new',
  O_DSYNC: 'f new',
  syncfs: 'f new',
  sync_file_range: 'f old',
  'rename, fsync': 'g new',
  'rename, fdatasync': 'f new',
  exchange: 'f old\ng other',
  'exchange, fsync of the other': 'f other\ng old',
  AIO: 'f old',
  'AIO, in flight': 'f old',
  'AIO, RWF_DSYNC': 'f new',
  mapped: 'f old',
  'mapped, MS_ASYNC': 'f old',
  'mapped, msync': 'f new',
  'mapped, fsync': 'f new',
  'mapped, replacing': 'g new',
  'mapped, write-back': 'f new',
};

const failingSyncs = ['fsync', 'O_DSYNC', 'mapped, msync', 'AIO, RWF_DSYNC'];

/** Stores are collected after 5 s. */
const kills = {
  'before a removal': [{ before: 'remove first' }, 'a'],
  'before a read of the stores': [{ before: 'remove second' }, 'b'],
  'during a collection': [{ atMs: 5005 }, 'd'],
};

const refusals = {
  flag: /fails with EOPNOTSUPP/,
  option: /fails with ENOPROTOOPT/,
  command: /fails with EINVAL/,
  request: /fails with ENOTTY/,
};

describe('the disk and the host of a native program', () => {
  const results = {};
  const host = {};

  before(async function () {
    needCompiler(this);
    using programs = sharedDirectory();
    using files = sharedDirectory();
    await using server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const durability = await compile('fixtures/durability.c', programs.path);
    const refused = await compile('fixtures/refused-io.c', programs.path);
    host.input = join(realpathSync(files.path), 'a');
    for (const name of ['a', 'b']) writeFileSync(join(files.path, name), 'host ');
    const cases = {
      overlay: { words: sh('echo node >> a; cat a; rm b; mkdir c; echo *'), cwd: files.path },
      network: { words: [refused, String(server.address().port)] },
      full: {
        words: sh('echo a > /dev/shm/f; cat /dev/shm/f; echo b > f'),
        troubles: [{ kind: 'error', code: 'ENOSPC' }],
        afterPowerLoss: sh('ls /dev/shm'),
      },
      neighbours: {
        beside: sh('mkfifo pipe; flock lock sh -c "echo first > pipe; sleep 1; echo second"'),
        words: sh('sleep 1; cat pipe; flock lock echo third'),
      },
      names: { words: sh('getent hosts n1') },
    };
    for (const how of Object.keys(afterPowerLoss)) {
      cases[how] = {
        words: [durability, how],
        afterPowerLoss: sh('for f in *; do read text < $f; echo $f $text; done'),
      };
    }
    const stores = await compile('fixtures/mapped-stores.c', programs.path);
    for (const [when, [kill]] of Object.entries(kills))
      cases[when] = { words: [stores], fault: { kill }, afterKill: sh("tr -s 'a-z\\0' < f") };
    const troubles = [{ kind: 'error', code: 'EIO', only: 'fsync' }];
    for (const how of failingSyncs)
      cases[`failing ${how}`] = { words: [durability, how], troubles };
    for (const what of Object.keys(refusals)) cases[what] = { words: [refused, what] };
    const all = await simulate(Object.values(cases));
    for (const [i, name] of Object.keys(cases).entries()) results[name] = all[i];
    host.after = [readdirSync(files.path), readFileSync(host.input, 'utf8')];
  });

  it('a power loss keeps exactly what was made durable', () => {
    const found = Object.keys(afterPowerLoss).map((how) => [how, results[how].stdout.trim()]);
    assert.deepEqual(Object.fromEntries(found), afterPowerLoss);
  });

  for (const [when, [, expected]] of Object.entries(kills)) {
    it(`a kill ${when} keeps exactly the earlier stores to a mapping`, () => {
      assert.equal(results[when].stdout, expected);
    });
  }

  it('an injected error fails every kind of sync', () => {
    for (const how of failingSyncs)
      assert.equal(results[`failing ${how}`].code, constants.errno.EIO, how);
  });

  it('/dev/shm is spared by disk faults, and emptied by a power loss', () => {
    assert.equal(results.full.stdout, 'a\n');
    assert.match(results.full.stderr, /No space left on device/);
  });

  it('disk operations reach the triggers', () => {
    assert.deepEqual(results['rename, fsync'].diskEvents, ['write', 'write', 'rename', 'fsync']);
    assert.deepEqual(results['mapped, msync'].diskEvents, ['write', 'write', 'fsync']);
  });

  it('stores to a mapping count as disk writes', () => {
    assert.equal(results['mapped, msync'].writtenBytes, 'oldnew'.length);
  });

  it('two commands on one node share its FIFOs and locks', () => {
    assert.equal(results.neighbours.stdout, 'first\nsecond\nthird\n');
  });

  it("a node's name resolves to its address", () => {
    assert.match(results.names.stdout, /^127\.0\.1\.1 +n1\n$/);
  });

  it('files of the host are recorded as inputs, and change only for the node', () => {
    assert.equal(results.overlay.stdout, 'host node\na c\n');
    assert.ok(results.overlay.hostFiles.includes(host.input));
    assert.ok(results.overlay.hostFiles.includes(dirname(host.input)));
    assert.deepEqual(host.after, [['a', 'b'], 'host ']);
  });

  it('a server of the host is unreachable', () => {
    assert.match(results.network.stdout, /fails with ECONNREFUSED/);
  });

  for (const [what, message] of Object.entries(refusals)) {
    it(`an unknown ${what} fails as on a kernel without it`, () => {
      assert.match(results[what].stdout, message);
    });
  }
});
