/**
 * Increment-only counters. Their observed values must fit one total order of the operations that
 * respects process and real-time order: no process sees a counter decrease, no two reads disagree
 * on which counter grew first, and no read is stale.
 */

import { BadInput } from '#packages/core/errors';
import type { History, Operation } from '#packages/core/history/operation';
import { pairs } from '#packages/core/history/pairs';
import { describeOperation, processOf } from '#packages/core/history/source';
import type { CheckContext, CheckResult, ShippedChecker } from './checker.ts';
import { independent } from './effects.ts';
import { Found } from './found.ts';
import { type Observation, observationsOf, type Sight } from './growth/observations.ts';
import { because, contradictions, type GrowthCycle, type GrowthOrder } from './growth/order.ts';
import { cycleAnomaly } from './growth/words.ts';
import { keyName } from './identity.ts';
import { type CheckerKind, initFromFirstRead } from './kind.ts';
import { withinMemory } from './memory.ts';
import { successes } from './observe.ts';
import { type Checked, checkPrefixes } from './prefixes.ts';

export interface MonotonicOptions {
  /**
   * The order to respect besides the data dependencies. Default: real time, which includes process
   * order.
   */
  readonly order?: GrowthOrder;
  /** The initial value of each counter, which a read of nil also stands for. Default 0. */
  readonly init?: number | null;
  /** Infers each counter's initial value from the lowest one observed. Default false. */
  readonly initFromFirstRead?: boolean;
}

/** The initial value of a counter, by name. */
type InitialValues = (name: string) => number;

const wrong = (op: Operation): BadInput =>
  new BadInput(
    `operation ${op.index}, ${describeOperation(op)}: not a counter operation. Allowed: inc and read, each with a key and an integer up to 2^53, or with an object from keys to such numbers (null for none).`,
  );

/**
 * An increment is ordered just before every operation that saw its result, and after those that did
 * not.
 */
const justBefore = 0.5;

/** The counter values that an operation returned. Nil stands for the initial value. */
function countsIn(
  op: Operation,
  { key }: Operation,
): readonly (readonly [name: string, count: number | null])[] {
  if (op.f !== 'inc' && op.f !== 'read') throw wrong(op);
  const { value } = op;
  const isObject = typeof value === 'object' && value !== null && !Array.isArray(value);
  const seen =
    key !== undefined ? [[keyName(key), value] as const] : isObject ? Object.entries(value) : [];
  if (seen.length === 0) throw wrong(op);
  return seen.map(([name, count]) => {
    if (count !== null && !Number.isSafeInteger(count)) throw wrong(op);
    return [name, count === null ? null : Number(count)];
  });
}

function sightsOf(op: Operation, invoke: Operation, first: InitialValues): readonly Sight[] {
  return countsIn(op, invoke).flatMap(([name, count]) => {
    // An increment without a result observed nothing.
    if (op.f === 'inc' && count === null) return [];
    const at = (count ?? first(name)) - (op.f === 'inc' ? justBefore : 0);
    const verb = op.f === 'inc' ? 'raised to' : '=';
    return [{ key: name, at, shown: `${name} ${verb} ${count ?? 'nil'}` }];
  });
}

/** The upper bound on each counter's initial value: the lowest that was observed. */
function leastSeen(history: History): InitialValues {
  const least = new Map<string, number>();
  for (const { invoke, completion } of pairs(history)) {
    if (completion?.type !== 'ok') continue;
    for (const [name, count] of countsIn(completion, invoke)) {
      if (count === null) continue;
      const before = count - (invoke.f === 'inc' ? 1 : 0);
      least.set(name, Math.min(before, least.get(name) ?? Infinity));
    }
  }
  return (name) => least.get(name) ?? 0;
}

/** Reports observations below the initial value. */
function findShrunk(
  observations: readonly Observation[],
  first: InitialValues,
  found: Found,
): void {
  for (const { invoke, completion, sights } of observations) {
    for (const { key, at, shown } of sights) {
      if (at >= first(key)) continue;
      found.add('nonmonotonic-read', () => ({
        operations: [invoke, completion],
        explanation: `Process ${processOf(invoke)} observed ${shown}, but ${key} was initially ${first(key)}, and counters only grow.`,
        impossible: completion.index,
      }));
    }
  }
}

function findLostUpdates(observations: readonly Observation[], found: Found): void {
  const by = new Map<string, Observation>();
  for (const one of observations) {
    if (one.invoke.f !== 'inc') continue;
    for (const { shown } of one.sights) {
      const other = by.get(shown);
      if (other === undefined) {
        by.set(shown, one);
        continue;
      }
      found.add('lost-update', () => ({
        operations: [other.invoke, other.completion, one.invoke, one.completion],
        explanation: `Process ${processOf(other.invoke)} and process ${processOf(one.invoke)} both reported that they had ${shown}: one of the two increments was lost.`,
        impossible: one.completion.index,
      }));
    }
  }
}

const names = {
  growth: [
    'opposite-orders',
    'The order has a cycle: the operations disagree on the order in which the counters grew.',
  ],
  process: ['nonmonotonic-read', 'The order has a cycle: a process observed a counter decrease.'],
  realtime: ['stale-read', 'The order has a cycle: a read was stale.'],
} as const;

function nameOf(cycle: GrowthCycle): readonly [name: string, moral: string] {
  const kinds = new Set(cycle.map(({ kind }) => kind));
  if (kinds.has(because.realtime)) return names.realtime;
  return kinds.has(because.process) ? names.process : names.growth;
}

function checkPart(
  part: History,
  endMs: number,
  order: GrowthOrder,
  first: InitialValues,
): Checked {
  const found = new Found();

  const observations = observationsOf(part, (op, invoke) => sightsOf(op, invoke, first));
  findShrunk(observations, first, found);
  findLostUpdates(observations, found);
  const { cycles, components, exhausted, keys } = contradictions(observations, order, endMs);
  for (const cycle of cycles) {
    const [name, moral] = nameOf(cycle);
    found.addAnomaly(cycleAnomaly(name, cycle, { observations, keys }, moral));
  }
  const answers = observations.length;
  return { found, answers, exhausted, details: { observations: answers, components } };
}

function check(
  context: CheckContext,
  { order = 'realtime', init, initFromFirstRead = false }: MonotonicOptions,
): CheckResult {
  const first = initFromFirstRead ? leastSeen(context.history) : () => init ?? 0;
  return checkPrefixes(context, 'inc or read', (part, endMs) =>
    checkPart(part, endMs, order, first),
  );
}

/**
 * Checks that counters under `inc` and `read` never appear to decrease. Linear time.
 *
 * `check` throws BadInput for other operations.
 */
export const monotonic = (options: MonotonicOptions = {}): ShippedChecker => ({
  name: 'monotonic',
  summary: 'increment-only counters never decrease, and their reads fit one order',
  reduction: independent,
  observationIn: successes('operations checked'),
  check: withinMemory({ line: 550, item: 60 }, (context) => check(context, options)),
});

export const monotonicKind: CheckerKind<Omit<MonotonicOptions, 'order'>> = {
  name: 'monotonic',
  summary: 'increment-only counters never decrease',
  options: {
    init: {
      about: 'the initial value of each counter, and the meaning of nil (default: 0)',
      allowed: 'a whole number',
      accepts: (value) => value === null || Number.isSafeInteger(value),
    },
    initFromFirstRead,
  },
  create: monotonic,
};
