/**
 * PostgreSQL's repeatable read is snapshot isolation: two transactions may each overwrite what the
 * other has read.
 */

import type { KnownFinding } from '../finding.ts';

export const postgresWriteSkew: KnownFinding = {
  name: 'postgres-write-skew',
  summary: 'PostgreSQL allows write skew at repeatable read',
  classification: 'documented behaviour',
  sources: [
    {
      title: 'PostgreSQL manual, Transaction Isolation',
      url: 'https://www.postgresql.org/docs/current/transaction-iso.html',
    },
  ],
  anomalies: ['G2-item'],
  test: {
    system: 'postgres',
    systemOptions: { isolation: 'repeatable-read' },
    workload: 'list-append',
    consistencyModels: ['serializable'],
    // With three, the control could meet the commit race of docs/sql.md.
    clients: 2,
    closedLoop: true,
    time: 6,
  },
  control: {
    summary: 'the level serializable',
    changes: { systemOptions: { isolation: 'serializable' } },
  },
};
