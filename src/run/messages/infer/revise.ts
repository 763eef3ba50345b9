/** Decides after each test of a hunt whether more can be inferred from it. */

import type { Anomaly } from '#checkers/checker';
import type { LogEvent, MessageSummary } from '#checkers/invariants/log-event';
import { perCommand } from '#packages/core/command-scope';
import { pickFields } from '#packages/core/fields';
import { getOrCreate } from '#packages/core/maps';
import type { Captured } from '../../../sim/runtime/net/capture.ts';
import { type Inferred, withCorrections } from '../../../system-kind/messages/inferred.ts';
import { showsLeaders } from '../../../system-kind/messages/mapping.ts';
import type { SimulatedOutcome } from '../../outcome.ts';
import type { TestSpec } from '../../spec/spec.ts';
import { offerIn } from '../../triggers/offer.ts';
import type { Proposal } from '../propose/propose.ts';
import { withResponseDelivered } from './delivered.ts';

/** An attempt is costly, so the next one waits until this many times as many tests have run. */
const spacing = 3;

/** What this thread has seen of each system. */
const seen = perCommand(
  () => new Map<string, { outlines: Set<number>; tests: number; dueAt: number }>(),
);

const seenOf = (system: string) =>
  getOrCreate(seen(), system, () => ({ outlines: new Set<number>(), tests: 0, dueAt: 1 }));

/**
 * Whether a test should capture its messages. The first test after each wait usually has a new
 * shape, and then need not be repeated. One with a shared start would lose its checkpoint.
 */
export function isRevisionDue({ system, inferred, startSeed }: TestSpec): boolean {
  const { tests, dueAt } = seenOf(system);
  return inferred?.messages !== undefined && startSeed === undefined && tests + 1 === dueAt;
}

function hasNewShape(system: string, outlines: readonly number[]): boolean {
  const own = seenOf(system);
  own.tests += 1;
  if (own.tests < own.dueAt || outlines.every((one) => own.outlines.has(one))) return false;
  for (const one of outlines) own.outlines.add(one);
  own.dueAt = spacing * own.tests;
  return true;
}

/** Loaded on demand, because a hunt with a written mapping never needs it. */
const load = async () => ({
  ...(await import('./infer.ts')),
  ...(await import('./merge.ts')),
  ...(await import('./refute.ts')),
  ...(await import('../propose/propose.ts')),
});

/** Returns the proposal for a test's messages. Unless they are `given`, it repeats the test. */
async function proposalOf(spec: TestSpec, given?: Captured): Promise<Proposal> {
  const { capturedRun, formatOf, proposalFor } = await load();
  const captured = given ?? (await capturedRun(spec))?.captured;
  return proposalFor(captured?.writes ?? [], await formatOf(spec.system));
}

/**
 * Checks the assumptions of a violation. An option that the hunt varies may change the messages, as
 * pre-votes do. The test may be the first to show a tie, or it may refute a reading. Its proposal
 * corrects nothing else, because a bug may mislead the inference.
 */
async function corrected(
  spec: TestSpec,
  inferred: Inferred,
  violation: Anomaly,
  captured: Captured | undefined,
): Promise<Inferred | undefined> {
  const { inferMapping, disagree, extended, refutationsIn } = await load();
  const { system, systemOptions, workload, workloadFile } = spec;
  const request = { system, systemOptions, ...(workloadFile === undefined && { workload }) };
  const { inferred: own, matchIndexes = [] } = await inferMapping(request);
  if (own && disagree(inferred, own))
    return { ...own, ...pickFields(inferred, ['roles', 'refuted']) };
  const mapped = withCorrections(offerIn(spec)?.mapped ?? [], inferred);
  if (!inferred.assumesTieOrder && !showsLeaders(mapped)) return undefined;
  const run = await proposalOf(spec, captured);
  const withTie = inferred.assumesTieOrder && extended(inferred, run);
  if (withTie && !withTie.assumesTieOrder) return withTie;
  const { refuted = [] } = inferred;
  const untried = matchIndexes.filter((index) => !refuted.some(({ was }) => was.index === index));
  const found = refutationsIn(mapped, run, untried);
  const response = violation.name === 'acknowledged-match' && violation.events?.at(-1);
  for (const test of response ? withResponseDelivered(spec, response as LogEvent) : [])
    if (found.length === 0) found.push(...refutationsIn(mapped, await proposalOf(test), untried));
  return found.length > 0 ? { ...inferred, refuted: [...refuted, ...found] } : undefined;
}

/**
 * Returns what the test should have had as its `inferred`, if that differs: with the roles of
 * stepped nodes that reported none, with the fields of a message of a new shape, or without a wrong
 * assumption.
 */
export async function revisedInference(
  given: TestSpec,
  { shortened: spec = given, invariants, verdict, captured }: SimulatedOutcome,
): Promise<Inferred | undefined> {
  const summary = invariants?.['messages'] as MessageSummary | undefined;
  const { inferred = {} } = spec;
  if (inferred.roles && !given.inferred?.roles) return inferred;
  if (!summary?.inferred) return undefined;
  const violation = invariants?.leads?.[0] ?? invariants?.anomalies?.[0];
  if (violation?.assumes) return corrected(spec, inferred, violation, captured);
  if (verdict.kind === 'failed') return undefined;
  if (!hasNewShape(spec.system, summary.inferred.outlines) || !inferred.messages) return undefined;
  return (await load()).extended(inferred, await proposalOf(spec, captured));
}
