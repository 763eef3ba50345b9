/**
 * Explains a key that is not linearizable: the operations to blame, a small witness, and its
 * visualization.
 */

import { check, type IllegalPartition, keyed, type Model } from 'porcupine-ts';
import type { Pair } from '#packages/core/history/pairs';
import type { Anomaly } from '../checker.ts';
import { difference, isLong } from '../lists.ts';
import { type HistoryInterval, type KeyedInput, theOnlyKey } from './batches.ts';
import type { AnyInterval } from './by-call.ts';
import { around, type Culprits, culprits } from './culprits.ts';
import { explain } from './explain.ts';
import { reduce } from './reduce.ts';
import { isStaleRead } from './stale-read.ts';
import { StepBudget } from './step-budget.ts';
import type { Subject } from './subject.ts';
import type { IllegalKey } from './tally.ts';

type IllegalPart = IllegalPartition<unknown, KeyedInput, unknown>;

/** Explaining may take this share of the time that is left. */
const explanationShare = 0.5;
/**
 * The time per violation, and the total steps for finding the operations to blame. The steps
 * usually end first, so that a history's explanation does not depend on the machine's load.
 */
export interface ExplanationLimits {
  readonly explanationMsMax: number;
  readonly blameSteps: number;
}
/** For hunts, which check thousands of histories. */
export const oneOfMany: ExplanationLimits = { explanationMsMax: 1000, blameSteps: 100_000 };
/** For a single history that a person will read. */
export const single: ExplanationLimits = { explanationMsMax: 5000, blameSteps: 3_000_000 };

/** The most operations of an anomaly to list; the latest are kept. */
const involvedMax = 50;

/**
 * A missed write may block the search at the write or at the read, so only other operations
 * distinguish a bug.
 */
const registerOperations: ReadonlySet<string> = new Set(['read', 'write', 'delete', 'get', 'put']);

const byOperation = ({ invoke: { f } }: Pair): string =>
  registerOperations.has(f) ? 'nonlinearizable' : `nonlinearizable ${f}`;

/** The partition for the visualization, in which the blamed operation is the impossible one. */
function withBlamed(
  model: Model<unknown, KeyedInput, unknown>,
  part: IllegalPart,
  found: Culprits,
): IllegalPart {
  const own = new Map(part.operations.map((op) => [op.id, op]));
  const blocked = own.get(found.operations[0]?.id) ?? part.blocked;
  const place = around(model as Model<unknown, unknown, unknown>, found.order, blocked);
  const order = place.before.map((op) => own.get(op.id) as HistoryInterval);
  // From the first operation that was pending at the end of the first violation, the order does not
  // explain responses.
  const open = order.findIndex((op, at) => op !== place.before[at]);
  return {
    ...part,
    blocked,
    statesBefore: place.states,
    partialLinearizations: [open === -1 ? order : order.slice(0, open)],
  };
}

export class Explainer {
  readonly #name: string;
  readonly #subject: Subject;
  readonly #endMs: number;
  readonly #msMax: number;
  readonly #blameSteps: StepBudget;

  /** `name`: of the kind of object. `endMs`: on the clock of `performance`. */
  constructor(name: string, subject: Subject, endMs: number, limits: ExplanationLimits) {
    this.#name = name;
    this.#subject = subject;
    this.#endMs = endMs;
    this.#msMax = limits.explanationMsMax;
    this.#blameSteps = new StepBudget(limits.blameSteps);
  }

  /** The anomaly, and the partition in which `blocked` is the operation that it blames. */
  explain({ part, pairs }: IllegalKey): { readonly anomaly: Anomaly; readonly part: IllegalPart } {
    const model = keyed(this.#subject.model);
    const few = this.#few(part);
    // The witness has its own first impossible operation, and states that a reader can follow.
    const again = check(model, few, { timeLimitMs: this.#timeLimitMs }).partitions[0];
    const shown = again?.verdict === 'illegal' ? again : part;
    const found = this.#blame(part, few);
    const blamed = found === undefined ? undefined : withBlamed(model, part, found);
    const culprit = blamed?.blocked ?? shown.blocked;
    const pairOf = ({ id = '' }: { readonly id?: string | number }): Pair => pairs.get(id) as Pair;
    const impossible = pairOf(culprit);
    const index = (impossible.completion ?? impossible.invoke).index;
    // If there was no time to minimize it, at least later operations can be dropped.
    const hasMany = shown.operations.length > involvedMax;
    const involved = shown.operations
      .map(pairOf)
      .filter(({ invoke }) => !hasMany || invoke.index <= index);
    const explanation = explain({
      object: part.key === theOnlyKey ? `the ${this.#name}` : `key ${JSON.stringify(part.key)}`,
      impossible,
      others: found?.operations.slice(1).map(pairOf) ?? [],
      rest: found && (found.isAll ? 'all' : 'begun'),
      involved,
      difference: this.#difference(impossible, (blamed ?? shown).statesBefore),
      possibleStates:
        culprit.id === shown.blocked.id ? shown.statesBefore.map((one) => this.#describe(one)) : [],
      isReduced: shown !== part,
    });
    // With many clients, more than that may be concurrent with the blamed operation.
    const named = involved.slice(-involvedMax);
    const operations = (named.includes(impossible) ? named : [impossible, ...named.slice(1)])
      .flatMap(({ invoke, completion }) => [invoke, ...(completion ? [completion] : [])])
      .sort((a, b) => a.index - b.index);
    const initial = this.#describe(this.#subject.model.init());
    const all = part.operations.map(pairOf);
    const isStale = (read: Pair): boolean => isStaleRead(read, all, initial);
    const suspects = [part.blocked, ...(part.conflict ?? []).slice(-involvedMax)].map(pairOf);
    const signature = suspects.some(isStale) ? 'stale-read' : byOperation(pairOf(part.blocked));
    const anomaly = {
      name: 'nonlinearizable',
      signature,
      explanation,
      operations,
      impossible: index,
    };
    return {
      anomaly: isStale(impossible) ? { ...anomaly, pattern: 'stale-read' } : anomaly,
      part: blamed ?? part,
    };
  }

  get #timeLimitMs(): number {
    const left = this.#endMs - performance.now();
    return Math.max(1, Math.min(this.#msMax, left * explanationShare));
  }

  /** A small witness: the checker's own conflict, if that is enough. */
  #few(part: IllegalPart): readonly AnyInterval[] {
    const model = keyed(this.#subject.model);
    const { conflict } = part;
    const limits = { timeLimitMs: this.#timeLimitMs };
    const isEnough = conflict !== undefined && check(model, conflict, limits).verdict === 'illegal';
    return isEnough ? conflict : reduce(model, part.operations, part, limits);
  }

  /** Each violation may take half of the remaining steps. */
  #blame(part: IllegalPart, few: readonly AnyInterval[]): Culprits | undefined {
    const limits = { timeLimitMs: this.#timeLimitMs, steps: this.#blameSteps.share(1 / 2) };
    if (limits.timeLimitMs <= 1) return undefined;
    return culprits(keyed(this.#subject.model), part.operations, few, limits);
  }

  /** The difference between a long list that was read and the known states. */
  #difference({ completion }: Pair, states: readonly unknown[]): string | undefined {
    const read = completion?.value;
    if (this.#name !== 'set' || !Array.isArray(read)) return undefined;
    const all = states
      .map((state) => JSON.parse(this.#describe(state)) as readonly unknown[])
      .filter((held) => isLong(read, held))
      .map((held) => difference(read, held))
      .filter((words) => words !== undefined);
    return all.toSorted((a, b) => a.length - b.length)[0];
  }

  #describe(state: unknown): string {
    return this.#subject.model.describeState?.(state) ?? String(state);
  }
}
