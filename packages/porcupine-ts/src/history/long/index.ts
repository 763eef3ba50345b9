/** The parts of long histories that metrics need, and that work in a browser. */

export { invocationCounts } from './functions.ts';
export { isMadeOnDemand, type ListSource, sourceOf } from './list.ts';
export { remarksIn } from './remarks.ts';
