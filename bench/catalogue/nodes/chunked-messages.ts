/** The messages of `chunked.ts`. A follower echoes `round`, which confirms the leader for reads. */

import type { Entry, Snapshot } from './chunked-log.ts';

export type Canvass = {
  type: 'PreVote' | 'RequestVote';
  lastIndex: number;
  lastTerm: number;
  /** After a transfer, nodes vote although they have a leader. */
  force: boolean;
};

export type Append = {
  type: 'Append';
  prevIndex: number;
  prevTerm: number;
  entries: Entry[];
  commit: number;
  round: number;
};

export type Appended = { type: 'Appended'; success: boolean; index: number; round?: number };

/** `InstallSnapshot` is the last chunk. */
export type Chunk = {
  type: 'Chunk' | 'InstallSnapshot';
  base: Omit<Snapshot, 'state'>;
  offset: number;
  data: string;
  round: number;
};

export type ChunkReply = { type: 'ChunkReply'; ok: boolean; offset: number; length: number };

export type Body =
  | Canvass
  | Append
  | Appended
  | Chunk
  | ChunkReply
  | { type: 'PreVoted' | 'Vote'; granted: boolean }
  | { type: 'TimeoutNow' };

export type Message = Body & { term: number };
