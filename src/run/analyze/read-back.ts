/** The one safety rule, as a checker of the probes. */

import type { ShippedChecker } from '#checkers/checker';
import { evidenceIn, type RecordedRun } from '../rules/all.ts';
import { recordsOf } from '../rules/probes.ts';
import { writesAreVisible } from '../rules/service.ts';
import { afterHeal } from './rule-findings.ts';

/** Undefined if the run read no write back. */
export function readBackChecker(run: RecordedRun): ShippedChecker | undefined {
  const evidence = evidenceIn(run);
  const count = recordsOf(evidence.probes, 'read-back').length;
  if (count === 0) return undefined;
  return {
    name: writesAreVisible.name,
    summary: 'reads a new write back after the heal',
    observationIn: () => ({ kind: 'observed', counts: { 'writes read back': count } }),
    check() {
      const [violation] = writesAreVisible.check(evidence);
      if (violation === undefined) return { valid: true };
      const [reason, atMs] = [afterHeal(violation), (violation.fromNs ?? 0) / 1e6];
      const anomalies = [{ name: 'lost-write', explanation: reason, operations: [], atMs }];
      return { valid: false, reason, anomalies };
    },
  };
}
