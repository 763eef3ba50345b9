/** Verifies, shrinks and explains a failure of a simulated hunt, in the hunt's worker threads. */

import { join } from 'node:path';
import type { SimulatedOutcome } from '../../run/outcome.ts';
import { ignoreInterruption, type Workers } from '../worker/workers.ts';
import type { Attempt } from './attempt.ts';
import { type KnownFailure, newSymptoms, showing } from './known/match.ts';
import type { FailurePage } from './repro/explain.ts';
import { type Repro, reproOf } from './repro/repro.ts';
import { type SavedFailure, type SaveRequest, saveFailure } from './repro/save-failure.ts';
import type { HuntLimits } from './run-hunt.ts';
import type { Run } from './runner.ts';
import { pooledCandidates } from './shrink/pooled.ts';
import { shrinkFailure } from './shrink/shrink-failure.ts';
import { withOrigin } from './shrink/shrink-simulated.ts';

type Limits = HuntLimits & { readonly knownFailures: readonly KnownFailure[] };

/** A hunt reports soon, and leaves the rest to `dissent shrink`. */
const patience = 30;

/** Recording the smallest test verifies the failure. Resolves with undefined if interrupted. */
function shrinkProgram(
  failed: Run<SimulatedOutcome>,
  { failure, origin }: Repro,
  workers: Workers,
  { shrinkBudgetMs: budgetMs, knownFailures }: Limits,
  { onRun, onSmaller }: Pick<SaveRequest, 'onRun'> & { readonly onSmaller: (repro: Repro) => void },
): Promise<Repro | undefined> {
  const completed = (repro: Repro): Repro => withOrigin(repro, failed, origin.seed);
  const shrinking = shrinkFailure(
    failed,
    pooledCandidates(failed, failure.by, workers, knownFailures),
    {
      budgetMs,
      patience,
      onRun,
      onSmaller: (smaller) => onSmaller(completed(reproOf(smaller, origin))),
    },
  );
  return shrinking.then(completed, ignoreInterruption);
}

/** The failure is verified in a fresh simulation process. */
export function saveSimulated(
  { seed, verdict, unshrunk, outcome }: Attempt<SimulatedOutcome>,
  { signature, onRun }: SaveRequest,
  workers: Workers,
  limits: Limits,
): SavedFailure {
  const { out, shrinkBudgetMs, knownFailures } = limits;
  const failure = newSymptoms(verdict).find((one) => one.signature === signature);
  if (!unshrunk || !failure) throw new TypeError('only a new failure can be saved');
  const { spec, traceHash } = unshrunk;
  const { by, name, explanation } = failure;
  const original = { ...unshrunk, failure: { by, name, explanation, signature } };
  const shown = outcome && showing(signature, outcome);
  const shrinkInWorker = (budgetMs: number) =>
    workers
      .call('shrinkTest', spec, seed, budgetMs, { signature, knownFailures, traceHash })
      .then(({ repro }) => repro, ignoreInterruption);
  const explain = (repro: Repro, command: string) =>
    workers.call('failurePage', repro, command, true).catch(ignoreInterruption);
  let explained: { readonly command: string; readonly page: FailurePage | undefined } | undefined;
  let recorded: Repro | undefined;
  return saveFailure(join(out, `${spec.system}-${seed}`), {
    original,
    async verify(command) {
      if (shrinkBudgetMs > 0) return;
      if (outcome?.branchedAtNs !== undefined) recorded = await shrinkInWorker(0);
      // Without shrinking, the run for the report verifies the failure.
      explained = { command, page: await explain(recorded ?? original, command) };
      if (explained.page?.headline === undefined) await shrinkInWorker(0);
    },
    async shrink(onSmaller) {
      if (shrinkBudgetMs === 0) return recorded ?? original;
      // A run of a built-in algorithm takes hardly longer than passing it to another thread.
      if (shown === undefined) return shrinkInWorker(shrinkBudgetMs);
      return shrinkProgram({ spec, outcome: shown }, original, workers, limits, {
        onRun,
        onSmaller,
      });
    },
    explain: async (repro, command) =>
      command === explained?.command ? explained.page : explain(repro, command),
  });
}
