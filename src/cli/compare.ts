/** `dissent compare`: the same test on several systems, side by side. */

import { randomInt } from 'node:crypto';
import { type Command, InvalidArgumentError } from 'commander';
import { BadInput } from '#packages/core/errors';
import { withoutUndefined } from '#packages/core/fields';
import { fewestRounds } from '#packages/core/metrics/significance';
import { planCapacity } from '../batch/compare/capacity/plan.ts';
import { faultTitle } from '../batch/compare/capacity/words.ts';
import { type AnyRequest, compareAny, summaryOf } from '../batch/compare/modes.ts';
import { areStored } from '../batch/compare/stored.ts';
import { parseDimension } from '../batch/compare/vary/dimension.ts';
import { planAcross } from '../batch/compare/vary/vary.ts';
import { systemsGiven } from '../batch/system-argument.ts';
import { buildSpec } from '../run/spec/build-spec.ts';
import { subjectOf } from '../run/spec/subjects.ts';
import { newCommand } from './command.ts';
import { list, machineOption, milliseconds, number } from './options.ts';
import { enterProject, findProjectFile } from './project.ts';
import { isScorecard, runScorecard, type ScorecardFlags } from './scorecard.ts';
import { resumeOption, resumeOptions, runOptions } from './shared-options.ts';
import { inShell, type Outcome, type Shell } from './shell.ts';
import { showPlan, testRequest, withTestOptions } from './test-options.ts';

interface Flags extends ScorecardFlags {
  readonly capacity?: boolean;
  readonly maxP99?: number;
  readonly vary?: string;
}

/** The project's system comes first if the command line names too few. */
async function namesOf(given: readonly string[], flags: Flags, command: Command) {
  const named = await systemsGiven(given, flags.machine);
  const needsSecond =
    named.length === 1 && !flags.capacity && !flags.vary && !areStored(named, flags.out);
  if (named.length > 0 && !(needsSecond && findProjectFile())) return named;
  return [...(await systemsGiven([enterProject(command)], flags.machine)), ...named];
}

async function run(
  shell: Shell,
  given: readonly string[],
  flags: Flags,
  command: Command,
): Promise<Outcome> {
  if (isScorecard(given, flags)) return runScorecard(shell, given, flags, command);
  const names = await namesOf(given, flags, command);
  const { capacity, maxP99: maxP99Ms } = flags;
  const vary = flags.vary === undefined ? undefined : parseDimension(flags.vary);
  if (maxP99Ms !== undefined && !capacity) {
    throw new BadInput('--max-p99 is the objective of a capacity search.\nnext: add --capacity');
  }
  if (areStored(names, flags.out)) {
    if (capacity || vary)
      throw new BadInput(`--${capacity ? 'capacity' : 'vary'} needs systems, not stored runs`);
    const { minSuccesses, outageThreshold: outageThresholdMs } = flags;
    const input = { systems: names, ...withoutUndefined({ minSuccesses, outageThresholdMs }) };
    const { result, exitCode } = await compareAny(input, { store: flags.out });
    shell.line(summaryOf(result));
    return { result, exitCode };
  }
  const { rounds, seed = randomInt(2 ** 31) } = flags;
  const test = await testRequest(flags);
  const request = {
    ...test,
    systems: names,
    rounds,
    seed,
    ...withoutUndefined({ capacity, maxP99Ms, vary }),
  };
  if (flags.dryRun) return dryRun(request, shell);
  const chosen = flags.seed === undefined ? ['--seed', `${seed}`] : [];
  const options = { ...runOptions(flags, shell), ...resumeOptions(flags, chosen) };
  const { rounds: _, ...open } = request;
  const hasRounds = command.getOptionValueSource('rounds') !== 'default';
  const { result, exitCode, folder } = await compareAny(hasRounds ? request : open, options);
  shell.line(summaryOf(result));
  return { result, exitCode, resumable: folder };
}

/** Validates every value of a dimension, and shows the faults of the first. */
function dryRun({ vary, ...whole }: AnyRequest, shell: Shell): Outcome {
  const [request = whole] = vary === undefined ? [] : planAcross({ ...whole, vary });
  if (!whole.capacity) {
    const alike = request.systems.map((name) => subjectOf(name).system);
    const first = subjectOf(request.systems[0] ?? '');
    return showPlan(buildSpec({ ...request, alike, ...first }, request.seed), shell);
  }
  const plan = planCapacity(request);
  shell.line('capacity without faults');
  for (const entry of plan.faults)
    shell.line(`capacity while, and backlog after, ${faultTitle(entry, plan)}`);
  shell.line(`seed ${request.seed}; nothing was run`);
  return { result: plan.faults };
}

function once(text: string, earlier: string | undefined): string {
  if (earlier !== undefined) throw new InvalidArgumentError('only one dimension can vary');
  return text;
}

export const compareCommand = (): Command =>
  withTestOptions(
    newCommand(
      'compare',
      'dissent compare raft paxos --nemesis standard --world sim',
      'dissent compare raft paxos --nemesis partition,kill,pause --rounds 5 --time 15 --seed 3',
      'dissent compare raft raft:preVote=false --nemesis partition --rounds 5',
      'dissent compare raft paxos --capacity --max-p99 50 --nemesis kill',
      'dissent compare raft paxos --vary nodes=3,5,7',
      'dissent compare store/raft-register/2026-01-31T12-00-00.000 latest',
    ).argument(
      '[systems...]',
      'systems (see `dissent list`) as in raft:preVote=false, adapter files, or stored runs or scorecards: folders, latest, names. --nemesis standard, --capacity and --vary need only one. A missing one is the nearest dissent.yaml',
    ),
  )
    .option(
      '--rounds <n>',
      'runs of each system; if omitted, a simulation adds rounds until it is decided, and a scorecard has 5 simulated rounds or 1 real one',
      number,
      fewestRounds,
    )
    .option(
      '--scenario <names>',
      'the scenarios of a scorecard, as names or files; --nemesis standard runs all the standard ones; see docs/scorecard.md',
      (text, earlier?: string[]) => [...(earlier ?? []), ...list(text)],
    )
    .option(
      '--capacity',
      'raise an open-loop load until each system saturates; --time is then the length of a step, and --clients a maximum; see docs/capacity.md',
    )
    .option(
      '--max-p99 <ms>',
      'with --capacity: count only rates with at most this p99 latency',
      milliseconds,
    )
    .option(
      '--vary <name=values>',
      'repeat for each value of nodes, clients, rate, a workload option or a system option, such as nodes=3,5,7',
      once,
    )
    .option(...machineOption)
    .addOption(resumeOption())
    .action(inShell(run));
