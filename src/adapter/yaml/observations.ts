/**
 * What the clients of a YAML adapter have seen of its server's responses, and when that shows a gap
 * in the adapter's rules.
 */

import { SuspectResponse, UnexplainedResponse } from '../mistakes.ts';
import { excerpt, type Response } from './responses.ts';
import type { ClientOperation as Operation } from './schema.ts';
import { areDifferent, type Shape, shapeOf } from './suspicion.ts';

/** `problem` continues a sentence about the response. */
export const unexplained = (
  f: Operation,
  response: Response,
  problem: string,
  next: string,
): Error =>
  new UnexplainedResponse(
    `the response to ${f.startsWith('a') ? 'an' : 'a'} ${f} ${problem}:\n  ${excerpt(response)}\nnext: ${next}; see docs/adapter-reference.md#responses`,
  );

/**
 * An error is not transient once it has recurred this often and this long, without any success
 * before.
 */
const persistent = { count: 10, ms: 3000 };

/**
 * How the server takes the empty value.
 *
 * - `bytes`: as no bytes at all.
 * - `missing`: the same, but it then reads like a missing key.
 * - `always-empty`: the same, and the server has no other response for a missing key.
 * - `json`: as `""`, which it parses.
 * - `missing-json`: the same, but the adapter declares that it then reads like a missing key.
 * - `unsendable`: it would store the quotes, and a request without them is malformed.
 * - `refused`: it rejects no bytes.
 * - `altered`: it stores something else for them.
 */
export type EmptyForm =
  | 'bytes'
  | 'missing'
  | 'always-empty'
  | 'json'
  | 'missing-json'
  | 'unsendable'
  | 'refused'
  | 'altered';

export class Observations {
  /** The operations whose `field` some response has had. */
  readonly fields = new Set<Operation>();
  /** The JSON types of the values that were sent. */
  readonly writtenTypes = new Set<string>();
  /** Whether a value of the workload option `valueSize` was sent. */
  hasSentPadding = false;
  hasReadValue = false;
  hasReadMissing = false;
  /** Whether both a value and a missing key were decoded correctly. */
  isEncodingVerified = false;
  /**
   * How often the read of a missing key failed while a written key could be read. A slow server
   * needs several operations to show that.
   */
  missingErrors = 0;
  /** Undefined until the first write of the empty value has found out. */
  emptyForm: EmptyForm | undefined;
  /** The grants of a lock without fencing tokens. */
  grants = 0;
  #probes = 0;
  readonly #shapes = new Map<Operation, Shape>();
  readonly #succeeded = new Set<string>();
  readonly #failures = new Map<string, { readonly sinceMs: number; count: number }>();

  /** An unused key, with the same prefix as `beside`. */
  probeKey(beside: string): string {
    this.#probes += 1;
    return `${beside}-field-check-${this.#probes}`;
  }

  succeeded(subject: string): void {
    this.#succeeded.add(subject);
  }

  hasSucceeded(subject: string): boolean {
    return this.#succeeded.has(subject);
  }

  /** Counts a failure, and returns whether `subject` has failed persistently. */
  keepsFailing(subject: string): boolean {
    if (this.#succeeded.has(subject)) return false;
    const failures = this.#failures.get(subject) ?? { sinceMs: performance.now(), count: 0 };
    this.#failures.set(subject, failures);
    failures.count += 1;
    return (
      failures.count >= persistent.count && performance.now() - failures.sinceMs >= persistent.ms
    );
  }

  /**
   * For responses that mean "written" or "no value" only by default. Throws unless they all have
   * the same shape.
   */
  requireAlike(f: Operation, response: Response, key: string): void {
    const shape = shapeOf(response, key);
    const first = this.#shapes.get(f) ?? shape;
    this.#shapes.set(f, first);
    if (!areDifferent(first, shape)) return;
    // The earlier reads remain valid if an error status has marked their missing keys.
    if (f === 'read' && first.response.isError && !response.isError && this.hasReadValue) {
      throw new SuspectResponse(
        `the response to a read holds no value (${excerpt(response)}), although an earlier missing key had another one (${excerpt(first.response)}), so the server may be wrong; only if it means to send this, add client.read.missing for both`,
      );
    }
    const [meaning, field] = f === 'read' ? ['"no value"', 'missing'] : ['success', 'ok'];
    throw unexplained(
      f,
      response,
      `would count as ${meaning}, although it is unlike an earlier one (${excerpt(first.response)})`,
      `add client.${f}.${field} for the responses that mean ${meaning}, and \`refused\` or \`indeterminate\` for errors`,
    );
  }
}
