/**
 * Apache Kafka in KRaft mode. Brokers advertise their own addresses, so partitions need network
 * namespaces.
 */

import { realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  type At,
  type Status,
  type System,
  settingsFlag,
  settingsProblems,
} from '../../adapter/system.ts';
import { clients } from './clients.ts';
import { log4jProperties, serverProperties, timeouts, timestampFormat } from './config.ts';
import { Connections, hasCode, loadDriver } from './connections.ts';
import { limits } from './limits.ts';
import { optionProblems, urlsOf } from './url.ts';

const clusterId = 'ZGlzc2VudC1jbHVzdGVyMQ';
const statusTimeoutMs = 2000;
const mavenFolder = join(homedir(), '.cache/dissent/kafka');
const pom = fileURLToPath(
  new URL('examples/systems/kafka.pom.xml', import.meta.resolve('dissent/package.json')),
);

/** The server is a jar among its dependencies, or the start script of Apache's distribution. */
function classPath(server: string): string {
  const folder = dirname(realpathSync(server));
  return join(folder, server.endsWith('.jar') ? '.' : '../libs', '*');
}

/**
 * A small heap, the quick compiler and no bytecode verification let several nodes share a laptop.
 */
const java = (server: string): readonly string[] => [
  'java',
  '-Xmx256m',
  '-XX:+UseSerialGC',
  '-XX:TieredStopAtLevel=1',
  '-XX:-UsePerfData',
  '-XX:+IgnoreUnrecognizedVMOptions',
  '-XX:+UnlockDiagnosticVMOptions',
  '-XX:-BytecodeVerificationRemote',
  '-Djava.net.preferIPv4Stack=true',
  '-cp',
  classPath(server),
];

async function setup(at: At, all: readonly At[]): Promise<void> {
  await at.write('log4j2.properties', log4jProperties);
  await at.write('server.properties', serverProperties(at, all));
}

/**
 * With disk faults, `dir` has another path here than later, so `setup` writes the configuration
 * again.
 */
async function init(at: At, all: readonly At[]): Promise<void> {
  const config = await at.write('server.properties', serverProperties(at, all));
  await at.run([
    ...java(at.server),
    'kafka.tools.StorageTool',
    'format',
    '-t',
    clusterId,
    '-c',
    config,
  ]);
}

/**
 * Partitions have leaders of their own, spread over all brokers. The cluster's leader is the active
 * controller.
 */
async function leads({ listen }: At): Promise<Status> {
  const driver = await loadDriver();
  using connections = new Connections(driver, statusTimeoutMs);
  const log = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
  try {
    const { topics } = await connections.request(listen.peer, driver.describeQuorumV0, log);
    return { leads: true, term: topics[0]?.partitions[0]?.leaderEpoch ?? 0 };
  } catch (error) {
    if (hasCode(error, 'NOT_LEADER_OR_FOLLOWER')) return { leads: false };
    throw error;
  }
}

/** Whether the controller has unfenced the broker, and all its replicas are in sync. */
async function joined({ listen, number }: At): Promise<boolean> {
  const driver = await loadDriver();
  using connections = new Connections(driver, statusTimeoutMs);
  const { brokers, topics } = await connections.request(
    listen.client,
    driver.metadataV9,
    null,
    false,
  );
  return (
    brokers.some(({ nodeId }) => nodeId === number) &&
    topics.every(({ partitions }) => partitions.every(({ isrNodes }) => isrNodes.includes(number)))
  );
}

export const kafka: System = {
  name: 'kafka',
  summary: 'Apache Kafka 4 in KRaft mode, with transactions and consumer groups',
  server: {
    program: ['kafka-server-start.sh', 'kafka_2.13.jar'],
    places: ['/opt/kafka*/bin', mavenFolder],
    needs: ['java'],
    versionCommand: (server) => [...java(server), 'kafka.Kafka', '--version'],
    versionPattern: /^(\d+(?:\.\d+)+)/m,
    minimumVersion: '4.0',
    requiredVersion: '3.3',
  },
  install: `unpack Apache's binary download at /opt/kafka, or: mvn -f "${pom}" dependency:copy-dependencies -DoutputDirectory="${mavenFolder}"`,
  drivers: ['@platformatic/kafka'],
  options: {
    acks: ['all', 'leader'],
    isolation: ['read-committed', 'read-uncommitted'],
    fsync: false,
    /** Brokers of a running cluster, separated by commas. */
    url: '',
    /** Further lines of `server.properties`. */
    settings: '',
  },
  checkOptions: (options) => ({ ...optionProblems(options), ...settingsProblems(options) }),
  flags: [
    {
      flag: '--acks <who>',
      option: 'acks',
      description: 'all: the in-sync replicas acknowledge a send; or leader: acks=1',
    },
    {
      flag: '--isolation <level>',
      option: 'isolation',
      description: 'read-committed or read-uncommitted',
    },
    { flag: '--fsync', option: 'fsync', description: 'brokers call fsync after every message' },
    { flag: '--url <url>', option: 'url', description: 'tests a cluster that is already running' },
    settingsFlag,
  ],
  // Polls may be stale: a deposed leader serves its old high watermark.
  consistencyModel: 'sequential',
  workloads: ['log'],
  defaults: { nodes: 3, rate: 50, opTimeoutMs: 3000, recoveryTimeoutMs: 60_000 },
  settings: timeouts,
  electionTimeoutMs: timeouts['broker.session.timeout.ms'],
  startTimeoutMs: 120_000,
  network: 'namespaces',
  ports: ['broker'],
  init,
  setup,
  command: ({ server, dir }) => [
    ...java(server),
    `-Dlog4j2.configurationFile=${join(dir, 'log4j2.properties')}`,
    '-Dorg.slf4j.simpleLogger.showDateTime=true',
    `-Dorg.slf4j.simpleLogger.dateTimeFormat=${timestampFormat}`,
    '-Dorg.slf4j.simpleLogger.showThreadName=false',
    '-Dorg.slf4j.simpleLogger.showShortLogName=true',
    'kafka.Kafka',
    join(dir, 'server.properties'),
  ],
  // A running cluster has no groups, and so no leader: clients cannot reach its controllers.
  groups: { node: { leads } },
  joined,
  // Without fsync, Kafka keeps a message only while an in-sync replica stays alive. It documents no
  // tolerance of clock faults.
  excludeFaults: ({ fsync }) => ['clock', ...(fsync === true ? [] : ['power-loss', 'disk'])],
  hunt: { nodes: [3], limits, time: 90 },
  endpoints: urlsOf,
  clients,
};
