import assert from 'node:assert/strict';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { readRepro, serializeRepro } from '#src/batch/hunt/repro/repro';
import { createRunFolder, readTest, writeTest } from '#src/run/folder/folder';
import { runFiles } from '#src/run/folder/run-files';
import { buildSpec } from '#src/run/spec/build-spec';
import { packRun, unpackRun } from '#src/store/pack';

describe('a packed run', () => {
  const folder = mkdtempSync(join(tmpdir(), 'dissent-pack-'));
  const at = (...names: string[]): string => join(folder, ...names);
  after(() => rmSync(folder, { recursive: true }));

  /** A run with a custom workload that spans two files. */
  function recorded(): string {
    mkdirSync(at('mine', 'parts'), { recursive: true });
    writeFileSync(at('mine', 'work.ts'), "import { a } from './parts/a.ts';\nexport default a;\n");
    writeFileSync(at('mine', 'parts', 'a.ts'), 'export const a = 1;\n');
    const request = { system: 'raft', name: 'mine' };
    const spec = { ...buildSpec(request, 1), workloadFile: at('mine', 'work.ts') };
    const startedAt = '2026-01-31T12:00:00.000Z';
    const run = createRunFolder(at('store'), 'mine', new Date(startedAt));
    writeTest(run, { spec, circumstances: { startedAt, originNs: 0 } });
    mkdirSync(join(run, 'nodes', 'n1'), { recursive: true });
    writeFileSync(join(run, 'nodes', 'n1', 'log'), 'hello\n');
    writeFileSync(join(run, runFiles.history), '{}\n');
    return run;
  }

  it("unpacks into another store with all files, including the user's sources", async () => {
    const run = recorded();
    const { file, missing } = await packRun(run, at('bug.tgz'));
    assert.deepEqual(missing, []);
    rmSync(at('mine'), { recursive: true });
    const { folder: other, hasPrograms } = await unpackRun(file, at('elsewhere'));
    assert.ok(hasPrograms);
    assert.equal(basename(other), basename(run));
    assert.equal(readFileSync(join(other, 'nodes', 'n1', 'log'), 'utf8'), 'hello\n');
    const { spec, circumstances } = readTest(other);
    assert.deepEqual(circumstances, readTest(run).circumstances);
    assert.match(readFileSync(spec.workloadFile ?? '', 'utf8'), /parts\/a/);
    assert.ok(existsSync(join(other, 'own', 'parts', 'a.ts')));
  });

  it("packs a repro with the adapter's files and a bug report, and names what it lacks", async () => {
    const files = {
      'kv.yaml': `# see ./notes.sh
command: ./gone --key=tls.key --log {dir}/made.py --config "my conf.toml"
files: [lib]
client: { program: 'python3 client.py {port}' }`,
      'client.py': 'import json\nfrom wire import send\n',
      'wire.py': '',
      'my conf.toml': '',
      'lib/a.txt': '',
      'tls.key': '',
      'unrelated.py': '',
    };
    mkdirSync(at('kv', 'lib'), { recursive: true });
    for (const [name, text] of Object.entries(files)) writeFileSync(at('kv', name), text);
    const schedule = [{ at: 1000, for: 10, fault: 'kill', target: 'leader' }];
    const repro = {
      kind: 'dissent-repro',
      spec: {
        ...buildSpec({ system: 'raft', schedule }, 1),
        system: 'unloaded',
        systemFile: at('kv', 'kv.yaml'),
      },
      failure: { by: 'crash', name: 'panic', explanation: 'n1 panicked: <b>no</b>' },
      again: { runs: 3, failed: 2 },
      operations: 5,
      origin: { seed: 1, faults: 1, operations: 5, tried: 0 },
    };
    writeFileSync(at('kv-1.repro.json'), serializeRepro(repro));
    const { file, included, omitted } = await packRun(at('kv-1.repro.json'), at('repro.tgz'));
    assert.deepEqual(included.map((path) => basename(path)).sort(), [
      'a.txt',
      'client.py',
      'kv.yaml',
      'my conf.toml',
      'wire.py',
    ]);
    assert.deepEqual(omitted, { './gone': 'it does not exist', 'tls.key': 'it may hold a secret' });
    rmSync(at('kv'), { recursive: true });
    const unpacked = await unpackRun(file, at('maintainer'));
    assert.equal(readFileSync(readRepro(unpacked.repro).spec.systemFile, 'utf8'), files['kv.yaml']);
    const report = readFileSync(join(unpacked.folder, 'bug-report.md'), 'utf8');
    assert.match(
      report,
      /^# unloaded: .*&lt;b&gt;.*the leader is killed.*2 of 3 runs.*gone, tls\.key/s,
    );
  });

  it('reports missing source files', async () => {
    const run = recorded();
    rmSync(at('mine'), { recursive: true });
    const { missing } = await packRun(run, at('poor.tgz'));
    assert.deepEqual(missing, [at('mine', 'work.ts')]);
  });

  it('is rejected for invalid input, leaving no partial archive', async () => {
    writeFileSync(at('text.tgz'), 'no archive');
    await assert.rejects(unpackRun(at('text.tgz'), at('empty')), BadInput);
    await assert.rejects(packRun(at('nowhere'), at('x.tgz')), BadInput);
    assert.ok(!existsSync(at('x.tgz')));
  });
});
