/**
 * The client of `ack-queue`. Each queue is a subject with a durable pull consumer, and a receipt is
 * a delivery's reply subject.
 */

import type { Msg, NatsConnection, Subscription } from '@nats-io/transport-node';
import {
  aborted,
  type Connect,
  type Op,
  refused,
  type WorkloadClient,
} from '../../adapter/system.ts';
import { callApi, hadNoResponders, open, publisher, stream, subjectOf } from './connection.ts';

type Delivery = Extract<Op<'ack-queue'>, { f: 'ack' | 'nack' }>['value'][number];

/** "No messages" and "request timeout" both end a batch that is not full. */
const endsOfBatch: ReadonlySet<number> = new Set([404, 408]);
const noResponders = 503;

/** Longer than any operation, whose own timeout closes the connection. */
const timeout = 600_000;

/**
 * A delivery that arrives more pulls late than this is dropped, and delivered again after its
 * timeout.
 */
const subscriptionsMax = 200;

/**
 * Pulls without waiting; the driver's `fetch` waits for at least a second. A server that replicates
 * deliveries may send them after the status that ends the batch, so the subscription stays open,
 * and the next pull returns them. Only its subscription tells which pull a delivery belongs to, so
 * with `datesDeliveries` each pull has its own.
 */
function puller(
  connection: NatsConnection,
  inbox: string,
  queue: string,
  datesDeliveries: boolean,
) {
  const arrived: { readonly message: Msg; readonly pulledMs: number }[] = [];
  const subscriptions: Subscription[] = [];
  let pulls = 0;
  let status: Msg['headers'];
  let wake = (): void => undefined;
  const subscribe = (subject: string, pulledMs: number): void => {
    const callback = (_: unknown, message: Msg): void => {
      if (message.reply) arrived.push({ message, pulledMs });
      else if (message.subject === `${inbox}.${pulls}`) status = message.headers;
      wake();
    };
    subscriptions.push(connection.subscribe(subject, { callback }));
    if (subscriptions.length > subscriptionsMax) subscriptions.shift()?.unsubscribe();
  };
  if (!datesDeliveries) subscribe(`${inbox}.*`, Infinity);
  void connection.closed().then(() => wake());
  return async (batch: number): Promise<readonly Delivery[]> => {
    const nowMs = performance.now();
    pulls += 1;
    status = undefined;
    const isOver = (): boolean => arrived.length >= batch || status !== undefined;
    if (!isOver()) {
      const body = JSON.stringify({ batch: batch - arrived.length, no_wait: true });
      const reply = `${inbox}.${pulls}`;
      if (datesDeliveries) subscribe(reply, nowMs);
      connection.publish(`$JS.API.CONSUMER.MSG.NEXT.${stream}.${queue}`, body, { reply });
    }
    while (!isOver()) {
      if (connection.isClosed()) throw new Error('the connection was closed');
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    }
    const { code = 0, description = '' } = (status as Msg['headers']) ?? {};
    if (arrived.length > 0 || endsOfBatch.has(code)) {
      return arrived.splice(0, batch).map(({ message, pulledMs }) => {
        const delivery = [message.json<number>(), message.reply ?? ''] as const;
        return pulledMs < nowMs ? [...delivery, Math.ceil(nowMs - pulledMs)] : delivery;
      });
    }
    throw code === noResponders
      ? refused('the consumer has no leader')
      : aborted(`${code} ${description}`);
  };
}

/**
 * Waits for the server to confirm each. The operation is definitely not executed only if none was.
 */
async function reply(connection: NatsConnection, deliveries: readonly Delivery[], body: string) {
  const results = await Promise.allSettled(
    deliveries.map(([, receipt]) => connection.request(receipt, body, { timeout })),
  );
  const errors = results.flatMap((one): unknown[] =>
    one.status === 'rejected' ? [one.reason] : [],
  );
  if (errors.length === 0) return;
  const isRefused = errors.length === results.length && errors.every(hadNoResponders);
  throw isRefused ? refused('the consumer has no leader') : errors[0];
}

export const ackQueue: Connect<WorkloadClient<'ack-queue'>> = async (address, _, run) => {
  const { createInbox } = await import('@nats-io/transport-node');
  const { jetstream } = await import('@nats-io/jetstream');
  const connection = await open(address);
  const publish = publisher(jetstream(connection));
  const pullers = new Map<string, ReturnType<typeof puller>>();
  return {
    async setup() {
      for (const queue of run.keys) {
        const config = {
          durable_name: queue,
          filter_subject: subjectOf(queue, 'value'),
          ack_policy: 'explicit',
          ack_wait: Number(run.options['redeliveryMs']) * 1e6,
          // Either limit would legitimately withhold messages.
          max_deliver: -1,
          max_ack_pending: -1,
        };
        const body = { stream_name: stream, config };
        await callApi(connection, `CONSUMER.DURABLE.CREATE.${stream}.${queue}`, body, 15_000);
      }
    },
    async invoke({ f, key, value }) {
      if (f === 'enqueue') {
        await publish(subjectOf(key, 'value'), value);
        return undefined;
      }
      if (f !== 'receive') return reply(connection, value, f === 'ack' ? '+ACK' : '-NAK');
      const pull =
        pullers.get(key) ??
        puller(connection, createInbox(), key, run.options['durableAcks'] === true);
      pullers.set(key, pull);
      return pull(value);
    },
    close: () => connection.close(),
  };
};
