/** Restores the fields of a node at one time of a traced replay. */

import type { RecordedStep } from './types.ts';

export interface NodeFields {
  readonly values: ReadonlyMap<string, string>;
  /** The values before the latest instant at which the node took a step. */
  readonly before: ReadonlyMap<string, string>;
  /** The steps of that instant. */
  readonly latest: readonly RecordedStep[];
}

/** The times of events are rounded to a microsecond. */
const roundingMs = 0.001;

function apply(steps: readonly RecordedStep[], values: Map<string, string>): Map<string, string> {
  for (const { isStart, records } of steps) {
    if (isStart) values.clear();
    for (const [field, value] of records.flatMap(({ changes = {} }) => Object.entries(changes))) {
      if (value === null) values.delete(field);
      else values.set(field, value);
    }
  }
  return values;
}

/** `steps` are those of one node. */
export function fieldsAt(steps: readonly RecordedStep[], atMs: number): NodeFields {
  const earlier = steps.filter(({ timeMs }) => timeMs <= atMs + roundingMs);
  const latest = earlier.splice(earlier.findIndex((one) => one.timeMs === earlier.at(-1)?.timeMs));
  const before = apply(earlier, new Map());
  return { values: apply(latest, new Map(before)), before, latest };
}
