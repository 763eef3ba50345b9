/**
 * Apache ZooKeeper. Servers send each other their election addresses, so partitions need network
 * namespaces.
 */

import { existsSync } from 'node:fs';
import { connect as dial } from 'node:net';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import {
  type At,
  type Digest,
  type Status,
  type System,
  settingsFlag,
  settingsOf,
  settingsProblems,
} from '../../adapter/system.ts';
import { connect, hashOfKeys } from './client.ts';
import { limits } from './limits.ts';

/** ZooKeeper counts its timeouts in ticks. */
const settings = { tickTime: 500, syncLimit: 4, initLimit: 20 };

/**
 * Debian's jar names its dependencies, except for a logger. Apache's distribution has them all in
 * one directory.
 */
function classPath(jar: string): string {
  const logger = join(dirname(jar), 'slf4j-simple.jar');
  return existsSync(logger) ? `${jar}:${logger}` : join(dirname(jar), '*');
}

async function setup(at: At, all: readonly At[]): Promise<void> {
  const servers = all.map(
    ({ number, listen: { peer, election } }) =>
      `server.${number}=${peer.host}:${peer.port}:${election?.port}\n`,
  );
  const config = {
    ...settings,
    snapCount: at.options['snapCount'],
    dataDir: at.dir,
    clientPortAddress: at.listen.client.host,
    clientPort: at.listen.client.port,
    maxClientCnxns: 0,
    standaloneEnabled: false,
    // In KiB. The default is 64 MiB for each log file.
    preAllocSize: 1024,
    'admin.enableServer': false,
    ...settingsOf(at.options),
  };
  const lines = Object.entries(config).map(([name, value]) => `${name}=${value}\n`);
  await at.write('zoo.cfg', [...lines, ...servers].join(''));
  await at.write('myid', `${at.number}\n`);
}

function srvr({ listen }: At): Promise<string> {
  const socket = dial({ ...listen.client, signal: AbortSignal.timeout(2000) });
  socket.write('srvr');
  return text(socket);
}

/**
 * The zxid cannot be the position, because opening the session that reads the keys advances it. But
 * that is a write, so the server has applied all earlier ones when it responds, and the clients
 * have stopped.
 */
const digest = async ({ listen }: At): Promise<Digest> => ({
  position: 'its end',
  hash: await hashOfKeys(listen.client),
});

/** The `srvr` command has no mode while the server is not part of a quorum. */
async function leads(at: At): Promise<Status> {
  const response = await srvr(at);
  const mode = /^Mode: (\w+)/m.exec(response)?.[1];
  const zxid = /^Zxid: (\w+)/m.exec(response)?.[1] ?? 0;
  if (mode === 'leader') return { leads: true, term: Number(BigInt(zxid) >> 32n) };
  return { leads: false, answer: mode ?? response.trim() };
}

async function form(all: readonly At[]): Promise<void> {
  const serves = ({ leads, answer }: Status): boolean => leads || answer === 'follower';
  for (const at of all)
    while (!serves(await leads(at).catch(() => ({ leads: false })))) await delay(100);
}

export const zookeeper: System = {
  name: 'zookeeper',
  summary: 'Apache ZooKeeper 3.6 or newer; linearizable or local reads',
  server: {
    program: 'zookeeper.jar',
    places: ['/usr/share/java'],
    needs: ['java'],
    versionCommand: (jar) => ['java', '-cp', jar, 'org.apache.zookeeper.version.VersionInfoMain'],
    requiredVersion: '3.6',
  },
  install: 'apt-get install zookeeper',
  drivers: ['node-zookeeper-client'],
  options: {
    reads: ['linearizable', 'local'],
    /** Transactions between two snapshots, at most. */
    snapCount: 100_000,
    /** Further lines of `zoo.cfg`. */
    settings: '',
  },
  checkOptions: settingsProblems,
  flags: [
    {
      flag: '--reads <how>',
      option: 'reads',
      description: 'linearizable, or local (possibly stale)',
    },
    settingsFlag,
  ],
  consistencyModel: ({ reads }) => (reads === 'local' ? 'sequential' : 'linearizable'),
  workloads: [
    'register',
    'set-full',
    'set',
    'counter',
    'queue',
    'total-queue',
    'log',
    'lock',
    'unique-ids',
    'causal',
    'consensus',
  ],
  defaults: { nodes: 3, rate: 100, opTimeoutMs: 2000, recoveryTimeoutMs: 30_000 },
  settings,
  electionTimeoutMs: settings.tickTime * settings.syncLimit,
  startTimeoutMs: 90_000,
  network: 'namespaces',
  ports: ['election'],
  setup,
  command: ({ server, dir, options }) => [
    'java',
    // A small heap and the quick compiler let several servers share a laptop.
    '-Xmx256m',
    '-XX:+UseSerialGC',
    '-XX:TieredStopAtLevel=1',
    '-XX:-UsePerfData',
    '-Djava.net.preferIPv4Stack=true',
    '-Dzookeeper.jmx.log4j.disable=true',
    // The server reads these only from system properties.
    ...Object.entries(settingsOf(options)).flatMap(([name, value]) =>
      name.startsWith('jute.') ? `-D${name}=${value}` : [],
    ),
    '-cp',
    classPath(server),
    'org.apache.zookeeper.server.quorum.QuorumPeerMain',
    join(dir, 'zoo.cfg'),
  ],
  leads,
  form,
  digest,
  hunt: {
    coverage: {
      'snapshot saved': 'Snapshotting',
      'catch-up from the log': 'Getting a diff from the leader',
    },
    faults: ['damage'],
    // Both have checksums.
    files: ['log.*', 'snapshot.*'],
    limits,
    options: { snapCount: [100, 100_000] },
    time: 60,
  },
  connect,
};
