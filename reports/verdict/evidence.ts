/**
 * The operations that prove an anomaly, with invocations and completions paired and made printable.
 */

import { callText } from 'porcupine-ts/call-text';
import type { Anomaly, AnomalyCycle } from '#checkers/checker';
import type { Operation } from '#packages/core/history/operation';
import { isRefusal } from '#packages/core/history/refusal';
import { withoutInvariantId } from '#packages/core/invariant-catalogue';
import type { Attempt, Attempts } from '#packages/core/metrics/attempts';
import { plain, shorten, show } from '../kit/text.ts';
import type { Harm } from '../run/results.ts';
import type { EvidenceOperation, ReportAnomaly } from '../run/types.ts';

/** More operations than this explain nothing; those nearest to the impossible one are kept. */
const operationsMax = 60;

/** Longer explanations are truncated. */
const explanationMax = 4000;

/** The printable parts of an operation. A response that repeats the request is undefined. */
function partsOf({ invoke, completion, outcome }: Attempt) {
  const key = invoke.key === undefined ? '' : show(invoke.key, 40).replace(/^"(.*)"$/, '$1');
  const request = invoke.value === null ? '' : show(invoke.value);
  const response = responseOf(completion, outcome);
  return { key, request, response: response === request ? undefined : response };
}

/** The request and, for a failed precondition or a success with a result, the response. */
export function describe(attempt: Attempt): string {
  const { key, request, response } = partsOf(attempt);
  return callText([key, request], response);
}

function responseOf(
  completion: Attempt['completion'],
  outcome: Attempt['outcome'],
): string | undefined {
  if (completion === undefined) return undefined;
  if (isRefusal(completion)) return 'refused';
  return outcome === 'ok' && completion.value !== undefined ? show(completion.value) : undefined;
}

/** `read k1 → 3`: how every report writes an operation. */
export const operationText = (attempt: Attempt): string =>
  callText([shorten(plain(attempt.invoke.f), 40), describe(attempt)]);

/**
 * Longer responses, such as all elements of a set, do not fit into a sentence; the checker's
 * explanation names the wrong part.
 */
const quotedTextMax = 80;

export const isTooLongToQuote = (text: string): boolean => text.length > quotedTextMax;

const firstWordsMax = 400;

/**
 * The first line of an explanation that says what is wrong. Lines before it only introduce
 * transactions, and are abbreviated.
 */
export function explanationSummary(explanation: string): string {
  const lines = explanation.split('\n');
  const names = lines.map((line) => /^T\d+ is operation \d+ of process \w+/.exec(line)?.[0]);
  const at = Math.max(0, names.indexOf(undefined));
  const line = lines[at] ?? '';
  const who = names.slice(0, at).join(', ');
  return shorten(plain(at === 0 ? line : `${line.replace(/\.$/, '')} (${who}).`), firstWordsMax);
}

/** Attempts by the index of either half. */
export type AttemptIndex = ReadonlyMap<number, Attempt>;

/**
 * Only of the operations that anomalies name: a map of a million entries for three of them would be
 * a waste.
 */
export function indexAttempts(attempts: Attempts, anomalies: readonly Anomaly[]): AttemptIndex {
  const wanted = new Set(anomalies.flatMap((one) => one.operations.map((op) => op.index)));
  const found = new Map<number, Attempt>();
  if (wanted.size === 0) return found;
  for (const attempt of attempts.among(wanted)) {
    const { invoke, completion } = attempt;
    found.set(invoke.index, attempt);
    if (completion !== undefined) found.set(completion.index, attempt);
  }
  return found;
}

/** Wraps an operation that belongs to no attempt, such as one of the nemesis. */
const alone = (op: Operation): Attempt => ({
  invoke: op,
  completion: op,
  outcome: op.type === 'invoke' ? 'info' : op.type,
});

/** The illegal operation, if the checker names one. */
const impossibleOf = (anomaly: Anomaly, attempts: readonly Attempt[]): Attempt | undefined =>
  anomaly.impossible === undefined
    ? undefined
    : attempts.find(
        ({ invoke, completion }) =>
          invoke.index === anomaly.impossible || completion?.index === anomaly.impossible,
      );

/** The successes that completed before the operation was invoked, newest first. */
const allBefore = (
  operations: readonly EvidenceOperation[],
  blamed: EvidenceOperation,
): readonly EvidenceOperation[] =>
  operations
    .filter(({ outcome, endMs }) => outcome === 'ok' && (endMs ?? Infinity) < blamed.startMs)
    .toSorted((a, b) => (b.endMs ?? 0) - (a.endMs ?? 0));

/**
 * The operation that shows an anomaly, and the last one before it that it contradicts. If the
 * checker blames an update without a result, it is a later operation that shows it.
 */
export function contradictionIn(
  operations: readonly EvidenceOperation[],
): Pick<Harm, 'before' | 'observed'> {
  const blamed = operations.find(({ impossible }) => impossible) ?? operations.at(-1);
  if (blamed === undefined) return {};
  const later = operations.find(({ startMs }) => startMs > (blamed.endMs ?? Infinity));
  if (later !== undefined && blamed.response === undefined)
    return { before: blamed, observed: later };
  const [before] = allBefore(operations, blamed);
  return { ...(before && { before }), observed: blamed };
}

/** Those of them that no other one followed: each may have been the last to take effect. */
export function latestPredecessors(
  operations: readonly EvidenceOperation[],
  blamed: EvidenceOperation,
): readonly EvidenceOperation[] {
  const before = allBefore(operations, blamed);
  const newestStart = Math.max(...before.map(({ startMs }) => startMs));
  return before.filter(({ endMs }) => (endMs ?? Infinity) >= newestStart);
}

/** An operation as reports show it. */
export function operationOf(attempt: Attempt, impossible: boolean): EvidenceOperation {
  const { invoke, completion, outcome } = attempt;
  const error = completion?.error;
  const { key, request, response } = partsOf(attempt);
  const subject = key || request;
  const kind = outcome !== 'ok' ? 'refused' : completion?.value === null ? 'null' : 'value';
  return {
    index: invoke.index,
    process: invoke.processName ?? String(invoke.process),
    node: plain(completion?.node ?? invoke.node ?? ''),
    text: operationText(attempt),
    f: shorten(plain(invoke.f), 40),
    ...(subject !== '' && { subject }),
    ...(response !== undefined && { response: kind }),
    outcome,
    ...(error === undefined ? {} : { error: shorten(plain(error), 200) }),
    ...(completion?.rawResponse && { rawResponse: shorten(plain(completion.rawResponse), 320) }),
    startMs: invoke.time / 1e6,
    endMs: outcome === 'info' || completion === undefined ? null : completion.time / 1e6,
    impossible,
  };
}

/** The anomaly in the form that a report shows, without its scene. */
export function reportAnomaly(
  checker: string,
  anomaly: Anomaly,
  byIndex: AttemptIndex,
): ReportAnomaly {
  const named = anomaly.operations.map((op) => byIndex.get(op.index) ?? alone(op));
  const attempts = [...new Map(named.map((one) => [one.invoke.index, one])).values()].sort(
    (a, b) => a.invoke.time - b.invoke.time || a.invoke.index - b.invoke.index,
  );
  const impossible = impossibleOf(anomaly, attempts);
  // Without an illegal operation, the latest ones show the contradiction best.
  const centre = impossible?.invoke.time ?? attempts.at(-1)?.invoke.time ?? 0;
  const near = new Set(
    [...attempts]
      .sort((a, b) => Math.abs(a.invoke.time - centre) - Math.abs(b.invoke.time - centre))
      .slice(0, operationsMax),
  );
  return {
    checker: plain(checker),
    name: plain(withoutInvariantId(anomaly.name)),
    // Line breaks may structure an explanation.
    explanation: shorten(anomaly.explanation.split('\n').map(plain).join('\n'), explanationMax),
    operations: attempts
      .filter((one) => near.has(one))
      .map((one) => operationOf(one, one === impossible)),
    left: attempts.length - near.size,
    ...(anomaly.cause === undefined ? {} : { cause: plain(anomaly.cause) }),
    ...(anomaly.assumes && { assumes: anomaly.assumes.map(plain) }),
    ...(anomaly.events === undefined ? {} : { events: anomaly.events }),
    ...(anomaly.cycle === undefined ? {} : { cycle: printable(anomaly.cycle) }),
  };
}

/** A transaction in a drawing; the whole is in the table. */
const drawnTextMax = 200;

const printable = ({ transactions, dependencies }: AnomalyCycle): AnomalyCycle => ({
  transactions: transactions.map((one) => ({
    ...one,
    name: plain(one.name),
    text: shorten(plain(one.text), drawnTextMax),
  })),
  dependencies: dependencies.map((one) => ({
    ...one,
    label: shorten(plain(one.label), drawnTextMax),
  })),
});
