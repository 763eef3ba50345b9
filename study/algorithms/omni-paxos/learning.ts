/** Catch-up requests of a node that lacks decided entries. */

import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import { type OmniPaxos, retryMs } from './core.ts';

/** Whether a catch-up is in progress. */
export const isLearning = <C>(omni: OmniPaxos<C>): boolean =>
  omni.nowMs - omni.learningMs < retryMs(omni);

export function askToLearn<C>(omni: OmniPaxos<C>, from: NodeId): void {
  const { promised: ballot, decided } = omni;
  omni.learningMs = omni.nowMs;
  omni.source = from;
  const chunk = omni.gatherer.wantedOf(from);
  // The entries that the snapshot covers may have arrived by another route meanwhile.
  const isNeeded = chunk !== undefined && chunk.index > decided;
  const request = { kind: 'learn', ballot, decided } as const;
  omni.out.send(from, isNeeded ? { ...request, chunk } : request, 0);
}
