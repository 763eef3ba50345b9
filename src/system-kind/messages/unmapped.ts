/** Tells which of the messages that no mapping matches cannot justify a step of the protocol. */

import { requestKinds } from '#checkers/protocol/step';
import { getOrCreate } from '#packages/core/maps';
import { memoized } from '#packages/core/memoized';
import type { Selector } from './mapping.ts';
import type { Matcher } from './matcher.ts';
import type { SentMessage } from './message.ts';
import { fieldsIn, meets } from './values.ts';

/**
 * Forwarded client requests, also those of the labrpc wrapper, pre-votes, leadership transfers, and
 * the response to etcd's heartbeat. Their paired responses carry no state either.
 */
const statelessType =
  /^(read|write|cas|txn)(_ok)?$|^forward|^KVServer\.|^Msg(Prop|ReadIndex|HeartbeatResp|TransferLeader)|pre[-_]?vote|timeout[-_]?now/i;
export const isStatelessType = memoized((type) => statelessType.test(type));
const refusalType = /reject|(?<![a-z])nack|refus|denied|preempt/i;
const isRefusalType = memoized((type) => refusalType.test(type));

export class UnmappedTypes {
  readonly #stateless: readonly Selector[];
  readonly #responses: readonly Matcher[];
  readonly #campaigns: readonly Matcher[];
  readonly #requestTypes: readonly string[];
  readonly #types: readonly (string | undefined)[];
  /** By type of response. */
  readonly #hasIndex = new Map<string, boolean>();

  constructor(matchers: readonly Matcher[]) {
    this.#stateless = (matchers[0]?.mapped.traffic.stateless ?? []).map((one) =>
      typeof one === 'string' ? { type: one } : one,
    );
    this.#responses = matchers.filter(({ mapped }) => requestKinds[mapped.kind]);
    this.#campaigns = matchers.filter(({ mapped }) => mapped.kind === 'requestVote');
    this.#types = matchers.map(({ mapped }) => mapped.mapping.type);
    this.#requestTypes = matchers.flatMap(({ mapped: { kind, mapping } }) =>
      requestKinds[kind] ? [] : (mapping.type ?? []),
    );
  }

  /** Whether `events.stateless` names this type. */
  declares(type: string): boolean {
    return this.#stateless.some((one) => one.type === type);
  }

  /** A request for votes that its mapping excludes by a flag is a pre-vote. */
  isStateless(type: string, fields?: unknown): boolean {
    const isDeclared = this.#stateless.some(
      (one) =>
        one.type === type && (!one.when || (fields !== undefined && meets(fields, one.when))),
    );
    if (isDeclared || isStatelessType(type)) return true;
    return this.#campaigns.some((one) => one.mapped.mapping.type === type && one.isRefusal(fields));
  }

  /** Whether routes tell the mapped messages apart, and this is none of theirs. */
  isOtherRoute(route: string): boolean {
    const isRoute = (type: string): boolean => /^[A-Z]+ \//.test(type);
    return isRoute(route) && this.#requestTypes.every(isRoute) && !this.#types.includes(route);
  }

  /** Whether the response to a heartbeat may tell the leader how far its follower's log matches. */
  mayAcknowledge(message: SentMessage): boolean {
    const { label, fields } = message;
    const hasIndex = getOrCreate(
      this.#hasIndex,
      label,
      () =>
        !this.isStateless(label) &&
        fieldsIn(fields)
          .keys()
          .some((path) => /index|idx|match/i.test(path)),
    );
    return hasIndex && !this.isRefusal(message);
  }

  /** Of a message that is paired with no mapped request. */
  isRefusal({ label, fields }: SentMessage): boolean {
    if (isRefusalType(label)) return true;
    return this.#responses.some((matcher) => {
      const { kind, mapping } = matcher.mapped;
      const { type } = mapping;
      // Where requests have the same type, only a field tells what a message is.
      if (type === label && !this.#requestTypes.includes(label)) return true;
      return kind !== 'rejected' && (type ?? label) === label && matcher.isRefusal(fields);
    });
  }
}
