/** The planted bugs, by half. */

import { heldOut } from './bugs/held-out.ts';
import { operationsHeldOut } from './bugs/operations-held-out.ts';
import { operationsTuning } from './bugs/operations-tuning.ts';
import { tuning } from './bugs/tuning.ts';

export const halves = {
  tuning: [...tuning, ...operationsTuning],
  'held-out': [...heldOut, ...operationsHeldOut],
};

/** All bugs, in the order in which their edits apply. */
export const planted = [...tuning, ...heldOut, ...operationsTuning, ...operationsHeldOut];
