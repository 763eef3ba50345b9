/**
 * Classifies a failure by what it did to clients, from the checkers' witnesses and the final reads.
 */

import { failedAssertion } from '#checkers/assertions';
import { type Anomaly, type CheckResult, weightOf } from '#checkers/checker';
import type { History, Operation } from '#packages/core/history/operation';
import { type Attempt, attemptsOf } from '#packages/core/metrics/attempts';
import { clientErrors } from '#packages/core/metrics/client-errors';
import { isReadOnly } from '#packages/core/metrics/read-only';
import type { Extent, Harm } from '../run/results.ts';
import type { EvidenceOperation } from '../run/types.ts';
import { isStaleRead } from './anomaly-name.ts';
import { contradictionIn, indexAttempts, operationOf, reportAnomaly } from './evidence.ts';
import { divergenceOf } from './final-reads.ts';
import { spanOf } from './scene.ts';

export type Checkers = Readonly<Record<string, CheckResult>>;

/** Checkers of what the nodes report about themselves, which clients need not have observed. */
const internal = new Set(['invariants', 'assertions', 'log-pattern']);

/** The checker with the worst violation, preferring those that clients observed. */
export const worstChecker = (checkers: Checkers): [string, CheckResult] | undefined =>
  Object.entries(checkers)
    .filter(([, { valid }]) => valid === false)
    .toSorted(
      ([a, one], [b, other]) =>
        weightOf(other) - weightOf(one) || Number(internal.has(a)) - Number(internal.has(b)),
    )[0];

const numberIn = (from: unknown, name: string): number | undefined => {
  const value: unknown = Object(from)[name];
  return typeof value === 'number' ? value : undefined;
};

function extentOf(result: CheckResult, { name }: Anomaly): { extent?: Extent } {
  const [lost, keys] = [numberIn(result, 'lost'), numberIn(result, 'illegalKeys')];
  if (lost !== undefined && (name === 'lost' || name === 'lost-write')) {
    const of = numberIn(result, 'checked') ?? numberIn(result, 'acknowledged');
    // An indeterminate write that was once read can be lost too.
    return {
      extent: { count: lost, ...(of !== undefined && of >= lost && { of }), unit: 'write' },
    };
  }
  const of = numberIn(result, 'keys') ?? 1;
  if (keys !== undefined) return of > 1 ? { extent: { count: keys, of, unit: 'key' } } : {};
  const count = numberIn(result['anomalyCounts'], name) ?? 1;
  return count > 1 ? { extent: { count, unit: 'occurrence' } } : {};
}

/** The successful operation that completed at this time. */
function completedAt(history: History, timeMs: number): EvidenceOperation | undefined {
  const found = history.find(({ type, time }) => type === 'ok' && time / 1e6 === timeMs);
  const attempts: Iterable<Attempt> = found
    ? attemptsOf(history).among(new Set([found.index]))
    : [];
  const [attempt] = attempts;
  return attempt && operationOf(attempt, true);
}

/** The operation that shows the anomaly, and the last one before it that it contradicts. */
function witnessOf(
  anomaly: Anomaly,
  history: History,
): Pick<Harm, 'before' | 'observed' | 'betweenMs'> {
  const attempts = attemptsOf(history.length === 0 ? anomaly.operations : history);
  const { operations } = reportAnomaly(
    '',
    { ...anomaly, explanation: '' },
    indexAttempts(attempts, [anomaly]),
  );
  const { before: contradicted, observed: blamed } = contradictionIn(operations);
  const { lostBetweenMs } = anomaly;
  if (lostBetweenMs !== undefined) {
    const before = operations.find(({ endMs }) => endMs === lostBetweenMs[0]);
    const observed = completedAt(history, lostBetweenMs[1]) ?? blamed;
    return { ...(before && { before }), ...(observed && { observed }), betweenMs: lostBetweenMs };
  }
  const span = spanOf(operations, anomaly);
  if (span === undefined) return {};
  if (blamed === undefined)
    return { betweenMs: [(anomaly.events?.[0]?.timeNs ?? span.fromMs * 1e6) / 1e6, span.toMs] };
  // The first operation of a lost element's witness is its write.
  const first = operations.find(
    (one) => one.outcome === 'ok' && one !== blamed && !one.f.startsWith('read'),
  );
  const before = anomaly.name === 'lost' ? first : contradicted;
  const fromMs = Math.min(before?.endMs ?? Infinity, span.fromMs);
  return { ...(before && { before }), observed: blamed, betweenMs: [fromMs, span.toMs] };
}

/** When an anomaly showed, or else when the last of its operations was recorded. */
export function shownAtMs(anomaly: Anomaly, history: History): number | undefined {
  const lastNs = anomaly.operations.reduce((ns, { time }) => Math.max(ns, time), -Infinity);
  return (
    witnessOf(anomaly, history).betweenMs?.[1] ?? (lastNs > -Infinity ? lastNs / 1e6 : undefined)
  );
}

const writtenBy = ({ f, value }: Operation): unknown =>
  f === 'write' ? value : f === 'cas' && Array.isArray(value) ? value[1] : undefined;

/**
 * For a read of a register: the write of the value that it returned, if no other operation may have
 * written it.
 */
function sourceOf(
  { before, observed }: Pick<Harm, 'before' | 'observed'>,
  history: History,
): Pick<Harm, 'source'> {
  const attempts = attemptsOf(history);
  const [read] = observed === undefined ? [] : attempts.among(new Set([observed.index]));
  const { f, key, value, time = 0 } = read?.completion ?? {};
  if (f !== 'read' || typeof value === 'object' || value === undefined) return {};
  const writes = history.filter(
    (op) => op.type === 'invoke' && op.key === key && op.time < time && writtenBy(op) === value,
  );
  const [write, other] = [...attempts.among(new Set(writes.map(({ index }) => index)))].filter(
    ({ outcome }) => outcome !== 'fail',
  );
  const isKnown =
    write?.outcome === 'ok' && other === undefined && write.invoke.index !== before?.index;
  return isKnown ? { source: operationOf(write, false) } : {};
}

/**
 * Whether the checker blames a write that a later read missed, by returning the initial value or
 * that of an earlier write.
 */
function missesBlamedWrite({ before, observed, source }: Omit<Harm, 'kind'>): boolean {
  if (!before?.impossible || !['write', 'delete'].includes(before.f) || observed === undefined)
    return false;
  const isInitial = observed.f === 'read' && observed.response === 'null';
  return isInitial || (source?.endMs ?? Infinity) < before.startMs;
}

/**
 * Undefined if no checker found a violation. Without the history, the final reads are not compared.
 */
export function harmOf(checkers: Checkers, history: History = []): Harm | undefined {
  const [checker, result] = worstChecker(checkers) ?? [];
  if (result === undefined) return undefined;
  const [anomaly] = result.anomalies ?? [];
  if (anomaly === undefined) return { kind: 'other' };
  const witness = witnessOf(anomaly, history);
  const found = { ...extentOf(result, anomaly), ...witness, ...sourceOf(witness, history) };
  const assertion = checker === 'assertions' ? failedAssertion(result, anomaly) : undefined;
  if (assertion !== undefined) return { kind: 'other', ...found, assertion };
  const { replicas, lostBetweenMs, name } = anomaly;
  if (lostBetweenMs !== undefined) {
    const isDivergent = replicas !== undefined && result['divergent'] === result['lost'];
    return {
      kind: isDivergent ? 'divergent-replicas' : 'lost-write',
      ...found,
      ...(replicas && { replicas }),
    };
  }
  const divergence = divergenceOf(anomaly, history);
  if (divergence !== undefined) {
    const { extent: _, ...rest } = found;
    return { kind: 'divergent-replicas', ...rest, ...divergence };
  }
  if (name === 'lost') return { kind: 'lost-write', ...found };
  return {
    kind: isStaleRead(anomaly) || missesBlamedWrite(found) ? 'stale-read' : 'other',
    ...found,
  };
}

/** The liveness properties whose violation means that clients were not served. */
const outages = new Set(['healed-cluster-serves', 'data-is-readable', 'calm-majority-serves']);

export interface Stall {
  /** The liveness property. */
  readonly name: string;
  readonly duringNs?: readonly [from: number, to: number] | undefined;
  /** Set if only these operations failed. */
  readonly only?: 'reads' | 'writes' | undefined;
}

/**
 * The acknowledged writes that no final read could check. `isFinal`: nothing succeeded after the
 * outage began.
 */
function unreadableWrites(checkers: Checkers, isFinal: boolean): { extent?: Extent } {
  const losses = checkers['lost-writes'];
  // The checkers of sets, queues and logs count the writes themselves.
  const acknowledged = Math.max(
    0,
    ...Object.values(checkers).map((one) => numberIn(one, 'acknowledged') ?? 0),
  );
  const count = numberIn(losses, 'unreadable') ?? (isFinal ? acknowledged : 0);
  const of = Math.max(count, numberIn(losses, 'checked') ?? 0);
  return count > 0 ? { extent: { count, of, unit: 'write' } } : {};
}

/** The harm of a liveness failure. */
export function harmOfStall(
  { name, duringNs, only }: Stall,
  checkers: Checkers,
  whole: History,
): Harm {
  const kind = outages.has(name)
    ? 'unavailability'
    : name === 'nodes-end-alike'
      ? 'divergent-replicas'
      : 'other';
  if (duringNs === undefined) return { kind };
  const [fromNs, toNs] = duringNs;
  if (kind !== 'unavailability') return { kind, betweenMs: [fromNs / 1e6, toNs / 1e6] };
  const history = only ? whole.filter((op) => isReadOnly(op) === (only === 'reads')) : whole;
  const during = history.filter(({ time }) => time >= fromNs && time <= toNs);
  const [frequent] = clientErrors(during);
  // If other nodes served meanwhile, the last success says nothing about when the outage began.
  const isTotal = during.every(({ type, process }) => type !== 'ok' || process === 'nemesis');
  const last = isTotal
    ? history.findLast(({ type, time }) => type === 'ok' && time < fromNs)
    : undefined;
  const before = last && completedAt(whole, last.time / 1e6);
  return {
    kind,
    ...unreadableWrites(checkers, whole.findLast(({ type }) => type === 'ok') === last),
    ...(before && { before: { ...before, impossible: false } }),
    ...(frequent && { error: frequent.error }),
    betweenMs: [(last?.time ?? fromNs) / 1e6, toNs / 1e6],
  };
}
