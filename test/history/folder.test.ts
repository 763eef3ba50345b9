import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { readHistory, readToCheck } from '#packages/core/history/index';

describe('a folder given as a history', () => {
  let folder = '';
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'dissent-folder-'));
  });
  afterEach(() => {
    rmSync(folder, { recursive: true });
  });

  const line = (value: number) => `{:process 0, :type :invoke, :f :write, :value ${value}}\n`;
  const file = (path: string, content: string) => {
    const whole = join(folder, path);
    mkdirSync(dirname(whole), { recursive: true });
    writeFileSync(whole, content);
    return whole;
  };
  const valueIn = async (path: string) => {
    const { history, warnings } = await readHistory(join(folder, path));
    return [history[0]?.value, warnings[0]?.message.replaceAll(folder, '')];
  };

  it('resolves to the newest run by name, preferring the history with timestamps', async () => {
    file('register/20260203T100000.000Z/history.edn', line(1));
    file('register/20260203T100000.000Z/history.txt', '0\t:invoke\t:write\t2\n');
    file('set/20260204T100000.000Z/history.edn', line(3));
    file('set/20260204T100000.000Z/jepsen.log', 'nothing');
    file('old/20250204T100000.000Z/history.txt', '0\t:invoke\t:write\t4\n');
    symlinkSync('register/20260203T100000.000Z', join(folder, 'latest'));
    assert.deepEqual(await valueIn(''), [
      3,
      ' is a folder: read /set/20260204T100000.000Z/history.edn, the newest of 3 runs',
    ]);
    assert.deepEqual(await valueIn('latest'), [1, '/latest is a folder: read /latest/history.edn']);
  });

  it('finds the runs of a comparison in a store', async () => {
    file(
      'compare-a-b/2026-02-04T10-00-00.000/runs/round-1-a/2026-02-04T10-00-01.000/history.edn',
      line(5),
    );
    assert.equal((await valueIn(''))[0], 5);
  });

  it('falls back to modification time if names have no timestamp', async () => {
    const old = file('a/history.edn', line(1));
    file('b/history.edn', line(2));
    utimesSync(old, 1e9, 1e9);
    assert.equal((await valueIn(''))[0], 2);
  });

  it("merges etcd's per-client files", async () => {
    const operation = (ClientId: number, Call: number) =>
      JSON.stringify({ ClientId, Input: { Op: 'write', Value: Call }, Call, Return: Call + 1 });
    file('client-1/operations.json', `${operation(1, 5)}\n`);
    file('client-2/operations.json', `${operation(2, 3)}\n`);
    file('client-3/watch.json', '{}');
    const { history } = await readHistory(folder);
    assert.deepEqual(
      history.map(({ process, value }) => [process, value]),
      [
        [2, 3],
        [2, 3],
        [1, 5],
        [1, 5],
      ],
    );
  });

  it('is rejected if it contains no history', async () => {
    file('notes/readme.txt', '');
    await assert.rejects(readHistory(folder), (error: unknown) => {
      assert.ok(error instanceof BadInput);
      assert.match(
        error.message,
        /a directory without a history in it.*history\.edn.*Sweeps.* keep no histories/,
      );
      return true;
    });
  });

  it('warns how pair values were interpreted, unless the independent option is set', async () => {
    const write = '{:process 0, :type :invoke, :f :write, :value [:x 1]}\n';
    const read = '{:process 1, :type :invoke, :f :read, :value [:x nil]}\n';
    const tuples = file('tuples.edn', write + read);
    const pairs = file('pairs.edn', write);
    const keyAndWarning = async (path: string, independent?: boolean) => {
      const found = await readToCheck(path, independent === undefined ? {} : { independent });
      const message = found.warnings[0]?.message ?? '';
      return { key: found.history[0]?.key, message: message.replace(/^.*: its/, 'its') };
    };
    const { key, message } = await keyAndWarning(tuples);
    assert.equal(key, 'x');
    assert.match(message, /are \[key value\] tuples.*--no-independent/);
    assert.match((await keyAndWarning(pairs)).message, /are pairs.*--independent/);
    assert.deepEqual(await keyAndWarning(tuples, false), { key: undefined, message: '' });
    assert.deepEqual(await keyAndWarning(pairs, true), { key: 'x', message: '' });
  });
});
