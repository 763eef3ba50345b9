/** Which simulator options apply to a test, and the one that the environment can set. */

import { BadInput } from '#packages/core/errors';
import { fieldOf, isRecord, withoutUndefined } from '#packages/core/fields';
import { ignoredOptions, modelledOptions, type SimOptionName } from '../../sim/modelled.ts';
import { programSimulatorOf, systems } from '../../systems/index.ts';
import { warnOnce } from '../warn-once.ts';
import type { TestSpec } from './spec.ts';

/** Returns the simulator options that have an effect on the test's system. */
export function modelledIn(spec: TestSpec): readonly SimOptionName[] {
  const simulator = systems.get(spec.system)?.simulation;
  // A stored test may be read without loading its adapter.
  return simulator?.models ?? modelledOptions.adapters;
}

/** Whether the glue stalls goroutines, instead of the simulated runtime. */
export const stallsItself = ({ system }: Pick<TestSpec, 'system'>): boolean =>
  programSimulatorOf(system)?.loop?.canStall === true;

/**
 * Warns once of each given simulator option that has no effect on this test. `given`: the options
 * as the user wrote them.
 */
export function warnOfIgnoredOptions(given: unknown, spec: TestSpec): void {
  if (given === undefined || spec.sim === undefined) return;
  for (const { name, needs } of ignoredOptions(Object(given), spec.sim, modelledIn(spec))) {
    const reason = needs ? `with the default ${needs.join(' and ')}` : `on ${spec.system}`;
    warnOnce(`the simulator option ${name} has no effect ${reason}; see docs/options.md#simulator`);
  }
}

/**
 * Overrides generated simulator options with the user's. Groups such as `network` are merged by
 * name. A range within one is replaced as a whole, because a given bound could contradict a
 * generated one.
 */
export function mergedSimOptions(generated: unknown, given: unknown): unknown {
  if (!isRecord(given)) return given;
  const merged: Record<string, unknown> = { ...Object(generated) };
  // Unlike the other faults of datagrams, late duplicates would also occur on a stream.
  if (fieldOf(given['network'], 'transport') === 'stream')
    merged['network'] = withoutUndefined({
      ...Object(merged['network']),
      lateDuplicates: undefined,
    });
  for (const [name, value] of Object.entries(withoutUndefined(given)))
    merged[name] = isRecord(value)
      ? { ...Object(merged[name]), ...withoutUndefined(value) }
      : value;
  return merged;
}

/** For commands without `--sim-options`. */
const variable = 'DISSENT_SIM_WORK_BUDGET';

/**
 * Sets a simulated test's work budget from its environment variable, if given, or throws BadInput.
 * The value becomes part of the test, so that a replay has the same budget.
 */
export function withWorkBudget(spec: TestSpec): TestSpec {
  const text = process.env[variable];
  if (!text || spec.sim === undefined) return spec;
  const workBudget = Number(text);
  if (workBudget > 0 && Number.isFinite(workBudget))
    return { ...spec, sim: { ...spec.sim, workBudget } };
  throw new BadInput(`${variable}=${text}: allowed is a factor above 0, such as 10`);
}
