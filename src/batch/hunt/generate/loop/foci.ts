/**
 * The foci of the step loop. A focus fixes the few choices that a class of bugs needs together, and
 * leaves the others to the seed. `../plan.ts` gives each its turns in a round of consecutive seeds.
 */

import * as need from '../../situations/needs.ts';
import type { SituationName } from '../../situations/table.ts';
import type { Focus } from '../focus.ts';
import type { Theme } from './draft.ts';
import type { FailureName } from './failures.ts';
import type { Load, Tempo } from './pace.ts';
import type { RareStep } from './rare-steps.ts';

/** The parts of a test of the step loop that are fixed to reach one situation. */
export interface LoopFocus extends Pick<Focus, 'limits' | 'workloadName' | 'workloadOptions'> {
  /** Its tests in each round. Default: 1. */
  readonly turns?: number;
  /** It applies if the hunt owes this situation, which then needs no test outside the loop. */
  readonly situation?: SituationName;
  /** Variations of `../magnitudes.ts`. */
  readonly joinedBy?: readonly SituationName[];
  readonly needs?: readonly need.Need[];
  readonly theme?: Theme;
  readonly tempo?: Tempo;
  readonly load?: Load;
  readonly steps?: number;
  readonly stepsPerTimeout?: number;
  /** How each leader is lost. */
  readonly failure?: FailureName;
  /** The step that faults follow. */
  readonly step?: RareStep;
  readonly size?: 'even' | 'smallest' | 'largest';
  /** Whether the test has membership changes, if the hunt allows them. */
  readonly hasOperations?: true;
}

/** A stale read needs a key that both leaders serve, and clients that no write blocks. */
const readers = {
  workloadName: 'register',
  workloadOptions: { activeKeys: 1, operationsPerKey: 150, readShare: 0.5, dedicatedReaders: true },
} as const;

/** Each key is written and then erased, and no later write hides the result. */
const erasing = (options: LoopFocus['workloadOptions']): LoopFocus => ({
  workloadName: 'register',
  workloadOptions: { readShare: 0, cas: false, operationsPerKey: 2, erasureOneIn: 1, ...options },
});

/** Long enough for three failovers, or for one with a long absence. */
const failovers = { theme: 'failovers', size: 'smallest', steps: 55 } as const;

const staleReads = (situation: SituationName, failure: FailureName): LoopFocus => ({
  ...failovers,
  ...readers,
  situation,
  failure,
  tempo: 'slow',
  load: 'steady',
});

/** They end soon after the restarts, because further writes would hide what was lost. */
const restarts = {
  ...failovers,
  steps: 36,
  failure: 'double-restart',
  tempo: 'slow',
  load: 'steady',
} as const;

const bareQuorum: LoopFocus = {
  needs: [need.isolation, need.leader],
  theme: 'bare-quorum',
  size: 'smallest',
  load: 'steady',
};

/**
 * The foci of the step loop, by name. All turns add up to at most 100, so that a hunt of 100 tests
 * from any seed has every focus.
 */
export const loopFoci: Readonly<Record<string, LoopFocus>> = {
  elections: { turns: 26 },
  operations: { turns: 24, needs: [need.fault('membership')], hasOperations: true },
  'deposed-leader': staleReads('elections', 'partition'),
  'paused-leader': { ...staleReads('paused-leader', 'isolated-pause'), turns: 2 },
  'clock-back': { ...staleReads('clock-back', 'clock-back'), turns: 2 },
  'clock-ahead': staleReads('clock-ahead', 'clock-ahead'),
  transfer: { ...staleReads('transfer', 'unnoticed-transfer'), stepsPerTimeout: 50 },
  'unannounced-commit': {
    ...failovers,
    ...readers,
    turns: 2,
    needs: [need.isolation],
    failure: 'partition',
    tempo: 'first-write',
    load: 'steady',
  },
  'second-vote': {
    ...failovers,
    turns: 4,
    needs: [need.isolation, need.crash],
    failure: 'isolated-restart',
    tempo: 'instant',
  },
  truncation: { ...bareQuorum, turns: 2, tempo: 'fast', step: 'truncation' },
  snapshot: {
    ...bareQuorum,
    tempo: 'slow',
    limits: 'lowest',
    workloadOptions: { operationsPerKey: 4 },
  },
  'repeated-catch-up': {
    turns: 3,
    needs: [need.isolation],
    theme: 'lag',
    load: 'steady',
    limits: 'lowest',
    step: 'snapshot',
  },
  // With five nodes, a new leader must choose among the logs of several voters.
  'large-quorums': {
    turns: 5,
    needs: [need.isolation],
    theme: 'failovers',
    tempo: 'fast',
    size: 'largest',
  },
  voters: { turns: 4, needs: [need.fault('membership')], hasOperations: true, step: 'voters' },
  'lost-successor': {
    turns: 4,
    needs: [need.isolation, need.fault('transfer')],
    theme: 'lost-successor',
  },
  'unsynced-send': { needs: [need.fault('power-loss')], step: 'unsynced-send' },
  'even-cluster': { ...staleReads('even-cluster', 'even-split'), size: 'even' },
  'double-restart': { ...restarts, situation: 'double-restart', limits: 'lowest' },
  increments: { ...restarts, situation: 'increments', workloadName: 'counter' },
  appends: { ...restarts, situation: 'appends', workloadName: 'set-full' },
  'empty-values': {
    ...restarts,
    situation: 'empty-values',
    ...erasing({ activeKeys: 3, emptyValues: true, delete: false }),
  },
  deletes: {
    ...bareQuorum,
    turns: 2,
    situation: 'deletes',
    tempo: 'slow',
    limits: 'lowest',
    ...erasing({ activeKeys: 10 }),
  },
  batches: {
    turns: 2,
    theme: 'restarts',
    limits: 'lowest',
    load: 'steady',
    joinedBy: ['large-values', 'bursts'],
    workloadName: 'register',
    workloadOptions: { readShare: 0.2, operationsPerKey: 4 },
  },
  'removed-majority': {
    turns: 2,
    needs: [
      need.isolation,
      need.leader,
      need.fault('membership'),
      ({ sizes }) => Math.max(...sizes) >= 5,
    ],
    theme: 'removed-majority',
    size: 'largest',
    load: 'steady',
  },
  'scale-down': { turns: 2, needs: [need.fault('membership')], theme: 'scale-down', size: 'even' },
  'scale-up': {
    turns: 4,
    needs: [need.isolation, need.leader, need.fault('membership')],
    theme: 'scale-up',
    size: 'smallest',
    load: 'steady',
  },
};

/** For a single-decree Paxos, these replace the foci that aim at a leader's log. */
export const singleDecreeFoci: readonly LoopFocus[] = [
  { turns: 24, theme: 'contention', load: 'busy', size: 'smallest' },
  { turns: 6, theme: 'contention', load: 'busy', size: 'largest' },
  { turns: 10, load: 'steady' },
];
