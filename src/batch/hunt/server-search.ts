/**
 * The search that precedes an election or operation test of a server. It runs short episodes, whose
 * final phase checks only progress, and which record nothing for the hunt's coverage. As in the
 * explorer, an episode gives no verdict: a suspect one runs again as a test.
 */

import { SeedFailure } from '#packages/core/errors';
import { remarksIn } from '#packages/core/history/long';
import type { FoundBy } from '../../run/analyze/verdict.ts';
import { leadsIn } from '../../run/leads.ts';
import type { SimulatedOutcome } from '../../run/outcome.ts';
import { notDeterministic } from '../../run/programs/run-program.ts';
import { isCrash } from '../../run/rules/external-causes.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import type { Explored } from '../../system-kind/episode.ts';
import type { Attempt } from './attempt.ts';
import { huntPlanOf } from './generate/plan.ts';
import { newSymptoms } from './known/match.ts';
import { leadStepIn, pursueLead } from './pursue-lead.ts';
import type { Run } from './runner.ts';
import { refusalIn } from './situations/refusal.ts';
import type { HuntSubject } from './subject.ts';
import { stallContinuation } from './suspected-stall.ts';
import { workMsOf } from './work.ts';

interface Search {
  readonly subject: HuntSubject;
  /** Whether this lead is still worth continuations and a test. */
  readonly wantsLead: (signature: string) => boolean;
  readonly run: (spec: TestSpec) => Promise<SimulatedOutcome>;
}

interface Searched {
  readonly explored: Explored;
  readonly workMs: number;
  /** How many continuations were run from the episodes' leads. */
  readonly continuations: number;
  /** The tests to try in turn, until one confirms what an episode has shown. */
  readonly suspects: readonly TestSpec[];
}

type Ran = Run<SimulatedOutcome>;

/** A correct design may show a lead in most episodes, so a search pursues at most this many. */
const maxPursuits = 2;

const withMinimalFinalPhase = (spec: TestSpec): TestSpec => ({
  ...spec,
  ...(spec.sim && { sim: { ...spec.sim, minimalFinalPhase: true } }),
});

/** Whether all nodes that have exited were asked to leave the cluster. */
function areExitsDepartures({ history, faults }: SimulatedOutcome): boolean {
  const leaving = faults
    .filter(({ entry: { fault } }) => fault.kind === 'membership' && fault['change'] !== 'add')
    .flatMap(({ resolved }) => resolved);
  const exits = remarksIn(history).filter(isCrash);
  return exits.length > 0 && exits.every(({ node = '' }) => leaving.includes(node));
}

/**
 * Whether a failure counts only with the whole final phase. A stall does, and so does the exit of a
 * node that was asked to leave, because an episode hardly waits for the confirmation. Any other
 * failure is real, even if that phase happens to hide it.
 */
const needsFinalPhase = (by: FoundBy, outcome: SimulatedOutcome): boolean =>
  by === 'liveness' || (by === 'crash' && areExitsDepartures(outcome));

/** Returns the tests that confirm the failure of a run, or none if it has no new failure. */
function suspectsOf({ spec, outcome }: Ran): TestSpec[] {
  const symptoms = newSymptoms(outcome.verdict);
  if (symptoms.length === 0) return [];
  const isDoubtful = symptoms.every(({ by }) => needsFinalPhase(by, outcome));
  return isDoubtful ? [spec] : [spec, withMinimalFinalPhase(spec)];
}

/**
 * Runs the episodes until one fails, and continues each from its lead or its suspected stall. The
 * suspect is the run that fails, or else the first episode with a wanted lead.
 */
export async function searchEpisodes(
  episodes: readonly TestSpec[],
  { subject, wantsLead, run }: Search,
): Promise<Searched> {
  const explored = { episodes: 0, inputs: 0, suspects: 0 };
  const spent = { workMs: 0, continuations: 0 };
  const withLeads: TestSpec[] = [];
  const { kinds } = huntPlanOf(subject, 'sim');

  async function runBriefly(spec: TestSpec): Promise<Ran> {
    const outcome = await run(withMinimalFinalPhase(spec));
    explored.inputs += outcome.counters.delivered;
    spent.workMs += workMsOf(spec, outcome);
    return { spec, outcome };
  }

  async function continued(ran: Ran): Promise<Ran | undefined> {
    const { spec, outcome } = ran;
    if (!leadsIn(outcome.verdict).some(({ signature }) => wantsLead(signature))) {
      const continuation = stallContinuation(spec, outcome, kinds);
      return continuation && runBriefly(continuation);
    }
    withLeads.push(spec);
    if (withLeads.length > maxPursuits) return undefined;
    // No fault can follow a lead in the final phase, so it seldom reaches harm.
    const isLate = (leadStepIn(outcome)?.timeNs ?? Infinity) > 1e9 * spec.time;
    const effort = isLate ? 'brief' : 'short';
    const { continuations, harmful } = await pursueLead(ran, { kinds, effort, run: runBriefly });
    spent.continuations += continuations;
    return harmful;
  }

  for (const spec of episodes) {
    const ran = await runBriefly(spec).catch((error: unknown) => {
      // The hunt's tests report a cluster that does not start, unless it only refuses an even size.
      if (!(error instanceof SeedFailure)) throw error;
    });
    if (ran === undefined || refusalIn(spec.seed, spec, subject, ran.outcome)) continue;
    explored.episodes += 1;
    const last = suspectsOf(ran).length > 0 ? ran : await continued(ran);
    const suspects = last ? suspectsOf(last) : [];
    if (suspects.length > 0) return { explored: { ...explored, suspects: 1 }, ...spent, suspects };
  }
  return { explored, ...spent, suspects: withLeads.slice(0, 1) };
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
