/** Which nodes the faults of a run leave up and connected. */

import { canMakeProgress, type Roles } from '../roles.ts';
import type { Span } from './waits.ts';

export interface AffectedLinks {
  /** Such as `n1->n2`. */
  readonly links: readonly string[];
  /** Whether nothing passes them until the heal, and the fault has no other effect. */
  readonly isCut: boolean;
}

/** An injected fault. Times are in ns since the start of the run. */
export interface PlayedFault {
  /** If omitted, its nodes are down or its links are partitioned. */
  readonly kind?: string;
  readonly resolved: readonly string[];
  readonly affected?: AffectedLinks | undefined;
  /** Without `affected`, it is searched for links, which are written `n1->n2`. */
  readonly detail?: unknown;
  readonly startNs: number;
  readonly endNs: number;
  readonly outcome: { readonly kind: 'installed' | 'skipped' | 'aborted' | 'failed' };
}

/**
 * The links that a custom fault or an older history names. Undefined if it names none, in which
 * case it affects its targets as a whole.
 */
function linksIn(detail: unknown): readonly string[] | undefined {
  if (typeof detail !== 'object' || detail === null) return undefined;
  const links = Object.values(detail).flatMap((value: unknown) =>
    Array.isArray(value) ? value.filter((one) => /^\w+->\w+$/.test(String(one))).map(String) : [],
  );
  return links.length > 0 ? links : undefined;
}

/** The faults that stop a node or a link completely. Any other fault makes its nodes unhealthy. */
const silencing: readonly (string | undefined)[] = [undefined, 'kill', 'power-loss', 'pause'];
const cutting: readonly (string | undefined)[] = [undefined, 'partition'];

interface Connectivity {
  readonly up: readonly string[];
  /** Affected by a fault that neither stops them nor cuts their links. */
  readonly disturbed: ReadonlySet<string>;
  /** A node and its peers that can make progress; empty if there are none. */
  readonly members: readonly string[];
  readonly hears: (receiver: string, sender: string) => boolean;
}

export function connectivityAt(
  nodes: readonly string[],
  faults: readonly PlayedFault[],
  atNs: number,
  roles: Roles,
): Connectivity {
  const down = new Set<string>();
  const cut = new Set<string>();
  const disturbed = new Set<string>();
  for (const { kind, resolved, affected, detail, startNs, endNs, outcome } of faults) {
    if (['skipped', 'aborted'].includes(outcome.kind) || atNs < startNs || atNs >= endNs) continue;
    const links = affected?.links ?? linksIn(detail);
    // Newer connections pass a held one, so its link is neither cut nor healthy.
    const isPlain =
      affected?.isCut ??
      (!Object.hasOwn(Object(detail), 'held') &&
        (links === undefined ? silencing : cutting).includes(kind));
    const touched = links?.flatMap((link) => link.split('->')) ?? resolved;
    if (!isPlain) for (const node of touched) disturbed.add(node);
    else if (links === undefined) for (const node of resolved) down.add(node);
    else for (const link of links) cut.add(link);
  }
  const up = nodes.filter((node) => !down.has(node));
  const hears = (a: string, b: string): boolean => a === b || !cut.has(`${b}->${a}`);
  const linked = (node: string): string[] =>
    up.filter((other) => hears(node, other) || hears(other, node));
  const members = up.map(linked).find((group) => canMakeProgress(group, roles)) ?? [];
  return { up, disturbed, members, hears };
}

/** Time 0, and the times at which a fault began or ended. */
export function changesOf(faults: readonly PlayedFault[], endNs: number): readonly number[] {
  const changes = [
    0,
    // A fault that was aborted midway has still disturbed its targets. Corruption, for example,
    // first stops the node.
    ...faults.flatMap(({ startNs, endNs: over, outcome, resolved }) =>
      outcome.kind === 'skipped' && resolved.length === 0 ? [] : [startNs, over],
    ),
  ].filter((ns) => ns < endNs);
  return [...new Set(changes)].toSorted((a, b) => a - b);
}

/** The disjoint intervals in which no node has links to a quorum. */
export function quorumLosses(
  faults: readonly PlayedFault[],
  rolesAt: (ns: number) => Roles,
): Span[] {
  const times = changesOf(faults, Infinity);
  return times
    .map((fromNs, i) => ({ fromNs, toNs: times[i + 1] ?? Infinity }))
    .filter(({ fromNs }) => {
      const roles = rolesAt(fromNs);
      const nodes = [...new Set([...roles.servers, ...roles.voters])];
      return connectivityAt(nodes, faults, fromNs, roles).members.length === 0;
    });
}
