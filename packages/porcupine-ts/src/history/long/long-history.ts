/**
 * A columnar history with interned values, in which an operation takes 30 bytes instead of 150.
 * Operations are created on access.
 */

import type { Key, Operation, OperationType } from '../operation.ts';
import { grown, JsonTexts } from './texts.ts';

/** Stands for a field that an operation does not have. */
export const absent = -1;

const types: readonly OperationType[] = ['invoke', 'ok', 'fail', 'info'];

/**
 * An encoded operation. The fields from `f` to `node` are ids in `LongHistory.texts`, or `absent`.
 */
export interface Row {
  time: number;
  /** An index into `types`. */
  type: number;
  process: number;
  f: number;
  key: number;
  value: number;
  error: number;
  node: number;
  /** The delay from its scheduled time to its invocation, ns; 0 if unknown. */
  late: number;
}

export class LongHistory {
  readonly texts = new JsonTexts();
  length = 0;
  #time = new Float64Array(1 << 16);
  #type = new Uint8Array(1 << 16);
  #process = new Int32Array(1 << 16);
  #f = new Int32Array(1 << 16);
  #key = new Int32Array(1 << 16);
  #value = new Int32Array(1 << 16);
  #error = new Int32Array(1 << 16);
  #node = new Int32Array(1 << 16);
  /** Allocated for the first late operation. */
  #late: Float64Array | undefined;
  /** Nemesis events, whose values are irregular. */
  readonly #nemesisEvents = new Map<number, Operation>();

  /** In order. */
  get nemesisEvents(): readonly Operation[] {
    return [...this.#nemesisEvents.values()];
  }

  add(row: Row): void {
    const at = this.#next();
    this.#time[at] = row.time;
    this.#type[at] = row.type;
    this.#process[at] = row.process;
    this.#f[at] = row.f;
    this.#key[at] = row.key;
    this.#value[at] = row.value;
    this.#error[at] = row.error;
    this.#node[at] = row.node;
    if (row.late === 0) return;
    this.#late ??= new Float64Array(this.#time.length);
    this.#late[at] = row.late;
  }

  addNemesisEvent(op: Operation): void {
    this.#process[this.#next()] = absent;
    this.#nemesisEvents.set(this.length - 1, op);
  }

  invocationCounts(): ReadonlyMap<string, number> {
    const counts = new Map<string, number>();
    for (let at = 0; at < this.length; at += 1) {
      if (this.#process[at] === absent) continue;
      const f = this.texts.valueOf(this.#f[at] as number) as string;
      const isInvocation = types[this.#type[at] as number] === 'invoke';
      counts.set(f, (counts.get(f) ?? 0) + (isInvocation ? 1 : 0));
    }
    return counts;
  }

  /** Undefined for an index out of range. */
  at(index: number): Operation | undefined {
    if (!(index >= 0 && index < this.length)) return undefined;
    if (this.#process[index] === absent) return this.#nemesisEvents.get(index);
    const { texts } = this;
    const time = this.#time[index] as number;
    const type = types[this.#type[index] as number] as OperationType;
    const process = this.#process[index] as number;
    const f = texts.valueOf(this.#f[index] as number) as string;
    const key = this.#key[index] as number;
    const value = this.#value[index] as number;
    const error = this.#error[index] as number;
    const node = this.#node[index] as number;
    const late = this.#late?.[index] ?? 0;
    const hasUsual = key !== absent && value !== absent && node !== absent;
    if (hasUsual && error === absent && late === 0) {
      // One object literal for the common shape, since adding fields later costs memory and time.
      return {
        index,
        time,
        type,
        process,
        f,
        key: texts.valueOf(key) as Key,
        value: texts.valueOf(value),
        node: texts.valueOf(node) as string,
      };
    }
    return {
      index,
      time,
      type,
      process,
      f,
      ...(key === absent ? undefined : { key: texts.valueOf(key) as Key }),
      ...(value === absent ? undefined : { value: texts.valueOf(value) }),
      ...(error === absent ? undefined : { error: texts.valueOf(error) as string }),
      ...(node === absent ? undefined : { node: texts.valueOf(node) as string }),
      ...(late === 0 ? undefined : { due: time - late }),
    };
  }

  #next(): number {
    const at = this.length;
    if (at === this.#time.length) this.#grow(2 * at);
    this.length += 1;
    return at;
  }

  /** Grows one column at a time, to limit peak memory. */
  #grow(capacity: number): void {
    this.#time = grown(this.#time, capacity);
    this.#type = grown(this.#type, capacity);
    this.#process = grown(this.#process, capacity);
    this.#f = grown(this.#f, capacity);
    this.#key = grown(this.#key, capacity);
    this.#value = grown(this.#value, capacity);
    this.#error = grown(this.#error, capacity);
    this.#node = grown(this.#node, capacity);
    if (this.#late !== undefined) this.#late = grown(this.#late, capacity);
  }
}
