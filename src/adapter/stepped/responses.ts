/**
 * Checks that a node's response has the type that its request demands. A wrong one breaks the node
 * contract, and is replaced by a panic of that node.
 */

import { checkedResult } from '../kv/results.ts';
import { Mistake } from '../mistakes.ts';
import { isReturn } from './clients/contract.ts';
import { type NodeCall, resultOf } from './commands.ts';
import type { Effect, Input, Request } from './contract.ts';
import { breachOf } from './contract-error.ts';

/** Tracks the requests whose response a client may still read. Other responses are not checked. */
export class AwaitedResponses {
  /** The latest request of each client, which has given up on its earlier ones. */
  readonly #requests = new Map<number, { readonly node: string; readonly body: Request }>();

  note(input: Input): void {
    if (input.type === 'request') this.#requests.set(input.body.client, input);
  }

  /**
   * Forgets the requests at a node that has crashed, since their clients have lost their
   * connections.
   */
  forget(node: string): void {
    for (const [client, request] of this.#requests)
      if (request.node === node) this.#requests.delete(client);
  }

  /** Returns the effect, or a breach in place of a response of the wrong type. */
  checked(effect: Effect): Effect {
    if (!isReturn(effect)) return effect;
    const { body } =
      this.#requests
        .values()
        .find((one) => one.body.id === effect.id && one.node === effect.node) ?? {};
    if (body === undefined) return effect;
    this.#requests.delete(body.client);
    if (effect.type !== 'respond') return effect;
    try {
      checkedResult(body.f, resultOf(body.f as NodeCall['f'], effect.value ?? null));
      return effect;
    } catch (error) {
      if (!(error instanceof Mistake)) throw error;
      return breachOf(effect.node, `in the response to \`${body.f}\`, ${error.message}`);
    }
  }
}
