/** The load of a test with `openLoop`: a capacity search, or a constant rate around a fault. */

import type { Generator } from '#packages/core/generator/generator';
import type { LoadStep } from '#packages/core/metrics/capacity';
import { loadRemarks } from '#packages/core/metrics/open-loop';
import { harnessLoadIn, type UsageSample } from '#packages/core/metrics/usage';
import type { Control, Stage } from '../../system-kind/stage.ts';
import type { Sampler } from '../execute/meters/sampler.ts';
import type { Throttling } from '../execute/meters/throttling.ts';
import type { UsageSampler } from '../execute/meters/usage-sampler.ts';
import { rolesOf } from '../spec/roles.ts';
import type { TestSpec } from '../spec/spec.ts';
import { searchSteps } from './search.ts';
import { steadySteps } from './steady.ts';
import { SteppedLoad } from './stepped-load.ts';

interface Instruments {
  readonly sampler: Sampler | undefined;
  readonly usage: UsageSampler | undefined;
  readonly throttling: Throttling | undefined;
}

/** Adds the leader, the allowance and the harness's load to the steps of a real cluster. */
function annotator(
  { harnessUsage, clock }: Stage,
  { sampler, usage, throttling }: Instruments,
): ((step: LoadStep) => LoadStep) | undefined {
  if (harnessUsage === undefined) return undefined;
  const sample = (): UsageSample => ({ timeNs: clock.nowNs(), nodes: {}, harness: harnessUsage() });
  let [before, known] = [sample(), 0];
  return (step) => {
    const harness = harnessLoadIn([before, sample()], step.span);
    const [leader, nodeCpu] = [sampler?.leader(), throttling?.cores()];
    const leaderships = sampler?.leaderships() ?? 0;
    const elections = leaderships - Math.max(1, known);
    // A sample between two steps keeps their CPU time apart.
    usage?.sample();
    [before, known] = [sample(), leaderships];
    return {
      ...step,
      ...(harness && { harness }),
      ...(leader !== undefined && { leader }),
      ...(nodeCpu !== undefined && { nodeCpu, ...(leaderships > 0 && { elections }) }),
    };
  };
}

/**
 * Paces the workload as the test's `openLoop` says: steadily, or in a search for the capacity.
 * Undefined for a test without `openLoop`.
 */
export function openLoopOf(
  workload: Generator,
  {
    spec,
    control,
    stage,
  }: { readonly spec: TestSpec; readonly stage: Stage; readonly control: Control },
  nemesis: { readonly isOver: () => boolean; active(): readonly string[] },
  instruments: Instruments,
): SteppedLoad | undefined {
  const { openLoop, clients, opTimeoutMs, schedule } = spec;
  if (openLoop === undefined) return undefined;
  const size = { clients, servers: rolesOf(spec).servers.length };
  const throttle = instruments.throttling?.begin;
  if (openLoop.kind === 'steady') {
    const steps = steadySteps({
      offered: spec.rate,
      clients,
      faultMs: schedule[0]?.at ?? 0,
      waitMs: openLoop.waitMs,
      isHealed: nemesis.isOver,
      throttle,
      onTrace: (value) => control.remark({ f: loadRemarks.backlog, value }),
    });
    return new SteppedLoad(workload, { ...size, steps });
  }
  const isReady = (): boolean =>
    schedule.length === 0 || nemesis.isOver() || nemesis.active().length > 0;
  return new SteppedLoad(workload, {
    ...size,
    steps: searchSteps({ ...openLoop, maxClients: clients, opTimeoutMs, isReady, throttle }),
    annotate: annotator(stage, instruments),
    onStep: (value) => control.remark({ f: loadRemarks.step, value }),
  });
}
