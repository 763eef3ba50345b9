/**
 * The writer and readers of every register value, and the internal consistency of each transaction.
 */

import { BadInput } from '#packages/core/errors';
import { show } from '#packages/core/history/source';
import { identity } from '../identity.ts';
import { whichOperation } from '../listed-name.ts';
import type { Budget } from './budget.ts';
import { isReadStep } from './effects.ts';
import { Elements, none } from './elements.ts';
import { Findings } from './findings.ts';
import { firstReads, type InitialOptions, initOf } from './initial.ts';
import type { Step, Transaction } from './transactions.ts';

/** The initial version of a register. Written versions are element numbers, from 0. */
export const initial = -2;

/** A transaction's external read and final write of one key. */
export interface Touch {
  readonly key: number;
  /** The version that it read: an element, `initial`, or `none` if unknown. */
  readonly read: number;
  /** Other versions that its later reads returned. Empty unless its reads are inconsistent. */
  readonly laterReads: readonly number[];
  /** The version that it wrote last: an element, or `none`. */
  readonly write: number;
}

/** What is known of a key after some steps of a transaction. */
interface OpenTouch {
  readonly key: number;
  read: number;
  laterReads: readonly number[];
  write: number;
  /** The last step on the key, whose value the next read must return. */
  known: Step | undefined;
}

/** All external versions that the transaction read. */
export const readsOf = ({ read, laterReads }: Touch): readonly number[] =>
  read === none ? laterReads : [read, ...laterReads];

const nothing: readonly never[] = [];

const isNil = (value: unknown): boolean => value === null || value === undefined;

export class RegisterHistory {
  readonly transactions: readonly Transaction[];
  readonly elements: Elements;
  readonly findings = new Findings();
  readonly isCommitted: Uint8Array;
  /** See `Inference`. */
  ambiguity: BadInput | undefined;
  /** Per transaction: its keys. Empty unless it committed. */
  readonly touches: (readonly Touch[])[] = [];
  /**
   * Per element: the same transaction's next write of the key, or `none`. Only the last write is
   * visible to others.
   */
  readonly #nextOwn: number[] = [];
  readonly budget: Budget;
  /** Per key: its index among the touches of the last transaction that accessed it. */
  readonly #placeOf: number[] = [];
  /** The initial value of a key, by its name. */
  #initialOf: (key: unknown) => unknown;

  constructor(transactions: readonly Transaction[], budget: Budget, options: InitialOptions) {
    this.transactions = transactions;
    this.budget = budget;
    this.elements = new Elements(transactions);
    this.isCommitted = new Uint8Array(transactions.length);
    this.#initialOf = (key) => initOf(options, key);
    this.#findWrites();
    if (options.initFromFirstRead === true) this.#takeFirstReads();
    for (const [id, transaction] of transactions.entries()) {
      this.budget.step(transaction.steps.length);
      const isCommitted = transaction.status === 'ok' || transaction.isAnswered;
      if (isCommitted) this.isCommitted[id] = 1;
      this.touches.push(isCommitted ? this.#touchesOf(id, transaction) : nothing);
    }
    // By now the reads have shown which indeterminate transactions took effect.
    for (const [id, transaction] of transactions.entries()) {
      if (this.touches[id] !== nothing || this.isCommitted[id] === 0) continue;
      this.touches[id] = this.#touchesOf(id, transaction);
    }
    this.#findLostUpdates();
  }

  readonly writerOf = (element: number): number => this.elements.writer[element] as number;

  /** Whether it is a final write, which others may read. */
  isVersion(element: number): boolean {
    return element >= 0 && this.#nextOwn[element] === none;
  }

  /** The version of a value that the transaction `id` read; `none` if it was never written. */
  versionOf(id: number, key: number, value: unknown): number {
    const element = this.elements.find(key, value);
    return this.#isInitial(key, value) && !this.#mayHaveRead(id, element) ? initial : element;
  }

  /** Whether another transaction began to write it before this one completed, and did not fail. */
  #mayHaveRead(id: number, element: number): boolean {
    if (element === none || this.#isOwn(id, element)) return false;
    const { status, invoke } = this.transactions[this.writerOf(element)] as Transaction;
    return status !== 'fail' && invoke.index < (this.transactions[id]?.completion?.index ?? 0);
  }

  /** `3`, or the initial value. */
  showVersion(version: number, key: number): string {
    if (version >= 0) return this.elements.show(version).value;
    const value = this.#initialOf(this.elements.keyNames[key]);
    return isNil(value) ? 'nil' : show(value);
  }

  #isInitial(key: number, value: unknown): boolean {
    const held = this.#initialOf(this.elements.keyNames[key]);
    return isNil(held) ? isNil(value) : identity(value ?? null) === identity(held);
  }

  #takeFirstReads(): void {
    const first = firstReads(
      this.transactions,
      (name, value) =>
        isNil(value) || this.elements.find(this.elements.keyOf(name), value) === none,
    );
    this.#initialOf = (name) => first.get(identity(name));
  }

  #findWrites(): void {
    // Per key: the last write, which matters if it is by the same transaction.
    const last = new Map<number, number>();
    for (const [id, { steps, invoke, status }] of this.transactions.entries()) {
      this.budget.step(steps.length);
      for (const step of steps) {
        if (isReadStep(step[0])) continue;
        const name = step[1];
        const value = step[2];
        const key = this.elements.keyOf(name);
        // A failed write of the initial value leaves no doubt about what a read of it saw.
        if (isNil(value) || (status !== 'fail' && this.#isInitial(key, value))) {
          this.ambiguity ??= new BadInput(
            `${whichOperation(invoke)}: writes ${show(value ?? null)} to ${show(name)}. Allowed: any value but nil, and initial values that are never written, so that a read identifies its writer.`,
          );
          if (isNil(value)) throw this.ambiguity;
        }
        const element = this.elements.add(key, value, id);
        if (this.elements.writer[element] !== id) continue;
        this.#nextOwn[element] = none;
        const before = last.get(key);
        const isOwn =
          before !== undefined && before !== element && this.elements.writer[before] === id;
        if (isOwn && status !== 'fail') this.#nextOwn[before] = element;
        last.set(key, element);
      }
    }
  }

  #touchesOf(id: number, { steps, isAnswered }: Transaction): readonly Touch[] {
    const found: OpenTouch[] = [];
    for (let at = 0; at < steps.length; at += 1) {
      const step = steps[at] as Step;
      const value = step[2];
      const key = this.elements.keyOf(step[1]);
      const place = this.#placeOf[key] ?? Infinity;
      let touch = place < found.length ? found[place] : undefined;
      if (touch?.key !== key) {
        touch = { key, read: none, laterReads: nothing, write: none, known: undefined };
        this.#placeOf[key] = found.push(touch) - 1;
      }
      if (!isReadStep(step[0])) {
        touch.known = step;
        touch.write = this.elements.find(key, value);
      } else if (isAnswered) {
        if (!this.#checkFuture(id, key, value, steps, at)) this.#readBy(id, touch, value);
        touch.known = step;
      }
    }
    // A list that grew by pushing keeps room for 16 more.
    return found.slice();
  }

  /** A read that repeats the transaction's previous read or write adds no information. */
  #readBy(id: number, touch: OpenTouch, value: unknown): void {
    const { key, known } = touch;
    if (known !== undefined) {
      if (identity(known[2] ?? null) === identity(value ?? null)) return;
      this.#internal(id, key, value, known[2]);
    }
    const version = this.#external(id, key, value);
    if (version === none || this.#isOwn(id, version)) return;
    if (touch.read === none) touch.read = version;
    else if (touch.read !== version && !touch.laterReads.includes(version)) {
      touch.laterReads = [...touch.laterReads, version];
    }
  }

  #isOwn(id: number, version: number): boolean {
    return version >= 0 && this.writerOf(version) === id;
  }

  #checkFuture(
    id: number,
    key: number,
    value: unknown,
    steps: readonly Step[],
    at: number,
  ): boolean {
    if (!this.#isOwn(id, this.versionOf(id, key, value))) return false;
    const isLater = steps
      .slice(at + 1)
      .some(
        ([f, name, written]) =>
          !isReadStep(f) &&
          this.elements.keyOf(name) === key &&
          identity(written) === identity(value),
      );
    if (!isLater) return false;
    const words = (): string =>
      `T1 read ${this.elements.showKey(key)} as ${show(value)}, which T1 itself wrote only later.`;
    this.findings.add('future-read', [id], words);
    return true;
  }

  #internal(id: number, key: number, value: unknown, expected: unknown): void {
    const words = (): string =>
      `T1 read ${this.elements.showKey(key)} as ${show(value ?? null)}; given its own earlier steps, it could only be ${show(expected ?? null)}.`;
    this.findings.add('internal', [id], words);
  }

  /** The version that an external read returned. */
  #external(id: number, key: number, value: unknown): number {
    const element = this.versionOf(id, key, value);
    if (element === initial) return initial;
    const name = (): string => this.elements.showKey(key);
    if (element === none) {
      const words = (): string =>
        `T1 read ${name()} as ${show(value ?? null)}: no transaction of this history ever wrote that.`;
      this.findings.add('garbage-read', [id], words);
      return none;
    }
    const writer = this.writerOf(element);
    if (this.transactions[writer]?.status === 'fail') {
      const words = (): string =>
        `T1 read ${name()} as ${show(value)}. T2 tried to write that and aborted.`;
      this.findings.add('G1a', [id, writer], words);
      return none;
    }
    this.isCommitted[writer] = 1;
    if (!this.isVersion(element) && writer !== id) {
      const next = this.#nextOwn[element] as number;
      const words = (): string =>
        `T1 read ${name()} as ${show(value)}. T2 wrote that and then ${this.showVersion(next, key)}: T1 saw an intermediate state.`;
      this.findings.add('G1b', [id, writer], words);
    }
    return element;
  }

  #findLostUpdates(): void {
    const { count, keyNames } = this.elements;
    const updaters = new Int32Array(count + keyNames.length).fill(none);
    for (const [id, touches] of this.touches.entries()) {
      for (const { key, read, write } of touches) {
        if (read === none || write === none) continue;
        const version = read === initial ? count + key : read;
        const other = updaters[version] as number;
        if (other === none) {
          updaters[version] = id;
          continue;
        }
        const words = (): string =>
          `T1 and T2 both read ${this.elements.showKey(key)} as ${this.showVersion(read, key)} and then wrote it: whichever came second did not see the first.`;
        this.findings.add('lost-update', [other, id], words);
      }
    }
  }
}
