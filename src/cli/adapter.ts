/** `dissent adapter`: validates an adapter file. */

import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Command } from 'commander';
import { logsInFolder } from '#checkers/log-pattern';
import { codeOf } from '#packages/core/error-code';
import { BadInput, exitCodes, HarnessFailure, Undecided } from '#packages/core/errors';
import { withoutUndefined } from '#packages/core/fields';
import { namespacesAdvice } from '../adapter/user-system.ts';
import { exampleFile, withPages } from '../batch/example-file.ts';
import { worldOf } from '../batch/world.ts';
import type { NetworkKind } from '../cluster/network/network.ts';
import { createRunFolder } from '../run/folder/folder.ts';
import { servesOf, startAlone, workloadsFor } from '../run/spec/abilities.ts';
import type { TestRequest } from '../run/spec/build-spec.ts';
import { isExcluded } from '../run/spec/possible-faults.ts';
import { systemNamed } from '../run/spec/system-files.ts';
import { worldKindOf } from '../run/spec/worlds.ts';
import { type AdapterCheck, checkAdapter } from '../run/validate/adapter-check.ts';
import { type FailedTest, isNode } from '../run/validate/bug-check.ts';
import { checkRealEvents } from '../run/validate/event-check.ts';
import { exceptionChecks } from '../run/validate/log-check.ts';
import { checkOperations } from '../run/validate/operation-check.ts';
import { saveMapping } from '../run/validate/save-mapping.ts';
import { checkSimulation, type MeasureTimeout } from '../run/validate/simulation-check.ts';
import { checkWorkload } from '../run/validate/workload-check.ts';
import { adapterOf, type RunningSystem, type SystemKind, systems } from '../systems/index.ts';
import { nextStep } from './adapter-advice.ts';
import { reportBug } from './adapter-bug.ts';
import { newCommand } from './command.ts';
import { jsonObject, number } from './options.ts';
import { applyDeclaredWorld, enterProject } from './project.ts';
import {
  jsonOption,
  networkOption,
  skipBuildOption,
  systemOptionsOption,
} from './shared-options.ts';
import { exitCodeOfValid, inShell, type Outcome, type Shell } from './shell.ts';

interface Flags {
  readonly nodes: number | undefined;
  readonly world: string;
  readonly saveMapping?: boolean;
  readonly out?: string;
  readonly network?: NetworkKind;
  readonly systemOptions?: Record<string, unknown>;
  readonly simOptions?: Record<string, unknown>;
}

type Checked = Outcome & {
  readonly result: { readonly checks: readonly AdapterCheck[]; readonly [field: string]: unknown };
  readonly failed?: FailedTest | undefined;
};

async function linkProblem(system: RunningSystem): Promise<Undecided | undefined> {
  try {
    await system.verifyLinks?.();
    return undefined;
  } catch (error) {
    if (error instanceof Undecided) return error;
    throw error;
  }
}

/** Returns a function that prints the first exception in the nodes' logs, once. */
function exceptionPrinter(folder: string, shell: Shell): () => Promise<void> {
  let shown: AdapterCheck | undefined;
  return async () => {
    if (shown !== undefined) return;
    [shown] = await exceptionChecks(logsInFolder(folder));
    if (shown !== undefined) shell.line(checkLine(shown));
  };
}

/** Prints what starting the system has shown. Returns why its links cannot be used, if so. */
async function reportStart(
  system: RunningSystem,
  shell: Shell,
  printException: () => Promise<void>,
): Promise<Undecided | undefined> {
  const { nodes } = system.world;
  shell.line(
    system.external
      ? '✓ every endpoint accepts connections'
      : `✓ ${nodes.length} nodes start and respond`,
  );
  const links = await linkProblem(system);
  await printException();
  if (system.verifyLinks !== undefined) {
    shell.line(
      links === undefined ? '✓ peer traffic goes through the links' : `? ${links.message}`,
    );
  }
  if (system.marker !== undefined) {
    shell.line(
      system.lostAnswersUntried === true
        ? '? no node accepted a write, so the handling of a lost response is untested'
        : '✓ a write whose response is lost is not reported as failed',
    );
  }
  return links;
}

type Start = (network: NetworkKind | undefined) => ReturnType<typeof startAlone>;

/** Starts the cluster once more, in network namespaces, and says whether that works. */
async function tryNamespaces(start: Start, shell: Shell): Promise<string> {
  shell.line('Trying network namespaces instead of proxies…');
  try {
    await using system = (await start('namespaces')).system;
    const problem = await linkProblem(system);
    const links =
      problem === undefined
        ? 'and its peer traffic goes through the links.'
        : `but ${problem.message}`;
    return `In network namespaces, the cluster forms, ${links}\nnext: add \`network: namespaces\` to the adapter`;
  } catch (error) {
    if (!(error instanceof BadInput || error instanceof HarnessFailure)) throw error;
    return `Network namespaces do not help: ${error.message.split('\n')[0]?.replace(/:$/, '')}`;
  }
}

async function startOrDiagnose(start: Start, { network }: Flags, shell: Shell): ReturnType<Start> {
  try {
    return await start(network);
  } catch (error) {
    if (
      network === undefined &&
      error instanceof BadInput &&
      codeOf(error) === 'unformed-behind-proxies'
    ) {
      shell.line('✗ the cluster does not form behind proxies');
      const reason = error.message.replace(namespacesAdvice, '').trimEnd();
      error.message = `${reason}\n${await tryNamespaces(start, shell)}`;
    }
    throw error;
  }
}

/** A mapping that cannot be saved is an error only if there is no failure to report. */
function savedMapping(
  kind: SystemKind,
  checks: readonly AdapterCheck[],
  hasFailed: boolean,
): string {
  try {
    return saveMapping(kind.file, checks);
  } catch (error) {
    const isRefusal = error instanceof BadInput || error instanceof Undecided;
    if (hasFailed && isRefusal) return error.message.split('\n', 1).join();
    throw error;
  }
}

async function run(
  shell: Shell,
  given: string | undefined,
  flags: Flags,
  command: Command,
): Promise<Outcome> {
  const file = given ?? enterProject(command, 'kv.yaml');
  const kind = systems.get(await systemNamed(exampleFile(file)));
  if (kind === undefined || (kind.file ?? adapterOf(kind.name)) === undefined) {
    throw new BadInput(`${file} is not an adapter file.\nnext: see docs/write-a-system.md`);
  }
  const nodes = command.getOptionValueSource('nodes') === 'default' ? undefined : flags.nodes;
  applyDeclaredWorld(command, [kind.name]);
  if (flags.saveMapping && flags.world !== 'sim' && command.getOptionValueSource('world') === 'cli')
    throw new BadInput('--save-mapping needs --world sim, since only a simulation shows messages');
  const world = worldOf(flags.saveMapping ? 'sim' : flags.world, [kind.name], flags.network);
  const onProcesses = kind.ownWorkloads && !kind.algorithm ? checkOwnWorkload : checkReal;
  const check = worldKindOf({ world }).hasHosts ? onProcesses : checkSimulated;
  const folder =
    flags.out === undefined
      ? mkdtempSync(join(tmpdir(), 'dissent-adapter-'))
      : createRunFolder(flags.out, `adapter-${kind.name}`, new Date());
  let keepsLogs = true;
  try {
    const { failed, ...outcome } = await check(shell, kind, { ...flags, nodes }, folder);
    const { checks } = outcome.result;
    const hasFailed = outcome.exitCode === exitCodes.violation;
    const next = failed ? undefined : nextStep(checks, !isNode(kind) && !kind.leaderless);
    if (next !== undefined) shell.line(withPages(next));
    keepsLogs = flags.out !== undefined || (hasFailed && failed?.suspect !== 'node');
    if (flags.saveMapping) shell.line(savedMapping(kind, checks, hasFailed));
    if (failed) await reportBug(shell, failed, flags.out);
    const reasons = checks.flatMap(({ name, isLead }) => (isLead ? name : []));
    if (outcome.exitCode !== exitCodes.valid || reasons.length === 0) return outcome;
    return {
      result: { ...outcome.result, valid: 'unknown', reasons },
      exitCode: exitCodes.unknown,
    };
  } finally {
    const logs = join(folder, 'nodes');
    if (keepsLogs && existsSync(logs)) shell.line(`The logs of the first run are in ${logs}`);
    else if (!keepsLogs || check !== checkOwnWorkload)
      rmSync(folder, { recursive: true, force: true });
  }
}

function checkLine({ name, problem, isOpen, details = [], next, proposal }: AdapterCheck): string {
  const mark = problem === undefined ? (isOpen ? '?' : '✓') : '✗';
  const lines = [`${mark} ${name}`, ...details, problem, next && `next: ${next}`];
  const text = lines.filter((line) => line !== undefined).join('\n    ');
  return proposal === undefined ? text : `${text}\n\n${proposal}`;
}

/** Only for a user's adapter that has passed the other checks. */
async function checkDeclaredOperations(
  shell: Shell,
  kind: SystemKind,
  flags: Flags,
  folder: string,
  before: readonly AdapterCheck[],
  request: Pick<TestRequest, 'world' | 'sim'>,
): Promise<readonly AdapterCheck[]> {
  if (kind.file === undefined || before.some(({ problem }) => problem !== undefined)) return [];
  const { systemOptions = {}, network } = flags;
  const nodes = flags.nodes ?? kind.defaultNodes?.(kind.options.parse(systemOptions), 3) ?? 3;
  const test = { ...request, system: kind.name, nodes, systemOptions };
  const checks = await checkOperations(test, folder, { signal: shell.signal, network });
  for (const check of checks) shell.line(checkLine(check));
  return checks;
}

async function checkSimulated(
  shell: Shell,
  kind: SystemKind,
  flags: Flags,
  folder: string,
): Promise<Checked> {
  const { nodes, systemOptions, simOptions: sim } = flags;
  const request = withoutUndefined({ nodes, systemOptions, sim });
  const measure: MeasureTimeout = async (like, supported, run) => {
    const { measureElectionTimeout } = await import('../batch/hunt/election-timeout.ts');
    const subject = { ...request, system: kind.name, systemFile: kind.file, workloads: supported };
    return measureElectionTimeout(subject, like, run);
  };
  const print = (checks: readonly AdapterCheck[]): void => {
    for (const check of checks) shell.line(checkLine(check));
  };
  const found = await checkSimulation(kind, request, shell.signal, folder, measure, print);
  const { checks: basic, workloads, failed } = found;
  const inSim = { ...request, world: 'sim' } as const;
  const checks = [
    ...basic,
    ...(await checkDeclaredOperations(shell, kind, flags, folder, basic, inSim)),
  ];
  const valid = checks.every(({ problem }) => problem === undefined);
  const more = isNode(kind) ? '' : ' --world real checks its client in more depth.';
  if (valid) shell.line(`\nThe system can be simulated.${more}`);
  return { result: { valid, checks, workloads }, exitCode: exitCodeOfValid(valid), failed };
}

/** A Maelstrom node has no client whose requests could be checked one by one. */
async function checkOwnWorkload(
  shell: Shell,
  kind: SystemKind,
  flags: Flags,
  folder: string,
): Promise<Checked> {
  const { systemOptions = {}, network, nodes = kind.defaultNodes?.(systemOptions, 3) ?? 3 } = flags;
  const request = { system: kind.name, nodes, systemOptions };
  const check = await checkWorkload(request, folder, { signal: shell.signal, network });
  shell.line(checkLine(check));
  const valid = check.problem === undefined;
  const result = { valid, checks: [check], workloads: valid ? kind.workloads : [] };
  return { result, exitCode: exitCodeOfValid(valid) };
}

const starter =
  (shell: Shell, kind: SystemKind, flags: Flags, folder: string): Start =>
  (network) =>
    startAlone(kind, {
      folder: network === flags.network ? folder : join(folder, 'namespaces'),
      systemOptions: flags.systemOptions,
      nodes: flags.nodes,
      network,
      signal: shell.signal,
      onNodeExit: (node, message) => shell.line(`✗ ${node}: ${message}`),
    });

/** Only a simulation shows the messages between nodes. */
function suggestMessages(
  shell: Shell,
  kind: SystemKind,
  options: unknown,
  system: RunningSystem,
): void {
  const isOwnCluster = kind.file !== undefined && !system.external && system.world.nodes.length > 1;
  if (isOwnCluster && !kind.events?.(options).declared.length)
    shell.line('For Raft or Paxos, --world sim proposes and checks a mapping of its messages.');
}

async function checkReal(
  shell: Shell,
  kind: SystemKind,
  flags: Flags,
  folder: string,
): Promise<Checked> {
  const start = starter(shell, kind, flags, folder);
  const { system, broken } = await startOrDiagnose(start, flags, shell);
  await using running = new AsyncDisposableStack();
  running.use(system);
  const { nodes } = system.world;
  const printException = exceptionPrinter(folder, shell);
  if (broken.aborted) await printException();
  broken.throwIfAborted();
  const links = await reportStart(system, shell, printException);
  const options = kind.options.parse(flags.systemOptions ?? {});
  const print = async (check: AdapterCheck): Promise<void> => {
    if (check.problem !== undefined) await printException();
    shell.line(checkLine(check));
  };
  const ofClients = await checkAdapter(system, shell.signal, print, {
    nativeWorkloads: kind.nativeWorkloads,
    roles: kind.roles?.(nodes, options),
    leaseMs: Object(kind.defaults?.workloadOptions?.['lock']).leaseMs,
    tolerates: kind.tolerates?.(options),
    survivesKills: !isExcluded('kill', [kind.name]),
    isEventual: kind.consistencyModels?.(options).includes('eventual') === true,
  });
  const ofLogs = broken.aborted ? [] : await checkRealEvents(kind, options, system, folder);
  for (const check of ofLogs) await print(check);
  const checks = [...ofClients, ...ofLogs];
  const hasFailed = checks.some(({ problem }) => problem !== undefined);
  // An unexplained response makes a test inconclusive, but here the adapter is what is tested.
  if (!(hasFailed && broken.reason instanceof Undecided)) broken.throwIfAborted();
  const supported = hasFailed ? [] : workloadsFor(servesOf(system), kind.nativeWorkloads);
  await running.disposeAsync();
  if (!system.external)
    checks.push(...(await checkDeclaredOperations(shell, kind, flags, folder, checks, {})));
  const valid = checks.every(({ problem }) => problem === undefined);
  const workloads = valid ? supported : [];
  shell.line(
    valid
      ? `\nThe adapter passed. Supported workloads: ${workloads.join(', ')}.`
      : '\nThe adapter or its system failed these checks, so test results would not be reliable.',
  );
  if (valid) suggestMessages(shell, kind, options, system);
  if (valid && links !== undefined) {
    shell.line('Network faults would have no effect on it; the other faults work.');
    const hasChoice = flags.network === undefined && (kind.networks?.length ?? 0) > 1;
    if (hasChoice && codeOf(links) === 'proxies-bypassed')
      shell.line(await tryNamespaces(start, shell));
    return {
      result: { valid: 'unknown', reasons: [links.message], checks, workloads },
      exitCode: exitCodes.unknown,
    };
  }
  return { result: { valid, checks, workloads }, exitCode: exitCodeOfValid(valid) };
}

export const adapterCommand = (): Command =>
  newCommand('adapter', 'dissent adapter', 'dissent adapter ./mine.yaml --world real')
    .argument(
      '[file]',
      'an adapter file or a supported server, such as etcd (default: the nearest dissent.yaml)',
    )
    .option('--nodes <n>', 'cluster size, unless the adapter declares a default', number, 3)
    .option(
      '--world <world>',
      'real, or sim to check that it can be simulated; overrides the `world` of the adapter',
      'real',
    )
    .option(
      '--out <dir>',
      "keep the nodes' logs below this directory (default: a temporary one, kept after a failure)",
    )
    .option(
      '--save-mapping',
      'write the proposed `events.messages` into the adapter; implies --world sim',
    )
    .addOption(networkOption())
    .addOption(systemOptionsOption())
    .option(
      '--sim-options <json>',
      'with --world sim: simulator settings as a JSON object',
      jsonObject,
    )
    .addOption(skipBuildOption())
    .addOption(jsonOption())
    .action(inShell(run));
