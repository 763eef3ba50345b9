/**
 * Faults that follow a node's rare steps. The next few messages usually repair a wrong step, so a
 * fault at a random time seldom exposes it. Any exposure can follow any step.
 */

import { pick } from '#packages/core/random/random';
import { eventKinds } from '../../../../system-kind/events/events.ts';
import { stepEvents } from '../../../../system-kind/events/step-events.ts';
import { upTo } from '../deal.ts';
import { isolate } from '../sequence.ts';
import {
  anchored,
  clockJump,
  type Draft,
  type Draw,
  elected,
  type Relative,
  restart,
} from './draft.ts';
import { earlyTimeouts } from './failures.ts';

interface StepKind {
  /** The first of these that the system has is the trigger. */
  readonly events: readonly string[];
  /** The step happens only in a test with this kind of fault. */
  readonly cause?: string;
  /** Up to this many occurrences pass between two exposures, because the step may be frequent. */
  readonly gap?: number;
}

const rareSteps = {
  // Without a mapping of Raft's messages: a deposed leader is the likeliest node to truncate.
  truncation: { events: ['conflictTruncated', stepEvents.deposed] },
  snapshot: { events: [eventKinds.snapshot.ev] },
  voters: { events: [stepEvents.votersChanged], cause: 'membership', gap: 3 },
  'abandoned-transfer': { events: [stepEvents.transferAbandoned], cause: 'transfer' },
  'unsynced-send': { events: [stepEvents.sentUnsynced], gap: 8 },
} satisfies Record<string, StepKind>;

export type RareStep = keyof typeof rareSteps;

/** The first event that marks this step and can trigger faults, if there is one. */
export const eventOf = (draft: Draft, step: RareStep): string | undefined =>
  rareSteps[step].events.find((one) => draft.events.includes(one));

/** The target for the node that took the step. */
const node = 'trigger';

type Exposure = (draft: Draft) => Relative[];

/** The node loses its memory and its unsynced writes. */
const losesPower: Exposure = (draft) => [
  {
    ...restart(draft, node),
    ...(draft.kinds.includes('power-loss') && { fault: { kind: 'power-loss', unsynced: 'lost' } }),
  },
];

/** In ms. An isolation must end by itself if other faults keep the rest from electing a leader. */
const longestIsolation = ({ kinds, stepMs, t }: Draft): number =>
  kinds.includes('clock') ? 20 * stepMs : 3 * t;

/**
 * The leader is lost with as many others as the cluster tolerates, and the node times out first.
 */
const decidesElection: Exposure = (draft) => {
  const { random, t, stepMs } = draft;
  const until = { ...elected, delay: stepMs * pick(random, [2, 6]) };
  const leaderSide = { target: 'minority', withLeader: true, except: node };
  return [
    // The node's last messages still reach the leader, which may commit because of them.
    { ...leaderSide, for: longestIsolation(draft), until, fault: isolate, steps: 0.9 },
    clockJump(t, node, 1),
    ...earlyTimeouts(draft, 1, { target: 'all' }, { target: node }),
  ];
};

/**
 * The node is isolated and the leader restarts, so the peers that lack the step hold an election.
 */
const peersElect: Exposure = (draft) => {
  const { random, stepMs } = draft;
  const until = { ...elected, delay: stepMs * pick(random, [0, 6, 12]) };
  return [
    {
      for: longestIsolation(draft),
      until,
      fault: { ...isolate, shape: pick(random, ['isolate', 'halves']) },
      target: node,
    },
    { ...restart(draft, 'one'), withLeader: true, except: node },
    ...earlyTimeouts(draft, 0.5, { target: 'all', except: node }),
  ];
};

/** With repetitions as weights. */
const exposures: readonly (readonly Exposure[])[] = [
  [losesPower],
  [losesPower, decidesElection],
  [losesPower, decidesElection],
  [losesPower, decidesElection],
  [decidesElection],
  [peersElect],
];

const exposedOccurrences = 2;

function faultsAfter(draft: Draft, step: RareStep): ReturnType<Draw> {
  const { random, hasLeader, nodes } = draft;
  const { gap = 1 }: StepKind = rareSteps[step];
  const event = eventOf(draft, step);
  if (event === undefined) return [];
  return upTo(exposedOccurrences).flatMap((i) => {
    const parts = hasLeader && nodes.length > 2 ? pick(random, exposures) : [losesPower];
    const on = { event, count: i * gap + 1 + random.below(gap) };
    return anchored(
      draft,
      { at: 0, on },
      parts.flatMap((part) => part(draft)),
    );
  });
}

/**
 * Draws faults that a rare protocol step triggers: that of the focus or, in some other tests, a
 * random one. `planned`: the kinds of the test's other faults.
 */
export function faultsAtRareSteps(draft: Draft, planned: ReadonlySet<string>): ReturnType<Draw> {
  const { random, focus, theme } = draft;
  if (focus.step) return faultsAfter(draft, focus.step);
  // A chain of failovers has its own elections, which further isolations would mostly prevent.
  if (focus.theme || random.below(theme === 'failovers' ? 8 : 2) > 0) return [];
  const possible = (Object.keys(rareSteps) as RareStep[]).filter((step) => {
    const { cause }: StepKind = rareSteps[step];
    return cause === undefined || planned.has(cause);
  });
  return faultsAfter(draft, pick(random, possible));
}
