/** The decoded messages of a run, which can be read again with any mapping. */

import { getOrCreate } from '#packages/core/maps';
import type { CapturedWrite } from '../../../sim/runtime/net/capture.ts';
import type { Receipt, SentMessage } from '../../../system-kind/messages/message.ts';
import type { MessageReader } from '../../../system-kind/messages/reader.ts';
import { LiveDecoder, type LiveFormat } from '../live.ts';

export type Write = Pick<CapturedWrite, 'from' | 'to' | 'bytes'> & Partial<CapturedWrite>;

/** When a message was sent and when it arrived, each as the number of the run's earlier writes. */
export interface Transit {
  readonly sentAt?: number | undefined;
  readonly arrivedAt?: number | undefined;
}

/** A decoded message of a `Recording`, and whether it arrived. */
export interface Recorded extends Receipt, Transit {
  /** Its `request` is also one of these. */
  readonly message: SentMessage;
  /** Undefined if it was lost. Otherwise it counts as arriving at once. */
  arrival: Parameters<Receipt['arrive']>[0] | undefined;
}

export interface Recording {
  readonly messages: readonly Recorded[];
  /** Each continues "some traffic is". */
  readonly undecoded: readonly string[];
}

const writesMax = 30_000;

/** Decodes the first captured writes into messages that can be replayed. */
export function recordingOf(writes: readonly Write[], format: LiveFormat): Recording {
  const messages: Recorded[] = [];
  let transit: Transit = {};
  const decoder = new LiveDecoder(format, (message) => {
    const one: Recorded = {
      ...transit,
      message,
      arrival: undefined,
      arrive(when) {
        one.arrival ??= when;
      },
    };
    messages.push(one);
    return one;
  });
  const diallers = new Map(
    writes.map(({ connection }) => [connection, connection === undefined ? undefined : {}]),
  );
  const lastWrites = new Map(writes.map((one) => [`${one.connection} ${one.isResponse}`, one]));
  const pending = new Map<string, (() => void)[]>();
  for (const [sentAt, write] of writes.slice(0, writesMax).entries()) {
    transit = { sentAt, arrivedAt: write.deliveredAfter };
    const { bytes, connection, isResponse, deliveredBytes } = write;
    const dialler = diallers.get(connection);
    const arrive = decoder.onWrite(write, bytes, dialler, isResponse);
    const sender = `${connection} ${isResponse}`;
    const arrivals = getOrCreate(pending, sender, () => []);
    if (arrive && deliveredBytes !== 0) arrivals.push(arrive);
    if (dialler && decoder.onEnd) {
      // A capture does not say when a connection ends, so its last write stands for that.
      if (lastWrites.get(sender) !== write) continue;
      decoder.onEnd(dialler, isResponse === true);
    }
    for (const one of arrivals.splice(0)) one();
  }
  return { messages, undecoded: decoder.undecoded() };
}

/**
 * Feeds recorded messages to a reader. `edited` may change a message's type and fields, lose it, or
 * omit it.
 */
export function replay(
  messages: Iterable<Recorded>,
  reader: MessageReader,
  edited: (
    one: Recorded,
  ) => { label?: string; fields?: unknown; isLost?: true } | undefined = () => ({}),
): void {
  const receipts = new Map<Receipt | undefined, Receipt>();
  for (const one of messages) {
    const edit = edited(one);
    if (edit === undefined) continue;
    const { message, arrival } = one;
    const { label = message.label, fields = message.fields, isLost } = edit;
    const receipt = reader.read({
      ...message,
      label,
      fields,
      request: receipts.get(message.request),
    });
    receipts.set(one, receipt);
    if (arrival && !isLost) receipt.arrive(arrival);
  }
}
