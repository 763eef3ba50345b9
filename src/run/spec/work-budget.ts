/** The factor of a simulated test's work budget. */

import { BadInput } from '#packages/core/errors';
import type { TestSpec } from './spec.ts';

/** For commands without `--sim-options`. */
const variable = 'DISSENT_SIM_WORK_BUDGET';

/** The value becomes part of the test, so that a replay has the same budget. */
export function withWorkBudget(spec: TestSpec): TestSpec {
  const text = process.env[variable];
  if (!text || spec.sim === undefined) return spec;
  const workBudget = Number(text);
  if (workBudget > 0 && Number.isFinite(workBudget))
    return { ...spec, sim: { ...spec.sim, workBudget } };
  throw new BadInput(`${variable}=${text}: allowed is a factor above 0, such as 10`);
}
