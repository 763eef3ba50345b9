/**
 * The focus of a swarm test: features that reveal one class of bugs only together. Independent
 * choices would seldom combine them in the dozen tests that a hunt of real servers runs in ten
 * minutes, so consecutive seeds take the foci in turn.
 */

import type { FinalCheck } from '../../../system-kind/tolerance.ts';
import type { Limits } from './declared.ts';
import type { SequenceName } from './sequences.ts';

/** Whatever it omits is random. */
export interface Focus {
  /** The fault kinds that the system must tolerate; of an inner list, any one. */
  readonly needs?: readonly (readonly string[])[];
  readonly needsReplicas?: true;
  /** Most sequences of the test are one of these. An empty list means few faults. */
  readonly sequences?: readonly SequenceName[];
  /** `replicated`: the smallest that survives the loss of a node, if there is one. */
  readonly size?: 'smallest' | 'replicated';
  readonly pace?: 'low' | 'steady' | 'closed';
  readonly hasShortKeys?: true;
  readonly limits?: Limits;
  /**
   * `default`: the system's own default, whose final reads show a loss. `sensitive`: one that
   * reveals most bugs.
   */
  readonly workload?: 'default' | 'sensitive';
  /**
   * `faulty`: the test may have disk faults. `errors`: it ends with some. `plain`: it runs without
   * the slower file system that injects them.
   */
  readonly disks?: 'faulty' | 'errors' | 'plain';
  /** The share of its tests with each check that would reveal what its faults have left stuck. */
  readonly finalChecks?: Readonly<Partial<Record<FinalCheck, number>>>;
  /** A final check would cost more than the test itself, so it gets only `failover`. */
  readonly isBrief?: true;
}

const crash = ['kill', 'power-loss'];

const ofReplicas = {
  needs: [['partition']],
  needsReplicas: true,
  size: 'replicated',
  pace: 'steady',
  hasShortKeys: true,
  workload: 'default',
} as const;

const table = {
  // `election-test.ts` chooses the load and the sequences of these two.
  elections: {
    needs: [['partition']],
    needsReplicas: true,
    pace: 'low',
    workload: 'sensitive',
    finalChecks: { replication: 1 },
  },
  operations: {
    needs: [['partition'], ['transfer', 'membership']],
    needsReplicas: true,
    pace: 'low',
    workload: 'sensitive',
    finalChecks: { replication: 1, transfers: 1, reconfiguration: 0.35, pauses: 0.2 },
  },
  anything: {},
  // The more entries a node applies, the likelier a crash falls between two of its writes.
  recovery: {
    isBrief: true,
    needs: [crash],
    sequences: ['crashes', 'crash-loop'],
    size: 'replicated',
    pace: 'closed',
    hasShortKeys: true,
    workload: 'default',
  },
  // Replication hides a node's missing sync, and so do tiny batches, which are synced at once.
  durability: {
    isBrief: true,
    needs: [crash, ['disk']],
    sequences: ['crash-on-slow-disk'],
    limits: 'default',
    size: 'smallest',
    pace: 'steady',
    hasShortKeys: true,
    workload: 'default',
    disks: 'faulty',
  },
  races: {
    isBrief: true,
    sequences: [],
    size: 'smallest',
    pace: 'closed',
    hasShortKeys: true,
    workload: 'sensitive',
    disks: 'plain',
  },
  // A comparison of the replicas shows an entry that was skipped or applied twice.
  maintenance: {
    isBrief: true,
    needs: [crash, ['maintenance']],
    sequences: ['crash-in-maintenance'],
    size: 'replicated',
    pace: 'steady',
    workload: 'sensitive',
  },
  'disk-errors': { needs: [['disk']], sequences: [], pace: 'steady', disks: 'errors' },
  'long-outage': {
    needs: [['partition']],
    needsReplicas: true,
    sequences: ['long-outage'],
    size: 'replicated',
    pace: 'closed',
    limits: 'default',
    workload: 'sensitive',
    disks: 'plain',
  },
  'installed-state': {
    ...ofReplicas,
    sequences: ['catch-up-and-lead', 'interrupted-catch-up', 'missed-promotion'],
    limits: 'lowest',
    finalChecks: { replication: 1, pauses: 0.2, isolation: 0.5 },
  },
  // Unlike operation tests, these have fast links, so an election can end before any lease does.
  transfers: {
    ...ofReplicas,
    needs: [['partition'], ['transfer']],
    sequences: ['unnoticed-transfer', 'stalled-transfer'],
    finalChecks: { transfers: 1 },
  },
  quorums: { ...ofReplicas, sequences: ['bare-quorum', 'truncate-and-restart'], disks: 'faulty' },
  // The other foci have hardly any faults but crashes and partitions.
  'other-kinds': { size: 'replicated', sequences: ['several-kinds'], disks: 'faulty' },
} satisfies Record<string, Focus>;

export type FocusName = keyof typeof table;

export const foci: Readonly<Record<FocusName, Focus>> = table;

/** Whether tests with this focus have the layout of election tests. */
export const isElectionLayout = (focus: string | undefined): focus is 'elections' | 'operations' =>
  focus === 'elections' || focus === 'operations';

/**
 * `sizes`: the cluster sizes that the hunt may use. The turns that do not fit are skipped, so a
 * system with few features spends more of its tests on each.
 */
export function fittingTurns(
  kinds: readonly string[],
  sizes: readonly number[],
  turns: readonly FocusName[],
): readonly FocusName[] {
  const fits = (name: FocusName): boolean => {
    const { needs = [], needsReplicas } = foci[name];
    return (
      needs.every((anyOf) => anyOf.some((kind) => kinds.includes(kind))) &&
      (!needsReplicas || Math.max(...sizes) > 2)
    );
  };
  return turns.filter(fits);
}
