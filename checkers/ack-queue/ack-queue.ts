/**
 * At-least-once delivery: a message stays in its queue until a consumer acknowledges it, and only
 * enqueued messages are delivered.
 *
 * An empty response proves nothing by itself, since the message may be awaiting its redelivery
 * timeout, and a receive that timed out may have restarted that timeout. A message is therefore
 * missing only if the history ends in a quiet period, in which consumers do nothing but find the
 * queue empty. Order is not checked, and duplicates only with `durableAcks`. The check takes linear
 * time.
 */

import { BadInput } from '#packages/core/errors';
import { remarksIn } from '#packages/core/history/long';
import type { History, Key } from '#packages/core/history/operation';
import type { Pair } from '#packages/core/history/pairs';
import type { Anomaly, ShippedChecker } from '../checker.ts';
import { isOk } from '../effects.ts';
import { phaseIndex } from '../final-phase.ts';
import { identity } from '../identity.ts';
import { type CheckerKind, flag } from '../kind.ts';
import { endOf, ofKey, proven } from '../objects/findings.ts';
import {
  type CheckedObject,
  checkObjects,
  type ObjectChecker,
  type ObjectsOptions,
} from '../objects/judge.ts';
import { counted } from '../observe.ts';
import type { Budget } from '../transactions/budget.ts';
import { type Delivery, requireShape } from './operations.ts';

export interface AckQueueOptions extends ObjectsOptions {
  /**
   * The shortest quiet period that proves a message missing. It must exceed the queue's redelivery
   * timeout. Default 5000.
   */
  readonly quietMs?: number;
  /**
   * Whether a message must never be delivered again once an ack of it has succeeded. Default false.
   */
  readonly durableAcks?: boolean;
}

interface Message {
  readonly value: unknown;
  enqueue?: Pair;
  /** The receives that returned it and completed first and last. */
  first?: Pair;
  last?: Pair;
  /** Whether an ack of it may have taken effect. */
  isSettled: boolean;
  /**
   * The successful ack that completed first, and a receive that requested the message after that.
   */
  ack?: Pair;
  afterAck?: readonly [ack: Pair, receive: Pair];
}

/** The first and the last receive of a quiet period. */
type Quiet = readonly [first: Pair, last: Pair];

const deliveriesOf = ({ invoke, completion }: Pair): readonly Delivery[] =>
  invoke.f === 'receive' && completion?.type === 'ok' ? (completion.value as Delivery[]) : [];

function noteAck(message: Message, pair: Pair): void {
  message.isSettled = true;
  if (isOk(pair) && endOf(pair) <= endOf(message.ack ?? pair)) message.ack = pair;
}

function noteDelivery(message: Message, pair: Pair, [, , prefetchedMs = 0]: Delivery): void {
  const { ack, first = pair, last = pair } = message;
  if (endOf(pair) <= endOf(first)) message.first = pair;
  if (endOf(pair) >= endOf(last)) message.last = pair;
  if (ack?.completion === undefined || ack.completion.index > pair.invoke.index) return;
  if (ack.completion.time <= pair.invoke.time - prefetchedMs * 1e6)
    message.afterAck ??= [ack, pair];
}

function messagesOf(operations: readonly Pair[], budget: Budget): readonly Message[] {
  const messages = new Map<unknown, Message>();
  const messageOf = (value: unknown): Message => {
    const id = identity(value);
    const message = messages.get(id) ?? { value, isSettled: false };
    messages.set(id, message);
    return message;
  };
  for (const pair of operations) {
    budget.step();
    requireShape(pair);
    const { f, value, index } = pair.invoke;
    if (f === 'enqueue') {
      const message = messageOf(value);
      if (message.enqueue !== undefined) {
        throw new BadInput(
          `operations ${message.enqueue.invoke.index} and ${index} both enqueue ${JSON.stringify(value)}. Allowed: distinct values in each queue, so that an ack identifies its message.`,
        );
      }
      message.enqueue = pair;
    } else if (f === 'ack' && pair.completion?.type !== 'fail') {
      for (const [one] of value as readonly Delivery[]) noteAck(messageOf(one), pair);
    }
    for (const delivery of deliveriesOf(pair)) noteDelivery(messageOf(delivery[0]), pair, delivery);
  }
  return [...messages.values()];
}

const isEmptyReceive = (pair: Pair): boolean =>
  pair.invoke.f === 'receive' && pair.completion?.type === 'ok' && deliveriesOf(pair).length === 0;

/**
 * The empty receives that began after the position `from` and after every other operation had
 * completed, if they span `quietMs`.
 */
function quietPeriod(operations: readonly Pair[], from: number, quietMs: number) {
  let busyUntil = from;
  for (const pair of operations) {
    if (!isEmptyReceive(pair)) busyUntil = Math.max(busyUntil, pair.completion?.index ?? Infinity);
  }
  let first: Pair | undefined;
  for (const pair of operations) {
    if (pair.invoke.index > busyUntil && endOf(pair) <= endOf(first ?? pair)) first = pair;
  }
  const last = operations.at(-1);
  if (first?.completion === undefined || last === undefined) return undefined;
  return last.invoke.time - first.completion.time >= quietMs * 1e6
    ? ([first, last] as const)
    : undefined;
}

function unexpected({ value, enqueue }: Message, delivery: Pair, key: Key | undefined) {
  const why =
    enqueue === undefined
      ? 'no process enqueued it'
      : enqueue.completion?.type === 'fail'
        ? 'its enqueue failed'
        : 'its enqueue had not been invoked by then';
  const sentence = `Message ${JSON.stringify(value)}${ofKey(key)} was delivered, but ${why}.`;
  return proven(sentence, enqueue ? [enqueue, delivery] : [delivery], delivery);
}

function redelivered(
  { value }: Message,
  [ack, receive]: readonly [Pair, Pair],
  key: Key | undefined,
) {
  const sentence = `Message ${JSON.stringify(value)}${ofKey(key)} was delivered again, to a receive that began after the system had confirmed its ack.`;
  return proven(sentence, [ack, receive], receive);
}

const fates = {
  lost: 'is lost: its enqueue was acknowledged and later messages were delivered, but it never was',
  'stalled-delivery':
    'was never delivered, nor was any later one. Delivery has stalled; the history does not show whether these messages are lost',
  'not-redelivered': 'was delivered and never acknowledged, but was not delivered again',
} as const;

function missing(
  fate: string,
  { value, last }: Message,
  enqueue: Pair,
  quiet: Quiet,
  key: Key | undefined,
) {
  const seconds = (quiet[1].invoke.time - Number(quiet[0].completion?.time)) / 1e9;
  return proven(
    `Message ${JSON.stringify(value)}${ofKey(key)} ${fate}. In the end, every receive found the queue empty for ${seconds.toFixed(1)} s.`,
    [enqueue, ...(last ? [last] : []), ...quiet],
    quiet[1],
  );
}

/**
 * A quiet period counts only after the faults are healed, and only if the system had the whole
 * recovery timeout.
 */
function healedAt(history: History): number {
  if (!remarksIn(history).some(({ f }) => f === 'phase')) return -1;
  const isComplete = phaseIndex(history, 'end') !== undefined;
  return (isComplete ? phaseIndex(history, 'final') : undefined) ?? Infinity;
}

class AckQueue implements ObjectChecker {
  readonly bytesPerLine = 200;
  /**
   * Numbers of messages. `remaining` ones are unacknowledged, in a queue without a quiet period.
   */
  readonly tally = { delivered: 0, redelivered: 0, settled: 0, remaining: 0 };
  readonly #from: number;
  readonly #quietMs: number;
  readonly #durableAcks: boolean;
  readonly #history: History;

  constructor(history: History, { quietMs = 5000, durableAcks = false }: AckQueueOptions) {
    this.#history = history;
    this.#durableAcks = durableAcks;
    this.#from = healedAt(history);
    this.#quietMs = quietMs;
  }

  judge({ key, operations, findings, budget }: CheckedObject) {
    const messages = messagesOf(operations, budget);
    const quiet = quietPeriod(operations, this.#from, this.#quietMs);
    // The position of the latest enqueue whose message was delivered.
    const deliveredUpTo = messages.reduce(
      (latest, { enqueue, first }) =>
        enqueue && first ? Math.max(latest, enqueue.invoke.index) : latest,
      -1,
    );
    for (const message of messages) {
      budget.step();
      const { enqueue, first, last, isSettled, afterAck } = message;
      if (first !== undefined) this.tally.delivered += 1;
      if (first !== last) this.tally.redelivered += 1;
      const isPossible = enqueue !== undefined && enqueue.completion?.type !== 'fail';
      if (first !== undefined && !(isPossible && enqueue.invoke.index < endOf(first))) {
        findings.add('unexpected', () => unexpected(message, first, key));
      } else if (afterAck !== undefined && this.#durableAcks) {
        findings.add('redelivered-after-ack', () => redelivered(message, afterAck, key));
      } else if (isSettled) {
        this.tally.settled += 1;
      } else if (isPossible && (first !== undefined || enqueue.completion?.type === 'ok')) {
        const undelivered = endOf(enqueue) < deliveredUpTo ? 'lost' : 'stalled-delivery';
        const name = first === undefined ? undelivered : 'not-redelivered';
        if (quiet === undefined) this.tally.remaining += 1;
        else findings.add(name, () => missing(fates[name], message, enqueue, quiet, key));
      }
    }
  }

  whyInconclusive(): string | undefined {
    const { delivered, remaining } = this.tally;
    if (remaining > 0) {
      const what = `${remaining} ${remaining === 1 ? 'message was' : 'messages were'} never acknowledged`;
      if (this.#history.every(({ time, index }) => time === index)) {
        return `${what}, and the file has no times, so a loss cannot be told from a pending redelivery: add a time in nanoseconds to each operation, or use --quiet-ms 0 if the last empty receives prove that the queue is drained`;
      }
      const advice =
        this.#from === -1
          ? 'record a longer drain, or lower --quiet-ms; times are in nanoseconds'
          : 'run the test with a higher --recovery-timeout';
      return `${what}, and the history does not end with ${this.#quietMs} ms in which every receive found the queue empty: ${advice}`;
    }
    return delivered === 0 ? 'nothing was checked: no message was delivered' : undefined;
  }

  isSuspect(): boolean {
    return this.tally.remaining > 0;
  }

  details() {
    return { ...this.tally };
  }
}

const summary = 'queues with acknowledgements: every message is delivered until it is acknowledged';

/**
 * Checks at-least-once delivery.
 *
 * `check` throws BadInput for operations other than `enqueue`, `receive`, `ack` and `nack`, and for
 * a value that is enqueued twice.
 */
export const ackQueue = (options: AckQueueOptions = {}): ShippedChecker => ({
  name: 'ack-queue',
  summary,
  observationIn: counted('delivered', 'deliveries checked'),
  check(context) {
    const result = checkObjects(context, new AckQueue(context.history, options), options);
    // The first anomaly gives the headline.
    const isLoss = ({ name }: Anomaly): number => Number(name === 'lost');
    return {
      ...result,
      anomalies: (result.anomalies ?? []).toSorted((a, b) => isLoss(b) - isLoss(a)),
    };
  },
});

export const ackQueueKind: CheckerKind<Pick<AckQueueOptions, 'quietMs' | 'durableAcks'>> = {
  name: 'ack-queue',
  summary,
  options: {
    quietMs: {
      about: 'how long a queue must be found empty before a message is missing (default: 5000)',
      allowed: 'a number of milliseconds, longer than the redelivery timeout',
      accepts: (value) => typeof value === 'number' && value >= 0,
    },
    durableAcks: flag('a message is never delivered again after its ack has succeeded'),
  },
  create: ackQueue,
};
