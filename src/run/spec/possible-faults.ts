/** Which faults a system supports: in general, on this machine and on remote hosts. */

import { clientCut, type Fault, faults, powerLoss, shippedKinds } from '#nemesis/index';
import { transfer } from '#nemesis/transfer';
import type { NodePart } from '#nemesis/world/world';
import { BadInput, HarnessFailure } from '#packages/core/errors';
import { exclusionsOf } from '../../adapter/hunt-space.ts';
import type { System } from '../../adapter/system.ts';
import { type MissingSupport, missingSupportFor } from '../../cluster/machine-support.ts';
import { adapterOf, type SystemKind, systems } from '../../systems/index.ts';
import { warnOnce } from '../warn-once.ts';
import { known } from './known.ts';
import type { TestSpec } from './spec.ts';
import { worldKindOf } from './worlds.ts';

const reaches = ({ part }: Pick<Fault, 'part'>, parts: readonly NodePart[]): boolean =>
  part === undefined || parts.includes(part);

/** The shipped fault kinds that the system does not rule out. */
export function possibleKinds(system: SystemKind, options: unknown = {}): readonly string[] {
  const { faults: named, parts } = { ...system, ...system.configured?.(options) };
  return (named ?? shippedKinds).filter((kind) => {
    const fault = faults.get(kind);
    return fault === undefined || parts === undefined || reaches(fault, parts);
  });
}

/** These may kill a node as part of their work. */
const killing = ['power-loss', 'disk', 'damage', 'upgrade', 'membership'];

/** The entry of the system's `excludeFaults` that covers this kind, if there is one. */
function exclusionOf(kind: string, system: string, options: unknown): string | undefined {
  const adapter = adapterOf(system);
  const excluded = adapter === undefined ? [] : exclusionsOf(adapter, options);
  if (excluded.includes(kind)) return kind;
  return killing.includes(kind) && excluded.includes('kill') ? 'kill' : undefined;
}

/** Whether the adapter of any of these systems excludes the kind. */
export const isExcluded = (kind: string, names: readonly string[], options?: unknown): boolean =>
  names.some((system) => exclusionOf(kind, system, options) !== undefined);

/** Says what excludes the kind: the adapter or its stage. Undefined if nothing does. */
export function whyExcluded(
  kind: string,
  { name, implemented }: SystemKind,
  options: unknown,
): string | undefined {
  const entry = exclusionOf(kind, name, options);
  if (entry === undefined) return undefined;
  return `${entry === 'kill' && implemented ? `\`implemented: ${implemented}\`` : 'the adapter'} excludes it`;
}

/**
 * Why a test must not have this kind even if the user names it; undefined if it may. Users cannot
 * edit a shipped adapter, so they may name its excluded faults to see what the system loses. Only
 * some membership changes restart a node, so `kill` does not forbid naming them.
 */
export function whyForbidden(
  kind: string,
  { name, file, implemented }: SystemKind,
  options: unknown,
): string | undefined {
  const entry = exclusionOf(kind, name, options);
  if (entry === undefined || file === undefined) return undefined;
  const by = entry === 'kill' && implemented ? `, through \`implemented: ${implemented}\`,` : '';
  if (entry === kind) return `the adapter of ${name}${by} excludes the fault ${kind}`;
  if (kind === 'membership') return undefined;
  return `the adapter of ${name}${by} excludes the fault ${entry}, and with it ${kind}`;
}

/** Throws BadInput if the test has a forbidden fault, and warns of any other excluded one. */
export function refuseExcluded(
  test: Pick<TestSpec, 'system' | 'systemOptions' | 'nemesis' | 'schedule'>,
): void {
  const { nemesis, schedule, systemOptions } = test;
  const system = known(systems, 'system', test.system);
  for (const kind of new Set([...nemesis, ...schedule.map(({ fault }) => fault.kind)])) {
    const reason = whyForbidden(kind, system, systemOptions);
    if (reason !== undefined) {
      throw new BadInput(
        `${reason}.\nnext: omit that fault; or, if the system should survive it, remove it from \`excludeFaults\``,
      );
    }
    if (exclusionOf(kind, system.name, systemOptions) === kind)
      warnOnce(`with these options, ${system.name} does not promise to survive the fault ${kind}`);
  }
}

/**
 * Whether the fault acts on links between nodes or moves the leadership, which a single node rules
 * out.
 */
export function needsPeers(kind: string): boolean {
  const group = faults.get(kind)?.group;
  if (kind === transfer.kind) return true;
  return (group === 'cuts' || group === 'links') && kind !== clientCut.kind;
}

/** The kinds that are unavailable on remote hosts. New nodes would have no host there. */
export const impossibleOnHosts = (
  kinds: readonly string[],
  { partsOnHosts = [] }: SystemKind,
): readonly string[] =>
  [...new Set(kinds)].filter((kind) => {
    const fault = faults.get(kind);
    return fault !== undefined && (fault.spares !== undefined || !reaches(fault, partsOnHosts));
  });

/**
 * Throws BadInput for faults that need control of the nodes, if the options select a cluster that
 * is already running.
 */
export function refuseOnRunningCluster(
  system: SystemKind,
  options: unknown,
  kinds: readonly string[],
): void {
  const allowed = system.running?.(options)?.faults;
  const refused = kinds.find((kind) => shippedKinds.includes(kind) && !allowed?.includes(kind));
  if (allowed === undefined || refused === undefined) return;
  throw new BadInput(
    `${system.name} cannot have the fault ${refused}: the cluster is already running, so Dissent controls neither its processes nor the links between them; allowed: ${allowed.join(', ')}.\n` +
      `next: inject it with a command, such as --fault 'restart=./restart.sh'; see docs/running-clusters.md`,
  );
}

/**
 * What this machine lacks to inject the fault into a real cluster of the system. Built-in nodes
 * need nothing.
 */
export function lackHere(kind: string, system: string): MissingSupport | undefined {
  const adapter: Partial<System> | undefined = system === 'maelstrom' ? {} : adapterOf(system);
  if (adapter === undefined || adapter.engine !== undefined) return undefined;
  const part = faults.get(kind)?.part;
  if (part === 'clock')
    return adapter.clock === 'none' ? undefined : missingSupportFor(adapter.clock ?? 'process');
  const needsMount = part === 'disk' || kind === powerLoss.kind;
  return needsMount && adapter.disk !== 'none' ? missingSupportFor('mount') : undefined;
}

/**
 * For kinds that the user has not named: whether this machine can inject it into all these systems.
 * If not, warns once.
 */
export function isKeptHere(kind: string, names: readonly string[]): boolean {
  const [lack] = names.flatMap((system) => lackHere(kind, system) ?? []);
  if (lack === undefined) return true;
  warnOnce(`the fault ${kind} is omitted on this machine: ${lack.reason}`);
  return false;
}

/**
 * Throws HarnessFailure if the schedule of a real test has a fault that this machine cannot inject.
 */
export function refuseUnsupportedHere({ world, system, schedule }: TestSpec): void {
  if (!worldKindOf({ world }).hasHosts) return;
  for (const kind of new Set(schedule.map(({ fault }) => fault.kind))) {
    const lack = lackHere(kind, system);
    if (lack === undefined) continue;
    const remedy = lack.remedy === undefined ? '' : `${lack.remedy}, or `;
    throw new HarnessFailure(
      `this machine cannot inject ${kind} into ${system}: ${lack.reason}.\nnext: ${remedy}omit that fault; see docs/fault-support.md`,
    );
  }
}
