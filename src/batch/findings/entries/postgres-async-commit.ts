/**
 * With asynchronous commit, PostgreSQL acknowledges a transaction before its WAL records leave the
 * server's memory.
 */

import type { KnownFinding } from '../finding.ts';

export const postgresAsyncCommit: KnownFinding = {
  name: 'postgres-async-commit',
  summary: 'a crash of PostgreSQL loses acknowledged commits with synchronous_commit=off',
  classification: 'documented behaviour',
  sources: [
    {
      title: 'PostgreSQL manual, Asynchronous Commit',
      url: 'https://www.postgresql.org/docs/current/wal-async-commit.html',
    },
  ],
  anomalies: ['lost-write'],
  test: {
    system: 'postgres',
    // At serializable, the control could meet the commit race of docs/sql.md.
    systemOptions: { isolation: 'repeatable-read', settings: 'synchronous_commit=off' },
    workload: 'list-append',
    time: 9,
    recoveryTimeoutMs: 10_000,
    // The WAL writer flushes every 200 ms, so one crash may come just after a flush.
    schedule: [2000, 6000].map((at) => ({ at, for: 500, fault: { kind: 'kill' }, target: 'n1' })),
  },
  control: {
    summary: 'synchronous_commit=on',
    changes: { systemOptions: { settings: 'synchronous_commit=on' } },
  },
};
