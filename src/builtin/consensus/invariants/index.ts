/**
 * Checks the consensus invariants on a trace, event by event, without trusting any node.
 *
 *     nodes --- trace events --+-> createInvariants(...).observe(event) ---> the first violation, with the conflicting events
 *                              +-> createCoverage(...).observe(event)   ---> how often each coverage point was reached
 *
 * Pure and incremental: no I/O, no clock, constant work per event, and memory proportional to the
 * longest log. README.md states each invariant and its source.
 */

export { catalogue, type InvariantId } from '#packages/core/invariant-catalogue';
export { type Coverage, corners, createCoverage } from './coverage.ts';
export { createInvariants, type Invariants } from './create-invariants.ts';
export { membersMax } from './members.ts';
export {
  describeEvent,
  type InvariantSettings,
  type Traced,
  type TracedOf,
  type Violation,
} from './traced.ts';
