/** The trigger events that a simulation derives from the effects of a stepped node. */

export const stepEvents = {
  /** The first update since this node's election was acknowledged. */
  served: 'leaderServed',
  /** A leader has reported another role. */
  deposed: 'leaderDeposed',
  votersChanged: 'votersChanged',
  /** A leader was asked for a transfer, but it still leads or a third node was elected. */
  transferAbandoned: 'transferAbandoned',
  /** The node has sent a message or a response in a step that left a write unsynced. */
  sentUnsynced: 'sentUnsynced',
} as const;
