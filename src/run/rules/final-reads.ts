/** The rules on keys that the final reads gave up on. */

import { quotedError } from '#packages/core/metrics/client-errors';
import { plural } from '#reports/kit/text';
import { phaseStartNs } from '../execute/phase-marks.ts';
import { type RecordOf, type RequestRecord, recordsOf, requestsOf } from './probes.ts';
import type { Evidence, Rule, Violation } from './rule.ts';

const unreadText = ({ count, node, key }: RecordOf<'unread'>): string =>
  `${plural(count, 'key')} remained unread on ${node}: reads of ${key}`;

/** The unread keys whose one read with a long timeout had this outcome. */
const unreadKeys = (
  { probes, history }: Evidence,
  outcome: RequestRecord['outcome'],
): Violation[] =>
  recordsOf(probes, 'unread').flatMap((unread) => {
    const read = requestsOf(probes, 'unread-key').find(({ node }) => node === unread.node);
    if (read?.outcome !== outcome) return [];
    return {
      explanation: `${unreadText(unread)} kept failing with ${quotedError(read.error ?? unread.error)}`,
      fromNs: phaseStartNs(history, 'final') ?? 0,
      untilNs: read.untilNs,
    };
  });

export const dataIsReadable: Rule = {
  name: 'data-is-readable',
  requires: 'The clients of every node can read every key of the run.',
  assumes: 'Only a corrupted node may refuse a key.',
  otherwise: 'liveness failure',
  check: (evidence) => unreadKeys(evidence, 'failed'),
};

export const finalReadsInTime: Rule = {
  name: 'final-reads-in-time',
  requires: '`--op-timeout` suffices for the final reads.',
  assumes: 'Nothing.',
  otherwise: 'idle',
  check: (evidence) =>
    unreadKeys(evidence, 'served').map(({ explanation }) => ({
      explanation: `${explanation}, but one succeeded with a longer timeout: raise --op-timeout`,
    })),
};

export const replicasServeReads: Rule = {
  name: 'replicas-serve-reads',
  requires:
    'Under `eventual` consistency, every node serves its final reads itself, unless only the leader serves reads.',
  assumes: 'Every node has every key.',
  otherwise: 'inconclusive',
  check: ({ probes }) =>
    recordsOf(probes, 'unread').flatMap((unread) =>
      unread.redirectedTo === undefined
        ? []
        : { explanation: `${unreadText(unread)} were still redirected to ${unread.redirectedTo}` },
    ),
};
