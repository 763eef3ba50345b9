/** Checks some transactions through their translation into list-append. */

import type { Pair } from '#packages/core/history/pairs';
import type { Anomaly, CheckResult } from '../checker.ts';
import { Found } from '../found.ts';
import { linesOf } from '../objects/findings.ts';
import { type Budget, LimitReached } from '../transactions/budget.ts';
import { judge } from '../transactions/judge.ts';
import { listTransactions } from '../transactions/list-append.ts';
import { type ConsistencyModel, consistencyModel, forbids } from '../transactions/models.ts';
import { phantoms } from './phantoms.ts';
import { asListAppend, type CountReads } from './translate.ts';
import { rowWording } from './words.ts';

export interface Task {
  readonly models: readonly ConsistencyModel[];
  readonly budget: Budget;
}

/** The verdict of several parts of a history. */
export function combined(results: readonly CheckResult[]): CheckResult {
  const found = new Found();
  for (const { anomalies = [] } of results) for (const one of anomalies) found.addAnomaly(one);
  const decisive =
    results.find(({ valid }) => valid === false) ??
    results.find(({ valid, provesNothing }) => valid === 'unknown' && !provesNothing) ??
    results.find(({ valid }) => valid === true) ??
    results[0];
  return { valid: 'unknown', ...decisive, anomalies: found.anomalies };
}

function checkReads(
  all: readonly Pair[],
  counted: CountReads,
  reads: 'predicates' | 'items',
  { models, budget }: Task,
): CheckResult {
  const byIndex = new Map(all.map((pair) => [pair.invoke.index, pair]));
  // The other details name the models that hold for items, which says nothing about predicates.
  const {
    valid,
    reason,
    provesNothing,
    limitedBy,
    anomalies = [],
  } = judge(asListAppend(all, counted, reads, budget), {
    kind: listTransactions({}, rowWording(byIndex)),
    models,
    timeLimitMs: Math.ceil(budget.leftMs),
    // Reads share their values, so the usual estimate would be too high. The heap guard applies.
    memoryLimitBytes: Infinity,
    nowMs: budget.nowMs,
    focusFrom: 0,
  });
  if (limitedBy !== undefined) throw new LimitReached(limitedBy);
  const renamed = (text: string): string =>
    reads === 'items'
      ? text
      : text.replaceAll('G2-item', 'G2').replace(/\s?This rules out [^.]*\./g, '');
  const recorded = (anomaly: Anomaly): Anomaly => ({
    ...anomaly,
    name: renamed(anomaly.name),
    explanation: renamed(anomaly.explanation),
    operations: linesOf(anomaly.operations.flatMap(({ index }) => byIndex.get(index) ?? [])),
  });
  return {
    valid,
    anomalies: anomalies.map(recorded),
    ...(reason !== undefined && { reason: renamed(reason) }),
    ...(provesNothing && { provesNothing }),
  };
}

/** Adya's repeatable read constrains only anti-dependencies on items. */
const repeatableRead = consistencyModel('repeatable-read');
const forPredicates = (model: ConsistencyModel): ConsistencyModel =>
  model === repeatableRead ? consistencyModel('monotonic-atomic-view') : model;

export const allowsPhantoms = ({ models }: Task): boolean =>
  models.map(forPredicates).every((one) => !forbids(one, 'internal') && !forbids(one, 'G-single'));

export function checkBatch(all: readonly Pair[], counted: CountReads, task: Task): CheckResult {
  const models = task.models.map(forPredicates);
  const result = checkReads(all, counted, 'predicates', { ...task, models });
  const found = models.some((one) => forbids(one, 'internal')) ? phantoms(all).anomalies : [];
  if (found.length > 0) {
    const anomalies = [...found, ...(result.anomalies ?? [])];
    const names = new Set(anomalies.map(({ name }) => name));
    return { valid: false, reason: `found ${[...names].join(', ')}`, anomalies };
  }
  if (result.valid === false || !task.models.includes(repeatableRead)) return result;
  return combined([
    result,
    checkReads(all, counted, 'items', { ...task, models: [repeatableRead] }),
  ]);
}
