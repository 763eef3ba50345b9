/**
 * Objectives such as `kill p99 < 2s`: their syntax, and whether a measured distribution meets them.
 */

import { parseDuration } from '#packages/core/duration';
import { BadInput } from '#packages/core/errors';
import { type Distribution, estimate } from '#packages/core/metrics/distribution';
import { minSamplesFor } from '#packages/core/metrics/quantile-bounds';
import { readUserText } from '#packages/core/user-files/text';
import type { BudgetOutcome } from '#reports/failover/types';
import { duration } from '#reports/kit/text';
import { faultOf } from './ways.ts';

export interface Expectation {
  /** As it was written. */
  readonly text: string;
  /** By default every system. */
  readonly system?: string;
  /** By default every failure mode. */
  readonly way?: string;
  readonly figure: 'outage' | 'rate';
  /** Above 0 and below 1. */
  readonly quantile: number;
  readonly limitMs: number;
}

const pattern =
  /^(?:(?<system>[^\s:]+(?::\S+)?)\s*:\s+)?(?<way>[\w-]+)\s+(?:(?<figure>outage|rate)\s+)?p(?<percent>\d+(?:\.\d+)?)\s*<\s*(?<time>\d.*)$/;

/** Throws BadInput that explains the syntax. `source` is the option, or the place in a file. */
export function parseExpectation(text: string, source: string): Expectation {
  const found = pattern.exec(text.trim())?.groups;
  // Without the rounding of binary fractions.
  const quantile = Number((Number(found?.['percent']) / 100).toPrecision(12));
  const limitMs = parseDuration(found?.['time'] ?? '') ?? 0;
  if (found === undefined || !(quantile > 0 && quantile < 1) || !(limitMs > 0)) {
    throw new BadInput(
      `${source} "${text}" cannot be read; allowed: [SYSTEM:] WAY [rate] pN < TIME, such as "kill p99 < 2s", "all rate p90 < 800ms" or "raft: pause p50 < 1s", with N above 0 and below 100`,
    );
  }
  const { system, way = '' } = found;
  if (way !== 'all') faultOf(way);
  return {
    text: text.trim(),
    ...(system === undefined ? {} : { system }),
    ...(way === 'all' ? {} : { way }),
    figure: found['figure'] === 'rate' ? 'rate' : 'outage',
    quantile,
    limitMs,
  };
}

/** One objective per line; `#` starts a comment. Throws BadInput that names the line. */
export function readBudget(file: string): readonly Expectation[] {
  const found = readUserText(file, 'the --budget file')
    .split('\n')
    .flatMap((line, at) => {
      const own = line.replace(/#.*/, '').trim();
      return own === '' ? [] : [parseExpectation(own, `${file}:${at + 1}:`)];
    });
  if (found.length > 0) return found;
  throw new BadInput(
    `${file} contains no objective.\nnext: write one on each line, such as: kill p99 < 2s`,
  );
}

/** Met if the upper confidence bound is below the limit, and missed if the lower bound is not. */
export function outcomeOf(
  { text, quantile, limitMs }: Expectation,
  { system, way }: { readonly system: string; readonly way: string },
  distribution: Distribution,
): BudgetOutcome {
  const about = { text, system, way };
  const count = distribution.values.length + distribution.open;
  const name = `p${Number((quantile * 100).toPrecision(6))}`;
  if (count === 0) return { ...about, isKept: null, sentence: 'nothing was measured' };
  const { from, to } = estimate(distribution, quantile);
  const limit = duration(limitMs);
  if (to !== null && to < limitMs) {
    return { ...about, isKept: true, sentence: `${name} is at most ${duration(to)}` };
  }
  if (from !== null && from >= limitMs) {
    return { ...about, isKept: false, sentence: `${name} is at least ${duration(from)}` };
  }
  const needed = minSamplesFor(quantile);
  const sentence =
    count < needed
      ? `${count} events are too few for a ${name}, which needs ${needed}`
      : `${name} is between ${duration(from ?? 0)} and ${to === null ? 'the time limit' : duration(to)}: more events are needed to compare it with ${limit}`;
  return { ...about, isKept: null, sentence };
}
