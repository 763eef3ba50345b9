/** Sends one request of a YAML client, and turns its response into a result or an error. */

import { hasPadding } from '#workloads/value-size';
import { Mistake, SuspectResponse } from '../mistakes.ts';
import { type At, aborted, refused } from '../system.ts';
import type { Values } from '../template.ts';
import { classify, hintedLeader, type Kind } from './classify.ts';
import { type Observations, type Operation, unexplained } from './observations.ts';
import { optionValues, valuesIn } from './placeholders.ts';
import type { Channel } from './requests.ts';
import {
  conditionsOf,
  excerpt,
  fieldIn,
  parseJson,
  type Response,
  satisfies,
} from './responses.ts';
import type { ClientRequest, DescribedClient } from './schema.ts';
import {
  errorCondition,
  saysMalformed,
  saysNotFound,
  saysNotLeader,
  saysTooLarge,
} from './suspicion.ts';

export interface Reply {
  readonly response: Response;
  /** The result; undefined for an error that no rule matches. */
  readonly value: unknown;
  /**
   * The result is a default, because the response lacks the `field`, or is a 404 that `missing`
   * does not name.
   */
  readonly assumed?: 'field' | 'status';
}

const json = (value: unknown): string => JSON.stringify(value ?? null);

export const typeOf = (value: unknown): string =>
  value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value;

/**
 * `found`: the body, or its `field`. Undefined if it is neither JSON nor, with `mayBePadded`, the
 * remains of a padded value.
 */
function decoded(
  found: unknown,
  { decode, field, rpc }: DescribedClient['read'],
  mayBePadded: boolean,
): unknown {
  if (found === null) return null;
  if (typeof found !== 'string') {
    if (decode === undefined) return found;
    throw new Mistake(
      `client.read has decode: ${decode}, but the value is no text: ${json(found)}`,
    );
  }
  if (decode === undefined && field !== undefined && rpc === undefined) return found;
  const text =
    decode === undefined || decode === 'json' ? found : Buffer.from(found, decode).toString();
  const value = text === '' ? null : parseJson(text);
  const isCorrupted =
    value === undefined && mayBePadded && (hasPadding(text) || text.includes('\0'));
  return isCorrupted ? text : value;
}

/** Content, URI or header too large. */
const sizeStatuses: readonly unknown[] = [413, 414, 431];

/**
 * An adapter needs no rule for its server's size limit, whose error must pass for neither a success
 * nor a failed comparison.
 */
function throwIfTooLarge(response: Response, kind: Kind): void {
  if (sizeStatuses.includes(response.code)) throw aborted(excerpt(response));
  // A response that repeats the random padding may contain any word.
  if (hasPadding(response.text ?? '') || !saysTooLarge(response)) return;
  if (kind !== 'refused') throw new Error(excerpt(response));
}

export class Exchange {
  /** The latest response, if it matched `missing` but this other rule took precedence. */
  overlap: { readonly rule: Kind; readonly response: Response } | undefined;
  readonly #client: DescribedClient;
  readonly #channel: Channel;
  readonly #at: At;
  readonly #seen: Observations;
  readonly #nextIds: () => Values;

  constructor(
    client: DescribedClient,
    channel: Channel,
    at: At,
    seen: Observations,
    nextIds: () => Values,
  ) {
    this.#nextIds = nextIds;
    this.#client = client;
    this.#channel = channel;
    this.#at = at;
    this.#seen = seen;
  }

  async write(key: string, value: unknown): Promise<Response> {
    const { write } = this.#client;
    this.#seen.writtenTypes.add(typeOf(value));
    const values = this.#values({ key, value: json(value) });
    const { kind, response } = await this.#send('write', write, values);
    if (kind === 'error') throw new Error(excerpt(response));
    if (this.#trustsStatus(write) && response.text !== json(value)) {
      this.#refuseErrorBody('write', response, true);
      this.#seen.requireAlike('write', response, key);
    }
    return response;
  }

  async read(key: string): Promise<Reply> {
    const { read } = this.#client;
    const values = this.#values({ key });
    const { kind, response } = await this.#send('read', read, values);
    const reply = this.#readReply(kind, response, values);
    if (reply.value === undefined) return reply;
    this.#seen.succeeded('read');
    if (reply.value !== null) this.#seen.hasReadValue = true;
    else if (reply.assumed || kind === 'negative' || !this.#seen.writtenTypes.has('null')) {
      this.#seen.hasReadMissing = true;
      if (kind !== 'negative' && this.#trustsStatus(read))
        this.#seen.requireAlike('read', response, key);
    }
    return reply;
  }

  async cas(request: ClientRequest, key: string, from: unknown, to: unknown): Promise<Reply> {
    const { field } = request;
    this.#seen.writtenTypes.add(typeOf(to));
    const values = this.#values({ key, from: json(from), to: json(to) });
    const { kind, response } = await this.#send('cas', request, values);
    if (kind === 'error') throw new Error(excerpt(response));
    if (kind === 'negative') return { response, value: false };
    const value = field === undefined ? true : fieldIn(response, field, values);
    // A failed comparison may come with an error message.
    if (this.#trustsStatus(request) && (value !== false || saysNotLeader(response))) {
      this.#refuseErrorBody('cas', response, field === undefined, field);
    }
    if (value === undefined) {
      this.#requireJson('cas', response);
      return { response, value: false, assumed: 'field' };
    }
    if (typeof value !== 'boolean') {
      throw new Mistake(
        `client.cas.field is not true or false in the response ${excerpt(response)}`,
      );
    }
    this.#seen.fields.add('cas');
    return { response, value };
  }

  #readReply(kind: Kind, response: Response, values: Values): Reply {
    const { read } = this.#client;
    if (kind === 'error') {
      const isMissing = read.missing === undefined && [404, 'NOT_FOUND'].includes(response.code);
      return isMissing
        ? { response, value: null, assumed: 'status' }
        : { response, value: undefined };
    }
    if (kind === 'negative' || !response.text) return { response, value: null };
    const { field } = read;
    // Without `field`, the body may be an object that the workload wrote.
    const hasEnvelope = field !== undefined || !this.#seen.writtenTypes.has('object');
    if (hasEnvelope && this.#trustsStatus(read) && !(field && saysNotFound(response))) {
      this.#refuseErrorBody('read', response, false, field);
    }
    const found = field === undefined ? response.text : fieldIn(response, field, values);
    if (found === undefined) {
      this.#requireJson('read', response);
      return { response, value: null, assumed: 'field' };
    }
    this.#seen.fields.add('read');
    const value = decoded(found, read, this.#seen.hasSentPadding);
    if (value !== undefined) return { response, value };
    const next =
      'add client.read.missing if it means "no value", `decode` if the value is encoded, or else `refused` or `indeterminate`';
    throw this.#undecodable('read', response, 'holds no JSON value', next);
  }

  #undecodable(f: 'read' | 'cas', response: Response, problem: string, next: string): Error {
    const wasUnderstood = f === 'read' ? this.#seen.hasReadValue : this.#seen.fields.has(f);
    if (!wasUnderstood || saysNotFound(response) || saysNotLeader(response))
      return unexplained(f, response, problem, next);
    return new SuspectResponse(
      `the response of ${this.#at.node} to a ${f} ${problem} (${excerpt(response)}), although earlier ones were understood, so the server may be wrong; only if it means to send this, ${next}`,
    );
  }

  #values(own: Readonly<Record<string, string>>): Values {
    const [options, ids] = [optionValues(this.#at), this.#nextIds()];
    return valuesIn(
      own,
      (name, mayBeVariable) => options(name) ?? (mayBeVariable ? undefined : ids(name)),
    );
  }

  /**
   * Whether only the status tells success. In the Redis protocol, an error is never an ordinary
   * reply.
   */
  #trustsStatus({ ok = this.#client.ok, send }: ClientRequest): boolean {
    return ok === undefined && send === undefined;
  }

  #requireJson(f: 'read' | 'cas', response: Response): void {
    if (!response.text || parseJson(response.text) !== undefined) return;
    const next = `match it with client.${f}.${f === 'read' ? 'missing' : 'no'}, \`refused\` or \`indeterminate\``;
    throw this.#undecodable(f, response, 'is not JSON, so it has no `field`', next);
  }

  #refuseErrorBody(f: Operation, response: Response, isAck: boolean, field?: string): void {
    const condition = errorCondition(response, isAck, field);
    if (condition === undefined) return;
    const next =
      f === 'read' && saysNotFound(response)
        ? `add \`missing: ${condition}\` to client.read`
        : `add client.ok, which identifies success, and \`refused: ${condition}\` if this request was not executed`;
    throw unexplained(f, response, 'has a success status, but seems to report an error', next);
  }

  /** Throws for a response that matches `refused` or `indeterminate`. */
  async #send(f: Operation, request: ClientRequest, values: Values) {
    const isPadded =
      f !== 'read' && ['value', 'from', 'to'].some((name) => hasPadding(values(name) ?? ''));
    this.#seen.hasSentPadding ||= isPadded;
    this.overlap = undefined;
    const response = await this.#channel.send(request, values);
    const kind = classify(response, request, this.#client, values);
    if (kind === 'indeterminate' || kind === 'refused') {
      const isMissing = conditionsOf(request.missing).some((one) =>
        satisfies(response, one, values),
      );
      if (isMissing) this.overlap = { rule: kind, response };
    }
    if (kind === 'indeterminate') throw new Error(excerpt(response));
    if (isPadded) throwIfTooLarge(response, kind);
    if (kind === 'error') this.#refusePersistent(f, response);
    else this.#seen.succeeded(`${f} at ${this.#at.node}`);
    if (kind === 'ok' || kind === 'negative') this.#seen.succeeded(f);
    if (kind !== 'refused') return { kind, response };
    const leader = hintedLeader(response, request.leader ?? this.#client.leader, values, this.#at);
    throw refused(`refused with ${excerpt(response)}`, leader);
  }

  /** Requests that can never succeed would end as a liveness violation of a correct system. */
  #refusePersistent(f: Operation, response: Response): void {
    const { node } = this.#at;
    if (saysNotLeader(response)) {
      // A follower that serves reads counts as live, and its writes are merely indeterminate.
      if (f !== 'read' || !this.#seen.keepsFailing(`${f} at ${node}`)) return;
      const next = 'add it to client.refused if the request was not executed, or set `leaderOnly`';
      throw unexplained(f, response, `at ${node} is always an error that no rule matches`, next);
    }
    if ((response.isError && !saysMalformed(response)) || !this.#seen.keepsFailing(f)) return;
    const failure = errorCondition(response, f === 'write');
    const rule = failure
      ? `add \`indeterminate: ${failure}\` to client, or \`refused\` if the request was not executed`
      : 'correct `ok` if this is a success, or else match it with `indeterminate` or `refused`';
    const next = response.isError ? `check the request in client.${f}` : rule;
    throw unexplained(f, response, 'has never been a success', next);
  }
}
