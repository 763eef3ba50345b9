/** The registry of rules. Of several liveness failures, the first one names the verdict. */

import { quorumRemains, someWriteSucceeds } from './activity.ts';
import { requestsAreAnswered } from './answers.ts';
import { calmLeaderStays, rotationIsDeclared } from './calm-leader.ts';
import { calmMajorityServes } from './calm-majority.ts';
import {
  finalChecksFinish,
  followerCatchesUp,
  majorityServes,
  membershipChangeCompletes,
  returningNodeRecovers,
  transferCompletes,
} from './fault-tolerance.ts';
import { dataIsReadable, finalReadsInTime, replicasServeReads } from './final-reads.ts';
import { leasesExpire } from './leases.ts';
import { inspectedRules, trafficIsBounded } from './monitored.ts';
import { oldDataIsRead, oldDataSurvives } from './old-data.ts';
import { callsReturn, followersApply, newNodesJoin, nodesEndAlike } from './replication.ts';
import type { Evidence, Rule } from './rule.ts';
import {
  failedOperationsRecover,
  followersServe,
  healedClusterServes,
  writesAreVisible,
} from './service.ts';
import { type Records, Traits } from './traits.ts';

/** All rules of a pass. */
export const rules: readonly Rule[] = [
  writesAreVisible,
  oldDataSurvives,
  healedClusterServes,
  dataIsReadable,
  nodesEndAlike,
  requestsAreAnswered,
  callsReturn,
  calmLeaderStays,
  majorityServes,
  returningNodeRecovers,
  followerCatchesUp,
  transferCompletes,
  membershipChangeCompletes,
  leasesExpire,
  ...inspectedRules,
  trafficIsBounded,
  calmMajorityServes,
  newNodesJoin,
  finalChecksFinish,
  replicasServeReads,
  followersServe,
  followersApply,
  rotationIsDeclared,
  failedOperationsRecover,
  oldDataIsRead,
  someWriteSucceeds,
  quorumRemains,
  finalReadsInTime,
];

/** What the rules read of a run. */
export type RecordedRun = Omit<Records, 'probes'> & {
  readonly probes?: Records['probes'] | undefined;
};

/** Returns the input of the rules: a run's records, and the traits of its system. */
export function evidenceIn({ spec, history, probes = [] }: RecordedRun): Evidence {
  return { spec, history, probes, traits: new Traits({ spec, history, probes }) };
}
