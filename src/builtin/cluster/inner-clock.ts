/** Sets the in-process clock of a built-in node, and measures it to verify the fault. */

import { setTimeout as delay } from 'node:timers/promises';
import type { ClockReading, Node } from '#nemesis/world/world';
import type { NodeClock } from '../../cluster/clocks.ts';
import { limits } from '../../cluster/limits.ts';
import { monotonicMs } from '../node/clock.ts';
import { jumped, type LinearClock, readingAt, withRate } from '../node/clock-line.ts';
import type { InProcessFaults } from './inner-faults.ts';

/**
 * The node's clock read `clockMs` at some point between `fromMs` and `untilMs` on the host's clock.
 */
interface Sample {
  readonly clockMs: number;
  readonly fromMs: number;
  readonly untilMs: number;
}

async function sampleClock(faults: InProcessFaults): Promise<Sample | undefined> {
  const fromMs = monotonicMs();
  const seen = await faults.read();
  return seen === undefined ? undefined : { clockMs: seen.clockMs, fromMs, untilMs: monotonicMs() };
}

const midpoint = ({ fromMs, untilMs }: Sample): number => (fromMs + untilMs) / 2;

/**
 * Throws if a sample contradicts the requested clock, allowing for the sample's round-trip time.
 */
function confirm(node: Node, line: LinearClock, samples: readonly Sample[]): void {
  const slackMs = 0.2 + 0.2 * line.rate;
  for (const { clockMs, fromMs, untilMs } of samples) {
    const least = readingAt(line, fromMs) - slackMs;
    const most = readingAt(line, untilMs) + slackMs;
    if (clockMs >= least && clockMs <= most) continue;
    throw new Error(
      `the clock of ${node} was set and did not follow: it shows ${clockMs.toFixed(1)} ms, which should be between ${least.toFixed(1)} and ${most.toFixed(1)}`,
    );
  }
}

/** To estimate a rate, two samples must be this many times their combined round-trip time apart. */
const minSpacing = 16;

const roundTripMs = ({ fromMs, untilMs }: Sample): number => untilMs - fromMs;

const canEstimateRate = (first: Sample, second: Sample): boolean =>
  midpoint(second) - midpoint(first) >= minSpacing * (roundTripMs(first) + roundTripMs(second));

/**
 * Takes a second sample, late enough to estimate the rate. On a loaded host, slower round trips
 * require a longer wait.
 */
async function sampleAgain(faults: InProcessFaults, first: Sample): Promise<Sample | undefined> {
  for (let waitMs: number = limits.clockSampleGap; ; waitMs *= 2) {
    await delay(Math.min(waitMs, limits.clockSampleGapMax));
    const second = await sampleClock(faults);
    if (second === undefined || canEstimateRate(first, second)) return second;
    if (midpoint(second) - midpoint(first) >= limits.clockSampleGapMax) return second;
  }
}

/** Measures the offset from one sample, or the offset and rate from two. */
async function measure(
  node: Node,
  faults: InProcessFaults,
  withRates: boolean,
): Promise<ClockReading> {
  const line = faults.clock;
  const first = await sampleClock(faults);
  const second = withRates && first !== undefined ? await sampleAgain(faults, first) : first;
  if (first === undefined || second === undefined) {
    const now = monotonicMs();
    const unmeasured = `${node} does not answer; it is told when it comes back`;
    return { offsetMs: readingAt(line, now) - now, rate: line.rate, unmeasured };
  }
  confirm(node, line, [first, second]);
  const offsetMs = second.clockMs - midpoint(second);
  if (!withRates) return { offsetMs, rate: line.rate };
  if (!canEstimateRate(first, second)) {
    return { offsetMs, rate: line.rate, unmeasured: `${node} takes too long to answer` };
  }
  const [clockMs, elapsedMs] = [second.clockMs - first.clockMs, midpoint(second) - midpoint(first)];
  return { offsetMs, rate: clockMs / elapsedMs };
}

const rounded = ({ offsetMs, rate, ...rest }: ClockReading): ClockReading => ({
  offsetMs: Math.round(offsetMs * 100) / 100,
  rate: Math.round(rate * 1000) / 1000,
  ...rest,
});

export class InProcessClock implements NodeClock {
  readonly #node: Node;
  readonly #faults: InProcessFaults;

  constructor(node: Node, faults: InProcessFaults) {
    this.#node = node;
    this.#faults = faults;
  }

  async adjust(offsetMs: number, rate: number, isDrift: boolean): Promise<ClockReading> {
    const nowMs = monotonicMs();
    const line = jumped(this.#faults.clock, nowMs, offsetMs);
    await this.#faults.setClock(withRate(line, nowMs, rate));
    return rounded(await measure(this.#node, this.#faults, isDrift));
  }

  async restore(rate: number): Promise<void> {
    await this.#faults.setClock(withRate(this.#faults.clock, monotonicMs(), rate));
  }
}
