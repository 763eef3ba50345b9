/**
 * The rules on old data: the final reads, and the sentinel, which is written once before the
 * faults.
 */

import { quotedError } from '#packages/core/metrics/client-errors';
import { listed } from '#reports/kit/text';
import { afterOperation, afterOutage, duringOutage } from './fault-tolerance.ts';
import { type ProbeRecord, type RecordOf, recordsOf } from './probes.ts';
import type { Rule, Violation } from './rule.ts';

/**
 * The key that is written once, to detect the loss of old data. It has the form of the workloads'
 * keys, which some clients turn into numbers.
 */
export const sentinelKey = 'k9999999';
export const sentinelValue = 77;

type Round = RecordOf<'sentinel'>;

const readsWith = ({ reads }: Round, wanted: Round['reads'][number]['outcome']) =>
  reads.filter(({ outcome }) => outcome === wanted);

/** Where reads may be stale, a replica that lacks what another has may only lag. */
const isLoss = (round: Round): boolean =>
  readsWith(round, 'missing').length >= (round.mayBeStale ? Math.max(1, round.reads.length) : 1);

function occasionOf(round: Round, probes: readonly ProbeRecord[]): string | undefined {
  const before = probes.slice(0, probes.indexOf(round));
  const outage = recordsOf(before, 'outage').at(-1);
  const operation = recordsOf(before, 'operation').at(-1);
  if (round.step === 'operation') return operation && afterOperation(operation);
  return outage && (round.step === 'outage' ? duringOutage(outage) : afterOutage(outage));
}

function violationIn(round: Round, probes: readonly ProbeRecord[]): Violation {
  const missing = readsWith(round, 'missing');
  const nodes = listed([...new Set(missing.map(({ node }) => node))]);
  const when = occasionOf(round, probes);
  const { key = sentinelKey, text } = round.finalRead ?? {};
  return {
    explanation:
      missing[0] === undefined
        ? `reads of ${key} kept failing with ${quotedError(round.reads.at(-1)?.text)}`
        : `${nodes} returned ${missing[0].text} for ${key}`,
    ...(missing.every(({ isStale }) => isStale) && { anomaly: 'stale-read' }),
    ...(when && { when }),
    suffix:
      text !== undefined
        ? `, although the final reads had returned ${text}, and no later write explains that`
        : `, although an earlier read had returned ${sentinelValue}, the only value ever written to that key`,
    fromNs: round.fromNs,
    untilNs: round.untilNs,
  };
}

export const oldDataSurvives: Rule = {
  name: 'old-data-survives',
  requires:
    'The [sentinel](#the-sentinel) keeps its value after the heal, and all keys do through each outage, transfer and membership change.',
  assumes: 'Keys are independent, and are not evicted.',
  otherwise: 'safety violation',
  needs: ['old data'],
  check: ({ probes }) =>
    recordsOf(probes, 'sentinel')
      .filter(isLoss)
      .map((round) => violationIn(round, probes)),
};

export const oldDataIsRead: Rule = {
  name: 'old-data-is-read',
  requires: 'Reads of old data succeed, and stale replicas catch up with it.',
  assumes: 'A replica catches up on a key without a further write to it.',
  otherwise: 'inconclusive',
  needs: ['old data'],
  check: ({ probes }) =>
    recordsOf(probes, 'sentinel')
      .filter((round) => !isLoss(round) && readsWith(round, 'shown').length < round.reads.length)
      .map((round) => violationIn(round, probes)),
};
