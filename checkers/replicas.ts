/**
 * Compares replicas. A later write to a register hides an entry that one replica has lost, but its
 * revisions and its contents still show the loss. The evidence is collected during the run, and
 * recorded in one remark at the end of the history.
 */

import { z } from 'zod';
import { remarksIn } from '#packages/core/history/long';
import type { History } from '#packages/core/history/operation';
import { type Observation, observed } from '#packages/core/observation';
import type { Anomaly, CheckResult, ShippedChecker } from './checker.ts';

export const replicasRemark = 'replicas';

const responseSchema = z.object({ node: z.string(), f: z.string(), revision: z.number() });
export type RevisionedResponse = z.infer<typeof responseSchema>;

export const digestSchema = z.object({
  position: z.union([z.string(), z.number()]),
  hash: z.string(),
});

const evidenceSchema = z.object({
  /** The number of responses that had a revision. */
  responses: z.number(),
  /**
   * The first responses whose revision is below that of one that had arrived before their request
   * was sent.
   */
  regressions: z.array(z.object({ earlier: responseSchema, later: responseSchema })),
  /** By node, at rest. */
  digests: z.record(z.string(), digestSchema),
});
export type ReplicaEvidence = z.infer<typeof evidenceSchema>;
export type Digests = ReplicaEvidence['digests'];

/** After one regression, most responses of that node are further ones. */
const regressionsMax = 5;

/** Checks online that revisions never decrease in real-time order, in constant space. */
export class RevisionOrder {
  responses = 0;
  readonly regressions: ReplicaEvidence['regressions'] = [];
  #highest: RevisionedResponse | undefined;

  /** Call it before a request is sent, and its result with the response. */
  invoked(): (response: RevisionedResponse) => void {
    const earlier = this.#highest;
    return (later) => {
      this.responses += 1;
      if (later.revision > (this.#highest?.revision ?? -Infinity)) this.#highest = later;
      if (earlier === undefined || later.revision >= earlier.revision) return;
      if (this.regressions.length < regressionsMax) this.regressions.push({ earlier, later });
    };
  }
}

/** The sets of nodes that are at the same position of the log. Only those can be compared. */
const peersIn = (digests: Digests) =>
  [...Map.groupBy(Object.entries(digests), ([, { position }]) => position).values()].filter(
    (peers) => peers.length > 1,
  );

export const divergentPeers = (digests: Digests) =>
  peersIn(digests).filter((peers) => new Set(peers.map(([, { hash }]) => hash)).size > 1);

function anomaliesIn({ regressions, digests }: ReplicaEvidence): readonly Anomaly[] {
  const diverged = divergentPeers(digests).map((peers) => ({
    name: 'diverged-replicas',
    explanation: `replicas that have applied the log up to ${peers[0]?.[1].position} differ: ${peers.map(([node, { hash }]) => `${node} has ${hash}`).join('; ')}`,
  }));
  const decreased = regressions.map(({ earlier, later }) => ({
    name: 'revision-decreased',
    explanation: `${later.node} responded to a ${later.f} with revision ${later.revision}, although ${earlier.node} had responded to a ${earlier.f} with revision ${earlier.revision} before that request was sent`,
  }));
  return [...diverged, ...decreased].map((anomaly) => ({ ...anomaly, operations: [] }));
}

const remarkIn = (history: History) => remarksIn(history).findLast(({ f }) => f === replicasRemark);

/** Only some adapters report revisions or digests. */
export const hasReplicaEvidence = (history: History): boolean => remarkIn(history) !== undefined;

const observationIn = ({ responses, compared }: CheckResult): Observation =>
  observed(
    { 'revisions compared': Number(responses), 'digests compared': (compared as string[]).length },
    {
      cause: 'no two nodes reported a digest at the same position',
      remedy: "make the adapter's `digest` return the position in the log that the nodes share",
    },
  );

export const replicas = (): ShippedChecker => ({
  name: 'replicas',
  summary: 'revisions never decrease, and replicas at the same position have the same contents',
  observationIn,
  check({ history }): CheckResult {
    const parsed = evidenceSchema.safeParse(remarkIn(history)?.value);
    if (!parsed.success) return { valid: 'unknown', reason: 'no replica evidence was recorded' };
    const { responses, digests } = parsed.data;
    const compared = peersIn(digests).flatMap((peers) => peers.map(([node]) => node));
    const anomalies = anomaliesIn(parsed.data);
    const [first] = anomalies;
    if (first === undefined) return { valid: true, responses, compared };
    return { valid: false, reason: first.explanation, anomalies, responses, compared };
  },
});
