/** Runs every command of the introductory pages, and compares its output with the page. */

import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { freePorts } from '#src/cluster/ports';
import { skip } from '#test/support/skip';

interface Block {
  readonly language: string;
  readonly text: string;
}

const blocksOf = (page: string) =>
  [...readFileSync(page, 'utf8').matchAll(/^```(\w*)\n([\s\S]*?)^```$/gm)].map(
    ([, language = '', text = '']): Block => ({ language, text }),
  );

/** Numbers vary between runs, and `…` matches anything. */
function patternOf(shown: string): RegExp {
  const parts = shown.trim().split(/(\d+|…)/);
  const pattern = (part: string): string =>
    part === '…' ? '[\\s\\S]*?' : /^\d/.test(part) ? '\\d+' : RegExp.escape(part);
  return new RegExp(parts.map(pattern).join(''));
}

/** Applies a diff from the page to notes.mjs. */
function applyDiff(folder: string, diff: string): void {
  const file = join(folder, 'notes.mjs');
  const lines = diff.split('\n').slice(0, -1);
  const side = (sign: string) =>
    lines
      .flatMap((line) =>
        line.startsWith(sign) || line.startsWith(' ') ? `${line.slice(1)}\n` : [],
      )
      .join('');
  const text = readFileSync(file, 'utf8');
  assert.equal(text.split(side('-')).length, 2, `this is there once:\n${side('-')}`);
  writeFileSync(
    file,
    text.replace(side('-'), () => side('+')),
  );
}

/** Creates a project in which this checkout is installed. */
function installed(): string {
  const folder = mkdtempSync(join(tmpdir(), 'dissent-tutorial-'));
  mkdirSync(join(folder, 'node_modules', '.bin'), { recursive: true });
  symlinkSync(resolve('.'), join(folder, 'node_modules', 'dissent'));
  symlinkSync(resolve('bin/dissent.js'), join(folder, 'node_modules', '.bin', 'dissent'));
  writeFileSync(join(folder, 'package.json'), '{}');
  return folder;
}

function follow(page: string, server?: string): void {
  const blocks = blocksOf(page);
  let stop = () => {};
  after(() => stop());

  it('prints the documented output for every command', async function () {
    this.timeout(600_000);
    if (server !== undefined && spawnSync(server, ['--version']).error)
      return skip(this, `no ${server}`);
    const folder = installed();
    const shell = spawn('bash', { cwd: folder, stdio: ['pipe', 'pipe', 'pipe'] });
    let [printed, errors] = ['', ''];
    shell.stdout.setEncoding('utf8').on('data', (text: string) => {
      printed += text;
    });
    shell.stderr.setEncoding('utf8').on('data', (text: string) => {
      errors += text;
    });
    stop = () => {
      shell.stdin.end();
      rmSync(folder, { recursive: true, force: true });
    };

    const [client = 0, peer = 0] = await freePorts(2);
    for (const [i, { language, text }] of blocks.entries()) {
      if (language === 'diff') applyDiff(folder, text);
      if (language !== 'sh' || /^(npm|apt-get) install/.test(text)) continue;
      [printed, errors] = ['', ''];
      const commands = text.replaceAll('8001', `${client}`).replaceAll('9001', `${peer}`);
      shell.stdin.write(`${commands}\necho "done:" "block ${i}"\n`);
      const next = blocks[i + 1];
      const shown = next?.language === '' ? patternOf(next.text) : /(?:)/;
      while (!printed.includes(`done: block ${i}`) && shell.exitCode === null) await delay(50);
      // A server in the background prints later.
      const waitMs = /&$/m.test(text) ? 60_000 : 0;
      for (let ms = 0; !shown.test(printed) && ms < waitMs; ms += 50) await delay(50);
      assert.match(printed, shown, `${commands}\n${printed}${errors}`);
    }
  });
}

describe('the tutorial', () => follow('docs/tutorial.md'));
describe('testing a real database @nightly', () => follow('docs/first-database.md', 'etcd'));
