/**
 * Defines the subject of a hunt: the system under test, with a partial test request. Each seed
 * generates whatever the request omits.
 */

import { shippedKinds } from '#nemesis/index';
import { pickFields, withoutUndefined } from '#packages/core/fields';
import type { TestRequest } from '../../run/spec/build-spec.ts';
import { loadFaultFiles } from '../../run/spec/fault-files.ts';
import { known } from '../../run/spec/known.ts';
import { isExcluded, possibleKinds } from '../../run/spec/possible-faults.ts';
import { isWorkloadFile, loadWorkloadFile } from '../../run/spec/workload-files.ts';
import type { Inferred } from '../../system-kind/messages/inferred.ts';
import { systems } from '../../systems/index.ts';

/** The fields of a test request that set its load and its environment. */
export const loadFields = [
  'workloadOptions',
  'clients',
  'rate',
  'closedLoop',
  'time',
  'opTimeoutMs',
  'recoveryTimeoutMs',
  'sim',
  'regions',
  'nodeCpu',
] as const;

const fixedFields = [
  ...loadFields,
  'workloadFile',
  'faultFiles',
  'check',
  'minSuccesses',
  'oddValues',
  'diskProfile',
  'nodes',
  'checkTimeoutMs',
] as const;

/** The fields of a test request that a hunt copies into every test. */
export type FixedParts = Pick<TestRequest, (typeof fixedFields)[number]>;

/** The system under test, and the parts of its tests that are the same for all seeds. */
export interface HuntSubject extends FixedParts {
  readonly system: string;
  /** The adapter or state machine that defines a custom system. */
  readonly systemFile?: string | undefined;
  /**
   * The system's options. Default: random for built-in algorithms, otherwise the system's defaults.
   */
  readonly systemOptions?: Readonly<Record<string, unknown>> | undefined;
  /** The workload of all tests. Default: each seed chooses one that the system supports. */
  readonly workload?: string | undefined;
  /** The workloads to choose from. Default: those that the system declares. */
  readonly workloads?: readonly string[] | undefined;
  /** Whether simulated nodes are native programs. A hunt detects that. */
  readonly isNative?: boolean | undefined;
  /** Whether starting a simulated client takes much CPU time. A hunt detects that. */
  readonly hasCostlyClients?: boolean | undefined;
  /** The time scale of election tests, in ms. A hunt measures it if the system declares none. */
  readonly electionTimeoutMs?: number | undefined;
  /**
   * The workloads in which a user's system stores strings, and so gets large values. A hunt detects
   * them.
   */
  readonly stringWorkloads?: readonly string[] | undefined;
  /**
   * The guarantee to check, which limits the choice of workloads. Default: what the system
   * declares.
   */
  readonly consistencyModels?: readonly string[] | undefined;
  /**
   * The fault kinds to choose from. Default: those that the system must tolerate, and those of
   * `faultFiles`.
   */
  readonly nemesis?: readonly string[] | undefined;
}

/**
 * A subject with the results of the hunt's probe (its trial run) in fields that callers cannot set.
 */
export interface ProbedSubject extends HuntSubject {
  readonly hasCostlyStart?: boolean;
  /** The inferred mapping of protocol messages, which every test gets. */
  readonly inferred?: Inferred | undefined;
  /** Why no mapping could be inferred, and what to do about it. */
  readonly whyUnmapped?: string;
  /** The operations that the clients of a user's adapter serve without emulation. */
  readonly ownOperations?: readonly string[];
  /**
   * Set if the system did not return a string that was written, although it does not declare that
   * it stores none.
   */
  readonly lostString?: true;
}

/**
 * Whether the system accepts string values in this workload. Without a probe, only shipped systems
 * are assumed to.
 */
export const takesStrings = ({ system, stringWorkloads }: HuntSubject, workload: string): boolean =>
  stringWorkloads?.includes(workload) ?? systems.get(system)?.file === undefined;

/** Returns the fixed parts of a subject that are defined. */
export const fixedPartsOf = (subject: FixedParts): FixedParts => pickFields(subject, fixedFields);

/**
 * Registers the custom workload and faults, and returns their names. `workload` may name a file, as
 * on the command line.
 */
export async function loadCustomParts(
  subject: Pick<HuntSubject, 'workload' | 'workloadFile' | 'faultFiles'>,
) {
  const { workload: given, faultFiles = [] } = subject;
  const workloadFile = given !== undefined && isWorkloadFile(given) ? given : subject.workloadFile;
  const workload = workloadFile === undefined ? given : await loadWorkloadFile(workloadFile);
  const kinds = await loadFaultFiles(faultFiles);
  return { named: withoutUndefined({ workload, workloadFile }), kinds };
}

/**
 * Whether a fault kind can reach the system's nodes, and its adapter does not exclude it. That is
 * always true for custom kinds.
 */
export function canHave(name: string, kind: string, options: unknown = {}): boolean {
  if (!shippedKinds.includes(kind)) return true;
  const system = known(systems, 'system', name);
  const parsed = system.running && system.options.safeParse(options).data;
  const running = parsed === undefined ? undefined : system.running?.(parsed);
  const possible = running?.faults ?? possibleKinds(system, options);
  return possible.includes(kind) && !isExcluded(kind, [name], options);
}

/** Returns the system's own defaults for tests, given its options. */
export function defaultsOf({ system, systemOptions = {} }: HuntSubject) {
  const kind = systems.get(system);
  return kind?.configured?.(systemOptions).defaults ?? kind?.defaults;
}
