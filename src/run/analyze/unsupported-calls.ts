/** Makes the crashes and stalls inconclusive that an unsupported system call explains. */

import { describeNeed, type UnsupportedCall } from '../../sim/runtime/kernel/unsupported-call.ts';
import { callsBehindStall, unsupportedCallsIn } from '../rules/unsupported-calls.ts';
import type { FinishedRun } from './check.ts';
import { crashesIn } from './crash.ts';
import type { Finding } from './findings.ts';
import type { CheckResults } from './verdict.ts';

const excused = (calls: readonly UnsupportedCall[], symptom: string): Finding => ({
  kind: 'unsupported-call',
  valid: 'unknown',
  reason: `${describeNeed(calls)}; try --world real. That may explain this: ${symptom}`,
});

/**
 * Makes crashes and stalls inconclusive if a system call that the simulator lacks explains them.
 * Violations of safety stand: no error of a system call justifies a wrong response.
 */
export async function unlessUnsupported(
  run: FinishedRun,
  checkers: CheckResults,
  found: readonly Finding[],
): Promise<{ readonly checkers: CheckResults; readonly findings: readonly Finding[] }> {
  if (unsupportedCallsIn(run.history).length === 0) return { checkers, findings: found };
  const crashes = await crashesIn(run, { checkers });
  const gaveUp = crashes.flatMap(({ unsupported, crash }) =>
    unsupported ? excused(unsupported, `${crash.node} crashed: ${crash.message}`) : [],
  );
  if (gaveUp.length < crashes.length) return { checkers, findings: found };
  const crashMs = Math.min(...crashes.map(({ crash }) => crash.timeMs ?? 0));
  const others = found.flatMap((finding) => {
    const { kind, valid, rule, reason, duringNs } = finding;
    if (kind === 'node-exit' && valid === false) return [];
    if (rule === undefined) return finding;
    // A crash explains every later stall.
    if ((duringNs?.[1] || Number.MAX_VALUE) / 1e6 >= crashMs) return [];
    const calls = callsBehindStall(run.history, reason, duringNs);
    return calls.length === 0 ? finding : excused(calls, reason);
  });
  const findings = [...gaveUp, ...others];
  const log = checkers['log-pattern'];
  if (log?.valid !== false || gaveUp.length === 0) return { checkers, findings };
  const doubt = { ...log, valid: 'unknown', anomalies: [] } as const;
  return { checkers: { ...checkers, 'log-pattern': doubt }, findings };
}
