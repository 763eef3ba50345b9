/** The faults that are in effect in an episode, and what they do to its nodes and links. */

import type { FaultSpec } from '#nemesis/schedule/schedule';
import type { Unsynced } from '#nemesis/world/world';
import type { EpisodeNode } from './node.ts';

export interface Fault {
  /** The ID of the action that injected the fault. */
  readonly id: number;
  readonly spec: FaultSpec;
  /** The targets that the fault could affect when it was injected. */
  readonly nodes: readonly EpisodeNode[];
  /** The directed links that the fault blocks, as pairs of sender and recipient. */
  readonly cuts: readonly (readonly [EpisodeNode, EpisodeNode])[];
}

/** Returns what a crash does to unsynced writes, or undefined if the fault is not a crash. */
export function unsyncedIn(spec: FaultSpec): Unsynced | undefined {
  if (spec.kind === 'kill' || spec.kind === 'upgrade') return 'kept';
  if (spec.kind !== 'power-loss') return undefined;
  return spec['unsynced'] === 'torn' ? 'torn' : 'lost';
}

/** Whether a fault of this kind can affect the node now. */
export const canAffect = ({ kind }: FaultSpec, node: EpisodeNode): boolean =>
  kind === 'partition' || (kind === 'pause' ? node.isRunning : node.isUp);

/**
 * Returns the links that a partition blocks: those listed in its `cuts`, or else those between its
 * targets and the other nodes.
 */
export function cutsOf(
  spec: FaultSpec,
  targets: readonly EpisodeNode[],
  all: readonly EpisodeNode[],
): Fault['cuts'] {
  if (spec.kind !== 'partition') return [];
  const { direction = 'both', cuts } = spec as { direction?: string; cuts?: string[][] };
  const isListed = (a: EpisodeNode, b: EpisodeNode): boolean =>
    cuts
      ? cuts.some(([from, to]) => from === a.name && to === b.name)
      : targets.includes(a) && !targets.includes(b);
  const links: [EpisodeNode, EpisodeNode][] = [];
  for (const from of all) {
    for (const to of all) {
      const isCut =
        (direction !== 'in' && isListed(from, to)) || (direction !== 'out' && isListed(to, from));
      if (isCut) links.push([from, to]);
    }
  }
  return links;
}
