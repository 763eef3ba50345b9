/** Migrates tests from before release 0.5.0. Nothing else may read `ioModel`. */

import { defaultGoroutines } from '../../sim/options.ts';
import type { SimOptions } from '../../sim/test-options.ts';
import { algorithmOf } from '../../systems/index.ts';
import type { TestSpec } from './spec.ts';

export const currentIoModel = 2;

/** Programs had no bandwidth limits, short reads, quiet calls or work budget. */
function programOptions(sim: SimOptions): SimOptions {
  const { bytesPerSecond: _uplink, ...network } = sim.network;
  const { bytesPerSecond: _disk, maxTransferMs: _transfer, ...disk } = sim.disk;
  return {
    ...sim,
    network: { ...network, segmentBytes: 65_536 },
    disk,
    goroutines: { ...(sim.goroutines ?? defaultGoroutines), atEveryCall: true },
    workBudget: sim.workBudget ?? 100,
  };
}

/**
 * States an old test's network and disk behaviour as ordinary options, so that a fixed repro does
 * not meet new faults. A system that is not loaded counts as a program.
 */
export function migrated(spec: TestSpec): TestSpec {
  if (spec.ioModel === currentIoModel) return spec;
  const sim = algorithmOf(spec.system) ? undefined : spec.sim;
  return {
    ...spec,
    ioModel: currentIoModel,
    halfOpen: spec.halfOpen ?? false,
    ...(sim && { sim: programOptions(sim) }),
  };
}
