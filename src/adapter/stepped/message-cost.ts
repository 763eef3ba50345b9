/** The size by which the messages of stepped nodes are counted. */

import type { PeerMessage } from '../../builtin/consensus/replica.ts';
import { frameBytes } from '../../builtin/node/frames.ts';
import type { Payload } from './payload.ts';

/** The size on Dissent's transport, with the envelope that the built-in algorithms have too. */
export const wireBytesOf = (message: Payload): number =>
  frameBytes(JSON.stringify({ kind: 'algorithm', message } satisfies PeerMessage));
