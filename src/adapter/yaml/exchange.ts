/** Sends one request of a YAML client, and turns its response into a result or an error. */

import { hasPadding } from '#workloads/value-size';
import { Mistake, SuspectResponse } from '../mistakes.ts';
import { type At, aborted, refused } from '../system.ts';
import type { Values } from '../template.ts';
import { classify, hintedLeader, type Kind } from './classify.ts';
import { isConnectError } from './http.ts';
import { type Observations, unexplained } from './observations.ts';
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
import type {
  ClientRequest,
  DescribedClient,
  ClientOperation as Operation,
  ReadRequest,
} from './schema.ts';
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

/** The requests for one type of key. */
export interface KeyRequests {
  readonly f: 'write' | 'add' | 'append';
  readonly update: ClientRequest;
  readonly read: ReadRequest;
}

const textIn = (found: string, { decode }: ReadRequest): string =>
  decode === undefined || decode === 'json' ? found : Buffer.from(found, decode).toString();

/** Whether the server returns values as JSON within its response, and not as text. */
export const isTyped = ({ decode, field, rpc }: ReadRequest): boolean =>
  decode === undefined && field !== undefined && rpc === undefined;

/** A JSON array, or values that each end with a comma. Undefined if it is neither. */
function decodedList(found: unknown, read: ReadRequest): unknown {
  if (found === null || found === '') return null;
  const text = typeof found === 'string' ? textIn(found, read) : undefined;
  if (text?.trimEnd().endsWith(',')) return parseJson(`[${text.trimEnd().slice(0, -1)}]`);
  const list = text === undefined ? found : parseJson(text);
  if (!Array.isArray(list)) return list === null ? null : undefined;
  // No workload appends a string that is JSON, so such an element is still encoded.
  const elementOf = (one: string): unknown =>
    parseJson(list === found ? textIn(one, read) : one) ?? one;
  return list.map((one: unknown) => (typeof one === 'string' ? elementOf(one) : one));
}

/**
 * `found`: the body, or its `field`. Undefined if it is neither JSON nor, with `mayBePadded`, the
 * remains of a padded value.
 */
function decoded(found: unknown, read: ReadRequest, mayBePadded: boolean): unknown {
  const { decode } = read;
  if (found === null) return null;
  if (typeof found !== 'string') {
    if (decode === undefined) return found;
    throw new Mistake(
      `client.read has decode: ${decode}, but the value is no text: ${json(found)}`,
    );
  }
  if (isTyped(read)) return found;
  const text = textIn(found, read);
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

const isBareNotFound = ({ missing }: ClientRequest, { code }: Response): boolean =>
  missing === undefined && (code === 404 || code === 'NOT_FOUND');

/** Undefined without a `field`. JSON often has 64-bit integers as strings. */
function numberIn(
  f: Operation,
  { field }: ClientRequest,
  response: Response,
  values: Values,
): number | undefined {
  if (field === undefined) return undefined;
  const found = fieldIn(response, field, values);
  const value = typeof found === 'string' ? parseJson(found) : found;
  if (Number.isSafeInteger(value)) return value as number;
  const next = `correct or remove client.${f}.field, or match this response with a rule`;
  throw unexplained(f, response, `has no integer below 2^53 in the field "${field}"`, next);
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

  async update(
    { f, update }: KeyRequests,
    key: string,
    value: unknown,
    { text = json(value), needsResult = false } = {},
  ): Promise<Reply> {
    this.#seen.writtenTypes.add(f === 'append' ? 'array' : typeOf(value));
    const values = this.#values({ key, [f === 'add' ? 'delta' : 'value']: text });
    const { kind, response } = await this.#send(f, update, values);
    if (kind === 'error') throw new Error(excerpt(response));
    if (this.#trustsStatus(update) && response.text !== text) {
      this.#refuseErrorBody(f, response, true);
      this.#seen.requireAlike(f, response, key);
    }
    return { response, value: needsResult ? numberIn(f, update, response, values) : null };
  }

  /** A wrong path yields 404 too. Until a delete has succeeded, `verifyPath` must make one. */
  async delete(
    request: ClientRequest,
    key: string,
    verifyPath?: () => Promise<unknown>,
  ): Promise<Response> {
    const { kind, response } = await this.#send('delete', request, this.#values({ key }));
    const isNotFound = kind === 'error' && isBareNotFound(request, response);
    if (isNotFound && !this.#seen.hasSucceeded('delete')) await verifyPath?.();
    const isMissing = isNotFound && this.#seen.hasSucceeded('delete');
    if (kind === 'error' && !isMissing) throw new Error(excerpt(response));
    if (kind === 'ok' && this.#trustsStatus(request))
      this.#refuseErrorBody('delete', response, true);
    return response;
  }

  /** With `mayBeEmpty`, an empty text is the empty value, and not a missing key. */
  async read(
    requests: KeyRequests,
    key: string,
    mayBeEmpty = this.#seen.emptyForm === 'bytes',
  ): Promise<Reply> {
    const { read } = requests;
    const values = this.#values({ key });
    const { kind, response } = await this.#send('read', read, values);
    if (mayBeEmpty && kind === 'ok') {
      const found =
        read.field === undefined ? response.text : fieldIn(response, read.field, values);
      if (found === '') return { response, value: '' };
    }
    const reply = this.#readReply(requests, kind, response, values);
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

  cas(request: ClientRequest, key: string, from: unknown, to: unknown): Promise<Reply> {
    this.#seen.writtenTypes.add(typeOf(to));
    return this.conditional('cas', request, { key, from: json(from), to: json(to) });
  }

  /** The value is null for a held lock, and otherwise the `field` or true. */
  async acquire(request: ClientRequest, own: Readonly<Record<string, string>>): Promise<Reply> {
    const values = this.#values(own);
    const { kind, response } = await this.#send('acquire', request, values);
    if (kind === 'error') throw new Error(excerpt(response));
    if (kind === 'negative') return { response, value: null };
    if (this.#trustsStatus(request))
      this.#refuseErrorBody('acquire', response, true, request.field);
    return { response, value: numberIn('acquire', request, response, values) ?? true };
  }

  /** The value is whether the request took effect. */
  async conditional(
    f: 'cas' | 'release',
    request: ClientRequest,
    own: Readonly<Record<string, string>>,
  ): Promise<Reply> {
    const { field } = request;
    const values = this.#values(own);
    const { kind, response } = await this.#send(f, request, values);
    if (kind === 'error') throw new Error(excerpt(response));
    if (kind === 'negative') return { response, value: false };
    const value = field === undefined ? true : fieldIn(response, field, values);
    // A failed comparison may come with an error message.
    if (this.#trustsStatus(request) && (value !== false || saysNotLeader(response))) {
      this.#refuseErrorBody(f, response, field === undefined, field);
    }
    if (value === undefined) {
      this.#requireJson(f, response);
      return { response, value: false, assumed: 'field' };
    }
    if (typeof value !== 'boolean') {
      throw new Mistake(
        `client.${f}.field is not true or false in the response ${excerpt(response)}`,
      );
    }
    this.#seen.fields.add(f);
    return { response, value };
  }

  #readReply({ f, read }: KeyRequests, kind: Kind, response: Response, values: Values): Reply {
    if (kind === 'error') {
      return isBareNotFound(read, response)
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
    const value =
      f === 'append' ? decodedList(found, read) : decoded(found, read, this.#seen.hasSentPadding);
    if (value !== undefined) return { response, value };
    if (f === 'append') {
      const next =
        "send '{value},' with a comma if the server concatenates text, or else set client.append.read";
      throw this.#undecodable('read', response, 'holds no list', next);
    }
    const next =
      'add client.read.missing if it means "no value", `decode` if the value is encoded, or else `refused` or `indeterminate`';
    throw this.#undecodable('read', response, 'holds no JSON value', next);
  }

  #undecodable(f: Operation, response: Response, problem: string, next: string): Error {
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

  #requireJson(f: Operation, response: Response): void {
    if (!response.text || parseJson(response.text) !== undefined) return;
    const next = `match it with client.${f}.${f === 'read' ? 'missing' : 'no'}, \`refused\` or \`indeterminate\``;
    throw this.#undecodable(f, response, 'is not JSON, so it has no `field`', next);
  }

  #refuseErrorBody(f: Operation, response: Response, isAck: boolean, field?: string): void {
    const condition = errorCondition(response, isAck, field);
    if (condition === undefined) return;
    const next =
      (f === 'read' || f === 'delete') && saysNotFound(response)
        ? `add \`missing: ${condition}\` to client.${f}`
        : `add client.ok, which identifies success, and \`refused: ${condition}\` if this request was not executed`;
    throw unexplained(f, response, 'has a success status, but seems to report an error', next);
  }

  /** A request that was never sent is repeated at the same node, which may still be starting. */
  readonly #refuseUnsent = (error: unknown): never => {
    const { node } = this.#at;
    throw isConnectError(error)
      ? refused(`no connection to ${node}: ${error.message}`, node)
      : error;
  };

  /** Throws for a response that matches `refused` or `indeterminate`. */
  async #send(f: Operation, request: ClientRequest, values: Values) {
    const isPadded =
      f !== 'read' && ['value', 'from', 'to'].some((name) => hasPadding(values(name) ?? ''));
    this.#seen.hasSentPadding ||= isPadded;
    this.overlap = undefined;
    const response = await this.#channel.send(request, values).catch(this.#refuseUnsent);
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
