/** The effects of a traced program, as docs/source-lines.md defines them. They change no run. */

import type { Place, StateChanges } from '#reports/source/types';
import { isRecord } from '#reports/trace/message-text';

export type TraceEffect = { readonly node: string; readonly stack?: readonly Place[] } & (
  | { readonly type: 'state'; readonly changes: StateChanges; readonly starting?: boolean }
  | { readonly type: 'blocks'; readonly blocks: readonly Place[] }
);

export const isTraceEffect = (effect: { readonly type: string }): effect is TraceEffect =>
  effect.type === 'state' || effect.type === 'blocks';

const isPlace = (value: unknown): boolean =>
  isRecord(value) &&
  typeof value['file'] === 'string' &&
  Number.isInteger(value['line']) &&
  typeof (value['function'] ?? '') === 'string';

export const arePlaces = (value: unknown): value is readonly Place[] =>
  Array.isArray(value) && value.every(isPlace);

export const areChanges = (value: unknown): boolean =>
  isRecord(value) && Object.values(value).every((one) => typeof (one ?? '') === 'string');
