/**
 * The entries of `--known published`: the bugs of etcd, NATS and ZooKeeper in the catalogue of
 * findings. A fixed bug is muted only in the release that its finding tests, and an open one up to
 * the last release in which it was seen, so that a regression is reported as new.
 */

import type { ConditionName, KnownFailure } from './match.ts';

/**
 * Returns the known failures of one finding. The system is taken from the start of the finding's
 * name.
 */
function finding(
  source: string,
  signatures: readonly string[],
  required: Partial<Record<ConditionName, string | readonly string[]>> & { version: string },
): KnownFailure[] {
  const all = { system: source.replace(/-.*/, ''), ...required };
  const conditions = Object.entries(all).flatMap(([name, patterns]) =>
    [patterns].flat().map((pattern) => [name as ConditionName, pattern] as const),
  );
  return signatures.map((signature) => ({ source, signature, conditions }));
}

/** The signatures with which the checkers report a replica that lacks writes. */
const missingWrites = [
  'replicas: diverged-replicas',
  'replicas: revision-decreased',
  'lost-writes: lost-write',
  'eventual: lost-write',
  'eventual: divergent-replicas',
  'linearizable: stale-read',
  'refusals: refused-swap',
  'set-full: lost',
  'set-full: stale',
  'total-queue: lost',
  'ack-queue: lost',
  'log: lost-write',
  'watch: missing-event',
].map((anomaly) => `checker ${anomaly}`);
/**
 * The signatures of an etcd member that lacks writes. It gives later writes other revisions, which
 * can fail any check of a watch.
 */
const otherRevisions = [...missingWrites, 'checker watch: *'];
const livenessFailures = ['liveness: *'];

const [lastEtcd, lastZooKeeper] = ['<=3.7.5', '<=3.10.0'];

const undoneSnapshot = 'undone: *.snap.db to member/snap/db';
const discardedLog = { fault: 'kill', disk: 'discarded: *version-2/log.' };
const writeError = { fault: 'disk', log: 'Critical write error' };

/** The known failures of the source `published`: the bugs that were found in shipped systems. */
export const publishedFailures: readonly KnownFailure[] = [
  finding(
    'etcd-compactor-crash',
    ['crash: *nil pointer dereference at *.processInternalRaftRequestOnce *'],
    { version: lastEtcd, log: 'v3compactor.(*Periodic).Run' },
  ),
  finding(
    'etcd-snapshot-assertion',
    ['crash: *execute job failed*', 'crash: *equal to snapshot index*'],
    { version: lastEtcd, log: 'createMergedSnapshotMessage' },
  ),
  // If the missing write was indeterminate, the checker cannot call the read stale.
  finding(
    'etcd-snapshot-divergence',
    [...otherRevisions, 'checker linearizable: nonlinearizable'],
    { version: lastEtcd, disk: undoneSnapshot },
  ),
  finding('etcd-defragmentation-divergence', otherRevisions, {
    version: '3.5.5',
    log: 'defragmenting',
  }),
  finding('etcd-single-node-loss', missingWrites, {
    version: '3.5.0',
    nodes: '1',
    fault: 'power-loss',
  }),
  finding('etcd-watch-lost-deletion', ['checker watch: missing-event'], {
    version: '3.5.15',
    log: 'compact-revision',
  }),
  finding(
    'etcd-watch-replay',
    ['checker watch: stale-event', 'checker watch: premature-progress'],
    {
      version: '3.5.7',
      log: 'restored mvcc store',
    },
  ),
  finding('nats-corruption', missingWrites, {
    version: '2.12.1',
    fault: 'damage',
    disk: 'streams/*/msgs/*.blk',
  }),
  finding(
    'nats-rejected-write',
    ['checker linearizable: nonlinearizable', 'checker refusals: refused-swap'],
    {
      version: '<=2.15.3',
      workload: 'register',
      fault: 'partition',
      log: 'Detected another leader with higher term',
    },
  ),
  finding('nats-stalled-consumer', ['checker ack-queue: stalled-delivery'], {
    version: '<=2.15.4',
    ...writeError,
  }),
  finding('nats-stream-deletion', livenessFailures, { version: '2.10.22', fault: 'kill' }),
  finding('nats-stuck-leader', livenessFailures, { version: '2.12.1', ...writeError }),
  finding('zookeeper-lagging-follower', missingWrites, {
    version: '3.9.3',
    fault: 'kill',
    log: 'Getting a diff from the leader',
  }),
  // Since 3.9.4 a server with a gap in its log refuses to start. Earlier ones lack the writes.
  finding('zookeeper-log-gap', ['crash: *cached out of order*', ...livenessFailures], {
    ...discardedLog,
    version: '<=3.9.5',
    log: 'cached out of order',
  }),
  finding('zookeeper-log-gap', missingWrites, {
    ...discardedLog,
    version: '<=3.9.3',
    log: '[main] *First digest mismatch',
  }),
  finding(
    'zookeeper-purged-snapshots',
    [
      'crash: *valid snapshots*',
      'crash: *No snapshot found*',
      'crash: *FileNotFoundException: log.*',
    ],
    { version: lastZooKeeper, fault: 'power-loss', log: 'Removing file: *snapshot.' },
  ),
  // Recovery falls back to a snapshot whose logs were just purged.
  finding('zookeeper-purged-snapshots', missingWrites, {
    fault: 'power-loss',
    version: lastZooKeeper,
    log: ['Removing file: *log.', 'problem reading snap file', '[main] *First digest mismatch'],
  }),
  finding('zookeeper-stale-epoch', ['crash: *is older than the last zxid*'], {
    version: lastZooKeeper,
  }),
].flat();
