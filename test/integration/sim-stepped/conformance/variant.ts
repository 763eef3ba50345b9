/**
 * What a variant of the glue gives to the conformance table: a probe, and its released differences.
 *
 * A probe is a node. It prints `noise at import` to stdout before it calls the glue. It applies
 * each request to a `Store`, responds "pong" to a call, and otherwise does what a message names.
 * An arrow stands for a `log` effect.
 *
 * - `start`: → its name, the members, the records (numbers) and the option `size`: "n1 n1,n2 4,5 7"
 * - `send`: sends "hello" to n2
 * - `events`: reports role("leader", 2), applied(3, "x"), the snapshot 4 and the members n1 and n2
 * - `store`: writes 1 and replaces it by 2, with the writes that hold back later effects
 * - `write`: writes 1 asynchronously, and once that is synced → "durable"
 * - `snapshot`: replaces its `Store` by one that is restored from a snapshot of it
 * - `refuse`: refuses all later requests, and names n2 as the leader
 * - `random`: → random numbers from each source that follows the seed
 * - `panic`: fails with "boom"; an async probe does so in a background task
 * - `print`: prints `noise from print` as usual, and `noise from descriptor` to descriptor 1
 * - `bytes`: sends the bytes 0, 255, 10 to n2 within an object, and writes that object. If it
 *   receives such an object, or starts with one as a record → "00ff0a"
 * - `signal`: installs a handler for SIGINT or SIGTERM → "installed"
 * - `ticks` (sync): → the numbers of its ticks and flushes so far, and `now`: "2 1 30"
 * - `sleep` (async): sleeps five times for 10 ms → the elapsed monotonic and wall time: "50 50"
 * - `date` (async): → the wall clock, in whole milliseconds
 * - `call` (async): calls n2 with "ping" and a timeout of 100 ms → the response, or "timeout"
 * - `idioms` (async): → a line "name: result" for each idiom, and then "done"
 * - `change` (with `trace`): changes its state, which is cyclic and has a log of 100 items
 * - each key of `limits`: makes that call
 */

// biome-ignore lint/suspicious/noExplicitAny: the cases read arbitrary JSON
export type Fields = Record<string, any>; // oxlint-disable-line typescript/no-explicit-any

export interface Built {
  readonly cwd: string;
  readonly command: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /**
   * Runs the idioms without the glue, and prints the same lines. They must report orders and lower
   * bounds, never durations, so that the machine's load cannot change them.
   */
  readonly idioms?: readonly string[];
}

export interface Envelope {
  /** The body that carries a value which was given to `send`. */
  message(value: string): unknown;
  /** The body that responds to the body of a call. */
  response(call: Fields, value: string): unknown;
}

/** A running probe. */
export interface Session {
  /** Returns the effects of one batch. Inputs are for n1, unless they name a node. */
  readonly step: (now: number, ...inputs: Fields[]) => Promise<Fields[]>;
  /** Writes the text, and returns the effects of each line that it ends. Not for threads. */
  readonly pipeline?: (text: string) => Promise<Fields[][]>;
  /** All of stderr so far. */
  readonly printed: () => string;
  readonly close: () => Promise<void>;
}

export interface Variant {
  readonly name: string;
  readonly kind: 'sync' | 'async';
  /** Builds the probe. `folder` is empty, and is removed afterwards. */
  build(folder: string, context: Mocha.Context): Built | Promise<Built>;
  /** By default `openStepped`. */
  readonly open?: (built: Built) => Session;
  /** The file that the text of a panic names. */
  readonly source: string;
  /** By default, plain messages and `{in_reply_to, response}`. */
  readonly envelope?: Envelope;
  /**
   * Whether the probe has a client. That sends each request to n2 as "ping", which is a call
   * without a timeout if it is async. It responds with the reply, or is indeterminate with
   * "disconnected".
   */
  readonly hasClient?: boolean;
  /** Whether an incarnation ignores the duplicate of a call. */
  readonly handlesCallsOnce?: boolean;
  /** What the probe `sleep` logs after a clock fault, if not "50 30" and "9840 9840". */
  readonly sleeps?: { readonly setBack: string; readonly paused: string };
  /** The `unsupported` effect of each message that exceeds a limit. */
  readonly limits?: Readonly<Record<string, readonly [what: string, text: RegExp]>>;
  /** Whether the process can start another node after such an effect. */
  readonly survivesLimits?: boolean;
  /** Only for glue that traces itself. */
  readonly trace?: {
    /** For each `state` effect of `change`: some of its changes, and the code of its place. */
    readonly changes: readonly (readonly [changes: Fields, code?: string])[];
    /** The code of the last blocks that `change` runs. */
    readonly blocks?: readonly string[];
    /**
     * For each message that `library` sends through a callback: the code of its first two places.
     */
    readonly library?: readonly (readonly string[])[];
  };
  /** Why a case of its kind cannot apply, by the case's key. */
  readonly notApplicable?: Readonly<Record<string, string>>;
}
