/** `dissent init` writes valid adapters, and overwrites nothing. */

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { parse } from 'yaml';
import { describedSystem } from '#src/adapter/described';
import { eventProblems } from '#src/system-kind/events/schema';
import { dissentInProcess } from '#test/support/command';

describe('dissent init', () => {
  const cwd = mkdtempSync(join(tmpdir(), 'dissent-init-'));
  after(() => rmSync(cwd, { recursive: true }));
  const init = (...args: readonly string[]) => dissentInProcess(['init', ...args], { cwd });

  it('writes the example, and refuses to overwrite it', async () => {
    assert.equal((await init()).exitCode, 0);
    const shipped = (name: string) => readFileSync(`examples/systems/${name}`, 'utf8');
    const written = (name: string) => readFileSync(join(cwd, name), 'utf8');
    assert.equal(written('kv-server.js'), shipped('kv-server.js'));
    assert.deepEqual(parse(written('kv.yaml')), parse(shipped('kv.yaml')));
    const { events } = parse(written('kv.yaml').replace(/^# (?=events:| {2})/gm, ''));
    assert.deepEqual(
      [Object.keys(events), eventProblems(events)],
      [['leader', 'vote', 'apply'], []],
    );
    const [, schema] = /^# yaml-language-server: \$schema=(.+)/.exec(written('kv.yaml'));
    assert('listen' in JSON.parse(written(schema)).properties);
    const again = await init();
    assert.deepEqual([again.exitCode, /is there already/.test(again.stderr)], [254, true]);
  });

  it('writes a server that starts in a CommonJS package', async () => {
    const folder = join(cwd, 'common');
    mkdirSync(folder);
    writeFileSync(join(folder, 'package.json'), '{"type": "commonjs"}');
    const { stdout } = await dissentInProcess(['init'], { cwd: folder });
    assert.match(stdout, /^wrote kv-server\.mjs,/);
    assert.match(readFileSync(join(folder, 'kv.yaml'), 'utf8'), /command: node kv-server\.mjs /);
    const { stderr } = await execa(process.execPath, ['--check', join(folder, 'kv-server.mjs')]);
    assert.equal(stderr, '');
  });

  it('obeys the nearest package.json above the adapter, and puts the store beside it', async () => {
    mkdirSync(join(cwd, 'above'));
    writeFileSync(join(cwd, 'above', 'package.json'), '\ufeff{"type": "commonjs"}');
    assert.equal((await init('above/faults/KV.YAML')).exitCode, 0);
    const folder = join(cwd, 'above', 'faults');
    assert.match(readFileSync(join(folder, 'KV.YAML'), 'utf8'), /command: node kv-server\.mjs /);
    await execa(process.execPath, ['--check', join(folder, 'kv-server.mjs')]);
  });

  it('generates an adapter from --command and --protocol', async () => {
    for (const protocol of ['http', 'redis']) {
      const command = './store --port {client.port} {peers}';
      const { exitCode, stderr } = await init(
        '--command',
        command,
        '--protocol',
        protocol,
        '--name',
        protocol,
      );
      assert.equal(exitCode, 0, stderr);
      const file = join(cwd, `${protocol}.yaml`);
      const system = describedSystem(parse(readFileSync(file, 'utf8')), file);
      assert.equal(system.name, protocol);
    }
    const wrong = await init('x.yaml', '--command', 'store {port}');
    assert.deepEqual([wrong.exitCode, /command has {port}/.test(wrong.stderr)], [254, true]);
  });
});
