/**
 * The workloads that episodes can run: those in which each operation is a single request to a
 * stepped node.
 */

import { consensus } from '#workloads/consensus';
import { counter } from '#workloads/counter';
import { withEncoding } from '#workloads/encoding';
import { register } from '#workloads/register';
import { setFullWorkload } from '#workloads/set-full';
import type { Workload, WorkloadKind } from '#workloads/workload';
import type { Setup } from './setup.ts';

interface EpisodeWorkload {
  readonly kind: Pick<WorkloadKind, 'create'>;
  /** The operations that a node must declare. */
  readonly needs: readonly string[];
  /** The prefix of the workload's keys, as in its own generator and final reads. */
  readonly prefix: string;
}

export const episodeWorkloads: Readonly<Record<string, EpisodeWorkload>> = {
  register: { kind: register, needs: ['read', 'write'], prefix: 'k' },
  counter: { kind: counter, needs: ['read', 'add'], prefix: 'c' },
  'set-full': { kind: setFullWorkload, needs: ['read', 'append'], prefix: 'f' },
  consensus: { kind: consensus, needs: ['decide'], prefix: 'd' },
};

/** Returns the workload that converts the operations of these episodes to requests, and back. */
export function workloadIn(setup: Setup): Workload {
  const { workload, workloadOptions, clients: concurrency, nodes } = setup;
  const kind = episodeWorkloads[workload]?.kind;
  if (kind === undefined) throw new RangeError(`an episode cannot run the workload ${workload}`);
  return withEncoding(kind.create(workloadOptions, { concurrency, nodes }), setup) as Workload;
}
