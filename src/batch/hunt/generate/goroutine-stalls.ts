/** Delays inside a node, for a glue that can preempt its goroutines. */

import { pick, type Random } from '#packages/core/random/random';
import type { Goroutines } from '../../../sim/options.ts';

interface Stalls {
  /** The probability at a rare site. The glue lowers it for frequent ones. */
  readonly stalls: number;
  /** The mean length of a stall, in steps. */
  readonly steps: number;
  /** The sites form this many ranges, of which one stalls. */
  readonly parts: number;
  /** By default, any. */
  readonly part?: number;
}

/**
 * The glue puts the state machine and the sends on channels into the first of this many ranges,
 * whatever their lines are.
 */
export const sendRanges = 64;

const choices: readonly Stalls[] = [
  // Reorders the work of a few steps.
  { stalls: 0.15, steps: 3, parts: 1 },
  // These two outlast an election.
  { stalls: 0.05, steps: 20, parts: 1 },
  { stalls: 0.5, steps: 12, parts: 8 },
  { stalls: 0.6, steps: 10, parts: sendRanges, part: 0 },
];

const yields = 0.2;

/**
 * Draws the option `goroutines`. Half of the tests have none, because stalls leave fewer commits.
 */
export function drawStalls(random: Random, stepMs: number): { readonly goroutines?: Goroutines } {
  if (random.below(2) === 0) return {};
  const { stalls, steps, parts, part = random.below(parts) } = pick(random, choices);
  const stallMs = { min: 0, mean: Math.min(60_000, steps * stepMs) };
  const sites = { from: part / parts, to: (part + 1) / parts };
  return { goroutines: { yields, stalls, stallMs, sites } };
}
