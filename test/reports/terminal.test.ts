/** Control characters in histories, file names and errors never reach the terminal. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { porcupineInProcess } from '#packages/porcupine-ts/test/support/command';
import { plainJson, plainLines } from '#reports/kit/text';
import { dissentInProcess } from '#test/support/command';

const commands = [dissentInProcess, porcupineInProcess];

/** Clears the screen, hides text, sets the window title and reverses the text direction. */
const hostile = '\u001b[2J\u009b8m\u001b]0;x\u0007\r\u202e';
const controlCharacter = /(?!\n)[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u;

const lineOf = (type: string, f: string, value: unknown): string =>
  JSON.stringify({ process: 0, type, f, value });

const histories: Readonly<Record<string, readonly string[]>> = {
  'register, a violation': [lineOf('invoke', 'read', null), lineOf('ok', 'read', hostile)],
  'register, refused': [lineOf('invoke', hostile, hostile), lineOf('ok', hostile, hostile)],
  'register, not JSON': [`{"process": ${hostile}`],
};

describe('terminal output', function () {
  this.timeout(120_000);
  let folder = '';
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'dissent-terminal-'));
  });
  after(() => {
    rmSync(folder, { recursive: true });
  });

  for (const [name, lines] of Object.entries(histories)) {
    it(`has no control characters: ${name}`, async () => {
      const file = join(folder, `\u001b[31m${name}.jsonl`);
      writeFileSync(file, lines.join('\n'));
      for (const command of commands) {
        for (const more of [[], ['--json']]) {
          const args = ['check', file, '--model', 'register', ...more];
          const { stdout, stderr, exitCode } = await command(args);
          assert.ok(exitCode === 1 || exitCode === 254, `${exitCode} ${stderr}`);
          assert.doesNotMatch(`${stdout}${stderr}`, controlCharacter);
        }
      }
    });
  }

  it('escapes JSON without changing its value', () => {
    const value = { [hostile]: [hostile, 'two\nlines', '\u{e0001}'] };
    assert.deepEqual(JSON.parse(plainJson(value)), value);
    assert.doesNotMatch(plainJson(value), controlCharacter);
  });

  it('preserves newlines', () => {
    assert.equal(plainLines('a\u001b\nb'), 'a\\u001b\nb');
  });
});
