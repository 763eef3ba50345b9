/**
 * The growing history: kept in memory for the checkers, and optionally written to a file line by
 * line.
 */

import type {
  History,
  Invocation,
  Operation,
  OperationType,
  Process,
} from '#packages/core/history/operation';
import { HistoryFile } from '../folder/history-file.ts';

/** An operation without its index. */
export type Entry = Pick<
  Operation,
  'time' | 'type' | 'process' | 'f' | 'value' | 'error' | 'node'
> & { readonly key?: Operation['key'] };

type Growing = { -readonly [Field in keyof Operation]: Operation[Field] };

/** One object literal where possible: fields that are added later need a separate backing store. */
function make(
  index: number,
  time: number,
  type: OperationType,
  process: Process,
  { f, key }: Invocation,
  value: unknown,
): Growing {
  if (key === undefined) {
    return value === undefined
      ? { index, time, type, process, f }
      : { index, time, type, process, f, value };
  }
  return value === undefined
    ? { index, time, type, process, f, key }
    : { index, time, type, process, f, key, value };
}

/**
 * The same for the common case, with a node and without an error. The order of the fields is the
 * same.
 */
function makeAt(
  node: string,
  index: number,
  time: number,
  type: OperationType,
  process: Process,
  { f, key }: Invocation,
  value: unknown,
): Growing {
  if (key === undefined) {
    return value === undefined
      ? { index, time, type, process, f, node }
      : { index, time, type, process, f, value, node };
  }
  return value === undefined
    ? { index, time, type, process, f, key, node }
    : { index, time, type, process, f, key, value, node };
}

/**
 * Operations are indexed in the order in which they are recorded, and their times never decrease.
 */
export class Recorder {
  readonly #operations: Operation[] = [];
  readonly #file: HistoryFile | undefined;
  #lastNs = 0;

  constructor(file?: HistoryFile) {
    this.#file = file;
  }

  /** Grows during the run. */
  get operations(): History {
    return this.#operations;
  }

  /** If true, the disk is behind, and the caller should wait for `drained`. */
  get congested(): boolean {
    return this.#file?.congested === true;
  }

  /**
   * Appends an operation, at its time or at that of the previous one if that is later. Throws
   * TypeError if it cannot be serialized as JSON, and HarnessFailure if the disk has failed; it is
   * then not in the history.
   */
  record({ time, type, process, f, key, value, error, node }: Entry): Operation {
    return this.add(
      time,
      type,
      process,
      key === undefined ? { f } : { f, key },
      value,
      error,
      node,
    );
  }

  /** `record` without an argument object. */
  add(
    timeNs: number,
    type: OperationType,
    process: Process,
    op: Invocation,
    value: unknown,
    error: string | undefined,
    node: string | undefined,
    dueNs?: number,
    rawResponse?: string,
  ): Operation {
    // biome-ignore lint/complexity/useMathMinMax: `Math.max` would carry a NaN into every later time
    const time = timeNs > this.#lastNs ? timeNs : this.#lastNs;
    const index = this.#operations.length;
    const isPlain = node !== undefined && error === undefined;
    const operation = isPlain
      ? makeAt(node, index, time, type, process, op, value)
      : make(index, time, type, process, op, value);
    if (error !== undefined) operation.error = error;
    if (node !== undefined && !isPlain) operation.node = node;
    if (dueNs !== undefined) operation.due = dueNs;
    if (rawResponse !== undefined) operation.rawResponse = rawResponse;
    this.#file?.append(operation);
    this.#operations.push(operation);
    this.#lastNs = time;
    return operation;
  }

  /** Resolves when it is not congested. Rejects with HarnessFailure when the disk has failed. */
  async drained(): Promise<void> {
    await this.#file?.drained();
  }

  /**
   * Resolves when the file is complete and on disk. Rejects with HarnessFailure when it is not. May
   * be called twice.
   */
  async close(): Promise<void> {
    await this.#file?.close();
  }
}

/**
 * Returns a recorder without a file, for simulation, where waiting for a disk would not be
 * deterministic.
 */
export const memoryRecorder = (): Recorder => new Recorder();

/**
 * Returns a recorder that also writes a new file. Throws HarnessFailure if that exists or cannot be
 * created.
 */
export const fileRecorder = (path: string): Recorder => new Recorder(new HistoryFile(path));
