/** `dissent doctor`: which systems, drivers and faults work on this machine. */

import type { Command } from 'commander';
import { exitCodes, messageOf } from '#packages/core/errors';
import { systemsGiven } from '../batch/system-argument.ts';
import { known } from '../run/spec/known.ts';
import { registerSystemFile } from '../run/spec/system-files.ts';
import { type Diagnosis, diagnose } from '../run/validate/diagnosis.ts';
import { systems } from '../systems/index.ts';
import { newCommand } from './command.ts';
import { findProjectFile } from './project.ts';
import { jsonOption } from './shared-options.ts';
import { inShell, type Outcome, type Shell } from './shell.ts';

/** Entries with the same diagnosis share a line. */
function linesOf(diagnoses: readonly Diagnosis[]): readonly string[] {
  const alike = Map.groupBy(diagnoses, ({ details, fixes }) => JSON.stringify([details, fixes]));
  return [...alike.values()].flatMap((same) => {
    const { works, details, fixes } = same[0] as Diagnosis;
    const names = same.map(({ name }) => name).join(', ');
    return [
      `  ${works ? '✓' : '✗'} ${names}${details.length === 0 ? '' : `: ${details.join('; ')}`}`,
      ...fixes.map((fix) => `      next: ${fix}`),
    ];
  });
}

async function run(shell: Shell, given: readonly string[]): Promise<Outcome> {
  const project = given.length === 0 && findProjectFile();
  if (project)
    await registerSystemFile(project).catch((error: unknown) =>
      shell.line(`✗ ${messageOf(error)}`),
    );
  const named = (await systemsGiven(given)).map((name) => known(systems, 'system', name));
  const report = await diagnose(given.length > 0 ? named : [...systems.values()]);
  for (const [title, diagnoses] of Object.entries(report)) {
    shell.line([title, ...linesOf(diagnoses)].join('\n'));
  }
  const isBroken = given.length > 0 && report.systems.some(({ works }) => !works);
  return { result: report, exitCode: isBroken ? exitCodes.harnessFailure : exitCodes.valid };
}

export const doctorCommand = (): Command =>
  newCommand('doctor', 'dissent doctor', 'dissent doctor etcd ./mine.yaml')
    .argument(
      '[systems...]',
      'names or adapter files; exits with 255 if one cannot run (default: all, and the nearest dissent.yaml)',
    )
    .addOption(jsonOption())
    .action(inShell(run));
