/**
 * Redis with replicas and Sentinel. Replication is asynchronous, so an isolated primary
 * acknowledges writes that are later lost. By default every node runs a server and a Sentinel; with
 * the option `sentinels`, the Sentinels are nodes of their own.
 */

import { setTimeout as delay } from 'node:timers/promises';
import {
  type Address,
  type At,
  connectResp,
  type Reply,
  type System,
  settingList,
  settingsFlag,
  settingsProblems,
} from '../../adapter/system.ts';
import { clientSide, isPrimary, workloads } from './client.ts';
import { limits } from './limits.ts';
import { maintenance } from './maintenance.ts';
import { rememberSentinels, service } from './sentinels.ts';
import { urlProblems } from './urls.ts';

/** A Sentinel considers a primary down after this long without a response, ms. */
const downAfterMs = 700;

const common = ({ listen, from, dir }: At): string[] => [
  `bind ${listen.client.host}`,
  `bind-source-addr ${from}`,
  'protected-mode no',
  `dir "${dir}"`,
];

/** With these settings, a server acknowledges writes before it syncs them. */
const nonDurable = /^(?:appendonly=no|appendfsync=(?!always$)|no-appendfsync-on-rewrite=yes)/i;

const isDurable = (options: At['options']): boolean =>
  !settingList(options).some((one) => nonDurable.test(one));

const config = (lines: readonly string[]): string => `${lines.join('\n')}\n`;

const isColocated = ({ options }: At): boolean => !options['sentinels'];

const sentinelOf = (at: At): Address | undefined =>
  at.listen[isColocated(at) ? 'sentinel' : 'client'];

const configureServer = (at: At): Promise<string> =>
  at.write(
    'redis.conf',
    config([
      ...common(at),
      `port ${at.listen.client.port}`,
      `replica-announce-ip ${at.host(at.node)}`,
      'appendonly yes',
      'appendfsync always',
      'repl-diskless-sync-delay 0',
      ...(at.number > 1 ? [`replicaof ${at.host('n1')} ${at.port('n1', 'client')}`] : []),
      ...settingList(at.options).map((setting) => setting.replace('=', ' ')),
    ]),
  );

/** Sentinel stores what it learns in this file, so it is written only once. */
const configureSentinel = (at: At): Promise<string> =>
  at.write(
    'sentinel.conf',
    config([
      ...common(at),
      `port ${sentinelOf(at)?.port}`,
      `sentinel announce-ip ${at.host(at.node)}`,
    ]),
  );

async function ask(address: Address | undefined, ...words: readonly string[]): Promise<Reply> {
  if (address === undefined) throw new RangeError('there is no such port');
  const connection = await connectResp(address);
  try {
    return await connection.send(words);
  } finally {
    connection.close();
  }
}

/** A node counts as ready when its server is, and the Sentinel beside it may start later. */
async function untilListening(sentinel: Address | undefined): Promise<Reply> {
  for (const deadlineMs = performance.now() + 10_000; ; await delay(50)) {
    try {
      return await ask(sentinel, 'PING');
    } catch (error) {
      if (performance.now() > deadlineMs) throw error;
    }
  }
}

const lengthOf = (reply: Reply | undefined): number => (Array.isArray(reply) ? reply.length : 0);

/**
 * Sentinels discover replicas only every ten seconds, so they start to monitor the primary once it
 * has all of them. There is no failover until every Sentinel knows all others.
 */
async function form(all: readonly At[]): Promise<void> {
  const [first] = all;
  if (first === undefined) return;
  const sentinels = all.filter((at) => isColocated(at) || at.group === 'sentinel');
  rememberSentinels(
    all,
    sentinels.flatMap((at) => sentinelOf(at) ?? []),
  );
  const others = all.filter(({ group }) => group === 'server').length - 1;
  const replicas = async (): Promise<number> => {
    const role = await ask(first.listen.client, 'ROLE');
    return lengthOf(Array.isArray(role) ? (role as readonly Reply[])[2] : undefined);
  };
  while ((await replicas()) < others) await delay(50);
  const quorum = Math.floor(sentinels.length / 2) + 1;
  for (const at of sentinels) {
    const tell = (...words: readonly string[]) => ask(sentinelOf(at), 'SENTINEL', ...words);
    await untilListening(sentinelOf(at));
    await tell('MONITOR', service, first.host('n1'), `${first.listen.client.port}`, `${quorum}`);
    await tell('SET', service, 'down-after-milliseconds', `${downAfterMs}`);
    await tell('SET', service, 'failover-timeout', '3000');
  }
  for (const at of sentinels) {
    const known = async (what: string) =>
      lengthOf(await ask(sentinelOf(at), 'SENTINEL', what, service));
    while ((await known('SENTINELS')) < sentinels.length - 1 || (await known('REPLICAS')) < others)
      await delay(100);
  }
}

/** Such a node is up as long as both of its processes are. */
const both =
  '"$0" "$1/redis.conf" & a=$!; "$0" "$1/sentinel.conf" --sentinel & b=$!; while kill -0 $a && kill -0 $b; do sleep 0.2; done';

export const redis: System = {
  name: 'redis',
  summary: 'Redis 7 or newer with replicas and Sentinel; loses acknowledged writes in a partition',
  options: {
    /**
     * How many of the nodes are Sentinels. With 0, every node runs a Sentinel beside its server.
     */
    sentinels: 0,
    /** The nodes of a running cluster, as `redis://` URLs separated by commas. */
    url: '',
    /** Further lines of `redis.conf`. */
    settings: '',
  },
  checkOptions: (options) =>
    Number.isInteger(options['sentinels']) && Number(options['sentinels']) >= 0
      ? { ...urlProblems(options), ...settingsProblems(options) }
      : { sentinels: 'must be a non-negative integer' },
  flags: [
    {
      flag: '--sentinels <n>',
      option: 'sentinels',
      description: 'runs this many Sentinels as nodes of their own, in the group "sentinel"',
    },
    { flag: '--url <url>', option: 'url', description: 'tests a cluster that is already running' },
    settingsFlag,
  ],
  server: { program: 'redis-server', requiredVersion: '7' },
  install: 'apt-get install redis-server',
  addresses: 'shared',
  electionTimeoutMs: 3 * downAfterMs,
  settings: { downAfterMs },
  workloads,
  groups: ({ sentinels }) =>
    sentinels === 0
      ? {
          server: {
            ports: ['sentinel'],
            setup: (at) => Promise.all([configureServer(at), configureSentinel(at)]),
            command: ({ server, dir }) => ['sh', '-c', both, server, dir],
          },
        }
      : {
          server: {
            votes: false,
            setup: configureServer,
            command: ({ server, dir }) => [server, `${dir}/redis.conf`],
          },
          sentinel: {
            count: Number(sentinels),
            servesClients: false,
            setup: configureSentinel,
            command: ({ server, dir }) => [server, `${dir}/sentinel.conf`, '--sentinel'],
          },
        },
  leads: isPrimary,
  form,
  maintenance,
  // After a clock jump, a Sentinel enters its TILT mode, and starts no failover for 30 seconds.
  excludeFaults: (options) => ['clock', ...(isDurable(options) ? [] : ['power-loss', 'disk'])],
  hunt: { limits, time: 30 },
  ...clientSide,
};
