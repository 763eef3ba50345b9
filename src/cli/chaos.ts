/**
 * `dissent chaos`: a campaign of hunts and real runs under every group of faults, with one report.
 * `merge` combines its shards.
 */

import { mkdirSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Command } from 'commander';
import { BadInput } from '#packages/core/errors';
import { withoutUndefined } from '#packages/core/fields';
import { printError } from '#packages/core/invocation';
import { shellWord } from '#packages/core/shell-word';
import { huntStatus } from '#reports/hunt/status';
import { type ChaosInput, campaignOf, chaosDefaults } from '../batch/chaos/api.ts';
import { groupNames } from '../batch/chaos/fault-groups.ts';
import { concludeCampaign } from '../batch/chaos/summary/write.ts';
import { mergeCampaigns, readCampaign, rebased } from '../batch/formats/merge-campaigns.ts';
import { requireIntegers } from '../batch/require-integers.ts';
import { systemsGiven } from '../batch/system-argument.ts';
import { foldersOf } from '../store/entries.ts';
import { newCommand } from './command.ts';
import { type SearchFlags, searchOptions, shardOf, withSearchOptions } from './hunt-options.ts';
import { list, minutes, number, seconds } from './options.ts';
import { applyDeclaredWorld, enterProject, findProjectFile } from './project.ts';
import {
  outageThresholdOption,
  type RunFlags,
  resumeOptions,
  runOptions,
  withRunOptions,
} from './shared-options.ts';
import { inShell, type Outcome, type Shell } from './shell.ts';

/** The library refuses other values of `world` and `keep`. */
interface Flags
  extends SearchFlags,
    RunFlags,
    Required<Pick<ChaosInput, 'world' | 'keep' | 'minutes'>> {
  readonly groups?: string[];
  readonly rate?: number;
  readonly shrinkBudget?: number;
  readonly outageThreshold?: number;
}

/** A resumed campaign has the file in its command line, and `--machine` needs built-in systems. */
function projectSystems({ resume, machine }: Flags, command: Command): readonly string[] {
  if ((resume ?? machine) !== undefined || findProjectFile() === undefined) return [];
  const file = enterProject(command);
  printError(`note: testing ${file}; for the built-in algorithms, run \`chaos raft paxos\``);
  return [file];
}

async function run(
  shell: Shell,
  named: readonly string[],
  flags: Flags,
  command: Command,
): Promise<Outcome> {
  const found = named.length === 0 ? projectSystems(flags, command) : [];
  const given = [...named, ...found];
  applyDeclaredWorld(command, await systemsGiven(given, flags.machine));
  const { world, keep, minutes, groups, machine, shrinkBudget: shrinkBudgetSeconds } = flags;
  requireIntegers(0, { seed: flags.seed });
  requireIntegers(1, { workers: flags.workers });
  if (flags.corpus !== undefined && world === 'real') {
    throw new BadInput('--corpus is for the simulated hunts of a campaign.\nnext: add --world sim');
  }
  const { shard, words: chosen } = shardOf(flags, shell);
  const input = {
    systems: given.length === 0 ? ['raft', 'paxos'] : given,
    ...searchOptions(flags),
    ...withoutUndefined({ outageThresholdMs: flags.outageThreshold, rate: flags.rate }),
    ...withoutUndefined({ world, keep, minutes, groups, machine, shrinkBudgetSeconds, shard }),
  };
  const { words: _, ...options } = runOptions(flags, shell);
  const print = (line: string): void => shell.line(line);
  let status = huntStatus(shell.stream);
  const { folder, campaign } = await campaignOf(input, {
    ...options,
    ...resumeOptions(flags, [...chosen, ...found]),
    // Without a terminal, one line for each finished run is enough.
    ...(shell.stream.isTTY && { words: shell.stream }),
    onLine: (line) => {
      status.clear();
      print(line);
    },
    onHunt: (progress) => status.progress(progress),
    onHuntEnd: () => {
      status.end();
      status = huntStatus(shell.stream);
    },
  }).finally(() => status.end());
  return { ...concludeCampaign(folder, campaign, print), keepsExitCode: true, resumable: folder };
}

interface MergeFlags {
  readonly groups?: readonly string[];
  readonly out: string;
}

function expectedGroups({ groups = [] }: MergeFlags): readonly string[] {
  const all = groupNames();
  const unknown = groups.find((name) => name !== 'all' && !all.includes(name));
  if (unknown === undefined) return groups.includes('all') ? all : groups;
  throw new BadInput(`unknown group of faults "${unknown}"; allowed: all, ${all.join(', ')}`);
}

function merge(shell: Shell, given: readonly string[], _: unknown, own: Command): Outcome {
  if (own.parent?.getOptionValueSource('out') !== 'cli') {
    throw new BadInput('chaos merge needs --out <dir>: where the merged report goes');
  }
  const flags = own.optsWithGlobals<MergeFlags>();
  const groups = expectedGroups(flags);
  const paths = foldersOf(given, 'campaign');
  const to = resolve(flags.out);
  const parts = paths.map((path) => {
    const { folder, campaign } = readCampaign(path);
    return rebased(campaign, resolve(folder), to);
  });
  try {
    mkdirSync(to, { recursive: true });
  } catch (error) {
    throw new BadInput(`cannot make ${flags.out}: ${(error as Error).message}`, { cause: error });
  }
  const expected = flags.groups === undefined ? '' : ` --groups ${flags.groups.join(',')}`;
  const command = `npx dissent chaos merge ${given.map(shellWord).join(' ')} --out ${shellWord(flags.out)}${expected}`;
  return concludeCampaign(to, mergeCampaigns(parts, command, groups), (line) => shell.line(line));
}

/**
 * `--out`, `--groups` and `--json` are options of `chaos` itself, which parses them in any
 * position.
 */
const mergeCommand = (): Command =>
  newCommand('merge', 'dissent chaos merge merged/shard-*/* --out merged')
    .description(
      'Merge the shards of a campaign into one report. With --groups, the result is inconclusive unless every shard of those groups is present.',
    )
    .argument('<folders...>', 'campaign folders, or one folder that all shards wrote to')
    .usage('<folders...> --out <dir> [--groups <names>|all] [--json]')
    .action(inShell(merge));

export function chaosCommand(): Command {
  const command = newCommand(
    'chaos',
    'dissent chaos raft paxos --minutes 15',
    'dissent chaos ./mine.ts --minutes 15',
    'dissent chaos merge shards/* --out merged',
  )
    .argument(
      '[systems...]',
      'system names or adapter files (default: the nearest dissent.yaml, or else raft paxos)',
    )
    .option('--minutes <m>', 'total time budget', minutes, chaosDefaults.minutes)
    .option(
      '--world <world>',
      'real, sim, or both, which simulates only built-in algorithms',
      chaosDefaults.world,
    )
    .option(
      '--groups <names>',
      'run only these fault groups, such as cuts,links,processes; see docs/nightly.md',
      list,
    )
    .option(
      '--workload <name>',
      'a workload name or file; if omitted, simulated hunts vary it, and real runs use the default; see docs/nightly.md (default: register)',
    );
  return withRunOptions(withSearchOptions(command))
    .option(
      '--rate <ops>',
      'operations per second in every test (default: 200 in the real runs of a fault group, otherwise chosen per seed)',
      number,
    )
    .option('--keep <which>', 'run folders to keep: all, or failures', chaosDefaults.keep)
    .option(
      '--shrink-budget <seconds>',
      'time to shrink each failure; of real ones the first three, at the end (default: 20 simulated; real 120 with --minutes 20 or more, otherwise 0)',
      seconds,
    )
    .addOption(outageThresholdOption())
    .addCommand(mergeCommand())
    .action(inShell(run));
}
