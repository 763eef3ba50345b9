/**
 * `dissent reproduce`: repeats published measurements of algorithms, and published findings about
 * real systems.
 */

import type { Command } from 'commander';
import {
  type Experiment,
  experiments,
  introduction,
  type Reproduced,
  results,
} from 'dissent-study/papers';
import { BadInput } from '#packages/core/errors';
import { renderReproduced } from '#reports/reproduced/html';
import { criterion, tolerance, total } from '#reports/reproduced/text';
import type { ReproducedExperiment } from '#reports/reproduced/types';
import { catalogue } from '../batch/findings/index.ts';
import { newCommand } from './command.ts';
import { jsonObject, number } from './options.ts';
import { type FindingFlags, reproduceFindings } from './reproduce-findings.ts';
import { diskProfileOption, jsonOption, outOption } from './shared-options.ts';
import { inShell, type Outcome, type Shell } from './shell.ts';
import { writeUserFile } from './write-user-file.ts';

interface Flags extends FindingFlags {
  readonly findings: boolean;
  readonly all: boolean;
  readonly html?: string;
}

function chosen(name: string | undefined, isAll: boolean): readonly Experiment[] {
  if (isAll) return [...experiments.values()];
  const found = experiments.get(name ?? '');
  if (found !== undefined) return [found];
  throw new BadInput(
    `there is no experiment "${name}"; there are: ${[...experiments.keys(), ...catalogue.keys()].join(', ')}`,
  );
}

async function reproduce(experiment: Experiment, shell: Shell): Promise<Reproduced> {
  for (const line of introduction(experiment)) shell.line(line);
  const reproduced = await experiment.run((step) => {
    if (shell.stream.isTTY) shell.stream.write(`\r\u001b[K  ${step} ...`);
  });
  if (shell.stream.isTTY) shell.stream.write('\r\u001b[K');
  for (const line of results(reproduced)) shell.line(line);
  shell.line('');
  return reproduced;
}

function list(shell: Shell): Outcome {
  const [known, findings] = [experiments, catalogue].map((entries) =>
    [...entries.values()].map(({ name, summary }) => ({ name, summary })),
  );
  const lines = (entries: typeof known = []): string[] =>
    entries.map(({ name, summary }) => `  ${name.padEnd(27)} ${summary}`);
  shell.line(['Simulated experiments (--all):', ...lines(known)].join('\n'));
  shell.line(['Findings about real systems (--findings):', ...lines(findings)].join('\n'));
  return { result: { experiments: known, findings } };
}

function refuseMixed(name: string | undefined, flags: Flags, isFinding: boolean): void {
  const foreign = isFinding
    ? { '--all': flags.all || undefined, '--html': flags.html }
    : {
        '--seed': flags.seed,
        '--disk-profile': flags.diskProfile,
        '--attempts': flags.attempts,
        '--system-options': flags.systemOptions,
      };
  const [flag] = Object.entries(foreign).find(([, value]) => value !== undefined) ?? [];
  if (flag !== undefined) {
    throw new BadInput(`${flag} applies only to ${isFinding ? 'experiments' : 'findings'}`);
  }
  if (flags.findings && (name !== undefined || flags.systemOptions !== undefined)) {
    throw new BadInput(
      '--findings runs the whole catalogue, and takes neither a name nor --system-options',
    );
  }
}

async function run(shell: Shell, name: string | undefined, flags: Flags): Promise<Outcome> {
  const { all, html } = flags;
  const finding = catalogue.get(name ?? '');
  if (flags.findings || finding !== undefined) {
    refuseMixed(name, flags, true);
    return reproduceFindings(finding ? [finding] : [...catalogue.values()], flags, shell);
  }
  if ((name === undefined || name === 'list') && !all) return list(shell);
  const selected = chosen(name, all);
  refuseMixed(name, flags, false);
  const done: ReproducedExperiment[] = [];
  for (const experiment of selected) {
    const { name, summary, source, setup } = experiment;
    done.push({ name, summary, source, setup, ...(await reproduce(experiment, shell)) });
  }
  shell.line(`${total(done)}.\n${criterion}`);
  if (html !== undefined) {
    writeUserFile(html, renderReproduced(done));
    shell.line(html);
  }
  return { result: { experiments: done, tolerance } };
}

export const reproduceCommand = (): Command =>
  newCommand(
    'reproduce',
    'dissent reproduce election-wan',
    'dissent reproduce --all',
    'dissent reproduce --findings',
  )
    .argument('[name]', 'an experiment or a finding; if omitted, lists them')
    .option('--all', 'run all simulated experiments, which takes a few minutes', false)
    .option(
      '--findings',
      'run the catalogue of findings about real systems; see docs/findings.md',
      false,
    )
    .option(
      '--attempts <n>',
      'findings: runs of each test and control (default: until the anomaly occurs, at most 3)',
      number,
    )
    .addOption(diskProfileOption())
    .option('--seed <n>', 'findings: the seed of the first attempt (default: random)', number)
    .option(
      '--system-options <json>',
      'one finding: further options of its system, as a JSON object',
      jsonObject,
    )
    .addOption(outOption('findings: results directory'))
    .option('--html <file>', 'write an HTML report with the results and charts')
    .addOption(jsonOption())
    .action(inShell(run));
