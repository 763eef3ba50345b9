/** Decides after each test of a hunt whether more can be inferred from it. */

import type { MessageSummary } from '#checkers/invariants/log-event';
import { perCommand } from '#packages/core/command-scope';
import { pickFields } from '#packages/core/fields';
import { getOrCreate } from '#packages/core/maps';
import type { Inferred } from '../../../system-kind/messages/inferred.ts';
import type { SimulatedOutcome } from '../../outcome.ts';
import type { TestSpec } from '../../spec/spec.ts';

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
  ...(await import('../propose/propose.ts')),
});

/** The mapping with what the messages of this test add. */
async function extendedBy(spec: TestSpec, inferred: Inferred): Promise<Inferred | undefined> {
  const { capturedRun, formatOf, proposalFor, extended } = await load();
  const { captured } = (await capturedRun(spec)) ?? {};
  return extended(inferred, proposalFor(captured?.writes ?? [], await formatOf(spec.system)));
}

/**
 * Checks the assumptions of a violation. An option that the hunt varies may change the messages, as
 * pre-votes do. And the test may be the first to show a tie. It cannot correct anything else,
 * because a bug may mislead the inference.
 */
async function corrected(spec: TestSpec, inferred: Inferred): Promise<Inferred | undefined> {
  const { inferMapping, disagree } = await load();
  const { system, systemOptions, workload, workloadFile } = spec;
  const request = { system, systemOptions, ...(workloadFile === undefined && { workload }) };
  const own = (await inferMapping(request)).inferred;
  if (own && disagree(inferred, own)) return { ...own, ...pickFields(inferred, ['roles']) };
  const withTie = inferred.assumesTieOrder && (await extendedBy(spec, inferred));
  return withTie && !withTie.assumesTieOrder ? withTie : undefined;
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
  const { inferred } = spec;
  if (inferred?.roles && !given.inferred?.roles) return inferred;
  if (!inferred || !summary?.inferred) return undefined;
  if (verdict.kind === 'failed')
    return invariants?.anomalies?.[0]?.assumes && corrected(spec, inferred);
  return hasNewShape(spec.system, summary.inferred.outlines)
    ? extendedBy(spec, inferred)
    : undefined;
}
