/** `dissent scenario`: plays a scripted consensus scenario and explains each decision. */

import { existsSync } from 'node:fs';
import type { Command } from 'commander';
import { narrate } from 'dissent-study/scenario/narrate';
import { parseScenario } from 'dissent-study/scenario/parse';
import { playScenario } from 'dissent-study/scenario/play';
import { BadInput } from '#packages/core/errors';
import { readUserText } from '#packages/core/user-files/text';
import { renderScenario } from '#reports/scenario/html';
import { exampleFile } from '../batch/example-file.ts';
import { newCommand } from './command.ts';
import { jsonOption } from './shared-options.ts';
import { exitCodeOfValid, inShell, type Outcome, type Shell } from './shell.ts';
import { writeUserFile } from './write-user-file.ts';

interface Flags {
  readonly html?: string;
}

async function run(shell: Shell, file: string, flags: Flags): Promise<Outcome> {
  const played = playScenario(parseScenario(file, read(file)));
  for (const line of narrate(played)) shell.line(line);
  const checks = played.frames.flatMap((frame) => frame.checks);
  const held = checks.filter(({ ok }) => ok).length;
  shell.line(`\n${held} of ${checks.length} expectations hold.`);
  if (flags.html !== undefined) {
    writeUserFile(flags.html, renderScenario(played));
    shell.line(flags.html);
  }
  const result = { ...played, ...(flags.html === undefined ? {} : { html: flags.html }) };
  return { result, exitCode: exitCodeOfValid(played.passed) };
}

/** A scenario that ships with Dissent may be called by its name alone. */
function read(file: string): string {
  const named = /^[\w-]+$/.test(file) && !existsSync(file);
  const path = named ? `examples/scenarios/${file}.yaml` : file;
  try {
    return readUserText(exampleFile(path), 'the scenario');
  } catch (error) {
    if (existsSync(path)) throw error;
    throw new BadInput(
      `cannot read the scenario ${file}: there is no such file.\nnext: name a file, or one of those in examples/scenarios, such as apple-and-mango`,
      { cause: error },
    );
  }
}

export const scenarioCommand = (): Command =>
  newCommand(
    'scenario',
    'dissent scenario examples/scenarios/apple-and-mango.yaml --html apple.html',
  )
    .argument('<file>', 'a scenario, such as those in examples/scenarios')
    .option('--html <file>', 'write an HTML page with a step-by-step diagram')
    .addOption(jsonOption())
    .action(inShell(run));
