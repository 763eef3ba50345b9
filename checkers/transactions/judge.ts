/**
 * Checks a history of transactions within time and memory limits: infers dependencies, searches for
 * cycles, and decides the models.
 */

import { isHeapFull } from 'porcupine-ts/history';
import type { History } from '#packages/core/history/operation';
import type { Anomaly, CheckResult } from '../checker.ts';
import { nothingRead } from '../found.ts';
import { describeLateEffects, type LateEffects, shownByReads } from '../late-effects.ts';
import type { AnomalyName } from './anomalies.ts';
import { Budget, type HeapGuard, type Limit, LimitReached, limitInWords } from './budget.ts';
import { type Decision, decide, modelsToDecide } from './decide.ts';
import type { Inference, TransactionKind } from './inference.ts';
import { bytesPerStep, probeFrom, probeShare } from './limits.ts';
import { boundary, type ConsistencyModel, forbids, isDecidable, orderOf } from './models.ts';
import { prefixOf, withIndeterminateReads } from './reads-from.ts';
import { type FoundCycles, findCycles } from './search.ts';
import { type Transaction, transactionsOf } from './transactions.ts';
import { visibilities } from './visibility/visibility.ts';
import { cycleAnomaly, findingAnomaly } from './witnesses.ts';

export interface JudgeOptions {
  readonly kind: TransactionKind;
  /** The history must satisfy all of them. */
  readonly models: readonly ConsistencyModel[];
  readonly timeLimitMs: number;
  /** The memory that the check may use besides the history. */
  readonly memoryLimitBytes: number;
  readonly nowMs: () => number;
  /** Default: that of this process. */
  readonly isHeapFull?: HeapGuard;
  /** Whether a valid verdict names the indeterminate transactions that took effect. */
  readonly isSingle?: boolean;
  /** From this many transactions on, only the requested models are decided. Default: never. */
  readonly focusFrom?: number;
}

/** The verdict and its evidence. */
export interface TransactionsResult extends CheckResult {
  /** The requested models. */
  readonly consistencyModels: readonly string[];
  /** The weakest models that are ruled out. `alsoNot` has the others. */
  readonly not: readonly string[];
  readonly alsoNot: readonly string[];
  /** The strongest models that hold. */
  readonly possible: readonly string[];
  /**
   * How often each anomaly was found. Cycles count at most once per name and strongly connected
   * component.
   */
  readonly anomalyCounts: Readonly<Partial<Record<AnomalyName, number>>>;
  /** Anomalies that were found and that the requested models allow. */
  readonly allowedAnomalies: readonly AnomalyName[];
  readonly checkedOperations: number;
  /** The number of transactions that are known to have committed. */
  readonly committed: number;
  readonly dependencies: number;
  /** The number of strongly connected components that contain a cycle. */
  readonly components: number;
  readonly largestComponent: number;
  /** If only a prefix was checked: the `index` of the first operation after it. */
  readonly checkedUpTo?: number;
  /** The limit that ended the check early. */
  readonly limitedBy?: 'time' | 'memory';
  readonly lateEffects?: LateEffects;
}

interface Checked {
  readonly transactions: readonly Transaction[];
  readonly inference: Inference;
  readonly found: FoundCycles;
  readonly decision: Decision;
  /** All anomalies that were found. */
  readonly names: ReadonlySet<AnomalyName>;
  /**
   * The number of transactions that were checked in full, and the index of the first operation
   * after them.
   */
  readonly size: number;
  readonly end: number;
}

export function judge(history: History, options: JudgeOptions): TransactionsResult {
  const budget = new Budget(
    options.nowMs() + options.timeLimitMs,
    options.nowMs,
    options.isHeapFull ?? isHeapFull,
  );
  const end = (history.at(-1)?.index ?? -1) + 1;
  let checked: Checked | undefined;
  let limitedBy: Limit = 'time';
  try {
    for (const longer of checkGrowing(history, end, budget, options)) checked = longer;
  } catch (error) {
    if (!(error instanceof LimitReached)) throw error;
    limitedBy = error.limit;
  }
  const result = resultOf(checked, { end, limitedBy }, options);
  const late = result.valid === true && options.isSingle === true ? lateIn(checked) : undefined;
  return late === undefined ? result : { ...result, lateEffects: late };
}

function lateIn(checked: Checked | undefined): LateEffects | undefined {
  const all = checked?.transactions ?? [];
  const took = all.filter(
    (one, id) => one.status === 'info' && checked?.inference.isCommitted[id] === 1,
  );
  return describeLateEffects(
    took,
    all.filter(({ status }) => status === 'info').length,
    shownByReads,
  );
}

/** The length of the longest prefix that fits into memory. */
function withinMemory(all: readonly Transaction[], bytes: number): number {
  let used = 0;
  for (const [id, { steps }] of all.entries()) {
    used += bytesPerStep * (1 + steps.length);
    if (used > bytes) return id;
  }
  return all.length;
}

/**
 * Checks a short prefix of a long history to measure the speed, and then as long a prefix as time
 * allows. A violation in a prefix is one of the whole history. Throws LimitReached.
 */
function* checkGrowing(
  history: History,
  end: number,
  budget: Budget,
  options: JudgeOptions,
): Generator<Checked> {
  const { names, valuesIn } = options.kind;
  const all = withIndeterminateReads(transactionsOf(history, names, budget), valuesIn);
  let affordable = withinMemory(all, options.memoryLimitBytes);
  const wanted =
    all.length >= (options.focusFrom ?? Infinity) ? modelsToDecide(options.models) : undefined;
  let size = affordable < probeFrom ? affordable : Math.ceil(affordable * probeShare);
  for (let done = -1; size > done;) {
    const startedMs = options.nowMs();
    const cut = size < all.length ? (all[size]?.invoke.index ?? end) : end;
    let best: Checked;
    try {
      const prefix = prefixOf(all, size, valuesIn, budget);
      best = { ...check(prefix, budget, { ...options, wanted }), size, end: cut };
    } catch (error) {
      if (!(error instanceof LimitReached) || error.limit === 'time' || size === 0) throw error;
      affordable = Math.floor(size / 4);
      size = affordable;
      continue;
    }
    yield best;
    const isViolated = [...best.names].some((name) =>
      options.models.some((one) => forbids(one, name)),
    );
    if (size === affordable || (isViolated && wanted !== undefined)) break;
    done = size;
    const msEach = (options.nowMs() - startedMs) / done;
    // The time per transaction grows slightly with the length.
    const reachable = Math.floor(budget.leftMs / (msEach * 1.5));
    size = reachable >= affordable ? affordable : Math.floor(reachable * 0.7);
  }
  if (size === affordable && size < all.length) throw new LimitReached('memory');
}

function check(
  transactions: readonly Transaction[],
  budget: Budget,
  {
    kind,
    models,
    nowMs,
    wanted,
  }: JudgeOptions & { readonly wanted: readonly ConsistencyModel[] | undefined },
): Omit<Checked, 'size' | 'end'> {
  // Read atomic and causal consistency add session order themselves, and need none of the version
  // order that it implies.
  const isVisibilityOnly = wanted?.every(({ name }) => visibilities.has(name)) ?? false;
  const order = isVisibilityOnly ? '' : orderOf(models);
  const antiDependencies =
    wanted?.some((one) => forbids(one, 'G-single') || forbids(one, 'prefix-violation')) ?? true;
  const needs = { order, isFocused: wanted !== undefined, antiDependencies };
  const inference = kind.infer(transactions, needs, budget);
  const found = findCycles(inference.graph, { order, endMs: budget.endMs, nowMs });
  const known = new Set<AnomalyName>([...inference.counts.keys(), ...found.counts.keys()]);
  const decision = decide(inference, found, known, { order, requested: models, wanted }, budget);
  const names = new Set([
    ...known,
    ...decision.cycles.map(({ name }) => name),
    ...decision.findings.map(({ name }) => name),
  ]);
  if (inference.ambiguity !== undefined && names.size > 0) throw inference.ambiguity;
  return { transactions, inference, found, decision, names };
}

function resultOf(
  checked: Checked | undefined,
  { end, limitedBy }: { readonly end: number; readonly limitedBy: 'time' | 'memory' },
  options: JudgeOptions,
): TransactionsResult {
  const { models } = options;
  const names = checked?.names ?? new Set<AnomalyName>();
  const isForbidden = (name: AnomalyName): boolean =>
    isReported(models)(name) && models.some((one) => forbids(one, name));
  const anomalies = checked === undefined ? [] : anomaliesOf(checked, isForbidden);
  const isPartial = checked === undefined || checked.end < end;
  const isFalse = anomalies.length > 0;
  const limit = isPartial ? limitedBy : checked.decision.limit;
  const upTo = checked?.end ?? 0;
  const { not, alsoNot, possible } = boundary(
    names,
    isPartial ? [] : checked.decision.held,
    isReported(models),
  );
  const doubt = isPartial
    ? `checked up to operation ${upTo} of ${end}: the rest does not fit into ${limitInWords(limitedBy, options)}`
    : doubtOf(checked, options);
  return {
    valid: isFalse ? false : doubt === undefined ? true : 'unknown',
    ...(isFalse
      ? { reason: `not ${listed(models.filter((m) => [...names].some((n) => forbids(m, n))))}` }
      : doubt !== undefined && { reason: doubt }),
    ...(!isFalse && doubt === nothingRead ? { provesNothing: true as const } : {}),
    anomalies,
    consistencyModels: models.map((one) => one.name),
    not,
    alsoNot,
    possible,
    anomalyCounts: checked === undefined ? {} : countsOf(checked, isReported(models)),
    allowedAnomalies: [...names].filter((name) => isReported(models)(name) && !isForbidden(name)),
    checkedOperations: checked?.size ?? 0,
    committed: checked?.inference.committed ?? 0,
    dependencies: checked?.inference.graph.to.length ?? 0,
    components: checked?.found.components ?? 0,
    largestComponent: checked?.found.largest ?? 0,
    ...(checked?.found.exhausted && { searchEndedEarly: true }),
    ...(isPartial && { checkedUpTo: upTo }),
    ...(!isFalse && doubt !== undefined && limit !== undefined && { limitedBy: limit }),
  };
}

/** Whether its response could have shown an anomaly. */
const hasRead = ({ isAnswered, steps }: Transaction, reads: readonly string[]): boolean =>
  isAnswered && steps.some(([f]) => reads.includes(f));

/** Why the verdict is inconclusive although no forbidden anomaly was found, if it is. */
function doubtOf(
  { transactions, found, decision, names }: Checked,
  options: JudgeOptions,
): string | undefined {
  const { models, kind } = options;
  if (!transactions.some((one) => hasRead(one, kind.names.reads))) return nothingRead;
  const open = models.filter((one) => !decision.held.has(one));
  if (open.length === 0) return undefined;
  if (open.every(({ name }) => visibilities.has(name))) {
    return decision.hasTooManyChains
      ? `${listed(open)} is not decided: too many writers are causally unrelated for their vector clocks to fit into memory. Fewer sessions, or keys that are retired sooner, help`
      : `${listed(open)} was not decided within ${limitInWords(decision.limit ?? 'time', options)}`;
  }
  if (found.exhausted || open.some(isDecidable)) {
    return `the search for an order of all versions ran out of ${limitInWords(decision.limit ?? 'time', options)}: whether one satisfies ${listed(open)} is not known`;
  }
  return `found ${[...names].join(', ')}: whether a history of ${listed(open)} can show that depends on more than is searched for`;
}

const specialCases: ReadonlySet<AnomalyName> = new Set([
  'OTV',
  'OTV-process',
  'own-write-missed',
  'prefix-violation',
  'prefix-violation-process',
  ...visibilities.values().map(({ anomaly }) => anomaly),
]);

/**
 * A special case of a more common anomaly is named only under a model that forbids it and allows
 * G-single.
 */
const isReported =
  (models: readonly ConsistencyModel[]) =>
  (name: AnomalyName): boolean =>
    !specialCases.has(name) ||
    models.some((one) => forbids(one, name) && !forbids(one, 'G-single'));

const listed = (models: readonly ConsistencyModel[]): string =>
  models.map((one) => one.name).join(', ');

const countsOf = (
  { inference, found, decision }: Checked,
  isWanted: (name: AnomalyName) => boolean,
): TransactionsResult['anomalyCounts'] =>
  Object.fromEntries(
    [
      ...[...decision.cycles, ...decision.findings].map(({ name }) => [name, 1] as const),
      ...found.counts,
      ...inference.counts,
    ].filter(([name]) => isWanted(name)),
  );

function anomaliesOf(checked: Checked, isForbidden: (name: AnomalyName) => boolean): Anomaly[] {
  const { inference, found, decision, transactions } = checked;
  const cycles = [...found.cycles, ...decision.cycles].filter(({ name }) => isForbidden(name));
  const findings = [...inference.findings, ...decision.findings].filter(({ name }) =>
    isForbidden(name),
  );
  return [
    ...cycles.map((cycle) => cycleAnomaly(cycle, inference, transactions)),
    ...findings.map((finding) => findingAnomaly(finding, inference, transactions)),
  ];
}
