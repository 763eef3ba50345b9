/** The protocol events that a program's log can give, and how an adapter declares them. */

import type { Captured } from '#checkers/invariants/log-event';
import type { DeclaredMessages, TrafficSettings } from '../messages/mapping.ts';

type Patterns = string | RegExp | readonly (string | RegExp)[];

/** One or more regular expressions with named groups. `false` drops an event of the preset. */
export type EventPattern =
  | Patterns
  | false
  | {
      readonly pattern: Patterns;
      /** Whether the line is printed only when its content is durable. */
      readonly durable?: boolean;
      /** For `apply`: false if a process may apply a lower index after a higher one. */
      readonly ordered?: boolean;
      /** For `unique` and `monotonic`: whose lines are compared. */
      readonly per?: 'cluster' | 'node' | 'process';
    };

export type PresetName = 'etcd' | 'hashicorp-raft' | 'raft-rs' | 'openraft' | 'openraft-standard';

export type EventKey =
  | 'leader'
  | 'candidate'
  | 'follower'
  | 'vote'
  | 'apply'
  | 'commit'
  | 'snapshot'
  | 'promise'
  | 'accept'
  | 'decide';

/** Patterns of the log lines in which a node reports protocol events. */
export interface Events extends TrafficSettings, Partial<Readonly<Record<EventKey, EventPattern>>> {
  /** The patterns for a library's own log. The other fields add to them or replace them. */
  readonly preset?: PresetName;
  /**
   * Reads events from the messages between simulated nodes, or between Maelstrom nodes. If it is
   * omitted, simulated hunts infer a mapping; `none` prevents that.
   */
  readonly messages?: DeclaredMessages;
  /** Nobody has reviewed `messages`, so it counts as inferred. `--save-mapping` writes this. */
  readonly unconfirmed?: boolean;
  /** The keys of patterns that may match no line of a test, such as `vote` or `unique.NAME`. */
  readonly optional?: readonly string[];
  /** The names of protocol rules that the design does not follow, such as `commit-own-term`. */
  readonly skipRules?: readonly string[];
  /** The names of protocol rules whose violation is a failure, even if no harm follows. */
  readonly confirmedRules?: readonly string[];
  /** Custom invariants by name: a `key` has one `value`. */
  readonly unique?: Readonly<Record<string, EventPattern>>;
  /** Custom invariants by name: a `value` never decreases. */
  readonly monotonic?: Readonly<Record<string, EventPattern>>;
}

export interface Groups {
  readonly required: readonly string[];
  readonly optional: readonly string[];
  readonly example: string;
}

const kind = (ev: string, required: string[], optional: string[], example: string) => ({
  ev,
  required,
  optional,
  example,
});

/** `ev` is the name in traces and triggers, as the built-in algorithms have it. */
export const eventKinds: Readonly<Record<EventKey, Groups & { readonly ev: string }>> = {
  leader: kind('becomeLeader', ['term'], [], 'became leader in term (?<term>\\d+)'),
  candidate: kind('becomeCandidate', [], ['term'], 'became candidate in term (?<term>\\d+)'),
  follower: kind('becomeFollower', [], ['term'], 'became follower in term (?<term>\\d+)'),
  vote: kind(
    'voteGranted',
    ['candidate', 'term'],
    [],
    'voted for (?<candidate>\\S+) in term (?<term>\\d+)',
  ),
  apply: kind('apply', ['index', 'value'], [], 'applied (?<index>\\d+) (?<value>\\S+)'),
  commit: kind('commit', [], ['index'], 'committed (?<index>\\d+)'),
  snapshot: kind('snapshotInstalled', [], ['index'], 'installed snapshot (?<index>\\d+)'),
  promise: kind('promised', ['ballot'], ['slot'], 'promised (?<ballot>\\S+)'),
  accept: kind(
    'accepted',
    ['ballot'],
    ['slot', 'value'],
    'accepted (?<slot>\\d+) (?<value>\\S+) in (?<ballot>\\S+)',
  ),
  decide: kind('chosen', ['slot', 'value'], [], 'decided (?<slot>\\d+) (?<value>\\S+)'),
};

export const customKinds: Readonly<Record<'unique' | 'monotonic', Groups>> = {
  unique: {
    required: ['value'],
    optional: ['key'],
    example: 'entry (?<key>\\d+) is (?<value>\\S+)',
  },
  monotonic: { required: ['value'], optional: ['key'], example: 'epoch (?<value>\\d+)' },
};

type TextField = Exclude<keyof Captured, 'isFromMessage'>;

/** Raft's and Paxos's names for a group are synonyms. */
export const fieldOfGroup = (name: string): TextField =>
  (name === 'term' ? 'ballot' : name === 'slot' ? 'index' : name) as TextField;
