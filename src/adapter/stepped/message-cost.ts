/** Defines the size of a stepped node's message in traffic statistics. */

import type { PeerMessage } from '../../builtin/consensus/replica.ts';
import { frameBytes } from '../../builtin/node/frames.ts';
import type { Payload } from './payload.ts';

/**
 * Returns the size of the message on Dissent's transport, including the envelope that the built-in
 * algorithms have too.
 */
export const wireBytesOf = (message: Payload): number =>
  frameBytes(JSON.stringify({ kind: 'algorithm', message } satisfies PeerMessage));
