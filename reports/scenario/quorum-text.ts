/** Describes the quorum sizes of a scenario's cluster. */

import type { PlayedScenario } from './types.ts';

type Cluster = Pick<PlayedScenario, 'nodes' | 'voters' | 'quorum' | 'electing'>;

export function quorumWords({ nodes, voters, quorum, electing }: Cluster): string {
  const all = voters?.join(', ') ?? `${nodes.length} nodes`;
  return electing === undefined
    ? `a quorum is ${quorum} of ${all}`
    : `the election quorum is ${electing} of ${all}, and the replication quorum ${quorum}`;
}
