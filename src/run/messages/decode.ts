/**
 * Decodes the captured messages of a run. It happens once, when the run is recorded, so that
 * reading a run folder needs neither the adapter nor its decoder program.
 */

import { byteSize, grouped } from '#reports/kit/text';
import type { DecodedMessage, LoggedEvent } from '#reports/trace/event-log';
import { fieldsOf } from '#reports/trace/message-fields';
import { isText } from '#reports/trace/message-text';
import { messageOf } from '../../adapter/mistakes.ts';
import { type Captured, type CapturedWrite, captureLimits } from '../../sim/runtime/net/capture.ts';
import type { DecodeGrpc, MessageFormat } from '../../system-kind/message-format.ts';
import { type Content, contentOf, type Schemas } from './content.ts';
import { applyDecoder } from './decoder-program.ts';
import type { Frame } from './frame.ts';
import { labelled, unnamed } from './naming.ts';
import { type Stream, streamsOf } from './streams.ts';

export const limitNote = `Only the first ${captureLimits.bytes / 2 ** 20} MiB or ${grouped(captureLimits.writes)} writes between nodes are kept and decoded`;

function schemasOf(
  { loadProto, loadEnvelope, library }: MessageFormat,
  note: (text: string) => void,
): Schemas {
  const loaded = <T>(load?: () => T): T | undefined => {
    try {
      return load?.();
    } catch (error) {
      note(messageOf(error).replaceAll('\n', ' '));
      return undefined;
    }
  };
  const decode = loaded(loadProto);
  const decodeGrpc: DecodeGrpc = (path, isResponse, bytes) => {
    try {
      return decode?.(path, isResponse, bytes);
    } catch {
      note(`A message of ${path} does not match \`proto\``);
      return undefined;
    }
  };
  return { library, decodeGrpc, decodeEnvelope: loaded(loadEnvelope) };
}

function messageIn(frame: Frame, isResponse: boolean, content: Content): DecodedMessage {
  const { path = '', isGrpc, name = content.name } = frame;
  const { value, payload } = content;
  const found = value !== undefined;
  const fields = fieldsOf(found ? value : payload);
  return {
    ...labelled(frame, name, fields, found ? unnamed(isResponse) : byteSize(payload.length)),
    ...(path !== '' && !isGrpc && !isResponse && { path }),
    ...(!found && !isText(payload) && { isRaw: true }),
    ...(isResponse && { isResponse }),
  };
}

/** A message belongs to the write that has its last byte. */
function* messagesByWrite(
  { writes, frames, end, isResponse }: Stream,
  schemas: Schemas,
  note: (text: string) => void,
): Generator<[CapturedWrite, DecodedMessage[]]> {
  let [start, next] = [0, 0];
  for (const write of writes) {
    const messages: DecodedMessage[] = [];
    const { bytes, deliveredBytes } = write;
    while ((frames[next]?.end ?? Infinity) <= start + bytes.length) {
      const frame = frames[next++] as Frame;
      const isLost = deliveredBytes > 0 && frame.end > start + deliveredBytes;
      const content = contentOf(frame, isResponse, schemas);
      if (content.encoding) note(`Some messages are compressed with ${content.encoding}`);
      if (content.problem) note(`Some traffic is ${content.problem}`);
      messages.push({ ...messageIn(frame, isResponse, content), ...(isLost && { isLost }) });
    }
    start += bytes.length;
    if (start <= end || messages.length > 0) yield [write, messages];
  }
}

/** The datagram whose bytes are in its event. */
const datagramIn = ({ node: from, to = '', bytes = '' }: LoggedEvent): CapturedWrite => ({
  from,
  to,
  connection: undefined,
  isResponse: false,
  bytes: Buffer.from(bytes, 'base64'),
  deliveredBytes: 0,
});

type MessagesByWrite = ReadonlyMap<CapturedWrite, DecodedMessage[]>;

/** Decodes an event log in batches, so that a long one need not be in memory at once. */
export class LogDecoder {
  /** Why some messages are not decoded. */
  readonly notes = new Set<string>();
  readonly #note = (text: string): void => void this.notes.add(text);
  readonly #writes: readonly CapturedWrite[];
  readonly #format: MessageFormat;
  readonly #signal: AbortSignal | undefined;
  #program: MessageFormat['decoder'];
  #schemas: Schemas | undefined;
  #captured: Promise<MessagesByWrite> | undefined;

  constructor({ writes, isFull }: Captured, format: MessageFormat = {}, signal?: AbortSignal) {
    [this.#writes, this.#format, this.#signal] = [writes, format, signal];
    this.#program = format.decoder;
    if (isFull) this.#note(limitNote);
  }

  /** Adds to each write among the events its bytes, and the messages that they contain. */
  async decode(events: readonly LoggedEvent[]): Promise<LoggedEvent[]> {
    this.#captured ??= this.#messagesIn(this.#writes);
    const captured = await this.#captured;
    const datagrams = events.map((one) => (one.bytes === undefined ? undefined : datagramIn(one)));
    const logged = await this.#messagesIn(datagrams.filter((one) => one !== undefined));
    return events.map(({ write: index = -1, ...event }, at) => {
      const write = datagrams[at] ?? this.#writes[index];
      if (write === undefined) return event;
      const { connection, isResponse } = write;
      const decoded = logged.get(write) ?? captured.get(write);
      return {
        ...event,
        ...(connection && { connection }),
        ...(isResponse && { isResponse }),
        bytes: event.bytes ?? Buffer.from(write.bytes).toString('base64'),
        ...(decoded && { decoded }),
      };
    });
  }

  async #messagesIn(writes: readonly CapturedWrite[]): Promise<MessagesByWrite> {
    if (writes.length === 0) return new Map();
    const split = streamsOf(writes, this.#format);
    // A decoder that has failed or hung once would do so for every batch.
    const blame = (text: string): void => {
      this.#program = undefined;
      this.#note(text);
    };
    const program = this.#program;
    const streams = program ? await applyDecoder(program, split, blame, this.#signal) : split;
    this.#schemas ??= schemasOf(this.#format, this.#note);
    const schemas = this.#schemas;
    return new Map(streams.values().flatMap((one) => messagesByWrite(one, schemas, this.#note)));
  }
}
