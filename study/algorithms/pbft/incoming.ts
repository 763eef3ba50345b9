/** Validates incoming messages. No sender is trusted, so claims need signatures or certificates. */

import { unreachable } from '../../../packages/core/invariant.ts';
import { maxRequestBytes } from '../../../src/builtin/consensus/limits.ts';
import { isRequest } from '../../../src/builtin/consensus/signatures.ts';
import type { Pbft } from './core.ts';
import type { Batch, Call, PbftMessage } from './messages.ts';
import { isKnown } from './normal-case.ts';
import { areCalls } from './shapes.ts';
import {
  digestOf,
  hasValidSignature,
  isCommitProof,
  isNewView,
  isOrder,
  isStableProof,
  isViewChange,
} from './statements.ts';
import { isPast } from './view-change.ts';

/**
 * Whether the message is obsolete. Such messages skip signature verification, which dominates the
 * cost.
 */
export function isObsolete(pbft: Pbft, message: PbftMessage): boolean {
  switch (message.kind) {
    case 'commit':
      return pbft.slots.get(message.sequence)?.committed !== undefined;
    case 'checkpoint':
      return message.sequence <= pbft.stable.sequence;
    case 'viewChange':
    case 'newView':
      return isPast(pbft, message.view);
    case 'request':
      return areCalls(message.calls) && message.calls.every((call) => isKnown(pbft, call));
    case 'prePrepare':
    case 'prepare':
    case 'status':
    case 'fetch':
    case 'batch':
    case 'committed':
    case 'stable':
    case 'getState':
    case 'state':
      return false;
    default:
      return unreachable(message);
  }
}

const areRequests = (pbft: Pbft, batch: Batch): boolean =>
  areCalls(batch) && batch.every((call) => isRequest(pbft.keys, call));

/** Room for the frame around a request, which the client port counts too. */
const envelopeBytes = 64;

/**
 * The client of an oversized request is told that it failed, so no replica may accept it from a
 * Byzantine one either. Everything that the client port rejects is oversized here.
 */
export function isOversized({ config }: Pbft, call: Call): boolean {
  const limit = maxRequestBytes(config.limits, config.internalLimits) - envelopeBytes;
  const text = JSON.stringify(call);
  return text.length * 3 > limit && new TextEncoder().encode(text).length > limit;
}

/** Only for requests that are being proposed: what a quorum has ordered is executed regardless. */
const areWithinLimit = (pbft: Pbft, batch: Batch): boolean =>
  !batch.some((call) => isOversized(pbft, call));

/** Verifies the message's signatures and certificates. */
export function isProven(pbft: Pbft, message: PbftMessage): boolean {
  switch (message.kind) {
    case 'prePrepare': {
      const { batch, ...order } = message;
      return (
        areRequests(pbft, batch) &&
        areWithinLimit(pbft, batch) &&
        digestOf(pbft.keys, batch) === order.digest &&
        isOrder(pbft, order)
      );
    }
    case 'prepare':
    case 'commit':
    case 'checkpoint':
      return hasValidSignature(pbft, message);
    case 'viewChange':
      return isViewChange(pbft, message);
    case 'newView':
      return isNewView(pbft, message);
    case 'request':
      return areRequests(pbft, message.calls) && areWithinLimit(pbft, message.calls);
    case 'batch':
      return areRequests(pbft, message.batch);
    case 'committed':
      return message.orders.every(
        ({ sequence, batch, commits }) =>
          commits[0]?.sequence === sequence &&
          areRequests(pbft, batch) &&
          isCommitProof(pbft, commits, digestOf(pbft.keys, batch)),
      );
    case 'stable':
      return isStableProof(pbft, message.proof);
    // Requests need no proof, and a state is verified once all its chunks have arrived.
    case 'status':
    case 'fetch':
    case 'getState':
    case 'state':
      return true;
    default:
      return unreachable(message);
  }
}
