/** The types by which the messages of stepped nodes are counted, and chosen by faults. */

import { untyped } from '#packages/core/metrics/traffic';
import { namedMessage } from '#reports/trace/message-text';
import type { PeerMessage } from '../../builtin/consensus/replica.ts';
import { libraryOf } from '../../system-kind/messages/presets.ts';
import { type RaftLibrary, raftMessagesIn } from '../../system-kind/messages/raftpb.ts';
import { typesIn } from '../../system-kind/messages/types-in.ts';
import { opened } from '../../system-kind/messages/values.ts';
import type { System } from '../system.ts';
import { Payload } from './payload.ts';

/** Undefined unless the value is a string, and `library` has a protobuf to decode it with. */
function protobufTypesIn(value: unknown, library: RaftLibrary | undefined): string[] | undefined {
  if (typeof value !== 'string' || !library) return undefined;
  return raftMessagesIn(library, Buffer.from(value, 'base64')).map(({ type }) => type);
}

/** The one type under which a message is counted, even if it is a batch. */
export function messageTypeOf(sent: PeerMessage, library: RaftLibrary | undefined): string {
  if (sent.kind !== 'algorithm' || !(sent.message instanceof Payload)) return sent.kind;
  const value = opened(sent.message.value);
  if (typeof value !== 'string') return namedMessage(value)?.label ?? 'message';
  return protobufTypesIn(value, library)?.[0] ?? untyped.undecoded;
}

/** Returns a function that lists the types in a message, any of which a fault may choose. */
export function messageTypesIn({ events }: System): (sent: PeerMessage) => readonly string[] {
  const library = libraryOf(Object(events).messages);
  return (sent) => {
    if (sent.kind !== 'algorithm') return [];
    const value = opened(sent.message instanceof Payload ? sent.message.value : sent.message);
    return protobufTypesIn(value, library) ?? typesIn(value);
  };
}
