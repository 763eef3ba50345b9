/** Old copies of the SDK: the note about them, and their update by `init`. */

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { copyOf } from '#src/adapter/sdk/files';
import { withStamp } from '#src/adapter/sdk/stamp';
import { dissentInProcess } from '#test/support/command';

const adapter = 'name: mine\nstepped: { command: ./node }\n';
const old = (name: string): string => withStamp(name, 'an earlier source\n');

describe('old glue', () => {
  let cwd: string;
  beforeEach(() => {
    cwd = realpathSync(mkdtempSync(join(tmpdir(), 'dissent-glue-')));
  });
  afterEach(() => rmSync(cwd, { recursive: true }));

  const read = (file: string): string => readFileSync(join(cwd, file), 'utf8');
  function write(file: string, text: string): void {
    mkdirSync(dirname(join(cwd, file)), { recursive: true });
    writeFileSync(join(cwd, file), text);
  }
  async function dissent(line: string, expected = 0) {
    const { all, exitCode } = await dissentInProcess(line.split(' '), { cwd });
    assert.equal(exitCode, expected, all);
    return all;
  }
  /** The commands that the notes of a test name. */
  const advice = async (system = 'dissent.yaml') =>
    (await dissent(`test ${system} --dry-run`)).match(/(?<=glue is old .*: npx dissent ).*/g) ?? [];

  for (const [glue, file] of [
    ['go-async', 'dissent_async.go'],
    ['python', 'dissent.py'],
    ['rust-threads', 'src/dissent_calls.rs'],
  ]) {
    it(`is noted once and updated, for ${glue}`, async () => {
      assert.match(await dissent(`init --stepped ${glue}`), /dissent adapter --save-mapping/);
      const path = `dissent-node/${file}`;
      const before = [read(path), read('dissent.yaml')];
      assert.match(await dissent('init', 254), /up to date/);
      write(path, old(file));
      assert.deepEqual(await advice(), ['init']);
      await dissent(`init --stepped ${glue}`);
      assert.deepEqual([read(path), read('dissent.yaml')], before);
      assert.deepEqual(await advice(), []);
    });
  }

  it('is recognized with CRLF and a BOM, from init or the examples', async () => {
    write('dissent.yaml', adapter);
    for (const name of ['dissent.mts', 'dissent-async.mts', 'dissent-runtime.mts']) {
      write(`dissent-node/${name}`, `\ufeff${old(name).replaceAll('\n', '\r\n')}`);
      write(name.replace('.mts', '.ts'), old(name));
    }
    assert.equal((await dissent('init')).match(/^updated/gm).length, 6);
    assert.match(read('dissent-node/dissent.mts'), /^export \* from 'dissent\/node';\r$/m);
    assert.match(read('dissent-async.ts'), /^export \* from 'dissent\/async-node';$/m);
  });

  it('stays whole if a file is edited, until the edits are carried over', async () => {
    write('dissent.yaml', adapter);
    write('dissent.go', `// mine\n${old('dissent.go')}`);
    write('dissent_async.go', old('dissent.go'));
    assert.match(
      await dissent('init', 254),
      /edited.*mv dissent.go.new dissent.go\n +npx dissent init/s,
    );
    assert.deepEqual(
      [read('dissent.go'), read('dissent_async.go')],
      [`// mine\n${old('dissent.go')}`, old('dissent.go')],
    );
    const merged = `// mine\n${read('dissent.go.new')}`;
    write('dissent.go.new', merged);
    await dissent('init', 254);
    write('dissent.go', read('dissent.go.new'));
    await dissent('init');
    assert.deepEqual(
      [read('dissent.go'), read('dissent_async.go')],
      [merged, copyOf('dissent_async.go')],
    );
    assert.deepEqual(await advice(), []);
  });

  it("is told from a user's file of the same name", async () => {
    write('dissent.yaml', adapter);
    write('dissent.mts', 'io.writeAsync(record);');
    assert.deepEqual(await advice(), []);
  });

  it('is not confused with newer glue', async () => {
    const newer = old('dissent.py').replace(/Dissent \S+/, 'Dissent 100.0.0');
    write('dissent.yaml', adapter);
    write('dissent.py', newer);
    assert.deepEqual(await advice(), []);
    assert.match(await dissent('init', 254), /from a newer Dissent/);
    assert.equal(read('dissent.py'), newer);
  });

  it('is found where the build points or below the adapter, but not in another project', async () => {
    const files = ['shared/dissent.go', 'b/cmd/node/dissent.go', 'b/other/dissent.go'];
    for (const file of files) write(file, old(basename(file)));
    write('a/raft.yaml', `${adapter}build: cp ../shared/dissent.go . && go build`);
    for (const folder of ['b', 'b/other']) write(`${folder}/dissent.yaml`, adapter);
    for (const file of ['a/raft.yaml', 'b/dissent.yaml']) await dissent((await advice(file))[0]);
    assert.deepEqual(files.map(read), [
      copyOf('dissent.go'),
      copyOf('dissent.go'),
      old('dissent.go'),
    ]);
  });
});
