/** Which network a test runs on. */

import { faults, powerLoss, shippedKinds } from '#nemesis/index';
import { BadInput } from '#packages/core/errors';
import { type NetworkKind, networkKinds } from '../../cluster/network/network.ts';
import { type SystemKind, systems } from '../../systems/index.ts';
import { warnOnce } from '../warn-once.ts';
import type { TestSpec } from './spec.ts';
import { worldKindOf } from './worlds.ts';

/**
 * The requested network, or the system's default. Throws BadInput if the system does not support
 * it.
 */
export function networkFor(kind: SystemKind, requested: string | undefined): NetworkKind {
  const { networks = ['proxies'], name } = kind;
  const found = networks.find((one) => one === (requested ?? networks[0]));
  if (found !== undefined) return found;
  const isKnown = networkKinds.some((one) => one === requested);
  throw new BadInput(
    isKnown
      ? `${name} cannot run with --network ${requested}; allowed: ${networks.join(', ')}`
      : `unknown network "${requested}"; allowed: ${networkKinds.join(', ')}`,
  );
}

/** Throws BadInput if any network is requested. Call it only for a simulated test. */
export function refuseNetworkInSimulation(requested: string | undefined): void {
  if (requested === undefined) return;
  throw new BadInput(`--network ${requested} is for real clusters.\nnext: use --world real`);
}

/**
 * The test with its network, so that a replay uses the same one. The default, `proxies`, is not
 * written. Throws BadInput.
 */
export function withNetwork(given: TestSpec, kind: SystemKind, requested?: string): TestSpec {
  const { network: recorded, ...spec } = given;
  if (!worldKindOf(spec).hasHosts) {
    refuseNetworkInSimulation(requested);
    return spec;
  }
  if (kind.running?.(spec.systemOptions) !== undefined) {
    if (requested === undefined || requested === 'proxies') return spec;
    throw new BadInput(
      `--network ${requested} is for nodes that Dissent starts, not for a running cluster`,
    );
  }
  const network = networkFor(kind, requested ?? recorded);
  return network === 'proxies' ? spec : { ...spec, network };
}

/**
 * Returns `namespaces` if one of the systems under comparison requires them and `kind` can use
 * them, so that they share a network; otherwise undefined.
 */
export function networkAmong(alike: readonly string[], kind: SystemKind): NetworkKind | undefined {
  const isRequired = alike.some((name) => systems.get(name)?.networks?.[0] === 'namespaces');
  return isRequired ? kind.networks?.find((one) => one === 'namespaces') : undefined;
}

/**
 * Whether regions or a fault may delay, throttle or reset links. What a custom fault does is
 * unknown.
 */
export const mayShapeLinks = ({ schedule, regions }: TestSpec): boolean =>
  regions !== undefined ||
  schedule.some(
    ({ fault: { kind } }) =>
      (faults.get(kind)?.group === 'links' && kind !== 'loss') || !shippedKinds.includes(kind),
  );

/**
 * Whether a power loss leaves connections half-open, which needs namespaces without proxies. A
 * proxy would acknowledge data and keepalive probes on behalf of a node without power.
 */
export const leavesHalfOpen = (spec: TestSpec): boolean =>
  spec.halfOpen !== false && spec.network === 'namespaces' && !mayShapeLinks(spec);

/**
 * Warns once if a real run's power losses will close connections, as a kill does. The connections
 * of built-in nodes are not the user's concern, and Maelstrom nodes have none.
 */
export function warnOfMildPowerLoss(spec: TestSpec, kind: SystemKind): void {
  if (leavesHalfOpen(spec) || spec.halfOpen === false || spec.nodes === 1) return;
  if (
    kind.algorithm ||
    !kind.networks ||
    !spec.schedule.some(({ fault }) => fault.kind === powerLoss.kind)
  )
    return;
  const remedy =
    spec.network === 'namespaces'
      ? 'omit regions, custom faults, slow-link, bandwidth, slicer and reset, which need proxies'
      : `use ${kind.networks?.includes('namespaces') ? '--network namespaces or ' : ''}--world sim`;
  warnOnce(
    `on this network a power loss closes the node's connections, as a kill does; to leave them half-open, ${remedy}`,
  );
}

/** Whether the test may need its links, or the proxies of its clients. */
export const mayTouchLinks = ({ schedule, regions, finalChecks = [] }: TestSpec): boolean =>
  finalChecks.includes('isolation') ||
  regions !== undefined ||
  schedule.some(({ fault: { kind } }) => {
    const group = faults.get(kind)?.group;
    return group === 'cuts' || group === 'links' || !shippedKinds.includes(kind);
  });

/**
 * Whether nodes connect directly: in a closed loop or on request, unless the test needs its links.
 * The proxies would limit the throughput that such a run measures.
 */
export const bypassesProxies = (spec: TestSpec): boolean =>
  (spec.bypassProxies ?? spec.closedLoop) === true && !mayTouchLinks(spec);
