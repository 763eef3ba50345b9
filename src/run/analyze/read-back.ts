/** The safety rules, as checkers of the probes. */

import type { ShippedChecker } from '#checkers/checker';
import { evidenceIn, type RecordedRun } from '../rules/all.ts';
import { oldDataSurvives } from '../rules/old-data.ts';
import { recordsOf } from '../rules/probes.ts';
import type { Rule } from '../rules/rule.ts';
import { writesAreVisible } from '../rules/service.ts';
import { afterHeal } from './rule-findings.ts';

/**
 * Returns checkers for the safety rules on the probes' reads. Omits a rule for which the run read
 * nothing back.
 */
export function readBackCheckers(run: RecordedRun): ShippedChecker[] {
  const evidence = evidenceIn(run);
  const checkerOf = (rule: Rule, summary: string, unit: string, count: number): ShippedChecker => ({
    name: rule.name,
    summary,
    observationIn: () => ({ kind: 'observed', counts: { [unit]: count } }),
    check() {
      const [violation] = rule.check(evidence);
      if (violation === undefined) return { valid: true };
      const [reason, atMs] = [afterHeal(violation), (violation.fromNs ?? 0) / 1e6];
      const name = violation.anomaly ?? 'lost-write';
      const anomalies = [{ name, explanation: reason, operations: [], atMs }];
      return { valid: false, reason, anomalies };
    },
  });
  const writes = recordsOf(evidence.probes, 'read-back').length;
  const repeated = recordsOf(evidence.probes, 'repeated-reads').reduce(
    (sum, { count }) => sum + count,
    0,
  );
  const reads =
    repeated +
    recordsOf(evidence.probes, 'sentinel')
      .flatMap((round) => round.reads)
      .filter(({ outcome }) => outcome !== 'failed').length;
  return [
    writes > 0 &&
      checkerOf(
        writesAreVisible,
        'reads a new write back after the heal',
        'writes read back',
        writes,
      ),
    reads > 0 &&
      checkerOf(
        oldDataSurvives,
        'reads a write from before the faults',
        'reads of old data',
        reads,
      ),
  ].filter((checker) => checker !== false);
}
