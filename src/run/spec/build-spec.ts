/**
 * Turns a request into the spec of a test: resolves names, fills in defaults and generates the
 * fault schedule.
 */

import { expandKinds, faults, shippedKinds } from '#nemesis/index';
import { generateSchedule } from '#nemesis/schedule/generate';
import type { Schedule, ScheduleEntry } from '#nemesis/schedule/schedule';
import { intensities } from '#nemesis/schedule/slots';
import { splitTarget } from '#nemesis/schedule/targets';
import { validateSchedule } from '#nemesis/schedule/validate';
import type { CutStyle } from '#nemesis/world/world';
import { BadInput } from '#packages/core/errors';
import { type Regions, timeoutAcross } from '#packages/core/regions';
import { regionsSchema } from '#packages/core/regions-schema';
import type { DiskProfile } from '#packages/faulty-folder/model/profile';
import type { WorkloadKind } from '#workloads/workload';
import { noteOldGlueOfBinary } from '../../adapter/sdk/notice.ts';
import { offeredByAll, type SystemKind, systems } from '../../systems/index.ts';
import { refuseUnthrottleable } from '../load/node-cpu.ts';
import { refuseUnobservable } from '../triggers/observable.ts';
import { concealed } from './credentials.ts';
import { faultInTest } from './fault-files.ts';
import { refuseUnusableParameters } from './fault-parameters.ts';
import { accepts, modelsToCheck } from './guarantee.ts';
import { workloadNameFor, workloadsOf } from './known.ts';
import { networkAmong, withNetwork } from './network-of.ts';
import { refuseUnfitRegions } from './placement.ts';
import {
  isExcluded,
  isKeptHere,
  needsPeers,
  possibleKinds,
  refuseExcluded,
  refuseOnRunningCluster,
} from './possible-faults.ts';
import { warnOfIgnoredOptions, withWorkBudget } from './sim-options.ts';
import { describeIssues, parseSpec, type TestSpec } from './spec.ts';
import { pathInTest } from './user-module.ts';
import { refuseLargeValues } from './value-types.ts';
import { worldKindOf } from './worlds.ts';

/** What a user asks for. Optional fields have defaults. */
export interface TestRequest {
  readonly system: string;
  readonly systemOptions?: Readonly<Record<string, unknown>>;
  readonly workload?: string;
  /** The file of a custom workload, which must be loaded already. */
  readonly workloadFile?: string;
  readonly workloadOptions?: Readonly<Record<string, unknown>>;
  /**
   * The guarantee to check, such as `sequential` or `snapshot-isolation`. Default: what the system
   * declares, or else the strongest.
   */
  readonly consistencyModels?: readonly string[] | undefined;
  /** Makes clients use long and non-ASCII keys and values, and empty values. */
  readonly oddValues?: boolean;
  /** The kinds of fault, or `all`. By default, and with `none`, there are no faults. */
  readonly nemesis?: readonly string[];
  /**
   * The systems that will run the same schedule, which then has only faults that all of them
   * support. By default this system alone.
   */
  readonly alike?: readonly string[];
  /** The density of a generated schedule: `calm`, `normal` (the default) or `hell`. */
  readonly intensity?: string;
  /** Seconds between faults, instead of the intensity's interval. */
  readonly interval?: number;
  /** The files of custom faults, which must be loaded already (`loadFaultFiles`). */
  readonly faultFiles?: readonly string[];
  /** A shell command that also checks the history. */
  readonly check?: string;
  /** The operations of the workload that must succeed, or the run is inconclusive. */
  readonly minSuccesses?: number;
  /** Faults that must take effect, or the run is inconclusive: `kill`, `kill:leader`. */
  readonly require?: readonly string[];
  /** What to check once the cluster has recovered, such as `failover`. */
  readonly finalChecks?: readonly string[];
  readonly nodes?: number;
  /** The number in the name of the first node: 0, or by default 1. */
  readonly firstNode?: number;
  readonly clients?: number;
  readonly rate?: number;
  /**
   * Whether each client sends its next request as soon as it has a response, instead of following
   * `rate`.
   */
  readonly closedLoop?: boolean;
  /** The length of the workload, in seconds. */
  readonly time?: number;
  readonly opTimeoutMs?: number;
  readonly recoveryTimeoutMs?: number;
  readonly checkTimeoutMs?: number;
  /**
   * A wait that ends in a response sooner is not an outage. Default: derived from the fault-free
   * latency.
   */
  readonly outageThresholdMs?: number | undefined;
  readonly seed?: number;
  readonly world?: string;
  /** `proxies` or `namespaces`. If omitted, as the system prefers. */
  readonly network?: string;
  /**
   * Whether a real run without network faults bypasses the proxies. By default, a closed loop does.
   */
  readonly bypassProxies?: boolean;
  /** Each real node's allowance of CPU time, in cores; see docs/capacity.md. */
  readonly nodeCpu?: number | 'auto' | 'none';
  /** Where nodes and clients are; see docs/regions.md. */
  readonly regions?: Regions;
  /** What a power loss keeps of an external system's files; see docs/disks.md. Default: `ext4`. */
  readonly diskProfile?: DiskProfile;
  /** The simulator's options; see `simOptionsSchema`. */
  readonly sim?: unknown;
  readonly trace?: boolean;
  readonly name?: string;
  /** Replaces the generated schedule. It must be valid already. */
  readonly schedule?: Schedule;
}

/** Throws BadInput that lists the known names. */
function lookUp<T>(what: string, name: string, known: ReadonlyMap<string, T>): T {
  const found = known.get(name);
  if (found !== undefined) return found;
  throw new BadInput(
    `${what} "${name}"; there are: ${[...known.keys()].join(', ')}.\nnext: see \`dissent list\``,
  );
}

interface Schema {
  safeParse(value: unknown): { success: true; data: unknown } | { success: false; error: unknown };
}

/** Parses options with their schema. Throws BadInput that names `what` and each wrong field. */
export function checkedOptions(
  what: string,
  schema: Schema,
  value: unknown,
): Record<string, unknown> {
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data as Record<string, unknown>;
  throw new BadInput(
    describeIssues(parsed.error as Parameters<typeof describeIssues>[0], value, what),
  );
}

/**
 * Fills in the defaults of options that a stored test predates. Throws BadInput that names `file`
 * for an unknown system, workload, fault or option.
 */
export function withDefaults(spec: TestSpec, file: string): TestSpec {
  // A user's system is registered only when its file is loaded.
  if (spec.systemFile !== undefined && !systems.has(spec.system)) return spec;
  const system = lookUp(`${file}: unknown system`, spec.system, systems);
  const given = checkedOptions(
    `${file}: systemOptions of ${spec.system}`,
    system.options,
    spec.systemOptions,
  );
  // Custom faults and workloads are loaded when the test is run.
  if ((spec.faultFiles ?? []).length === 0) {
    validateSchedule(spec.schedule, { nodes: targetableNodes(spec) }, `${file}: schedule`);
  }
  const known = { ...spec, systemOptions: given };
  if (spec.workloadFile !== undefined) return known;
  const workload = lookUp(`${file}: unknown workload`, spec.workload, workloadsOf(spec.system));
  return {
    ...known,
    workloadOptions: checkedOptions(
      `${file}: workloadOptions of ${spec.workload}`,
      workload.options,
      spec.workloadOptions,
    ),
  };
}

const longTestSeconds = 1800;

/** The system as its options configure it, and those options with credentials masked. */
function systemOf(asked: TestRequest) {
  const kind = lookUp('unknown system', asked.system, systems);
  refuseOtherWorld(asked, kind);
  const isLong = (asked.time ?? 0) > longTestSeconds;
  const given = asked.systemOptions ?? {};
  const wanted = isLong ? { ...kind.longTestOptions, ...given } : given;
  const systemOptions = concealed(
    kind.name,
    checkedOptions(`options of ${kind.name}`, kind.options, wanted),
  );
  if (kind.name === 'maelstrom') noteOldGlueOfBinary(systemOptions['bin']);
  refuseOnRunningCluster(kind, systemOptions, [
    ...(asked.nemesis ?? []),
    ...(asked.schedule ?? []).map(({ fault }) => fault.kind),
  ]);
  const system = withOptions(kind, systemOptions, asked.world);
  return { system, systemOptions };
}

/** The system's usual workload, unless one of those under comparison serves only others. */
function defaultWorkload(system: SystemKind, alike: readonly string[] = []): string {
  const usual = system.workloads?.[0] ?? 'register';
  const lists = [system, ...alike.map((name) => systems.get(name))].flatMap((kind) =>
    kind?.workloads ? [kind.workloads] : [],
  );
  return (
    [usual, ...lists.flat()].find((name) => lists.every((list) => list.includes(name))) ?? usual
  );
}

/** Throws BadInput for a workload that is unknown, or that the system cannot serve. */
function workloadKindOf(request: TestRequest, system: SystemKind): WorkloadKind<unknown, unknown> {
  const workload = lookUp(
    'unknown workload',
    workloadNameFor(system.name, request.workload ?? defaultWorkload(system, request.alike)),
    workloadsOf(system.name),
  );
  if (system.workloads?.includes(workload.name) === false) {
    throw new BadInput(
      `${system.name} cannot serve the workload "${workload.name}"; allowed: ${system.workloads.join(', ')}`,
    );
  }
  if (!accepts(system, workload)) {
    throw new BadInput(
      `${system.name} has no native client for the workload "${workload.name}", which cannot be emulated; see docs/clients.md`,
    );
  }
  const { extension, options, name } = workload;
  const { data } = options.safeParse(request.workloadOptions ?? {});
  const needed = data !== undefined && extension?.isUsed(data) ? [name, extension.client] : [];
  if (needed.some((client) => system.nativeWorkloads?.includes(client) !== true)) {
    throw new BadInput(
      `these options of the workload "${name}" need the native clients ${needed.join(' and ')}, which ${system.name} does not have; see docs/clients.md`,
    );
  }
  return workload;
}

/**
 * Completes a test request with defaults and a fault schedule generated from the seed.
 *
 * Throws BadInput for whatever cannot be used.
 */
export function buildSpec(asked: TestRequest, seed: number): TestSpec {
  const spec = buildGeneratedSpec(asked, seed);
  warnOfIgnoredOptions(asked.sim, spec);
  return spec;
}

function refuseUnrunnable(spec: TestSpec, system: SystemKind): void {
  refuseTooLate(spec);
  refuseUnobservable(spec);
  refuseUnusableParameters(spec, system);
  refuseUnthrottleable(spec);
  refuseMisfits(spec, system);
  refuseLargeValues(spec, system);
  refuseUnknownGroups(spec, system);
  refuseExcluded(spec);
  if (system.refusesFaults && spec.nemesis.length + spec.schedule.length > 0)
    throw new BadInput(system.refusesFaults);
}

/**
 * A register's deletes and empty values are on by default for some systems only (see
 * `registerDefaults`). These options turn them off, so that compared systems get the same load.
 */
function commonRegisterOptions({ alike = [], oddValues }: TestRequest): object {
  const mayGetDeletes = alike.some((name) => {
    const { file, ownWorkloads } = systems.get(name) ?? {};
    return file !== undefined && ownWorkloads === undefined;
  });
  return { ...(mayGetDeletes && { delete: false }), ...(oddValues && { emptyValues: false }) };
}

/** As `buildSpec`, for a request whose simulator options the user has not written. */
export function buildGeneratedSpec(asked: TestRequest, seed: number): TestSpec {
  const { system, systemOptions } = systemOf(asked);
  // Different systems under comparison get the same load.
  const isAlone = (asked.alike ?? []).every((name) => name === system.name);
  const { workloadOptions: byWorkload, ...defaults } = (isAlone && system.defaults) || {};
  if (asked.regions !== undefined) checkedOptions('regions', regionsSchema, asked.regions);
  defaults.opTimeoutMs &&= timeoutAcross(asked.regions, defaults.opTimeoutMs);
  const request = { ...defaults, ...asked };
  const workload = workloadKindOf(request, system);
  const size = sizeOf(request, system, systemOptions);
  const kinds = kindsOf(request, system, size.nodes);
  for (const name of [...kinds, ...requiredKinds(request)]) lookUp('unknown fault', name, faults);
  const generation = generationOf(request);
  const models = modelsToCheck(request.consistencyModels, system, systemOptions, workload);
  const draft = {
    name: request.name ?? `${request.system}-${workload.name}`,
    system: system.name,
    systemOptions,
    workload: workload.name,
    workloadOptions: checkedOptions(`options of workload ${workload.name}`, workload.options, {
      ...byWorkload?.[workload.name],
      ...(!isAlone && workload.name === 'register' && commonRegisterOptions(request)),
      ...request.workloadOptions,
    }),
    ...(models && { consistencyModels: models }),
    nemesis: kinds,
    ...ownFilesOf(request, system),
    ...extrasOf(request),
    ...sentinelOf(request, system, kinds),
    ...((request.schedule ?? kinds).length > 0 && { independentFaults: true }),
    ...size,
    ...timeoutsOf(request),
    seed,
    world: request.world ?? 'real',
    ...(request.diskProfile !== undefined && { diskProfile: request.diskProfile }),
    network: networkAmong(request.alike ?? [], system),
    ...(worldKindOf(request).hasHosts ? {} : { sim: request.sim ?? {} }),
    trace: request.trace ?? true,
    schedule: request.schedule ?? [],
  };
  // The rest is validated first: generating a schedule needs valid numbers.
  const spec = withNetwork(withWorkBudget(parseSpec(draft, 'the test')), system, request.network);
  refuseUnrunnable(spec, system);
  if (request.schedule !== undefined || kinds.length === 0) return spec;
  const schedule = generateSchedule({
    seed,
    kinds,
    nodes: nodesOf(spec),
    durationMs: spec.time * 1000,
    ...generation,
  });
  return { ...spec, schedule: playable(schedule, system, request.alike) };
}

/**
 * The requested kinds, with `all` expanded to those that the system supports. Throws BadInput for
 * an unsupported one.
 */
function kindsOf(request: TestRequest, system: SystemKind, nodes: number): readonly string[] {
  const { nemesis = [], alike = [system.name] } = request;
  const { name } = system;
  const possible = possibleKinds(system);
  const isPossible = (kind: string) => possible.includes(kind) || !shippedKinds.includes(kind);
  const refused = nemesis.find((kind) => !isPossible(kind));
  if (refused !== undefined) {
    const next = system.faultAdvice === undefined ? '' : `\nnext: ${system.faultAdvice}`;
    throw new BadInput(
      `${name} cannot have the fault ${refused}; allowed: ${possible.join(', ')}${next}`,
    );
  }
  const { name: world, hasHosts } = worldKindOf(request);
  return expandKinds(nemesis, world, offeredByAll(alike)).filter(
    (kind) =>
      kind !== 'none' &&
      isPossible(kind) &&
      (nemesis.includes(kind) || !isExcluded(kind, alike, request.systemOptions)) &&
      (nodes > 1 || nemesis.includes(kind) || !needsPeers(kind)) &&
      (!hasHosts || nemesis.includes(kind) || isKeptHere(kind, alike)),
  );
}

function defaultNodes(system: SystemKind, options: unknown): number {
  const { usualNodes = 5 } = system;
  return system.defaultNodes?.(options, usualNodes) ?? usualNodes;
}

const commonNodes = (names: readonly string[]): number =>
  names.flatMap((name) => systems.get(name)?.fixedNodes ?? [])[0] ?? 5;

const sizeOf = (request: TestRequest, system: SystemKind, options: unknown) => ({
  // Systems under comparison have the same number of nodes.
  nodes:
    request.nodes ??
    (request.alike === undefined ? defaultNodes(system, options) : commonNodes(request.alike)),
  clients: request.clients ?? 10,
  rate: request.rate ?? 200,
  time: request.time ?? 20,
});

const timeoutsOf = (request: TestRequest) => ({
  opTimeoutMs: request.opTimeoutMs ?? timeoutAcross(request.regions, 1000),
  recoveryTimeoutMs: request.recoveryTimeoutMs ?? 15_000,
  checkTimeoutMs:
    request.checkTimeoutMs ??
    60_000 * Math.ceil(Math.max(1, (request.time ?? 0) / longTestSeconds)),
});

/** Adapts a schedule to a system without a leader, and to any with only one style of partition. */
function playable(
  schedule: Schedule,
  { name, leaderless }: SystemKind,
  alike: readonly string[] = [name],
): TestSpec['schedule'] {
  const [cutStyle] = alike.flatMap((one) => systems.get(one)?.cutStyle ?? []);
  return schedule
    .map((entry) => (leaderless === true ? withoutRoles(entry) : entry))
    .map((entry) => (cutStyle === undefined ? entry : withStyle(entry, cutStyle)));
}

const withStyle = (entry: ScheduleEntry, style: CutStyle): ScheduleEntry =>
  'style' in entry.fault ? { ...entry, fault: { ...entry.fault, style } } : entry;

const requiredKinds = ({ require = [] }: TestRequest) =>
  require.map((cell) => cell.replace(/:.*/, ''));

const ownFilesOf = ({ workloadFile }: TestRequest, { file }: SystemKind) => ({
  ...(file === undefined ? {} : { systemFile: file }),
  ...(workloadFile === undefined ? {} : { workloadFile: pathInTest(workloadFile) }),
});

/** The invariants of a built-in algorithm cover its old data. */
function sentinelOf(
  { schedule, finalChecks = [] }: TestRequest,
  { algorithm }: SystemKind,
  kinds: readonly string[],
) {
  const isDisturbed = (schedule ?? kinds).length + finalChecks.length > 0;
  return algorithm === undefined && isDisturbed ? { sentinel: true } : {};
}

/** Fields that are omitted from the spec when they have their defaults. */
const extrasOf = ({
  faultFiles = [],
  check,
  minSuccesses,
  require = [],
  finalChecks = [],
  closedLoop = false,
  oddValues = false,
  bypassProxies,
  regions,
  nodeCpu,
  firstNode = 1,
  outageThresholdMs,
}: TestRequest) => ({
  ...(check === undefined ? {} : { check }),
  ...(minSuccesses === undefined ? {} : { minSuccesses }),
  ...(faultFiles.length > 0 ? { faultFiles: faultFiles.map(faultInTest) } : {}),
  ...(require.length > 0 ? { require } : {}),
  ...(finalChecks.length > 0 ? { finalChecks } : {}),
  ...(closedLoop ? { closedLoop } : {}),
  ...(bypassProxies === undefined ? {} : { bypassProxies }),
  ...(nodeCpu === undefined ? {} : { nodeCpu }),
  ...(regions === undefined ? {} : { regions }),
  ...(oddValues ? { oddValues } : {}),
  ...(outageThresholdMs === undefined ? {} : { outageThresholdMs }),
  ...(firstNode === 1 ? {} : { firstNode }),
});

/**
 * Throws BadInput if the system does not support the world, or simulator options are given for a
 * real cluster.
 */
function refuseOtherWorld(request: TestRequest, system: SystemKind): void {
  const world = worldKindOf(request);
  if (!world.supports(system)) {
    throw new BadInput(`${system.name} cannot be simulated; allowed: --world real`);
  }
  if (world.hasHosts && request.sim !== undefined) {
    throw new BadInput(
      'simulator options were specified for a real cluster.\nnext: add --world sim',
    );
  }
}

/**
 * The options of schedule generation. Throws BadInput for an unknown intensity or an interval out
 * of range.
 */
function generationOf({ intensity, interval, require }: TestRequest) {
  const known = intensities.find((one) => one === intensity);
  if (intensity !== undefined && known === undefined) {
    throw new BadInput(`unknown intensity "${intensity}"; allowed: ${intensities.join(', ')}`);
  }
  if (interval !== undefined && !(interval >= 0.5 && interval <= 3600)) {
    throw new BadInput(`an interval of ${interval} s is not allowed; allowed: 0.5 to 3600 s`);
  }
  return {
    ...(require === undefined ? {} : { require }),
    ...(known === undefined ? {} : { intensity: known }),
    ...(interval === undefined ? {} : { intervalMs: interval * 1000 }),
  };
}

/** Why these nodes do not fit the options; undefined if they do. */
export function misfitIn(
  system: SystemKind,
  nodes: readonly string[],
  options: unknown,
): string | undefined {
  try {
    system.check?.(nodes, options);
    system.roles?.(nodes, options);
    return undefined;
  } catch (error) {
    if (error instanceof RangeError) return error.message;
    throw error;
  }
}

function refuseMisfits(spec: TestSpec, system: SystemKind): void {
  const misfit = misfitIn(system, nodesOf(spec), spec.systemOptions);
  if (misfit === undefined) return;
  throw new BadInput(`${misfit}.\nnext: give other --nodes, or other --system-options`);
}

/**
 * Throws BadInput for regions that do not fit the system, and for targets in an unknown group or
 * region.
 */
export function refuseUnknownGroups(spec: TestSpec, system: SystemKind): void {
  const groups = Object.keys(system.roles?.(nodesOf(spec), spec.systemOptions).groups ?? {});
  refuseUnfitRegions(spec, system, groups);
  groups.push(...new Set(spec.regions?.nodes));
  for (const [index, { target }] of spec.schedule.entries()) {
    const { group } = splitTarget(target);
    if (group === undefined || groups.includes(group)) continue;
    throw new BadInput(
      `[${index}].target of the schedule: ${system.name} has no group${spec.regions ? ' or region' : ''} "${group}"; allowed: ${groups.join(', ') || 'none'}`,
    );
  }
}

/** A fault after the workload would hit an idle cluster, and still count as withstood. */
function refuseTooLate({ schedule, time }: TestSpec): void {
  const late = schedule.flatMap(({ at }, index) =>
    at >= time * 1000 ? [`[${index}].at ${at}`] : [],
  );
  if (late.length === 0) return;
  throw new BadInput(
    `the schedule extends past the workload, which lasts ${time * 1000} ms: ${late.join(', ')}; ` +
      `allowed: at below ${time * 1000}.\nnext: give a longer --time, or move the entries`,
  );
}

/** Returns the system with the capabilities that these options give it. */
export const withOptions = (
  kind: SystemKind,
  options: unknown,
  world: string | undefined,
): SystemKind => ({
  ...kind,
  ...(kind.leaderless && kind.events?.(options, world).logsLeaders && { leaderless: false }),
  ...kind.configured?.(options),
  ...kind.running?.(options),
});

export function isLeaderless({ system, systemOptions, world, inferred }: TestSpec): boolean {
  const kind = systems.get(system);
  if (inferred?.roles) return false;
  return kind !== undefined && withOptions(kind, systemOptions, world).leaderless === true;
}

/**
 * Adapts an entry to a leaderless system: `leader` and `follower` become `one`, and `followers`
 * becomes `majority`.
 */
export function withoutRoles(given: ScheduleEntry): ScheduleEntry {
  const { target, withLeader: _, ...entry } = given;
  if (target === 'leader' || target === 'follower') return { ...entry, target: 'one' };
  return { ...entry, target: target === 'followers' ? 'majority' : target };
}

/** Returns `count` names such as n1 and n2, numbered from `first`. */
export const nodeNames = (count: number, first = 1): string[] =>
  Array.from({ length: count }, (_, i) => `n${i + first}`);

/** The initial members. */
export const nodesOf = ({ nodes, firstNode }: Pick<TestSpec, 'nodes' | 'firstNode'>): string[] =>
  nodeNames(nodes, firstNode);

/**
 * The nodes that a test's schedule may name. That of an episode also describes faults of spares.
 */
export const targetableNodes = (spec: TestSpec): readonly string[] =>
  nodeNames(spec.nodes + (spec.episode?.spares ?? 0), spec.firstNode);
