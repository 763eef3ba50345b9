/** A decoded message between two nodes, at the moment when it is sent. */

import { isRecord } from '#reports/trace/message-text';

export interface SentMessage {
  readonly from: string;
  readonly to: string;
  /** Its type, as diagrams show it. */
  readonly label: string;
  /** Its type with the enclosing variants, as in `Response::Accept`, if there are any. */
  readonly qualified?: string | undefined;
  readonly fields: unknown;
  /** Of the request to which its transport says that it responds. */
  readonly request?: Receipt | undefined;
  /** Set for a message that was taken out of the list that `events.batch` names. */
  readonly isPart?: true;
  /** It stands for traffic that could not be decoded, and `label` is the cause. */
  readonly isUndecoded?: true;
  /** Of such traffic in an HTTP request, as in `POST /gossip`. */
  readonly route?: string | undefined;
}

/** What a sink keeps of a message. */
export interface Receipt {
  /** The receiver can read it from `now` on, or may have read it at any `earlier` time. */
  arrive(when: 'now' | 'earlier'): void;
}

export type MessageSink = (message: SentMessage) => Receipt;

export const batchFields = ['messages', 'Messages', 'msgs', 'Msgs'];

const isBatch = (value: unknown): value is readonly object[] =>
  Array.isArray(value) && value.length > 0 && value.every(isRecord);

/** Each message of a batch also gets the fields of the envelope, which may name its group. */
export function unbatched(value: unknown): readonly unknown[] {
  if (!isRecord(value)) return isBatch(value) ? value : [value];
  const field = batchFields.find((name) => isBatch(value[name]));
  if (field === undefined) return [value];
  const { [field]: batch, ...envelope } = value;
  return (batch as readonly object[]).map((one) => ({ ...envelope, ...one }));
}
