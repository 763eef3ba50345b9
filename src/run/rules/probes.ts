/**
 * The records of `probes.jsonl`: what a healed cluster was asked, and how it responded. They hold
 * no verdict. Probes follow the final reads and are not part of the history, so they can neither
 * hide nor cause an anomaly.
 */

import { z } from 'zod';
import { livenessRules } from '../../system-kind/stall.ts';
import { finalChecks, toleranceSchema } from '../../system-kind/tolerance.ts';

const nodes = z.array(z.string()).readonly();
/** Why a correct voter may lag for ever. */
const lagExcuse = z
  .enum([
    'single-applier',
    'distinguished-learner',
    'higher-ballot',
    'log-only-voter',
    'sparse-log',
  ])
  .optional();
const interval = { fromNs: z.number(), untilNs: z.number() };

/** The traits that a system or its environment states. The others are inferred (traits.ts). */
const declaredSchema = z.object({
  leaderOnly: z.enum(['all', 'writes']).optional(),
  tolerance: z.object({ value: toleranceSchema, isDeclared: z.boolean() }).optional(),
  /** Whether every node reports its commit index. */
  reportsCommits: z.boolean(),
});
export type DeclaredTraits = z.infer<typeof declaredSchema>;

const steps = [
  /** One attempt at every node at once. A failure is retried as `healed`. */
  'first',
  'healed',
  /** A key that the final reads gave up on, with a long timeout. */
  'unread-key',
  /** Two nodes in turn, which a leader change cannot explain. */
  'alternation',
  /** At a node whose first attempt another node served. */
  'direct',
  /** An operation that was still failing when the history ended. */
  'repeat',
  /** In a final check: while nodes are down, after their return, and after an operation. */
  'outage',
  'return',
  'operation',
  /** A write that lets a new leader commit the entries of earlier terms. */
  'new-leader',
] as const;

/** A line of `probes.jsonl`. */
export const probeSchema = z.discriminatedUnion('kind', [
  /** `nodes` must make progress. */
  z.object({
    kind: z.literal('start'),
    nodes,
    declared: declaredSchema,
    evidence: z.array(z.string()).readonly().optional(),
  }),
  /** The recovery limit of the records that follow. */
  z.object({ kind: z.literal('limit'), ms: z.number() }),
  /** A request with all of its retries. */
  z.object({
    kind: z.literal('request'),
    step: z.enum(steps),
    node: z.string(),
    f: z.string(),
    key: z.string().optional(),
    isRead: z.boolean(),
    attempts: z.number(),
    /** `departed`: the node turned out to have left the cluster. */
    outcome: z.enum(['served', 'failed', 'silent', 'departed']),
    /** It was served only with an ordinary key and value in place of its own. */
    isSubstitute: z.literal(true).optional(),
    redirectedTo: z.string().optional(),
    error: z.string().optional(),
    ...interval,
  }),
  /** The keys that a node had not served when the final reads gave up, with one of them. */
  z.object({
    kind: z.literal('unread'),
    node: z.string(),
    count: z.number(),
    key: z.string(),
    redirectedTo: z.string().optional(),
    error: z.string().optional(),
  }),
  /** Acknowledged writes of new values, each followed by a successful read. */
  z.object({
    kind: z.literal('read-back'),
    node: z.string(),
    written: z.array(z.number()).readonly(),
    /** The written value that the last read returned, if any. */
    seen: z.number().optional(),
    lastRead: z.string(),
    ...interval,
  }),
  /**
   * One round of reads of the sentinel, or of `finalRead`. `text` is what a read returned instead,
   * or its error.
   */
  z.object({
    kind: z.literal('sentinel'),
    step: z.enum(['healed', 'outage', 'return', 'operation']),
    reads: z.array(
      z.object({
        node: z.string(),
        outcome: z.enum(['shown', 'missing', 'failed']),
        text: z.string().optional(),
        /** It was missing, but a later read showed it. */
        isStale: z.boolean().optional(),
      }),
    ),
    mayBeStale: z.boolean(),
    /** The final read that was repeated, with its result in the history. */
    finalRead: z.object({ key: z.string(), text: z.string() }).optional(),
    ...interval,
  }),
  /** This many final reads were repeated with the expected result. */
  z.object({ kind: z.literal('repeated-reads'), node: z.string(), count: z.number() }),
  /** The state of the replicas when they had converged or stalled. -1: no index was reported. */
  z.object({
    kind: z.literal('commits'),
    indices: z.record(z.string(), z.number()),
    /** The nodes that still owed clients a response. */
    owing: nodes,
    ...interval,
  }),
  /** A replica that neither stored nor committed anything during these acknowledged writes. */
  z.object({
    kind: z.literal('idle-replica'),
    node: z.string(),
    writes: z.number(),
    excuse: lagExcuse,
    ...interval,
  }),
  /** The voters as each member reported them, when they agreed or the time was up. */
  z.object({ kind: z.literal('members'), views: z.record(z.string(), nodes), ...interval }),
  /** A calm period, with its first and its last leader. */
  z.object({
    kind: z.literal('idle'),
    before: z.string(),
    after: z.string(),
    elections: z.number(),
    /** Whether the leader had to stay, even without a declaration of `stableLeader`. */
    mustStay: z.boolean().optional(),
    /** How many of those elections a node won that was already the leader. */
    renewals: z.number().optional(),
    isUnderLoad: z.boolean().optional(),
    ...interval,
  }),
  /** The calls of a program's own clients that had not returned when the wait for them ended. */
  z.object({
    kind: z.literal('calls'),
    open: z.array(z.object({ client: z.string(), f: z.string(), key: z.string() })).readonly(),
    ...interval,
  }),
  /** Requests that were sent one at a time. `lost` counts those under the last leadership. */
  z.object({
    kind: z.literal('answers'),
    node: z.string(),
    sent: z.number(),
    lost: z.number(),
    ...interval,
  }),
  /** A new node that exited, with its last log line. */
  z.object({ kind: z.literal('failed-join'), node: z.string(), line: z.string() }),
  /** A final check begins. The records until the next one are its own. */
  z.object({ kind: z.literal('check'), name: z.enum(finalChecks) }),
  z.object({
    kind: z.literal('check-skipped'),
    name: z.enum(finalChecks),
    cause: z.string(),
    remedy: z.string(),
    isOptional: z.boolean().optional(),
  }),
  z.object({ kind: z.literal('check-error'), name: z.enum(finalChecks), error: z.string() }),
  /** `primary` led before these nodes were stopped. */
  z.object({
    kind: z.literal('outage'),
    down: nodes,
    fault: z.enum(['kill', 'pause', 'partition']),
    primary: z.string().optional(),
  }),
  /** During the last outage, the leader was asked to transfer leadership to this absent node. */
  z.object({ kind: z.literal('futile-transfer'), node: z.string() }),
  /** The highest commit index of a node that returned when the others had reached `goal`. */
  z.object({
    kind: z.literal('catch-up'),
    node: z.string(),
    index: z.number(),
    goal: z.number(),
    isUnderLoad: z.boolean(),
    ...interval,
  }),
  /** The highest index that a voter applied, after another had applied `goal`. */
  z.object({
    kind: z.literal('applied'),
    node: z.string(),
    index: z.number(),
    goal: z.number(),
    excuse: lagExcuse,
    /** Nothing shows that the system has the design that the excuse is for. */
    isDoubtful: z.boolean().optional(),
    ...interval,
  }),
  /** `nodes`: the new leader, or the new members. It was confirmed unless it has an error. */
  z.object({
    kind: z.literal('operation'),
    operation: z.enum(['transfer', 'membership']),
    nodes,
    error: z.string().optional(),
    ...interval,
  }),
  /** A defect that was found in the memory of a simulated built-in node. */
  z.object({
    kind: z.literal('inspection'),
    rule: z.enum(livenessRules),
    explanation: z.string(),
    ...interval,
  }),
  /** Stepped nodes stalled with the test's own steps, so this run has short ones from then on. */
  z.object({ kind: z.literal('short-steps'), fromNs: z.number() }),
  z.object({ kind: z.literal('end') }),
]);

export type ProbeRecord = z.infer<typeof probeSchema>;
export type RecordOf<Kind extends ProbeRecord['kind']> = Extract<ProbeRecord, { kind: Kind }>;
export type RequestRecord = RecordOf<'request'>;
/** The part of the final phase in which a probe was sent. */
export type Step = RequestRecord['step'];

export const recordsOf = <Kind extends ProbeRecord['kind']>(
  probes: readonly ProbeRecord[],
  kind: Kind,
): RecordOf<Kind>[] => probes.filter((one): one is RecordOf<Kind> => one.kind === kind);

export const requestsOf = (probes: readonly ProbeRecord[], step: Step): RequestRecord[] =>
  recordsOf(probes, 'request').filter((one) => one.step === step);

/** Returns the requests of this step that failed or got no response. */
export const unservedIn = (probes: readonly ProbeRecord[], step: Step): RequestRecord[] =>
  requestsOf(probes, step).filter(({ outcome }) => outcome === 'failed' || outcome === 'silent');

/** The nodes that served their first probe of this kind themselves. */
export function firstResponders(probes: readonly ProbeRecord[], isRead: boolean): string[] {
  const alike = requestsOf(probes, 'first').filter((one) => one.isRead === isRead);
  return [...Map.groupBy(alike, ({ node }) => node)].flatMap(([node, [first]]) =>
    first?.outcome === 'served' && first.redirectedTo === undefined ? node : [],
  );
}

/** Whether the probes began, but lack their final record. */
export const areProbesCutShort = (probes: readonly ProbeRecord[]): boolean =>
  probes.length > 0 && probes.at(-1)?.kind !== 'end';
