/** `dissent test`: one test of one system. */

import { randomInt } from 'node:crypto';
import { existsSync } from 'node:fs';
import type { Command } from 'commander';
import { parseDuration } from '#packages/core/duration';
import { BadInput } from '#packages/core/errors';
import { exampleFile } from '../batch/example-file.ts';
import { systemGiven } from '../batch/system-argument.ts';
import { runUnbypassed } from '../run/run-unbypassed.ts';
import { buildSpec } from '../run/spec/build-spec.ts';
import { optionValue } from '../run/spec/subjects.ts';
import { registerSystemFile, systemNamed } from '../run/spec/system-files.ts';
import { finalChecks as allFinalChecks } from '../system-kind/tolerance.ts';
import { type SystemFlag, systems } from '../systems/index.ts';
import { newCommand } from './command.ts';
import { grouped, optionGroups } from './help-groups.ts';
import { list, machineOption } from './options.ts';
import { applyDeclaredWorld, enterProject, findProjectFile } from './project.ts';
import { runOptions, systemOptionsOption } from './shared-options.ts';
import { inShell, type Outcome, type Shell } from './shell.ts';
import { showPlan, type TestFlags, testRequest, withTestOptions } from './test-options.ts';

interface Flags extends TestFlags {
  readonly machine?: string;
  readonly finalChecks?: readonly string[];
  readonly hosts?: readonly string[];
  readonly systemOptions?: Record<string, unknown>;
  readonly [systemFlag: string]: unknown;
}

async function run(
  shell: Shell,
  given: string | undefined,
  flags: Flags,
  command: Command,
): Promise<Outcome> {
  const system = await systemGiven(given ?? enterProject(command), flags.machine);
  applyDeclaredWorld(command, [system]);
  const { hosts, finalChecks = [] } = flags;
  const request = {
    ...(hosts === undefined ? {} : { nodes: hosts.length }),
    ...(await testRequest(flags)),
    finalChecks,
    system,
    systemOptions: systemOptions(system, flags),
  };
  const spec = buildSpec(request, flags.seed ?? randomInt(2 ** 31));
  if (flags.dryRun) return showPlan(spec, shell);
  const options = { ...runOptions(flags, shell), ...(hosts === undefined ? {} : { hosts }) };
  const { results } = await runUnbypassed(spec, options);
  return { result: results, exitCode: results.exitCode };
}

const nameOf = (flag: string): string => flag.replace(/ .*/, '');

/**
 * The value of a flag, true for a switch, or undefined. commander stores it under its camel-case
 * name.
 */
function givenWith(flags: Flags, flag: string): unknown {
  const camel = (text: string) =>
    text.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
  return flags[camel(nameOf(flag).slice(2))];
}

function systemOptions(system: string, flags: Flags): Record<string, unknown> {
  const options: Record<string, unknown> = { ...flags.systemOptions };
  for (const [flag, kinds] of systemFlags()) {
    const given = givenWith(flags, flag);
    if (given === undefined) continue;
    const own = kinds.get(system);
    if (own === undefined) {
      const owners = [...kinds.keys()].join(', ');
      throw new BadInput(`${flag} is an option of ${owners}, not of ${system}`);
    }
    const { sets, takes } = own;
    Object.assign(
      options,
      sets,
      takes === undefined ? {} : { [takes]: typed(system, takes, given, own.flag) },
    );
  }
  return options;
}

/** Parses the value as a number or boolean if the option's default is one. */
function typed(system: string, option: string, text: unknown, flag: string): unknown {
  const usual: unknown = Object(systems.get(system)?.options.safeParse({}).data)[option];
  if (typeof usual === 'number' && /<(?:ms|seconds)>/.test(flag)) {
    const duration = parseDuration(String(text), flag.includes('<ms>') ? 'ms' : 's');
    if (duration !== undefined) return duration;
  }
  return typeof usual === 'number' || typeof usual === 'boolean' ? optionValue(String(text)) : text;
}

/** By flag: which systems have it. */
function systemFlags(): ReadonlyMap<string, ReadonlyMap<string, SystemFlag>> {
  const found = new Map<string, Map<string, SystemFlag>>();
  for (const [name, kind] of systems) {
    for (const flag of kind.flags) {
      // Systems may call the value of one flag differently.
      const key = found.keys().find((one) => nameOf(one) === nameOf(flag.flag)) ?? flag.flag;
      const owners = found.get(key) ?? new Map<string, SystemFlag>();
      found.set(key, owners.set(name, flag));
    }
  }
  return found;
}

/** Adds those that the command does not have yet. */
function addSystemFlags(command: Command): void {
  for (const [flag, kinds] of systemFlags()) {
    if (command.options.some(({ long }) => long === nameOf(flag))) continue;
    const byWords = Map.groupBy(kinds, ([, { description }]) => description);
    const descriptions = [...byWords].map(
      ([description, owners]) => `${owners.map(([name]) => name).join(', ')}: ${description}`,
    );
    command.option(flag, descriptions.join('; '));
  }
}

/**
 * Hides the flags of other systems from the help. They are still parsed, so that using one gets a
 * clear error.
 */
function showFlagsOf(command: Command, system: string): void {
  for (const [flag, kinds] of systemFlags()) {
    const option = command.options.find(({ long }) => long === nameOf(flag));
    const own = kinds.get(system);
    if (own === undefined) option?.hideHelp();
    else if (option !== undefined) option.description = own.description;
  }
  command.configureHelp(grouped('Options:', optionGroups, `Specific to ${system}`));
}

/**
 * Adapts the flags to the system before the command line is parsed: an adapter file declares its
 * own, and the help shows only those of the system. `given`: the word after `test`.
 */
export async function adaptToSystem(command: Command, given = ''): Promise<void> {
  const isNamed = given !== '' && !given.startsWith('-');
  const file = isNamed ? exampleFile(given) : findProjectFile();
  if (file === undefined) return;
  let system = file;
  try {
    if (existsSync(file)) system = await systemNamed(file, registerSystemFile);
  } catch (error) {
    // Another system may follow the flags. If not, the run reports this error.
    if (isNamed) throw error;
  }
  addSystemFlags(command);
  if (systems.has(system)) showFlagsOf(command, system);
}

export function testCommand(): Command {
  const command = withTestOptions(
    newCommand(
      'test',
      'dissent test --nemesis partition,kill --time 30s',
      'dissent test raft --nemesis partition,kill,pause --nodes 5 --time 30 --seed 7',
      'dissent test ./mine.ts --nemesis partition,kill',
    ).argument(
      '[system]',
      'an adapter file, or a system from `dissent list` (default: the nearest dissent.yaml)',
    ),
  )
    .option('--name <name>', 'name of the run folder (default: <system>-<workload>)')
    .option(
      '--final-checks <names>',
      `after the recovery: ${allFinalChecks.join(', ')}; see docs/liveness.md`,
      list,
    )
    .addOption(systemOptionsOption())
    .option(
      '--hosts <names>',
      'run each node on its own host over ssh; see docs/network.md#remote-hosts',
      list,
    );
  command.option(...machineOption);
  addSystemFlags(command);
  const specific =
    'System-specific (`dissent test <system> --help` shows only those of one system)';
  command.configureHelp(grouped('Options:', optionGroups, specific));
  return command.action(inShell(run));
}
