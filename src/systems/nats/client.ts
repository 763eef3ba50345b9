/**
 * JetStream clients, through the official driver. A register is one subject; each element of a set
 * or log has a subject of its own. Any replica may serve a read, so a read first publishes a
 * marker, and accepts only a response from a replica that has applied it.
 */

import { randomUUID } from 'node:crypto';
import type { JetStreamManager, JetStreamPublishOptions, StoredMsg } from '@nats-io/jetstream';
import type {
  Address,
  Client,
  ClientSide,
  Connect,
  Element,
  WorkloadClient,
} from '../../adapter/system.ts';
import { open, publisher, stream, subjectOf } from './connection.ts';
import { ackQueue } from './consumers.ts';
import { type MarkedRead, unbatchedReads } from './unbatched.ts';

/** JetStream's error codes for a publish whose expected sequence is not the subject's last. */
const wrongSequence: ReadonlySet<unknown> = new Set([10071, 10164]);

const notFound = 404;

type Message = readonly [sequence: number, value: Element];

/**
 * Core NATS may drop part of a response, which must not pass for lost writes. Each message of a
 * batch names its predecessor.
 */
const isUnbroken = (batch: readonly StoredMsg[]): boolean =>
  batch.every(({ lastSequence }, i) => lastSequence === (batch[i - 1]?.seq ?? 0));

/**
 * The last message of each of the key's subjects. A batch by sequence would be simpler, but can
 * deadlock the stream in 2.12.1 (nats-server pull request 7458). The callback is needed because the
 * driver's iterator never unsubscribes.
 */
const batchOf = (manager: JetStreamManager, filter: string) =>
  new Promise<readonly StoredMsg[]>((resolve, reject) => {
    const batch: StoredMsg[] = [];
    const callback = (done: { err?: Error } | null, message: StoredMsg): void => {
      if (done === null) batch.push(message);
      else if (done.err === undefined || Object(done.err).code === notFound) resolve(batch);
      else reject(done.err);
    };
    const query = { multi_last: [filter], callback };
    manager.direct.getLastMessagesFor(stream, query).catch(reject);
  });

type Shape = 'register' | 'elements';

/**
 * Returns a function that gets a key's messages, or undefined if the responding replica lags behind
 * the marker.
 */
function getter(
  manager: JetStreamManager,
  version: string,
  shape: Shape,
): (key: string, read: MarkedRead) => Promise<readonly StoredMsg[] | undefined> {
  if (version.startsWith('2.10.')) {
    const { register, elements } = unbatchedReads(manager, stream);
    return (key, read) =>
      shape === 'register' ? register(subjectOf(key, 'value'), read) : elements(read);
  }
  return async (_, { filter, marker, markedAt }) => {
    const batch = await batchOf(manager, filter);
    const isCurrent = isUnbroken(batch) && batch.some(({ seq }) => seq >= markedAt);
    return isCurrent ? batch.filter(({ subject }) => subject !== marker) : undefined;
  };
}

async function openStream(address: Address, shape: Shape) {
  const { jetstreamManager } = await import('@nats-io/jetstream');
  const connection = await open(address);
  const manager = await jetstreamManager(connection, { checkAPI: false });
  const publish = publisher(manager.jetstream());
  const get = getter(manager, connection.info?.version ?? '', shape);
  async function read(key: string): Promise<readonly Message[]> {
    const marker = subjectOf(key, 'marker');
    const markedAt = await publish(marker, null);
    for (;;) {
      const found = await get(key, { filter: subjectOf(key, '*'), marker, markedAt });
      if (found !== undefined) return found.map((message) => [message.seq, message.json()]);
      // A follower learns of a commit with the next message, or else with a heartbeat up to 1 s
      // later.
      await publish(`${stream}.flush`, null);
    }
  }
  return {
    put: (key: string, value: unknown, options?: Partial<JetStreamPublishOptions>) =>
      publish(subjectOf(key, 'value'), value, options),
    append: (key: string, value: unknown) => publish(subjectOf(key, randomUUID()), value),
    read,
    close: () => connection.close(),
  };
}

async function connect(address: Address): Promise<Client> {
  const { put, read, close } = await openStream(address, 'register');
  const last = async (key: string) => (await read(key)).at(-1) ?? ([0, null] as const);
  return {
    read: async (key) => (await last(key))[1],
    write: (key, value) => put(key, value),
    async cas(key, from, to) {
      for (;;) {
        const [lastSubjectSequence, value] = await last(key);
        if (JSON.stringify(value) !== JSON.stringify(from)) return false;
        try {
          await put(key, to, { expect: { lastSubjectSequence } });
          return true;
        } catch (error) {
          if (!wrongSequence.has(Object(error).code)) throw error;
        }
      }
    },
    close,
  };
}

const setFull: Connect<WorkloadClient<'set-full'>> = async (address) => {
  const { append, read, close } = await openStream(address, 'elements');
  return {
    async invoke({ f, key, value }) {
      if (f === 'read') return (await read(key)).map(([, element]) => element);
      await append(key, value);
      return undefined;
    },
    close,
  };
};

const log: Connect<WorkloadClient<'log'>> = async (address) => {
  const { append, read, close } = await openStream(address, 'elements');
  return {
    invoke: async ({ f, key, value }) =>
      f === 'send' ? append(key, value) : (await read(key)).filter(([offset]) => offset >= value),
    close,
  };
};

export const clientSide: ClientSide = {
  connect,
  clients: { 'set-full': setFull, log, 'ack-queue': ackQueue },
};
