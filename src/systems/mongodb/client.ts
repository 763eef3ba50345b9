/**
 * MongoDB clients, through the official driver. Each key is a document, and each client talks to
 * one member.
 */

import type {
  ClientSession,
  Collection,
  MongoClient,
  MongoClientOptions,
  ReadConcernLevel,
} from 'mongodb';
import {
  type Address,
  type At,
  aborted,
  type Client,
  type ClientSide,
  type Connect,
  type Element,
  refused,
  type Step,
  type WorkloadClient,
} from '../../adapter/system.ts';

interface Entry {
  _id: string;
  /** A register's value as JSON, so that a filter matches it exactly. */
  json?: string;
  list?: Element[];
  version?: number;
}

/** NotWritablePrimary, NotPrimaryNoSecondaryOk and NotPrimaryOrSecondary. */
const notPrimary: ReadonlySet<unknown> = new Set([10107, 13435, 13436]);
const duplicateKey = 11000;

export async function open(
  { host, port }: Address,
  concerns: MongoClientOptions = {},
): Promise<MongoClient> {
  const { MongoClient } = await import('mongodb');
  const client = await new MongoClient(`mongodb://${host}:${port}`, {
    directConnection: true,
    retryReads: false,
    retryWrites: false,
    serverSelectionTimeoutMS: 5000,
    serverMonitoringMode: 'poll',
    // After a refusal the driver checks the server again, by default at most every 500 ms.
    minHeartbeatFrequencyMS: 10,
    ...concerns,
  }).connect();
  // Like a socket, a client ends with its server. The driver would poll it forever, and keep the
  // process from exiting.
  return client.once('serverHeartbeatFailed', () => void client.close().catch(() => undefined));
}

export const collectionIn = (client: MongoClient): Collection<Entry> =>
  client.db('dissent').collection('entries');

export const openWithConcerns = (address: Address, { options }: At): Promise<MongoClient> =>
  open(address, {
    w: options['writeConcern'] === 'majority' ? 'majority' : 1,
    readConcernLevel: options['readConcern'] as ReadConcernLevel,
  });

/** A write concern error may carry the same codes, but follows a write that was executed. */
const isRefusal = (error: unknown): error is Error =>
  error instanceof Error && error.name === 'MongoServerError' && notPrimary.has(Object(error).code);

export const classified = <T>(request: Promise<T>): Promise<T> =>
  request.catch((error: unknown) => {
    throw isRefusal(error) ? refused(error.message) : error;
  });

/**
 * Classifies an error within a transaction. No commit was sent, and the end of the session aborts
 * the transaction.
 */
export function beforeCommit(error: unknown): unknown {
  if (isRefusal(error)) return refused(error.message);
  const isFromServer = error instanceof Error && error.name === 'MongoServerError';
  return isFromServer ? aborted(error.message) : error;
}

const encode = (value: unknown): string => JSON.stringify(value ?? null);
const upsert = true;

/**
 * The version makes every write change the document. A deposed primary could acknowledge one that
 * changes nothing.
 */
const setTo = (value: unknown) => ({ $set: { json: encode(value) }, $inc: { version: 1 } });

async function connect(address: Address, at: At): Promise<Client> {
  const client = await openWithConcerns(address, at);
  const entries = collectionIn(client);
  const get = async (_id: string): Promise<string> =>
    (await classified(entries.findOne({ _id })))?.json ?? encode(null);
  async function replace(_id: string, from: unknown, to: unknown): Promise<boolean> {
    try {
      const { matchedCount, upsertedCount } = await classified(
        entries.updateOne({ _id, json: encode(from) }, setTo(to), { upsert: from === null }),
      );
      return matchedCount + upsertedCount === 1;
    } catch (error) {
      if (Object(error).code === duplicateKey) return false;
      throw error;
    }
  }
  return {
    read: async (key) => JSON.parse(await get(key)),
    write: (_id, value) => classified(entries.updateOne({ _id }, setTo(value), { upsert })),
    async cas(key, from, to) {
      // A deposed primary can report a miss from stale data, so a read has to confirm it.
      while (!(await replace(key, from, to))) if ((await get(key)) !== encode(from)) return false;
      return true;
    },
    close: () => client.close(),
  };
}

const setFull: Connect<WorkloadClient<'set-full'>> = async (address, at) => {
  const client = await openWithConcerns(address, at);
  const entries = collectionIn(client);
  return {
    async invoke({ f, key: _id, value }) {
      if (f === 'read') return (await classified(entries.findOne({ _id })))?.list ?? [];
      const change = { $push: { list: value } };
      await classified(entries.updateOne({ _id }, change, { upsert }));
      return undefined;
    },
    close: () => client.close(),
  };
};

async function execute(
  entries: Collection<Entry>,
  session: ClientSession,
  step: Step,
): Promise<Step> {
  const [f, _id, value] = step;
  if (f === 'r') {
    const found = await entries.findOne({ _id }, { session });
    return [f, _id, found?.list ?? JSON.parse(found?.json ?? 'null')];
  }
  const change = f === 'w' ? setTo(value) : { $push: { list: value as Element } };
  await entries.updateOne({ _id }, change, { session, upsert });
  return step;
}

const transactions: Connect<WorkloadClient<'list-append' | 'rw-register'>> = async (
  address,
  at,
) => {
  const client = await openWithConcerns(address, at);
  const entries = collectionIn(client);
  const { readConcern } = at.options;
  // Transactions have no linearizable read concern.
  const level = readConcern === 'linearizable' ? 'snapshot' : (readConcern as ReadConcernLevel);
  return {
    invoke: ({ value: steps }) =>
      client.withSession(async (session) => {
        session.startTransaction({ readConcern: { level } });
        const results: Step[] = [];
        try {
          for (const step of steps) results.push(await execute(entries, session, step));
        } catch (error) {
          throw beforeCommit(error);
        }
        await session.commitTransaction();
        return results;
      }),
    close: () => client.close(),
  };
};

export const clientSide: ClientSide = {
  connect,
  clients: { 'set-full': setFull, 'list-append': transactions, 'rw-register': transactions },
};
