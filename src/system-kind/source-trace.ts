/**
 * Tracing the source lines and the state of stepped nodes, for the replay that explains a failure.
 */

import type { TestSpec } from './spec.ts';

/** A program traces itself if its environment has this variable. */
export const traceVariable = 'DISSENT_TRACE';

/**
 * Prepares a traced program, for example by an instrumented build in the folder `scratch`. Returns
 * further variables for its environment, or rejects with the reason why it cannot be traced.
 */
export type PrepareTrace = (
  spec: TestSpec,
  scratch: string,
) => Promise<Readonly<Record<string, string>>>;
