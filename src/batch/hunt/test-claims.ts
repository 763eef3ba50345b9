/**
 * Decides which claims a test adds to its hunt. A claim records whether a fault, a check or a
 * situation was exercised. A test that was inconclusive, or that a known failure ended early, is no
 * evidence for what it did not check.
 *
 * A missed claim names its cause and a remedy. With `mayBeChance`, more tests may exercise it;
 * without, the set-up is at fault.
 */

import { type Claim, gapsOfRun, isMissed } from '#packages/core/claim';
import { remarksIn } from '#packages/core/history/long';
import type { History } from '#packages/core/history/operation';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import type { FaultWindow } from '#packages/core/metrics/faults';
import { type Miss, missed } from '#packages/core/observation';
import { faultClaims } from '../../run/analyze/claims.ts';
import { symptomsIn } from '../../run/analyze/verdict.ts';
import { phaseStartNs } from '../../run/execute/phase-marks.ts';
import { stallsItself } from '../../run/spec/sim-options.ts';
import { newSymptoms } from './known/match.ts';
import type { Run } from './runner.ts';

export interface TestClaims {
  readonly claims: readonly Claim[];
  /** Set if a known failure kept the test from reading its data back. */
  readonly isCutShort?: true;
}

/**
 * Whether a claim depends on what clients observe. Checks of what nodes report about themselves
 * count even if no client reads afterwards.
 */
const needsClients = ({ kind, name }: Claim): boolean =>
  kind === 'fault' ||
  (kind === 'checker' && !['invariants', 'log-pattern', 'assertions'].includes(name));

/**
 * Marks the claims that depend on clients as missed, with the cause `miss`. Claims that were
 * already missed get `mayBeChance`, because such a test cannot show that the set-up is at fault.
 * The new misses get it too, except those of faults when `isChance` is false.
 */
const withoutEvidence = (claims: readonly Claim[], miss: Miss, isChance: boolean): Claim[] =>
  claims.map((claim) => {
    if (isMissed(claim)) return { ...claim, mayBeChance: true };
    if (!needsClients(claim)) return claim;
    const mayBeChance = isChance || claim.kind !== 'fault';
    return { ...claim, observation: missed(miss), ...(mayBeChance && { mayBeChance }) };
  });

/** Whether the final phase ended, had a successful operation, and left no checker without data. */
function wasReadBack(history: History, claims: readonly Claim[]): boolean {
  const finalNs = phaseStartNs(history, 'final');
  return (
    finalNs !== undefined &&
    phaseStartNs(history, 'end') !== undefined &&
    (history.findLast(({ type }) => type === 'ok')?.time ?? -1) >= finalNs &&
    gapsOfRun(claims).every(({ kind, name }) => kind !== 'checker' || name === 'stats')
  );
}

/**
 * Returns a predicate for faults whose nodes all exited, and served no request after the fault
 * ended. The other nodes may keep serving, but that says nothing about how these nodes recover.
 */
function crashedBeforeServing(history: History): (fault: FaultWindow) => boolean {
  const exits = remarksIn(history).filter(({ f }) => f === 'node-exit');
  const lastServedNs = new Map(exits.map(({ node }) => [node, -Infinity]));
  for (const { type, node, time } of history) {
    if (type === 'ok' && lastServedNs.has(node)) lastServedNs.set(node, time);
  }
  return ({ resolved, hit = resolved, endNs }) =>
    hit.length > 0 && hit.every((node) => (lastServedNs.get(node) ?? Infinity) < endNs);
}

const noGoroutineDelay = missed({
  cause: 'races inside the algorithm, because no goroutine stalled outside main.go',
  remedy: 'run more tests, and see docs/sdk-go.md#stalls',
  isOptional: true,
});

/**
 * Returns the claim that a goroutine was delayed, for a node whose glue code can delay goroutines.
 * The catalogue's bug `update-after-unlock` needs such a delay.
 */
function goroutineDelayClaims({ spec, outcome }: Run): Claim[] {
  if (!stallsItself(spec)) return [];
  const stalls = 'lineDelays' in outcome ? Number(outcome.lineDelays) : 0;
  const observation =
    stalls > 0 ? ({ kind: 'observed', counts: { stalls } } as const) : noGoroutineDelay;
  return [{ kind: 'scenario', name: 'goroutine-stalls', observation, tests: 1 }];
}

/**
 * Returns the claims that a test adds to its hunt. Those that depend on clients count as missed if
 * the test was inconclusive, or if a known failure cut it short.
 */
export function claimsOfTest({ spec, outcome }: Run): TestClaims {
  const { verdict, history } = outcome;
  const claims = [...outcome.claims, ...goroutineDelayClaims({ spec, outcome })];
  if (verdict.kind === 'idle' || verdict.kind === 'undecided') {
    const cause = 'it occurred only in inconclusive tests';
    return { claims: withoutEvidence(claims, { cause, remedy: 'run more or longer tests' }, true) };
  }
  if (verdict.kind === 'passed' || newSymptoms(verdict).length > 0) return { claims };
  // An anomaly in the history does not end a test early, so only other failures matter.
  const earlyFailure = symptomsIn(verdict).find(({ by }) => by !== 'checker');
  if (earlyFailure === undefined) return { claims };
  const miss = {
    cause: `a known failure came before the data was read back (${earlyFailure.signature})`,
    remedy: 'fix that failure first, or run more tests',
  };
  if (!wasReadBack(history, claims)) {
    return { claims: withoutEvidence(claims, miss, false), isCutShort: true };
  }
  const isRecoveryUntested = crashedBeforeServing(history);
  const windows = faultWindowsOf(history).map((fault) =>
    isRecoveryUntested(fault) && fault.observation?.kind !== 'missed'
      ? { ...fault, observation: missed(miss) }
      : fault,
  );
  return {
    claims: [...claims.filter(({ kind }) => kind !== 'fault'), ...faultClaims(spec, windows)],
  };
}
