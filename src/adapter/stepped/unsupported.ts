/** Lists what a stepped node must not do, with advice for connecting a library that does it. */

import { show } from '#reports/kit/text';
import { ContractError } from './contract-error.ts';

const asServer = 'or test it as a server (docs/guide-raft.md#if-your-raft-is-a-server)';

/** For each thing that a stepped node must not do: its description, and the remedy. */
export const unsupportedUses = {
  socket: [
    'opened its own socket',
    `give the library a transport that uses the glue's \`send\` or \`call\`, ${asServer}`,
  ],
  file: [
    'opened its own file',
    `give the library a storage that uses the glue's \`write\` and print logs to stderr, ${asServer}`,
  ],
  thread: [
    'used a thread that the glue cannot control',
    "start all of the node's work from the glue's callbacks, or test it as a Maelstrom node (docs/maelstrom.md)",
  ],
  call: ['made a call that the glue does not support', `avoid that call in tests, ${asServer}`],
} as const;

/** The glue's report of one of the `unsupportedUses`. */
export interface UnsupportedEffect {
  readonly node: string;
  readonly what: keyof typeof unsupportedUses;
  readonly text: string;
}

/** The error for one of the `unsupportedUses`. */
export class UnsupportedUse extends ContractError {
  constructor({ node, what, text }: UnsupportedEffect) {
    const [use, next] = unsupportedUses[what];
    super(`cannot be tested this way, because ${node} ${use}: ${show(text, 300)}`, next);
  }
}
