/** `RemoteMachine`, with a fake ssh that runs the remote side locally. */

import assert from 'node:assert/strict';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { eventually, isAlive } from '#packages/process-clock/proc';
import { connectHosts, type RemoteMachine } from '#src/cluster/hosts/remote-machine';
import { skip } from '#test/support/skip';

describe('a remote host', function () {
  this.timeout(60_000);
  const folder = mkdtempSync(join(tmpdir(), 'dissent-test-'));
  const at = (...names: readonly string[]): string => join(folder, ...names);
  const { PATH, TMPDIR, UNWANTED } = process.env;
  let host: RemoteMachine;

  before(async () => {
    for (const name of ['bin', 'tmp', 'run', 'own/lib']) mkdirSync(at(name), { recursive: true });
    const ssh = '#!/bin/sh\nfor last; do :; done\nSSH_CONNECTION="" exec sh -c "$last"\n';
    writeFileSync(at('bin/ssh'), ssh);
    writeFileSync(
      at('own/server'),
      '#!/bin/sh\necho "$UNWANTED" $(cat lib/text) > "$1"\nsleep 60\n',
    );
    writeFileSync(at('own/lib/text'), 'hello');
    writeFileSync(at('own/lib/empty'), '');
    for (const name of ['bin/ssh', 'own/server']) chmodSync(at(name), 0o755);
    Object.assign(process.env, {
      PATH: `${at('bin')}${delimiter}${PATH}`,
      TMPDIR: at('tmp'),
      UNWANTED: 'unwanted',
    });
    const [one] = await connectHosts(['far'], at('run'));
    assert.ok(one);
    host = one;
  });
  after(async () => {
    await host?.[Symbol.asyncDispose]();
    for (const [name, value] of Object.entries({ PATH, TMPDIR, UNWANTED })) {
      if (value === undefined) delete process.env[name];
      else process.env[name] = value;
    }
    rmSync(folder, { recursive: true });
  });

  it("uses a program's directory in place, or uploads the listed files", async () => {
    assert.equal(await host.home(at('own')), at('own'));
    const copy = await host.home(at('own'), ['server', 'lib', 'lib/text']);
    assert.notEqual(copy, at('own'));
    assert.equal(readFileSync(join(copy, 'lib/text'), 'utf8'), 'hello');
    assert.deepEqual(readdirSync(join(copy, 'lib')), ['empty', 'text']);
    assert.equal(readFileSync(join(copy, '../own/lib/empty'), 'utf8'), '');
    await assert.rejects(host.home(at('own'), ['none']), BadInput);
    // The parent directory contains the run folder.
    await assert.rejects(host.home(at('own'), ['..']), /holds the results of runs too/);
  });

  it('reports missing programs and files', async () => {
    const cwd = await host.home(at('own'), []);
    const missing = (file: string, ...files: string[]) =>
      host.missing({ file, args: [], cwd }, files);
    assert.deepEqual(await missing('sh'), []);
    assert.deepEqual(await missing('node'), []);
    assert.deepEqual(await missing('./none', './none', 'x.js'), [
      'far: no such program: ./none',
      'far: no such file: x.js',
    ]);
    assert.deepEqual(await missing('no-such'), ['far: no such program on the PATH: no-such']);
  });

  it('forwards signals into a container', async function () {
    if (process.platform !== 'linux') return skip(this, 'needs Linux');
    const docker = join(import.meta.dirname, '../container/docker');
    const command = {
      file: docker,
      args: ['run', '--rm', '--name', 'one', 'image', 'sleep', '60'],
      env: { DOCKER_STATE: folder },
      container: { engine: ['env', `DOCKER_STATE=${folder}`, docker], name: 'one' },
    };
    await host.makeFolder(at('run/nodes/n2'));
    const running = await host.launch('n2', command, at('run/nodes/n2/log'));
    assert.ok(await eventually(() => existsSync(at('one')), 5000));
    running.signal('SIGSTOP');
    assert.ok(await running.isSeen('stopped', 5000));
    running.signal('SIGKILL');
    await running.ended;
  });

  it('runs a program, downloads its files and cleans up on disconnect', async () => {
    const cwd = await host.home(at('own'), ['server', 'lib']);
    const outputFile = at('run/nodes/n1/data/said');
    await host.makeFolder(at('run/nodes/n1/data'));
    const command = {
      file: './server',
      args: [host.path(outputFile)],
      cwd,
      env: { UNWANTED: undefined },
    };
    const running = await host.launch('n1', command, at('run/nodes/n1/log'));
    assert.ok(
      await eventually(() => readdirSync(host.path(at('run/nodes/n1/data'))).length > 0, 5000),
    );
    assert.deepEqual(await host.sockets([running.pid]), [{ open: [], listening: [] }]);
    await host[Symbol.asyncDispose]();
    assert.equal(readFileSync(outputFile, 'utf8').trim(), 'hello');
    assert.ok(await eventually(() => !isAlive(running.pid), 5000));
    assert.deepEqual(readdirSync(at('tmp')), []);
  });
});
