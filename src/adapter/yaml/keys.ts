/**
 * The registers, counters or lists of a YAML client. A misread response can hide a lost write or
 * blame a correct server. An ambiguous one is therefore compared with the responses for a probe
 * key, whose value is known, until the ambiguity has been resolved once.
 */

import { emptyValueErrors } from '#workloads/empty-value';
import { Inapplicable, Mistake, UnexplainedResponse } from '../mistakes.ts';
import { filters } from '../template.ts';
import { hasPlaceholder } from './check.ts';
import { type Exchange, isTyped, type KeyRequests, type Reply, typeOf } from './exchange.ts';
import { type EmptyForm, type Observations, unexplained } from './observations.ts';
import { excerpt, type Response } from './responses.ts';
import { type ClientRequest, type DescribedClient, resultFields } from './schema.ts';

type Cas = NonNullable<DescribedClient['cas']>;

/** Whether the value occurs in the response, plainly or encoded. */
const mentions = ({ text }: Response, value: number | string): boolean =>
  [...filters.values()].some((encode) => text?.includes(encode(String(value))));

const isEmptySuccess = ({ isError, text }: Response): boolean => !isError && text === '';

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

/** Whether a write stays well-formed without a value, unlike one in a URL or in JSON text. */
function mayBeRaw({ update: { body, send } }: KeyRequests): boolean {
  const isEmbedded =
    typeof body === 'string' && body !== '{value}' && /\{value(\|raw)?\}/.test(body);
  return !isEmbedded && hasPlaceholder([body, send], 'value');
}

/** `ifMissing` inherits the rules of its cas. */
const withRulesOf = (cas: Cas, request: ClientRequest): ClientRequest => ({
  ...Object.fromEntries(Object.entries(cas).filter(([name]) => resultFields.includes(name))),
  ...request,
});

export class Keys {
  /** The response that decided the latest operation. */
  last: Response | undefined;
  readonly #requests: KeyRequests;
  readonly #exchange: Exchange;
  readonly #seen: Observations;

  constructor(requests: KeyRequests, exchange: Exchange, seen: Observations) {
    this.#requests = requests;
    this.#exchange = exchange;
    this.#seen = seen;
  }

  /** Returns the `field` of the response, if the caller `needsResult`. */
  async update(key: string, value: unknown, needsResult = false): Promise<unknown> {
    const reply = await this.#exchange.update(this.#requests, key, value, { needsResult });
    this.last = reply.response;
    return reply.value;
  }

  async delete(request: ClientRequest, key: string): Promise<void> {
    const deleteProbe = async () => this.#exchange.delete(request, await this.#writeProbe(key));
    this.last = await this.#exchange.delete(request, key, () =>
      deleteProbe().catch(ignoreTransient),
    );
  }

  /** `value` is what reads must return afterwards: "", or null. */
  async writeEmpty(key: string, value: unknown, client: DescribedClient): Promise<null> {
    const declared = client.write?.empty;
    const found = this.#seen.emptyForm ?? (await this.#findEmptyForm(key, client));
    // Another client may have found out meanwhile.
    this.#seen.emptyForm ??= found;
    const form = this.#seen.emptyForm;
    const isMissing = form === 'missing' || form === 'always-empty' || form === 'missing-json';
    if (value === null && !isMissing) return this.update(key, null).then(() => null);
    if (form === 'unsendable') throw new Inapplicable(emptyValueErrors.unsendable);
    if (form === 'altered') throw new Inapplicable(emptyValueErrors.altered);
    if (form === 'always-empty' && value !== null)
      throw new Inapplicable(emptyValueErrors.alwaysEmpty);
    if (form === 'refused')
      throw new Inapplicable(emptyValueErrors[declared ? 'declaredRefused' : 'refused']);
    if (isMissing && value !== null)
      throw new Inapplicable(emptyValueErrors[declared ? 'declaredMissing' : 'readsAsMissing']);
    const text = form === 'json' || form === 'missing-json' ? '""' : '';
    this.last = (await this.#exchange.update(this.#requests, key, value, { text })).response;
    return null;
  }

  /** A declaration leaves only the encoding to find out, so that the workload sees any loss. */
  async #findEmptyForm(beside: string, client: DescribedClient): Promise<EmptyForm> {
    const { write: { empty: declared } = {}, delete: deletion } = client;
    if (declared === 'refused') return declared;
    const asJson = declared === 'missing' ? 'missing-json' : 'json';
    if (isTyped(this.#requests.read)) return asJson;
    const key = this.#seen.probeKey(beside);
    const read = () => this.#exchange.read(this.#requests, key, true);
    const missing = await read();
    // A server that parses values, and so may crash on no bytes, does not preserve this escape.
    const escaped = '"\\u0061"';
    await this.#exchange.update(this.#requests, key, 'a', { text: escaped });
    const { value, response } = await read();
    if (value !== 'a') throw new Inapplicable(emptyValueErrors.unverified);
    if (!mentions(response, escaped)) return asJson;
    if (!mayBeRaw(this.#requests)) return 'unsendable';
    if (declared !== undefined) return declared === 'stored' ? 'bytes' : declared;
    try {
      await this.#exchange.update(this.#requests, key, '', { text: '' });
    } catch (error) {
      this.#seen.emptyForm ??= 'refused';
      throw error;
    }
    const stored = (await read()).value;
    // The former value means that the write was lost, which the workload should see.
    if (stored !== null && stored !== '' && stored !== 'a') return 'altered';
    if (missing.value === '' || isEmptySuccess(missing.response)) return 'always-empty';
    if (stored === null) return 'missing';
    if (deletion === undefined) return 'bytes';
    await this.#exchange.delete(deletion, key);
    return (await read()).value === null ? 'bytes' : 'missing';
  }

  #read(key: string): Promise<Reply> {
    return this.#exchange.read(this.#requests, key);
  }

  async read(key: string): Promise<unknown> {
    const seen = this.#seen;
    let reply: Reply;
    try {
      reply = await this.#read(key);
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
    await this.#exchange.update(this.#requests, key, probeValue);
    return key;
  }

  async #roundTrip(beside: string) {
    return this.#read(await this.#writeProbe(beside));
  }

  /** Many servers omit a field to say "no value", and a misspelt `field` looks the same. */
  async #verifyField(beside: string): Promise<void> {
    const { response, assumed } = await this.#roundTrip(beside);
    // A stale response proves nothing.
    if (!mentions(response, probeValue) || assumed !== 'field') return;
    throw new Mistake(
      `client.read.field is "${this.#requests.read.field}", but the response for the value ${probeValue} has no such field: ${excerpt(response)}`,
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
      const { value, response } = await this.#read(this.#seen.probeKey(beside));
      if (value !== undefined || this.#seen.hasReadMissing) return;
      if (this.#seen.missingErrors >= missingRounds) {
        const next = `add client.read.missing, such as \`missing: { status: ${response.code}, has: TEXT }\`; if other errors look the same, the server must tell them apart`;
        throw unexplained('read', response, 'of a missing key matches no rule', next);
      }
      if ((await this.#roundTrip(beside)).value === undefined) return;
    }
  }

  /** A rule that matches every missing key would make a correct server look unavailable. */
  async #verifyOverlap(beside: string): Promise<void> {
    for (; ; this.#seen.missingErrors += 1) {
      if ((await this.#roundTrip(beside)).value === undefined) return;
      await this.#read(this.#seen.probeKey(beside)).catch(ignoreTransient);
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
      const absent = await this.#read(this.#seen.probeKey(beside));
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
    if (!mentions((await this.#read(key)).response, probeValue + 1)) return;
    throw new Mistake(
      `client.cas.field is "${cas.field}", but the response to a successful cas has no such field: ${excerpt(response)}`,
    );
  }
}
