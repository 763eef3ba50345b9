/** The commands and the program in the README work, at a smaller size. */

import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { dissentInProcess } from '#test/support/command';
import { skip } from '#test/support/skip';
import { temporaryStore } from '../../../safety/support.ts';

const page = readFileSync('README.md', 'utf8');
const commands = [...page.matchAll(/^npx dissent (.*?)(?: +#.*)?$/gm)].map(([, line = '']) => line);
const block = (language: string) =>
  [...page.matchAll(/^```(\w*)\n(.*?)^```/gms)].find((match) => match[1] === language)?.[2] ?? '';

/** Later flags override the page's. `test/safety` runs these faults on real processes. */
const smaller = {
  test: ' --world sim --nodes 3 --rate 20',
  hunt: ' --runs 2 --workers 1 --nodes 3 --rate 20 --time 3',
};

describe('the README', () => {
  const folder = temporaryStore();
  after(() => folder.remove());
  const run = (line: string) => dissentInProcess(line.split(' '), { cwd: folder.path });
  const [failing = '', ...passing] = commands;

  it('shows the output of its failing run', async () => {
    const { exitCode, all } = await run(failing);
    assert.equal(exitCode, 1, String(all));
    const shown = block('').split(/…|\n/).filter(Boolean);
    assert.ok(shown.length >= 4);
    for (const part of shown) assert.ok(String(all).includes(part), `${part}\n${String(all)}`);
  });

  for (const line of passing) {
    it(`dissent ${line}`, async function () {
      if (line.includes('postgres') && (await run('doctor postgres')).exitCode !== 0) {
        skip(this, 'needs PostgreSQL');
      }
      const { exitCode, all } = await run(line + (smaller[line.split(' ')[0]] ?? ''));
      assert.equal(exitCode, 0, String(all));
    });
  }

  it('has a program that runs', async () => {
    mkdirSync(join(folder.path, 'node_modules'));
    symlinkSync(resolve('.'), join(folder.path, 'node_modules', 'dissent'));
    writeFileSync(
      join(folder.path, 'example.ts'),
      block('ts').replace('time:', "world: 'sim', rate: 20, time:"),
    );
    const { stdout } = await execa(
      process.execPath,
      ['--require', resolve('test/support/bundle/user-program.cjs'), 'example.ts'],
      { cwd: folder.path },
    );
    assert.equal(stdout, 'true');
  });

  // Simulated, because the real comparison takes two minutes.
  it('npm start compares both algorithms under partitions, crashes and clock skew', async () => {
    const { start } = JSON.parse(readFileSync('package.json', 'utf8')).scripts;
    const line = start.replace('node bin/dissent.js ', '');
    const { exitCode, stdout } = await run(
      `${line} --world sim --rounds 2 --nodes 3 --rate 20 --json`,
    );
    assert.equal(exitCode, 0, String(stdout));
    const { systems, table } = JSON.parse(String(stdout));
    assert.deepEqual(systems, ['raft', 'paxos']);
    for (const kind of ['partition', 'kill', 'clock']) {
      assert.ok(
        table.some(({ fault }) => fault === kind),
        kind,
      );
    }
  });
});
