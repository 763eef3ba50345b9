/** The excuses for values that a user's system did not take, which a bug could also cause. */

import type { Claim } from '#packages/core/claim';
import { type ExcuseName, excuse, excused } from '#packages/core/excuse';
import type { History } from '#packages/core/history/operation';
import { emptyValueErrors } from '#workloads/empty-value';
import type { TestSpec } from '../spec/spec.ts';
import { type ProbeRecord, requestsOf } from './probes.ts';

const claimOf = (name: string, cause: ExcuseName): Claim => ({
  kind: 'scenario',
  name,
  observation: excused([excuse(cause)]),
  tests: 1,
});

/** Returns an excused claim for each kind of value that the run stopped testing. */
export function valueClaims(run: {
  readonly spec: Pick<TestSpec, 'systemFile'>;
  readonly history: History;
  readonly probes?: readonly ProbeRecord[];
}): Claim[] {
  const { spec, history, probes = [] } = run;
  if (spec.systemFile === undefined) return [];
  const has = (wanted: string): boolean => history.some(({ error }) => error === wanted);
  return [
    has(emptyValueErrors.readsAsMissing) && claimOf('empty-values', 'empty-is-missing'),
    has(emptyValueErrors.altered) && claimOf('empty-values', 'empty-altered'),
    has(emptyValueErrors.refused) && claimOf('empty-values', 'empty-refused'),
    requestsOf(probes, 'repeat').some(({ isSubstitute }) => isSubstitute) &&
      claimOf('unusual-values', 'rejected-value'),
  ].filter((claim) => claim !== false);
}
