/** Simulates a test and checks it without a run folder, for commands that run many tests. */

import { assertionsReached } from '#checkers/assertions';
import type { Claim } from '#packages/core/claim';
import type { NodeEnd } from '../sim/process.ts';
import { systems } from '../systems/index.ts';
import {
  type Checked,
  type CheckOptions,
  checkRun,
  detectors,
  type FinishedRun,
} from './analyze/check.ts';
import { crashSignature } from './analyze/crash.ts';
import { failedWith } from './analyze/signature.ts';
import {
  type FoundBy,
  type Symptom,
  sameCrash,
  symptomsIn,
  type Verdict,
} from './analyze/verdict.ts';
import { type Simulated, type SimulateOptions, simulate } from './execute/simulate.ts';
import { logsInMemory } from './folder/node-logs.ts';
import { finalCheckCounters } from './rules/claims.ts';
import { allNodes } from './spec/spares.ts';
import type { TestSpec } from './spec/spec.ts';

export interface InMemoryOptions extends SimulateOptions, Pick<CheckOptions, 'allowsStalls'> {
  /** The detectors to apply; by default all. */
  readonly by?: readonly FoundBy[] | undefined;
  /** Programs: a finished run of the test, which is checked instead of a new one. */
  readonly finished?: Simulated | undefined;
}

export interface InMemoryRun {
  readonly run: Simulated;
  readonly verdict: Verdict;
  readonly claims: readonly Claim[];
  readonly checkers: Checked['checkers'];
  /** How often each coverage point was reached. */
  readonly coverage: Readonly<Record<string, number>>;
}

/**
 * The verdict is that of `runTest`, except that an untested claim is tolerated and a
 * violated invariant ends the run.
 *
 * Rejects with BadInput for a test that cannot be run, and with HarnessFailure if the simulation
 * itself fails.
 */
export async function runInMemory(
  spec: TestSpec,
  options: InMemoryOptions = {},
): Promise<InMemoryRun> {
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
          violation = { by: 'invariant', ...first, signature: `invariant: ${first.name}` };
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
  // The monitor's violation, if any, is added below.
  const monitored = monitor && { invariants: { valid: true, checked: events } };
  const finished = { ...finishedRun(spec, run), ...monitored };
  const checked = await checkRun(finished, { by, allowsStalls, isBrief: true });
  const { claims, checkers, findings } = checked;
  const isExcused = findings.some(({ kind }) => kind === 'unsupported-call');
  const [crash] = by.includes('crash') && !isExcused ? run.brokenNodes : [];
  const symptoms = symptomsIn(checked.verdict);
  const violatedNs = run.invariants?.anomalies?.[0]?.events?.at(-1)?.timeNs ?? Infinity;
  if (crash && violatedNs <= crash.timeNs)
    violation ??= symptoms.find(({ by }) => by === 'invariant');
  const first = violation ?? (crash && crashSymptom(crash, symptoms, crashContext));
  const verdict = first === undefined ? checked.verdict : failedWith(first, symptoms);
  return {
    run,
    verdict,
    claims,
    checkers,
    coverage: { ...monitor?.coverage(), ...coverageOf(run) },
  };
}

export const finishedRun = (
  given: TestSpec,
  { spec = given, history, probes, logs, logTimesMs, assertions, invariants }: Simulated,
): FinishedRun => ({
  spec,
  history,
  probes,
  logs: logsInMemory(logs ?? new Map(), logTimesMs),
  ...(assertions && { assertions }),
  ...(invariants && { invariants }),
});

/** Says more than the record in the history. Repro files identify the failure by this name. */
const crashSymptom = (
  { node, error, during }: NodeEnd,
  checked: readonly Symptom[],
  context: readonly string[] = [],
): Symptom => ({
  by: 'crash',
  signature: crashSignature(error),
  ...checked.find(({ by }) => by === 'crash'),
  name: sameCrash(error),
  explanation: [
    `${node} ended itself: ${error}`,
    ...(during === undefined ? [] : [`It was handling ${during}`]),
    ...context,
  ].join('\n'),
});

const coverageOf = ({ assertions, probes, finalChecks = {} }: Simulated) => ({
  ...(assertions && assertionsReached({ assertions })),
  ...Object.fromEntries(
    Object.entries({ ...finalCheckCounters(probes), ...finalChecks }).map(([name, count]) => [
      `final-check-${name}`,
      count,
    ]),
  ),
});
