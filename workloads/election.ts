/**
 * The workload of a system that so far only elects. It sends no request to the nodes: its client
 * answers from the roles that they report, so the liveness rules apply to having a leader.
 */

import { z } from 'zod';
import { repeat } from '#packages/core/generator/count';
import type { Invocation } from '#packages/core/history/operation';
import type { Workload, WorkloadKind } from './workload.ts';

/**
 * Succeeds while a leader reaches a quorum, as a write would. A partition may leave a deposed
 * leader beside its successor.
 */
const lead: Invocation = { f: 'lead', value: null };

/** Succeeds at any node if exactly one leads, as it must once the faults have healed. */
export const soleLeader: Invocation = { f: 'sole-leader', value: null };

export const electionWorkload: WorkloadKind<Record<string, never>, Invocation> = {
  name: 'election',
  summary: 'no requests; the cluster must elect one leader',
  options: z.strictObject({}),
  create: (): Workload<Invocation> => ({
    name: 'election',
    claim: 'A connected majority elects a leader, and a deposed leader steps down.',
    generator: repeat(lead),
    probe: soleLeader,
    repeatableWrites: [lead.f],
    call: (op) => op,
    completion: (_, outcome) =>
      outcome.kind === 'ok'
        ? { type: 'ok', value: outcome.result }
        : { type: 'fail', error: outcome.error },
    checkers: [],
  }),
};
