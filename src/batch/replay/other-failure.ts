/**
 * Saves a repro of the failure that a replay shows instead of the recorded one. That is usually the
 * next bug, which needs a repro of its own to be shrunk and to have its fix verified.
 */

import { basename } from 'node:path';
import { HarnessFailure, messageOf, Undecided } from '#packages/core/errors';
import { shortPath } from '#packages/core/short-path';
import { hasOwnVariables } from '../../run/spec/spec.ts';
import { budgetClock } from '../budget-clock.ts';
import { saveNextFailure } from '../hunt/save-test.ts';
import { variationOf } from '../hunt/shrink/variations.ts';
import { ignoreInterruption } from '../worker/workers.ts';
import { type SearchOptions, shrinkBudgetMs } from './fresh-search.ts';
import type { ReproRuns } from './repro-runs.ts';

/** Returns a sentence that says where the repro is, or why there is none. */
async function save(runs: ReproRuns, number: number, options: SearchOptions) {
  const { endMs = Infinity, knownFailures = [], signal } = options;
  const leftMs = endMs - budgetClock().nowMs();
  if (leftMs <= 0 || signal?.aborted) return undefined;
  const { repro, file } = runs;
  try {
    const failure = await saveNextFailure(
      { seed: repro.origin.seed, spec: number === 0 ? repro.spec : variationOf(repro, number) },
      {
        out: shortPath(options.out),
        stem: `after-${basename(file).replace(/(?:\.repro)?\.json$/i, '')}`,
        shrinkBudgetMs: Math.min(shrinkBudgetMs, leftMs / 2),
        knownFailures,
        ...(signal && { signal }),
      },
    );
    return failure && `a repro of the other failure: ${failure.repro}`;
  } catch (error) {
    // The replay has failed in any case, and must still report that.
    if (error instanceof Undecided || error instanceof HarnessFailure)
      return `the other failure has no repro: ${messageOf(error).replace(/\n.*/s, '')}`;
    return ignoreInterruption(error);
  }
}

/**
 * Saves the first other failure of each simulated repro, once for each system and signature.
 * Returns a sentence for each repro that has one.
 */
export async function saveOtherFailures(
  all: readonly ReproRuns[],
  options: SearchOptions,
): Promise<ReadonlyMap<ReproRuns, string>> {
  const sentences = new Map<ReproRuns, string>();
  if (options.variations === 0) return sentences;
  const bySignature = new Map<string, string | undefined>();
  for (const runs of all) {
    const { failed, recurred, isReal, repro, otherFailures } = runs;
    // While the recorded failure remains, the other may be one of its symptoms.
    if (failed === undefined || recurred !== undefined) continue;
    if (isReal || hasOwnVariables(repro.spec)) continue;
    const key = `${repro.spec.system} ${otherFailures[0]}`;
    const sentence = bySignature.get(key) ?? (await save(runs, failed, options));
    bySignature.set(key, sentence);
    if (sentence !== undefined) sentences.set(runs, sentence);
  }
  return sentences;
}
