/**
 * Refuses updates whose argument is only in the completion. A checker would take them for updates
 * of nil.
 */

import { isNil } from '../unknown-values.ts';
import { invocationCounts } from './long/functions.ts';
import type { Operation } from './operation.ts';
import type { ReadHistory } from './reader.ts';
import { badOperation, otherLine } from './source.ts';

const updates: ReadonlySet<string> = new Set(
  'add remove append enqueue push send decide'.split(' '),
);

/** Throws BadInput for the first such update. */
export function refuseChosenValues(read: ReadHistory): void {
  if (![...invocationCounts(read.history).keys()].some((f) => updates.has(f))) return;
  const open = new Map<Operation['process'], Operation>();
  for (const op of read.history) {
    if (!updates.has(op.f) || op.process === 'nemesis') continue;
    if (op.type === 'invoke' && isNil(op.value)) {
      open.set(op.process, op);
      continue;
    }
    const invoke = open.get(op.process);
    open.delete(op.process);
    if (invoke === undefined || op.type === 'invoke' || op.type === 'fail') continue;
    if (isNil(op.value) || typeof op.value === 'boolean') continue;
    throw badOperation(read, op, {
      problem: `its invocation in ${otherLine(read, read.lines[invoke.index] ?? 0)} has no value`,
      allowed: 'the argument in the invocation, since an update that times out needs it too',
    });
  }
}
