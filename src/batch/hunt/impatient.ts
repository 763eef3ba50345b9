/** Shortens the repeats of a stall, whose first run has waited for the whole recovery limit. */

import { stallLimitMs } from '../../run/rules/calm-majority.ts';
import type { TestSpec } from '../../run/spec/spec.ts';

/**
 * Returns the test with the time for which a healthy quorum may stall, unless that saves little.
 */
export function impatient(spec: TestSpec): TestSpec | undefined {
  const recoveryTimeoutMs = stallLimitMs(spec);
  return 2 * recoveryTimeoutMs <= spec.recoveryTimeoutMs
    ? { ...spec, recoveryTimeoutMs }
    : undefined;
}
