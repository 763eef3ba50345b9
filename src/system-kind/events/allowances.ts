/** The time that invariants allow a correct node for the delays that a simulator injects. */

import type { Environment } from '../../sim/options.ts';

/** In delays and syncs of mean length. */
const allowance = { stallsToPersist: 40, syncsToPersist: 20, stallsBetweenBatches: 10 };

const meanStallMs = ({ goroutines }: Environment): number =>
  goroutines?.stalls ? goroutines.stallMs.mean : 0;

/** The longest time between a node's step and its report of that step. */
export const batchGapNsOf = (environment: Environment): number =>
  (1 + allowance.stallsBetweenBatches * meanStallMs(environment)) * 1e6;

/** The time within which an undisturbed node must persist what it has reported. */
export const persistMsOf = (environment: Environment, electionTimeoutMs: number): number =>
  electionTimeoutMs +
  allowance.stallsToPersist * meanStallMs(environment) +
  allowance.syncsToPersist * environment.disk.fsyncMs.mean;
