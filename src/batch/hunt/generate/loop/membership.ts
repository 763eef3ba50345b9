/** The membership changes of a test in the step loop. */

import type { FaultSpec, ScheduleEntry } from '#nemesis/schedule/schedule';
import { fraction, pick, shuffle } from '#packages/core/random/random';
import { stepEvents } from '../../../../system-kind/events/step-events.ts';
import { upTo } from '../deal.ts';
import { holding, isolate } from '../sequence.ts';
import {
  anchored,
  clockJump,
  type Draft,
  type Draw,
  elected,
  electionsIn,
  poisson,
  type Relative,
  served,
} from './draft.ts';
import { earlyTimeouts } from './failures.ts';

const transferOneIn = 5;

/** The changes that need no spare node. */
const reversible = ({ loop: { returns } }: Draft): string[] => [
  ...(returns.removed ? ['remove', 'restore'] : []),
  ...(returns.demoted ? ['demote', 'restore'] : []),
];

const namesIn = (draft: Draft): string[] =>
  reversible(draft).length > 0 ? reversible(draft) : ['remove', 'add'];

const shrinks = (name: string): boolean => name === 'remove' || name === 'demote';

const change = ({ random, kinds }: Draft, name: string, once = false): FaultSpec => ({
  kind: 'membership',
  change: name,
  overlap: true,
  // The removal of one of two voters can stall a correct cluster.
  ...(shrinks(name) && { minMembers: 2, ...(once && { once }) }),
  ...(kinds.includes('transfer') && random.below(transferOneIn) === 0 && { transfer: true }),
});

/**
 * Several requests at once. If a leader accepts more than one, the old and the new quorums need not
 * intersect. `election` counts from 0; only the first two may use spare nodes, which cost time.
 */
export function concurrentChanges(draft: Draft, election: number): Omit<ScheduleEntry, 'at'>[] {
  const { random, stepMs, nodes } = draft;
  // A retry at the next leader would hide a node that keeps a truncated configuration.
  const isAbandoned = random.below(2) === 0;
  const any = (): string => pick(random, namesIn(draft));
  const leave = pick(random, namesIn(draft).filter(shrinks));
  const names = pick(random, [
    [any(), any()],
    [leave, election < 2 ? 'add' : any()],
    nodes.length > 3 ? [leave, leave, leave] : [election < 2 ? 'add' : any(), leave, leave],
  ]);
  return names.map((name) => ({
    for: stepMs,
    fault: change(draft, name, isAbandoned),
    target: 'one',
  }));
}

/**
 * A new leader may not know yet whether its predecessor's change has committed, and few other
 * moments have a leader at all.
 */
const changesAtElections: Draw = (draft) =>
  upTo(Math.floor((2 * electionsIn(draft)) / 3)).flatMap((i) => {
    const { random, stepMs } = draft;
    if (random.below(2) === 0) return [];
    const on = { ...elected, count: i + 1, delay: stepMs * pick(random, [0, 1, 2, 4]) };
    return concurrentChanges(draft, i).map((entry) => ({ at: 0, on, ...entry }));
  });

/** Draws membership changes at random times. Empty for a test without administrative operations. */
export const membershipChanges: Draw = (draft) => {
  const { random, steps, stepMs, hasOperations, hasLeader, hasFailovers, theme } = draft;
  if (!hasOperations) return [];
  const needsSpares = reversible(draft).length === 0;
  const at = Math.round((steps * stepMs * fraction(random)) / 2);
  const joins = needsSpares || random.below(10) < 7;
  const rates = needsSpares ? [0.01, 0.02] : theme === 'lag' ? [0.05, 0.12] : [0.01, 0.05];
  return [
    ...(joins ? [{ at, for: stepMs, fault: change(draft, 'add'), target: 'one' }] : []),
    ...poisson(rates, [1], () => change(draft, pick(random, namesIn(draft))))(draft),
    // A chain of failovers has its own, just before each leader is lost.
    ...(hasLeader && !hasFailovers ? changesAtElections(draft) : []),
  ];
};

/**
 * Removes a majority at once, and cuts it off as soon as any node adopts a change. If the leader
 * has accepted all of them, each side is a quorum of its own configuration.
 */
export const removedMajority: Draw = (draft) => {
  const { random, nodes, stepMs, t, hasLeader } = draft;
  const kept = shuffle(random, nodes).slice(0, Math.floor((nodes.length - 1) / 2));
  const [first] = kept;
  if (!hasLeader || first === undefined || kept.length < 2) return [];
  const removed = nodes.filter((node) => !kept.includes(node));
  const fault = change(draft, pick(random, namesIn(draft).filter(shrinks)), true);
  const cut = (isCut: (from: string, to: string) => boolean): Omit<Relative, 'for'> => {
    const cuts = nodes.flatMap((from) =>
      nodes.filter((to) => isCut(from, to)).map((to) => [from, to]),
    );
    return { fault: { ...holding(cuts), style: 'drop' }, target: 'all' };
  };
  return [
    // The election with which a test begins fails, so that a node that stays wins the next one.
    ...anchored(draft, { at: 0 }, [
      { for: 2 * stepMs, ...cut((from, to) => from !== to) },
      ...[0.5, 2.5].map((steps) => clockJump(2 * t, first, steps)),
    ]),
    ...anchored(
      draft,
      { at: 0, on: served },
      removed.map((target) => ({ for: stepMs, fault, target })),
    ),
    ...anchored(draft, { at: 0, on: { event: stepEvents.votersChanged } }, [
      { for: 8 * t, ...cut((from, to) => kept.includes(from) !== kept.includes(to)) },
      ...earlyTimeouts(draft, 2, { target: removed.join() }, { target: pick(random, removed) }),
    ]),
  ];
};

/** A change takes about this many steps until every member has confirmed it. */
const changeSteps = 10;

/**
 * Adds nodes one by one, and then splits the cluster in halves. The smaller half would have been a
 * quorum before, so it must neither commit nor elect a leader. No node restarts, because that would
 * recompute its quorum.
 */
export const scaleUp: Draw = (draft) => {
  const { random, stepMs, t } = draft;
  const count = pick(random, [1, 2, 2]);
  const split = changeSteps * count;
  const additions = upTo(count).map((i) => ({
    for: stepMs,
    fault: { kind: 'membership', change: 'add' },
    target: 'one',
    steps: changeSteps * i,
  }));
  return anchored(draft, { at: 0, on: served }, [
    ...additions,
    {
      for: 8 * t,
      fault: { ...isolate, shape: 'halves', style: 'drop' },
      target: pick(random, ['trigger', 'trigger', 'follower']),
      steps: split,
    },
    ...earlyTimeouts(draft, split + 3, { target: 'all', except: 'trigger' }),
  ]);
};

/**
 * Decommissions nodes one by one, and then restarts the others. A removed node that kept running
 * would still vote for a member that has forgotten the removal. The restart comes last, because the
 * next leader would repair that member.
 */
export const scaleDown: Draw = (draft) => {
  const { random, nodes, loop, steps, stepMs, t, hasLeader } = draft;
  const most = nodes.length - loop.minVoters;
  const count = random.below(loop.minVoters > 1 ? 4 : 2) === 0 ? most : Math.min(1, most);
  const fault = { kind: 'membership', change: 'remove', decommission: true };
  const removals = upTo(count).map((later) => ({
    for: stepMs,
    fault: { ...fault, minMembers: loop.minVoters },
    target: 'one',
    // A leader that removes itself may never announce that the change is committed.
    ...(hasLeader && { withLeader: later === 0 && random.below(4) > 0 }),
    steps: -changeSteps * (later + 1),
  }));
  // A power loss could discard a change that a node has reported, but not yet synced.
  const restart = { for: t, fault: { kind: 'kill' }, target: 'all' };
  return anchored(draft, { at: stepMs * (steps - 1) }, [...removals, restart]);
};
