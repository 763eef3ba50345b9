/** A single MariaDB server with InnoDB. */

import { existsSync, realpathSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { type At, type Options, type System, settingList } from '../../adapter/system.ts';
import { sqlClients } from '../sql/clients.ts';
import { sqlMaintenance } from '../sql/maintenance.ts';
import {
  endpoints,
  isolationOf,
  sqlFlags,
  sqlOptionProblems,
  sqlOptions,
  urlOf,
} from '../sql/options.ts';
import { isAtLeast } from '../sql/version.ts';
import { mariadbDialect as dialect } from './dialect.ts';
import { limits } from './limits.ts';

/** `--no-defaults` keeps the machine's own configuration out, and has to come first. */
const storage = ({ dir }: At): readonly string[] => [
  '--no-defaults',
  `--datadir=${dir}`,
  // A server that starts deletes the temporary tables in this directory, also those of another
  // server.
  `--tmpdir=${dir}`,
  '--innodb-log-file-size=8M',
  '--innodb-buffer-pool-size=32M',
];

function init(at: At): Promise<void> {
  const name = 'mariadb-install-db';
  const base = dirname(dirname(realpathSync(at.server)));
  const script = ['bin', 'scripts'].map((dir) => join(base, dir, name)).find(existsSync) ?? name;
  return at.run([script, ...storage(at), `--basedir=${base}`, '--skip-name-resolve']);
}

const server = {
  program: 'mariadbd',
  places: ['/usr/sbin', '/usr/libexec'],
  minimumVersion: '10.6',
};

const installed = (): string | undefined =>
  [...(process.env['PATH'] ?? '').split(delimiter).filter(Boolean), ...server.places]
    .map((dir) => join(dir, server.program))
    .find(existsSync);

/**
 * Whether `innodb_snapshot_isolation` is known to be on. A running server is not asked, since the
 * model is chosen before any connection.
 */
function hasSnapshotIsolation(options: Options): boolean {
  if (options['snapshotIsolation'] === true) return true;
  if (urlOf(options) !== '') return false;
  const setting = settingList(options).findLast((one) =>
    /^(?:loose[-_])?innodb[-_]snapshot[-_]isolation=/i.test(one),
  );
  // With `loose`, a server that lacks the variable ignores it.
  if (setting !== undefined && !/=(?:on|1|true)$/i.test(setting)) return false;
  if (setting !== undefined && !/^loose/i.test(setting)) return true;
  const program = String(options['binary'] ?? '') || installed();
  return program !== undefined && isAtLeast(program, '11.6.2');
}

/**
 * The driver ignores the parameters with which other clients ask for TLS, and would connect without
 * it.
 */
function tlsProblems(options: Options): Record<string, string> {
  const names = [...(URL.parse(urlOf(options))?.searchParams.keys() ?? [])];
  const ignored = names.find((name) => name !== 'ssl' && /ssl|tls/i.test(name));
  return ignored === undefined
    ? {}
    : { url: `must ask for TLS with ssl={}, since mysql2 ignores ${ignored}` };
}

function consistencyModel(options: Options): string {
  const level = isolationOf(options);
  if (level === 'read-committed') return 'monotonic-atomic-view';
  if (level !== 'repeatable-read') return level;
  // Writes act on the latest row, not on the snapshot, and the transaction then reads that row.
  return hasSnapshotIsolation(options) ? 'snapshot-isolation' : 'read-committed';
}

/** Rebuilds the tables online. InnoDB gives a rebuilt table a new ID. */
const optimize = sqlMaintenance(dialect, {
  statement: {
    query:
      "SELECT CONCAT('OPTIMIZE TABLE ', GROUP_CONCAT(table_name)) AS v FROM information_schema.tables WHERE table_schema = 'test'",
  },
  subject: "the tables' ID",
  witness:
    "SELECT GROUP_CONCAT(table_id ORDER BY name) AS v FROM information_schema.innodb_sys_tables WHERE name RLIKE '^test/[^#]'",
});

/** Durability needs the synced binary log, and the defaults of these settings. */
const isDurable = (options: Options): boolean =>
  options['binlog'] === true &&
  !settingList(options).some((one) => /^[\w-]*(?:flush|sync|doublewrite|log[-_]bin)/i.test(one));

export const mariadb: System = {
  name: 'mariadb',
  summary: 'a MariaDB 10.6 or newer server with InnoDB; or a MySQL-compatible database',
  server,
  install: 'apt-get install mariadb-server',
  drivers: ['mysql2'],
  options: { ...sqlOptions(dialect), snapshotIsolation: false, binlog: true },
  flags: [
    ...sqlFlags,
    {
      flag: '--snapshot-isolation',
      option: 'snapshotIsolation',
      description: 'turns innodb_snapshot_isolation on',
    },
  ],
  checkOptions: (options) => ({ ...tlsProblems(options), ...sqlOptionProblems(dialect, options) }),
  consistencyModel,
  defaults: { workload: 'list-append', rate: 100, opTimeoutMs: 2000, recoveryTimeoutMs: 30_000 },
  user: 'nobody',
  startTimeoutMs: 120_000,
  groups: { primary: { count: 1 } },
  init,
  command: (at) => [
    at.server,
    ...storage(at),
    `--bind-address=${at.listen.client.host}`,
    `--port=${at.listen.client.port}`,
    '--socket=',
    '--skip-grant-tables',
    '--skip-name-resolve',
    '--log-warnings=1',
    // Without two-phase commit, InnoDB shows a commit to readers before it is durable.
    ...(at.options['binlog'] === true ? ['--log-bin=binlog', '--sync-binlog=1'] : []),
    ...settingList(at.options).map((setting) => `--${setting}`),
  ],
  async ready(at) {
    (await dialect.open(at.listen.client, at)).close();
    return true;
  },
  leads: async () => true,
  maintenance: { optimize },
  excludeFaults: (options) => (isDurable(options) ? [] : ['power-loss', 'disk']),
  hunt: { nodes: [1], limits, time: 40 },
  endpoints,
  clients: sqlClients(dialect, ({ options }) => isolationOf(options)),
};
