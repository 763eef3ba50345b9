/**
 * Determines what a hunt may do to a system, according to its adapter and this machine: the fault
 * kinds, the cluster sizes and the options that may vary.
 *
 * The subject is the system under test with the user's options, a `HuntSpace` is the field `hunt`
 * of its adapter, and a world is where tests run: in simulation or on real clusters.
 */

import { changesClocks, faults, isOffered, shippedKinds } from '#nemesis/index';
import { huntSpaceOf } from '../../../adapter/hunt-space.ts';
import type { HuntSpace, Options } from '../../../adapter/system.ts';
import { known } from '../../../run/spec/known.ts';
import {
  isExcluded,
  lackHere,
  needsPeers,
  possibleKinds,
  whyExcluded,
} from '../../../run/spec/possible-faults.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { worldKindOf } from '../../../run/spec/worlds.ts';
import { adapterOf, systems } from '../../../systems/index.ts';
import type { HuntSubject } from '../subject.ts';

type World = TestSpec['world'];

/**
 * Returns what a system declares that hunts may vary. Returns undefined unless Dissent starts the
 * nodes from an adapter, or they are durable Maelstrom nodes.
 */
export function declaredSpace({ system, systemOptions = {} }: HuntSubject): HuntSpace | undefined {
  const adapter = adapterOf(system);
  if (adapter === undefined) return systems.get(system)?.configured?.(systemOptions).huntSpace;
  const kind = known(systems, 'system', system);
  const options = kind.options.safeParse(systemOptions);
  // Invalid options are not reported here, but when the test is built.
  if (!options.success || kind.running?.(options.data) !== undefined) return undefined;
  return huntSpaceOf(adapter, options.data as Options);
}

/** The names of the options whose values a hunt chooses, unless the user gives them. */
export function variedOptionNames(subject: HuntSubject): readonly string[] {
  const { options, limits } = declaredSpace(subject) ?? {};
  return [...Object.keys({ ...options, ...limits }), ...(limits ? ['settings'] : [])];
}

/** Whether the system declares 1 as its only cluster size. */
export const isSingleNode = (subject: HuntSubject): boolean =>
  declaredSpace(subject)?.nodes?.every((count) => count === 1) === true;

/**
 * Returns why a default hunt does not use this fault kind, or undefined if it does. A consensus
 * system must survive every fault within its failure model, so only the faults outside it need a
 * declaration.
 */
function whyOmitted(kind: string, subject: HuntSubject, world: World): string | undefined {
  const system = known(systems, 'system', subject.system);
  const space = declaredSpace(subject) ?? {};
  const fault = faults.get(kind);
  const isSupported =
    fault !== undefined &&
    possibleKinds(system, subject.systemOptions).includes(kind) &&
    isOffered(fault, system.offers ?? []);
  if (!isSupported) return 'the adapter does not support it';
  const excluded = whyExcluded(kind, system, subject.systemOptions);
  if (excluded !== undefined) return excluded;
  if (
    (needsPeers(kind) || kind === 'membership') &&
    (subject.nodes ?? Math.max(...(space.nodes ?? [3]))) === 1
  ) {
    return 'there is only one node';
  }
  if (fault.onlyByName && !space.faults?.includes(kind)) {
    return 'the adapter does not declare that this configuration tolerates it';
  }
  if (kind === 'damage' && (subject.nodes ?? 3) < 3) return 'the cluster cannot spare a node';
  return worldKindOf({ world }).hasHosts ? lackHere(kind, subject.system)?.reason : undefined;
}

/** Returns the fault kinds of a hunt that names none. Throws BadInput for an unknown system. */
export function toleratedKinds(subject: HuntSubject, world: World = 'real'): readonly string[] {
  const { system, systemOptions = {} } = subject;
  const kind = known(systems, 'system', system);
  const options = kind.options.safeParse(systemOptions);
  const running = options.success ? kind.running?.(options.data) : undefined;
  if (running !== undefined)
    return running.faults.filter((one) => !isExcluded(one, [system], systemOptions));
  const kinds = shippedKinds.filter((one) => whyOmitted(one, subject, world) === undefined);
  if (kind.algorithm === undefined) return kinds;
  // A built-in algorithm gets no administrative operations, which depend on its options. With
  // leases it also gets no clock faults.
  const isLeased = systemOptions['reads'] === 'lease';
  return kinds.filter((one) => !faults.get(one)?.onRequest && !(isLeased && changesClocks(one)));
}

/** The fault kinds of a hunt: those that the user has named, or else the tolerated ones. */
export const kindsOf = (subject: HuntSubject, world: World): readonly string[] =>
  subject.nemesis ?? toleratedKinds(subject, world);

const defaultNodes = [3, 3, 3, 5, 5];

/**
 * Returns the cluster sizes that a hunt draws from: the user's, or else the declared ones. A single
 * node is excluded if the user has named a fault that needs peers.
 */
export function clusterSizes(subject: HuntSubject, { nodes = defaultNodes }: HuntSpace = {}) {
  if (subject.nodes !== undefined) return [subject.nodes];
  const needsSeveralNodes = subject.nemesis?.some(needsPeers) === true;
  const sizes = nodes.filter((count) => count > 1 || !needsSeveralNodes);
  return sizes.length > 0 ? sizes : defaultNodes;
}

/**
 * Returns the shipped fault kinds that a default hunt does not use, each with the reason. Returns
 * undefined for a hunt that names its kinds, or has no adapter.
 */
export function omittedKinds(
  subject: HuntSubject,
  world: World = 'real',
): Readonly<Record<string, string>> | undefined {
  if (declaredSpace(subject) === undefined || subject.nemesis !== undefined) return undefined;
  return Object.fromEntries(
    shippedKinds.flatMap((kind) => {
      const reason = whyOmitted(kind, subject, world);
      return reason === undefined ? [] : [[kind, reason]];
    }),
  );
}
