/**
 * The focus of a swarm test: features that reveal one class of bugs only together. Independent choices would seldom combine them in the
 * dozen tests that a hunt of real servers runs in ten minutes, so consecutive seeds take the foci in turn.
 */

import type { SequenceName } from './sequences.ts';

/** Whatever it omits is random. */
export interface Focus {
  /** The fault kinds that the system must tolerate; of an inner list, any one. */
  readonly needs?: readonly (readonly string[])[];
  readonly needsReplicas?: true;
  /** Most sequences of the test are one of these. An empty list means few faults. */
  readonly sequences?: readonly SequenceName[];
  /** `replicated`: the smallest that survives the loss of a node, if there is one. */
  readonly size?: 'smallest' | 'replicated' | 'largest';
  readonly pace?: 'low' | 'steady' | 'closed';
  /** In simulation, the test may cost more, so that a node falls behind a snapshot. */
  readonly needsVolume?: true;
  readonly hasShortKeys?: true;
  /** Options keep their defaults, so that their thresholds decide how a node catches up. */
  readonly hasDefaultOptions?: true;
  /** `default`: the system's own default, whose final reads show a loss. `sensitive`: one that reveals most bugs. */
  readonly workload?: 'default' | 'sensitive';
  /** `faulty`: the test may have disk faults. `errors`: it ends with some. `plain`: it runs without the slower file system that injects them. */
  readonly disks?: 'faulty' | 'errors' | 'plain';
}

const crash = ['kill', 'power-loss'];

/** The default seed, 1, starts with the second. */
const foci: Readonly<Record<string, Focus>> = {
  anything: {},
  // The more entries a node applies, the likelier a crash falls between two of its writes.
  recovery: {
    needs: [crash],
    sequences: ['crashes', 'crash-loop'],
    size: 'replicated',
    pace: 'closed',
    hasShortKeys: true,
    workload: 'default',
  },
  // Replication hides a node's missing sync, and so do tiny batches, which are synced at once.
  durability: {
    needs: [crash, ['disk']],
    sequences: ['crash-on-slow-disk'],
    hasDefaultOptions: true,
    size: 'smallest',
    pace: 'steady',
    hasShortKeys: true,
    workload: 'default',
    disks: 'faulty',
  },
  races: {
    sequences: [],
    size: 'smallest',
    pace: 'closed',
    hasShortKeys: true,
    workload: 'sensitive',
    disks: 'plain',
  },
  // The others must keep a quorum while one node is absent and another restarts.
  logCatchUp: {
    needs: [crash],
    needsReplicas: true,
    sequences: ['staggered-outages'],
    size: 'largest',
    pace: 'low',
    hasShortKeys: true,
    hasDefaultOptions: true,
    workload: 'default',
    disks: 'plain',
  },
  // A comparison of the replicas shows an entry that was skipped or applied twice.
  maintenance: {
    needs: [crash, ['maintenance']],
    sequences: ['crash-in-maintenance'],
    size: 'replicated',
    pace: 'steady',
    workload: 'sensitive',
  },
  diskErrors: { needs: [['disk']], sequences: [], pace: 'steady', disks: 'errors' },
  snapshotCatchUp: {
    needs: [['partition']],
    needsReplicas: true,
    sequences: ['long-outage'],
    size: 'replicated',
    pace: 'closed',
    hasDefaultOptions: true,
    workload: 'sensitive',
    disks: 'plain',
  },
  failover: {
    needs: [['partition']],
    needsReplicas: true,
    sequences: ['isolation'],
    size: 'replicated',
    pace: 'steady',
    workload: 'sensitive',
    disks: 'plain',
  },
};

/** The other foci have hardly any faults but crashes and partitions. */
const otherKinds: Focus = { size: 'replicated', sequences: ['several-kinds'], disks: 'faulty' };

const exposing = { size: 'replicated', pace: 'steady', hasShortKeys: true } as const;
const ofReplicas = { ...exposing, needs: [['partition']], needsReplicas: true } as const;

/** A simulated hunt runs enough tests for more foci. Real clusters get these sequences under `anything`. */
const simulatedFoci: Readonly<Record<string, Focus>> = {
  ...foci,
  installedState: {
    ...ofReplicas,
    sequences: ['catch-up-and-lead'],
    needsVolume: true,
    workload: 'default',
  },
  restoredState: {
    ...exposing,
    needs: [crash],
    sequences: ['full-restarts'],
    workload: 'default',
    disks: 'faulty',
  },
  quorums: {
    ...ofReplicas,
    sequences: ['bare-quorum', 'truncate-and-restart'],
    workload: 'default',
    disks: 'faulty',
  },
  // Entries that are applied twice, and deletions that are undone, need other operations than writes.
  otherState: { ...exposing, needs: [crash], sequences: ['catch-up-and-lead', 'full-restarts'] },
  membership: {
    ...exposing,
    needs: [['membership']],
    needsReplicas: true,
    sequences: ['reconfigure-and-restart'],
  },
  otherKinds,
  anythingSmall: { size: 'replicated' },
};

/** A single node costs a fraction of a cluster. And a small test runs only one of the maintenance operations, which other foci seldom have. */
function withExtraTurns(fitting: readonly Focus[], sizes: readonly number[]): readonly Focus[] {
  const extra = fitting.filter(
    (one) => one === foci['maintenance'] || (one === foci['durability'] && sizes.includes(1)),
  );
  return fitting.flatMap((focus, i) => (i % 5 === 4 ? [focus, ...extra] : [focus]));
}

export function focusOf(
  seed: number,
  kinds: readonly string[],
  sizes: readonly number[],
  isSimulated: boolean,
): Focus {
  const fitting = Object.values(isSimulated ? simulatedFoci : { ...foci, otherKinds }).filter(
    ({ needs = [], needsReplicas }) =>
      needs.every((anyOf) => anyOf.some((kind) => kinds.includes(kind))) &&
      (!needsReplicas || Math.max(...sizes) > 2),
  );
  const turns = isSimulated ? withExtraTurns(fitting, sizes) : fitting;
  return turns[seed % turns.length] ?? {};
}
