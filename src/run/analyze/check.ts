/** Checks a finished run, from a run folder or from memory. Every command gets its verdict here. */

import { assertions, hasAssertions } from '#checkers/assertions';
import type { Checker, CheckResult, NodeLog } from '#checkers/checker';
import { withReduction } from '#checkers/reduce';
import { hasReplicaEvidence, replicas } from '#checkers/replicas';
import { asOptional, type Claim, sumOfClaims } from '#packages/core/claim';
import type { History } from '#packages/core/history/operation';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import type { FaultWindow } from '#packages/core/metrics/faults';
import type { FaultFigures } from '#packages/core/metrics/types';
import { systems } from '../../systems/index.ts';
import type { Circumstances } from '../folder/folder.ts';
import { workloadOf } from '../folder/recorded.ts';
import { withLeads, withoutLeadDoubt } from '../leads.ts';
import { finalClaims } from '../rules/claims.ts';
import { withoutCoincidences } from '../rules/coincidences.ts';
import { minSuccesses } from '../rules/min-successes.ts';
import type { ProbeRecord } from '../rules/probes.ts';
import { valueClaims } from '../rules/value-claims.ts';
import type { TestSpec } from '../spec/spec.ts';
import { checkerClaims, claimsOfSystem, faultClaims } from './claims.ts';
import { commandCheck } from './command-check.ts';
import { type Finding, findings } from './findings.ts';
import { readBackCheckers } from './read-back.ts';
import { type Watched, withEarliest, withSymptoms } from './signature.ts';
import { unlessSilent } from './silent-nodes.ts';
import { unlessUnsupported } from './unsupported-calls.ts';
import {
  type CheckResults,
  checkersOf,
  checkSafely,
  type FoundBy,
  failedChecker,
  type Verdict,
  verdictOf,
} from './verdict.ts';

/** What a run leaves behind. `readRecorded` reads one from a run folder. */
export interface FinishedRun {
  readonly spec: TestSpec;
  readonly history: History;
  readonly probes?: readonly ProbeRecord[];
  /** If omitted, the run is in memory only. */
  readonly folder?: string;
  /** What each node printed. If omitted, the logs of `folder`. */
  readonly logs?: ReadonlyMap<string, NodeLog>;
  /** The result of the nodes' assertions. If omitted, they are read from `folder`. */
  readonly assertions?: CheckResult;
  /** The same for the protocol events of a program. */
  readonly invariants?: CheckResult;
  readonly watched?: Watched;
  readonly circumstances?: Circumstances;
  /** Why the history may be incomplete. */
  readonly warnings?: readonly string[];
}

export interface CheckOptions {
  /** The detectors to apply; by default all. */
  readonly by?: readonly FoundBy[] | undefined;
  /**
   * For one run among thousands: does not minimize anomalies, and skips checkers that only count.
   */
  readonly isBrief?: boolean;
  /** Whether stalls during faults are being measured, and so are no failure. */
  readonly allowsStalls?: boolean | undefined;
  /**
   * The measured faults. If given, a failed injection and an empty cell of `require` are findings.
   */
  readonly faults?: readonly FaultFigures[];
  /** The time limit of each checker, in ms; by default that of the test. */
  readonly timeLimitMs?: number | undefined;
}

export interface Checked {
  readonly verdict: Verdict;
  readonly checkers: CheckResults;
  readonly findings: readonly Finding[];
  readonly claims: readonly Claim[];
}

/**
 * Applies the checkers and the liveness rules to a run, and returns its verdict and claims. Never
 * rejects because of the system under test or a checker: a checker that throws is inconclusive.
 */
export async function checkRun(run: FinishedRun, options: CheckOptions = {}): Promise<Checked> {
  const { by, isBrief = false, timeLimitMs = run.spec.checkTimeoutMs } = options;
  const { history, folder, logs } = run;
  const context = {
    history,
    timeLimitMs,
    isToldInFull: !isBrief,
    logRules: systems.get(run.spec.system)?.logRules?.(run.spec.systemOptions),
    ...(folder !== undefined && { folder }),
    ...(logs && { logs }),
  };
  const checkers: Record<string, CheckResult> = {};
  const claims: Claim[] = [];
  const isLenient = run.circumstances?.claimsAreOptional === true;
  for (const checker of checkersFor(run, isBrief)) {
    if (by?.includes(detectorOf(checker)) === false) continue;
    const raw = await checkSafely(isBrief ? checker : withReduction(checker), context);
    const result = checker.judges === 'nodes' ? raw : unlessSilent(raw, run.circumstances);
    checkers[checker.name] = result;
    const own = checkerClaims(checker, result, history);
    claims.push(...(isLenient && result.valid === true ? own.map(asOptional) : own));
  }
  for (const readBack of by?.includes('checker') === false ? [] : readBackCheckers(run)) {
    // If the history shows a violation, this would only add a second signature to the same bug.
    if (failedChecker(checkers) !== undefined) break;
    const result = unlessSilent(await checkSafely(readBack, context), run.circumstances);
    if (result.valid !== true) checkers[readBack.name] = result;
    claims.push(...checkerClaims(readBack, result, history));
  }
  claims.push(...finalClaims(run), ...valueClaims(run));
  claims.push(...faultClaims(run.spec, faultsIn(run)));
  const found = findings(run, options).filter((finding) => isSelected(finding, by));
  const kept = await unlessUnsupported(run, checkers, found);
  const first = verdictOf(kept.checkers, kept.findings);
  const results = first.kind === 'failed' ? withoutLeadDoubt(kept.checkers) : kept.checkers;
  const named = await withSymptoms(first, run, results, kept.findings);
  const isExcused = kept.findings.some(({ kind }) => kind === 'unsupported-call');
  const verdict = withEarliest(named, run, by?.includes('crash') !== false && !isExcused);
  return {
    verdict: await withLeads(verdict, run, results, kept.findings),
    checkers: results,
    findings: kept.findings,
    claims: sumOfClaims(claimsOfSystem(claims, run.spec, checkers['invariants'])),
  };
}

function faultsIn({ spec, history }: FinishedRun): readonly FaultWindow[] {
  const timeoutMs = systems.get(spec.system)?.electionTimeoutMs(spec.systemOptions) ?? 0;
  return withoutCoincidences(faultWindowsOf(history), timeoutMs);
}

function checkersFor(run: FinishedRun, isBrief: boolean): readonly Checker[] {
  const compared = hasReplicaEvidence(run.history) ? [replicas()] : [];
  const { invariants } = run;
  const standard = [...checkersOf(workloadOf(run)), ...compared].map((checker) =>
    invariants && checker.name === 'invariants' ? { ...checker, check: () => invariants } : checker,
  );
  const { check, minSuccesses: least } = run.spec;
  const requested = [
    ...(check === undefined ? [] : [commandCheck(check, run)]),
    ...(least === undefined ? [] : [minSuccesses(least)]),
  ];
  if (!isBrief) return [...standard, ...assertionCheckers(run), ...requested];
  // Assertions cost nothing to check, and are closer to the cause.
  const decisive = standard.filter(({ judges }) => judges !== 'run');
  return [...assertionCheckers(run), ...decisive, ...requested];
}

function assertionCheckers({ assertions: result, folder }: FinishedRun): readonly Checker[] {
  if (result !== undefined) return [{ ...assertions(), check: () => result }];
  return folder !== undefined && hasAssertions(folder) ? [assertions()] : [];
}

function detectorOf({ name }: Checker): FoundBy {
  if (name === 'invariants') return 'invariant';
  return name === 'log-pattern' ? 'crash' : 'checker';
}

/**
 * The remaining findings only cast doubt on a pass, which a caller who omits a detector does not
 * claim.
 */
function isSelected({ kind, rule }: Finding, by: readonly FoundBy[] | undefined): boolean {
  if (by === undefined) return true;
  if (kind === 'node-exit') return by.includes('crash');
  if (rule !== undefined || kind === 'not-recovered') return by.includes('liveness');
  return detectors.every((detector) => by.includes(detector));
}

/** Everything that can find a failure. */
export const detectors: readonly FoundBy[] = ['crash', 'invariant', 'checker', 'liveness'];
