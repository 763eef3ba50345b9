/**
 * Combines the results of checkers and the findings into a verdict and an exit code, for every
 * command. docs/verdicts.md defines a pass. A failure is found by one of four detectors:
 *
 *     crash        a node exited unexpectedly, or logged a fatal error
 *     invariant    the nodes' protocol events contradict each other
 *     checker      the history violates the workload's guarantee, or an assertion failed
 *     liveness     the cluster made no progress although it could (../rules)
 */

import type { CheckContext, Checker, CheckResult, Valid } from '#checkers/checker';
import { weightOf, worst } from '#checkers/checker';
import { ofEveryRun } from '#checkers/every-run';
import { checkers as known } from '#checkers/index';
import { gapsOfRun } from '#packages/core/claim';
import { exitCodes, messageOf } from '#packages/core/errors';
import { type FailureIdentity, ruleIdentity } from '#packages/core/failure-identity';
import { isSameCrash } from '#packages/core/stable-text';
import { gapTexts } from '#reports/kit/claim-text';
import type { FoundBy } from '#reports/run/results';
import type { Workload } from '#workloads/workload';
import { invariants } from '../../systems/index.ts';
import type { Checked } from './check.ts';
import type { Finding } from './findings.ts';

export type { FoundBy };

/** One of the distinct failures of a run. */
export interface Symptom {
  readonly by: FoundBy;
  readonly name: string;
  readonly explanation: string;
  /** As of an `Anomaly`. */
  readonly brief?: readonly string[];
  /** Identifies it across seeds, nodes and shrinking. */
  readonly signature: string;
  /** The same as fields. */
  readonly identity: FailureIdentity;
  /** Another signature by which a known failure may name it, such as its invariant's. */
  readonly broaderSignature?: string;
  /** In a hunt: the entry of the known failures that mutes it. */
  readonly known?: string;
  /** Names an entry of the known failures that nearly mutes it, and the difference. */
  readonly nearMatch?: string;
}

export type Verdict =
  | { readonly kind: 'passed' }
  /** Nothing failed, but no response in the history could have shown an anomaly. */
  | { readonly kind: 'idle' }
  /** Inconclusive, for example because a checker ran out of time. */
  | {
      readonly kind: 'undecided';
      readonly reason: string;
      /** The violated rules that a correct system could also show, and that no harm followed. */
      readonly leads?: readonly Symptom[];
    }
  | {
      readonly kind: 'failed';
      readonly by: FoundBy;
      /**
       * The invariant's id and name, the checker's name, the liveness rule, or the normalized crash
       * message.
       */
      readonly name: string;
      readonly explanation: string;
      readonly signature?: string;
      /** All distinct failures of the run, beginning with this one. */
      readonly symptoms?: readonly Symptom[];
      /** Why another checker was inconclusive, unless a crash or a stall explains that. */
      readonly doubt?: string;
      /** The interval without progress. */
      readonly duringNs?: readonly [from: number, to: number];
    };

/** By the name of the checker. */
export type CheckResults = Readonly<Record<string, CheckResult>>;

/** The workload's checkers, followed by those of every run that it does not name itself. */
export const checkersOf = ({ checkers }: Pick<Workload, 'checkers'>): readonly Checker[] => [
  ...checkers,
  ...[invariants(), ...ofEveryRun()].filter(({ name }) =>
    checkers.every((own) => own.name !== name),
  ),
];

/** If a checker throws, the verdict is `unknown`. */
export async function checkSafely(checker: Checker, context: CheckContext): Promise<CheckResult> {
  try {
    return await checker.check(context);
  } catch (error) {
    const reason = `the checker ${checker.name} failed: ${messageOf(error)}`;
    return { valid: 'unknown', reason };
  }
}

/**
 * The first checker that failed. Invariants take precedence: they show the cause, and the others
 * its effects.
 */
export function failedChecker(checkers: CheckResults): [string, CheckResult] | undefined {
  const failed = Object.entries(checkers).filter(([, { valid }]) => valid === false);
  return failed.find(([name]) => name === 'invariants') ?? failed[0];
}

/**
 * The first failure, or why there is no pass. An untested claim is tolerated here, because another
 * test of a hunt may test it.
 */
export function verdictOf(checkers: CheckResults, found: readonly Finding[]): Verdict {
  const failed = failedChecker(checkers);
  if (failed !== undefined) return byChecker(...failed);
  const exit = found.find(({ kind, valid }) => kind === 'node-exit' && valid === false);
  if (exit !== undefined) {
    const name = sameCrash(exit.reason);
    return { kind: 'failed', by: 'crash', name, explanation: exit.reason };
  }
  const stall = found.find(({ rule }) => rule !== undefined);
  if (stall?.rule !== undefined) {
    const { rule: name, reason: explanation, duringNs } = stall;
    const during = duringNs && { duringNs };
    return { kind: 'failed', by: 'liveness', name, explanation, ...during };
  }
  const doubt = found.find(({ kind }) => kind !== 'fault-missing' && kind !== 'idle');
  if (doubt !== undefined) return { kind: 'undecided', reason: doubt.reason };
  const open = Object.entries(checkers).filter(
    // Too few operations of some kind is a fact about the run, not about the system.
    ([name, { valid }]) => valid === 'unknown' && known.get(name)?.judges !== 'run',
  );
  // Faults may leave clients without any response. One such test among many is harmless; a hunt
  // with no others shows nothing.
  const unknown = open.find(([, { provesNothing }]) => provesNothing !== true);
  const isIdle = open.length > 0 || found.some(({ kind }) => kind === 'idle');
  if (unknown === undefined) return { kind: isIdle ? 'idle' : 'passed' };
  const [name, { reason = 'it does not know', leads }] = unknown;
  return { kind: 'undecided', reason: leads ? reason : `${name}: ${reason}` };
}

function byChecker(name: string, { reason = '', anomalies }: CheckResult): Verdict {
  const [first] = anomalies ?? [];
  const explanation = first?.explanation ?? reason;
  if (name === 'invariants') {
    return { kind: 'failed', by: 'invariant', name: first?.name ?? name, explanation };
  }
  if (name !== 'log-pattern') return { kind: 'failed', by: 'checker', name, explanation };
  return { kind: 'failed', by: 'crash', name: sameCrash(reason), explanation };
}

/** Replaces node names by `n`, and other numbers by 0. */
export const withoutNumbers = (text: string): string =>
  text.replace(/\bn\d+\b/g, 'n').replace(/\d+/g, '0');

/**
 * Normalizes a crash message: the same assertion failing at another node or index is the same
 * failure.
 */
export const sameCrash = (error: string): string => withoutNumbers(error).slice(0, 120);

const moreLines = ', and 0 more lines';

/**
 * A panic is the same failure however many lines match after it. Stored names may end with that
 * count, whole or cut off.
 */
function withoutLineCount(name: string): string {
  const at = name.lastIndexOf(',');
  return at >= 0 && moreLines.startsWith(name.slice(at)) ? name.slice(0, at) : name;
}

interface Named {
  readonly by: FoundBy;
  readonly name: string;
  readonly signature?: string | undefined;
}

/**
 * The name of a panic lacks its message. Its signature has that, and a source line, which an edit
 * may have moved.
 */
const isAlike = (a: Named, b: Named): boolean =>
  b.by === 'crash' && a.signature !== undefined && b.signature !== undefined
    ? isSameCrash(a.signature, b.signature)
    : a.by === b.by && withoutLineCount(a.name) === withoutLineCount(b.name);

/**
 * Whether a verdict shows this failure, possibly among others: the same checker, invariant,
 * liveness rule or crash message.
 */
export const isSameFailure = (verdict: Verdict, failure: Named): boolean =>
  verdict.kind === 'failed' && (verdict.symptoms ?? [verdict]).some((one) => isAlike(one, failure));

/** The distinct failures of a run; none unless it failed. */
export function symptomsIn(verdict: Verdict): readonly Symptom[] {
  if (verdict.kind !== 'failed') return [];
  if (verdict.symptoms !== undefined) return verdict.symptoms;
  const { by, name, explanation, signature } = verdict;
  const identity = { ...ruleIdentity(by, name), ...(signature && { signature }) };
  return [{ by, name, explanation, ...signed(identity) }];
}

export const signed = (identity: FailureIdentity): Pick<Symptom, 'signature' | 'identity'> => ({
  signature: identity.signature,
  identity,
});

/** The failures as results store them. */
export const storedSymptoms = (verdict: Verdict): Omit<Symptom, 'identity'>[] =>
  symptomsIn(verdict).map((symptom) => {
    const { identity: _, ...stored } = symptom;
    return stored;
  });

/** The untested claims that no other reason explains. */
function untested({ verdict, claims, checkers, findings: found }: Checked) {
  const hasEndedEarly = found.some(({ kind }) => kind === 'interrupted');
  if (hasEndedEarly || verdict.kind === 'failed') return [];
  const gaps = gapsOfRun(claims).filter(({ kind, name, observation: { cause } }) =>
    kind === 'checker'
      ? checkers[name]?.valid === true
      : found.every((finding) => finding.cause !== cause),
  );
  return gapTexts(gaps).map((reason) => ({ valid: 'unknown', reason }) as const);
}

/** The verdict as `results.json` has it. A single run must have tested all of its claims. */
export function outcomeOf(run: Checked, stopsAtAnomaly = false) {
  const { checkers, findings: found } = run;
  const checked = Object.entries(checkers).map(([name, { valid, reason, anomalies = [] }]) => ({
    valid,
    anomalies,
    reason: reason ?? `${name} is ${String(valid)}`,
  }));
  const all = [...checked, ...found, ...untested(run)];
  const valid = worst(all.map((one) => one.valid));
  // A test that stops at a violation leaves the other checks without evidence.
  const hasStopped =
    (stopsAtAnomaly ? valid : checkers['invariants']?.valid) === false &&
    found.some(({ kind }) => kind === 'interrupted');
  const worstFirst = all
    .filter((one) => (hasStopped ? one.valid === false : one.valid !== true))
    .toSorted((a, b) => weightOf(b) - weightOf(a));
  return {
    valid,
    exitCode: exitCodeOfRun(run, valid),
    reasons: worstFirst.map(({ reason }) => reason),
  };
}

/**
 * A single run must also show what one test among many may lack: every kind of operation and fault.
 */
function exitCodeOfRun({ verdict, checkers, findings }: Checked, valid: Valid): number {
  const failures = [
    ...(verdict.kind === 'failed' ? [verdict.by] : []),
    // A fatal log line counts as the violation of its checker.
    ...(failedChecker(checkers) === undefined ? [] : ['checker']),
    ...(findings.some(({ rule }) => rule !== undefined) ? ['liveness'] : []),
  ];
  if (failures.length > 0) return exitCodeOfFailures(failures, 'run');
  return worstExitCode([exitCodeOf(verdict), valid === true ? exitCodes.valid : exitCodes.unknown]);
}

/**
 * The exit code of the failures that these detectors found. A crash outranks a stall in a batch of
 * tests. In a single run, a crash from which the cluster did not recover has the code of the stall.
 */
export function exitCodeOfFailures(detectors: readonly string[], scope: 'run' | 'batch'): number {
  const yieldsToStall = scope === 'run' && detectors.includes('liveness');
  const isStall = detectors.every((by) => by === 'liveness' || (by === 'crash' && yieldsToStall));
  return isStall ? exitCodes.notRecovered : exitCodes.violation;
}

type Ruling = { readonly kind: Verdict['kind']; readonly by?: FoundBy };

export function exitCodeOf({ kind, by = 'checker' }: Ruling): number {
  if (kind === 'failed') return exitCodeOfFailures([by], 'batch');
  return kind === 'passed' ? exitCodes.valid : exitCodes.unknown;
}

/**
 * The exit codes, most severe first. No problem of the harness or the input hides a failure of a
 * system.
 */
export const exitCodesBySeverity: readonly number[] = [
  exitCodes.violation,
  exitCodes.notRecovered,
  exitCodes.harnessFailure,
  exitCodes.badInput,
  exitCodes.interrupted,
  exitCodes.unknown,
  exitCodes.valid,
];

/** The most severe code. An unknown code is inconclusive, and so is an empty list. */
export function worstExitCode(codes: readonly number[]): number {
  const listed = codes.map((code) =>
    exitCodesBySeverity.includes(code) ? code : exitCodes.unknown,
  );
  return exitCodesBySeverity.find((code) => listed.includes(code)) ?? exitCodes.unknown;
}

/**
 * Returns the worst exit code of many tests. Idle ones are skipped, but prove nothing by
 * themselves.
 */
export const exitCodeOfMany = (verdicts: readonly Ruling[]): number =>
  worstExitCode(verdicts.filter(({ kind }) => kind !== 'idle').map(exitCodeOf));

/** The field `valid` of a result with this exit code. */
export function validityOf(exitCode: number): Valid {
  if (exitCode === exitCodes.violation || exitCode === exitCodes.notRecovered) return false;
  return exitCode === exitCodes.valid || 'unknown';
}
