/** How a simulation yields to the event loop of Node. */

import type { Turns } from './timeline.ts';

/** A `nextTick` queued from a promise callback runs after the microtask queue has drained. */
export const nodeTurns: Turns = {
  afterPromises: (run) => process.nextTick(run),
  next: (run) => void setImmediate(run),
};
