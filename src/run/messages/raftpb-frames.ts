/** Finds the messages of etcd's Raft or raft-rs in an application's transport, or in etcd's. */

import { framings } from '../../system-kind/message-format.ts';
import {
  type RaftEntry,
  type RaftLibrary,
  type RaftMessage,
  raftEntryIn,
  raftMessagesIn,
} from '../../system-kind/messages/raftpb.ts';
import { type Frame, noBytes, type ReadFrame } from './frame.ts';
import { prefixedAt } from './length-prefix.ts';

/**
 * Decodes a payload in a Raft library's protobuf: to a message, an array of several, or undefined.
 */
export function raftValueIn(library: RaftLibrary, payload: Buffer): unknown {
  const messages = raftMessagesIn(library, payload);
  return messages.length > 1 ? messages : messages[0];
}

/**
 * A tag or the sender's ID may precede the length, and a checksum may follow it. That is tried
 * first, because a checksum may pass for a field of protobuf.
 */
const layouts = [0, 1, 4, 8].flatMap((before) =>
  framings.flatMap((framing) =>
    (framing.startsWith('u32') ? [4, 0] : [0]).map((after) => ({ before, framing, after })),
  ),
);

/**
 * Returns a reader for one stream of a Raft library's length-prefixed protobuf messages. For one
 * stream. Two frames in a row settle the layout, since one may follow a handshake.
 */
export function raftReader(library: RaftLibrary): ReadFrame {
  let possible = layouts;
  let previous: unknown;
  return (bytes, at) => {
    for (const layout of possible) {
      const frame = prefixedAt(bytes, at + layout.before, layout.framing, layout.after);
      if (frame === undefined) continue;
      const payload = frame.payload.subarray(layout.after);
      const value = raftValueIn(library, payload);
      if (value === undefined && possible.length > 1) continue;
      const rest = bytes.length - frame.end;
      const mayHaveChecksum = layout.framing.startsWith('u32') && layout.after === 0;
      // The layout with a checksum may only lack its last bytes.
      if (possible.length > 1 && mayHaveChecksum && rest > 0 && rest < 4) return undefined;
      if (layout === previous) possible = [layout];
      previous = layout;
      return { end: frame.end, payload, value };
    }
    return undefined;
  };
}

/** A MsgHeartbeat from and to node 0. */
const keepAlive = '080810001800';

const messageAt: ReadFrame = (bytes, at) => {
  const frame = prefixedAt(bytes, at, 'u64be');
  if (frame === undefined) return undefined;
  return frame.payload.toString('hex', 0, keepAlive.length / 2) === keepAlive
    ? { end: frame.end, payload: noBytes }
    : { ...frame, value: raftMessagesIn('etcd', frame.payload)[0] };
};

/** The rest of the body is the database. */
const snapshotAt: ReadFrame = (bytes, at) => {
  const frame = messageAt(bytes, at);
  return frame && { ...frame, attachedBytes: 2 ** 50 };
};

const appendTags = { keepAlive: 0, continuation: 1 };

/** An append that continues the previous one has only its entries and its commit index. */
function appendReader(): ReadFrame {
  let [term, index] = [0, 0];
  /** Of an incomplete continuation, whose tag and count take nine bytes. */
  let [entries, size] = [[] as RaftEntry[], 9];
  const continuationAt = (bytes: Buffer, at: number): Frame | undefined => {
    while (at + size + 8 <= bytes.length) {
      if (entries.length >= bytes.readBigUInt64BE(at + 1)) {
        const [commit, end] = [Number(bytes.readBigUInt64BE(at + size)), at + size + 8];
        const value = {
          type: 'MsgApp',
          term,
          logTerm: term,
          index,
          commit,
          reject: false,
          entries,
        };
        [entries, size] = [[], 9];
        return { end, payload: bytes.subarray(at, end), value };
      }
      const entry = prefixedAt(bytes, at + size, 'u64be');
      if (entry === undefined) break;
      entries.push(raftEntryIn(entry.payload));
      size = entry.end - at;
    }
    return undefined;
  };
  return (bytes, at) => {
    if (bytes[at] === appendTags.keepAlive) return { end: at + 1, payload: noBytes };
    const frame =
      bytes[at] === appendTags.continuation ? continuationAt(bytes, at) : messageAt(bytes, at + 1);
    const message = frame?.value as RaftMessage | undefined;
    if (message) [term, index] = [message.term, message.index + message.entries.length];
    return frame;
  };
}

/**
 * Returns the reader for an HTTP body that is a stream of etcd's package rafthttp; otherwise
 * undefined.
 */
export function rafthttpReader({
  name,
  path = '',
}: Pick<Frame, 'name' | 'path'>): ReadFrame | undefined {
  if (name === 'POST /raft/snapshot') return snapshotAt;
  if (name !== 'HTTP 200') return undefined;
  if (path.startsWith('/raft/stream/msgapp/')) return appendReader();
  return path.startsWith('/raft/stream/message/') ? messageAt : undefined;
}
