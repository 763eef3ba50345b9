/**
 * Follows the passing variations of a repro with a short hunt. Variations only show that the old
 * schedule no longer fails, which a wrong fix achieves too.
 */

import { withoutUndefined } from '#packages/core/fields';
import { shortPath } from '#packages/core/short-path';
import type { HuntProgress } from '#reports/hunt/status';
import { plural } from '#reports/kit/text';
import type { ReplayedRepro } from '#reports/replay/types';
import { exitCodeOf, type Verdict } from '../../run/analyze/verdict.ts';
import { hasOwnVariables } from '../../run/spec/spec.ts';
import { algorithmOf } from '../../systems/index.ts';
import { budgetClock } from '../budget-clock.ts';
import type { HuntFailure, HuntResult } from '../formats/hunt-result.ts';
import { hunt } from '../hunt/hunt.ts';
import type { KnownFailure } from '../hunt/known/match.ts';
import type { Repro } from '../hunt/repro/repro.ts';
import { ignoreInterruption } from '../worker/workers.ts';
import { type Conclusion, concludeFromError, inconclusive, type ReproRuns } from './repro-runs.ts';
import { configurationOf, searchSubjectOf } from './search-subject.ts';

/** What the search of one configuration found. */
export interface FreshSearch {
  /** The first of its consecutive seeds. */
  readonly seed: number;
  /** The number of seeds that it was given, and of the tests that finished. */
  readonly seeds: number;
  readonly runs: number;
  /** A failure that is neither known nor an open bug. */
  readonly failure?: HuntFailure;
  /** The repros of the open bugs that it met. */
  readonly openBugs: readonly string[];
  /** Why it is inconclusive, or could not run. */
  readonly trouble?: Conclusion;
}

export interface SearchOptions {
  /** The folder for the repro of a failure. */
  readonly out: string;
  /** As the user requested. It also limits the tests of a search. */
  readonly variations?: number | undefined;
  readonly workers?: number | undefined;
  readonly knownFailures?: readonly KnownFailure[] | undefined;
  readonly signal?: AbortSignal | undefined;
  /** The end of the replay's time budget, on the budget clock. */
  readonly endMs?: number;
  /** Called with the number of finished tests of a search, and the number of its seeds. */
  readonly onTests?: (runs: number, seeds: number) => void;
}

/** The tests of a search. One of a server costs several times as much as the others. */
const testCounts = { cheap: 16, server: 10 };

/** `dissent shrink` can continue from there. */
export const shrinkBudgetMs = 10_000;

/** Whether the repro passes only because the program has changed, so that a search must follow. */
export const needsSearch = (runs: ReproRuns): boolean =>
  runs.hasChanged &&
  // A hunt cannot set the variables of `--env`.
  !hasOwnVariables(runs.repro.spec) &&
  runs.conclude().status === 'passed';

function findingsOf({
  runs,
  failures,
  ...result
}: HuntResult): Omit<FreshSearch, 'seed' | 'seeds'> {
  const failure = failures.find(({ open }) => open !== true);
  const openBugs = failures.filter(({ open }) => open === true).map(({ repro }) => repro);
  if (failure !== undefined) return { runs, openBugs, failure };
  // A few tests need not have all the evidence that a whole hunt needs for a pass.
  const doubt = result.harnessFailure ?? result.undecidedSeeds?.[0]?.reason;
  return { runs, openBugs, ...(doubt !== undefined && { trouble: inconclusive(doubt) }) };
}

async function search(repros: [Repro, ...Repro[]], options: SearchOptions): Promise<FreshSearch> {
  const { variations = Infinity, endMs = Infinity, knownFailures = [], signal } = options;
  const [{ spec }] = repros;
  const isCheap = spec.episode !== undefined || algorithmOf(spec.system) !== undefined;
  const seeds = Math.min(variations, isCheap ? testCounts.cheap : testCounts.server);
  // The hunts that found these repros had mostly stopped before this seed.
  const seed = Math.max(...repros.map(({ origin }) => origin.seed)) + 1;
  const none = { seed, seeds, runs: 0, openBugs: [] };
  const leftMs = endMs - budgetClock().nowMs();
  if (leftMs <= 0 || signal?.aborted) return none;
  const limits = {
    ...withoutUndefined({ workers: options.workers, signal }),
    out: shortPath(options.out),
    seed,
    runs: seeds,
    shrinkBudgetMs: Math.min(shrinkBudgetMs, leftMs / 2),
    timeBudgetSeconds: leftMs < Infinity ? leftMs / 1000 : undefined,
    onProgress: ({ runs }: HuntProgress) => options.onTests?.(runs, seeds),
  };
  try {
    const request = { ...searchSubjectOf(repros), ...limits };
    const result = await hunt(request, { knownFailures }).catch(ignoreInterruption);
    return { ...none, ...(result && findingsOf(result)) };
  } catch (error) {
    return { ...none, trouble: concludeFromError(error) };
  }
}

/** Runs one search for each configuration, and returns it for each repro that needed it. */
export async function searchAfter(
  all: readonly ReproRuns[],
  options: SearchOptions,
): Promise<ReadonlyMap<ReproRuns, FreshSearch>> {
  const searches = new Map<ReproRuns, FreshSearch>();
  if (options.variations === 0) return searches;
  for (const group of Map.groupBy(all, ({ repro }) => configurationOf(repro)).values()) {
    // The replay fails anyway, and a search would mostly find that failure again.
    if (group.some(({ failed }) => failed !== undefined)) continue;
    const due = group.filter(needsSearch);
    const [first, ...others] = due.map(({ repro }) => repro);
    if (first === undefined) continue;
    const result = await search([first, ...others], options);
    for (const one of due) searches.set(one, result);
  }
  return searches;
}

/** The verdict of the test in which a search found this failure. */
export const verdictOfFound = ({
  by,
  invariant,
  explanation,
  signatures,
}: HuntFailure): Verdict => ({
  kind: 'failed',
  by,
  name: invariant,
  explanation,
  ...(signatures?.[0] && { signature: signatures[0] }),
});

function failedWith(failure: HuntFailure, what: string): Conclusion {
  const { seed, invariant, signatures: [signature = invariant] = [], explanation } = failure;
  return {
    status: 'failed',
    exitCode: exitCodeOf(verdictOfFound(failure)),
    detail: `${what} in seed ${seed} of a fresh search: ${signature}`,
    explanation: `${signature}\n${explanation}`,
  };
}

/** Describes a search that did not find a repro's signature. It claims no chance of a miss. */
function extentOf({ seed, seeds, runs, failure, openBugs }: FreshSearch): string {
  if (failure !== undefined) return `a fresh search found only another failure, ${failure.repro}`;
  if (runs === 0) return 'no time was left for a fresh search';
  const extent = `${runs < seeds ? `${runs} of ` : ''}${plural(seeds, 'test')} from seed ${seed}`;
  const found = openBugs.length === 0 ? 'nothing' : `only the open bugs ${openBugs.join(', ')}`;
  return `a fresh search of ${extent} found ${found}`;
}

/** The conclusion of a repro, given its search. Another failure leaves it a pass. */
export function concludeWith(runs: ReproRuns, found: FreshSearch | undefined): Conclusion {
  const own = runs.conclude();
  if (found === undefined) return own;
  const { failure, trouble } = found;
  if (trouble !== undefined) {
    const detail = `the variations passed, but the fresh search from seed ${found.seed} did not: ${trouble.detail}`;
    return { ...trouble, detail };
  }
  if (failure === undefined || !runs.showsRecorded(verdictOfFound(failure)))
    return { ...own, detail: `${own.detail}; ${extentOf(found)}` };
  // Different bugs may share a signature, and a fresh test shares nothing else with the repro.
  const alike = failedWith(
    failure,
    'the variations passed, but a failure with the recorded signature occurred',
  );
  const detail = `${alike.detail}; the fix is incomplete, or this is another bug; its new repro: ${failure.repro}`;
  return { ...alike, detail };
}

/** Returns a row for each failure of a search that no repro has recorded. */
export function otherFailureRows(searches: ReadonlyMap<ReproRuns, FreshSearch>): ReplayedRepro[] {
  return [...Map.groupBy(searches.keys(), (one) => searches.get(one) as FreshSearch)].flatMap(
    ([{ failure, runs }, group]) => {
      if (!failure || group.some((one) => one.showsRecorded(verdictOfFound(failure)))) return [];
      return { file: failure.repro, ...failedWith(failure, 'another failure'), runs, seconds: 0 };
    },
  );
}
