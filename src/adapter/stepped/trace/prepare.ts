/** Prepares the program of a stepped node for a traced run. */

import type { PrepareTrace } from '../../../system-kind/source-trace.ts';
import type { SteppedSystem } from '../system.ts';

export const traceOf =
  ({ program }: SteppedSystem): PrepareTrace =>
  async ({ sim }) => {
    if ('module' in program && (sim?.stepLoop === undefined || sim.stepLoop.shim))
      throw new Error('a module is not traced in the simulated runtime');
    return {};
  };
