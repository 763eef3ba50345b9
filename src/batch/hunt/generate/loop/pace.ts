/**
 * The pace of a test in the step loop. Fast tests afford many elections. Slow ones leave time for a
 * lease to expire or for a stale read, and busy ones for batches, long logs and snapshots.
 */

import { pick, type Random } from '#packages/core/random/random';
import { defaultSimOptions, type SimOptions } from '../../../../sim/test-options.ts';
import type { Theme } from './draft.ts';
import type { LoopFocus } from './foci.ts';

/**
 * How long leaders last. `instant` and `fast` count from a leader's election. `first-write` and
 * `slow` count from its first acknowledged write, so they adapt to a node that is slow to serve.
 */
export type Tempo = 'instant' | 'fast' | 'first-write' | 'slow';

/** How many requests the clients of a test send per step. */
export type Load = 'light' | 'steady' | 'busy';

/** The timing and the load of a test of the step loop. */
export interface Pace {
  readonly tempo: Tempo;
  readonly stepMs: number;
  readonly steps: number;
  readonly requestsPerStep: number;
  readonly clientsPerNode: number;
}

// Lists have repetitions as weights. Rates are per step, and times in steps.

const tempos: readonly Tempo[] = [...Array<Tempo>(10).fill('fast'), 'first-write', 'slow'];

const loads: readonly Load[] = [...Array<Load>(9).fill('light'), 'steady', 'steady', 'busy'];

const requestRatesUnderLoad = { steady: [0.6], busy: [1.5] };

/** Some clients must still be free while others wait for an isolated leader. */
const clientsPerNode = { light: 3, steady: 6, busy: 9 };

const usual = {
  stepsPerTimeout: [10, 20, 50],
  stepCounts: [25, 45, 90],
  requestRates: [0.05, 0.15, 0.4],
  latencies: [0.1, 0.1, 0.3, 1],
  losses: [0, 0, 0.03, 0.15],
  stragglers: [0.02, 0.02, 0.1, 0.2],
};

/** A bare quorum must elect a leader and commit within a few steps. */
const goodLinks = {
  latencies: [0.05, 0.1, 0.3],
  losses: [0, 0, 0, 0.03],
  stragglers: [0, 0.02, 0.02, 0.1],
};

const byTheme: Readonly<Record<Theme, typeof usual>> = {
  random: usual,
  // Messages take several steps, so that many are in flight while their recipient restarts.
  contention: {
    ...usual,
    stepsPerTimeout: [30, 50],
    stepCounts: [40, 60],
    latencies: [1, 3, 3],
    losses: [0, 0, 0.1],
    stragglers: [0.1, 0.3],
  },
  failovers: {
    ...goodLinks,
    stepsPerTimeout: [20, 50],
    stepCounts: [30, 50, 80],
    requestRates: [0.15, 0.35],
  },
  // With several requests in a step, nodes batch them.
  restarts: { ...usual, stepCounts: [25, 45], requestRates: [0.5, 0.5, 1.5] },
  lag: { ...usual, stepCounts: [30, 60], requestRates: [0.15, 0.4] },
  'bare-quorum': { ...usual, ...goodLinks, stepsPerTimeout: [15], stepCounts: [45] },
  'lost-successor': { ...usual, ...goodLinks, stepCounts: [20] },
  'removed-majority': { ...usual, ...goodLinks, stepsPerTimeout: [20], stepCounts: [35] },
  'scale-up': { ...usual, ...goodLinks, stepsPerTimeout: [20], stepCounts: [45] },
  'scale-down': { ...usual, ...goodLinks, stepsPerTimeout: [20], stepCounts: [40] },
};

/** Longer steps make several election timeouts affordable. */
const whenSlow: Partial<Record<Theme, Partial<typeof usual>>> = {
  failovers: { stepsPerTimeout: [12, 20], stepCounts: [55] },
  'bare-quorum': { stepCounts: [80] },
};

/** In election timeouts. Without clock faults, only timeouts cause elections. */
const unhastened = { shortestTest: 4, election: 1.5 };

/** With fewer, many tests would have no successful write. More would cost as much as five tests. */
const requests = { min: 10, max: 100 };

/** Draws a pace that fits the theme. What the focus fixes is kept. */
export function drawPace(
  random: Random,
  focus: LoopFocus,
  { theme, t, hasClockFaults }: { theme: Theme; t: number; hasClockFaults: boolean },
): Pace {
  const { tempo = pick(random, tempos) } = focus;
  // Few requests keep the logs equal enough for any node to win an election.
  const { load = theme === 'failovers' && tempo === 'fast' ? 'light' : pick(random, loads) } =
    focus;
  const { stepsPerTimeout, stepCounts, requestRates } = {
    ...byTheme[theme],
    ...(tempo === 'slow' && whenSlow[theme]),
  };
  const perTimeout = focus.stepsPerTimeout ?? pick(random, stepsPerTimeout);
  const drawn = focus.steps ?? pick(random, stepCounts);
  // A focus needs its steps after the election.
  const withElections =
    focus.failure || theme === 'bare-quorum'
      ? drawn + unhastened.election * perTimeout
      : Math.max(drawn, unhastened.shortestTest * perTimeout);
  const steps = hasClockFaults ? drawn : withElections;
  const rate = pick(random, load === 'light' ? requestRates : requestRatesUnderLoad[load]);
  const count = Math.min(requests.max, Math.max(requests.min, rate * steps));
  return {
    tempo,
    stepMs: t / perTimeout,
    steps,
    requestsPerStep: count / steps,
    clientsPerNode: clientsPerNode[load],
  };
}

/** A short delay reorders the messages of one term, and a long one outlasts elections. */
const stragglerDelays = [3, 10, 10, 30, 30];

/**
 * Draws the network conditions of a theme. Only with `mayReorder` can messages be datagrams, which
 * may be lost.
 */
export function drawNetwork(
  random: Random,
  stepMs: number,
  theme: Theme,
  mayReorder: boolean,
): SimOptions['network'] {
  const { latencies, losses, stragglers } = byTheme[theme];
  const hasDatagrams =
    mayReorder && (theme === 'restarts' || theme === 'contention' || random.below(3) > 0);
  const network = {
    ...defaultSimOptions.network,
    latencyMs: { min: 0, mean: stepMs * pick(random, latencies) },
    loss: hasDatagrams ? pick(random, losses) : 0,
  };
  if (!hasDatagrams) return network;
  return {
    ...network,
    transport: 'datagram',
    duplicates: pick(random, [0, 0, 0.1]),
    lateDuplicates: theme === 'restarts' ? 0.8 : pick(random, [0, 0, 0.2, 0.8]),
    stragglers: pick(random, stragglers),
    stragglerMs: { min: 0, mean: Math.min(60_000, stepMs * pick(random, stragglerDelays)) },
  };
}
