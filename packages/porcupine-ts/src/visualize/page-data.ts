/**
 * The data of an HTML report, in parallel arrays. It is the only contract between the generator and
 * the viewer.
 */

/** An index in `texts`. */
export type Text = number;

/** An operation that real time allows next. */
export interface NextData {
  readonly operation: number;
  /** Whether the model accepts it. */
  readonly isLegal: boolean;
}

/** A complete or partial linearization. */
export interface OrderData {
  /** Indices into the partition's operations. */
  readonly operations: readonly number[];
  /**
   * The state after each operation. Truncated if the model rejects one, or to limit the report's
   * size.
   */
  readonly states: readonly Text[];
  /** A sample of the candidate next operations; empty if the linearization is complete. */
  readonly next: readonly NextData[];
}

/** Whether the model accepts the blocked operation in one state. */
export interface RefusalData {
  readonly state: Text;
  readonly isLegal: boolean;
}

export interface PartData {
  /** null where the model has no partitions. */
  readonly key: string | null;
  readonly verdict: 'ok' | 'illegal' | 'unknown';
  /** It may have several lines. */
  readonly sentence: string;
  /** The number of operations omitted to limit the report's size. */
  readonly leftOut: number;
  /** Per operation, in the order of their calls. */
  readonly position: readonly number[];
  readonly client: readonly number[];
  readonly label: readonly Text[];
  readonly call: readonly number[];
  /** null for an indeterminate operation. */
  readonly return: readonly (number | null)[];
  /** `call` and `return` on the display clock, if there is one. */
  readonly calledAt?: readonly number[];
  readonly returnedAt?: readonly (number | null)[];
  readonly firstState: Text;
  readonly orders: readonly OrderData[];
  readonly blocked: number | null;
  /** A small set of contradictory operations, if known. */
  readonly conflict: readonly number[];
  readonly refusals: readonly RefusalData[];
}

export interface AnnotationData {
  readonly row: string;
  readonly text: string;
  readonly start: number;
  /** null lasts to the end; equal to `start` is an instant. */
  readonly end: number | null;
  /**
   * Whether it is also shaded behind the operations. Back-to-back annotations would shade
   * everything.
   */
  readonly isShaded: boolean;
  readonly startedAt?: number;
  readonly endedAt?: number | null;
}

export interface PageData {
  readonly title: string;
  readonly model: string;
  readonly verdict: 'ok' | 'illegal' | 'unknown';
  readonly operations: number;
  readonly elapsedMs: number;
  /** The unit of the display clock; empty for logical times. */
  readonly unit: string;
  readonly texts: readonly string[];
  readonly clients: readonly string[];
  /** The partitions: illegal ones first, then inconclusive ones. */
  readonly parts: readonly PartData[];
  readonly annotations: readonly AnnotationData[];
}
