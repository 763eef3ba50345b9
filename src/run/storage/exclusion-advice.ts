/** Names the line of an adapter with which a design gives up a fault that preceded its failure. */

import type { Results } from '#reports/run/results';
import { adapterOf, systems } from '../../systems/index.ts';

/** The faults that a design may give up on purpose, each with the design that does. */
const designs = {
  'power-loss': 'may lose acknowledged writes in a power loss',
  disk: 'need not survive a failing or slow disk',
  clock: 'relies on accurate clocks, as leases do',
};

/**
 * Returns the advice for a failed test of a user's adapter. Returns undefined unless one of those
 * faults took effect before the failure.
 */
export function exclusionAdvice(
  { system, faults, failure }: Pick<Results, 'system' | 'faults' | 'failure'>,
  failedAtMs = Infinity,
): string | undefined {
  if (adapterOf(system) === undefined || systems.get(system)?.file === undefined) return undefined;
  const earlier = faults
    .filter(({ outcome }) => outcome.kind === 'installed')
    .filter(({ startMs, begunMs = startMs }) => begunMs <= failedAtMs)
    .map(({ kind }) => kind);
  const given = Object.entries(designs).filter(
    // A clock jump often starts an election, but no protocol invariant may depend on clocks.
    ([kind]) => earlier.includes(kind) && !(kind === 'clock' && failure?.by === 'invariant'),
  );
  if (given.length === 0) return undefined;
  const cases = given.map(([kind, design]) => `\`excludeFaults: [${kind}]\` if it ${design}`);
  return `A design can give up a fault in its adapter: ${cases.join('; ')}.`;
}
