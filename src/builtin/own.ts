/** Turns a built-in algorithm into a system under test, for real clusters and simulation. */

import { resolve } from 'node:path';
import { z } from 'zod';
import type { Call } from '#packages/core/client/connection';
import { attemptTimeoutAcross } from '#packages/core/client/retries';
import { BadInput } from '#packages/core/errors';
import { storeRequests } from '#packages/core/kv/probes';
import { uniformRoles } from '#packages/core/roles';
import type { WorkloadKind } from '#workloads/workload';
import { networkKinds } from '../cluster/network/network.ts';
import { bytesCarried } from '../cluster/network/proven-links.ts';
import { exitText } from '../cluster/node-process.ts';
import type { RunningSystem, StartContext, SystemKind } from '../system-kind/system.ts';
import { installedIn } from './cluster/installed.ts';
import { createRealCluster } from './cluster/own-program.ts';
import { withoutTraceWrites } from './cluster/trace-writes.ts';
import { defaultLimits, defaultTiming } from './consensus/algorithm.ts';
import type { AlgorithmKind } from './consensus/algorithm-kind.ts';
import type { OptionKind, OptionTable } from './consensus/options.ts';
import { clientsKey } from './consensus/signatures.ts';
import { defaultMaxSessions } from './consensus/state-machine/sessions.ts';
import { eventNames } from './consensus/words.ts';
import { cornerFigures, machineFigures } from './corner-figures.ts';
import { monitorOf } from './harness/monitor.ts';
import { simulatorOf } from './harness/simulator.ts';
import { stateOf } from './harness/state.ts';
import { timelineEvents } from './harness/timeline.ts';
import type { Machine } from './machine/machine.ts';
import { connect, connectToAll } from './node/client.ts';
import { defaultLogBounds } from './node/compaction.ts';
import { createKeys } from './node/keys.ts';

const positive = z.number().int().positive();

/** Options common to all algorithms, so that comparisons can hold them equal. */
const sharedOptions = {
  heartbeatMs: positive.default(defaultTiming.heartbeatMs).describe('heartbeat interval'),
  electionTimeoutMs: positive
    .default(defaultTiming.electionTimeoutMs)
    .describe('T: a follower starts an election after a random time in [T, 2T)'),
  maxBatchEntries: positive
    .default(defaultLimits.maxBatchEntries)
    .describe('maximum entries per replication message'),
  maxInflight: positive
    .default(defaultLimits.maxInflight)
    .describe('maximum unacknowledged replication messages per follower'),
  maxUncommitted: positive
    .default(defaultLimits.maxUncommitted)
    .describe('maximum uncommitted entries before the leader rejects commands'),
  maxPendingReads: positive
    .default(defaultLimits.maxPendingReads)
    .describe('maximum reads awaiting confirmation'),
  maxSessions: positive
    .default(defaultMaxSessions)
    .describe('client sessions kept; the least recently used is evicted first'),
  compactBytes: positive
    .default(defaultLogBounds.compactBytes)
    .describe('log size that triggers compaction'),
  compactRatio: z
    .number()
    .min(1)
    .default(defaultLogBounds.compactRatio)
    .describe('factor by which the log must grow between compactions'),
  keptEntries: z
    .number()
    .int()
    .min(0)
    .default(4096)
    .describe('entries kept in memory behind a snapshot'),
  pieceSize: positive
    .default(defaultLogBounds.pieceSize)
    .describe('snapshot chunk size in characters'),
  program: z
    .string()
    .min(1)
    .optional()
    .describe('folder of another Dissent build for the nodes to run'),
  upgradeTo: z
    .string()
    .min(1)
    .optional()
    .describe('folder of the build that the upgrade fault switches to'),
};

interface SharedOptions {
  readonly heartbeatMs: number;
  readonly electionTimeoutMs: number;
  readonly maxBatchEntries: number;
  readonly maxInflight: number;
  readonly maxUncommitted: number;
  readonly maxPendingReads: number;
  readonly maxSessions: number;
  readonly compactBytes: number;
  readonly compactRatio: number;
  readonly keptEntries: number;
  readonly pieceSize: number;
  readonly program?: string;
  readonly upgradeTo?: string;
}

/** The schema of an algorithm-specific option. */
function schemaOf(option: OptionKind): z.ZodType {
  if ('form' in option) {
    const wrong = `allowed: ${option.such}`;
    return z.string().regex(option.form, wrong).default(String(option.default));
  }
  if (!('values' in option)) {
    return z.number().min(option.from).lt(option.below).default(Number(option.default));
  }
  if (typeof option.default === 'boolean') return z.boolean().default(option.default);
  return z.enum(option.values.map(String)).default(String(option.default));
}

const schemasOf = (options: OptionTable): Record<string, z.ZodType> =>
  Object.fromEntries(
    Object.entries(options).map(([name, option]) => [
      name,
      schemaOf(option).describe(option.about),
    ]),
  );

/** A custom state machine and its file, relative to the working directory. */
export interface FromFile {
  readonly machine: Machine;
  readonly file: string;
}

/** Selects the algorithm-specific options. */
const algorithmOptions = (
  { options }: AlgorithmKind,
  given: Readonly<Record<string, unknown>>,
): Record<string, unknown> =>
  Object.fromEntries(Object.keys(options).map((name) => [name, given[name]]));

/** The fields of the system that a custom state machine overrides. */
const replicated = (algorithm: string, { machine, file }: FromFile) => {
  const workloads = machine.workloads as readonly unknown[] as readonly WorkloadKind[];
  return {
    name: `${algorithm}-${machine.name}`,
    summary: machine.summary ?? `${machine.name}, replicated by ${algorithm}`,
    file,
    workloads: workloads.map(({ name }) => name),
    ownWorkloads: new Map(workloads.map((workload) => [workload.name, workload])),
    requests: workloads.map(probeOf),
    figures: machineFigures,
  };
};

/** The workload's probe, a request that a healthy cluster always serves. */
function probeOf(kind: WorkloadKind): Call {
  const settings = { concurrency: 1, nodes: ['n1'] };
  const workload = kind.create(kind.options.parse({}), settings);
  return workload.call(workload.probe);
}

/**
 * The default upgrade: switch to the other build if there is one, and otherwise change some
 * options.
 */
function otherOptions(algorithm: AlgorithmKind, first: Readonly<Record<string, unknown>>) {
  const { program, upgradeTo, maxBatchEntries } = first;
  if (upgradeTo !== program) return { program: upgradeTo };
  return { maxBatchEntries: maxBatchEntries === 64 ? 256 : 64, ...algorithm.upgrade?.(first) };
}

/** Flags for mixed-version tests. */
const upgradeFlags: SystemKind['flags'] = [
  {
    flag: '--upgrade-from <folder>',
    description: 'start the nodes with the Dissent build in this folder',
    takes: 'program',
    sets: {},
  },
  {
    flag: '--upgrade-to <folder>',
    description: 'the upgrade fault restarts nodes with the Dissent build in this folder, and back',
    takes: 'upgradeTo',
    sets: {},
  },
];

/** The system's cluster size and node roles. */
const topologyOf = (algorithm: AlgorithmKind) => ({
  leaderless: algorithm.log === undefined,
  ...(algorithm.check && {
    check: (nodes: readonly string[], given: unknown) =>
      algorithm.check?.(nodes, given as Record<string, unknown>),
  }),
  ...(algorithm.usualNodes === undefined ? {} : { usualNodes: algorithm.usualNodes }),
  ...(algorithm.roles && {
    roles: (nodes: readonly string[], given: unknown) =>
      algorithm.roles?.(nodes, algorithmOptions(algorithm, given as Record<string, unknown>)) ??
      uniformRoles(nodes),
  }),
});

const optionsSchemaOf = (algorithm: AlgorithmKind) =>
  z
    .strictObject<Record<string, z.ZodType>>({
      ...sharedOptions,
      ...schemasOf(algorithm.options),
    })
    .refine((o) => Number(o['electionTimeoutMs']) > Number(o['heartbeatMs']), {
      path: ['electionTimeoutMs'],
      message: 'must be above heartbeatMs',
    });

/**
 * Creates the system for an algorithm. It replicates the custom state machine `own`, or by default
 * the key-value store.
 */
export function ownSystem(algorithm: AlgorithmKind, own?: FromFile): SystemKind {
  const options = optionsSchemaOf(algorithm);
  const upgraded: SystemKind['upgraded'] = (before, change) => {
    const first = before as Record<string, unknown>;
    const wanted: Record<string, unknown> = {
      ...first,
      ...(change ?? otherOptions(algorithm, first)),
    };
    const changed = algorithm.fixed?.(first).find((name) => wanted[name] !== first[name]);
    if (changed !== undefined) {
      throw new BadInput(`${changed} of ${algorithm.name} cannot change while the cluster lives`);
    }
    const parsed = options.safeParse(wanted);
    if (parsed.success) return parsed.data;
    throw new BadInput(`options of ${algorithm.name}: ${z.prettifyError(parsed.error)}`);
  };
  const kind: SystemKind = {
    name: algorithm.name,
    summary: algorithm.summary,
    options,
    // Each restart applies and traces the whole log again, which over hours would write gigabytes.
    longTestOptions: { compactBytes: 16 * 1024 },
    upgraded,
    flags: [...algorithm.flags, ...(algorithm.offers === undefined ? [] : upgradeFlags)],
    ...(algorithm.workloads === undefined ? {} : { workloads: algorithm.workloads }),
    algorithm: algorithm.name,
    // A custom state machine's file exists only locally, so it cannot run on remote hosts.
    networks: networkKinds,
    ...(own === undefined ? { partsOnHosts: ['processor', 'clock', 'disk'] } : {}),
    ...(algorithm.offers === undefined ? {} : { offers: [...algorithm.offers, 'upgrade'] }),
    ...topologyOf(algorithm),
    tolerates: () => 'minority',
    stableLeader: true,
    requests: algorithm.requests ?? storeRequests,
    figures: cornerFigures,
    electionTimeoutMs: (given) => (given as SharedOptions).electionTimeoutMs,
    controls: (given) => ({ ...(given as Record<string, string | number | boolean>) }),
    start: (context) => start(algorithm, context, own, upgraded),
    simulated(given) {
      const options = given as SharedOptions & Record<string, unknown>;
      refuseOtherBuilds(options, 'in simulation');
      return { ...programOf(algorithm, options), ...(own && { machine: own.machine }) };
    },
    protocol: {
      eventNames: () => eventNames(algorithm),
      era: algorithm.log?.era.words,
      monitor: (spec, nodes, { checksInvariants }) =>
        monitorOf(algorithm, spec, nodes, checksInvariants),
      timeline: (run, focus) => timelineEvents(algorithm, run, focus),
      stateOf,
    },
    ...(own && replicated(algorithm.name, own)),
  };
  return { ...kind, simulation: simulatorOf(kind) };
}

/** The node settings, for both real and simulated clusters. */
const programOf = (system: AlgorithmKind, options: SharedOptions & Record<string, unknown>) => ({
  ...(options.program === undefined ? {} : { program: options.program }),
  algorithm: system.name,
  options: algorithmOptions(system, options),
  timing: { heartbeatMs: options.heartbeatMs, electionTimeoutMs: options.electionTimeoutMs },
  limits: {
    maxBatchEntries: options.maxBatchEntries,
    maxInflight: options.maxInflight,
    maxUncommitted: options.maxUncommitted,
    maxPendingReads: options.maxPendingReads,
    maxSessions: options.maxSessions,
    keptEntries: options.keptEntries,
    pieceSize: options.pieceSize,
  },
  log: {
    compactBytes: options.compactBytes,
    compactRatio: options.compactRatio,
    pieceSize: options.pieceSize,
  },
});

function refuseOtherBuilds({ program, upgradeTo }: SharedOptions, where: string): void {
  const folder = program ?? upgradeTo;
  if (folder === undefined) return;
  throw new BadInput(`nodes run the program of ${folder} on the local host only, not ${where}`);
}

/** Validates the builds before any node starts. Throws BadInput. */
function checkOtherBuilds(options: SharedOptions, { hosts }: StartContext<unknown>): void {
  if (hosts !== undefined) refuseOtherBuilds(options, 'on other hosts');
  for (const folder of [options.program, options.upgradeTo]) {
    if (folder !== undefined) installedIn(folder);
  }
}

async function start(
  system: AlgorithmKind,
  context: StartContext<unknown>,
  own: FromFile | undefined,
  upgraded: NonNullable<SystemKind['upgraded']>,
): Promise<RunningSystem> {
  const options = context.options as SharedOptions & Record<string, unknown>;
  checkOtherBuilds(options, context);
  const agreeing = system.agreeing?.(context.nodes.length);
  const signers = [...context.nodes, ...(context.spares ?? []), clientsKey];
  const keys = agreeing === undefined ? undefined : createKeys(context.seed, signers);
  const cluster = await createRealCluster({
    ...programOf(system, options),
    ...(own && { machine: resolve(own.file) }),
    upgraded: (change) => programOf(system, upgraded(options, change) as typeof options),
    seed: context.seed,
    env: context.env,
    keys,
    trace: context.trace,
    nodes: context.nodes,
    ...(context.spares === undefined ? {} : { spares: context.spares }),
    folder: context.folder,
    originNs: process.hrtime.bigint(),
    ...(context.ports === undefined ? {} : { ports: context.ports }),
    toxiproxy: context.toxiproxy,
    network: context.network,
    shapedLinks: context.shapedLinks,
    halfOpen: context.halfOpen,
    bypassProxies: context.bypassProxies,
    ...(context.hosts === undefined ? {} : { hosts: context.hosts }),
    signal: context.signal,
    onHarnessFailure: context.onHarnessFailure,
    onNodeReady: context.onNodeReady,
    onUnexpectedExit: (exit) =>
      exit.expected === undefined
        ? context.onNodeExit(exit.node, exitText(exit), undefined, exit.signal)
        : context.onNodeExit(exit.node, exit.expected.line, exit.expected.kind),
  });
  const addressOf = (node: string) =>
    context.bypassProxies ? cluster.directAddress(node) : cluster.clientAddress(node);
  return {
    world: cluster,
    usage: async () => withoutTraceWrites(await cluster.usage(), context.folder),
    connect(node) {
      const attemptTimeoutMs = attemptTimeoutAcross(context.regions, context.attemptTimeoutMs);
      const client = { attemptTimeoutMs, ...(own && { queries: own.machine.queries }) };
      const ofClients = keys?.get(clientsKey);
      if (agreeing === undefined || ofClients === undefined) {
        return connect({ ...addressOf(node), ...client });
      }
      const addresses = context.nodes.map(addressOf);
      return connectToAll({ addresses, agreeing, keys: ofClients, ...client });
    },
    linkTraffic: () => bytesCarried(cluster.evidence),
    statuses: async () => [...(await cluster.statuses()).values()],
    proxy: cluster.proxy,
    [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose](),
  };
}
