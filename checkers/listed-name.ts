/** Names a transaction from a file of sessions, which has no operation numbers or times. */

import type { Operation } from '#packages/core/history/operation';
import { describeOperation, processOf } from '#packages/core/history/source';

/** `transaction 3 of session 1 (line 7)`; undefined for other histories. */
export const listedName = (op: Operation): string | undefined =>
  op.listedAs &&
  `transaction ${op.listedAs.id} of session ${processOf(op)} (line ${op.listedAs.line})`;

/** Identifies an operation of any history in an error message. */
export const whichOperation = (op: Operation): string =>
  listedName(op) ?? `operation ${op.index}, ${describeOperation(op)}`;
