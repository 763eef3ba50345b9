/**
 * The recorded part of a test, in either world: everything between the first and the last line of
 * the history.
 *
 *     workload under faults -> heal -> final reads -> liveness probes and final checks
 *     (main-phase.ts)          (final-phase.ts, which follows ../recovery/plan.ts)
 */

import { replicasRemark } from '#checkers/replicas';
import type { FaultRecord } from '#nemesis/schedule/player';
import { phases } from '#packages/core/generator/index';
import { recordServedWhileDown } from '../analyze/served-while-down.ts';
import type { Interpreted } from '../interpreter/interpreter.ts';
import { openLoopOf } from '../load/open-loop.ts';
import type { ProbeRecord } from '../rules/probes.ts';
import { FinalPhase } from './final-phase.ts';
import { mainPhase } from './main-phase.ts';
import { memberMarks } from './member-marks.ts';
import { startSampler } from './meters/sampler.ts';
import { throttlingOf } from './meters/throttling.ts';
import { startUsageSampler } from './meters/usage-sampler.ts';
import { startNemesis } from './nemesis.ts';
import { markPhase } from './phase-marks.ts';
import { runClients } from './run-clients.ts';
import type { RunningTest } from './running-test.ts';

/** What a test has produced besides its history. */
export interface Performed {
  /** One per entry of the schedule, and one per retry. */
  readonly faults: readonly FaultRecord[];
  readonly ended: Interpreted['ended'];
  readonly probes: readonly ProbeRecord[];
  /** The nodes that are known to have written nothing to their disks. */
  readonly neverStored?: readonly string[];
}

/**
 * Runs the clients and the nemesis side by side, then checks liveness. All faults are healed when
 * it settles.
 */
export async function perform(run: RunningTest): Promise<Performed> {
  const { stage, recorder, control } = run;
  const { usage, sampler, throttling } = startMeters(run);
  const beforeFaults = stage.system.loggedProgress?.();
  const nemesis = startNemesis(run);
  const stopSentinel = run.sentinel?.keepWriting(stage);
  let interpreted: Interpreted;
  let probes: readonly ProbeRecord[] = [];
  try {
    if (!stage.episode) markPhase(recorder, stage.timeline.nowNs(), 'main');
    const markMembers = memberMarks(recorder, stage);
    const load = openLoopOf(run.workload.generator, run, nemesis, { sampler, usage, throttling });
    const final = new FinalPhase(run, {
      nemesis,
      load,
      beforeFaults,
      onHeal() {
        void stopSentinel?.();
        usage?.sample();
        throttling?.end();
      },
    });
    const main = stage.episode ? [] : [mainPhase(run, nemesis, load)];
    const generator = phases(...main, ...final.generators());
    interpreted = await runClients(run, generator, {
      backoff: final.backoff,
      beforeEach: markMembers,
      avoided: load && nemesis.targets,
      onProgress: (progress) =>
        run.onProgress?.(progress, nemesis.active().concat(load?.status ?? []), sampler?.leader()),
    });
    // Refreshes the members: a membership change may have committed after the last client request.
    await stage.system.world.leaders().catch(() => []);
    markMembers();
    if (!control.signal.aborted) {
      markPhase(recorder, stage.timeline.nowNs(), 'end');
      probes = await final.probe();
      const value = stage.system.replicaEvidence && (await stage.system.replicaEvidence());
      if (value !== undefined) control.remark({ f: replicasRemark, value });
    }
  } finally {
    throttling?.end();
    run.onPhase?.('healing');
    nemesis.healNow();
    await nemesis.over;
    if (stopSentinel) await stopSentinel();
    await sampler?.stop();
    if (usage) await usage.flushed();
  }
  recordServedWhileDown(run);
  const { nodes, meters } = stage.system.world;
  const neverStored = nodes.filter((node) => meters?.hasStored?.(node) === false);
  return { faults: await nemesis.over, ended: interpreted.ended, probes, neverStored };
}

/** Starts polling the nodes' statuses and resource usage, as far as the test has observers. */
function startMeters(run: RunningTest) {
  const { stage, onSamples } = run;
  const usage = run.onUsage && startUsageSampler(stage, run.onUsage);
  const sampler =
    onSamples &&
    startSampler(stage.system, stage.clock, onSamples, stage.sampleEveryMs, usage?.tick);
  return { usage, sampler, throttling: throttlingOf(run, usage) };
}
