/** The findings of the catalogue, one line each. */

export { etcdCompactorCrash } from './entries/etcd-compactor-crash.ts';
export { etcdDefragmentationDivergence } from './entries/etcd-defragmentation-divergence.ts';
export { etcdSingleNodeLoss } from './entries/etcd-single-node-loss.ts';
export { etcdSnapshotDivergence } from './entries/etcd-snapshot-divergence.ts';
export { etcdStaleReads } from './entries/etcd-stale-reads.ts';
export { etcdWatchLostDeletion } from './entries/etcd-watch-lost-deletion.ts';
export { etcdWatchReplay } from './entries/etcd-watch-replay.ts';
export { kafkaAcksLeader } from './entries/kafka-acks-leader.ts';
export { kafkaPowerLoss } from './entries/kafka-power-loss.ts';
export { mariadbLostUpdate } from './entries/mariadb-lost-update.ts';
export { mariadbUndurableRead } from './entries/mariadb-undurable-read.ts';
export { mongodbRollback } from './entries/mongodb-rollback.ts';
export { natsCorruption } from './entries/nats-corruption.ts';
export { natsPowerLoss } from './entries/nats-power-loss.ts';
export { natsStalledConsumer } from './entries/nats-stalled-consumer.ts';
export { natsStreamDeletion } from './entries/nats-stream-deletion.ts';
export { natsStuckLeader } from './entries/nats-stuck-leader.ts';
export { postgresAsyncCommit } from './entries/postgres-async-commit.ts';
export { postgresStaleReplica } from './entries/postgres-stale-replica.ts';
export { postgresUnserializableInsert } from './entries/postgres-unserializable-insert.ts';
export { postgresWriteSkew } from './entries/postgres-write-skew.ts';
export { redisSentinelLostWrites } from './entries/redis-sentinel-lost-writes.ts';
export { zookeeperLaggingFollower } from './entries/zookeeper-lagging-follower.ts';
export { zookeeperLogGap } from './entries/zookeeper-log-gap.ts';
export { zookeeperStaleReads } from './entries/zookeeper-stale-reads.ts';
