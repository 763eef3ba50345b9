/**
 * Probes a healed cluster, in either world. This folder sends requests and records the responses;
 * `../rules` derives the verdict from those records. Nothing is required without a quorum.
 */

import { canMakeProgress } from '#packages/core/roles';
import type { LoggedProgress } from '../../system-kind/events/logged-progress.ts';
import { systems } from '../../systems/index.ts';
import { annotationsOf, firstStall } from '../analyze/rule-findings.ts';
import type { TrafficMeter } from '../execute/link-traffic.ts';
import type { Nemesis } from '../execute/nemesis.ts';
import type { Performance } from '../execute/perform.ts';
import type { UnreadKeys } from '../interpreter/sweep-keys.ts';
import { appliesTo, evidenceIn } from '../rules/all.ts';
import type { ProbeRecord } from '../rules/probes.ts';
import type { Evidence } from '../rules/rule.ts';
import {
  failedOperationsRecover,
  followersServe,
  unservedNodes,
  writesAreVisible,
} from '../rules/service.ts';
import { toleranceOf } from '../rules/traits.ts';
import { known } from '../spec/known.ts';
import { rolesOf } from '../spec/roles.ts';
import type { CertainStall } from './certain-stall.ts';
import { runFinalChecks } from './final-checks.ts';
import { longestOutageMs, withRecoveryLimit } from './limit.ts';
import { probeMembers } from './members.ts';
import { promptNewLeader } from './new-leader.ts';
import { probeWrite } from './node-probes.ts';
import { probeOldDataAfterHeal } from './old-data.ts';
import {
  coreOf,
  type ProgressProber,
  probeConvergence,
  probeIdleLeader,
  probeService,
} from './progress.ts';
import { probeReadBack } from './read-back.ts';
import { probeSurvivors, type Survival } from './survivors.ts';
import { probeVoters } from './voters.ts';
import {
  probeFailedOperations,
  probeRefusingNodes,
  probeUnreadKeys,
  probeWorkloadWrite,
} from './workload-probes.ts';
import { WorkloadRequests } from './workload-requests.ts';

export interface Recovery extends ProgressProber {
  readonly run: Performance;
  /** The core, and the running members that serve no clients. */
  readonly running: readonly string[];
  /** Its probes grow with each record. */
  readonly evidence: Evidence;
  readonly own: WorkloadRequests;
  readonly beforeFaults?: LoggedProgress | undefined;
  /** Of the final check `survivors`, which has ended before the final reads. */
  readonly survival?: Promise<Survival> | undefined;
  readonly stall?: CertainStall;
  /** Dumps the nodes' threads, once, if the probes so far show a stall. */
  readonly dumpIfStalled: () => Promise<void> | undefined;
}

/** Resolves with whether to go on: after a stall, each further step would wait as long again. */
type Step = (recovery: Recovery) => Promise<boolean>;

function startRecovery(run: Performance, nodes: readonly string[]): Recovery {
  const { spec, stage, workload, control } = run;
  const history = run.recorder.operations;
  const kind = known(systems, 'system', spec.system);
  const { servers } = rolesOf(spec, stage.system.world.nodes);
  const core = coreOf(
    stage,
    nodes.filter((node) => servers.includes(node)),
    control.signal,
  );
  const own = new WorkloadRequests(spec, workload, history);
  const probes: ProbeRecord[] = [];
  const record = (one: ProbeRecord): void => {
    if (control.signal.aborted) return;
    probes.push(one);
    run.onProbe?.(one);
  };
  const declared = {
    leaderOnly: kind.leaderOnly,
    tolerance: toleranceOf(spec),
    reportsCommits: stage.system.hasLog ?? kind.hasLog ?? kind.leaderless !== true,
  };
  record({ kind: 'start', nodes: core.nodes, declared });
  if (!stage.isStrict) record({ kind: 'limit', ms: spec.recoveryTimeoutMs });
  const evidence = evidenceIn({ spec, history, probes });
  let dump = stage.dumpThreads;
  return {
    run,
    running: nodes,
    core,
    own,
    record,
    evidence,
    dumpIfStalled() {
      if (!dump || control.signal.aborted || !firstStall(evidence)) return undefined;
      const written = dump('recovery', stage.timeline.nowNs());
      dump = undefined;
      return written;
    },
    patience: spec,
    electionTimeoutMs: kind.electionTimeoutMs(spec.systemOptions),
    requests: stage.system.requests ?? kind.requests ?? [],
    substitutesFor: (request) => own.substitutesFor(request),
    isStrict: stage.isStrict === true,
    wakesOnResponse: spec.sim?.shortFinalPhase === true,
  };
}

/** Heals the faults. With the final check `survivors`, the final reads must wait for the result. */
export function healFaults(run: Performance, nemesis: Nemesis): Promise<Survival> | undefined {
  if (!run.spec.finalChecks?.includes('survivors')) {
    nemesis.healNow();
    return undefined;
  }
  const early = startRecovery({ ...run, onProbe: () => undefined }, run.stage.system.world.nodes);
  return probeSurvivors(early, nemesis).finally(() => nemesis.healNow());
}

const noteFailedJoins: Step = async ({ run, record }) => {
  for (const { node, line } of run.stage.system.world.operator?.failedJoins?.() ?? []) {
    record({ kind: 'failed-join', node, line });
  }
  return true;
};

const inspectNodes: Step = async ({ run, core, record }) => {
  const defect = await run.stage.finalChecks?.(core);
  if (defect !== undefined) record({ kind: 'inspection', ...defect });
  return defect === undefined;
};

/** For a step that waits for every replica, including one whose peers have yet to reconnect. */
const afterFaults =
  (step: Step): Step =>
  (recovery) =>
    step(
      recovery.isStrict
        ? recovery
        : withRecoveryLimit(recovery, longestOutageMs(recovery.evidence.history)),
    );

const converge: Step = (recovery) =>
  probeConvergence(
    recovery,
    recovery.isStrict ? undefined : promptNewLeader(recovery, recovery.core.nodes),
  );

function stepsOf(recovery: Recovery, unread: readonly UnreadKeys[]): readonly Step[] {
  if (recovery.stall?.hasEnded) return [(one) => runFinalChecks(one, ['survivors'])];
  const { requests, isStrict } = recovery;
  const { spec, traits } = recovery.evidence;
  const repeatsWorkload = appliesTo(failedOperationsRecover, spec);
  const refusable = appliesTo(followersServe, spec) ? requests : [];
  const { isBrief, system } = recovery.run.stage;
  const first: Step[] = [
    // The final phase has shown that the clients of every node are served.
    isBrief ? () => probeWrite(recovery, 'healed', recovery.core.nodes[0] ?? '') : probeService,
    noteFailedJoins,
    () => probeUnreadKeys(recovery, unread),
  ];
  const voters = system.appliedIndices === undefined ? [] : [afterFaults(probeVoters)];
  if (isBrief) return [...first, afterFaults(probeMembers), ...voters, runFinalChecks];
  return [
    ...first,
    // A system with a key for probes has two: a write and a read.
    repeatsWorkload && requests.length < 2 && probeWorkloadWrite,
    ...refusable.map((call) => () => probeRefusingNodes(recovery, call)),
    repeatsWorkload && probeFailedOperations,
    () => probeService(recovery, true),
    appliesTo(writesAreVisible, spec) && probeReadBack,
    probeOldDataAfterHeal,
    afterFaults(probeMembers),
    traits.declared.reportsCommits === true && afterFaults(converge),
    isStrict && probeIdleLeader,
    // The faults of a final check may repair a voter that is stuck.
    ...voters,
    runFinalChecks,
    ...(spec.finalChecks === undefined ? [] : [afterFaults(probeMembers), ...voters]),
    inspectNodes,
  ].filter((step) => step !== false);
}

/** `nodes`: those that must make progress. `unread`: what the final reads gave up on. */
export async function probeRecovery(
  run: Performance,
  nodes: readonly string[],
  traffic: TrafficMeter,
  {
    unread,
    ...earlier
  }: Pick<Recovery, 'beforeFaults' | 'survival' | 'stall'> & { unread: readonly UnreadKeys[] },
): Promise<readonly ProbeRecord[]> {
  const { spec, stage, control } = run;
  const recovery = { ...startRecovery(run, nodes), ...earlier };
  const { evidence } = recovery;
  const members = stage.system.world.nodes;
  const isExcused = evidence.traits.excuses(members.filter((node) => !nodes.includes(node)));
  if (canMakeProgress(nodes, rolesOf(spec, members)) && !isExcused) {
    // If the recovery timeout has expired, the verdict is decided. A second wait could take
    // minutes.
    if (stage.isWaitingCostly && !recovery.stall?.hasEnded && unservedNodes(evidence).length > 0)
      await traffic.record();
    else {
      run.onPhase?.('checking liveness');
      for (const step of stepsOf(recovery, unread)) {
        if (control.signal.aborted || !(await step(recovery))) break;
      }
      if (control.signal.aborted) return evidence.probes;
      const { remarks, hasStalled } = annotationsOf(evidence, stage.describeWaiting);
      for (const remark of remarks) control.remark(remark);
      if (hasStalled) await traffic.record();
    }
  }
  recovery.record({ kind: 'end' });
  const dump = recovery.dumpIfStalled();
  if (dump) await dump;
  return evidence.probes;
}
