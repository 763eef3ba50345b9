/** The events of a history: invocations and completions of operations. */

export type OperationType = 'invoke' | 'ok' | 'fail' | 'info';

/**
 * Client processes are numbers, whatever the file calls them. All other events, such as faults, are
 * by `nemesis`.
 */
export type Process = number | 'nemesis';

export type Key = string | number;

export interface Operation {
  /** Position in the history, from 0, without gaps. */
  readonly index: number;
  /** Integer nanoseconds since the start of the run, from a monotonic clock. */
  readonly time: number;
  /**
   * `ok` took effect, `fail` definitely did not, and `info` is indeterminate: it may take effect at
   * any later time.
   */
  readonly type: OperationType;
  readonly process: Process;
  /** What the file calls the process, where that is another name. */
  readonly processName?: string;
  /**
   * Of an invocation from a file of sessions: the transaction's ID, or else its position in its
   * session from 1, and its first line.
   */
  readonly listedAs?: { readonly id: number | string; readonly line: number };
  /** The function: `read`, `write`, `cas`, ... */
  readonly f: string;
  /** For workloads over many independent objects: which one. */
  readonly key?: Key;
  /** `[from, to]` for a cas, `[[f, key, value], ...]` for a transaction. */
  readonly value?: unknown;
  readonly error?: string;
  /** The node that the process is bound to. */
  readonly node?: string;
  /**
   * The scheduled time of an invocation that was at least 1 ms late because all clients were busy,
   * in ns. Measuring latency from here corrects for coordinated omission.
   */
  readonly due?: number;
  /**
   * An excerpt of the response that the client decoded. It is shown in witnesses, and never
   * checked.
   */
  readonly rawResponse?: string;
  /** Jepsen's `:final? true`: a read that was made after the system had time to converge. */
  readonly isFinal?: true;
  /**
   * Jepsen's `:seek-to-beginning? true`: an `assign` that rewinds the consumer in all of its logs.
   */
  readonly seeksToBeginning?: true;
}

/** The request of an operation, before it is recorded. */
export interface Invocation {
  readonly f: string;
  readonly key?: Key;
  readonly value?: unknown;
}

/** How an invocation ended. `value` is the result of a read, or the argument again. */
export interface Completion {
  readonly type: 'ok' | 'fail' | 'info';
  readonly value?: unknown;
  readonly error?: string;
}

export type History = readonly Operation[];

/** An invocation with its completion. */
export interface Pair {
  readonly invoke: Operation;
  /** Undefined if the history ends first, which is the same as `info`. */
  readonly completion: Operation | undefined;
}

/**
 * What may precede the name of an error: Maelstrom writes `[name text]`, others `{"type": name}`.
 */
export const beforeErrorName = /^[\s[({"':]*(?:(?:type|error|code|name)"\s*:\s*")?/.source;

const precondition = new RegExp(`${beforeErrorName}precondition`, 'i');

/**
 * Whether an operation failed because its precondition did not hold, as a compare-and-set that
 * found another value. Histories write `fail` for these and for errors; the name of the error
 * begins with `precondition`.
 */
export const isRefusal = ({ type, error }: Pick<Operation, 'type' | 'error'>): boolean =>
  type === 'fail' && error !== undefined && precondition.test(error);
