/** The simulations of a shrinker whose search runs in the main thread. */

import type { FoundBy } from '../../../run/analyze/verdict.ts';
import type { SimulatedOutcome } from '../../../run/outcome.ts';
import type { Workers } from '../../worker/workers.ts';
import type { KnownFailure } from '../known/match.ts';
import { inconclusive, type SimulatedOptions } from '../run-simulated.ts';
import type { Run } from '../runner.ts';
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

export const pooledCandidates = (
  failed: Run<SimulatedOutcome>,
  by: FoundBy,
  workers: Workers,
  knownFailures: readonly KnownFailure[],
): Candidates<SimulatedOutcome> => ({
  ...candidatesOf(failed.spec.system, failed.outcome, by, (options) => {
    const ahead = pooledRunner(workers, { ...options, knownFailures });
    return (spec, _signal, upcoming) => ahead.run(spec, upcoming);
  }),
  record: (spec, traceHash) => workers.call('recordSimulated', spec, traceHash),
});
