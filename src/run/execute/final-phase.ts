/** Carries out a test's final plan: heals the faults, reads every key, and probes the cluster. */

import { isOnlyEventual } from '#checkers/consistency';
import { readsOnlyFromLeader } from '#checkers/eventual/leader-only';
import { type Generator, phases } from '#packages/core/generator/index';
import type { Invocation } from '#packages/core/history/operation';
import { isReadOnly } from '#packages/core/metrics/read-only';
import type { FinalReads } from '#workloads/workload';
import type { LoggedProgress } from '../../system-kind/events/logged-progress.ts';
import { Backoff } from '../interpreter/backoff.ts';
import { finalPhase, gate, lazily, once, pause } from '../interpreter/phases.ts';
import { sweepKeys, type UnreadKeys, unswept } from '../interpreter/sweep-keys.ts';
import { onPool } from '../load/client-pool.ts';
import type { SteppedLoad } from '../load/stepped-load.ts';
import { CertainStall } from '../recovery/certain-stall.ts';
import { type FinalPlan, finalPlanOf } from '../recovery/plan.ts';
import { healFaults, probeRecovery } from '../recovery/recovery.ts';
import type { Survival } from '../recovery/survivors.ts';
import type { ProbeRecord } from '../rules/probes.ts';
import { allNodes } from '../spec/spares.ts';
import { type TrafficMeter, trafficMeter } from './meters/link-traffic.ts';
import type { Nemesis } from './nemesis.ts';
import { markPhase } from './phase-marks.ts';
import { nodeOf } from './run-clients.ts';
import type { RunningTest } from './running-test.ts';

interface Parts {
  readonly nemesis: Nemesis;
  /** The main phase, if it is an open loop. */
  readonly load: SteppedLoad | undefined;
  /** What the nodes had logged when the workload began. */
  readonly beforeFaults: LoggedProgress | undefined;
  /** Called when the main phase has ended. */
  onHeal(): void;
}

export class FinalPhase {
  /** Lengthens the clients' timeouts once the final reads have begun. */
  readonly backoff = new Backoff();
  readonly #run: RunningTest;
  readonly #parts: Parts;
  readonly #traffic: TrafficMeter;
  readonly #stall: CertainStall;
  readonly #unread: UnreadKeys[] = [];
  #computedPlan: FinalPlan | undefined;
  #core: readonly string[] = [];
  #survival: Promise<Survival> | undefined;

  constructor(run: RunningTest, parts: Parts) {
    this.#run = run;
    this.#parts = parts;
    this.#traffic = trafficMeter(run.stage, run.control, allNodes(run.spec));
    this.#stall = new CertainStall(run);
  }

  /** The steps that the history records, in order. Each is created when its turn comes. */
  generators(): Generator[] {
    const { workload, stage } = this.#run;
    const { chooseCore } = stage.liveness;
    return [
      () => this.#heal(),
      () => pause(stage.timeline.nowNs() + (workload.restMs ?? 0) * 1e6),
      ...(chooseCore ? [() => once(stage.timeline, () => this.#watch(chooseCore()))] : []),
      () => this.#stall.limit(this.#finalOperations()),
    ].map(lazily);
  }

  /** Runs the liveness probes and the final checks. Call it once `generators` are done. */
  probe(): Promise<readonly ProbeRecord[]> {
    return probeRecovery(this.#run, this.#plan, {
      nodes: this.#core,
      traffic: this.#traffic,
      unread: this.#unread,
      beforeFaults: this.#parts.beforeFaults,
      survival: this.#survival,
      stall: this.#stall,
    });
  }

  /** The plan is computed at the heal, because an amendment may change the test until then. */
  get #plan(): FinalPlan {
    this.#computedPlan ??= finalPlanOf(this.#run);
    return this.#computedPlan;
  }

  #mark(phase: Parameters<typeof markPhase>[2]): void {
    markPhase(this.#run.recorder, this.#run.stage.timeline.nowNs(), phase);
  }

  /** Ends when all faults are healed and the final check `survivors`, if any, is over. */
  #heal(): Generator {
    const { nemesis } = this.#parts;
    this.#mark('heal');
    this.#parts.onHeal();
    this.#survival = healFaults(this.#run, this.#plan, nemesis);
    let isChecked = this.#survival === undefined;
    void this.#survival
      ?.then((result) => this.#stall.note(result))
      // `recordSurvival` reports the error later.
      .catch(() => undefined)
      .then(() => (isChecked = true));
    return gate(() => isChecked && nemesis.isHealed());
  }

  #watch(core: readonly string[]): void {
    this.#core = core;
    this.#traffic.start();
  }

  /** Clients retry until they are served, send the workload's final operations, and then sweep. */
  #finalOperations(): Generator {
    const { spec, workload, recorder, stage } = this.#run;
    const history = recorder.operations;
    this.#mark('final');
    const finalFrom = history.length;
    // A client may have to replace its process for every node before it is served.
    const startupMs = (spec.nodes + 1) * (stage.system.clientStartupMs?.() ?? 0);
    const timeoutNs = (spec.recoveryTimeoutMs + startupMs) * 1e6;
    if (this.#plan.limits === 'lenient') this.backoff.start(stage.timeline.nowNs(), timeoutNs);
    const { finalReads: reads } = workload;
    const all = workload.finalOperations?.(history) ?? [];
    const operations = reads && this.#plan.omitsSweptReads ? unswept(all, reads, history) : all;
    const untilServed = finalPhase(
      Math.min(spec.clients, this.#maxClients(operations)),
      workload.probe,
      operations,
      stage.timeline.nowNs() + timeoutNs,
      (thread, isServed) => this.#isLost(thread, isServed),
      workload.finalFollowUp?.(history),
      this.backoff,
    );
    if (reads === undefined) return untilServed;
    const sweep = lazily(() => this.#sweep(reads, finalFrom, timeoutNs));
    const pool = this.#parts.load?.used;
    return phases(untilServed, pool ? onPool(pool, sweep) : sweep);
  }

  /** How many clients may send these final operations. */
  #maxClients(operations: readonly Invocation[]): number {
    const { spec, workload, stage } = this.#run;
    if (this.#plan.clients === 'one-per-node') return stage.system.world.nodes.length;
    // An open loop has hundreds of clients, whose identical reads would overload a slow system.
    const onlyReads =
      workload.finalReads && !workload.finalFollowUp && operations.every(isReadOnly);
    return this.#parts.load?.used && onlyReads ? spec.nodes : Infinity;
  }

  /** Reads every key that the test has used. */
  #sweep(reads: FinalReads, finalFrom: number, patienceNs: number): Generator {
    const { spec, recorder, stage } = this.#run;
    const history = recorder.operations;
    const { sweep } = this.#plan;
    this.backoff.liftDeadline();
    return sweepKeys(
      {
        reads,
        history,
        finalFrom,
        clients: this.#run.spec.clients,
        nodeOf: (thread) => nodeOf(this.#run, sweep === 'once' ? 0 : thread),
        isLost: (thread) => this.#isLost(thread, true),
        patienceNs,
        skipsRedirecting: sweep === 'serving-nodes',
        needsOwnReads: isOnlyEventual(spec.consistencyModels) && !readsOnlyFromLeader(history),
        onUnread: (keys) => void this.#unread.push(keys),
        mark: (phase) => this.#mark(phase),
      },
      stage.timeline.nowNs(),
    );
  }

  #isLost(thread: number, isServed: boolean): boolean {
    return this.#run.stage.liveness.isLost?.(nodeOf(this.#run, thread), isServed) === true;
  }
}
