/** Recognizes the changes of state that correct nodes make too, by the usual names of fields. */

import { type FieldChange, isRegression } from './changes.ts';

const timer = /tick|timer|timeout|deadline|elapsed|heartbeat/i;
const volatile = /commit|appl|votes|progress|match|next|proposals|role|leader/i;
const durable =
  /term|vote(d|_?for|$)|log|entries|snapshot|promis|ballot|accept|round|epoch|member|stored|persist/i;

/** The names in a field's path, without the keys of collections. */
const namesIn = (field: string): string[] => field.replace(/\[.*?\]/g, '').split('.');

/** The innermost usual name decides, as in `log.committed`. Undefined if there is none. */
function isDurable(field: string): boolean | undefined {
  const name = namesIn(field).findLast((one) => volatile.test(one) || durable.test(one));
  return name === undefined ? undefined : !volatile.test(name);
}

/** The first of several names is that of the node's class or variable. */
const isTimer = (field: string): boolean =>
  namesIn(field).some((name, i, { length }) => (i > 0 || length === 1) && timer.test(name));

/**
 * Omits timers, and the volatile state that a restart resets. If no durable field has a usual name,
 * any unknown field may be one.
 */
export function withoutHarmless(changes: readonly FieldChange[]): FieldChange[] {
  const fields = [...new Set(changes.map(({ field }) => field))];
  const isUnknownDurable = !fields.some(isDurable);
  const timers = new Set(fields.filter(isTimer));
  const initial = new Map(changes.toReversed().map(({ field, from }) => [field, from]));
  const isReset = (change: FieldChange): boolean =>
    change.recovery !== undefined &&
    (isRegression(change) || change.to === initial.get(change.field)) &&
    !(isDurable(change.field) ?? isUnknownDurable);
  return changes.filter((change) => !timers.has(change.field) && !isReset(change));
}
