/** Decides after each test of a hunt whether more can be inferred from it. */

import type { MessageSummary } from '#checkers/invariants/log-event';
import { perCommand } from '#packages/core/command-scope';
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

/**
 * Returns what the test should have had as its `inferred`, if that differs: with the roles of
 * stepped nodes that reported none, or with the fields of messages of a new shape. A failed test
 * can only correct the assumed order of a tie, because a bug may mislead the inference.
 */
export async function revisedInference(
  spec: TestSpec,
  outcome: SimulatedOutcome,
): Promise<Inferred | undefined> {
  const summary = outcome.invariants?.['messages'] as MessageSummary | undefined;
  const { inferred } = spec;
  if (outcome.shortened?.inferred?.roles && !inferred?.roles) return outcome.shortened.inferred;
  if (!inferred || !summary?.inferred) return undefined;
  const hasFailed = outcome.verdict.kind === 'failed';
  const isOpen = hasFailed
    ? inferred.assumesTieOrder && outcome.invariants?.anomalies?.[0]?.assumes
    : hasNewShape(spec.system, summary.inferred.outlines);
  if (!isOpen) return undefined;
  const [{ capturedRun, formatOf }, { proposalFor }, { extended }] = await Promise.all([
    import('./infer.ts'),
    import('../propose/propose.ts'),
    import('./merge.ts'),
  ]);
  const { captured } = (await capturedRun(outcome.shortened ?? spec)) ?? {};
  const proposal = proposalFor(captured?.writes ?? [], await formatOf(spec.system));
  return hasFailed && proposal.assumesTieOrder ? undefined : extended(inferred, proposal);
}
