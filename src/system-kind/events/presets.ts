/** Patterns for what consensus libraries log at the info level. None logs what it applies. */

import type { Events, PresetName } from './events.ts';

/** raft-rs is a port of etcd's library. Both log a new term before the application persists it. */
const etcdRoles: Events = {
  leader: /became leader at term (?<term>\d+)/,
  candidate: /became candidate at term (?<term>\d+)/,
  follower: /became follower at term (?<term>\d+)/,
  monotonic: {
    'current-term': {
      pattern: /became (?:follower|candidate) at term (?<value>\d+)/,
      durable: false,
    },
  },
};

/** By default a term may have several leaders, and votes are ordered by term and candidate. */
const openraft: Events = {
  leader: /\bbecomes? leader(?:$|"| id=)/,
  candidate: /(?:do |: |")trigger election(?:$|")/,
  follower: /quit leader|steps down from leader/,
  vote: /vote is changing from \S+ to <?(?<term>T?\d+-N?\d+):(?:uncommitted|->)/,
  snapshot: /Done install complete snapshot/,
  monotonic: {
    'current-term': { pattern: /vote is changing from \S+ to <?T?(?<value>\d+)/, durable: false },
  },
};

export const presets: Readonly<Record<PresetName, Events>> = {
  etcd: {
    ...etcdRoles,
    vote: /cast MsgVote for (?<candidate>[0-9a-f]+) \[[^\]]*\] at term (?<term>\d+)/,
    snapshot: /\[commit: \d+\] restored snapshot \[index: (?<index>\d+)/,
  },
  'raft-rs': {
    ...etcdRoles,
    // Only a structured field tells a vote from a pre-vote.
    vote: /cast vote for (?<candidate>\d+) \[[^\]]*\] at term (?<term>\d+)\b.*\bMsgRequestVote\b/,
    snapshot: /restored snapshot \[index: (?<index>\d+)/,
  },
  // In hclog's text and JSON formats. Voters log nothing, and older versions omit a leader's term.
  'hashicorp-raft': {
    leader: /election won(?:.*\bterm(?:=|":)(?<term>\d+))?/,
    candidate: /entering candidate state.*\bterm(?:=|":)(?<term>\d+)/,
    follower: /entering follower state/,
    snapshot: /Installed remote snapshot/,
  },
  openraft,
  // Both modes log alike. A leader's own line has no term, but a committed vote names both.
  'openraft-standard': {
    ...openraft,
    vote: /vote is changing from \S+ to <?T?(?<term>\d+)-N?(?<candidate>\S+):(?:uncommitted|->)/,
    unique: {
      'one-leader-per-term':
        /vote is changing from \S+ to <?T?(?<key>\d+)-N?(?<value>\S+):(?:committed|Q>)/,
    },
  },
};
