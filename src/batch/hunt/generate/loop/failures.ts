/** The ways in which a test of the step loop loses a leader, and hastens the next election. */

import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { pick } from '#packages/core/random/random';
import { isolate } from '../sequence.ts';
import {
  clockJump,
  crashOf,
  type Draft,
  elected,
  type Relative,
  restart,
  transfer,
} from './draft.ts';

/** `absence` targets the leader, and lasts until it may return. */
type Failure = (
  draft: Draft,
  absence: Pick<ScheduleEntry, 'for' | 'until' | 'target'>,
) => Relative[];

const partition: Failure = ({ random, nodes, hasOperations }, absence) => {
  // Neither half of an even cluster could elect a successor.
  const mayBeEven = hasOperations ? random.below(2) === 0 : nodes.length % 2 === 0;
  const shape = mayBeEven ? 'isolate' : 'halves';
  const style = pick(random, ['hold', 'drop', 'drop']);
  return [{ ...absence, fault: { ...isolate, shape, style } }];
};

const crash: Failure = (draft, absence) => {
  const { random } = draft;
  // A follower then recovers from a node that has just recovered itself.
  const follower = { ...restart(draft, 'one', 1 + random.below(4)), except: 'trigger' };
  return pick(random, [
    [{ ...absence, fault: crashOf(draft) }],
    [restart(draft, pick(random, ['trigger', 'all']))],
    [restart(draft, 'trigger'), follower],
  ]);
};

/** A leader whose clock is ahead serves for this many steps. */
const stepsAhead = 10;

/** By name: the ways to lose a leader. Each returns the entries for one absence. */
export const failures = {
  partition,
  crash,
  pause: (_, absence) => [{ ...absence, fault: { kind: 'pause' } }],
  // The leader resumes with requests waiting, and before it can learn of its successor.
  'isolated-pause': (draft, absence) => [
    ...partition(draft, absence),
    {
      ...absence,
      ...(absence.until && { until: { ...absence.until, delay: 10 * draft.stepMs } }),
      fault: { kind: 'pause' },
    },
  ],
  // The leader misses an election, and then asks the restarted voters for the same term.
  'isolated-restart': (draft, absence) => [...partition(draft, absence), restart(draft, 'all')],
  // A lease on the leader's clock outlasts the next election.
  'clock-back': (draft, absence) => [
    ...partition(draft, absence),
    clockJump(-12 * draft.t, 'trigger'),
  ],
  // The leader's last writes have later timestamps than those of its successor.
  'clock-ahead': (draft, absence) => [
    clockJump(12 * draft.t, 'trigger'),
    ...partition(draft, absence).map((entry) => ({ ...entry, steps: stepsAhead })),
  ],
  // A transfer's election waits for no lease. The old leader can send, but hears nothing of it.
  'unnoticed-transfer': ({ stepMs }, absence) => [
    { for: stepMs, fault: transfer, target: 'one', withLeader: false },
    { ...absence, fault: { ...isolate, direction: 'in' }, steps: 1.5 },
  ],
  'even-split': (_, absence) => [{ ...absence, fault: { ...isolate, shape: 'halves' } }],
  // The second recovery reads what the first has written.
  'double-restart': (draft) => [
    restart(draft, 'all'),
    restart(draft, 'all', pick(draft.random, [2, 4])),
  ],
} satisfies Record<string, Failure>;

export type FailureName = keyof typeof failures;

/** While clocks run fast, a timeout lasts this many steps. A round trip takes at least two. */
const fastTimeoutSteps = 6;

/**
 * Returns an entry that speeds up clocks until the next election, so that timeouts expire within a
 * few steps.
 */
export const fastClocks = ({ t, stepMs }: Draft): Omit<Relative, 'target'> => ({
  for: 4 * t,
  until: elected,
  fault: { kind: 'clock', mode: 'drift', rate: Math.round(t / stepMs / fastTimeoutSteps) },
});

/**
 * Clock faults that spare the wait for an election. `voters` time out after `steps`, which also
 * ends their leases. `candidate` then times out again, unless it has voted meanwhile.
 */
export function earlyTimeouts(
  draft: Draft,
  steps: number,
  voters: Pick<ScheduleEntry, 'target' | 'except'>,
  candidate: Pick<ScheduleEntry, 'target' | 'withLeader'> = { target: 'one', withLeader: false },
): Relative[] {
  const { t } = draft;
  return [
    { ...clockJump(t, voters.target, steps), ...voters },
    { ...clockJump(t, candidate.target, steps + 1.5), ...candidate },
    { ...fastClocks(draft), ...voters, steps: steps + 1 },
  ];
}
