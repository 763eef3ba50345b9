/** One run under one intensity of a fault: its throughput, downtime and leader changes. */

import { BadInput } from '#packages/core/errors';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { firstAtLeast } from '#packages/core/metrics/gaps';
import type { SweepPoint } from '#reports/sweep/types';
import type { RunOptions } from '../../run/run-test.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { attemptsIn, measuredRun, type RunCheck } from '../measured-run.ts';

/** Throws BadInput if the fault did not take effect: the intensity would look harmless. */
export async function measure(
  spec: TestSpec,
  options: RunOptions,
): Promise<
  Pick<SweepPoint, 'answered' | 'lostMs' | 'outageThresholdMs' | 'newLeaders'> & RunCheck
> {
  const { history, electedNs, check } = await measuredRun(spec, options);
  const [fault] = faultWindowsOf(history);
  const { outcome } = fault ?? {};
  if (fault === undefined || outcome?.kind !== 'installed') {
    const why =
      outcome !== undefined && 'reason' in outcome ? outcome.reason : 'its injection failed';
    throw new BadInput(`the fault ${fault?.kind ?? ''} did not take effect: ${why}`);
  }
  const { startNs, endNs } = fault;
  const attempts = attemptsIn(history, spec);
  const { answerNs } = attempts;
  const answers = firstAtLeast(answerNs, endNs) - firstAtLeast(answerNs, startNs);
  const asked = (spec.rate * (endNs - startNs)) / 1e9;
  const began = electedNs.filter((ns) => ns > startNs && ns < endNs);
  return {
    answered: Number(Math.min(1, answers / asked).toFixed(3)),
    lostMs: Math.round(attempts.outages().downtimeMs({ fromNs: startNs, toNs: endNs }) ?? 0),
    outageThresholdMs: attempts.outageThresholdMs,
    newLeaders: electedNs.length === 0 ? null : began.length,
    ...check,
  };
}
