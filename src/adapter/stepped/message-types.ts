/** The types by which faults choose the messages of stepped nodes. */

import type { PeerMessage } from '../../builtin/consensus/replica.ts';
import { libraryOf } from '../../system-kind/messages/presets.ts';
import { raftMessagesIn } from '../../system-kind/messages/raftpb.ts';
import { typesIn } from '../../system-kind/messages/types-in.ts';
import { opened } from '../../system-kind/messages/values.ts';
import type { System } from '../system.ts';
import { Payload } from './payload.ts';

/** Returns a function that names a message in JSON, or in the protobuf of the adapter's preset. */
export function messageTypesIn({ events }: System): (sent: PeerMessage) => readonly string[] {
  const library = libraryOf(Object(events).messages);
  return (sent) => {
    if (sent.kind !== 'algorithm') return [];
    const value = opened(sent.message instanceof Payload ? sent.message.value : sent.message);
    if (typeof value !== 'string' || !library) return typesIn(value);
    return raftMessagesIn(library, Buffer.from(value, 'base64')).map(({ type }) => type);
  };
}
