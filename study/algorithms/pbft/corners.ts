/** Coverage points specific to PBFT. */

import type { CornerPart } from '../../../src/builtin/consensus/invariants/corner-part.ts';

export const pbftCorners: CornerPart = {
  without: [
    // Primaries rotate, so there are no competing candidates and no pre-vote.
    'election-refused-in-advance',
    'rival-candidates',
    'check-quorum-step-down',
    // Clients send to all replicas, and each replies directly.
    'command-forwarded',
    'outcome-unknown',
    // Reads are ordered like writes.
    'read-confirmed',
    'follower-read',
    'read-confirmation-retried',
    'read-waited-for-apply',
    'read-abandoned',
    // Each replica commits independently.
    'committed-past-silent-minority',
    'leader-commits-while-other-leads',
  ],
  corners: {
    'view-joined': 'a replica joins a view change that others started',
    'view-given-up': 'a view is abandoned before it starts',
    'order-taken-over': 'a prepared certificate is carried over into a later view',
    'message-refused': 'a message fails validation',
    'checkpoint-stable': 'a checkpoint becomes stable',
  },
  watch(count) {
    /** By node: the highest view that its peers requested, and whether it is in a view change. */
    const heard = new Map<string, number>();
    const waiting = new Set<string>();
    const proofs = new Map<number, number>();
    return (event) => {
      // oxlint-disable-next-line typescript/switch-exhaustiveness-check -- the others do not concern it
      switch (event.ev) {
        case 'pbftRecovered':
          if (event.promises.length > 0 || event.after > 0) count('restart-with-log');
          waiting.delete(event.node);
          return;
        case 'viewWantedBy':
          heard.set(event.node, Math.max(event.term, heard.get(event.node) ?? 0));
          return;
        case 'viewWanted':
          if ((heard.get(event.node) ?? 0) >= event.term) count('view-joined');
          if (waiting.has(event.node)) count('view-given-up');
          waiting.add(event.node);
          return;
        case 'becomeLeader':
        case 'becomeFollower':
          waiting.delete(event.node);
          return;
        case 'orderPrepared':
          if ((proofs.get(event.slot) ?? event.term) < event.term) count('order-taken-over');
          proofs.set(event.slot, event.term);
          return;
        case 'messageRefused':
          return count('message-refused');
        case 'checkpointStable':
          return count('checkpoint-stable');
        default:
      }
    };
  },
};
