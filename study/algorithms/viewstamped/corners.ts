/** Coverage points specific to Viewstamped Replication. */

import type { CornerPart } from '../../../src/builtin/consensus/invariants/corner-part.ts';

export const viewstampedCorners: CornerPart = {
  // Primaries rotate, so there is no pre-vote.
  without: ['election-refused-in-advance', 'follower-read'],
  corners: {
    'view-change-joined': 'a replica joins a view change that another started',
    'view-skipped': 'a view is abandoned before it starts',
    'newer-log-found': 'a new primary adopts a more recent log from its majority',
    'view-begun-without': 'a replica receives the log of a view that started without it',
    'uncommitted-removed': 'a replica truncates operations that the log of the new view lacks',
  },
  watch(count) {
    /** By node: the end of its log as last traced, and when it last learnt that it was behind. */
    const lastIndex = new Map<string, number>();
    const preparing = new Map<string, number>();
    const waiting = new Map<string, 'begun' | 'wanted'>();
    const heard = new Map<string, number>();
    return (event) => {
      // oxlint-disable-next-line typescript/switch-exhaustiveness-check -- the others do not concern it
      switch (event.ev) {
        case 'append':
          lastIndex.set(event.node, event.index + event.count - 1);
          return;
        case 'logRecovered':
          if (event.lastIndex > 0) count('restart-with-log');
          lastIndex.set(event.node, event.lastIndex);
          waiting.delete(event.node);
          return;
        case 'higherTermSeen':
          heard.set(event.node, event.term);
          waiting.set(event.node, 'begun');
          return;
        case 'viewWanted':
          if (heard.get(event.node) === event.term) count('view-change-joined');
          else if (waiting.get(event.node) === 'wanted') count('view-skipped');
          waiting.set(event.node, 'wanted');
          return;
        case 'synchronised':
          if (waiting.get(event.node) === 'begun') count('view-begun-without');
          waiting.delete(event.node);
          return;
        case 'prepared':
          preparing.set(event.node, lastIndex.get(event.node) ?? 0);
          return;
        case 'becomeLeader':
          if (event.lastIndex > (preparing.get(event.node) ?? 0)) count('newer-log-found');
          waiting.delete(event.node);
          return;
        case 'conflictTruncated':
          return count('uncommitted-removed');
        default:
      }
    };
  },
};
