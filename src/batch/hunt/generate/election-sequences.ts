/**
 * Sequences for bugs in elections and in the first steps of a new leader. Their faults follow the
 * protocol events that the system shows, and otherwise come at the times when those are likely.
 *
 * A sequence generates related entries of a fault schedule. Its `anchor` is the time or event at
 * which it starts, and the node that it aims at. `t` is the election timeout in ms, `hopMs` the
 * latency between nodes, and `spare` the number of nodes that the cluster can lose.
 */

import type { FaultSpec, Schedule, ScheduleEntry } from '#nemesis/schedule/schedule';
import { type Trigger, triggerTarget } from '#nemesis/schedule/trigger';
import { pick, type Random, shuffle } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import { crash, hold, isolate, minorityCut, noClients } from './faults.ts';
import { between } from './sampling.ts';
import { type Anchor, afterwards, type Placement, sequence } from './sequence.ts';
import { allowedOf, canCrash, type FaultSpace, has, triggerOf } from './space.ts';

/** The trigger for the start of a candidacy. A Paxos proposer promises its own ballot first. */
export const campaignOf = (space: FaultSpace): Trigger | undefined =>
  triggerOf(space, 'becomeCandidate', 'promised');

/** The trigger for a node that becomes the leader. */
export const elected: Trigger = { event: 'becomeLeader' };

/** Whether faults can be triggered by the election of a leader. */
export const seesElections = (space: FaultSpace): boolean =>
  !space.isLeaderless && triggerOf(space, 'becomeLeader') !== undefined;

/** A fault that waits for an election ends after this many timeouts if none comes. */
const longestWait = 7;

/** The time in ms that is allowed for a node to sync its disk before it sends. */
const syncMs = 20;

/** The time in ms that is allowed for status requests to find out which nodes are followers. */
export const statusMs = 4;

/** The usual time from the loss of a leader to the next election. */
const electionMs = ({ t, hopMs = 0 }: FaultSpace): number => 1.75 * t + 4 * hopMs;

/**
 * Draws how long a new leader is left alone: not at all, for its first messages, or until it has
 * served requests.
 */
function leadershipMs(random: Random, { t, hopMs = 1 }: FaultSpace): number {
  return weighted(random, [
    [0, 3],
    [between(random, hopMs, 6 * hopMs), 5],
    [between(random, t / 2, 2 * t) + 4 * hopMs, 2],
  ] as const);
}

/**
 * Draws the style of a partition. `hold` delivers the messages of an old term late, and `drop`
 * loses them.
 */
const styleOf = (random: Random) => pick(random, ['drop', 'hold', 'hold']);

/** Draws a fault that ends a leadership. */
function deposition(random: Random, space: FaultSpace, style = styleOf(random)): FaultSpec {
  const others = [crash(random), { kind: 'pause' }, { ...isolate, style, direction: 'out' }];
  if (random.below(6) === 0) return pick(random, allowedOf(others, space));
  return minorityCut(random, space.nodes, style);
}

/**
 * Returns a crash so brief that the node is back before any timer of its peers expires, with only
 * what it had persisted.
 */
const restart = (random: Random, space: FaultSpace, where: Anchor): ScheduleEntry[] =>
  canCrash(space) ? [{ ...where, for: 1, fault: crash(random) }] : [];

/**
 * Returns an anchor at the winner of the `count`th election after the start of a sequence, `delay`
 * ms after that election. Its time is estimated if the system shows no elections.
 */
function election(random: Random, placement: Placement, count: number, delay: number): Anchor {
  const { at } = placement.anchor;
  if (seesElections(placement))
    return { at, on: { ...elected, count, delay }, target: triggerTarget };
  const aroundMs = count * electionMs(placement) + delay;
  return { at: at + between(random, aroundMs, aroundMs + placement.t), target: 'leader' };
}

/** Returns the duration of a fault that lasts until `delay` ms after the next election. */
const untilElection = (space: FaultSpace, delay: number): Pick<ScheduleEntry, 'for' | 'until'> =>
  seesElections(space)
    ? { for: longestWait * space.t + delay, until: { ...elected, delay } }
    : { for: Math.ceil(electionMs(space) + space.t / 2 + delay) };

const untilSuccessor = (random: Random, space: FaultSpace) =>
  untilElection(space, leadershipMs(random, space));

/**
 * Estimates when a sequence ends. Most of its faults end at an election, before their time limit.
 */
export function expectedEndOf(entries: Schedule, space: FaultSpace): number {
  const endingAtEvents = entries.filter(({ until }) => until !== undefined);
  const endingAtEventsMs = endingAtEvents.reduce(
    (sum, { until }) => sum + (until?.count ?? 1) * electionMs(space) + (until?.delay ?? 0),
    0,
  );
  const fixedEndsMs = entries
    .filter(({ until }) => until === undefined)
    .map(({ at, on, ...one }) => at + one.for + (on ? space.t : 0));
  return Math.ceil(Math.max((endingAtEvents[0]?.at ?? 0) + endingAtEventsMs, ...fixedEndsMs));
}

export const electionSequences = {
  /**
   * Each new leader is deposed in turn, and its predecessor returns at that moment. The logs get
   * conflicting tails from several terms, as in figure 8 of the Raft paper. Sometimes the other
   * nodes restart in between, and must remember what they have promised and acknowledged.
   */
  'successive-leaders': sequence(
    { bug: 'stale-leader-appends', weight: 2 },
    (random, placement) => {
      const { anchor, endMs = 0, isAlone } = placement;
      const length = isAlone
        ? Math.max(2, Math.ceil((endMs - anchor.at) / electionMs(placement)))
        : between(random, 2, 3);
      const leadershipsMs = Array.from({ length }, () => leadershipMs(random, placement));
      // In half of the sequences the first leader is still isolated while its successor serves.
      if (random.below(2) === 0) leadershipsMs[0] = between(random, placement.t, 3 * placement.t);
      const style = styleOf(random);
      const hasRestart = random.below(3) === 0;
      const restartMs = hasRestart ? statusMs : 0;
      const entries = leadershipsMs.map((ledMs, i) => ({
        ...(i === 0
          ? anchor
          : election(random, placement, i, (leadershipsMs[i - 1] ?? 0) + restartMs)),
        ...untilElection(placement, ledMs + restartMs),
        fault: deposition(random, placement, style),
      }));
      if (!hasRestart) return entries;
      const count = between(random, 1, leadershipsMs.length - 1);
      const handover = election(random, placement, count, leadershipsMs[count - 1] ?? 0);
      return [
        ...entries,
        ...restart(random, placement, { ...handover, target: 'followers', except: 'faulty' }),
      ];
    },
  ),
  /**
   * Two leaders are isolated with entries that no quorum has. The third is deposed as soon as it
   * has committed any of them, and the second returns to contest that.
   */
  'contested-commit': sequence(
    { bug: 'figure-8', needs: [seesElections], weight: 2 },
    (random, placement) => {
      const { anchor, t, nodes, hopMs = 1 } = placement;
      const cut = { ...isolate, shape: nodes.length > 3 ? 'halves' : 'isolate' };
      const commit = triggerOf(placement, 'apply', 'chosen', 'commit');
      // The target is the leader and not the trigger's node, because in some systems a follower
      // applies an entry first.
      const thirdLeader = commit
        ? { at: anchor.at + t, on: commit, target: 'leader' }
        : election(random, placement, 2, between(random, 2 * hopMs, 7 * hopMs));
      const { count: _, ...anyOccurrence } = thirdLeader.on ?? {};
      return [
        { ...anchor, ...untilElection(placement, 0), fault: cut },
        {
          ...election(random, placement, 1, 0),
          for: longestWait * t,
          until: anyOccurrence,
          fault: isolate,
        },
        { ...thirdLeader, ...untilElection(placement, t), fault: isolate },
      ];
    },
  ),
  /**
   * Two sides that cannot hear each other campaign for the same term, and one node has the deciding
   * vote. It restarts once it has voted, and the winner is silenced before it can announce itself.
   */
  'split-vote': sequence(
    { bug: 'promise-not-persisted', needs: [canCrash], weight: 2 },
    (random, placement) => {
      const { anchor, t, nodes, isLeaderless } = placement;
      const voter = pick(random, nodes);
      const winner = election(random, placement, 1, 0);
      return [
        { ...anchor, for: 4 * t, fault: { ...isolate, shape: 'bridge' }, target: voter },
        ...restart(random, placement, isLeaderless ? { ...anchor, target: 'all' } : anchor),
        { ...winner, ...untilSuccessor(random, placement), fault: isolate, except: voter },
        ...restart(random, placement, { ...winner, target: voter }),
      ];
    },
  ),
  /**
   * The leader is down during the next election, whose winner is silenced. It restarts before the
   * voters do, and so is the first to time out: it asks them for a second vote in the same term.
   */
  'second-vote': sequence(
    { bug: 'promise-not-persisted', needs: [canCrash, seesElections] },
    (random, placement) => {
      const { anchor, t } = placement;
      const winner = election(random, placement, 1, 0);
      const voters = { target: 'followers', except: 'faulty' };
      return [
        { ...anchor, ...untilElection(placement, statusMs), fault: { kind: 'kill' } },
        { ...winner, ...voters, for: between(random, t / 4, 0.7 * t), fault: crash(random) },
        { ...afterwards(winner, statusMs), ...untilSuccessor(random, placement), fault: isolate },
      ];
    },
  ),
  /**
   * Each round splits the cluster into a bare quorum and the rest, as in Twins (OPODIS 2021). Some
   * nodes change sides between the rounds, and one that stays in the quorum may restart.
   */
  'shifting-quorums': sequence({ bug: 'vote-for-longer-log', weight: 2 }, (random, placement) => {
    const { nodes, spare, t } = placement;
    const absentCount = Math.max(1, spare);
    const hasRestarts = random.below(3) === 0;
    const entries: ScheduleEntry[] = [];
    let order = shuffle(random, nodes);
    let { at } = placement.anchor;
    for (let rounds = between(random, 3, 4); rounds > 0; rounds -= 1) {
      const [absent, quorum] = [
        order.slice(0, absentCount),
        shuffle(random, order.slice(absentCount)),
      ];
      const durationMs = between(random, t, electionMs(placement) + 1.5 * t);
      const fault = { ...isolate, style: styleOf(random) };
      entries.push({ at, for: durationMs, fault, target: absent.toSorted().join() });
      at += durationMs;
      if (hasRestarts && rounds > 1)
        entries.push(...restart(random, placement, { at, target: quorum.at(-1) ?? 'one' }));
      const staying = random.below(absentCount);
      order = [...absent.slice(0, staying), ...quorum, ...absent.slice(staying)];
    }
    return entries;
  }),
  /**
   * A candidate is isolated between its requests and their responses, and the votes arrive during a
   * later candidacy.
   */
  'late-votes': sequence({ bug: 'stale-vote-counted' }, (random, placement) => {
    const { anchor, t, nodes, hopMs = 1 } = placement;
    const heldMs = between(random, 3 * t, 5 * t);
    const held = (start: Anchor, sendWindowMs: number): ScheduleEntry[] => [
      { ...start, for: sendWindowMs + heldMs, fault: { ...hold, direction: 'in' } },
      { ...afterwards(start, sendWindowMs), for: heldMs, fault: { ...hold, direction: 'out' } },
    ];
    const on = campaignOf(placement);
    if (on === undefined || random.below(2) === 0) {
      // A node that receives nothing campaigns. Without clients, its log stays up to date.
      const start = { at: anchor.at + t / 4 + 2 * hopMs, target: pick(random, nodes) };
      const quiet = { ...anchor, for: 2.5 * t, fault: noClients, target: 'all' };
      return [quiet, ...held(start, 2 * t + 2 * hopMs)];
    }
    // Before its requests go out, a candidate may have to connect, or to win a pre-vote.
    const delay = pick(random, [0, between(random, 2 * hopMs, 7 * hopMs)]);
    const sendWindowMs = 2 * hopMs + syncMs;
    return [
      // The old leader returns to nodes that have just voted against it.
      { ...anchor, for: 3 * t, until: { ...on, delay: delay + sendWindowMs }, fault: hold },
      ...held(
        { at: anchor.at + 0.6 * t, on: { ...on, delay }, target: triggerTarget },
        sendWindowMs,
      ),
    ];
  }),
  /**
   * The leader commits on a bare quorum, and is silenced before it can announce that. The next
   * quorum has one node with these entries, and otherwise nodes that lag behind.
   */
  'unannounced-commit': sequence({ bug: 'shorter-log-adopted', weight: 2 }, (random, placement) => {
    const { anchor, t, hopMs = 1 } = placement;
    const lagMs = between(random, t, 3 * t);
    const heldMs = between(random, t / 2, t);
    const handover = afterwards(anchor, lagMs);
    const lagging = { target: 'minority', withLeader: false };
    return [
      { ...anchor, ...lagging, for: lagMs + 2 * hopMs, fault: isolate },
      {
        ...afterwards(anchor, lagMs - heldMs),
        for: heldMs + hopMs,
        fault: { ...hold, direction: 'in' },
      },
      {
        ...handover,
        for: electionMs(placement) + between(random, t, 2 * t),
        fault: { ...isolate, direction: 'out' },
      },
      ...(random.below(3) > 0
        ? []
        : restart(random, placement, { ...afterwards(handover, 3 * hopMs), target: 'followers' })),
    ];
  }),
  /**
   * The leader is deposed during a leadership transfer or a membership change, which must not
   * outlive its term. Half of the operations concern a node that is unreachable, and so have time
   * to expire and to be retried.
   */
  'interrupted-operation': sequence(
    { bug: 'transfer-outlives-term', needs: [has('transfer', 'membership')], weight: 2 },
    (random, placement) => {
      const { anchor, t, nodes, hopMs = 1 } = placement;
      const target = pick(random, nodes);
      const change = pick(random, ['add', 'remove', 'replace']);
      const operations = allowedOf(
        [{ kind: 'transfer' }, { kind: 'membership', change }],
        placement,
      );
      const start = afterwards(anchor, t);
      const isUnreachable = random.below(2) === 0;
      const lastsMs = statusMs + between(random, 0, isUnreachable ? 3 * t : 4 * hopMs);
      return [
        ...(isUnreachable ? [{ ...anchor, for: 2 * t + lastsMs, fault: hold, target }] : []),
        { ...start, for: t, fault: pick(random, operations), target },
        {
          ...afterwards(start, lastsMs),
          ...untilSuccessor(random, placement),
          fault: deposition(random, placement),
        },
      ];
    },
  ),
};
