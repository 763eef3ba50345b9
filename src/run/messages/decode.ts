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

export interface DecodedLog {
  readonly events: readonly LoggedEvent[];
  /** Why some messages are not decoded. */
  readonly notes: readonly string[];
}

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

/** Adds to each write in an event log the messages that its captured bytes contain. */
export async function decodeMessages(
  events: readonly LoggedEvent[],
  { writes, isFull }: Captured,
  format: MessageFormat = {},
  signal?: AbortSignal,
): Promise<DecodedLog> {
  const notes = new Set<string>();
  const note = (text: string): void => void notes.add(text);
  if (isFull) note(limitNote);
  const split = streamsOf(writes, format);
  const streams = format.decoder ? await applyDecoder(format.decoder, split, note, signal) : split;
  const schemas = schemasOf(format, note);
  const byWrite = new Map(streams.values().flatMap((one) => messagesByWrite(one, schemas, note)));
  const withBytes = ({ write: index = -1, ...event }: LoggedEvent): LoggedEvent => {
    const write = writes[index];
    if (write === undefined) return event;
    const [{ connection, isResponse }, decoded] = [write, byWrite.get(write)];
    const bytes = Buffer.from(write.bytes).toString('base64');
    return {
      ...event,
      ...(connection && { connection }),
      ...(isResponse && { isResponse }),
      bytes,
      ...(decoded && { decoded }),
    };
  };
  return { events: events.map(withBytes), notes: [...notes] };
}
