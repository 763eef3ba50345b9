/**
 * Follows a page of the manual as a user would, by the language of each code block:
 *
 * - `sh` is typed into one shell, and must succeed unless the next block is its output.
 * - No language is output that must match. `text` is output that depends on the execution.
 * - `gdb` is a session: the commands after its prompts are the input, and the rest must match.
 * - `diff` is applied, and a block whose first comment names a file is saved as that file, or
 *   appended if it says "continued".
 */

import assert from 'node:assert/strict';
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Duplex } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { dissentInProcess } from '#test/support/command';

interface Block {
  readonly language: string;
  readonly text: string;
}

const blocksOf = (markdown: string) =>
  [...markdown.matchAll(/^```(\w*)\n([\s\S]*?)^```$/gm)].map(
    ([, language = '', text = '']): Block => ({ language, text }),
  );

/** Numbers and their alignment vary between runs, and `…` matches anything. */
function patternOf(shown: string): RegExp {
  const pattern = (part: string): string => {
    if (part.startsWith('…')) return '[\\s\\S]*?';
    if (part.startsWith(' ')) return ' +';
    return /^\d/.test(part) ? '-?\\d+' : RegExp.escape(part);
  };
  return new RegExp(
    shown
      .trim()
      .split(/(\d+|…\n?| +)/)
      .map(pattern)
      .join(''),
  );
}

function applyDiff(folder: string, diff: string): void {
  const [header = '', ...lines] = diff.split('\n').slice(0, -1);
  const file = join(folder, header.replace('--- ', ''));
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

function saveListing(folder: string, text: string): void {
  const [comment = '', name, continued] = /^(?:#|\/\/) (\S+\.\w+)(, continued)?\n/.exec(text) ?? [];
  if (name === undefined) return;
  const file = join(folder, name);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text.slice(comment.length), { flag: continued ? 'a' : 'w' });
}

const prompts = /^\(gdb\) (.*)\n/gm;

/**
 * Hands the costly commands to this process, whose simulator is warm. `adapter` and the replay of
 * one file compare executions across processes, so they start their own.
 */
const shellFunctions = String.raw`
dissent() {
  case "$1 $2" in adapter* | 'replay '[!-]*) command dissent "$@"; return ;; esac
  { printf '%s\0' "$PWD" "$@"; echo; } >&3
  read -r status <&3
  return "$status"
}
npx() { "$@"; }
`;

export class Reader {
  /** The standard output of all commands so far. */
  printed = '';
  /** The standard error of all commands so far. */
  errors = '';
  #directory: string;
  readonly #folder: string;
  readonly #shell: ChildProcessWithoutNullStreams;

  /** Takes ownership of the folder. `env` is added to the environment. */
  constructor(folder: string, env: NodeJS.ProcessEnv = {}, clock: { msPerRun?: number } = {}) {
    this.#folder = folder;
    this.#directory = folder;
    this.#shell = spawn('bash', {
      cwd: folder,
      env: { ...process.env, ...env },
      stdio: Array(4).fill('pipe'),
      detached: true,
    });
    this.#shell.stdin.write(shellFunctions);
    void this.#serve(this.#shell.stdio[3] as Duplex, { env, ...clock });
    this.#shell.stdout.setEncoding('utf8').on('data', (text: string) => {
      this.printed += text;
    });
    this.#shell.stderr.setEncoding('utf8').on('data', (text: string) => {
      this.errors += text;
    });
  }

  /** `adapt` changes what the page tells its reader to change, or what tests cannot share. */
  async follow(page: string, adapt = (markdown: string) => markdown): Promise<void> {
    const blocks = blocksOf(adapt(readFileSync(page, 'utf8')));
    for (const [i, { language, text }] of blocks.entries()) {
      if (language === 'diff') applyDiff(this.#directory, text);
      else if (language !== 'sh') saveListing(this.#directory, text);
      else if (!/^(npm|apt-get) install/.test(text)) await this.#type(text, blocks[i + 1]);
    }
  }

  stop(): void {
    // After a timeout, a command is still running.
    if (this.#shell.pid !== undefined && this.#isRunning) process.kill(-this.#shell.pid);
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 3 });
  }

  async #serve(channel: Duplex, options: Parameters<typeof dissentInProcess>[1]): Promise<void> {
    for await (const line of createInterface({ input: channel })) {
      const [cwd, ...args] = line.split('\0').slice(0, -1);
      const { stdout, stderr, exitCode } = await dissentInProcess(args, { ...options, cwd });
      this.printed += stdout;
      this.errors += stderr;
      channel.write(`${exitCode}\n`);
    }
  }

  get #isRunning(): boolean {
    return this.#shell.exitCode === null && this.#shell.signalCode === null;
  }

  async #type(commands: string, next: Block | undefined): Promise<void> {
    const shown = next?.language === '' || next?.language === 'gdb' ? next.text : '';
    const input = [...shown.matchAll(prompts)].map(([, line]) => `${line}\n`).join('');
    const pattern = patternOf(shown.replace(prompts, '…'));
    const start = this.printed.length;
    const output = () => this.printed.slice(start);
    const end = () => /block ended with (\d+) in (.*)\n/.exec(output());
    const earlierErrors = this.errors.length;
    this.#shell.stdin.write(
      `{\n${commands}} <<'INPUT'\n${input}INPUT\necho "block ended with $? in $PWD"\n`,
    );
    while (end() === null && this.#isRunning) await delay(50);

    const transcript = `${commands}\n${output()}${this.errors.slice(earlierErrors)}`;
    const [, status, directory] = end() ?? assert.fail(transcript);
    this.#directory = directory;
    assert.match(output(), pattern, transcript);
    if (shown === '' && next?.language !== 'text') assert.equal(status, '0', transcript);
  }
}
