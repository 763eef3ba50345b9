/** Simulates a test and checks it without a run folder, for commands that run many tests. */

import { assertionsReached } from '#checkers/assertions';
import { ruleIdentity } from '#packages/core/failure-identity';
import { systems } from '../systems/index.ts';
import { type CheckOptions, checkRun, detectors, type FinishedRun } from './analyze/check.ts';
import { type FoundBy, type Symptom, signed } from './analyze/verdict.ts';
import { type SimulateOptions, simulate } from './execute/simulate.ts';
import type { SimulatedRun } from './execute/simulated-run.ts';
import { logsInMemory } from './folder/node-logs.ts';
import type { SimulatedOutcome } from './outcome.ts';
import { finalCheckCounters } from './rules/claims.ts';
import { allNodes } from './spec/spares.ts';
import type { TestSpec } from './spec/spec.ts';
import { evidenceIn } from './witness.ts';

export interface InMemoryOptions extends SimulateOptions, Pick<CheckOptions, 'allowsStalls'> {
  /** The detectors to apply; by default all. */
  readonly by?: readonly FoundBy[] | undefined;
  /** Programs: a finished run of the test, which is checked instead of a new one. */
  readonly finished?: SimulatedRun | undefined;
}

/**
 * Simulates and checks a test without a run folder. The verdict is that of `runTest`, except that
 * an untested claim is tolerated and a violated invariant ends the run.
 *
 * Rejects with BadInput for a test that cannot be run, and with HarnessFailure if the simulation
 * itself fails.
 */
export async function runInMemory(
  spec: TestSpec,
  options: InMemoryOptions = {},
): Promise<SimulatedOutcome> {
  const { by = detectors, signal, allowsStalls } = options;
  const checksInvariants = by.includes('invariant');
  const monitor = systems
    .get(spec.system)
    ?.protocol?.monitor(spec, allNodes(spec), { checksInvariants });
  const found = new AbortController();
  let violation: Symptom | undefined;
  let crashContext: readonly string[] | undefined;
  let events = 0;
  const run =
    options.finished ??
    (await simulate(spec, {
      ...options,
      observe(event) {
        events += 1;
        const first = monitor?.observe(event);
        if (first !== undefined) {
          violation = {
            by: 'invariant',
            ...first,
            ...signed(ruleIdentity('invariant', first.name)),
          };
          found.abort();
        }
        options.observe?.(event);
      },
      onEnd(end) {
        options.onEnd?.(end);
        if (end.cause !== 'system') return;
        crashContext ??= monitor?.contextOf(end.node, end.timeNs);
        // Without client checkers, the run can stop here.
        if (by.includes('crash') && !by.includes('checker')) found.abort();
      },
      signal: signal ? AbortSignal.any([found.signal, signal]) : found.signal,
    }));
  const crash = run.ends.find(({ cause }) => cause === 'system');
  const finished: FinishedRun = {
    ...finishedRun(spec, run),
    ...(monitor && { invariants: { valid: true, checked: events } }),
    watched: { violation, crash, crashContext },
  };
  const { verdict, claims, checkers } = await checkRun(finished, {
    by,
    allowsStalls,
    isBrief: true,
  });
  const evidence = evidenceIn({ checkers }, run.history, 0);
  return {
    ...run,
    verdict,
    claims,
    coverage: { ...monitor?.coverage(), ...coverageOf(run) },
    ...(evidence && { evidence }),
    ...(run.electedNs && { elections: run.electedNs.filter((ns) => ns > 0).length }),
  };
}

/** Converts a simulated run to the input of `checkRun`. */
export const finishedRun = (
  given: TestSpec,
  { spec = given, history, probes, logs, logTimesMs, assertions, invariants }: SimulatedRun,
): FinishedRun => ({
  spec,
  history,
  probes,
  logs: logsInMemory(logs ?? new Map(), logTimesMs),
  ...(assertions && { assertions }),
  ...(invariants && { invariants }),
});

const coverageOf = ({ assertions, probes, finalChecks = {} }: SimulatedRun) => ({
  ...(assertions && assertionsReached({ assertions })),
  ...Object.fromEntries(
    Object.entries({ ...finalCheckCounters(probes), ...finalChecks }).map(([name, count]) => [
      `final-check-${name}`,
      count,
    ]),
  ),
});
