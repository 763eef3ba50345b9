/** `dissent failover`: the downtime after a leader failure. */

import { randomInt } from 'node:crypto';
import type { Command } from 'commander';
import { pickFields } from '#packages/core/fields';
import { failoverSummary } from '#reports/failover/files';
import { parseExpectation, readBudget } from '../batch/failover/expectation.ts';
import {
  type FailoverInput,
  failover,
  failoverDefaults as usual,
} from '../batch/failover/failover.ts';
import { wayNames } from '../batch/failover/ways.ts';
import { newCommand } from './command.ts';
import { list, milliseconds, number } from './options.ts';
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

interface Flags extends RunFlags, Omit<FailoverInput, 'systems' | 'opTimeoutMs'> {
  readonly budget?: string;
  readonly opTimeout: number;
  readonly outageThreshold?: number;
}

async function run(
  shell: Shell,
  named: readonly string[],
  flags: Flags,
  command: Command,
): Promise<Outcome> {
  const systems = named.length > 0 ? named : [enterProject(command)];
  const { expect = [], budget, seed = randomInt(2 ** 31) } = flags;
  const given = pickFields(flags, [
    'times',
    'ways',
    'nodes',
    'rate',
    'workload',
    'world',
    'diskProfile',
    'regions',
    'nodeCpu',
  ]);
  const { result, folder, exitCode } = await failover(
    {
      ...given,
      systems,
      seed,
      opTimeoutMs: flags.opTimeout,
      outageThresholdMs: flags.outageThreshold,
    },
    {
      ...runOptions(flags, shell),
      ...resumeOptions(flags, ['--seed', `${seed}`]),
      expectations: [
        ...(budget === undefined ? [] : readBudget(budget)),
        ...expect.map((text) => parseExpectation(text, '--expect')),
      ],
      onProgress: ({ done, of }) => shell.line(`${done} of ${of} failovers`),
    },
  );
  shell.line(failoverSummary(result));
  return { result, exitCode, resumable: folder };
}

const collect = (text: string, earlier: readonly string[]): string[] => [...earlier, text];

export const failoverCommand = (): Command =>
  withRunOptions(
    newCommand(
      'failover',
      "dissent failover raft paxos --times 300 --expect 'kill p99 < 2s'",
      'dissent failover etcd --ways kill,pause --times 30',
    ),
  )
    .argument(
      '[systems...]',
      'one or more systems (see `dissent list`), with options as in raft:preVote=false, or adapter files (default: the nearest dissent.yaml)',
    )
    .option(
      '--times <n>',
      'failovers per failure mode; a p90 needs 29, a p99 needs 299',
      number,
      usual.times,
    )
    .option(
      '--ways <names>',
      `leader failure modes: ${wayNames.join(', ')} (default: all that the adapter does not exclude)`,
      list,
    )
    .option(
      '--expect <budget>',
      "an objective (SLO) to check, such as 'kill p99 < 2s'; repeatable",
      collect,
      [],
    )
    .option('--budget <file>', 'a file with one objective per line')
    .option(
      '--world <world>',
      'sim (deterministic simulation) or real (default: sim if all systems are built in)',
    )
    .option('--workload <name>', 'the workload (default: that of the system)')
    .option('--nodes <n>', 'cluster size', number, usual.nodes)
    .option('--rate <ops>', 'requests per second over all clients', number, usual.rate)
    .option('--op-timeout <ms>', 'request timeout', milliseconds, usual.opTimeoutMs)
    .addOption(outageThresholdOption())
    .addOption(regionsOption())
    .addOption(nodeCpuOption())
    .addOption(diskProfileOption())
    .addOption(seedOption('the order and timing of faults'))
    .addOption(resumeOption())
    .action(inShell(run));
