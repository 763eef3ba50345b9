/** The fault space of a test: the faults, nodes and events from which its schedule is generated. */

import { changesClocks, type Fault, faultsOf, isOffered } from '#nemesis/index';
import type { FaultSpec } from '#nemesis/schedule/schedule';
import type { Trigger } from '#nemesis/schedule/trigger';
import type { CutStyle } from '#nemesis/world/world';
import { expendable } from '#packages/core/roles';
import { isLeaderless, nodesOf } from '../../../run/spec/build-spec.ts';
import { hasSimulatedSockets } from '../../../run/spec/fault-parameters.ts';
import { known } from '../../../run/spec/known.ts';
import { rolesOf } from '../../../run/spec/roles.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { canObserve, eventNamesOf } from '../../../run/triggers/observable.ts';
import { adapterOf, systems } from '../../../systems/index.ts';

/** What may be added to the schedule of a test. */
export interface FaultSpace {
  readonly faults: readonly Fault[];
  readonly nodes: readonly string[];
  /** The election timeout, ms. */
  readonly t: number;
  /** The mean latency between nodes in ms, if the whole test has slow links. */
  readonly hopMs?: number;
  /** Whether a partition can hold single connections. */
  readonly holdsConnections?: boolean;
  readonly isLeaderless: boolean;
  /** The triggers that are known before the test has run. */
  readonly triggers: readonly Trigger[];
  /** How many nodes can crash permanently without losing the quorum. */
  readonly spare: number;
  /** The optional membership changes that the system's adapter supports, if it has an adapter. */
  readonly changes?: { readonly canDemote: boolean; readonly canRejoin: boolean };
  /** The only style of partition, if the system supports no other. */
  readonly cutStyle?: CutStyle | undefined;
}

export const diskTriggers = (['write', 'fsync', 'rename'] as const).map((disk) => ({ disk }));

/** A trigger for each protocol event that the test can observe. */
export const eventTriggers = (spec: TestSpec): readonly Trigger[] =>
  canObserve('event', spec) ? eventNamesOf(spec).map((event) => ({ event })) : [];

/** How many nodes of a test can be down without losing the quorum. */
export const spareOf = (spec: TestSpec): number => expendable(nodesOf(spec), rolesOf(spec)).length;

/** Returns the fault space of a test, with those of `kinds` that its system supports. */
export function faultSpaceOf(
  spec: TestSpec,
  kinds: readonly string[],
  t: number,
  triggers: readonly Trigger[],
): FaultSpace {
  const system = known(systems, 'system', spec.system);
  // A test with leases gets no clock faults, which could add up to more than the drift that leases
  // allow for.
  const isLeased = spec.systemOptions['reads'] === 'lease';
  const adapter = adapterOf(spec.system);
  return {
    faults: faultsOf(kinds).filter(
      (fault) => isOffered(fault, system.offers ?? []) && !(isLeased && changesClocks(fault.kind)),
    ),
    nodes: nodesOf(spec),
    t,
    isLeaderless: isLeaderless(spec),
    triggers,
    holdsConnections: hasSimulatedSockets(spec),
    spare: spareOf(spec),
    cutStyle: system.cutStyle,
    ...(adapter && {
      changes: { canDemote: adapter.demote !== undefined, canRejoin: adapter.rejoin !== undefined },
    }),
  };
}

export const allows = ({ faults }: FaultSpace, kind: string): boolean =>
  faults.some((fault) => fault.kind === kind);

/** Keeps the faults whose kind the space has. */
export const allowedOf = (choices: readonly FaultSpec[], space: FaultSpace): readonly FaultSpec[] =>
  choices.filter(({ kind }) => allows(space, kind));

/** Returns the first trigger of the space for any of these events or disk operations. */
export const triggerOf = ({ triggers }: FaultSpace, ...names: string[]): Trigger | undefined =>
  triggers.find(({ event, disk }) => names.includes(event ?? disk ?? ''));

// The following predicates are the `needs` of sequences.
export function has(...kinds: readonly string[]): (space: FaultSpace) => boolean {
  return (space) => kinds.some((kind) => allows(space, kind));
}
export const canCrash = has('kill', 'power-loss');
export const hasReplicas = ({ nodes }: FaultSpace): boolean => nodes.length > 2;
export const canIsolate = (space: FaultSpace): boolean =>
  hasReplicas(space) && allows(space, 'partition');
