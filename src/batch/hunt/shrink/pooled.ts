/**
 * Runs the smaller tests that a shrinker tries in worker threads, while its search stays in the
 * main thread. Idle workers run the upcoming tests in advance.
 */

import type { FoundBy } from '../../../run/analyze/verdict.ts';
import type { SimulatedOutcome } from '../../../run/outcome.ts';
import { type BudgetClock, budgetClock } from '../../budget-clock.ts';
import type { Workers } from '../../worker/workers.ts';
import { inconclusive, type SimulatedOptions } from '../run-simulated.ts';
import type { Run } from '../runner.ts';
import { charged } from '../work.ts';
import { Lookahead } from './lookahead.ts';
import type { Candidates } from './shrink-failure.ts';
import { candidatesOf } from './shrink-simulated.ts';

export const pooledRunner = (
  workers: Workers,
  options: SimulatedOptions,
): Lookahead<SimulatedOutcome> =>
  new Lookahead(
    (spec) => workers.call('runCandidate', spec, options).catch(inconclusive),
    workers.count,
  );

/**
 * Returns the candidates of a failure. `clock` is charged only for the runs that the search awaits,
 * so that their work does not depend on the number of workers.
 */
export const pooledCandidates = (
  failed: Run<SimulatedOutcome>,
  by: FoundBy,
  workers: Workers,
  given: SimulatedOptions,
  clock: BudgetClock = budgetClock(),
): Candidates<SimulatedOutcome> => ({
  ...candidatesOf(failed.spec.system, failed.outcome, by, (options) => {
    const ahead = pooledRunner(workers, { ...options, ...given });
    return async (spec, _signal, upcoming) => charged(clock, spec, await ahead.run(spec, upcoming));
  }),
  record: async (spec, traceHash) =>
    charged(clock, spec, await workers.call('recordSimulated', spec, traceHash)),
});
