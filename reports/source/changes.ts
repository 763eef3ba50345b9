/** Turns the states of a traced replay into changes of single fields. */

import type { Place, SourceStep } from './types.ts';

export interface FieldChange {
  readonly step: SourceStep;
  readonly field: string;
  readonly from: string;
  readonly to: string;
  /** For a value that a restart has lost: where that value was set. */
  readonly stack: readonly Place[];
  /** Only for a change by a restart: where that has set the new value. */
  readonly recovery?: readonly Place[] | undefined;
}

const isEmpty = (value: string): boolean => /^(""|''|null|nil|None|undefined)$/.test(value);

/** Terms, indices and logs normally only grow. */
export const isRegression = ({ from, to }: FieldChange): boolean =>
  Number(to) < Number(from) || isEmpty(to);

type State = Map<string, { readonly value: string; readonly stack: readonly Place[] }>;

/** Updates `state`. A field that appears or vanishes is no change: the length of its parent is. */
function apply(step: SourceStep, state: State, records = step.records): FieldChange[] {
  return records.flatMap(({ changes = {}, stack }) =>
    Object.entries(changes).flatMap(([field, to]) => {
      const from = state.get(field)?.value;
      if (to === null) state.delete(field);
      else state.set(field, { value: to, stack });
      return from === undefined || to === null || from === to
        ? []
        : { step, field, from, to, stack };
    }),
  );
}

/** A start counts as one change, from the state before the crash to the recovered one. */
export function fieldChanges(steps: readonly SourceStep[]): FieldChange[] {
  const states = new Map<string, State>();
  return steps.flatMap((step) => {
    const before = states.get(step.node);
    if (before && !step.isStart) return apply(step, before);
    const recovered: State = new Map();
    states.set(step.node, recovered);
    const { records, startRecords = records.length } = step;
    apply(step, recovered, records.slice(0, startRecords));
    const byRestart = [...(before ?? [])].flatMap(([field, { value: from, stack }]) => {
      const { value: to = from, stack: recovery } = recovered.get(field) ?? {};
      return from === to ? [] : { step, field, from, to, stack, recovery };
    });
    return [...byRestart, ...apply(step, recovered, records.slice(startRecords))];
  });
}
