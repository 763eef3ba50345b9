/**
 * NATS with one replicated JetStream stream. Servers gossip their routes, so partitions need
 * network namespaces.
 */

import { setTimeout as delay } from 'node:timers/promises';
import {
  type Address,
  type At,
  type Status,
  type System,
  settingsFlag,
  settingsProblems,
} from '../../adapter/system.ts';
import { clientSide } from './client.ts';
import { callApi, open, stream } from './connection.ts';
import { limits, withSettings } from './limits.ts';

/** The newest release that builds with Go 1.26, the oldest that the simulator supports. */
const goPackage = 'github.com/nats-io/nats-server/v2@v2.14.10';

const assertionTag = 'enable_antithesis_sdk';

/** JetStream's own limit. */
const replicasMax = 5;

const hostAndPort = (address: Address | undefined): string => `${address?.host}:${address?.port}`;

function setup(at: At, all: readonly At[]): Promise<string> {
  const routes = all.map(({ listen }) => `nats://${hostAndPort(listen.peer)}`);
  const cluster = { name: 'dissent', listen: hostAndPort(at.listen.peer), routes };
  const config = {
    server_name: at.node,
    listen: hostAndPort(at.listen.client),
    http: hostAndPort(at.listen['monitor']),
    jetstream: { store_dir: at.dir, sync_interval: at.options['syncInterval'] },
    cluster,
  };
  const { stream: _, ...server } = withSettings(config, at);
  return at.write('nats.conf', `${JSON.stringify(server, null, 2)}\n`);
}

/** The part of the monitoring endpoint `/jsz` that describes the stream's Raft group. */
interface Jsz {
  readonly account_details?: readonly {
    readonly stream_detail?: readonly { readonly cluster?: { readonly leader?: string } }[];
  }[];
}

/** The leader of the stream, which need not be the leader of the cluster's metadata. */
async function leads({ node, listen }: At): Promise<Status> {
  const url = `http://${hostAndPort(listen['monitor'])}/jsz?streams=true`;
  const response = await fetch(url, { signal: AbortSignal.timeout(2000) });
  const { account_details: accounts = [] } = (await response.json()) as Jsz;
  const leader = accounts.flatMap((one) => one.stream_detail ?? [])[0]?.cluster?.leader;
  return { leads: leader === node, leader };
}

/**
 * Since 2.14, a write error stops the replica and fails the health check until the server is
 * restarted. The check skips the streams while the meta layer is unhealthy, so that counts too.
 */
async function needsRestart({ listen, options }: At): Promise<boolean> {
  if (options['restartAfterDiskError'] === false) return false;
  const url = `http://${hostAndPort(listen['monitor'])}/healthz?details=true`;
  const response = await fetch(url, { signal: AbortSignal.timeout(2000) });
  return /write error|meta (?:layer|leader)/.test(await response.text());
}

/** Sends a request to the JetStream API. */
async function manage({ listen }: At, subject: string, body: object): Promise<void> {
  const connection = await open(listen.client);
  try {
    await callApi(connection, subject, body);
  } finally {
    await connection.close();
  }
}

/** Version 2.10 rejects a preferred successor, and chooses its own. */
async function transfer(to: At, from: At): Promise<void> {
  const subject = `STREAM.LEADER.STEPDOWN.${stream}`;
  try {
    await manage(from, subject, { placement: { preferred: to.node } });
  } catch (error) {
    if (!(error instanceof Error && error.message === 'bad request')) throw error;
    await manage(from, subject, {});
  }
}

/**
 * Creating the stream fails until the servers have elected a metadata leader that knows them all.
 */
async function form(all: readonly At[]): Promise<void> {
  const [first] = all;
  if (first === undefined) return;
  const config = {
    name: stream,
    subjects: [`${stream}.>`],
    storage: 'file',
    num_replicas: Math.min(all.length, replicasMax),
    allow_direct: true,
  };
  const request: object = Object(withSettings({ stream: config }, first)['stream']);
  for (const deadlineMs = performance.now() + 45_000; ; await delay(200)) {
    try {
      return await manage(first, `STREAM.CREATE.${stream}`, request);
    } catch (error) {
      if (performance.now() > deadlineMs) throw error;
    }
  }
}

export const nats: System = {
  name: 'nats',
  summary: 'NATS 2.12 or newer with a replicated JetStream stream',
  server: {
    program: 'nats-server',
    places: [`${process.env['HOME']}/go/bin`],
    minimumVersion: '2.12',
    requiredVersion: '2.10',
  },
  go: { package: goPackage, assertionTags: [assertionTag] },
  install: `go install -tags ${assertionTag} ${goPackage}`,
  drivers: ['@nats-io/transport-node', '@nats-io/jetstream'],
  options: {
    /** The server's own default is `2m`. */
    syncInterval: 'always',
    restartAfterDiskError: true,
    /** Whether a server that Dissent builds has its assertions. */
    assertions: false,
    settings: '',
  },
  checkOptions: ({ syncInterval, ...others }) =>
    /^(?:always|\d+(?:ms|s|m|h))$/.test(String(syncInterval))
      ? settingsProblems(others)
      : { syncInterval: 'must be "always" or a duration such as 10s or 2m' },
  flags: [
    {
      flag: '--sync-interval <interval>',
      option: 'syncInterval',
      description: 'always, or how often JetStream calls fsync, such as its own default of 2m',
    },
    settingsFlag,
  ],
  workloads: ['set-full', 'log', 'register', 'ack-queue'],
  defaults: { nodes: 3, rate: 50, opTimeoutMs: 2000, recoveryTimeoutMs: 45_000 },
  // These are constants of the server.
  settings: { heartbeatMs: 1000, electionTimeoutMs: 4000, electionTimeoutMaxMs: 9000 },
  electionTimeoutMs: 4000,
  startTimeoutMs: 60_000,
  network: 'namespaces',
  ports: ['monitor'],
  setup,
  command: ({ server, dir }) => [server, '--config', `${dir}/nats.conf`],
  leads,
  form,
  needsRestart,
  transfer,
  // With any other interval, the server acknowledges writes before it syncs them.
  excludeFaults: ({ syncInterval }) => (syncInterval === 'always' ? [] : ['power-loss', 'disk']),
  hunt: {
    faults: ['damage'],
    // The stream's blocks and index, and the logs and snapshots of the Raft groups. All have
    // checksums.
    files: ['**/streams/*/msgs/*.blk', 'index.db', '**/_js_/*/msgs/*.blk', 'snap.*'],
    options: { assertions: [true] },
    limits,
    time: 60,
  },
  ...clientSide,
};
