/** Which systems and faults work on this machine, and how to get the others. */

import { faults, isOffered, shippedKinds } from '#nemesis/index';
import { BadInput, HarnessFailure } from '#packages/core/errors';
import { buildsNatively } from '../../adapter/go/server.ts';
import { defaultOptions } from '../../adapter/groups.ts';
import { driverVersion, findServer, requireServer } from '../../adapter/server.ts';
import type { Options, Server, System } from '../../adapter/system.ts';
import { probeNamespaces } from '../../cluster/network/namespaces/namespaces.ts';
import { missingPrerequisite } from '../../cluster/network/namespaces/spaces.ts';
import { abi } from '../../sim/runtime/native/arch/abi.ts';
import { nativeProblem } from '../../sim/runtime/native/launcher.ts';
import { adapterOf, type SystemKind } from '../../systems/index.ts';
import { lackHere, possibleKinds } from '../spec/possible-faults.ts';
import type { TestSpec } from '../spec/spec.ts';
import { routeToLinux } from './linux-route.ts';
import { selfTestProblems } from './self-test.ts';

/** One line of the output of `dissent doctor`. */
export interface Diagnosis {
  readonly name: string;
  readonly works: boolean;
  /** What was found, or what is missing. */
  readonly details: readonly string[];
  /** What to do, as commands where there are any. */
  readonly fixes: readonly string[];
}

type Part = Omit<Diagnosis, 'name'> & { readonly version?: string };

const found = (...details: readonly string[]): Part => ({ works: true, details, fixes: [] });

const missing = (detail: string, fix?: string): Part => ({
  works: false,
  details: [detail],
  fixes: fix === undefined ? [] : [fix],
});

/** Errors carry their advice in a line that begins with `next:`. */
function fromMessage(message: string, fix?: string): Part {
  const [detail = '', advice] = message.split('\nnext: ');
  return missing(detail.replace(/\.$/, ''), fix ?? advice);
}

const isLinux = process.platform === 'linux';

async function tryNamespaces(): Promise<Part> {
  const prerequisite = missingPrerequisite();
  if (prerequisite !== undefined) return fromMessage(prerequisite);
  try {
    await probeNamespaces();
    return found();
  } catch (error) {
    if (error instanceof HarnessFailure) return fromMessage(error.message);
    throw error;
  }
}

async function serverPart(
  system: System,
  server: Server,
  options = defaultOptions(system),
): Promise<Part> {
  try {
    const { file, version } = await requireServer({ ...system, server }, options);
    return { ...found(`${version} at ${file}`), version };
  } catch (error) {
    if (!(error instanceof HarnessFailure || error instanceof BadInput)) throw error;
    return fromMessage(error.message, system.install);
  }
}

function driverParts({ drivers = [] }: System, file: string | undefined): readonly Part[] {
  const versions = drivers.map((name) => [name, driverVersion(name, file)] as const);
  const absent = versions.flatMap(([name, version]) => (version === undefined ? name : []));
  return absent.length === 0
    ? versions.map(([name, version]) => found(`driver ${name} ${version}`))
    : [missing(`missing drivers: ${absent.join(', ')}`, `npm install ${absent.join(' ')}`)];
}

async function diagnoseSystem(kind: SystemKind, namespaces: Promise<Part>): Promise<Diagnosis> {
  const system = adapterOf(kind.name);
  if (system === undefined) return { name: kind.name, ...found('built in') };
  const parts = [
    system.server === undefined
      ? found('its adapter declares no server to look for')
      : await serverPart(system, system.server),
    ...driverParts(system, kind.file),
    ...(system.network === 'namespaces' ? [await namespaces] : []),
    ...(system.addresses === 'shared' && !isLinux ? [missing('it needs Linux')] : []),
  ];
  return {
    name: kind.name,
    works: parts.every(({ works }) => works),
    details: parts.flatMap(({ details }) => details),
    fixes: parts.flatMap(({ fixes }) => fixes),
  };
}

/**
 * A fault works if one of the systems supports it, and the machine has what each of those needs.
 */
function diagnoseFault(name: string, kinds: readonly SystemKind[]): Diagnosis {
  const fault = faults.get(name);
  const supporting = kinds.filter(
    (kind) =>
      fault !== undefined &&
      possibleKinds(kind).includes(name) &&
      isOffered(fault, kind.offers ?? []),
  );
  if (supporting.length === 0) {
    return { name, ...missing(`not supported by ${kinds.map((kind) => kind.name).join(', ')}`) };
  }
  const [lack] = supporting.flatMap((kind) => lackHere(name, kind.name) ?? []);
  return { name, ...(lack === undefined ? found() : missing(lack.reason, lack.remedy)) };
}

async function programPart(system: System, options: Options): Promise<Part> {
  if (!buildsNatively(system, options)) {
    return system.server ? serverPart(system, system.server, options) : found();
  }
  return findServer({ program: 'go' })
    ? found()
    : missing('building this version needs Go', 'install Go');
}

/**
 * What one test of a shipped system lacks on this machine: its server, drivers, network or faults.
 */
export async function diagnoseTest(spec: TestSpec): Promise<Part> {
  const system = adapterOf(spec.system);
  if (system === undefined) return found();
  const kinds = new Set(spec.schedule.map(({ fault }) => fault.kind));
  const server = await programPart(system, spec.systemOptions as Options);
  const parts = [
    server,
    ...driverParts(system, undefined),
    ...((spec.network ?? system.network) === 'namespaces' ? [await tryNamespaces()] : []),
    ...[...kinds]
      .flatMap((kind) => lackHere(kind, spec.system) ?? [])
      .map(({ reason, remedy }) => missing(reason, remedy)),
  ].filter(({ works }) => !works);
  return {
    ...server,
    works: parts.length === 0,
    details: parts.flatMap(({ details }) => details),
    fixes: parts.flatMap(({ fixes }) => fixes),
  };
}

async function nativePart(): Promise<Part> {
  const problem = nativeProblem();
  const details = problem === undefined ? await selfTestProblems() : [problem];
  const status = abi.isExperimental ? `; experimental on ${abi.title}` : '';
  return details.length === 0
    ? found(`tested threads, clocks, randomness and an exact replay${status}`)
    : { works: false, details, fixes: routeToLinux(process) };
}

async function diagnoseSimulation(): Promise<readonly Diagnosis[]> {
  const hasGo = findServer({ program: 'go' }) !== undefined;
  return [
    { name: 'Node programs', ...found() },
    { name: 'Go packages', ...(hasGo ? found() : missing('there is no go on PATH', 'install Go')) },
    { name: 'native programs', ...(await nativePart()) },
  ];
}

/**
 * Finds out which systems, networks, faults and simulators work on this machine. Tries each
 * mechanism for real, and leaves nothing behind.
 */
export async function diagnose(
  kinds: readonly SystemKind[],
): Promise<
  Readonly<Record<'systems' | 'networks' | 'faults' | 'simulation', readonly Diagnosis[]>>
> {
  const namespaces = tryNamespaces();
  const [systems, own, simulation] = await Promise.all([
    Promise.all(kinds.map((kind) => diagnoseSystem(kind, namespaces))),
    namespaces,
    diagnoseSimulation(),
  ]);
  const networks = [
    { name: 'proxies', ...found() },
    { name: 'namespaces', ...own },
  ];
  return {
    systems,
    networks,
    faults: shippedKinds.map((name) => diagnoseFault(name, kinds)),
    simulation,
  };
}
