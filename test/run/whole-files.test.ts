/** A full disk is a write that stores half of its content and then fails. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { documentText } from '#packages/core/format';
import { keepRepro } from '#src/cli/project-repros';
import { registerSystemFile } from '#src/run/spec/system-files';
import { dissentInProcess } from '#test/support/command';
import { campaign, huntOf } from '../batch/chaos/support.ts';

function fullDisk(isAffected: (path: string) => boolean): Disposable {
  const { writeFileSync } = fs;
  const use = (write) => {
    fs.writeFileSync = write;
    syncBuiltinESMExports();
  };
  use((path, content, options) => {
    if (!isAffected(String(path))) return writeFileSync(path, content, options);
    writeFileSync(path, content.slice(0, content.length / 2), options);
    throw Object.assign(new Error('ENOSPC: no space left'), { code: 'ENOSPC', syscall: 'write' });
  });
  return { [Symbol.dispose]: () => use(writeFileSync) };
}

describe('a full disk', () => {
  let cwd = '';
  beforeEach(() => {
    cwd = fs.mkdtempSync(join(tmpdir(), 'dissent-full-'));
  });
  afterEach(() => fs.rmSync(cwd, { recursive: true }));

  const write = (name: string, text: string) => fs.writeFileSync(join(cwd, name), text);
  const files = (pattern: string) => fs.globSync([`**/${pattern}`, `**/.${pattern}`], { cwd });

  async function withoutRoomFor(name: string, line: string) {
    using _ = fullDisk((path) => path.includes(name));
    const { exitCode, all } = await dissentInProcess(line.split(' '), { cwd });
    assert.match(all, /cannot write .*ENOSPC/);
    return exitCode;
  }

  it('leaves no partial repro in the project', async () => {
    write('a.yaml', 'name: full\nrepros: kept\nstepped: { module: ./a.js, operations: [read] }');
    write('a.js', '');
    write('a.repro.json', '{}');
    const system = await registerSystemFile(join(cwd, 'a.yaml'));
    const printed = [];
    using _ = fullDisk((path) => path.includes('kept'));
    keepRepro(system, join(cwd, 'a.repro.json'), (line) => printed.push(line));
    assert.match(printed.join(), /cannot copy .*ENOSPC/);
    assert.deepEqual(files('*.repro.json'), ['a.repro.json']);
  });

  it('replaces no failure of a merge, and keeps the earlier file whole', async () => {
    const hunt = huntOf({ valid: false });
    write('shard.json', documentText(hunt.result));
    write('all.json', 'earlier');
    assert.equal(await withoutRoomFor('all.json', 'merge shard.json --out all.json'), 1);
    assert.equal(fs.readFileSync(join(cwd, 'all.json'), 'utf8'), 'earlier');
    write('night.json', documentText(campaign({ hunts: [hunt] })));
    assert.equal(await withoutRoomFor('report.html', 'chaos merge night.json --out all'), 1);
    assert.deepEqual(files('*report*'), []);
  });

  it('replaces no failure of a comparison', async () => {
    const isolate = { kind: 'partition', shape: 'isolate' };
    write('s.json', JSON.stringify([{ at: 1500, for: 3000, fault: isolate, target: 'leader' }]));
    const systems = 'raft:reads=local-leader,checkQuorum=false raft';
    const line = `compare ${systems} --world sim --nodes 3 --rounds 1 --time 5 --rate 50 --seed 1 --schedule s.json`;
    assert.equal(await withoutRoomFor('schedules.json', line), 1);
    assert.deepEqual(files('schedules*'), []);
  });
});
