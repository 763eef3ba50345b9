/**
 * Probes a healed cluster, in either world. This folder sends requests and records the responses;
 * `../rules` derives the verdict from those records. Nothing is required without a quorum.
 */

import { canMakeProgress } from '#packages/core/roles';
import type { LoggedProgress } from '../../system-kind/events/logged-progress.ts';
import { systems } from '../../systems/index.ts';
import { annotationsOf, firstStall } from '../analyze/rule-findings.ts';
import type { TrafficMeter } from '../execute/meters/link-traffic.ts';
import type { Nemesis } from '../execute/nemesis.ts';
import type { RunningTest } from '../execute/running-test.ts';
import type { UnreadKeys } from '../interpreter/sweep-keys.ts';
import { evidenceIn } from '../rules/all.ts';
import type { ProbeRecord } from '../rules/probes.ts';
import type { Evidence } from '../rules/rule.ts';
import { unservedNodes } from '../rules/service.ts';
import { toleranceOf } from '../rules/traits.ts';
import { known } from '../spec/known.ts';
import { rolesOf } from '../spec/roles.ts';
import type { CertainStall } from './certain-stall.ts';
import type { FinalPlan } from './plan.ts';
import { coreOf, type ProgressProber } from './progress.ts';
import { WorkloadRequests } from './requests/workload-requests.ts';
import { stepsOf } from './steps.ts';
import { probeSurvivors, type Survival } from './survivors.ts';

/** The state that the probes of a healed cluster share. */
export interface Recovery extends ProgressProber {
  readonly run: RunningTest;
  readonly plan: FinalPlan;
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

function startRecovery(run: RunningTest, plan: FinalPlan, nodes: readonly string[]): Recovery {
  const { spec, stage, workload, control } = run;
  const history = run.recorder.operations;
  const kind = known(systems, 'system', spec.system);
  const { servers } = rolesOf(spec, stage.system.world.nodes);
  const core = coreOf(
    stage,
    nodes.filter((node) => servers.includes(node)),
    control.signal,
    plan.connect,
  );
  const own = new WorkloadRequests(spec, workload, history, plan.isWriteOnce);
  const probes: ProbeRecord[] = [];
  const record = (one: ProbeRecord): void => {
    if (control.signal.aborted) return;
    probes.push(one);
    run.onProbe?.(one);
  };
  const declared = {
    leaderOnly: kind.leaderOnly,
    tolerance: toleranceOf(spec),
    reportsCommits: plan.evidence.includes('commit indices'),
  };
  record({ kind: 'start', nodes: core.nodes, declared, evidence: plan.evidence });
  if (plan.limits === 'lenient') record({ kind: 'limit', ms: spec.recoveryTimeoutMs });
  const evidence = evidenceIn({ spec, history, probes });
  let dump = stage.dumpThreads;
  return {
    run,
    plan,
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
    substitutesFor: (request) => own.substitutesFor(request),
  };
}

/** Heals the faults. With the final check `survivors`, the final reads must wait for the result. */
export function healFaults(
  run: RunningTest,
  plan: FinalPlan,
  nemesis: Nemesis,
): Promise<Survival> | undefined {
  if (!run.spec.finalChecks?.includes('survivors')) {
    nemesis.healNow();
    return undefined;
  }
  const early = startRecovery(
    { ...run, onProbe: () => undefined },
    plan,
    run.stage.system.world.nodes,
  );
  return probeSurvivors(early, nemesis).finally(() => nemesis.healNow());
}

/** What the earlier phases pass on to the probes. */
interface Earlier extends Pick<Recovery, 'beforeFaults' | 'survival' | 'stall'> {
  /** The nodes that must make progress. */
  readonly nodes: readonly string[];
  readonly traffic: TrafficMeter;
  /** The keys on which the final reads gave up. */
  readonly unread: readonly UnreadKeys[];
}

/** Runs the steps of the plan if the cluster has a quorum, and returns their records. */
export async function probeRecovery(
  run: RunningTest,
  plan: FinalPlan,
  { nodes, traffic, unread, ...earlier }: Earlier,
): Promise<readonly ProbeRecord[]> {
  const { spec, stage, control } = run;
  const recovery = { ...startRecovery(run, plan, nodes), ...earlier };
  const { evidence } = recovery;
  const members = stage.system.world.nodes;
  const isExcused = evidence.traits.excuses(members.filter((node) => !nodes.includes(node)));
  if (canMakeProgress(nodes, rolesOf(spec, members)) && !isExcused) {
    // If the recovery timeout has expired, the verdict is decided. A second wait could take
    // minutes.
    if (!plan.probesAfterTimeout && !recovery.stall?.hasEnded && unservedNodes(evidence).length > 0)
      await traffic.record();
    else {
      run.onPhase?.('checking liveness');
      for (const step of stepsOf(recovery, unread)) {
        if (control.signal.aborted || !(await step(recovery))) break;
      }
      if (control.signal.aborted) return evidence.probes;
      const { remarks, hasStalled } = annotationsOf(evidence, stage.liveness.describeWaiting);
      for (const remark of remarks) control.remark(remark);
      if (hasStalled) await traffic.record();
    }
  }
  recovery.record({ kind: 'end' });
  const dump = recovery.dumpIfStalled();
  if (dump) await dump;
  return evidence.probes;
}
