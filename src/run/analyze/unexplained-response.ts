/**
 * A response that makes no sense, from a server whose other responses did. Its operation is
 * indeterminate, and the run goes on, but cannot pass.
 */

import { remarksIn } from '#packages/core/history/long';
import type { History } from '#packages/core/history/operation';
import type { RunControl } from '../execute/control.ts';

const unexplainedRemark = 'unexplained-response';

/**
 * Records a response that no rule of the adapter explains. Returns whether there is a history to
 * record it in.
 */
export function remarkUnexplained(control: RunControl, error: string): boolean {
  if (control.phase !== 'recording') return false;
  control.remark({ f: unexplainedRemark, error });
  return true;
}

/** Returns the message about the first response that no rule of the adapter explained, if any. */
export const unexplainedIn = (history: History): string | undefined =>
  remarksIn(history).find(({ f }) => f === unexplainedRemark)?.error;
