/** Maelstrom's workloads, a line each. */

export { broadcast } from './broadcast.ts';
export { consensus } from './consensus.ts';
export { gCounter, pnCounter } from './counters.ts';
export { echo } from './echo.ts';
export { gSet } from './g-set.ts';
export { idle } from './idle.ts';
export { kafka } from './kafka.ts';
export { linKv } from './lin-kv.ts';
export { txnListAppend, txnRwRegister } from './transactions.ts';
export { uniqueIds } from './unique-ids.ts';
