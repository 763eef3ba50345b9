/**
 * timeout: discards all data, and closes the connection after `timeout` ms without traffic (0:
 * never). Removing the toxic also closes the connection, because its stream now has a gap.
 */

import { limits } from '../limits.ts';
import { type Attributes, type Behaviour, type ToxicKind, waitForever } from '../toxic.ts';

type Name = 'timeout';

function create(attributes: Attributes<Name>): Behaviour {
  let silentSinceMs: number | undefined;
  return {
    onChunk(_head, nowMs) {
      silentSinceMs = nowMs;
      return { kind: 'drop' };
    },
    onIdle(nowMs) {
      silentSinceMs ??= nowMs;
      if (attributes.timeout === 0) return waitForever;
      const untilMs = silentSinceMs + attributes.timeout;
      return nowMs < untilMs ? { kind: 'wait', untilMs } : { kind: 'close', how: 'fin' };
    },
    onUpdate(nowMs) {
      silentSinceMs = nowMs;
    },
  };
}

export const timeout: ToxicKind<Name> = {
  type: 'timeout',
  attributes: ['timeout'],
  needsRoom: false,
  heldBytes: limits.heldBytes,
  onRemove: 'close',
  create,
};
