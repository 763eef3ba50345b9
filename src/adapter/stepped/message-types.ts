/**
 * Determines the types of a stepped node's messages, by which statistics count them and faults
 * select them.
 */

import { untyped } from '#packages/core/metrics/traffic';
import { namedMessage } from '#reports/trace/message-text';
import type { PeerMessage } from '../../builtin/consensus/replica.ts';
import { libraryOf } from '../../system-kind/messages/presets.ts';
import { type RaftLibrary, raftMessagesIn } from '../../system-kind/messages/raftpb.ts';
import { typesIn } from '../../system-kind/messages/types-in.ts';
import { opened } from '../../system-kind/messages/values.ts';
import type { System } from '../system.ts';
import { Payload } from './payload.ts';

/**
 * Returns the types in a base64 protobuf message, or undefined if the value is not a string or no
 * `library` is known.
 */
function protobufTypesIn(value: unknown, library: RaftLibrary | undefined): string[] | undefined {
  if (typeof value !== 'string' || !library) return undefined;
  return raftMessagesIn(library, Buffer.from(value, 'base64')).map(({ type }) => type);
}

/** Returns the single type under which a message is counted, even if it is a batch. */
export function messageTypeOf(sent: PeerMessage, library: RaftLibrary | undefined): string {
  if (sent.kind !== 'algorithm' || !(sent.message instanceof Payload)) return sent.kind;
  const value = opened(sent.message.value);
  if (typeof value !== 'string') return namedMessage(value)?.label ?? 'message';
  return protobufTypesIn(value, library)?.[0] ?? untyped.undecoded;
}

/** Returns a function that lists all types in a message. A fault may select it by any of them. */
export function messageTypesIn({ events }: System): (sent: PeerMessage) => readonly string[] {
  const library = libraryOf(Object(events).messages);
  return (sent) => {
    if (sent.kind !== 'algorithm') return [];
    const value = opened(sent.message instanceof Payload ? sent.message.value : sent.message);
    return protobufTypesIn(value, library) ?? typesIn(value);
  };
}
