/** Mappings for the messages of Raft libraries. */

import { memoized } from '#packages/core/memoized';
import { isRecord } from '#reports/trace/message-text';
import type { MessageMappings } from './mapping.ts';
import type { SentMessage } from './message.ts';
import { type RaftLibrary, raftMessagesIn, typeName } from './raftpb.ts';
import { opened } from './values.ts';

export type MessagePreset = RaftLibrary | 'hashicorp-raft';

function raftpb(library: RaftLibrary): MessageMappings {
  const of = (type: number) => ({ type: typeName(library, type) as string, term: 'term' });
  const [append, appendResponse, vote, voteResponse, snapshot, heartbeat] = [
    of(3),
    of(4),
    of(5),
    of(6),
    of(7),
    of(8),
  ];
  return {
    requestVote: { ...vote, lastIndex: 'index', lastTerm: 'logTerm' },
    vote: { ...voteResponse, when: { reject: false } },
    preVote: { ...of(17), lastIndex: 'index', lastTerm: 'logTerm' },
    appendEntries: [
      {
        ...append,
        prevIndex: 'index',
        prevTerm: 'logTerm',
        commit: 'commit',
        entries: 'entries',
        entryTerm: 'term',
        entryValue: 'data',
      },
      { ...heartbeat, followerCommit: 'commit' },
    ],
    appended: { ...appendResponse, when: { reject: false }, index: 'index' },
    // The hint skips conflicting entries, but none that the follower acknowledged to this leader.
    rejected: {
      ...appendResponse,
      when: { reject: true },
      prevIndex: 'index',
      lastIndex: 'rejectHint',
    },
    installSnapshot: {
      ...snapshot,
      lastIndex: 'snapshot.metadata.index',
      lastTerm: 'snapshot.metadata.term',
    },
  };
}

const hashicorpLog = { term: 'Term', lastIndex: 'LastLogIndex', lastTerm: 'LastLogTerm' };

export const messagePresets: Readonly<Record<MessagePreset, MessageMappings>> = {
  etcd: raftpb('etcd'),
  'raft-rs': raftpb('raft-rs'),
  'hashicorp-raft': {
    requestVote: { type: 'RequestVote', ...hashicorpLog },
    vote: { when: { Granted: true } },
    preVote: { type: 'RequestPreVote', ...hashicorpLog },
    appendEntries: {
      type: 'AppendEntries',
      term: 'Term',
      prevIndex: 'PrevLogEntry',
      prevTerm: 'PrevLogTerm',
      commit: 'LeaderCommitIndex',
      entries: 'Entries',
      entryIndex: 'Index',
      entryTerm: 'Term',
      entryValue: 'Data',
    },
    // Its `LastLog` is the end of the log before the append, whether or not that matches.
    appended: { when: { Success: true }, term: 'Term' },
    rejected: { when: { Success: false }, term: 'Term', lastIndex: 'LastLog' },
    installSnapshot: { type: 'InstallSnapshot', ...hashicorpLog },
  },
};

/** These two leave the transport and its format to the application. */
export const libraryOf = (messages: unknown): RaftLibrary | undefined =>
  messages === 'etcd' || messages === 'raft-rs' ? messages : undefined;

type Fields = Readonly<Record<string, unknown>>;

const plainName = memoized((name) => name.toLowerCase().replaceAll('_', ''));

/** JSON, gob and generated code spell the same fields differently. */
function respelled(value: unknown, fields: Record<string, unknown> = {}): Fields {
  for (const name of Object.keys(value ?? {})) fields[plainName(name)] = (value as Fields)[name];
  return fields;
}

function standardized(library: RaftLibrary, fields: Fields): Fields {
  const {
    msgtype,
    type = msgtype,
    term = 0,
    logterm = 0,
    index = 0,
    commit = 0,
    reject = false,
    entries,
    snapshot,
  } = fields;
  const metadata = respelled(respelled(snapshot)['metadata']);
  return {
    type: typeof type === 'number' ? typeName(library, type) : type,
    term,
    logTerm: logterm,
    index,
    commit,
    reject,
    ...(reject === true && { rejectHint: fields['rejecthint'] }),
    entries: Array.isArray(entries) ? entries.map((one) => respelled(one, { data: '' })) : [],
    ...(Boolean(metadata['index']) && { snapshot: { metadata } }),
  };
}

const libraryField =
  /^(type|to|from|term|index|entries|commit|vote|snapshot|reject(hint)?|context)$/;

function messagesWithin(library: RaftLibrary, given: unknown, depth: number): readonly object[] {
  const value = opened(given);
  if (value instanceof Uint8Array) return raftMessagesIn(library, value);
  if (typeof value === 'string') return raftMessagesIn(library, Buffer.from(value, 'base64'));
  if (Array.isArray(value) && typeof value[0] === 'number')
    return raftMessagesIn(library, Buffer.from(value));
  if (typeof value !== 'object' || value === null || depth === 0) return [];
  const fields = respelled(value);
  if ('logterm' in fields) return [standardized(library, fields)];
  const inner = Object.values(value).flatMap((one) => messagesWithin(library, one, depth - 1));
  // Since version 3.7, etcd's JSON omits the fields that are not set. An envelope may look alike.
  const isBare =
    inner.length === 0 &&
    ['type', 'to', 'from'].every((name) => typeof fields[name] === 'number') &&
    Object.keys(fields).every((name) => libraryField.test(name));
  return isBare ? [standardized(library, fields)] : inner;
}

/**
 * Takes the library's message out of the application's, and names its fields as the preset does.
 */
export function unwrapped(library: RaftLibrary, message: SentMessage): SentMessage {
  const { from, to, label } = message;
  const [found, another] = messagesWithin(library, message.fields, 4);
  if (!isRecord(found)) return message;
  if (another)
    return {
      from,
      to,
      label: 'a batch in a field other than `messages`',
      fields: undefined,
      isUndecoded: true,
    };
  const { type, ...fields } = found;
  return { from, to, label: typeof type === 'string' ? type : label, fields };
}
