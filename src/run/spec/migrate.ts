/** Migrates tests of earlier releases. Nothing else may read `ioModel`. */

import { defaultGoroutines } from '../../sim/options.ts';
import type { SimOptions } from '../../sim/test-options.ts';
import { algorithmOf, systems } from '../../systems/index.ts';
import type { TestSpec } from './spec.ts';

/**
 * Returns the `ioModel` of new tests of this system. Models 3 and 4 differ from model 2 only in
 * the clocks and the glue of stepped nodes, so only their tests have them.
 */
export function currentIoModel(system: string): 2 | 4 {
  const simulator = systems.get(system)?.simulation;
  return simulator?.models.includes('bootClocks') ? 4 : 2;
}

/** Asks the glue for the random numbers and the timing of release 0.10.0. */
const oldGlue = { DISSENT_GLUE_REVISION: '1' };

/** Whether the test has variables of `--env`, and not only those of its migration. */
export const hasOwnVariables = ({ env = {} }: TestSpec): boolean =>
  Object.keys(env).some((name) => !(name in oldGlue));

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

/** A system that is not loaded counts as a program. */
function toModel2(spec: TestSpec): TestSpec {
  const sim = algorithmOf(spec.system) ? undefined : spec.sim;
  return {
    ...spec,
    ioModel: 2,
    halfOpen: spec.halfOpen ?? false,
    ...(sim && { sim: programOptions(sim) }),
  };
}

/**
 * States an old test's network, disk and clock behaviour as ordinary options, so that a repro takes
 * the same execution, and a fixed one does not meet new faults.
 */
export function migrated(stored: TestSpec): TestSpec {
  const spec = (stored.ioModel ?? 1) === 1 ? toModel2(stored) : stored;
  if (spec.ioModel === 4 || currentIoModel(spec.system) === 2) return spec;
  return {
    ...spec,
    ioModel: 4,
    env: { ...spec.env, ...oldGlue },
    ...(spec.ioModel !== 3 && spec.sim && { sim: { ...spec.sim, bootClocks: true } }),
  };
}
