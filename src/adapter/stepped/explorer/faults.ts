/** The faults that are in effect in an episode, and what they do to its nodes and links. */

import type { FaultSpec } from '#nemesis/schedule/schedule';
import type { Unsynced } from '#nemesis/world/world';
import type { WorldNode } from './node.ts';

export interface Fault {
  /** Of the action that injected it. */
  readonly id: number;
  readonly spec: FaultSpec;
  /** Those of its targets that it could affect. */
  readonly nodes: readonly WorldNode[];
  /** The links that it blocks, each from one node to another. */
  readonly cuts: readonly (readonly [WorldNode, WorldNode])[];
}

/** Returns what a crash does to unsynced writes; undefined for any other fault. */
export function unsyncedIn(spec: FaultSpec): Unsynced | undefined {
  if (spec.kind === 'kill' || spec.kind === 'upgrade') return 'kept';
  if (spec.kind !== 'power-loss') return undefined;
  return spec['unsynced'] === 'torn' ? 'torn' : 'lost';
}

/** Whether a fault of this kind can affect the node now. */
export const canAffect = ({ kind }: FaultSpec, node: WorldNode): boolean =>
  kind === 'partition' || (kind === 'pause' ? node.isRunning : node.isUp);

/** The links of a partition: its `cuts`, or else those between its targets and the other nodes. */
export function cutsOf(
  spec: FaultSpec,
  targets: readonly WorldNode[],
  all: readonly WorldNode[],
): Fault['cuts'] {
  if (spec.kind !== 'partition') return [];
  const { direction = 'both', cuts } = spec as { direction?: string; cuts?: string[][] };
  const isListed = (a: WorldNode, b: WorldNode): boolean =>
    cuts
      ? cuts.some(([from, to]) => from === a.name && to === b.name)
      : targets.includes(a) && !targets.includes(b);
  const links: [WorldNode, WorldNode][] = [];
  for (const from of all) {
    for (const to of all) {
      const isCut =
        (direction !== 'in' && isListed(from, to)) || (direction !== 'out' && isListed(to, from));
      if (isCut) links.push([from, to]);
    }
  }
  return links;
}
