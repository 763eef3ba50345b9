/** Checks that a stepped node repeats without the simulated runtime, which makes hunts faster. */

import { BadInput, Undecided } from '#packages/core/errors';
import { programSimulatorOf } from '../../systems/index.ts';
import { differingEffect } from '../loop/differing-effect.ts';
import type { TestSpec } from '../spec/spec.ts';
import type { AdapterCheck } from './adapter-check.ts';

/**
 * Returns a remark if a stepped program does not run or repeat as an ordinary process. That is no
 * failed check, because hunts fall back to the simulated runtime.
 */
export async function repeatChecks(spec: TestSpec, signal: AbortSignal): Promise<AdapterCheck[]> {
  if (programSimulatorOf(spec.system)?.loop === undefined) return [];
  try {
    // One process for all nodes is cheaper, but its runs may also differ because of globals.
    const effect =
      (await differingEffect(spec, {}, { signal })) &&
      (await differingEffect(spec, { isolated: true }, { signal }));
    if (effect === undefined) return [];
    const name = 'the program repeats only in the simulated runtime, so hunts are slower';
    const details = [
      `the first effect that differs: ${effect}`,
      'take random numbers from `seed` and the time from `now`, and iterate over maps in sorted order',
    ];
    return [{ name, isOpen: true, details }];
  } catch (error) {
    if (!(error instanceof BadInput || error instanceof Undecided)) throw error;
    const name = 'this test does not run in the step loop, as an ordinary process';
    return [{ name, isOpen: true, details: error.message.split('\n', 1) }];
  }
}
