/** All mutants, and the known bugs that have none. */

import type { Mutant } from '../mutant.ts';
import { boundsMutants } from './bounds.ts';
import { casPaxosMutants } from './caspaxos.ts';
import { diskMutants } from './disk.ts';
import { diskPaxosMutants } from './disk-paxos.ts';
import { followerReadMutants } from './follower-reads.ts';
import { machineMutants } from './machine.ts';
import { omniPaxosMutants } from './omni-paxos.ts';
import { paxosBallots } from './paxos-ballots.ts';
import { paxosLeases } from './paxos-leases.ts';
import { paxosMembers } from './paxos-members.ts';
import { paxosSlots } from './paxos-slots.ts';
import { paxosStale } from './paxos-stale.ts';
import { pbftMutants } from './pbft.ts';
import { quorumMutants } from './quorums.ts';
import { raftElections } from './raft-elections.ts';
import { raftLeases } from './raft-leases.ts';
import { raftLog } from './raft-log.ts';
import { raftMembers } from './raft-members.ts';
import { raftReads } from './raft-reads.ts';
import { raftSnapshots } from './raft-snapshots.ts';
import { raftStale } from './raft-stale.ts';
import { requestMutants } from './requests.ts';
import { revertedHeldOut } from './reverted-held-out.ts';
import { revertedTuning } from './reverted-tuning.ts';
import { sessionMutants } from './sessions.ts';
import { singleDecreeMutants } from './single-decree.ts';
import { viewstampedMutants } from './viewstamped.ts';

export { notPlanted } from './not-planted.ts';

export const mutants: readonly Mutant[] = [
  ...raftElections,
  ...raftLog,
  ...raftReads,
  ...raftLeases,
  ...raftStale,
  ...raftSnapshots,
  ...raftMembers,
  ...sessionMutants,
  ...requestMutants,
  ...followerReadMutants,
  ...machineMutants,
  ...diskMutants,
  ...paxosBallots,
  ...paxosSlots,
  ...paxosLeases,
  ...paxosStale,
  ...paxosMembers,
  ...singleDecreeMutants,
  ...casPaxosMutants,
  ...omniPaxosMutants,
  ...viewstampedMutants,
  ...diskPaxosMutants,
  ...quorumMutants,
  ...pbftMutants,
  ...boundsMutants,
  ...revertedTuning,
  ...revertedHeldOut,
];

/** Throws a RangeError that lists the known ids. */
export function mutantNamed(id: string): Mutant {
  const found = mutants.find((mutant) => mutant.id === id);
  if (found !== undefined) return found;
  throw new RangeError(
    `unknown mutant ${JSON.stringify(id)}; there are: ${mutants.map((m) => m.id).join(', ')}`,
  );
}
