/** Decides after each test of a hunt whether more can be inferred from it. */

import type { Anomaly } from '#checkers/checker';
import type { LogEvent, MessageSummary } from '#checkers/invariants/log-event';
import { perCommand } from '#packages/core/command-scope';
import { pickFields } from '#packages/core/fields';
import { getOrCreate } from '#packages/core/maps';
import { type Inferred, withCorrections } from '../../../system-kind/messages/inferred.ts';
import { showsLeaders } from '../../../system-kind/messages/mapping.ts';
import type { SimulatedOutcome } from '../../outcome.ts';
import type { TestSpec } from '../../spec/spec.ts';
import { offerIn } from '../../triggers/offer.ts';
import type { Proposal } from '../propose/propose.ts';
import { withResponseDelivered } from './delivered.ts';

/** Each attempt repeats its test, so the next one waits until this many times as many have run. */
const spacing = 3;

/** What this thread has seen of each system. */
const seen = perCommand(
  () => new Map<string, { outlines: Set<number>; tests: number; dueAt: number }>(),
);

function hasNewShape(system: string, outlines: readonly number[]): boolean {
  const own = getOrCreate(seen(), system, () => ({ outlines: new Set(), tests: 0, dueAt: 0 }));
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

/** Repeats a test, and returns the proposal for its messages. */
async function proposalOf(spec: TestSpec): Promise<Proposal> {
  const { capturedRun, formatOf, proposalFor } = await load();
  const { captured } = (await capturedRun(spec)) ?? {};
  return proposalFor(captured?.writes ?? [], await formatOf(spec.system));
}

/** The mapping with what the messages of this test add. */
async function extendedBy(spec: TestSpec, inferred: Inferred): Promise<Inferred | undefined> {
  return inferred.messages && (await load()).extended(inferred, await proposalOf(spec));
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
): Promise<Inferred | undefined> {
  const { inferMapping, disagree, extended, refutationsIn } = await load();
  const { system, systemOptions, workload, workloadFile } = spec;
  const request = { system, systemOptions, ...(workloadFile === undefined && { workload }) };
  const { inferred: own, matchIndexes = [] } = await inferMapping(request);
  if (own && disagree(inferred, own))
    return { ...own, ...pickFields(inferred, ['roles', 'refuted']) };
  const mapped = withCorrections(offerIn(spec)?.mapped ?? [], inferred);
  if (!inferred.assumesTieOrder && !showsLeaders(mapped)) return undefined;
  const run = await proposalOf(spec);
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
  { shortened: spec = given, invariants, verdict }: SimulatedOutcome,
): Promise<Inferred | undefined> {
  const summary = invariants?.['messages'] as MessageSummary | undefined;
  const { inferred = {} } = spec;
  if (inferred.roles && !given.inferred?.roles) return inferred;
  if (!summary?.inferred) return undefined;
  const violation = invariants?.leads?.[0] ?? invariants?.anomalies?.[0];
  if (violation?.assumes) return corrected(spec, inferred, violation);
  if (verdict.kind === 'failed') return undefined;
  return hasNewShape(spec.system, summary.inferred.outlines)
    ? extendedBy(spec, inferred)
    : undefined;
}
