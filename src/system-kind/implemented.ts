/** The stages in which a Raft or Paxos is usually written, so that an unfinished one can pass. */

export const implementedStages = ['elections', 'replication'] as const;

export type ImplementedStage = (typeof implementedStages)[number];

/** Whether the system has more than elections. */
export const takesRequests = (system: {
  readonly implemented?: ImplementedStage | undefined;
}): boolean => system.implemented !== 'elections';
