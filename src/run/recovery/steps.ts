/** The functions behind the steps of a final plan. */

import type { UnreadKeys } from '../interpreter/sweep-keys.ts';
import { probeAnswers } from './answers.ts';
import { probeCalls } from './calls.ts';
import { probeIdleLeader } from './calm.ts';
import { runFinalChecks } from './final-checks.ts';
import { longestOutageMs, withRecoveryLimit } from './limit.ts';
import { probeMembers } from './members.ts';
import { promptNewLeader } from './new-leader.ts';
import { probeWrite } from './node-probes.ts';
import { probeOldDataAfterHeal } from './old-data.ts';
import type { StepName } from './plan.ts';
import { probeConvergence, probeService } from './progress.ts';
import { probeReadBack } from './read-back.ts';
import type { Recovery } from './recovery.ts';
import { probeVoters } from './replicas/voters.ts';
import {
  probeFailedOperations,
  probeRefusingNodes,
  probeUnreadKeys,
  probeWorkloadWrite,
} from './workload-probes.ts';

/** Resolves with whether to go on: after a stall, each further step would wait as long again. */
type Step = (recovery: Recovery) => Promise<boolean>;

const noteFailedJoins: Step = async ({ run, record }) => {
  for (const { node, line } of run.stage.system.world.operator?.failedJoins?.() ?? []) {
    record({ kind: 'failed-join', node, line });
  }
  return true;
};

const inspectNodes: Step = async ({ run, core, record }) => {
  const defect = await run.stage.liveness.inspect?.(core);
  if (defect !== undefined) record({ kind: 'inspection', ...defect });
  return defect === undefined;
};

/** Extends the limit of a step that waits for every replica, whose peers may have to reconnect. */
const afterFaults =
  (step: Step): Step =>
  (recovery) =>
    step(
      recovery.plan.limits === 'strict'
        ? recovery
        : withRecoveryLimit(recovery, longestOutageMs(recovery.evidence.history)),
    );

const converge: Step = (recovery) =>
  probeConvergence(
    recovery,
    recovery.plan.promptsNewLeader ? promptNewLeader(recovery, recovery.core.nodes) : undefined,
  );

/**
 * Returns the functions that carry out the steps of the final plan, in order. `unread`: the keys on
 * which the final reads gave up.
 */
export function stepsOf(recovery: Recovery, unread: readonly UnreadKeys[]): readonly Step[] {
  const { plan, core, stall } = recovery;
  // The check `survivors` has found a stall, which only remains to be recorded.
  if (stall?.hasEnded) return [() => runFinalChecks(recovery, ['survivors'])];
  const byName: Record<StepName, Step | Step[]> = {
    'one-write': () => probeWrite(recovery, 'healed', core.nodes[0] ?? ''),
    service: probeService,
    calls: afterFaults(probeCalls),
    'failed-joins': noteFailedJoins,
    'unread-keys': () => probeUnreadKeys(recovery, unread),
    'workload-write': probeWorkloadWrite,
    'refusing-nodes': plan.requests.map((call) => () => probeRefusingNodes(recovery, call)),
    'failed-operations': probeFailedOperations,
    'service-again': () => probeService(recovery, true),
    'read-back': probeReadBack,
    'old-data': probeOldDataAfterHeal,
    members: afterFaults(probeMembers),
    convergence: afterFaults(converge),
    'idle-leader': probeIdleLeader,
    voters: afterFaults(probeVoters),
    'final-checks': runFinalChecks,
    inspection: inspectNodes,
    answers: probeAnswers,
  };
  return plan.steps.flatMap((name) => byName[name]);
}
