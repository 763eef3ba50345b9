/**
 * The distinct failures of a run. A signature is one readable line that identifies a failure across
 * seeds, nodes and shrinking:
 *
 *     crash: called `Option::unwrap()` on a `None` value (src/log.rs:88)
 *     checker linearizable: stale-read
 *     assertion: the commit index never decreases
 *     liveness: healed-cluster-serves
 *
 * Fault kinds and ordinary log lines are not part of it, because most of them are incidental. A
 * known failure can require them.
 */

import { assertionMessageOf } from '#checkers/assertions';
import type { Anomaly, CheckResult } from '#checkers/checker';
import { isOfDelivery } from '#checkers/invariants/deliveries';
import { exitCodes } from '#packages/core/errors';
import {
  anomalyIdentity,
  assertionIdentity,
  type FailureIdentity,
  ruleIdentity,
} from '#packages/core/failure-identity';
import { asLine, stableText } from '#packages/core/stable-text';
import type { Results } from '#reports/run/results';
import type { NodeEnd } from '../../sim/process.ts';
import { oldDataSurvives } from '../rules/old-data.ts';
import type { FinishedRun } from './check.ts';
import { crashesIn, signedCrash } from './crash.ts';
import type { Finding } from './findings.ts';
import {
  type CheckResults,
  type Symptom,
  sameCrash,
  signed,
  symptomsIn,
  type Verdict,
  verdictOf,
} from './verdict.ts';

function identityOf(checker: string, anomaly: Anomaly): FailureIdentity {
  const { name, signature = name } = anomaly;
  if (checker === 'invariants') return { ...ruleIdentity('invariant', signature), rule: name };
  if (checker === 'assertions')
    return assertionIdentity(anomaly.signature ?? asLine(assertionMessageOf(anomaly)));
  return anomalyIdentity(checker, signature);
}

/** A known failure of the workload's keys also covers the sentinel. */
const signatureInHistory = (anomaly: Anomaly): string =>
  identityOf(anomaly.name === 'lost-write' ? 'lost-writes' : 'linearizable', anomaly).signature;

export function symptomsOf(checker: string, result: CheckResult): Symptom[] {
  const { reason = '', anomalies = [] } = result;
  const by = checker === 'invariants' ? 'invariant' : 'checker';
  const unlisted = (what: string): Symptom => ({
    by,
    name: checker,
    explanation: reason,
    ...signed(anomalyIdentity(checker, what || 'violation')),
  });
  if (anomalies.length === 0) return [unlisted(stableText(reason.replace(`${checker}: `, '')))];
  return [
    ...anomalies.map(
      (anomaly): Symptom => ({
        by,
        name: by === 'invariant' ? anomaly.name : checker,
        explanation: anomaly.explanation,
        ...(anomaly.brief && { brief: anomaly.brief }),
        ...signed(identityOf(checker, anomaly)),
        ...(by === 'invariant' &&
          anomaly.signature && {
            broaderSignature: ruleIdentity(by, anomaly.name).signature,
          }),
        // A known failure may also spell out the values of an assertion's message.
        ...(checker === 'assertions' &&
          anomaly.signature && {
            broaderSignature: assertionIdentity(asLine(assertionMessageOf(anomaly))).signature,
          }),
        ...(checker === oldDataSurvives.name && { broaderSignature: signatureInHistory(anomaly) }),
      }),
    ),
    // A checker lists only its first anomalies, but may count all.
    ...Object.keys(result['anomalyCounts'] ?? {})
      .filter((name) => anomalies.every((anomaly) => anomaly.name !== name))
      .map(unlisted),
  ];
}

/** When state machines have stopped, because they rejected an entry or a snapshot. */
const rejectionsMs = ({ invariants }: CheckResults): number[] =>
  (invariants?.anomalies ?? [])
    .filter(({ name }) => isOfDelivery(name))
    .map(({ events }) => (events?.at(-1)?.timeNs ?? Infinity) / 1e6);

/** A crash or a stopped state machine explains every later stall. */
const stallSymptoms = (found: readonly Finding[], crashMs: number): Symptom[] =>
  found.flatMap(({ rule, reason, duringNs }) =>
    rule === undefined || (duringNs?.[1] ?? Number.MAX_VALUE) / 1e6 >= crashMs
      ? []
      : {
          by: 'liveness',
          name: rule,
          explanation: reason,
          ...signed(ruleIdentity('liveness', rule)),
        },
  );

/**
 * The verdict with all distinct failures of its run. Of several crashes it names the earliest, as
 * the report's headline does.
 */
export async function withSymptoms(
  verdict: Verdict,
  run: FinishedRun,
  checkers: CheckResults,
  found: readonly Finding[],
): Promise<Verdict> {
  if (verdict.kind !== 'failed') return verdict;
  const crashes = await crashesIn(run, { checkers });
  const blamed = crashes.filter(({ unsupported }) => !unsupported);
  const all = [
    ...Object.entries(checkers).flatMap(([name, result]) =>
      result.valid === false && name !== 'log-pattern' ? symptomsOf(name, result) : [],
    ),
    ...blamed.map(({ identity, explanation, reason }): Symptom => {
      const name = explanation === verdict.explanation ? verdict.name : sameCrash(reason);
      return {
        by: 'crash',
        name,
        explanation,
        ...signed(identity),
      };
    }),
    ...stallSymptoms(
      found,
      Math.min(...crashes.map(({ crash }) => crash.timeMs ?? 0), ...rejectionsMs(checkers)),
    ),
  ];
  const first = all.find(({ by }) => by === verdict.by);
  if (first === undefined) return verdict;
  const others = Object.entries(checkers).filter(([, { valid }]) => valid !== false);
  const withheld = found.filter(({ kind }) => kind === 'withheld');
  const rest = verdictOf(Object.fromEntries(others), withheld);
  const hasDoubt = rest.kind === 'undecided' && all.every(({ by }) => by === 'checker');
  return { ...verdict, ...failedWith(first, all), ...(hasDoubt && { doubt: rest.reason }) };
}

/** The first failures that a simulation saw while it ran. */
export interface Watched {
  /** Of a built-in algorithm's invariants. */
  readonly violation?: Symptom | undefined;
  readonly crash?: NodeEnd | undefined;
  /** The protocol events before that crash. */
  readonly crashContext?: readonly string[] | undefined;
}

/**
 * Returns the verdict, reported by the violation or crash that the simulation saw first, since the
 * other failures may be its effects. A crash counts only with `blamesCrash`.
 */
export function withEarliest(
  verdict: Verdict,
  { watched = {}, invariants }: FinishedRun,
  blamesCrash: boolean,
): Verdict {
  const { violation, crash, crashContext } = watched;
  const symptoms = symptomsIn(verdict);
  if (violation !== undefined) return failedWith(violation, symptoms);
  if (crash === undefined || !blamesCrash) return verdict;
  const violatedNs = invariants?.anomalies?.[0]?.events?.at(-1)?.timeNs ?? Infinity;
  const earlier = symptoms.find(({ by }) => by === 'invariant' && violatedNs <= crash.timeNs);
  return failedWith(earlier ?? crashSymptom(crash, symptoms, crashContext), symptoms);
}

/** Says more than the record in the history. Repro files identify the failure by this name. */
const crashSymptom = (
  { node, error, during }: NodeEnd,
  checked: readonly Symptom[],
  context: readonly string[] = [],
): Symptom => ({
  by: 'crash',
  ...signedCrash(error),
  ...checked.find(({ by }) => by === 'crash'),
  name: sameCrash(error),
  explanation: [
    `${node} ended itself: ${error}`,
    ...(during === undefined ? [] : [`It was handling ${during}`]),
    ...context,
  ].join('\n'),
});

/** The verdict of a run that is reported by its failure `first`. */
export function failedWith(first: Symptom, others: readonly Symptom[] = []) {
  const bySignature = Map.groupBy([first, ...others], ({ signature }) => signature);
  const symptoms = [...bySignature.values()].flatMap((same) => same.slice(0, 1));
  const { by, name, explanation, signature } = first;
  return { kind: 'failed', by, name, explanation, signature, symptoms } as const;
}

/**
 * A report leads with what clients observed. That is the same story as the run's first failure if
 * that is an anomaly too, or if a built-in algorithm has run on to show the effect of its
 * violation.
 */
function isToldAlready({ by, name, signature }: Partial<Symptom>, results: Results): boolean {
  if (results.failure?.signature !== signature) return false;
  const isBuiltin = results.checkers['invariants']?.['corners'] !== undefined;
  return results.failures?.length === 1 || isBuiltin || (by === 'checker' && name !== 'assertions');
}

/** The results without the run's other violations, for a report about one of several failures. */
export function narrowedTo(signature: string | undefined, results: Results): Results {
  const failure = results.failures?.find((one) => one.signature === signature);
  if (failure === undefined || isToldAlready(failure, results)) return results;
  const checkers = Object.entries(results.checkers).flatMap(([name, result]) => {
    if (result.valid !== false) return [[name, result] as const];
    if (name === 'log-pattern') return failure.by === 'crash' ? [[name, result] as const] : [];
    if (symptomsOf(name, result).every((one) => one.signature !== signature)) return [];
    const anomalies = result.anomalies?.filter(
      (one) => identityOf(name, one).signature === signature,
    );
    return [[name, { ...result, ...(anomalies && { anomalies }) }] as const];
  });
  const exitCode = failure.by === 'liveness' ? exitCodes.notRecovered : results.exitCode;
  const omitted = Object.entries(results.checkers)
    .filter(([name]) => checkers.every(([kept]) => kept !== name))
    .map(([, { reason }]) => reason);
  const reasons = results.reasons.filter((reason) => !omitted.includes(reason));
  return { ...results, exitCode, failure, reasons, checkers: Object.fromEntries(checkers) };
}
