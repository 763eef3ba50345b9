/**
 * The search that precedes an election or operation test of a server. It runs short episodes, whose
 * final phase checks only progress, and which record nothing for the hunt's coverage. As in the
 * explorer, an episode gives no verdict: a suspect one runs again as a test.
 */

import { SeedFailure } from '#packages/core/errors';
import type { FoundBy } from '../../run/analyze/verdict.ts';
import { leadsIn } from '../../run/leads.ts';
import type { SimulatedOutcome } from '../../run/outcome.ts';
import { notDeterministic } from '../../run/programs/run-program.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import type { Explored } from '../../system-kind/episode.ts';
import type { Attempt } from './attempt.ts';
import { huntPlanOf } from './generate/plan.ts';
import { newSymptoms } from './known/match.ts';
import { refusalIn } from './situations/refusal.ts';
import type { HuntSubject } from './subject.ts';
import { stallContinuation } from './suspected-stall.ts';
import { workMsOf } from './work.ts';

interface Search {
  readonly subject: HuntSubject;
  /** Whether an episode that has this lead, and no failure, is worth a test. */
  readonly wantsLead: (signature: string) => boolean;
  readonly run: (spec: TestSpec) => Promise<SimulatedOutcome>;
}

interface Searched {
  readonly explored: Explored;
  readonly workMs: number;
  /** The tests to try in turn, until one confirms what an episode has shown. */
  readonly suspects: readonly TestSpec[];
}

/**
 * Whether a failure counts only with the whole final phase. A stall does, and so does an exit after
 * a membership change, for whose confirmation an episode hardly waits. Any other failure is real,
 * even if that phase happens to hide it.
 */
const needsFinalPhase = (by: FoundBy, { schedule }: TestSpec): boolean =>
  by === 'liveness' ||
  (by === 'crash' && schedule.some(({ fault }) => fault.kind === 'membership'));

/**
 * Runs the episodes until one fails, and continues each from its suspected stall. The suspect is
 * the one that fails, or else the first with a wanted lead.
 */
export async function searchEpisodes(
  episodes: readonly TestSpec[],
  { subject, wantsLead, run }: Search,
): Promise<Searched> {
  const explored = { episodes: 0, inputs: 0, suspects: 0 };
  let workMs = 0;
  let withLead: TestSpec | undefined;
  const { kinds } = huntPlanOf(subject, 'sim');
  const queue = [...episodes];
  for (let spec = queue.shift(); spec !== undefined; spec = queue.shift()) {
    const minimal = { ...spec, ...(spec.sim && { sim: { ...spec.sim, minimalFinalPhase: true } }) };
    const outcome = await run(minimal).catch((error: unknown) => {
      // The hunt's tests report a cluster that does not start, unless it only refuses an even size.
      if (!(error instanceof SeedFailure)) throw error;
    });
    if (outcome === undefined || refusalIn(spec.seed, spec, subject, outcome)) continue;
    explored.episodes += 1;
    explored.inputs += outcome.counters.delivered;
    workMs += workMsOf(spec, outcome);
    const symptoms = newSymptoms(outcome.verdict);
    if (symptoms.length > 0) {
      const isDoubtful = symptoms.every(({ by }) => needsFinalPhase(by, spec));
      const suspects = isDoubtful ? [spec] : [spec, minimal];
      return { explored: { ...explored, suspects: 1 }, workMs, suspects };
    }
    if (leadsIn(outcome.verdict).some(({ signature }) => wantsLead(signature))) withLead ??= spec;
    const continuation = episodes.includes(spec) && stallContinuation(spec, outcome, kinds);
    if (continuation) queue.unshift(continuation);
  }
  return { explored, workMs, suspects: withLead ? [withLead] : [] };
}

/**
 * Runs the suspects as tests, and returns the first that fails. Otherwise it runs the seed's `own`
 * test, and returns the result that counts for the seed. Rejects with Undecided if an episode that
 * has violated safety now passes.
 */
export async function confirmed(
  own: () => Promise<Attempt>,
  suspects: readonly TestSpec[],
  attempt: (spec: TestSpec) => Promise<Attempt>,
): Promise<Attempt> {
  let inferred: Attempt['inferred'];
  let doubtful: { readonly test: Attempt; readonly mustFail: boolean } | undefined;
  for (const spec of suspects) {
    const test = await attempt(spec);
    inferred = test.inferred ?? inferred;
    if (newSymptoms(test.verdict).length > 0) return { ...test, inferred };
    // This is the very test that has failed, unless its messages are now read in another way.
    const mustFail = spec.sim?.minimalFinalPhase === true && test.inferred === undefined;
    if (mustFail && test.verdict.kind !== 'undecided')
      throw notDeterministic(spec, 'One failed, and the other did not.');
    if (mustFail || leadsIn(test.verdict).length > 0) doubtful = { test, mustFail };
  }
  const result = await own();
  // A lead must not replace a known failure, or the reason why the test is inconclusive.
  const isReplaced = doubtful?.mustFail
    ? newSymptoms(result.verdict).length === 0
    : ['passed', 'idle'].includes(result.verdict.kind);
  return { ...((isReplaced && doubtful?.test) || result), inferred: result.inferred ?? inferred };
}
