/** Produces and fetches the records of one partition. */

import type { CreateRecordsBatchOptions, RecordsBatch } from '@platformatic/kafka';
import type { Element, LogMessage } from '../../adapter/system.ts';
import type { Cluster, Leader } from './cluster.ts';
import { hasCode, KafkaError } from './connections.ts';

const produceTimeoutMs = 5000;
const fetchBytes = 1 << 20;

/** Bits of a record batch's attributes. */
const transactional = 0x10;
const control = 0x20;

/** Returns the offset. Transactions always wait for all in-sync replicas. */
export async function produce(
  { connections, driver, at }: Cluster,
  { broker, topic, partition }: Leader,
  value: Element,
  transaction?: Partial<CreateRecordsBatchOptions>,
): Promise<number> {
  const response = await connections.request(
    broker,
    driver.produceV9,
    transaction === undefined && at.options['acks'] === 'leader' ? 1 : -1,
    produceTimeoutMs,
    [{ topic, partition, value: Buffer.from(JSON.stringify(value)) }],
    transaction ?? {},
  );
  // Only acks=0 has no response.
  const { responses } = response as Exclude<typeof response, boolean>;
  return Number(responses[0]?.partitionResponses[0]?.baseOffset);
}

export interface Fetched {
  readonly messages: readonly LogMessage[];
  /** Where the next fetch starts. */
  readonly next: number;
  /** The last stable offset, or without isolation the high watermark. */
  readonly end: number;
}

interface Aborted {
  readonly producerId: bigint;
  readonly firstOffset: bigint;
}

function decode(value: Buffer | null): Element {
  try {
    return JSON.parse(String(value)) as Element;
  } catch {
    // The checker reports it as a message that was never sent.
    return String(value);
  }
}

/**
 * The broker returns aborted records too, with the first offset of each aborted transaction. A
 * control batch ends it.
 */
export function committedMessages(
  batches: readonly RecordsBatch[],
  aborted: readonly Aborted[],
): LogMessage[] {
  const upcoming = aborted.toSorted((a, b) => Number(b.firstOffset - a.firstOffset));
  const aborting = new Set<bigint>();
  return batches.flatMap(({ firstOffset, lastOffsetDelta, attributes, producerId, records }) => {
    const last = firstOffset + BigInt(lastOffsetDelta);
    while ((upcoming.at(-1)?.firstOffset ?? last + 1n) <= last) {
      aborting.add((upcoming.pop() as Aborted).producerId);
    }
    if (attributes & control) {
      aborting.delete(producerId);
      return [];
    }
    if (attributes & transactional && aborting.has(producerId)) return [];
    return records.map(
      ({ offsetDelta, value }): LogMessage => [Number(firstOffset) + offsetDelta, decode(value)],
    );
  });
}

export async function fetchBatch(cluster: Cluster, leader: Leader, from: number): Promise<Fetched> {
  const { connections, driver, at } = cluster;
  const isolation = at.options['isolation'] === 'read-committed' ? 1 : 0;
  const partition = {
    partition: leader.partition,
    currentLeaderEpoch: leader.epoch,
    fetchOffset: BigInt(from),
    lastFetchedEpoch: -1,
    partitionMaxBytes: fetchBytes,
  };
  const topics = [{ topicId: leader.topic, partitions: [partition] }];
  const response = await connections
    // No waiting, and no fetch session.
    .request(leader.broker, driver.fetchV12, 0, 0, fetchBytes, isolation, 0, -1, topics, [], '')
    .catch((error: unknown) => {
      // The log ends before `from`: this leader is stale, or has lost messages.
      if (!hasCode(error, 'OFFSET_OUT_OF_RANGE')) throw error;
    });
  const found = response?.responses[0]?.partitions[0];
  if (found === undefined) return { messages: [], next: from, end: from };
  const batches = found.records ?? [];
  const last = batches.at(-1);
  return {
    messages: committedMessages(batches, found.abortedTransactions ?? []).filter(
      ([offset]) => offset >= from,
    ),
    next: last === undefined ? from : Number(last.firstOffset) + last.lastOffsetDelta + 1,
    end: Number(isolation === 1 ? found.lastStableOffset : found.highWatermark),
  };
}

/** Everything from an offset to the end that the first response reports. */
export async function fetchAll(
  cluster: Cluster,
  leader: Leader,
  from: number,
): Promise<readonly LogMessage[]> {
  const first = await fetchBatch(cluster, leader, from);
  const batches = [first.messages];
  for (let { next } = first; next < first.end;) {
    const more = await fetchBatch(cluster, leader, next);
    if (more.next === next) throw new KafkaError('INCOMPLETE', `no record at offset ${next}`);
    batches.push(more.messages);
    next = more.next;
  }
  return batches.flat();
}
