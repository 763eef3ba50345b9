/** Which installed server is tested, and what is reported when there is none. */

import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { driverVersion, findServer, requireDrivers, requireServer } from '#src/adapter/server';
import { adapter as etcd } from '#src/systems/etcd/adapter';

const requireEtcd = (binary) => requireServer(etcd, { binary });

describe('the installed server', () => {
  let folder: string;
  const fakeBinary = (name: string, text: string): string => {
    const file = join(folder, name);
    writeFileSync(file, `#!/bin/sh\necho "${text}"\n`);
    chmodSync(file, 0o755);
    return file;
  };
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'dissent-etcd-binary-'));
  });
  after(() => rmSync(folder, { recursive: true }));

  it('is the first on PATH, or the one that is named', async () => {
    const file = fakeBinary('etcd', 'etcd Version: 3.5.1');
    assert.equal(findServer(etcd.server, `/nonexistent::${folder}`), file);
    assert.equal(findServer(etcd.server, '/nonexistent'), undefined);
    // An entry of the PATH that cannot be searched is skipped.
    assert.equal(findServer({ program: 'server.jar' }, `/${'x'.repeat(300)}`), undefined);
    assert.deepEqual(await requireEtcd(file), { file, version: '3.5.1' });
  });

  it('is the newest in the standard locations if it is not on PATH', () => {
    for (const version of ['9', '15']) {
      mkdirSync(join(folder, version));
      fakeBinary(`${version}/db`, version);
    }
    writeFileSync(join(folder, '9', 'db.jar'), '');
    const places = [join(folder, '*')];
    assert.equal(findServer({ program: 'db', places }, ''), join(folder, '15', 'db'));
    assert.equal(findServer({ program: 'db', places }, join(folder, '9')), join(folder, '9', 'db'));
    assert.equal(findServer({ program: ['x', 'db.jar'], places }, ''), join(folder, '9', 'db.jar'));
  });

  it('compares versions by number', async () => {
    assert.equal((await requireEtcd(fakeBinary('new', 'etcd Version: 3.10.0'))).version, '3.10.0');
  });

  it('names what is missing, with the install command', async () => {
    const system = { name: 'db', install: 'apt-get install db' };
    await assert.rejects(requireServer({ ...system, server: { program: 'no-such-db' } }, {}), {
      name: 'HarnessFailure',
      message: /no program no-such-db on PATH.\nnext: install it \(apt-get install db\)/,
    });
    const server = { program: 'sh', needs: ['no-such-java'] };
    await assert.rejects(requireServer({ ...system, server }, {}), /no program no-such-java/);
    assert.match(driverVersion('zod'), /^4\./);
    assert.equal(driverVersion('@no/driver'), undefined);
    assert.equal(driverVersion('zod', join(folder, 'mine.ts')), undefined);
    assert.throws(() => requireDrivers({ name: 'db', drivers: ['no-driver'] }), {
      name: 'BadInput',
      message: /next: npm install no-driver$/,
    });
  });

  it('runs with a warning if it is older than supported, but usable', async () => {
    const server = { program: 'db', minimumVersion: '14', requiredVersion: '12' };
    const at = (version) =>
      requireServer({ name: 'db', server }, { binary: fakeBinary('db', version) });
    assert.equal((await at('14.0')).warning, undefined);
    assert.match((await at('12.3')).warning, /^db 12\.3 is older than 14/);
    await assert.rejects(at('9.6'), /allowed: db 12 or newer/);
  });

  it('must exist, be etcd and meet the minimum version', async () => {
    const bad: readonly (readonly [string, RegExp])[] = [
      [
        '/nonexistent/etcd',
        /is \/nonexistent\/etcd, which is not an executable file.\nnext: install/,
      ],
      [fakeBinary('old', 'etcd Version: 3.3.27'), /allowed: etcd 3.4 or newer/],
      [fakeBinary('other', 'hello'), /is not a supported etcd.*hello/],
    ];
    for (const [file, message] of bad) {
      await assert.rejects(requireEtcd(file), (error: Error) => {
        assert.ok(error instanceof BadInput);
        assert.match(error.message, message);
        return true;
      });
    }
  });
});
