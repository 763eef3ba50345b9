/** Which simulator options apply to a test. */

import { ignoredOptions, modelledOptions, type SimOptionName } from '../../sim/modelled.ts';
import { systems } from '../../systems/index.ts';
import { warnOnce } from '../warn-once.ts';
import type { TestSpec } from './spec.ts';

export function modelledIn(spec: TestSpec): readonly SimOptionName[] {
  const simulator = systems.get(spec.system)?.simulation;
  // A stored test may be read without loading its adapter.
  return simulator?.models ?? modelledOptions.adapters;
}

/** `given`: the options as the user wrote them. */
export function warnOfIgnoredOptions(given: unknown, spec: TestSpec): void {
  if (given === undefined || spec.sim === undefined) return;
  for (const { name, needs } of ignoredOptions(Object(given), spec.sim, modelledIn(spec))) {
    const reason = needs ? `with the default ${needs.join(' and ')}` : `on ${spec.system}`;
    warnOnce(`the simulator option ${name} has no effect ${reason}; see docs/options.md#simulator`);
  }
}
