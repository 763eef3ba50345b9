/**
 * Continues a test from its lead. A lead is a violation of a protocol rule that does not prove a
 * bug by itself, so the continuations search for the harm that the rule prevents. The explorer
 * continues an episode. A server's test runs again, with another schedule from the lead on.
 *
 * An episode is a test of stepped nodes that is a list of actions. A `Succession` is a forced
 * election: a candidate and its voters, while a fault keeps the other nodes out.
 */

import { explorerFor, named } from '../../run/loop/run-stepped.ts';
import type { SimulatedOutcome } from '../../run/outcome.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import type { Episode } from '../../system-kind/episode.ts';
import { hasOwnIo } from '../../systems/index.ts';
import { newSymptoms } from './known/match.ts';
import type { Run } from './runner.ts';
import { continuationOf, type LeadStep } from './server-continuation.ts';
import { workMsOf } from './work.ts';

type Effort = 'full' | 'short' | 'brief';

/** How many continuations the lead of an episode gets, by effort. */
const continuationCounts = { full: 240, short: 240, brief: 12 };

/**
 * The work of the continuations of a server's lead, by effort. It is counted in runs of the lead's
 * test if that is more, so that a large server gets several too.
 */
const serverWork = {
  full: { ms: 3000, tests: 4 },
  short: { ms: 1200, tests: 2 },
  brief: { ms: 1, tests: 0 },
};

/**
 * After this many tests have pursued a lead without harm, it is fruitless. A correct design may
 * show the same lead in most tests. A server gets more, because most of its pursuits are short.
 */
export const pursuitsUntilFruitless = (system: string): number => (hasOwnIo(system) ? 20 : 8);

/**
 * Returns the effort for the lead of a test. Most of a server's pursuits are short: harm follows a
 * state within a few continuations or seldom at all, and further episodes reach other states at
 * less cost. The seed decides, so that a test finds no less alone than it did in its hunt.
 */
export function effortOf({ system, seed }: TestSpec, isFruitless: boolean): Effort {
  if (isFruitless) return seed % 32 === 0 ? 'full' : 'brief';
  return hasOwnIo(system) && seed % 4 !== 0 ? 'short' : 'full';
}

export interface PursuitOptions<Ran> {
  /** The kinds of fault that the hunt may inject. */
  readonly kinds: readonly string[];
  readonly effort: Effort;
  readonly run: (spec: TestSpec) => Promise<Ran>;
}

export interface Pursued<Ran> {
  readonly continuations: number;
  /** The continuation that failed, if any did. */
  readonly harmful?: Ran;
}

const hasNewFailure = ({ outcome }: Run): boolean => newSymptoms(outcome.verdict).length > 0;

export const leadStepIn = ({ invariants }: SimulatedOutcome): LeadStep | undefined =>
  invariants?.leads?.[0]?.events?.at(-1);

async function pursueEpisode<Ran extends Run>(
  spec: TestSpec,
  episode: Episode,
  { effort, run }: PursuitOptions<Ran>,
): Promise<Pursued<Ran>> {
  const explorer = await explorerFor(spec);
  const pursued = await explorer?.pursue(named(spec), episode, continuationCounts[effort]);
  const { continuations = 0, found } = pursued ?? {};
  const ran = found && (await run({ ...spec, episode: { ...episode, ...found } }));
  return { continuations, ...(ran && hasNewFailure(ran) && { harmful: ran }) };
}

async function pursueServer<Ran extends Run<SimulatedOutcome>>(
  { spec, outcome }: Run<SimulatedOutcome>,
  { kinds, effort, run }: PursuitOptions<Ran>,
): Promise<Pursued<Ran>> {
  const { ms, tests } = serverWork[effort];
  let leftMs = Math.max(ms, tests * workMsOf(spec, outcome));
  let [base, lead, continuations] = [spec, leadStepIn(outcome), 0];
  while (lead && leftMs > 0) {
    const test = continuationOf(base, lead, kinds, continuations);
    if (test === undefined) break;
    const ran = await run(test);
    continuations += 1;
    if (hasNewFailure(ran)) return { continuations, harmful: ran };
    leftMs -= workMsOf(test, ran.outcome);
    // No fault can follow a lead in the final phase, so one from a continuation's workload
    // replaces it.
    const own = leadStepIn(ran.outcome);
    if (lead.timeNs > 1e9 * base.time && own && own.timeNs <= 1e9 * test.time)
      [base, lead] = [test, own];
  }
  return { continuations };
}

/**
 * Runs continuations of a test until one fails, or the effort is spent. `spec` must be the test as
 * it ran, which includes the actions of its episode.
 */
export const pursueLead = <Ran extends Run<SimulatedOutcome>>(
  ran: Run<SimulatedOutcome>,
  options: PursuitOptions<Ran>,
): Promise<Pursued<Ran>> =>
  ran.spec.episode
    ? pursueEpisode(ran.spec, ran.spec.episode, options)
    : pursueServer(ran, options);
