/** Reads the cases of `expected.tsv` and compares Dissent's verdicts with them. */

import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkFile } from 'dissent';
import { parseFieldMap } from 'dissent/history';
import { porcupineInProcess } from '#packages/porcupine-ts/test/support/command';
import { dissentInProcess } from '#test/support/command';

export interface Case {
  readonly file: string;
  readonly model: string;
  readonly options: string;
  /** The acceptable exit codes; several if the model's definition is ambiguous. */
  readonly exit: readonly string[];
  readonly why: string;
  /** A word that the output must contain; may be empty. */
  readonly names: string;
}

/** Shell commands for the cases that test how a history is passed (`via=`). */
const commandsByVia: Readonly<Record<string, string>> = {
  substitution: '"$NODE" bin/dissent.js check <(cat "$FILE") "$@"',
  unpacked: '"$NODE" bin/dissent.js check <(gunzip -c "$FILE") "$@"',
  pipe: 'cat "$FILE" | "$NODE" bin/dissent.js check /dev/stdin "$@"',
  redirect: '"$NODE" bin/dissent.js check /dev/stdin "$@" < "$FILE"',
  dash: 'cat "$FILE" | "$NODE" bin/dissent.js check - "$@"',
};

const timeLimitMs = 10_000;
const exitCodes = { true: '0', false: '1', unknown: '2' } as const;

/** The rows of a folder's `expected.tsv`. */
export const readCases = (folder: string): readonly Case[] =>
  readFileSync(join(folder, 'expected.tsv'), 'utf8')
    .trimEnd()
    .split('\n')
    .slice(1)
    .map((row) => {
      const [file = '', model = '', options = '', exit = '', why = '', names = ''] =
        row.split('\t');
      return { file, model, options, exit: exit.split('|'), why, names };
    });

/** The case as it would be typed: file, model and options. */
export const titleOf = ({ file, model, options }: Case): string =>
  `${file} --model ${model} ${options}`.trimEnd();

const wordsOf = ({ options }: Case): string[] => options.split(' ').filter((text) => text !== '');

interface CaseResult {
  readonly exit: string;
  readonly output: string;
}

/** Runs a case. Returns a description of the mismatch, or undefined if it passes. */
export async function mistakeIn(folder: string, one: Case): Promise<string | undefined> {
  const file = join(folder, one.file);
  const check = one.options.startsWith('via=') ? checkByCommand : checkInProcess;
  const { exit, output } = await check(file, one);
  const isNamed = one.names === '' || hasWord(output, one.names);
  if (one.exit.includes(exit) && isNamed) return undefined;
  const missing = isNamed ? '' : `, and nothing names ${one.names}`;
  const more = exit >= '2' || !isNamed ? `: ${output.trim().slice(0, 400)}` : '';
  return `  right: ${one.exit.join(' or ')} (${one.why})\n  is:    ${exit}${missing}${more}`;
}

/** Matches whole words, so `val` does not match `value`. */
const hasWord = (text: string, word: string): boolean =>
  new RegExp(`(?<![\\w-])${RegExp.escape(word)}(?![\\w-])`).test(text);

async function checkByCommand(file: string, one: Case): Promise<CaseResult> {
  const [way = '', ...words] = wordsOf(one);
  const via = way.slice('via='.length);
  const args = ['--model', one.model, ...words];
  if (via !== 'dissent' && via !== 'porcupine-ts') return checkInShell(file, via, args);
  const { exitCode, stdout, stderr } =
    via === 'dissent'
      ? await dissentInProcess(['check', '-', ...args], { input: readFileSync(file, 'utf8') })
      : await porcupineInProcess(['check', file, ...args]);
  return { exit: String(exitCode), output: stderr + stdout };
}

async function checkInShell(file: string, via: string, args: string[]): Promise<CaseResult> {
  const command = commandsByVia[via];
  if (command === undefined) throw new Error(`${file}: unknown via=${via}`);
  const child = spawn('bash', ['-c', command, 'bash', ...args], {
    env: { ...process.env, NODE: process.execPath, FILE: file },
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: 60_000,
  });
  let output = '';
  for (const stream of [child.stderr, child.stdout]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      output += text;
    });
  }
  const exit = await new Promise<string>((done, failed) => {
    child.on('error', failed).on('close', (code, signal) => done(String(code ?? signal)));
  });
  return { exit, output };
}

async function checkInProcess(file: string, one: Case): Promise<CaseResult> {
  const options = optionsOf(wordsOf(one));
  try {
    const result = await checkFile({ file, model: one.model, timeLimitMs, ...options });
    return { exit: exitCodes[`${result.valid}`], output: JSON.stringify(result) };
  } catch (error) {
    const isRefused = error instanceof Error && error.name === 'BadInput';
    return { exit: isRefused ? '254' : '255', output: String(error) };
  }
}

/** `--consistency-model a,b --linearizable-keys` as the options of `checkFile`: the same names in camel case. */
function optionsOf(words: readonly string[]): Record<string, unknown> {
  const options: Record<string, unknown> = {};
  const flags = words
    .join(' ')
    .split(/(?:^| )--/)
    .slice(1);
  for (const flag of flags) {
    const [dashed = '', value] = flag.split(' ');
    const name = dashed.replace(/-(\w)/g, (_, letter: string) => letter.toUpperCase());
    if (name === 'consistencyModel') options['consistencyModels'] = value?.split(',');
    else if (name === 'map') options[name] = parseFieldMap(value ?? '');
    else if (name === 'init') options[name] = jsonOrText(value ?? '');
    else options[name] = value ?? true;
  }
  return options;
}

function jsonOrText(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
