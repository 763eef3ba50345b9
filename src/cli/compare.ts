/** `dissent compare`: the same test on several systems, side by side. */

import { randomInt } from 'node:crypto';
import type { Command } from 'commander';
import { BadInput } from '#packages/core/errors';
import { fewestRounds } from '#packages/core/metrics/significance';
import { compareSummary } from '#reports/compare/console';
import { compare } from '../batch/compare/compare.ts';
import { compareStored, storedRun } from '../batch/compare/stored.ts';
import { systemsGiven } from '../batch/system-argument.ts';
import { buildSpec } from '../run/spec/build-spec.ts';
import { subjectOf } from '../run/spec/subjects.ts';
import { systems } from '../systems/index.ts';
import { newCommand } from './command.ts';
import { machineOption, number } from './options.ts';
import { resumeOption, resumeOptions, runOptions } from './shared-options.ts';
import { inShell, type Outcome, type Shell } from './shell.ts';
import { showPlan, type TestFlags, testRequest, withTestOptions } from './test-options.ts';

interface Flags extends TestFlags {
  readonly rounds: number;
  readonly machine?: string;
}

/** Whether these are stored runs and not systems. Throws BadInput for both together. */
function areStored(names: readonly string[], { out: store }: Flags): boolean {
  const isStored = (name: string): boolean =>
    !systems.has(name.replace(/:.*/, '')) &&
    (name.includes('/') || storedRun(name, store) !== undefined);
  const stored = names.filter(isStored);
  if (stored.length === 0 || stored.length === names.length) return stored.length > 0;
  const others = names.filter((name) => !stored.includes(name));
  throw new BadInput(
    `${stored.join(', ')}: a stored run, but not ${others.join(', ')}; compare takes either systems or stored runs`,
  );
}

async function run(shell: Shell, given: readonly string[], flags: Flags): Promise<Outcome> {
  const names = await systemsGiven(given, flags.machine);
  if (areStored(names, flags)) {
    const { result, exitCode } = await compareStored(names, {
      store: flags.out,
      outageThresholdMs: flags.outageThreshold,
    });
    shell.line(compareSummary(result));
    return { result, exitCode };
  }
  const { rounds, seed = randomInt(2 ** 31) } = flags;
  const test = await testRequest(flags);
  if (flags.dryRun) {
    const alike = names.map((name) => subjectOf(name).system);
    return showPlan(buildSpec({ ...test, alike, ...subjectOf(names[0] ?? '') }, seed), shell);
  }
  const options = { ...runOptions(flags, shell), ...resumeOptions(flags, ['--seed', `${seed}`]) };
  const { result, exitCode, folder } = await compare(
    { ...test, systems: names, rounds, seed },
    options,
  );
  shell.line(compareSummary(result));
  return { result, exitCode, resumable: folder };
}

export const compareCommand = (): Command =>
  withTestOptions(
    newCommand(
      'compare',
      'dissent compare raft paxos --nemesis partition,kill,pause --rounds 5 --time 15 --seed 3',
      'dissent compare raft raft:preVote=false --nemesis partition --rounds 5',
      'dissent compare store/raft-register/2026-01-31T12-00-00.000 latest',
    ).argument(
      '<systems...>',
      'two or more systems (see `dissent list`), with options as in raft:preVote=false, or adapter files; or stored runs: folders, latest, names in the store',
    ),
  )
    .option(
      '--rounds <n>',
      'runs of each system; 3 test downtime and cost, 5 or more test every metric',
      number,
      fewestRounds,
    )
    .option(...machineOption)
    .addOption(resumeOption())
    .action(inShell(run));
