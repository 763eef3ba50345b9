/** The rule that a healthy cluster responds to its requests. */

import { clientTimeout } from '#packages/core/client/connection';
import { attemptsOf } from '#packages/core/metrics/attempts';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { phaseStartNs } from '../execute/phase-marks.ts';
import type { TestSpec } from '../spec/spec.ts';
import { recordsOf } from './probes.ts';
import type { Evidence, Rule } from './rule.ts';

/**
 * How many requests must be lost under one leadership for a violation. Each connection that a fault
 * has broken may still lose one.
 */
export const fewestLostRequests = 4;

/** Whether the network loses packets even without a fault. */
export const hasBackgroundLoss = ({ sim }: TestSpec): boolean => (sim?.network?.loss ?? 0) > 0;

export interface CalmRequests {
  readonly sent: number;
  /** The node of each request that timed out or was indeterminate. */
  readonly unanswered: readonly string[];
  /** Whether the node has served none of the reads, or of the writes, since the last fault. */
  readonly declines: (node: string, isRead: boolean) => boolean;
}

/** A follower may serve reads and drop every write, so the two are counted apart. */
const accessOf = (node: string, isRead: boolean): string => `${isRead ? 'read' : 'write'} ${node}`;

/**
 * Returns the requests of the history that met no fault, and whose node had served another of
 * their kind since the last one.
 */
export function calmRequestsIn({ spec, history }: Evidence): CalmRequests {
  const attempts = attemptsOf(history);
  const faults = faultWindowsOf(history)
    .filter(({ outcome }) => outcome.kind !== 'skipped')
    .sort((a, b) => b.startNs - a.startNs);
  const mayLoseAny = spec.episode !== undefined || hasBackgroundLoss(spec);
  let calmNs = mayLoseAny ? (phaseStartNs(history, 'final') ?? Infinity) : 0;
  const servedNs = new Map<string, number>();
  const calm = { sent: 0, unanswered: [] as string[] };
  for (let at = 0; at < attempts.length; at += 1) {
    const [fromNs, untilNs] = [attempts.invokeNs[at] ?? 0, attempts.completionNs[at] ?? 0];
    while ((faults.at(-1)?.startNs ?? Infinity) <= fromNs) {
      calmNs = Math.max(calmNs, faults.pop()?.endNs ?? 0);
      servedNs.clear();
    }
    if (fromNs < calmNs || untilNs > (faults.at(-1)?.startNs ?? Infinity)) continue;
    const node = attempts.nodeNames[attempts.node[at] ?? 0] ?? '';
    const access = accessOf(node, attempts.isRead[at] === 1);
    const firstServedNs = servedNs.get(access) ?? Infinity;
    const isServed = attempts.isServed[at] === 1;
    servedNs.set(access, Math.min(firstServedNs, isServed ? untilNs : Infinity));
    if (!isServed && fromNs < firstServedNs) continue;
    calm.sent += 1;
    const { type, error } = isServed ? {} : (attempts.at(at).completion ?? {});
    if (type === 'info' || error?.includes(clientTimeout)) calm.unanswered.push(node);
  }
  return { ...calm, declines: (node, isRead) => servedNs.get(accessOf(node, isRead)) === Infinity };
}

export const requestsAreAnswered: Rule = {
  name: 'requests-are-answered',
  requires:
    'A healthy cluster does not keep [losing requests](liveness.md#lost-requests) under one leader. With open requests, every one that reached a node gets a response.',
  assumes:
    'A node may drop a request in an election, or once its client has left, unless open requests are counted.',
  otherwise: 'liveness failure',
  needs: ['reliable links', 'open requests'],
  check: ({ probes }) => [
    ...recordsOf(probes, 'commits').flatMap(({ owing, fromNs, untilNs }) => {
      const explanation = `${owing.join(', ')} left client requests without a response`;
      return owing.length === 0 ? [] : { explanation, fromNs, untilNs };
    }),
    ...recordsOf(probes, 'answers')
      .filter(({ lost }) => lost >= fewestLostRequests)
      .map(({ node, sent, lost, fromNs, untilNs }) => ({
        explanation: `${lost} of ${sent} requests to ${node} never got a result`,
        suffix:
          ', although they were sent one at a time, the cluster served in between, and no new leader was seen',
        fromNs,
        untilNs,
      })),
  ],
};
