/**
 * PostgreSQL: n1 is the primary, and any further nodes are streaming replicas. There is no
 * failover.
 */

import { realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  type At,
  type HuntSpace,
  type Options,
  refused,
  type System,
  settingList,
} from '../../adapter/system.ts';
import { type LevelAt, sqlClients } from '../sql/clients.ts';
import {
  endpoints,
  isolationOf,
  sqlFlags,
  sqlOptionProblems,
  sqlOptions,
  urlOf,
} from '../sql/options.ts';
import { runsAtLeast } from '../sql/version.ts';
import { postgresDialect as dialect } from './dialect.ts';
import { limits } from './limits.ts';
import { maintenance } from './maintenance.ts';

const primary = 'n1';

const settings: Options = {
  unix_socket_directories: '',
  shared_buffers: '16MB',
  // The default of 1 s would turn most deadlocks into timeouts, whose outcome is indeterminate.
  deadlock_timeout: '20ms',
  // A server that restarted itself would hide its crash from Dissent.
  restart_after_crash: 'off',
  // These let a replica catch up promptly after a fault.
  wal_receiver_timeout: '3s',
  wal_retrieve_retry_interval: '200ms',
};

const isRecent = (at: At): boolean => runsAtLeast(at, '13');

const settingsFor = (at: At): Options => ({
  ...settings,
  // A WAL segment has 1 MB.
  ...(isRecent(at) ? { wal_keep_size: '256MB' } : { wal_keep_segments: 256 }),
});

const tool = ({ server }: At, name: string): string => join(dirname(realpathSync(server)), name);

/**
 * Recovery otherwise calls fsync on each of a thousand files. Only Linux builds since 14 have
 * `syncfs`, and not all of them.
 */
async function preferSyncfs(at: At): Promise<void> {
  const setting = 'recovery_init_sync_method=syncfs';
  await at.run([at.server, '-C', 'port', '-D', at.dir, `--${setting}`]).then(
    () => at.write('postgresql.auto.conf', `${setting}\n`),
    () => undefined,
  );
}

async function initPrimary(at: At): Promise<void> {
  const flags = ['--no-sync', '--no-locale', '--data-checksums', '--wal-segsize=1'];
  await at.run([tool(at, 'initdb'), '-D', at.dir, '-U', 'postgres', '-E', 'UTF8', ...flags]);
  // Nodes in network namespaces have other loopback addresses than 127.0.0.1.
  await at.write('pg_hba.conf', 'host all,replication postgres 127.0.0.0/8 trust\n');
  await preferSyncfs(at);
}

function initReplica(at: At): Promise<void> {
  const { host, port } = at.peer(primary);
  const source = `host=${host} port=${port} user=postgres sslmode=disable application_name=${at.node}`;
  const flags = ['--write-recovery-conf', '--checkpoint=fast', '--no-sync'];
  if (isRecent(at)) flags.push('--no-manifest');
  return at.run([tool(at, 'pg_basebackup'), '-D', at.dir, '-d', source, ...flags]);
}

const levelAt: LevelAt = ({ node, options }, isReadOnly) => {
  const level = isolationOf(options);
  if (node === primary) return level;
  if (!isReadOnly) throw refused(`${node} is a read-only replica`, primary);
  // A hot standby rejects SERIALIZABLE.
  return level === 'serializable' ? 'repeatable-read' : level;
};

function consistencyModel(options: Options): string {
  const level = isolationOf(options);
  if (level === 'read-committed') return 'monotonic-atomic-view';
  // The primary and a replica may make concurrent commits visible in different orders: a long fork.
  if (options['reads'] === 'replicas') return 'parallel-snapshot-isolation';
  return level === 'repeatable-read' ? 'snapshot-isolation' : 'serializable';
}

/** The manual lists these under "Non-Durable Settings". */
const nonDurable = /^(?:fsync|synchronous_commit|full_page_writes)=(?!on$)/i;

const hunt = (options: Options): HuntSpace => ({
  // Replicas matter little unless they serve reads, or a setting involves them.
  ...(options['reads'] === 'primary' && settingList(options).length === 0 && { nodes: [1, 1, 2] }),
  limits,
  time: 30,
});

export const postgres: System = {
  name: 'postgres',
  summary: 'PostgreSQL 14 or newer, alone or with streaming replicas; or a compatible database',
  server: {
    program: 'postgres',
    places: ['/usr/lib/postgresql/*/bin', '/usr/pgsql-*/bin', '/opt/homebrew/opt/postgresql*/bin'],
    versionPattern: /\(PostgreSQL\) (\d+(?:\.\d+)?)/,
    minimumVersion: '14',
    requiredVersion: '12',
  },
  install: 'apt-get install postgresql',
  drivers: ['pg'],
  options: { ...sqlOptions(dialect), reads: ['primary', 'replicas'] },
  flags: [
    ...sqlFlags,
    {
      flag: '--reads <where>',
      option: 'reads',
      description: 'primary, or replicas: these serve read-only transactions too',
    },
  ],
  checkOptions: (options) => ({
    ...sqlOptionProblems(dialect, options),
    ...(urlOf(options) !== '' &&
      options['reads'] === 'replicas' && {
        reads: 'must be primary with --url, which names a single server',
      }),
  }),
  consistencyModel,
  defaults: {
    nodes: 0,
    workload: 'list-append',
    rate: 100,
    opTimeoutMs: 2000,
    recoveryTimeoutMs: 30_000,
  },
  settings: { deadlock_timeout: String(settings['deadlock_timeout']) },
  user: 'nobody',
  startTimeoutMs: 120_000,
  peerPorts: ['client'],
  groups: ({ reads }) => ({
    primary: { count: 1, init: initPrimary },
    replica: {
      after: 'primary',
      votes: false,
      servesClients: reads === 'replicas',
      init: initReplica,
    },
  }),
  command: (at) => [
    at.server,
    '-D',
    at.dir,
    `--listen_addresses=${at.listen.client.host}`,
    `--port=${at.listen.client.port}`,
    ...Object.entries(settingsFor(at)).map(([name, value]) => `--${name}=${value}`),
    ...settingList(at.options).map((setting) => `--${setting}`),
  ],
  async ready(at) {
    (await dialect.open(at.listen.client, at)).close();
    return true;
  },
  leads: async ({ node }) => node === primary,
  maintenance,
  excludeFaults: (options) =>
    settingList(options).some((one) => nonDurable.test(one)) ? ['power-loss', 'disk'] : [],
  hunt,
  endpoints,
  clients: sqlClients(dialect, levelAt),
};
