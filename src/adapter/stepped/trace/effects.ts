/**
 * The additional effects of a traced program, as docs/source-lines.md defines them. They never
 * change a run.
 */

import type { Place, StateChanges } from '#reports/source/types';
import { isRecord } from '#reports/trace/message-text';

/** Reports changes of a node's state, or the blocks of code that the node has run. */
export type TraceEffect = { readonly node: string; readonly stack?: readonly Place[] } & (
  | { readonly type: 'state'; readonly changes: StateChanges; readonly starting?: boolean }
  | { readonly type: 'blocks'; readonly blocks: readonly Place[] }
);

/** Whether an effect belongs only to the trace, so that no scheduler performs it. */
export const isTraceEffect = (effect: { readonly type: string }): effect is TraceEffect =>
  effect.type === 'state' || effect.type === 'blocks';

const isPlace = (value: unknown): boolean =>
  isRecord(value) &&
  typeof value['file'] === 'string' &&
  Number.isInteger(value['line']) &&
  typeof (value['function'] ?? '') === 'string';

/** Whether a value is a list of places, each with a file and a line. */
export const arePlaces = (value: unknown): value is readonly Place[] =>
  Array.isArray(value) && value.every(isPlace);

/** Whether a value maps each field to a string or to null. */
export const areChanges = (value: unknown): boolean =>
  isRecord(value) && Object.values(value).every((one) => typeof (one ?? '') === 'string');
