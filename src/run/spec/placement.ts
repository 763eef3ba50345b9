/** Which node each client of a test uses, and the regions of both. */

import { BadInput } from '#packages/core/errors';
import { longestRttMs, type Regions, regionOfNode, rttBetween } from '#packages/core/regions';
import type { SystemKind } from '../../system-kind/system.ts';
import type { TestSpec } from './spec.ts';

type Placed = Pick<TestSpec, 'regions' | 'firstNode'>;

const cyclic = (list: readonly string[], index: number): string =>
  list[index % list.length] as string;

/**
 * Returns the server of a client thread. Client threads take turns among the servers; those with a
 * region of their own, among the nearest servers.
 */
export function nodeOfClient(
  { regions, firstNode }: Placed,
  servers: readonly string[],
  thread: number,
): string {
  if (regions?.clients === undefined) return cyclic(servers, thread);
  const { clients } = regions;
  const region = cyclic(clients, thread);
  const distances = servers.map((node) =>
    rttBetween(regions, region, regionOfNode(regions, node, firstNode)),
  );
  const least = Math.min(...distances);
  const countIn = (list: readonly string[]): number => list.filter((one) => one === region).length;
  const earlier =
    Math.floor(thread / clients.length) * countIn(clients) +
    countIn(clients.slice(0, thread % clients.length));
  return cyclic(
    servers.filter((_, i) => distances[i] === least),
    earlier,
  );
}

/** The node of each client thread. */
export const nodesOfClients = (spec: TestSpec, servers: readonly string[]): readonly string[] =>
  Array.from({ length: spec.clients }, (_, thread) => nodeOfClient(spec, servers, thread));

/** Returns a client thread's region: its turn in `regions.clients`, or else that of its node. */
export const regionOfClient = (
  regions: Regions,
  { firstNode }: Placed,
  thread: number,
  node: string,
): string =>
  regions.clients === undefined
    ? regionOfNode(regions, node, firstNode)
    : cyclic(regions.clients, thread);

/** The nodes of each region that can have some; empty without regions. */
export const nodesByRegion = (
  { regions, firstNode }: Placed,
  nodes: readonly string[],
): Readonly<Record<string, readonly string[]>> =>
  Object.fromEntries(
    regions?.nodes.map((name) => [
      name,
      nodes.filter((node) => regionOfNode(regions, node, firstNode) === name),
    ]) ?? [],
  );

/**
 * Throws BadInput for regions that cannot apply, or under which a correct system would fail.
 * `groups` are the system's node groups.
 */
export function refuseUnfitRegions(
  { regions, systemOptions, opTimeoutMs }: TestSpec,
  system: SystemKind,
  groups: readonly string[],
): void {
  if (regions === undefined) return;
  if (system.running?.(systemOptions) !== undefined) {
    throw new BadInput(
      '--regions is for nodes that Dissent starts: it cannot delay the links of a running cluster',
    );
  }
  const taken = regions.nodes.find((name) => groups.includes(name));
  if (taken !== undefined) {
    throw new BadInput(
      `the region ${taken} has the name of a node group of ${system.name}.\nnext: rename the region`,
    );
  }
  const { electionTimeoutMs } = systemOptions;
  const betweenNodesMs = longestRttMs({ ...regions, clients: undefined });
  if (typeof electionTimeoutMs === 'number' && electionTimeoutMs <= betweenNodesMs) {
    throw new BadInput(
      `the election timeout of ${system.name}, ${electionTimeoutMs} ms, does not cover a round trip between regions of ${betweenNodesMs} ms.\n` +
        `next: set the system option electionTimeoutMs, such as to ${Math.ceil(5 * betweenNodesMs)}`,
    );
  }
  const longestMs = longestRttMs(regions);
  if (opTimeoutMs > 2 * longestMs) return;
  throw new BadInput(
    `the operation timeout, ${opTimeoutMs} ms, does not cover two round trips between regions of ${longestMs} ms.\nnext: raise --op-timeout`,
  );
}
