/** Turns an adapter into a `SystemKind` that runs on a real cluster. */

import { dirname, resolve } from 'node:path';
import { z } from 'zod';
import { logsInFolder } from '#checkers/log-pattern';
import { codeOf, withCode } from '#packages/core/error-code';
import { BadInput, HarnessFailure } from '#packages/core/errors';
import { storeRequests } from '#packages/core/kv/probes';
import { isLargeInteger } from '#packages/core/large-integers';
import type { NodeStatus } from '#packages/core/node-status';
import { extendedBy } from '#workloads/extension';
import { type NetworkKind, networkKinds } from '../cluster/network/network.ts';
import { bytesCarried, silenceWatch } from '../cluster/network/proven-links.ts';
import { exitText, NodeNotReady } from '../cluster/node-process.ts';
import { type RealCluster, startCluster } from '../cluster/real-world.ts';
import { logRulesOf } from '../system-kind/events/log-rules.ts';
import type { RunningSystem, StartContext, SystemKind } from '../system-kind/system.ts';
import { commandAdvice } from './build-tools.ts';
import { methodsOf } from './client-program/clients.ts';
import { openClients } from './clients.ts';
import { watched } from './driver-errors.ts';
import { electionTimeoutOf, eventOfferOf } from './events.ts';
import { firstExceptionIn, withException } from './first-exception.ts';
import { nativeServer } from './go/server.ts';
import { hasVersions, versionOption, versionPattern } from './go/source.ts';
import { hasLeads, isLeaderless } from './groups.ts';
import { adapterError } from './mistakes.ts';
import type { UserView } from './program.ts';
import { type UserProgram, userProgram } from './program.ts';
import { formCluster, untilAllJoined, untilAllRespond, untilLinksAreUsed } from './ready.ts';
import type { Target } from './session.ts';
import { startAdvice } from './start-advice.ts';
import type { At, Options, System } from './system.ts';

/** Ends the error of a cluster that did not form behind proxies. */
export const namespacesAdvice =
  'next: if nodes identify each other by address, proxies confuse them: try --network namespaces';

const startNodes = (program: UserProgram, context: StartContext<unknown>) =>
  startCluster({
    program,
    seed: context.seed,
    nodes: context.nodes,
    ...(context.spares === undefined ? {} : { spares: context.spares }),
    folder: context.folder,
    originNs: process.hrtime.bigint(),
    ...(context.ports === undefined ? {} : { ports: context.ports }),
    ...(context.hosts === undefined ? {} : { hosts: context.hosts }),
    toxiproxy: context.toxiproxy,
    network: context.network,
    env: context.env,
    diskProfile: context.diskProfile,
    shapedLinks: context.shapedLinks,
    halfOpen: context.halfOpen,
    bypassProxies: context.bypassProxies,
    signal: context.signal,
    onHarnessFailure: context.onHarnessFailure,
    onNodeReady: context.onNodeReady,
    onUnexpectedExit: (exit) =>
      exit.expected === undefined
        ? context.onNodeExit(exit.node, exitText(exit), undefined, exit.signal)
        : context.onNodeExit(
            exit.node,
            exit.expected.line,
            exit.expected.kind,
            null,
            exit.expected.lines,
          ),
  });

/** Attributes a node's failure to start to the adapter, and adds advice. */
const explainStartFailure =
  (
    file: string,
    { install, listen }: System,
    { hosts = [], network, nodes }: StartContext<unknown>,
    program: UserProgram,
  ) =>
  (error: unknown): never => {
    if (!(error instanceof HarnessFailure)) throw error;
    // A shell or a container engine reports a missing program only in its own words.
    const isMissing = codeOf(error) === 'missing-program' || error.message.includes('not found');
    if (!isMissing && !(error.cause instanceof NodeNotReady)) throw error;
    const advice = commandAdvice(program, nodes);
    if (advice !== undefined) throw adapterError(file, `${error.message}\n${advice}`, error);
    const remedy = startAdvice(error.message);
    if (remedy !== undefined && install === undefined)
      throw adapterError(file, `${error.message}\nnext: ${remedy}`, error);
    const listening =
      '\nnext: see whether it listens at the hosts in `listen`, not at 127.0.0.1, where others do not reach it';
    const installing = install === undefined ? '' : `\nnext: ${install}`;
    const next = isMissing
      ? installing
      : (hosts.length > 0 || network === 'namespaces') && listen === undefined
        ? listening
        : '';
    throw adapterError(file, `${error.message}${next}`, error);
  };

async function statuses(cluster: RealCluster<UserView>): Promise<readonly NodeStatus[]> {
  return [...(await cluster.statuses())].map(([node, { role, term, status }]) => {
    const { leader, committed: commitIndex, counters } = status;
    return { node, pid: cluster.pid(node), role, term, leader, commitIndex, counters };
  });
}

/** The key is a symbol, because users' adapters have no such field. */
export const meter: unique symbol = Symbol('meter');

/** An adapter whose server is Dissent's own, which has counters although it has no `leads`. */
export interface MeteredSystem extends System {
  [meter]?(at: At): Promise<Pick<NodeStatus, 'counters' | 'tickMs'>>;
}

/** A node that does not respond keeps its status, without counters. */
async function meteredStatuses(
  system: MeteredSystem,
  program: UserProgram,
  cluster: RealCluster<UserView>,
): Promise<readonly NodeStatus[]> {
  const metered = (await statuses(cluster)).map(async (status) => ({
    ...status,
    ...(await system[meter]?.(program.at(status.node)).catch(() => undefined)),
  }));
  return Promise.all(metered);
}

/** Forms the cluster and waits for it. An error gets advice about the likely cause. */
async function untilServing(
  system: System,
  file: string,
  program: UserProgram,
  cluster: RealCluster<UserView>,
  context: StartContext<unknown>,
): Promise<void> {
  const { nodes, signal, hosts } = context;
  try {
    await formCluster(system, file, program, cluster);
    await untilAllJoined(file, system, cluster, signal);
    await untilAllRespond(file, system, program, cluster, context);
  } catch (error) {
    const advice =
      (await program.advice()) ?? (await program.listenAdvice(cluster.exits.length > 0));
    if (advice !== undefined && error instanceof Error) error.message += `\n${advice}`;
    const mayBeProxies =
      hosts === undefined && context.network !== 'namespaces' && networksOf(system).length > 1;
    if (
      mayBeProxies &&
      error instanceof BadInput &&
      nodes.length > 1 &&
      cluster.exits.length === 0
    ) {
      error.message += `\n  ${namespacesAdvice}`;
      throw withCode('unformed-behind-proxies', error);
    }
    throw error;
  }
}

function warnOfUnreadLogs(system: System, file: string, context: StartContext<unknown>): void {
  if (system.events === undefined) return;
  const reason = `${file}: \`events\` has no effect with --hosts, where logs cannot be followed`;
  if (hasLeads(system) || isLeaderless(system)) context.onWarning?.(reason);
  else throw new BadInput(`${reason}.\nnext: add \`leads\``);
}

const exceptionQuoter =
  (folder: string) =>
  async (error: unknown): Promise<never> => {
    throw withException(error, await firstExceptionIn(logsInFolder(folder)));
  };

const nodeAccess = (
  program: UserProgram,
  cluster: RealCluster<UserView>,
  { nodes, spares = [] }: StartContext<unknown>,
): Omit<Target, 'system' | 'file' | 'context'> => ({
  external: false,
  nodes: () => program.layout.roles(cluster.nodes).servers,
  isServer: (node) => program.layout.roles([...nodes, ...spares]).servers.includes(node),
  leaders: () => cluster.leaders(),
  isUp: (node) => cluster.pid(node) !== undefined,
  address: (node) => cluster.clientAddress(node),
  at: (node) => program.at(node),
});

async function start(
  system: System,
  path: string | undefined,
  context: StartContext<unknown>,
): Promise<RunningSystem> {
  const { nodes } = context;
  const isLocal = context.hosts === undefined;
  const file = path ?? system.name;
  if (!isLocal && path !== undefined) warnOfUnreadLogs(system, file, context);
  const cwd = path === undefined ? {} : { cwd: dirname(resolve(path)) };
  await using starting = new AsyncDisposableStack();
  const options = context.options as Options;
  const built = await nativeServer(system, path, { ...context, options });
  const program = starting.use(
    userProgram({ ...context, system, file, ...cwd, options, isLocal, executable: built?.file }),
  );
  const quoteException = exceptionQuoter(context.folder);
  const cluster = starting.use(
    await startNodes(program, context)
      .catch(explainStartFailure(file, system, context, program))
      .catch(quoteException),
  );
  await program.openLinks();
  await untilServing(system, file, program, cluster, context).catch(quoteException);
  const target = { system, file, context, ...nodeAccess(program, cluster, context) };
  const session = starting.use(await openClients(cluster, target).catch(quoteException));
  const verifyLinks = () =>
    untilLinksAreUsed(file, cluster, session.requests ?? [], (node) => session.connect(node));
  if (context.faultyLinks === true) await verifyLinks().catch(quoteException);
  const silentNodes = silenceWatch(nodes, cluster.evidence);
  await silentNodes();
  const withLog = (await statuses(cluster)).filter((one) => one.commitIndex !== undefined);
  const owned = starting.move();
  return {
    ...session,
    world: cluster,
    usage: cluster.usage,
    verifyLinks,
    silentNodes,
    linkTraffic: () => bytesCarried(cluster.evidence),
    statuses: () => meteredStatuses(system, program, cluster),
    patternMatches: () => program.recorder.matches,
    loggedProgress: () => new Map(program.recorder.progress),
    hasLog: withLog.length === nodes.length,
    proxy: cluster.proxy,
    ...(built?.version && { version: built.version.replace(/^v/, '') }),
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}

/** The schema of the system's options, as stored in the test spec. */
function optionsOf(system: System): z.ZodObject {
  const { options = {} } = system;
  const one = (value: NonNullable<System['options']>[string]): z.ZodType => {
    if (typeof value === 'boolean') return z.boolean().default(value);
    if (typeof value === 'number') return z.number().default(value);
    if (isLargeInteger(value)) return z.union([z.number(), z.string()]).default(value as string);
    return typeof value === 'string'
      ? z.string().default(value)
      : z.enum(value).default(value[0] ?? '');
  };
  const version = z.string().regex(versionPattern, 'must be a version such as 3.5.0');
  return z.strictObject({
    ...Object.fromEntries(Object.entries(options).map(([name, value]) => [name, one(value)])),
    ...(hasVersions(system) && { [versionOption]: version.exactOptional() }),
  });
}

/** The operator faults that the adapter supports. */
function offersOf(system: System): Pick<SystemKind, 'offers'> {
  const [canAdd, canRemove] = [system.add !== undefined, system.remove !== undefined];
  const offers = [
    ...(canAdd && canRemove ? ['membership'] : []),
    ...(system.transfer === undefined ? [] : ['transfer']),
    ...(Object.keys(system.maintenance ?? {}).length === 0 ? [] : ['maintenance']),
    ...(system.upgrade === undefined ? [] : ['upgrade']),
  ];
  const needsOperator = offers.length > 0 || canAdd || canRemove || system.options !== undefined;
  return needsOperator ? { offers } : {};
}

/** The parts of a node that faults can reach; omitted if all. */
function partsOf({ engine, clock, disk }: System): Pick<SystemKind, 'parts'> {
  // The engine controls a container's CPU, clock and disk.
  if (engine !== undefined) return { parts: [] };
  if (clock !== 'none' && disk !== 'none') return {};
  const clocks = clock === 'none' ? [] : (['clock'] as const);
  const disks = disk === 'none' ? [] : (['disk', 'files'] as const);
  return { parts: ['processor', ...clocks, ...disks] };
}

/** A container is started by its engine, outside the node's namespace. */
function networksOf({ network, engine, listen }: System): readonly NetworkKind[] {
  // Fixed addresses would bypass the proxies.
  if (listen !== undefined) return ['namespaces'];
  if (network !== undefined) return [network];
  return engine === undefined ? networkKinds : ['proxies'];
}

/**
 * `file` is the adapter's path, relative to the working directory; omitted for a shipped system.
 */
export const userSystem = (system: System, file?: string): SystemKind<Options> => ({
  name: system.name,
  summary: system.summary ?? `a system of ${file}`,
  ...(file === undefined ? {} : { file }),
  options: optionsOf(system) as unknown as z.ZodType<Options>,
  flags: [],
  leaderless: system.leads === undefined,
  hasClientProgram: system.clientProgram !== undefined,
  ...offersOf(system),
  ...partsOf(system),
  networks: networksOf(system),
  partsOnHosts: system.engine === undefined ? ['processor'] : [],
  ...workloadsOf(system),
  requests: storeRequests,
  electionTimeoutMs: (options) => electionTimeoutOf(system, options),
  events: (_, world) => eventOfferOf(system, world),
  logRules: () => logRulesOf(system.logs),
  // A shipped system names its timeouts among its options and settings.
  controls: (options) =>
    file === undefined || system.electionTimeoutMs === undefined
      ? options
      : { electionTimeoutMs: system.electionTimeoutMs, ...options },
  start: (context) => start(watched(system, context), file, context),
});

/** Without a key-value client, it supports only its native workloads. */
function workloadsOf(system: System): Pick<SystemKind, 'workloads' | 'nativeWorkloads'> {
  const { clientProgram: program, clients = {} } = system;
  const nativeWorkloads = program?.workloads ?? Object.keys(clients);
  const hasKeyValue = program ? methodsOf(program).length > 0 : system.connect !== undefined;
  if (hasKeyValue) return { nativeWorkloads };
  return { nativeWorkloads, workloads: nativeWorkloads.filter((name) => !extendedBy(name)) };
}
