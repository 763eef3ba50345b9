/** The evidence of faults on a node's processes: they reached its server, not only a wrapper. */

import { type Counts, missed, type Observation } from '#packages/core/observation';
import type { Observe } from '../fault.ts';
import type { Node, World } from '../world/world.ts';

/** Undefined unless one of these nodes has a server that faults do not reach. */
export function missedServer({ meters }: World, nodes: readonly Node[]): Observation | undefined {
  const node = nodes.find((one) => meters?.hasForeignServer?.(one));
  if (node === undefined) return undefined;
  return missed({
    cause: `it reached only a wrapper: the process that listens on the client port of ${node} is not a descendant of the node's command`,
    remedy: 'let `command` run the server itself, in the foreground; for containers set `engine`',
  });
}

/** For signals whose effect the world has verified. */
export const signalled =
  (world: World, nodes: readonly Node[], counts: () => Counts): Observe =>
  () =>
    missedServer(world, nodes) ?? { kind: 'observed', counts: counts() };
