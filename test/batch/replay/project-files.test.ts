/** A committed repro tests the clone that contains it. */

import assert from 'node:assert/strict';
import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { loadRepro, otherCloneWarning, testedFile } from '#src/batch/hunt/repro/load-repro';
import { readRepro, serializeRepro } from '#src/batch/hunt/repro/repro';
import { findRepros } from '#src/batch/replay/find-repros';
import { buildSpec } from '#src/run/spec/build-spec';

const home = process.cwd();
const adapter = (name: string) => `name: ${name}
command: ./server {client}
client:
  read: { GET: '/{key}' }
  write: { PUT: '/{key}', body: '{value}' }
`;

describe('the files of a repro', () => {
  let top = '';
  const at = (path: string) => join(top, path);
  function put(path: string, content: string | Buffer = ''): string {
    mkdirSync(dirname(at(path)), { recursive: true });
    writeFileSync(at(path), content);
    return at(path);
  }
  beforeEach(() => {
    top = realpathSync(mkdtempSync(join(tmpdir(), 'dissent-clones-')));
    for (const clone of ['a', 'b']) {
      for (const file of ['.git', 'kv.yaml', 'crate/kv.yaml', 'target/node'])
        put(`${clone}/${file}`, adapter('kv'));
    }
  });
  afterEach(() => {
    process.chdir(home);
    rmSync(top, { recursive: true });
  });

  /** Saves a repro of a hunt in `cwd`. */
  function hunted(cwd: string, file: string, to = 'b/repros', more = {}): string {
    process.chdir(at(cwd));
    const subject = file.endsWith('.yaml')
      ? { system: 'kv', systemFile: file, systemOptions: {} }
      : {
          system: 'maelstrom',
          workload: 'echo',
          workloadOptions: {},
          systemOptions: { bin: file },
        };
    const text = serializeRepro({
      kind: 'dissent-repro',
      spec: { ...buildSpec({ system: 'raft', world: 'sim' }, 1), ...subject, ...more },
      failure: { by: 'checker', name: 'linearizable', explanation: '' },
      traceHash: '0',
      operations: 0,
      origin: { seed: 1, faults: 0, operations: 0, tried: 0 },
    });
    return put(`${to}/x.repro.json`, text);
  }
  const tested = (repro: string) => relative(top, testedFile(readRepro(repro).spec) ?? '');

  for (const [cwd, file, expected] of [
    ['a', 'kv.yaml', 'b/kv.yaml'],
    ['a/crate', 'kv.yaml', 'b/crate/kv.yaml'],
    ['a/crate', '../kv.yaml', 'b/kv.yaml'],
    ['.', 'a/crate/kv.yaml', 'b/crate/kv.yaml'],
    ['a', './target/node', 'b/target/node'],
  ] as const) {
    it(`are found from any directory after a hunt of ${file} in ${cwd}`, () => {
      const repro = hunted(cwd, file);
      for (const from of ['.', 'a', 'a/crate', 'b', 'b/crate', 'b/repros']) {
        process.chdir(at(from));
        assert.equal(tested(repro), expected, from);
      }
    });
  }

  it('are found in a copy without a repository, also if their path was absolute', () => {
    for (const clone of ['a', 'b']) rmSync(at(`${clone}/.git`));
    assert.equal(tested(hunted('a', 'kv.yaml', 'b/tests/repros')), 'b/kv.yaml');
    assert.equal(tested(hunted('a', at('a/target/node'))), 'b/target/node');
  });

  it('are those of the hunt while the repro is among its results', () => {
    const repro = hunted('b', '../a/kv.yaml', 'b/store/hunt');
    symlinkSync('kv', at('b/store/hunt/latest'));
    assert.equal(tested(repro), 'a/kv.yaml');
  });

  it('come from another clone only on request', async () => {
    const repro = hunted('a', 'kv.yaml');
    rmSync(at('b/kv.yaml'));
    await assert.rejects(loadRepro(repro, {}), /of another repository.*--adapter/s);
    assert.equal((await loadRepro(repro, { adapter: 'kv.yaml' })).spec.systemFile, 'kv.yaml');
  });

  it('come from another project of the repository only on request, or after a move', async () => {
    const other = put('b/other/kv.yaml', adapter('kv'));
    const repro = hunted('a/crate', 'kv.yaml', 'b/other/repros');
    await assert.rejects(loadRepro(repro, {}), /recorded with crate\/kv.yaml.*--adapter/s);
    const { spec } = await loadRepro(repro, { adapter: other });
    assert.equal(relative(top, spec.systemFile), 'b/other/kv.yaml');
    await loadRepro(hunted('a/crate', 'kv.yaml', 'b/crate/repros'), {});
    rmSync(at('b/crate'), { recursive: true });
    assert.equal(relative(top, (await loadRepro(repro, {})).spec.systemFile), 'b/other/kv.yaml');
  });

  it('follow a project that was renamed within its parent folder', async () => {
    for (const file of ['a/crates/old/kv.yaml', 'b/crates/new/kv.yaml']) put(file, adapter('kv'));
    const { spec } = await loadRepro(hunted('a/crates/old', 'kv.yaml', 'b/crates/new/repros'), {});
    assert.equal(relative(top, spec.systemFile), 'b/crates/new/kv.yaml');
  });

  it('do not include the workload of another project', async () => {
    for (const folder of ['a/crate', 'b/crate', 'b/other']) put(`${folder}/load.ts`);
    const repro = hunted('a', 'kv.yaml', 'b/other/repros', { workloadFile: 'crate/load.ts' });
    for (const overrides of [{}, { adapter: at('b/kv.yaml') }]) {
      await assert.rejects(
        loadRepro(repro, overrides),
        /recorded with crate\/load.ts.*other\/load.ts/,
      );
    }
  });

  it('do not include the program of another project if their own is not built', () => {
    for (const project of ['a/crate', 'b/other']) put(`${project}/target/node`);
    const repro = hunted('a/crate', './target/node', 'b/crate/repros');
    assert.equal(tested(repro), 'b/crate/target/node');
    rmSync(at('b/target/node'));
    process.chdir(at('b/other'));
    assert.equal(tested(repro), 'b/crate/target/node');
  });

  it('define another system only on request', async () => {
    const [repro, other] = [hunted('a', 'kv.yaml'), put('b/kv.yaml', adapter('queue'))];
    await assert.rejects(loadRepro(repro, {}), /tests "kv", but .* defines "queue"/);
    assert.equal((await loadRepro(repro, { adapter: other })).spec.system, 'queue');
  });

  it('cause a warning if the adapter starts the build of another clone', () => {
    const { spec } = readRepro(hunted('a', 'kv.yaml'));
    const warningFor = (file: string) =>
      otherCloneWarning(spec, { files: { [at(file)]: '' }, cpu: { model: '', features: '' } });
    assert.match(warningFor('a/target/node') ?? '', /a\/target\/node of another clone/);
    assert.equal(warningFor('b/target/node'), undefined);
  });

  it('may be renamed, nested and saved by an editor', () => {
    const text = `\ufeff${readFileSync(hunted('a', 'kv.yaml'), 'utf8').replaceAll('\n', '\r\n')}`;
    put('b/repros/old/bom.json', text);
    put('b/repros/notes.json', '{}');
    symlinkSync('..', at('b/repros/old/loop'));
    assert.deepEqual(findRepros(at('b/repros')).map(tested), Array(2).fill('b/kv.yaml'));
    put('b/wide/utf16.json', Buffer.from(text, 'utf16le'));
    assert.throws(() => findRepros(at('b/wide')).map(tested), /utf16.json: line 1 is not UTF-8/);
  });
});
