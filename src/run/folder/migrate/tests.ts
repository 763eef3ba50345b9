/** Stored tests once had switches that kept the executions of their release. */

import { isRecord } from '#packages/core/fields';
import { type Fields, without } from './fields.ts';

/**
 * Before `workloadVersion` 2, a register had no deletes or empty values by default. The returned
 * options say so, because a repro with other operations would no longer fail.
 */
function formerRegisterOptions(test: Fields): Fields | undefined {
  const { workload, workloadVersion, workloadOptions, systemFile, oddValues } = test;
  if (workload !== 'register' || workloadVersion === 2 || !isRecord(workloadOptions))
    return undefined;
  return {
    ...(systemFile !== undefined && { delete: false }),
    ...(oddValues === true && { emptyValues: false }),
    ...workloadOptions,
  };
}

/** Removes those switches, so that the test runs with today's behaviour. */
export function migratedTest(test: unknown): unknown {
  if (!isRecord(test)) return test;
  const { sim, env } = test;
  const workloadOptions = formerRegisterOptions(test);
  return {
    ...without(test, 'ioModel', 'workloadVersion'),
    ...(workloadOptions && { workloadOptions }),
    ...(isRecord(sim) && { sim: without(sim, 'bootClocks') }),
    ...(isRecord(env) && { env: without(env, 'DISSENT_GLUE_REVISION') }),
  };
}

/**
 * Up to 0.5.0, a run could pass without evidence for each claim. Later ones said `requiresClaims`.
 */
export function withMigratedRun(test: Fields): Fields {
  const { run } = test;
  if (!isRecord(run) || !('startedAt' in run)) return test;
  const optional = !run['requiresClaims'] && { claimsAreOptional: true };
  return { ...test, run: { ...without(run, 'requiresClaims'), ...optional } };
}

/**
 * Stepped nodes had other clocks and random numbers before `ioModel` 4, so the failure rate that
 * such a repro recorded no longer holds. Trusting it could end the replay of a rare bug with a
 * pass.
 */
export function withValidCalibration(repro: Fields): Fields {
  const { ioModel, sim }: Fields = isRecord(repro['spec']) ? repro['spec'] : {};
  const isOutdated = ioModel === 3 || (ioModel === 2 && isRecord(sim) && 'stepLoop' in sim);
  return isOutdated ? without(repro, 'calibration') : repro;
}
