/**
 * A MongoDB replica set. All members share one list of addresses, so partitions need network
 * namespaces.
 */

import { setTimeout as delay } from 'node:timers/promises';
import type { Document, MongoClient } from 'mongodb';
import {
  type At,
  type Options,
  type Status,
  type System,
  settingsFlag,
  settingsOf,
  settingsProblems,
} from '../../adapter/system.ts';
import { clientSide, collectionIn, open } from './client.ts';
import { limits } from './limits.ts';
import { watch } from './watch.ts';

const heartbeatMs = 500;

/**
 * Dissent polls `leads` many times a second, and a new client costs far more than a command. So a
 * client stays open until it is idle.
 */
const idleClients = new Map<
  string,
  { readonly client: MongoClient; readonly timer: NodeJS.Timeout }
>();
const idleMs = 1000;

const close = (client: MongoClient): void => void client.close().catch(() => undefined);

async function admin({ listen }: At, command: Document): Promise<Document> {
  const key = `${listen.client.host}:${listen.client.port}`;
  const idle = idleClients.get(key);
  idleClients.delete(key);
  clearTimeout(idle?.timer);
  const client = idle?.client ?? (await open(listen.client));
  const response = await client
    .db('admin')
    .command(command)
    .catch((error: unknown) => {
      close(client);
      throw error;
    });
  const expire = (): void => {
    idleClients.delete(key);
    close(client);
  };
  if (idleClients.has(key)) close(client);
  else idleClients.set(key, { client, timer: setTimeout(expire, idleMs) });
  return response;
}

async function leads(at: At): Promise<Status> {
  const { isWritablePrimary, electionId } = await admin(at, { hello: 1 });
  if (isWritablePrimary !== true) return { leads: false };
  // The last eight bytes of the election ID are the term.
  return { leads: true, term: Number.parseInt(String(electionId).slice(8), 16) };
}

async function form(all: readonly At[]): Promise<void> {
  const [first] = all;
  if (first === undefined) return;
  const members = all.map(({ number, listen: { client } }) => ({
    _id: number,
    host: `${client.host}:${client.port}`,
  }));
  const settings = {
    electionTimeoutMillis: first.options['electionTimeoutMs'],
    heartbeatIntervalMillis: heartbeatMs,
  };
  await admin(first, { replSetInitiate: { _id: 'dissent', members, settings } });
  for (;;) {
    await delay(200);
    const states = await Promise.all(all.map((at) => admin(at, { hello: 1 })));
    const primary = all.find((_, i) => states[i]?.['isWritablePrimary']);
    const secondaries = states.filter(({ secondary }) => secondary).length;
    if (primary && secondaries === all.length - 1 && (await createCollection(primary))) return;
  }
}

/** Resolves to false if the node is no longer the primary. */
async function createCollection(at: At): Promise<boolean> {
  const client = await open(at.listen.client);
  try {
    const writeConcern = { w: at.nodes.length };
    await collectionIn(client).updateOne({ _id: '' }, { $set: {} }, { upsert: true, writeConcern });
    return true;
  } catch (error) {
    if ((await leads(at)).leads) throw error;
    return false;
  } finally {
    await client.close();
  }
}

/** `fsync` makes WiredTiger take a checkpoint. */
async function checkpoint(at: At): Promise<string> {
  const timestamp = async (): Promise<string> =>
    String((await admin(at, { replSetGetStatus: 1 }))['lastStableRecoveryTimestamp']);
  const before = await timestamp();
  await admin(at, { fsync: 1 });
  const after = await timestamp();
  if (after === before) throw new Error('nothing was committed since the last checkpoint');
  return `the recovery timestamp advanced from ${before} to ${after}`;
}

function consistencyModel({ writeConcern, readConcern }: Options): readonly string[] {
  if (writeConcern !== 'majority' || readConcern === 'local') return ['read-uncommitted'];
  return readConcern === 'linearizable'
    ? ['linearizable', 'snapshot-isolation']
    : ['read-committed'];
}

const defaultSettings: Options = {
  // The defaults take gigabytes of memory and disk for each node.
  oplogSize: 64,
  wiredTigerCacheSizeGB: 0.25,
  wiredTigerEngineConfigString: 'log=(file_max=2MB)',
  'setParameter.diagnosticDataCollectionEnabled': false,
  // The transaction of a disconnected client holds its locks this long; by default 60 s.
  'setParameter.transactionLifetimeLimitSeconds': 5,
};

export const mongodb: System = {
  name: 'mongodb',
  summary: 'a replica set of MongoDB 5 or newer, with a choice of write concern and read concern',
  // The driver refuses older servers.
  server: { program: 'mongod', minimumVersion: '5', requiredVersion: '4.4' },
  install: 'conda install -c conda-forge mongodb',
  drivers: ['mongodb'],
  options: {
    writeConcern: ['majority', 'w1'],
    readConcern: ['linearizable', 'majority', 'local'],
    electionTimeoutMs: 2000,
    /** Further flags, and parameters as `setParameter.NAME`. */
    settings: '',
  },
  checkOptions: ({ electionTimeoutMs, ...others }) =>
    Number.isInteger(electionTimeoutMs) && Number(electionTimeoutMs) > heartbeatMs
      ? settingsProblems(others)
      : {
          electionTimeoutMs: `must be a whole number above the heartbeat interval, ${heartbeatMs}`,
        },
  flags: [
    {
      flag: '--write-concern <w>',
      option: 'writeConcern',
      description: 'majority, or w1: acknowledged by the primary alone',
    },
    {
      flag: '--read-concern <level>',
      option: 'readConcern',
      description: 'linearizable, majority or local; secondaries serve the last two as well',
    },
    settingsFlag,
  ],
  consistencyModel,
  defaults: { nodes: 3, rate: 50, opTimeoutMs: 2000, recoveryTimeoutMs: 45_000 },
  settings: { heartbeatMs },
  startTimeoutMs: 120_000,
  network: 'namespaces',
  command: ({ server, dir, listen: { client }, options }) => [
    server,
    '--replSet=dissent',
    `--dbpath=${dir}`,
    '--nounixsocket',
    '--quiet',
    `--bind_ip=${client.host}`,
    `--port=${client.port}`,
    ...Object.entries({ ...defaultSettings, ...settingsOf(options) }).map(
      ([name, value]) =>
        `--${name.replace(/^setParameter\./, 'setParameter=')}${value === '' ? '' : `=${value}`}`,
    ),
  ],
  leads,
  form,
  transfer: (to) => admin(to, { replSetStepUp: 1 }),
  maintenance: { checkpoint },
  // A majority write is acknowledged once a majority has journaled it.
  excludeFaults: ({ writeConcern }) => (writeConcern === 'majority' ? [] : ['power-loss', 'disk']),
  hunt: { limits, time: 60 },
  ...clientSide,
  clients: { ...clientSide.clients, watch },
  workloads: [
    'register',
    'set-full',
    'list-append',
    'rw-register',
    'set',
    'counter',
    'queue',
    'total-queue',
    'log',
    'lock',
    'unique-ids',
    'causal',
    'consensus',
    'watch',
  ],
};
