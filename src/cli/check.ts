/** `dissent check`: checks a history file against a model. */

import { type Command, Option } from 'commander';
import { flagOf } from '#checkers/kind';
import { consistencyOption } from '#checkers/transactions/checker';
import { pickFields } from '#packages/core/fields';
import { type FieldMap, formats, parseFieldMap } from '#packages/core/history/index';
import { invocation } from '#packages/core/invocation';
import { shellWord } from '#packages/core/shell-word';
import { plain } from '#reports/kit/text';
import {
  type CheckFileOptions,
  type CheckFileResult,
  checkFile,
  defaultTimeLimitMs,
} from '../check/check-file.ts';
import { checkModels, type ModelOptions, modelOptions } from '../check/models.ts';
import { folderKind } from '../store/places.ts';
import { newCommand } from './command.ts';
import { jsonOrText, milliseconds } from './options.ts';
import { jsonOption, minSuccessesOption } from './shared-options.ts';
import { exitCodeOfValid, inShell, type Outcome, type Shell } from './shell.ts';

const passedOn = [
  'minSuccesses',
  'model',
  'format',
  'map',
  'files',
  'independent',
  'visualize',
] as const;

interface Flags extends Pick<CheckFileOptions, (typeof passedOn)[number]> {
  readonly timeLimit: number;
  /** The options of the model, by the names of their flags. */
  readonly [option: string]: unknown;
}

/** The options of the model, by their own names. */
const modelOptionsOf = (flags: Flags): ModelOptions =>
  Object.fromEntries(
    modelOptions.map(({ name, flag }) => [name, flags[new Option(flag).attributeName()]]),
  );

async function run(
  shell: Shell,
  files: readonly [string, ...string[]],
  flags: Flags,
): Promise<Outcome> {
  const [file] = files;
  const result = await checkFile({
    ...modelOptionsOf(flags),
    ...pickFields(flags, passedOn),
    file: files.length === 1 ? file : files,
    timeLimitMs: flags.timeLimit,
  });
  for (const warning of result.warnings ?? [])
    invocation().stderr.write(`warning: ${plain(warning)}\n`);
  for (const run of result.runs ?? [result]) printResult(shell, run, run.historyFile ?? file);
  if (result.runs !== undefined) {
    const count = result.runs.filter(({ valid }) => valid === result.valid).length;
    shell.line(
      `\n${verdictInWords(result.valid)}: ${count} of ${result.runs.length} separate runs`,
    );
  }
  if (result.historyFile !== undefined && folderKind(file) === 'comparison') {
    shell.line(
      `That is one run of the comparison. For all: npx dissent analyze ${shellWord(file)}`,
    );
  }
  if (result.page !== undefined) shell.line(`report: ${result.page}`);
  return { result, exitCode: exitCodeOfValid(result.valid) };
}

function printResult(shell: Shell, result: CheckFileResult, name: string): void {
  shell.line(
    `${name}: ${verdictInWords(result.valid)} (${result.operations} operations, ${result.model})`,
  );
  for (const anomaly of result.anomalies) shell.line(`\n${anomaly.name}: ${anomaly.explanation}`);
  const isLost = result.anomalies.some(({ name }) => name === 'lost-write');
  if (typeof result['advice'] === 'string' && !isLost) shell.line(result['advice']);
  if (result.lateEffects !== undefined) shell.line(result.lateEffects.inWords);
  for (const sentence of modelsInWords(result)) shell.line(sentence);
  if (result.valid === 'unknown' && result.reason !== undefined) shell.line(result.reason);
}

/** For transactions: the consistency models that are ruled out, and those that remain possible. */
function modelsInWords({ not, possible }: CheckFileResult): string[] {
  if (!Array.isArray(not) || !Array.isArray(possible)) return [];
  if (not.length === 0) return [];
  const left =
    possible.length === 0
      ? 'none is known to hold'
      : `${possible.join(', ')} and all weaker models`;
  return [`\nruled out: ${not.join(', ')} and all stronger models`, `still possible: ${left}`];
}

function verdictInWords(valid: true | false | 'unknown'): string {
  if (valid === 'unknown') return 'inconclusive';
  return valid ? 'valid' : 'VIOLATION';
}

/**
 * The flags whose help or syntax differs from the default: their model's line of help, and JSON or
 * text.
 */
const values: Readonly<Record<string, readonly [about: string, read: (text: string) => unknown]>> =
  {
    init: ['the initial value, in the terms of the model (default: nil)', jsonOrText],
    consistencyModels: [
      consistencyOption.about,
      (text) => text.split(',').map((name) => name.trim()),
    ],
  };

/** The flags of all models. The help lists them by model, and a model refuses the others. */
function withModelOptions(command: Command): Command {
  for (const { name, flag, about, isFlag } of modelOptions) {
    const [help, read] = values[name] ?? [about, name.endsWith('Ms') ? milliseconds : jsonOrText];
    const argument = name === 'consistencyModels' ? 'models' : name.endsWith('Ms') ? 'ms' : 'value';
    if (isFlag) command.option(flag, about);
    else command.option(`${flag} <${argument}>`, help, read);
  }
  return command;
}

/** One paragraph per model: its guarantee and its options. */
function modelsHelp(): string {
  const width = Math.max(...[...checkModels.keys()].map((name) => name.length)) + 2;
  const lines = [...checkModels.values()].flatMap(({ name, summary, options }) => [
    `  ${name.padEnd(width)}${summary}`,
    ...Object.entries(options).map(
      ([option, { about, isFlag }]) =>
        `  ${' '.repeat(width + 2)}${flagOf(option)}${isFlag === true ? '' : `: ${about}`}`,
    ),
  ]);
  return `\nModels and their options:\n${lines.join('\n')}`;
}

export const checkCommand = (): Command =>
  withModelOptions(
    newCommand('check', 'dissent check history.edn --model cas-register --init 0')
      .argument(
        '<history...>',
        "a history file (plain, gzip or zstd), - for stdin, or a run folder; the files of one run's clients are merged by time, and separate runs are checked separately",
      )
      .requiredOption(
        '--model <model>',
        'register, cas-register, multi-register, kv, list-append, rw-register, ...',
      ),
  )
    .option(
      '--format <format>',
      `${Object.keys(formats).join(', ')} (default: detected from the name and content)`,
    )
    .option(
      '--map <entries>',
      "what a recorder's fields and codes mean, as FIELD=MEANING or FIELD:CODE=MEANING: observed=result,status:2=info (repeatable)",
      (text: string, before?: FieldMap) => ({ ...before, ...parseFieldMap(text) }),
    )
    .option(
      '--files <how>',
      'several files are `merged` as one run, or `separate` runs (default: detected, and refused if in doubt)',
    )
    .option('--independent', 'values are [key value] pairs, and each key is checked independently')
    .option(
      '--no-independent',
      'treat pairs as plain values (default: detected from the operations)',
    )
    .option(
      '--time-limit <ms>',
      'time limit of the check, excluding parsing; beyond it the verdict is inconclusive',
      milliseconds,
      defaultTimeLimitMs,
    )
    .option(
      '--visualize <file>',
      'write an HTML visualization of operations, linearizations, states and faults',
    )
    .addOption(minSuccessesOption())
    .addOption(jsonOption())
    .addHelpText('after', modelsHelp)
    .action(inShell(run));
