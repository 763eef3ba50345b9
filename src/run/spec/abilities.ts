/**
 * Which calls a system's clients support. For a user's adapter only a running cluster can tell, so
 * one is started before a batch of runs.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Call } from '#packages/core/client/connection';
import { BadInput, HarnessFailure } from '#packages/core/errors';
import { simulate } from '#packages/core/generator/index';
import { shippedWorkloads } from '#workloads/index';
import { withPurpose } from '#workloads/purpose';
import { canCheckDeletes } from '#workloads/register';
import type { WorkloadKind } from '#workloads/workload';
import {
  type RunningSystem,
  type StartContext,
  type SystemKind,
  systems,
} from '../../systems/index.ts';
import { runProgram } from '../programs/run-program.ts';
import { buildSpec, checkedOptions, misfitIn, nodeNames, type TestRequest } from './build-spec.ts';
import { concealed, revealed } from './credentials.ts';
import { known, workloadNameFor, workloadsOf } from './known.ts';
import { networkFor } from './network-of.ts';
import type { TestSpec } from './spec.ts';
import { asDeclared, storesStructure, type ValueTypes, valueTypesOf } from './value-types.ts';
import { worldKindOf } from './worlds.ts';

/** Whether the clients support this call. */
export type Serves = (call: Call) => boolean;

type Options = Readonly<Record<string, unknown>>;

/** Returns the system's `serves`. Without one, every call is supported. */
export const servesOf =
  (system: Pick<RunningSystem, 'serves'>): Serves =>
  (call) =>
    system.serves?.(call) !== false;

/** The options of a cluster that is started only for inspection. */
export interface Trial {
  readonly systemOptions?: Options | undefined;
  readonly toxiproxy?: string | undefined;
  readonly network?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Starts a small cluster for inspection. `broken` is aborted if the harness fails. */
export async function startAlone(
  kind: SystemKind,
  asked: Trial &
    Pick<StartContext<unknown>, 'folder' | 'onNodeExit'> & { readonly nodes?: number | undefined },
): Promise<{ readonly system: RunningSystem; readonly broken: AbortSignal }> {
  const { folder, toxiproxy = 'auto', signal, onNodeExit } = asked;
  const given = checkedOptions(`options of ${kind.name}`, kind.options, asked.systemOptions ?? {});
  const options = revealed({ system: kind.name, systemOptions: concealed(kind.name, given) });
  const nodes = nodeNames(asked.nodes ?? kind.defaultNodes?.(options, 3) ?? 3);
  const misfit = misfitIn(kind, nodes, options);
  if (misfit !== undefined) throw new BadInput(`${misfit}.\nnext: give other --nodes`);
  const broken = new AbortController();
  const system = await kind.start({
    nodes,
    folder,
    seed: 1,
    options,
    trace: kind.events !== undefined,
    toxiproxy,
    signal: AbortSignal.any([broken.signal, ...(signal ? [signal] : [])]),
    network: networkFor(kind, asked.network),
    shapedLinks: false,
    faultyDisks: false,
    onNodeExit,
    onHarnessFailure: (reason) => broken.abort(new HarnessFailure(reason)),
    onBadInput: (error) => broken.abort(error),
  });
  return { system, broken: broken.signal };
}

/**
 * Undefined unless the system has a user's adapter. Rejects for a system that does not start, whose
 * logs are then kept.
 */
async function inspected<T>(
  name: string,
  trial: Trial,
  inspect: (system: RunningSystem, kind: SystemKind) => Promise<T>,
): Promise<T | undefined> {
  const kind = known(systems, 'system', name);
  if (kind.file === undefined || kind.algorithm !== undefined || kind.ownWorkloads)
    return undefined;
  const folder = mkdtempSync(join(tmpdir(), 'dissent-trial-'));
  try {
    const started = { ...trial, folder, onNodeExit: () => undefined };
    const { system } = await startAlone(kind, started);
    let found: T;
    try {
      found = await inspect(system, kind);
    } finally {
      await system[Symbol.asyncDispose]();
    }
    rmSync(folder, { recursive: true, force: true });
    return found;
  } catch (error) {
    if (error instanceof HarnessFailure || error instanceof BadInput) {
      error.message += `\nThe logs of the nodes are in ${join(folder, 'nodes')}`;
    }
    throw error;
  }
}

/** The workload's options, restricted to the supported calls. */
const fitted = (
  kind: WorkloadKind<unknown, unknown>,
  options: Options,
  serves: Serves,
): Options => ({
  ...options,
  ...kind.fitted?.(kind.options.parse(options), serves),
});

/** A call for each operation that a server may have besides reads and writes. */
const optionalCalls = {
  cas: { f: 'cas', key: 'k0', from: null, to: 0 },
  delete: { f: 'delete', key: 'k0' },
  add: withPurpose('counter', { f: 'add', key: 'c0', delta: 1 }),
  append: withPurpose('list', { f: 'append', key: 'f0', value: 1 }),
  acquire: { f: 'acquire', key: 'm0' },
} as const satisfies Record<string, Call>;

export type OptionalOperation = keyof typeof optionalCalls;

/** The options of `register` whose defaults depend on the system and the test. */
function registerDefaults(spec: TestSpec, system: Pick<RunningSystem, 'serves'>): Options {
  if (spec.workload !== 'register') return {};
  const { name, file, algorithm, nativeWorkloads = [] } = known(systems, 'system', spec.system);
  const { init = null, initFromFirstRead, delete: isAsked } = spec.workloadOptions;
  const isNative = nativeWorkloads.includes('register');
  if (isNative && isAsked === true)
    throw new BadInput(`deletes need a key-value client, but ${name} has a client for register`);
  if (isNative || algorithm !== undefined) return {};
  const deletes =
    file !== undefined &&
    system.serves?.(optionalCalls.delete) === true &&
    canCheckDeletes(spec.consistencyModels) &&
    // A deleted key might read as the initial value.
    init === null &&
    initFromFirstRead !== true;
  return { ...(deletes && { delete: true }), ...(spec.oddValues && { emptyValues: true }) };
}

/** The test, fitted to the calls that the running system supports. */
export const fittedTest = (spec: TestSpec, system: Pick<RunningSystem, 'serves'>): TestSpec => {
  const kind = known(workloadsOf(spec.system), 'workload', spec.workload);
  const options = { ...registerDefaults(spec, system), ...spec.workloadOptions };
  return { ...spec, workloadOptions: fitted(kind, options, servesOf(system)) };
};

/**
 * The request, restricted to the calls that all these systems support, so that they get the same
 * load. Rejects with HarnessFailure for a user's system that does not start.
 */
export async function fittedToAll<
  Request extends Pick<TestRequest, 'workload' | 'workloadOptions' | 'world' | 'sim'>,
>(request: Request, names: readonly string[], trial: Trial): Promise<Request> {
  const { workload: given = 'register', workloadOptions = {} } = request;
  const kindOf = (name: string) => workloadsOf(name).get(workloadNameFor(name, given));
  const kind = names.map(kindOf).find((one) => one?.fitted !== undefined);
  // If a system lacks it, building the test chooses another workload or says why it cannot.
  const isServed = names.every(
    (name) => systems.get(name)?.workloads?.includes(workloadNameFor(name, given)) !== false,
  );
  if (kind === undefined || !isServed) return request;
  const workload = kind.name;
  const abilities: Serves[] = [];
  let simulated = workloadOptions;
  for (const name of new Set(names)) {
    const system = known(systems, 'system', name);
    if (kindOf(name) !== kind || system.nativeWorkloads?.includes(workload) === true) continue;
    if (worldKindOf(request).simulatorOf(system)?.runs === 'in-worker') {
      const spec = buildSpec(
        { system: name, world: 'sim', sim: request.sim, workload, workloadOptions: simulated },
        1,
      );
      const tried = await runProgram({ spec, stopsAtCrash: true, isTrial: true });
      // Deletes that one system gets by default must not be sent to all.
      const { delete: _, ...withoutDeletes } = tried.spec.workloadOptions;
      simulated = 'delete' in simulated ? tried.spec.workloadOptions : withoutDeletes;
      continue;
    }
    const serves = await inspected(name, trial, async (running) => servesOf(running));
    if (serves !== undefined) abilities.push(serves);
  }
  const options = fitted(kind, simulated, (call) => abilities.every((serves) => serves(call)));
  return isDeepStrictEqual(options, workloadOptions)
    ? request
    : { ...request, workloadOptions: options };
}

/** The calls of a workload's first operations. */
function callsOf(kind: WorkloadKind, serves: Serves): readonly Call[] {
  const options = kind.options.parse(fitted(kind, {}, serves));
  const nodes = ['n1', 'n2', 'n3'];
  const workload = kind.create(options, { concurrency: 10, nodes });
  const refuse = () => ({ afterNs: 1e6, completion: { type: 'fail' } as const });
  const { invocations } = simulate(workload.generator, { operationsMax: 60, answer: refuse });
  return invocations.map(({ operation }) => workload.call(operation));
}

/** The shipped workloads that need only supported calls. */
export const workloadsFor = (serves: Serves, native: readonly string[] = []): readonly string[] =>
  [...shippedWorkloads.values()]
    .filter(
      (kind) =>
        native.includes(kind.name) ||
        (kind.needsNativeClient !== true && callsOf(kind, serves).every(serves)),
    )
    .map(({ name }) => name);

/** What the clients of a user's adapter support. */
export interface Supported {
  readonly workloads: readonly string[];
  /** Those in which values may be strings. */
  readonly stringWorkloads: readonly string[];
  /** Those that the key-value client serves without emulation. */
  readonly ownOperations: readonly OptionalOperation[];
  /** The system did not return a string, and does not declare that it stores none. */
  readonly lostString?: true;
}

/** A collection that is stored as one value soon outgrows a smaller `maxValueSize`. */
const collectionBytes = 4096;

/**
 * Derives the workloads and operations that a running system supports from its clients and value
 * types.
 */
export function supportedBy(
  kind: SystemKind,
  system: Pick<RunningSystem, 'serves' | 'emulation'>,
  probed: ValueTypes,
): Supported {
  const { nativeWorkloads = [], workloads: declared, maxValueSize = Infinity } = kind;
  if (kind.ownWorkloads)
    return { workloads: declared ?? [], stringWorkloads: [], ownOperations: [] };
  const { keyValue, native } = asDeclared(probed, kind);
  const lacksStructures = keyValue === 'integers' || maxValueSize < collectionBytes;
  const serves: Serves = (call) =>
    servesOf(system)(call) && !(lacksStructures && storesStructure(call, system));
  const workloads = workloadsFor(serves, nativeWorkloads).filter(
    (one) => declared?.includes(one) !== false,
  );
  const stringWorkloads = workloads.filter((one) =>
    nativeWorkloads.includes(one) ? native.includes(one) : keyValue === 'strings',
  );
  const ownOperations = (Object.keys(optionalCalls) as OptionalOperation[]).filter(
    (f) => servesOf(system)(optionalCalls[f]) && system.emulation?.(optionalCalls[f]) === undefined,
  );
  const lostString = kind.values === undefined && (keyValue === 'integers' || keyValue === 'lists');
  return { workloads, stringWorkloads, ownOperations, ...(lostString && { lostString }) };
}

/**
 * Starts a cluster to find out what its clients support. Undefined for other systems than a user's
 * adapter, which declare what they support.
 */
export const servedBy = (name: string, trial: Trial): Promise<Supported | undefined> =>
  inspected(name, trial, async (system, kind) => {
    // A cluster that was already running must not be put at risk.
    if (system.external) return supportedBy(kind, system, { keyValue: 'unknown', native: [] });
    const { nodes } = system.world;
    const servers =
      kind.roles?.(nodes, kind.options.parse(trial.systemOptions ?? {})).servers ?? nodes;
    return supportedBy(kind, system, await valueTypesOf(system, servers, kind.nativeWorkloads));
  });
