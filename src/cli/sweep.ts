/** `dissent sweep`: the fault intensity that a system tolerates. */

import { randomInt } from 'node:crypto';
import type { Command } from 'commander';
import { pickFields } from '#packages/core/fields';
import { statusLine } from '#reports/kit/status-line';
import { sweepSummary } from '#reports/sweep/text';
import { type SweepInput, sweep, sweepDefaults as usual } from '../batch/sweep/sweep.ts';
import { newCommand } from './command.ts';
import { number } from './options.ts';
import { enterProject } from './project.ts';
import {
  diskProfileOption,
  nodeCpuOption,
  outageThresholdOption,
  type RunFlags,
  regionsOption,
  resumeOption,
  resumeOptions,
  runOptions,
  seedOption,
  withRunOptions,
} from './shared-options.ts';
import { inShell, type Outcome, type Shell } from './shell.ts';

type Flags = RunFlags & Omit<SweepInput, 'system'> & { readonly outageThreshold?: number };

async function run(
  shell: Shell,
  named: string | undefined,
  flags: Flags,
  command: Command,
): Promise<Outcome> {
  const system = named ?? enterProject(command);
  const { runs, seed = randomInt(2 ** 31) } = flags;
  const given = pickFields(flags, [
    'fault',
    'from',
    'to',
    'target',
    'runs',
    'nodes',
    'rate',
    'world',
    'diskProfile',
    'regions',
    'nodeCpu',
  ]);
  const status = statusLine(shell.stream);
  let done = 0;
  const { result, folder, exitCode } = await sweep(
    { ...given, system, seed, outageThresholdMs: flags.outageThreshold },
    {
      ...runOptions(flags, shell),
      ...resumeOptions(flags, ['--seed', `${seed}`]),
      onPoint: () => status.phase(`${++done} of ${runs} runs`),
    },
  ).finally(() => status.end());
  shell.line(sweepSummary(result));
  return { result, exitCode, resumable: folder };
}

export const sweepCommand = (): Command =>
  withRunOptions(
    newCommand(
      'sweep',
      'dissent sweep raft --fault slow-link --from 1ms --to 500ms',
      'dissent sweep etcd --fault loss --from 1% --to 60% --target leader',
    ),
  )
    .argument(
      '[system]',
      'a system (see `dissent list`), with options as in raft:preVote=false, or an adapter file (default: the nearest dissent.yaml)',
    )
    .requiredOption('--fault <kind>', 'a fault with an intensity, such as slow-link or loss')
    .requiredOption('--from <amount>', 'the lowest intensity, such as 1ms or 1%')
    .requiredOption('--to <amount>', 'the highest intensity')
    .option('--target <who>', 'the target, as in schedules', usual.target)
    .option('--runs <n>', 'more runs narrow the interval', number, usual.runs)
    .option(
      '--world <world>',
      'sim (deterministic simulation) or real (default: sim for built-in algorithms)',
    )
    .option('--nodes <n>', 'cluster size', number, usual.nodes)
    .option('--rate <ops>', 'requests per second over all clients', number, usual.rate)
    .addOption(outageThresholdOption())
    .addOption(regionsOption())
    .addOption(nodeCpuOption())
    .addOption(diskProfileOption())
    .addOption(seedOption('the first run'))
    .addOption(resumeOption())
    .action(inShell(run));
