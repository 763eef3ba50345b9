/** What a simulated cluster needs of the built-in algorithms. The driver itself imports none. */

import { algorithmNamed, byzantineBehavioursOf, rolesIn } from '../consensus/algorithms.ts';
import { createAdversary } from '../consensus/create-replica.ts';
import { memberSetsText } from '../consensus/invariants/differences.ts';
import type { ReplicaSetup } from '../consensus/replica.ts';
import { RecoveryAudit } from './recovery-audit.ts';

export const builtinAlgorithms = {
  algorithmNamed,
  byzantineBehavioursOf,
  rolesIn,
  memberSetsText,
  createReplica: createAdversary,
  createAudit: (setup: ReplicaSetup): RecoveryAudit => new RecoveryAudit(setup),
};

export type Algorithms = typeof builtinAlgorithms;
