/** What one test among many is evidence for: nothing that a known failure kept it from reaching. */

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
  /** A known failure kept the test from reading its data back. */
  readonly isCutShort?: true;
}

/** What nodes report about themselves counts, whatever the clients see afterwards. */
const needsClients = ({ kind, name }: Claim): boolean =>
  kind === 'fault' ||
  (kind === 'checker' && !['invariants', 'log-pattern', 'assertions'].includes(name));

/** The misses of a test that shows nothing say little about the set-up. */
const withoutEvidence = (claims: readonly Claim[], miss: Miss, isChance: boolean): Claim[] =>
  claims.map((claim) => {
    if (isMissed(claim)) return { ...claim, mayBeChance: true };
    if (!needsClients(claim)) return claim;
    const mayBeChance = isChance || claim.kind !== 'fault';
    return { ...claim, observation: missed(miss), ...(mayBeChance && { mayBeChance }) };
  });

function wasReadBack(history: History, claims: readonly Claim[]): boolean {
  const finalNs = phaseStartNs(history, 'final');
  return (
    finalNs !== undefined &&
    phaseStartNs(history, 'end') !== undefined &&
    (history.findLast(({ type }) => type === 'ok')?.time ?? -1) >= finalNs &&
    gapsOfRun(claims).every(({ kind, name }) => kind !== 'checker' || name === 'stats')
  );
}

/** The others may serve on, but say nothing about how these nodes recover from the fault. */
function crashedBeforeServing(history: History): (fault: FaultWindow) => boolean {
  const exits = remarksIn(history).filter(({ f }) => f === 'node-exit');
  const lastServedNs = new Map(exits.map(({ node }) => [node, -Infinity]));
  for (const { type, node, time } of history) {
    if (type === 'ok' && lastServedNs.has(node)) lastServedNs.set(node, time);
  }
  return ({ resolved, hit = resolved, endNs }) =>
    hit.length > 0 && hit.every((node) => (lastServedNs.get(node) ?? Infinity) < endNs);
}

const noStall = missed({
  cause: 'races inside the algorithm, because no goroutine stalled outside main.go',
  remedy: 'run more tests, and see docs/async-go.md#stalls',
  isOptional: true,
});

/**
 * Says whether a goroutine stalled, for a node whose glue can stall them. Its bug in the catalogue
 * is `update-after-unlock`.
 */
function stallClaims({ spec, outcome }: Run): Claim[] {
  if (!stallsItself(spec)) return [];
  const stalls = 'lineDelays' in outcome ? Number(outcome.lineDelays) : 0;
  const observation = stalls > 0 ? ({ kind: 'observed', counts: { stalls } } as const) : noStall;
  return [{ kind: 'scenario', name: 'goroutine-stalls', observation, tests: 1 }];
}

/**
 * Returns the claims that a test adds to its hunt. They lose their evidence if the test was
 * inconclusive, or if a known failure cut it short.
 */
export function claimsOfTest({ spec, outcome }: Run): TestClaims {
  const { verdict, history } = outcome;
  const claims = [...outcome.claims, ...stallClaims({ spec, outcome })];
  if (verdict.kind === 'idle' || verdict.kind === 'undecided') {
    const cause = 'it occurred only in inconclusive tests';
    return { claims: withoutEvidence(claims, { cause, remedy: 'run more or longer tests' }, true) };
  }
  if (verdict.kind === 'passed' || newSymptoms(verdict).length > 0) return { claims };
  // An anomaly in the history stops nothing.
  const stop = symptomsIn(verdict).find(({ by }) => by !== 'checker');
  if (stop === undefined) return { claims };
  const miss = {
    cause: `a known failure came before the data was read back (${stop.signature})`,
    remedy: 'fix that failure first, or run more tests',
  };
  if (!wasReadBack(history, claims)) {
    return { claims: withoutEvidence(claims, miss, false), isCutShort: true };
  }
  const isUnread = crashedBeforeServing(history);
  const windows = faultWindowsOf(history).map((fault) =>
    isUnread(fault) && fault.observation?.kind !== 'missed'
      ? { ...fault, observation: missed(miss) }
      : fault,
  );
  return {
    claims: [...claims.filter(({ kind }) => kind !== 'fault'), ...faultClaims(spec, windows)],
  };
}
