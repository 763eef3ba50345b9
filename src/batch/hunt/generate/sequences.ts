/**
 * The table of fault sequences. A new sequence is one more entry, and its name appears in the
 * schedules that it contributes to.
 */

import type { Random } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import * as election from './election-sequences.ts';
import * as exposure from './exposures.ts';
import * as operation from './operation-sequences.ts';
import { randomFaults, randomOperations } from './random-faults.ts';
import * as reaction from './reactions.ts';
import * as recovery from './recovery-sequences.ts';
import * as script from './scripts.ts';
import type { FaultSequence } from './sequence.ts';
import { allows, canCrash, type FaultSpace } from './space.ts';

const has = (kind: string) => (space: FaultSpace) => allows(space, kind);
const hasReplicas = ({ nodes }: FaultSpace): boolean => nodes.length > 2;
const canIsolate = (space: FaultSpace): boolean => hasReplicas(space) && allows(space, 'partition');
const hasOperations = (space: FaultSpace): boolean =>
  allows(space, 'transfer') || allows(space, 'membership');
const canDemote = (space: FaultSpace): boolean =>
  allows(space, 'membership') && space.changes?.canDemote === true;

// biome-ignore format: one line per entry
const table = {
  'single-fault': { family: 'reaction', generate: reaction.singleFault },
  'several-kinds': { family: 'reaction', generate: reaction.severalKinds, weight: 0 },

  'successive-leaders': { family: 'election', generate: election.successiveLeaders, weight: 2 },
  'contested-commit': { family: 'election', generate: election.contestedCommit, needs: [election.seesElections], weight: 2 },
  'split-vote': { family: 'election', generate: election.splitVote, needs: [canCrash], weight: 2 },
  'second-vote': { family: 'election', generate: election.secondVote, needs: [canCrash, election.seesElections] },
  'shifting-quorums': { family: 'election', generate: election.shiftingQuorums, weight: 2 },
  'late-votes': { family: 'election', generate: election.lateVotes },
  'unannounced-commit': { family: 'election', generate: election.unannouncedCommit, weight: 2 },
  'interrupted-operation': { family: 'election', generate: election.interruptedOperation, needs: [hasOperations], weight: 2 },
  'random-faults': { family: 'election', generate: randomFaults, weight: 0 },

  'random-operations': { family: 'operation', generate: randomOperations, needs: [has('membership'), canIsolate], weight: 0 },
  'overlapping-operations': { family: 'operation', generate: operation.overlappingOperations, needs: [hasOperations], weight: 3 },
  'missed-change': { family: 'operation', generate: operation.missedChange, needs: [has('membership'), canIsolate], weight: 2 },
  'former-voter': { family: 'operation', generate: operation.formerVoter, needs: [has('membership'), canIsolate] },
  'missed-promotion': { family: 'operation', generate: operation.missedPromotion, needs: [canDemote, canIsolate], weight: 0 },
  'stalled-transfer': { family: 'operation', generate: operation.stalledTransfer, needs: [has('transfer'), canIsolate], weight: 0 },
  'unnoticed-transfer': { family: 'operation', generate: operation.unnoticedTransfer, needs: [has('transfer'), canIsolate, election.seesElections], weight: 0 },

  crashes: { family: 'recovery', generate: recovery.crashes, needs: [canCrash] },
  'crash-loop': { family: 'recovery', generate: recovery.crashLoop, needs: [has('kill'), hasReplicas] },
  'crash-on-slow-disk': { family: 'recovery', generate: recovery.crashOnSlowDisk, needs: [canCrash, has('disk')] },
  'crash-in-maintenance': { family: 'recovery', generate: recovery.maintenanceCrash, needs: [canCrash, has('maintenance')] },
  'long-outage': { family: 'recovery', generate: recovery.longOutage, needs: [canIsolate] },
  'catch-up-and-lead': { family: 'recovery', generate: recovery.catchUpAndLead, needs: [canIsolate] },
  'interrupted-catch-up': { family: 'recovery', generate: recovery.interruptedCatchUp, needs: [canCrash, hasReplicas], weight: 0 },
  'bare-quorum': { family: 'recovery', generate: recovery.bareQuorum, needs: [canCrash, canIsolate] },
  'truncate-and-restart': { family: 'recovery', generate: recovery.truncateAndRestart, needs: [canCrash, canIsolate] },
  'disk-errors': { family: 'recovery', generate: recovery.diskErrors, needs: [has('disk')], weight: 0 },
  'disk-error-and-restart': { family: 'recovery', generate: recovery.diskErrorAndRestart, needs: [canCrash, has('disk')], weight: 0 },

  'every-replica': { family: 'exposure', generate: exposure.everyReplica, needs: [hasReplicas], weight: 4 },
  'victim-leads': { family: 'exposure', generate: exposure.victimLeads, needs: [canIsolate], weight: 3 },
  'second-restart': { family: 'exposure', generate: exposure.secondRestart, weight: 2 },

  shutdown: { family: 'script', generate: script.shutdown, weight: 0 },
  backlog: { family: 'script', generate: script.backlog, weight: 0 },
  'even-split': { family: 'script', generate: script.evenSplit, weight: 0 },
  'double-restart': { family: 'script', generate: script.doubleRestart, weight: 0 },
  'torn-writes': { family: 'script', generate: script.tornWrites, weight: 0 },
  'failed-syncs': { family: 'script', generate: script.failedSyncs, weight: 0 },
  'restart-and-blackout': { family: 'script', generate: script.restartAndBlackout, weight: 0 },
  'restart-and-failover': { family: 'script', generate: script.restartAndFailover, weight: 0 },
  'missed-writes': { family: 'script', generate: script.missedWrites, weight: 0 },
  'clock-back': { family: 'script', generate: script.clockBack, weight: 0 },
  'paused-leader': { family: 'script', generate: script.pausedLeader, weight: 0 },
  'full-disks': { family: 'script', generate: script.fullDisks, weight: 0 },
  'full-follower': { family: 'script', generate: script.fullFollower, weight: 0 },
} satisfies Record<string, FaultSequence>;

export type SequenceName = keyof typeof table;

/** All fault sequences, by name. One with the weight 0 is chosen only by name. */
export const sequences: Readonly<Record<SequenceName, FaultSequence>> = table;

const names = Object.keys(table) as readonly SequenceName[];

/** Whether the space has the faults, nodes and events that a sequence needs. */
export function fits(name: SequenceName, space: FaultSpace): boolean {
  const { family, needs = [] } = sequences[name];
  if (family === 'election' && !(allows(space, 'partition') && space.nodes.length > 1))
    return false;
  return space.faults.length > 0 && needs.every((isMet) => isMet(space));
}

/** The sequences of a family, except those that are chosen only by name. */
export const familyOf = (family: FaultSequence['family']): readonly SequenceName[] =>
  names.filter((name) => sequences[name].family === family && sequences[name].weight !== 0);

/** One of the family that fits the space, by weight. There must be one. */
export const chooseSequence = (
  random: Random,
  family: FaultSequence['family'],
  space: FaultSpace,
  except?: string,
): SequenceName =>
  weighted(
    random,
    familyOf(family).map(
      (name) =>
        [name, name !== except && fits(name, space) ? (sequences[name].weight ?? 1) : 0] as const,
    ),
  );
