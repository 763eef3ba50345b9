/** The options that `hunt` and `chaos` share. */

import type { Command } from 'commander';
import { pickFields, withoutUndefined } from '#packages/core/fields';
import { exampleFile } from '../batch/example-file.ts';
import { huntDefaults } from '../batch/hunt/hunt.ts';
import {
  consistencyModelOption,
  jsonObject,
  machineOption,
  milliseconds,
  number,
} from './options.ts';
import { type ChosenShard, chooseShard } from './scheduler-shard.ts';
import {
  diskProfileOption,
  minSuccessesOption,
  nodeCpuOption,
  regionsOption,
  resumeOption,
  systemOptionsOption,
} from './shared-options.ts';
import type { Shell } from './shell.ts';
import { type TestFlags, withOwnParts } from './test-options.ts';

export interface SearchFlags
  extends Pick<
    TestFlags,
    | 'workload'
    | 'workloadOptions'
    | 'consistencyModel'
    | 'fault'
    | 'check'
    | 'minSuccesses'
    | 'recoveryTimeout'
    | 'diskProfile'
    | 'nodeCpu'
    | 'regions'
  > {
  readonly machine?: string;
  readonly systemOptions?: Record<string, unknown>;
  readonly bin?: string;
  readonly durable?: boolean;
  readonly events?: string;
  readonly serverVersion?: string;
  readonly seed: number;
  readonly shard?: string;
  readonly workers?: number;
  readonly corpus?: string;
  readonly known?: string[];
  readonly resume?: string;
}

export const withSearchOptions = (command: Command): Command =>
  withOwnParts(command)
    .option('--workload-options <json>', 'fixed workload options as a JSON object', jsonObject)
    .option(...consistencyModelOption)
    .option(...machineOption)
    .addOption(systemOptionsOption())
    .addOption(regionsOption())
    .addOption(nodeCpuOption())
    .addOption(diskProfileOption())
    .addOption(minSuccessesOption())
    .option('--bin <file>', 'maelstrom: the program that every node runs')
    .option(
      '--durable',
      'maelstrom: give each node a data directory, and allow kills and power losses',
    )
    .option(
      '--events <file>',
      'maelstrom: a YAML file with the patterns of protocol events, or a preset',
    )
    .option('--server-version <version>', 'a Go server: build this version, such as 3.5.0')
    .option(
      '--recovery-timeout <ms>',
      'time allowed for recovery after the last fault',
      milliseconds,
    )
    .option('--seed <n>', 'the first seed', number, huntDefaults.seed)
    .option(
      '--shard <i/n>',
      'run every nth seed, starting with the ith; auto reads the shard from the scheduler or CI system, see docs/github-action.md (default: 1/1)',
    )
    .option(
      '--corpus <dir>',
      'keep crash points here, continue from those of earlier hunts, and run the tests that are stored here',
    )
    .option(
      '--known <file>',
      "signatures that are counted, but neither shrunk nor fatal; `published` stands for Dissent's findings; may be repeated",
      (file: string, earlier: string[] | undefined) => [...(earlier ?? []), file],
    )
    .option(
      '--workers <k>',
      'simulated tests at once (default: one per core), or the clusters of a real hunt (default: one per four cores)',
      number,
    )
    .addOption(resumeOption());

/** Only what was given, so that the defaults stay in the library. */
export function searchOptions(flags: SearchFlags) {
  const { systemOptions, bin } = flags;
  const named = withoutUndefined({
    bin: bin && exampleFile(bin),
    ...pickFields(flags, ['durable', 'events', 'serverVersion']),
  });
  return withoutUndefined({
    ...pickFields(flags, [
      'workload',
      'workloadOptions',
      'check',
      'minSuccesses',
      'diskProfile',
      'regions',
      'nodeCpu',
    ]),
    ...pickFields(flags, ['seed', 'workers', 'corpus', 'known']),
    systemOptions: Object.keys(named).length === 0 ? systemOptions : { ...systemOptions, ...named },
    consistencyModels: flags.consistencyModel,
    faultFiles: flags.fault,
    recoveryTimeoutMs: flags.recoveryTimeout,
  });
}

/** A resumed batch keeps its shard, whichever scheduler runs it now. */
export function shardOf({ shard, resume }: SearchFlags, shell: Shell): ChosenShard {
  const chosen = chooseShard(shard, resume === undefined ? process.env : {});
  if (chosen.line !== undefined) shell.line(chosen.line);
  return chosen;
}
