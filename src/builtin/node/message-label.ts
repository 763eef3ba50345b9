/** Names the messages of the built-in algorithms, alike on real and on simulated nodes. */

import type { PeerMessage } from '../consensus/replica.ts';

interface Peeked {
  readonly kind?: unknown;
  readonly term?: unknown;
  readonly ballot?: { readonly round?: unknown };
  /** Single-decree messages are wrapped once more. */
  readonly message?: Peeked;
}

/** Labels a message without knowing its algorithm. */
export function labelOf(message: PeerMessage): {
  readonly message: string;
  readonly term?: number;
} {
  if (message.kind !== 'algorithm') return { message: message.kind };
  let inner = message.message as Peeked;
  while (inner.kind === undefined && inner.message !== undefined) inner = inner.message;
  const term = inner.term ?? inner.ballot?.round;
  return { message: String(inner.kind), ...(typeof term === 'number' ? { term } : {}) };
}
