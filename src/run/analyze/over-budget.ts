/** The traces that a simulation's work budget leaves in a history. */

import { remarksIn } from '#packages/core/history/long';
import type { History } from '#packages/core/history/operation';

/** The `f` of the remark that a run has exceeded its work budget. */
export const overBudgetRemark = 'work-budget';

/** Why the run was cut short, if it exceeded its budget. */
export const overBudgetIn = (history: History): string | undefined =>
  remarksIn(history).find(({ f }) => f === overBudgetRemark)?.error;
