/**
 * The additions to the node contract for a program with its own clients. See docs/own-clients.md.
 */

import { show } from '#reports/kit/text';
import type { Effect, Input } from '../contract.ts';
import { ContractError } from '../contract-error.ts';

/** The effects with which a client ends its request. */
export type Return = Extract<Effect, { type: 'respond' | 'refuse' | 'indeterminate' }>;

export const isReturn = (effect: Effect): effect is Return =>
  effect.type === 'respond' || effect.type === 'refuse' || effect.type === 'indeterminate';

/** Returns the name of a client. Numbers begin at 1. */
export const clientName = (number: number): string => `c${number}`;

export const isClientName = (name: unknown): boolean =>
  typeof name === 'string' && /^c[1-9]\d*$/.test(name);

const onlyOfNodes = ['write', 'role', 'apply', 'snapshot', 'members'];
const onlyOfClients = ['client', 'indeterminate'];

/** Returns why the effect is not allowed for its node or client, or undefined if it is allowed. */
export function misplaced({ type, node, to }: Record<string, unknown>): string | undefined {
  if (!isClientName(node))
    return onlyOfClients.includes(String(type)) ? 'only a client has this effect' : undefined;
  if (onlyOfNodes.includes(String(type))) return 'only a node has this effect';
  return type === 'send' && isClientName(to) ? 'a client sends only to nodes' : undefined;
}

/**
 * Throws ContractError if the program did not respond to a client's `start` with the effect
 * `client`. A glue without support for clients starts a node instead.
 */
export function checkClientStarts(inputs: readonly Input[], effects: readonly Effect[]): void {
  for (const input of inputs) {
    if (input.type !== 'start' || !input.client) continue;
    const own = effects.filter(({ node }) => node === input.node);
    if (own.some(({ type }) => type === 'client')) continue;
    const panic = own.find((one) => one.type === 'panic');
    throw new ContractError(
      `has no client, although its adapter has \`client\`${panic ? `: ${show(panic.text)}` : ''}`,
      'give the glue a client, and update old glue with `dissent init`; see docs/own-clients.md',
    );
  }
}
