/**
 * Draws the goroutine delays of an async node in Go. The option `goroutines` calls them stalls.
 * They need glue code that can preempt the node's goroutines.
 *
 * A site is a place at which a goroutine can be delayed, such as a lock or a channel operation. A
 * step is one exchange of inputs and effects with the node.
 */

import { pick, type Random } from '#packages/core/random/random';
import type { Goroutines } from '../../../sim/options.ts';

interface DelayPattern {
  /** The probability of a delay at a rarely reached site. The glue lowers it for frequent sites. */
  readonly stalls: number;
  /** The mean length of a delay, in steps. */
  readonly steps: number;
  /** The sites are divided into this many ranges, and only one range has delays. */
  readonly parts: number;
  /** The index of the range that has delays. Default: a random one. */
  readonly part?: number;
}

/**
 * The sites are divided into this many ranges to single out the first, in which the glue puts the
 * state machine and all sends on channels.
 */
export const sendRanges = 64;

const patterns: readonly DelayPattern[] = [
  // Short delays reorder the work of a few steps.
  { stalls: 0.15, steps: 3, parts: 1 },
  // Delays with a mean of 20 or 12 steps can outlast an election.
  { stalls: 0.05, steps: 20, parts: 1 },
  { stalls: 0.5, steps: 12, parts: 8 },
  { stalls: 0.6, steps: 10, parts: sendRanges, part: 0 },
];

/** The probability of switching to another goroutine at a site, without a delay. */
const yields = 0.2;

/**
 * Draws the option `goroutines`. Half of the tests omit it, because delays reduce the number of
 * commits.
 */
export function drawStalls(random: Random, stepMs: number): { readonly goroutines?: Goroutines } {
  if (random.below(2) === 0) return {};
  const { stalls, steps, parts, part = random.below(parts) } = pick(random, patterns);
  const stallMs = { min: 0, mean: Math.min(60_000, steps * stepMs) };
  const sites = { from: part / parts, to: (part + 1) / parts };
  return { goroutines: { yields, stalls, stallMs, sites } };
}
