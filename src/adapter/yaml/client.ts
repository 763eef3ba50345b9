/**
 * The key-value client of a YAML adapter. A misread response can hide a lost write or blame a
 * correct server. An ambiguous one is therefore compared with the responses for a probe key, whose
 * value is known, until the ambiguity has been resolved once.
 */

import { hasPadding } from '#workloads/value-size';
import { Mistake, UnexplainedResponse } from '../mistakes.ts';
import type { Address, At, Client } from '../system.ts';
import { filters } from '../template.ts';
import { Exchange, type Reply, typeOf } from './exchange.ts';
import { Observations, unexplained } from './observations.ts';
import { RequestIds } from './request-ids.ts';
import type { Dial } from './requests.ts';
import { excerpt, type Response } from './responses.ts';
import { type ClientRequest, type DescribedClient, resultFields } from './schema.ts';

type Cas = NonNullable<DescribedClient['cas']>;

/** Whether the value occurs in the response, plainly or encoded. */
const mentions = ({ text }: Response, value: number): boolean =>
  [...filters.values()].some((encode) => text?.includes(encode(String(value))));

/** Unlikely to occur in a response by chance. */
const probeValue = 738_204_951;

/** Transient errors are unlikely to imitate a missing key this many times in a row. */
const missingRounds = 4;

/**
 * The operation itself was sent and may have succeeded, so a refusal of a probe must not pass for
 * its own.
 */
function ignoreTransient(error: unknown): 'failed' {
  if (error instanceof Mistake || error instanceof UnexplainedResponse) throw error;
  return 'failed';
}

/**
 * A server may reject a large value in any words, so such a response shows no gap in the adapter's
 * rules.
 */
const indeterminateIfPadded =
  (...values: readonly unknown[]) =>
  (error: unknown): never => {
    const isExcused = error instanceof UnexplainedResponse && hasPadding(JSON.stringify(values));
    throw isExcused ? new Error(error.message.replace(/\nnext: .*/s, '')) : error;
  };

/** `ifMissing` inherits the rules of its cas. */
const withRulesOf = (cas: Cas, request: ClientRequest): ClientRequest => ({
  ...Object.fromEntries(Object.entries(cas).filter(([name]) => resultFields.includes(name))),
  ...request,
});

class DescribedConnection {
  /** The response that decided the latest operation. */
  last: Response | undefined;
  readonly #described: DescribedClient;
  readonly #exchange: Exchange;
  readonly #seen: Observations;

  constructor(described: DescribedClient, exchange: Exchange, seen: Observations) {
    this.#described = described;
    this.#exchange = exchange;
    this.#seen = seen;
  }

  async write(key: string, value: unknown): Promise<void> {
    this.last = await this.#exchange.write(key, value);
  }

  async read(key: string): Promise<unknown> {
    const seen = this.#seen;
    let reply: Reply;
    try {
      reply = await this.#exchange.read(key);
    } catch (error) {
      const rule = this.#exchange.overlap?.rule;
      // A follower's refusal may also say `found: false`.
      if (rule && !seen.hasReadMissing && (rule !== 'refused' || this.last))
        await this.#verifyOverlap(key).catch(ignoreTransient);
      throw error;
    }
    const { response, value, assumed } = reply;
    if (value === undefined) {
      if (!seen.hasReadMissing) await this.#verifyError(key).catch(ignoreTransient);
      throw new Error(excerpt(response));
    }
    if (assumed === 'field' && !seen.fields.has('read')) await this.#verifyField(key);
    if (assumed === 'status' && !seen.hasReadValue) await this.#verifyPath(key);
    const isForeign =
      value !== null && typeof value !== 'number' && !seen.writtenTypes.has(typeOf(value));
    seen.isEncodingVerified ||=
      seen.hasReadMissing && (typeof value === 'number' || (Array.isArray(value) && !isForeign));
    if (isForeign && !seen.isEncodingVerified) await this.#verifyEncoding(key);
    this.last = response;
    return value;
  }

  async cas(cas: Cas, key: string, from: unknown, to: unknown): Promise<boolean> {
    // A null may also have been written, which the ordinary request compares with.
    const requests =
      from === null && cas.ifMissing ? [withRulesOf(cas, cas.ifMissing), cas] : [cas];
    for (const request of requests) {
      const { response, value, assumed } = await this.#exchange.cas(request, key, from, to);
      this.last = response;
      if (value === true) return true;
      if (assumed === undefined || this.#seen.fields.has('cas')) continue;
      if ((await this.#verifyCas(cas, key).catch(ignoreTransient)) === 'failed') {
        throw new Error('client.cas.field could not be verified');
      }
    }
    return false;
  }

  /** Returns the new key. */
  async #writeProbe(beside: string): Promise<string> {
    const key = this.#seen.probeKey(beside);
    await this.#exchange.write(key, probeValue);
    return key;
  }

  async #roundTrip(beside: string) {
    return this.#exchange.read(await this.#writeProbe(beside));
  }

  /** Many servers omit a field to say "no value", and a misspelt `field` looks the same. */
  async #verifyField(beside: string): Promise<void> {
    const { response, assumed } = await this.#roundTrip(beside);
    // A stale response proves nothing.
    if (!mentions(response, probeValue) || assumed !== 'field') return;
    throw new Mistake(
      `client.read.field is "${this.#described.read.field}", but the response for the value ${probeValue} has no such field: ${excerpt(response)}`,
    );
  }

  /** A wrong path yields 404 too, so reads are indeterminate until one has found a value. */
  async #verifyPath(beside: string): Promise<void> {
    const { response } = await this.#roundTrip(beside);
    if (this.#seen.hasReadValue) return;
    if (!this.#seen.keepsFailing('path'))
      throw new Error(`${excerpt(response)}, even after a write`);
    const next = `check the request in client.read; if it is right, add \`missing: ${response.code}\``;
    throw unexplained('read', response, 'never has a value, even after a write', next);
  }

  /** An error that means "no value" would hide every lost write. */
  async #verifyError(beside: string): Promise<void> {
    for (; ; this.#seen.missingErrors += 1) {
      const { value, response } = await this.#exchange.read(this.#seen.probeKey(beside));
      if (value !== undefined || this.#seen.hasReadMissing) return;
      if (this.#seen.missingErrors >= missingRounds) {
        const next = `add client.read.missing, such as \`missing: { status: ${response.code}, has: TEXT }\``;
        throw unexplained('read', response, 'of a missing key matches no rule', next);
      }
      if ((await this.#roundTrip(beside)).value === undefined) return;
    }
  }

  /** A rule that matches every missing key would make a correct server look unavailable. */
  async #verifyOverlap(beside: string): Promise<void> {
    for (; ; this.#seen.missingErrors += 1) {
      if ((await this.#roundTrip(beside)).value === undefined) return;
      await this.#exchange.read(this.#seen.probeKey(beside)).catch(ignoreTransient);
      const { overlap } = this.#exchange;
      if (overlap === undefined || this.#seen.hasReadMissing) return;
      if (this.#seen.missingErrors < missingRounds) continue;
      const problem = `of a missing key matches \`missing\`, but also \`${overlap.rule}\`, which takes precedence`;
      const next = `exclude it from \`${overlap.rule}\`, as in \`{ has: Error, lacks: not found }\``;
      throw unexplained('read', overlap.response, problem, next);
    }
  }

  /** A value of a type that no client wrote is either corrupt, or still in its envelope. */
  async #verifyEncoding(beside: string): Promise<void> {
    const { response, value } = await this.#roundTrip(beside);
    if (value === probeValue) {
      const absent = await this.#exchange.read(this.#seen.probeKey(beside));
      this.#seen.isEncodingVerified ||= absent.value === null;
      if (absent.value === null || absent.value === undefined) return;
      throw unexplained(
        'read',
        absent.response,
        'of a missing key counts as a value',
        'add client.read.missing',
      );
    }
    if (value === undefined || !mentions(response, probeValue)) return;
    const next =
      typeof value === 'string'
        ? 'client.read.decode to json, base64 or hex'
        : 'client.read.field to the path of the value';
    throw unexplained(
      'read',
      response,
      `does not decode to the written value ${probeValue}`,
      `set ${next}`,
    );
  }

  async #verifyCas(cas: Cas, beside: string): Promise<void> {
    const key = await this.#writeProbe(beside);
    const { response, assumed } = await this.#exchange.cas(cas, key, probeValue, probeValue + 1);
    if (assumed === undefined) return;
    if (!mentions((await this.#exchange.read(key)).response, probeValue + 1)) return;
    throw new Mistake(
      `client.cas.field is "${cas.field}", but the response to a successful cas has no such field: ${excerpt(response)}`,
    );
  }
}

export function connectorOf(
  described: DescribedClient,
  dial: Dial,
): (address: Address, at: At) => Promise<Client> {
  const seen = new Observations();
  const ids = new RequestIds();
  const { cas } = described;
  return async (address, at) => {
    const channel = await dial(address, described.read, !at.isSimulated);
    const exchange = new Exchange(described, channel, at, seen, ids.open(at));
    const connection = new DescribedConnection(described, exchange, seen);
    return {
      read: (key) => connection.read(key),
      write: (key, value) => connection.write(key, value).catch(indeterminateIfPadded(value)),
      ...(cas && {
        cas: (key, from, to) =>
          connection.cas(cas, key, from, to).catch(indeterminateIfPadded(from, to)),
      }),
      lastResponse: () => connection.last && excerpt(connection.last),
      close: () => channel.close(),
    };
  };
}
