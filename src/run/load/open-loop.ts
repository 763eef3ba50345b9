/** The load of a test with `openLoop`: a capacity search, or a constant rate around a fault. */

import type { Generator } from '#packages/core/generator/generator';
import { loadRemarks } from '#packages/core/metrics/open-loop';
import type { Control } from '../../system-kind/stage.ts';
import { rolesOf } from '../spec/roles.ts';
import type { TestSpec } from '../spec/spec.ts';
import { searchSteps } from './search.ts';
import { steadySteps } from './steady.ts';
import { SteppedLoad } from './stepped-load.ts';

/** Undefined for a test without `openLoop`. */
export function openLoopOf(
  workload: Generator,
  { spec, control }: { readonly spec: TestSpec; readonly control: Control },
  nemesis: { readonly isOver: () => boolean; active(): readonly string[] },
): SteppedLoad | undefined {
  const { openLoop, clients, opTimeoutMs, schedule } = spec;
  if (openLoop === undefined) return undefined;
  const size = { clients, servers: rolesOf(spec).servers.length };
  if (openLoop.kind === 'steady') {
    const steps = steadySteps({
      offered: spec.rate,
      clients,
      faultMs: schedule[0]?.at ?? 0,
      waitMs: openLoop.waitMs,
      isHealed: nemesis.isOver,
      onTrace: (value) => control.remark({ f: loadRemarks.backlog, value }),
    });
    return new SteppedLoad(workload, { ...size, steps });
  }
  const isReady = (): boolean =>
    schedule.length === 0 || nemesis.isOver() || nemesis.active().length > 0;
  return new SteppedLoad(workload, {
    ...size,
    steps: searchSteps({ ...openLoop, maxClients: clients, opTimeoutMs, isReady }),
    onStep: (value) => control.remark({ f: loadRemarks.step, value }),
  });
}
