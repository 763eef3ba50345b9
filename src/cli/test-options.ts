/** The flags that describe a test, which `test` and `compare` share. */

import type { Command } from 'commander';
import { expandKinds, faults } from '#nemesis/index';
import { drawSchedule } from '#nemesis/schedule/drawing';
import type { Schedule } from '#nemesis/schedule/schedule';
import { loadSchedule } from '#nemesis/schedule/validate';
import { BadInput } from '#packages/core/errors';
import { pickFields, withoutUndefined } from '#packages/core/fields';
import { exampleFile } from '../batch/example-file.ts';
import type { TestRequest } from '../run/spec/build-spec.ts';
import { loadFaultFiles } from '../run/spec/fault-files.ts';
import type { TestSpec } from '../run/spec/spec.ts';
import { isWorkloadFile, loadWorkloadFile } from '../run/spec/workload-files.ts';
import { worldKindOf } from '../run/spec/worlds.ts';
import {
  consistencyModelOption,
  jsonObject,
  list,
  milliseconds,
  number,
  seconds,
} from './options.ts';
import {
  diskProfileOption,
  minSuccessesOption,
  nodeCpuOption,
  outageThresholdOption,
  type RunFlags,
  regionsOption,
  seedOption,
  withRunOptions,
} from './shared-options.ts';
import type { Outcome, Shell } from './shell.ts';

/** The flags that a test request has under the same name. */
const passedOn = [
  'workloadOptions',
  'nemesis',
  'intensity',
  'interval',
  'check',
  'minSuccesses',
  'require',
  'nodes',
  'clients',
  'rate',
  'closedLoop',
  'oddValues',
  'diskProfile',
  'regions',
  'nodeCpu',
  'time',
  'world',
  'name',
  'trace',
] as const;

export interface TestFlags extends RunFlags, Pick<TestRequest, (typeof passedOn)[number]> {
  readonly workload?: string;
  readonly consistencyModel?: string[];
  readonly fault?: string[];
  readonly dryRun: boolean;
  readonly schedule?: string;
  readonly opTimeout?: number;
  readonly recoveryTimeout?: number;
  readonly checkTimeout?: number;
  readonly outageThreshold?: number;
  readonly seed?: number;
  readonly simOptions?: Record<string, unknown>;
}

export const withOwnParts = (command: Command): Command =>
  command
    .option(
      '--fault <file...>',
      'a custom fault, as a file or name=command; see docs/write-a-fault.md',
    )
    .option(
      '--check <command>',
      'an additional checker: a program that reads the history on stdin; see docs/write-a-checker.md',
    );

const withWorkload = (command: Command): Command =>
  command
    .option(
      '--workload <name>',
      'a workload name or a custom workload file; see docs/workloads.md (default: register; some systems declare another)',
    )
    .option(
      '--workload-options <json>',
      'workload options as a JSON object; see docs/options.md',
      jsonObject,
    )
    .option(...consistencyModelOption)
    .option('--odd-values', 'use long and non-ASCII keys and values, and empty values');

export const withTestOptions = (command: Command): Command =>
  withRunOptions(withWorkload(withOwnParts(command)))
    .option(
      '--nemesis <kinds>',
      'fault kinds to inject, such as partition,kill,pause, or all; for compare also standard (default: none)',
      list,
    )
    .option('--intensity <how>', 'calm, normal, or hell (overlapping faults) (default: normal)')
    .option('--interval <seconds>', 'time between faults (default: set by the intensity)', seconds)
    .option(
      '--require <cells>',
      'faults that must take effect, such as kill:leader,pause (default: every requested kind)',
      list,
    )
    .option('--dry-run', 'print the fault schedule and exit', false)
    .option('--schedule <file>', 'run this fault schedule instead of generating one')
    .option(
      '--nodes <n>',
      'cluster size (default: 5; 4 for pbft, or what the adapter declares)',
      number,
    )
    .option('--clients <n>', 'concurrent clients (default: 10)', number)
    .option('--rate <ops>', 'operations per second over all clients (default: 200)', number)
    .option(
      '--closed-loop',
      'no rate limit: each client sends its next request as soon as the last one completes',
    )
    .option('--time <seconds>', 'duration of the workload and faults (default: 20)', seconds)
    .option(
      '--op-timeout <ms>',
      'request timeout; the operation is then indeterminate (default: 1000)',
      milliseconds,
    )
    .addOption(regionsOption())
    .addOption(nodeCpuOption())
    .addOption(diskProfileOption())
    .option(
      '--recovery-timeout <ms>',
      'time allowed for recovery after the last fault (default: 15000)',
      milliseconds,
    )
    .option(
      '--check-timeout <ms>',
      'time limit of each checker (default: 60000; that per half hour of a longer test)',
      milliseconds,
    )
    .addOption(minSuccessesOption())
    .addOption(outageThresholdOption())
    .addOption(seedOption('the workload, schedule and timeouts'))
    .option(
      '--world <world>',
      'real (processes) or sim (deterministic simulation); overrides the `world` of an adapter (default: real)',
    )
    .option(
      '--sim-options <json>',
      'simulated network and disk settings as a JSON object; see docs/options.md',
      jsonObject,
    )
    .option('--no-trace', 'do not record protocol traces');

/** A name, or a file, which is loaded. */
async function workloadOf(given: string | undefined) {
  if (given === undefined || !isWorkloadFile(given)) return { workload: given };
  return { workload: await loadWorkloadFile(given), workloadFile: given };
}

/** Throws BadInput for an invalid file, and for flags that apply only to generated schedules. */
function scheduleOf(flags: TestFlags): Schedule | undefined {
  const { schedule: file, nemesis = [] } = flags;
  if (file === undefined) return undefined;
  const schedule = loadSchedule(exampleFile(file), faults);
  for (const name of ['intensity', 'interval'] as const) {
    if (flags[name] === undefined) continue;
    throw new BadInput(
      `--${name} ${flags[name]} applies to generated schedules, but ${file} is run unchanged.\n` +
        'next: omit one of them',
    );
  }
  const there = new Set(schedule.map(({ fault }) => fault.kind));
  const missing = expandKinds(nemesis, worldKindOf(flags).name).filter(
    (kind) => kind !== 'none' && !there.has(kind),
  );
  if (missing.length === 0) return schedule;
  throw new BadInput(
    `--nemesis requests ${missing.join(', ')}, which ${file} does not contain, and the file is run unchanged.\n` +
      'next: omit --nemesis, or add entries to the file',
  );
}

/**
 * Loads the custom faults and workload. The request has only what was given, so that the defaults
 * stay in one place.
 */
export async function testRequest(flags: TestFlags): Promise<Omit<TestRequest, 'system'>> {
  await loadFaultFiles(flags.fault ?? []);
  return withoutUndefined({
    ...pickFields(flags, passedOn),
    ...(await workloadOf(flags.workload)),
    consistencyModels: flags.consistencyModel,
    faultFiles: flags.fault,
    opTimeoutMs: flags.opTimeout,
    recoveryTimeoutMs: flags.recoveryTimeout,
    checkTimeoutMs: flags.checkTimeout,
    outageThresholdMs: flags.outageThreshold,
    sim: flags.simOptions,
    schedule: scheduleOf(flags),
  });
}

/** `--dry-run`: draws the schedule; `--json` prints it as in schedule.json. */
export function showPlan({ schedule, time, seed }: TestSpec, shell: Shell): Outcome {
  shell.line(drawSchedule(schedule, time * 1000).join('\n'));
  shell.line(`seed ${seed}; nothing was run`);
  return { result: schedule };
}
