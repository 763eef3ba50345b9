/** Builds operations from the fields that a format's reader finds, and refuses invalid ones. */

import { isNil } from '../unknown-values.ts';
import { ambiguousOrder, settle } from './clock.ts';
import { codeOf, mapFlag } from './field-map.ts';
import { type Lookalike, lookalikesIn } from './lookalikes.ts';
import { refuseIfFull } from './memory.ts';
import type { Key, Operation, OperationType, Process } from './operation.ts';
import { clientOf, isNatural, isNemesis, Processes } from './processes.ts';
import { badLine, type Files, nameOf, show } from './source.ts';
import { isByProcess, Stamps } from './stamps.ts';
import type { CoarseTick, Draft } from './ticks.ts';
import { isTimeless, timeOf } from './times.ts';

/** Something that is not an error, but that a verdict should not hide. */
export type Warning =
  /** The last line was truncated, as by a killed writer, and was ignored. */
  | { readonly kind: 'torn-last-line'; readonly line: number; readonly message: string }
  /** Timestamps that go backwards were raised, since the order of the lines takes precedence. */
  | { readonly kind: 'time-went-back'; readonly line: number; readonly message: string }
  /** Neither the lines nor the timestamps certainly give the order. See `inRecordedOrder`. */
  | { readonly kind: 'ambiguous-order'; readonly message: string }
  /** The lines had no index, and were not in the order of their timestamps. */
  | { readonly kind: 'sorted-by-time'; readonly message: string }
  /** Which file of a folder was read. */
  | { readonly kind: 'chosen'; readonly message: string }
  /** Whether ambiguous values were read as `[key value]` tuples or as pairs. */
  | { readonly kind: 'pairs'; readonly message: string }
  /** How numbered functions were interpreted. */
  | { readonly kind: 'numbered'; readonly message: string }
  /** How a word or an error was interpreted. */
  | { readonly kind: 'interpreted'; readonly message: string }
  /** The parts of the file that are not checked. */
  | { readonly kind: 'left-out'; readonly message: string }
  /** The file holds no operation of any client. */
  | { readonly kind: 'no-operations'; readonly message: string };

/** The raw fields of one operation, under Jepsen's names; undefined if absent. */
export interface RawOperation {
  readonly index?: unknown;
  readonly time?: unknown;
  readonly type?: unknown;
  readonly process?: unknown;
  readonly f?: unknown;
  readonly key?: unknown;
  readonly value?: unknown;
  readonly error?: unknown;
  readonly node?: unknown;
  readonly due?: unknown;
  readonly rawResponse?: unknown;
  readonly 'final?'?: unknown;
  readonly 'seek-to-beginning?'?: unknown;
}

export interface Collected {
  readonly history: readonly Operation[];
  readonly lines: readonly number[];
  readonly warnings: readonly Warning[];
  /**
   * The first timestamp whose tied events could not be ordered without adding constraints. See
   * `loosenings`.
   */
  readonly coarse?: CoarseTick;
  /**
   * The format orders operations only within a process: the order of the history says nothing about
   * real time.
   */
  readonly lacksRealTime?: true;
}

const types: ReadonlySet<unknown> = new Set<OperationType>(['invoke', 'ok', 'fail', 'info']);
const isType = (value: unknown): value is OperationType => types.has(value);

/** Also accepts variants such as `OK`, ` ok ` and `:ok`. */
export function typeOf(value: unknown): OperationType | undefined {
  if (isType(value)) return value;
  const word = typeof value === 'string' ? value.trim().toLowerCase().replace(/^:/, '') : value;
  return isType(word) ? word : undefined;
}

const isTransaction = (value: unknown): boolean =>
  Array.isArray(value) && value.length > 0 && value.every((step) => Array.isArray(step));

const operationFields =
  'an operation with type, process and f, such as {"type":"invoke","process":0,"f":"read","value":null}';

/**
 * Collects the operations of one file in order, and fills in what it omits. The index is always the
 * position; given ones need only increase. Without any timestamps the position is the time, and a
 * single missing one is that of the previous operation. Without any processes, all operations are
 * by process 0, and every transaction by one of its own.
 */
export class Collector {
  readonly #file: string | Files;
  readonly #history: Draft[] = [];
  readonly #lines: number[] = [];
  readonly #processes = new Processes();
  readonly #stamps = new Stamps();
  /** Named processes with an open invocation. */
  readonly #busy = new Set<string>();
  readonly #isMappable: boolean;
  #lastIndex = -1;
  #anonymous = false;
  #transactions = 0;
  #timed = false;
  #lastTime = 0;
  /** The origin of timestamps that a double would round. */
  #origin: bigint | undefined;
  #hasGaps = false;
  #hasTies = false;
  #hasFractions = false;
  #wentBack = false;

  /** `isMappable`: `--map` applies. */
  constructor(
    file: string | Files,
    { isMappable = false }: { readonly isMappable?: boolean } = {},
  ) {
    this.#isMappable = isMappable;
    this.#file = file;
  }

  /** The operation that was added last. */
  get last(): Draft | undefined {
    return this.#history.at(-1);
  }

  get size(): number {
    return this.#history.length;
  }

  /** Adds the operation found on `line`. Throws BadInput for a missing or invalid field. */
  add(raw: RawOperation, line: number): void {
    refuseIfFull(nameOf(this.#file), this.size);
    const { key, value } = raw;
    const type = typeOf(raw.type);
    if (raw.index !== undefined && raw.index !== null) this.#checkIndex(raw.index, line);
    if (type === undefined) throw this.#noType(raw, line);
    const process = this.#process(raw, type, line);
    if (process !== 'nemesis') this.#checkNames(raw, type, line);
    const op: Draft = {
      index: this.#history.length,
      time: this.#time(raw.time, process, line),
      type,
      process,
      f: this.#function(raw, process, line),
    };
    if (process !== raw.process && !this.#anonymous) nameProcess(op, String(raw.process));
    if (key !== undefined && key !== null) op.key = this.#key(key, line);
    if (value !== undefined) op.value = value;
    if (!isNil(raw.error)) op.error = asText(raw.error);
    if (!isNil(raw.node)) op.node = asText(raw.node);
    if (typeof raw.due === 'number') op.due = raw.due;
    if (typeof raw.rawResponse === 'string') op.rawResponse = raw.rawResponse;
    if (raw['final?'] === true) op.isFinal = true;
    if (raw['seek-to-beginning?'] === true) op.seeksToBeginning = true;
    if (!this.#timed) this.#stamps.add(raw, op.index);
    this.#history.push(op);
    this.#lines.push(line);
  }

  finish(): Collected {
    const stamps = this.#timed || this.#lastIndex >= 0 ? undefined : this.#stamps.ifUnordered();
    // Such a field may have another meaning, such as a server's timestamp of a commit.
    if (stamps !== undefined && !isByProcess(this.#history)) {
      for (const [i, op] of this.#history.entries()) op.recordedTime = stamps.times[i] ?? 0;
      const warning = ambiguousOrder(
        `${nameOf(this.#file)}: the field ${show(stamps.name)} goes backwards`,
      );
      return { history: this.#history, lines: this.#lines, warnings: [warning] };
    }
    if (stamps !== undefined) {
      for (const [i, op] of this.#history.entries()) op.time = stamps.times[i] ?? 0;
      this.#timed = true;
      this.#hasGaps = false;
      this.#wentBack = true;
      this.#hasFractions = this.#history.some(({ time }) => !Number.isInteger(time));
    }
    const settled = settle(nameOf(this.#file), this.#history, this.#lines, {
      isOrdered: this.#lastIndex >= 0 || !this.#timed,
      hasGaps: this.#hasGaps,
      hasTies: this.#hasTies,
      hasFractions: this.#hasFractions,
      wentBack: this.#wentBack,
    });
    return { history: this.#history, lines: this.#lines, ...settled };
  }

  #bad(line: number, problem: string, allowed: string, next?: string): Error {
    return badLine(this.#file, line, { problem, allowed, ...(next === undefined ? {} : { next }) });
  }

  #noType(raw: RawOperation, line: number): Error {
    const lookalikes = lookalikesIn(raw, undefined);
    if (lookalikes.length > 0) return this.#misnamed(lookalikes, line);
    const problem = isNil(raw.type) ? 'no type' : `unknown type ${show(raw.type)}`;
    const next = isNil(raw.type)
      ? undefined
      : `An indeterminate outcome, such as a timeout, is info; a definite failure is fail${this.#isMappable ? `. Say which with ${mapFlag(`type:${codeOf(raw.type)}=info`)}` : ''}`;
    return this.#bad(line, problem, `invoke, ok, fail, info in ${operationFields}`, next);
  }

  /** Indices must increase but may have gaps, as in an excerpt of a longer history. */
  #checkIndex(given: unknown, line: number): void {
    const index = typeof given === 'string' && /^\d{1,15}$/.test(given) ? Number(given) : given;
    if (!isNatural(index) || index <= this.#lastIndex) {
      const allowed = `an integer above ${this.#lastIndex}, the index before it: operations in the order in which they happened`;
      throw this.#bad(line, `index ${show(given)}`, allowed, 'Sort the lines by index');
    }
    this.#lastIndex = index;
  }

  /** Ignoring a misnamed field would change the meaning of the history. */
  #checkNames(raw: RawOperation, type: OperationType, line: number): void {
    if (!isNil(raw.key) && !isNil(raw.value) && !isNil(raw.process)) return;
    const lookalikes = lookalikesIn(raw, type);
    if (lookalikes.length > 0) throw this.#misnamed(lookalikes, line);
  }

  #misnamed(all: readonly Lookalike[], line: number): Error {
    const names = all.map(({ name }) => show(name)).join(', ');
    const fields = all.map(({ field }) => field).join(', ');
    const [it, called] = all.length === 1 ? ['it is', 'it'] : ['they are', 'them'];
    const problem = `nothing reads the field${all.length === 1 ? '' : 's'} ${names}, and there is no ${fields}`;
    const flag = mapFlag(...all.map(({ name, field }) => `${name}=${field}`));
    return this.#bad(
      line,
      problem,
      'index, time, type, process, f, key, value, error, node; others are left alone',
      `If ${it} the ${fields}, call ${called} ${all.map(({ field }) => show(field)).join(', ')}${this.#isMappable ? `, or use ${flag}` : ''}`,
    );
  }

  #process(raw: RawOperation, type: OperationType, line: number): Process {
    const { process } = raw;
    const isMissing = isNil(process);
    if (this.size === 0) this.#anonymous = isMissing;
    if (isMissing && this.#anonymous) return this.#anonymousProcess(raw, type);
    if (process === 'nemesis') return process;
    if ((typeof process === 'string' || typeof process === 'number') && !this.#anonymous) {
      const client = clientOf(process);
      if (typeof client === 'string' && this.#isRemark(client, type)) return 'nemesis';
      return this.#processes.numberOf(client);
    }
    const lookalikes = isMissing ? lookalikesIn(raw, type) : [];
    if (lookalikes.length > 0) throw this.#misnamed(lookalikes, line);
    const problem = isMissing ? 'no process' : `process ${show(process)}`;
    const allowed = this.#anonymous
      ? 'no process on any operation, or one on every operation'
      : `a number or a string, in ${operationFields}`;
    throw this.#bad(line, problem, allowed);
  }

  #anonymousProcess(raw: RawOperation, type: OperationType): number {
    const isTxn = raw.f === 'txn' || (isNil(raw.f) && isTransaction(raw.value));
    if (!isTxn) return 0;
    if (type !== 'invoke') this.#transactions += 1;
    return type === 'invoke' ? this.#transactions : this.#transactions - 1;
  }

  /** A named process that only logs `info` events, such as the current leader, is not a client. */
  #isRemark(client: string, type: OperationType): boolean {
    if (isNemesis(client)) return true;
    if (type === 'invoke') this.#busy.add(client);
    else if (!this.#busy.delete(client)) return type === 'info';
    return false;
  }

  #key(key: unknown, line: number): Key {
    if (isKey(key)) return key;
    throw this.#bad(line, `key ${show(key)}`, 'a string or a number');
  }

  #function(raw: RawOperation, process: Process, line: number): string {
    if (typeof raw.f === 'string') return raw.f;
    // Composed nemeses have functions such as [:partition :start].
    if (process === 'nemesis') return isNil(raw.f) ? 'nemesis' : JSON.stringify(raw.f);
    // Elle's own test histories hold nothing but transactions and do not say so.
    if (isNil(raw.f) && isTransaction(raw.value)) return 'txn';
    const problem = isNil(raw.f) ? 'no f' : `f ${show(raw.f)}`;
    throw this.#bad(line, problem, `a name, in ${operationFields}`);
  }

  #time(given: unknown, process: Process, line: number): number {
    if (isTimeless(given)) {
      if (process !== 'nemesis') this.#hasGaps = true;
      return this.#timed ? this.#lastTime : this.size;
    }
    const time = timeOf(given);
    if (time === undefined) {
      throw this.#bad(
        line,
        `time ${show(given)}`,
        'an integer from 0, in nanoseconds, or a date such as 2026-02-03T10:00:00.123Z',
      );
    }
    const at = this.#relativeTime(time);
    if (!this.#timed) this.#startClock(at);
    if (at === this.#lastTime) this.#hasTies = true;
    else if (at < this.#lastTime) this.#wentBack = true;
    if (!Number.isInteger(at)) this.#hasFractions = true;
    this.#lastTime = at;
    return at;
  }

  #relativeTime(time: number | bigint): number {
    if (typeof time === 'number' && this.#origin === undefined) return time;
    const exact = BigInt(typeof time === 'number' ? Math.trunc(time) : time);
    this.#origin ??= this.#timed ? 0n : exact;
    return Number(exact - this.#origin);
  }

  /** Gives the file's first timestamp to the untimed operations before it. */
  #startClock(at: number): void {
    this.#timed = true;
    this.#lastTime = at;
    for (const op of this.#history) op.time = at;
  }
}

function nameProcess(op: Draft, name: string): void {
  if (name !== String(op.process) && !isNemesis(name)) op.processName = name;
}

const isKey = (value: unknown): value is Key =>
  typeof value === 'string' || (typeof value === 'number' && Number.isFinite(value));

/** Errors are often structured, such as `[:timed-out nil]`, but are stored as strings. */
const asText = (value: unknown): string =>
  typeof value === 'string' ? value : JSON.stringify(value);
