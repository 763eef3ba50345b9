/** The type and the size by which the messages of stepped nodes are counted. */

import { untyped } from '#packages/core/metrics/traffic';
import { namedMessage } from '#reports/trace/message-text';
import type { PeerMessage } from '../../builtin/consensus/replica.ts';
import { frameBytes } from '../../builtin/node/frames.ts';
import { type RaftLibrary, raftMessagesIn } from '../../system-kind/messages/raftpb.ts';
import { opened } from '../../system-kind/messages/values.ts';
import { Payload } from './payload.ts';

/** The size on Dissent's transport, with the envelope that the built-in algorithms have too. */
export const wireBytesOf = (message: Payload): number =>
  frameBytes(JSON.stringify({ kind: 'algorithm', message } satisfies PeerMessage));

/** Names a message in JSON, or in the protobuf of `library`. */
export function messageTypeOf(sent: PeerMessage, library: RaftLibrary | undefined): string {
  if (sent.kind !== 'algorithm' || !(sent.message instanceof Payload)) return sent.kind;
  const value = opened(sent.message.value);
  if (typeof value !== 'string') return namedMessage(value)?.label ?? 'message';
  const [first] = library ? raftMessagesIn(library, Buffer.from(value, 'base64')) : [];
  return first?.type ?? untyped.undecoded;
}
