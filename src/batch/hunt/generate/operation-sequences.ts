/**
 * Sequences in which administrative operations overlap faults and each other. Each ends with as
 * many voters as it began with, if its requests succeed.
 *
 * The operations are leadership transfers, membership changes and maintenance. A sequence generates
 * related entries of a fault schedule. Its `anchor` is the time or event at which it starts, and
 * the node that it aims at. `t` is the election timeout in ms, and `hopMs` the latency between
 * nodes.
 */

import type { FaultSpec, Schedule, ScheduleEntry } from '#nemesis/schedule/schedule';
import { pick, type Random } from '#packages/core/random/random';
import { campaignOf, elected, seesElections } from './election-sequences.ts';
import {
  crash,
  hold,
  instant,
  isDeparture,
  isolate,
  membership,
  noClients,
  refuse,
} from './faults.ts';
import { withInterruptions } from './recovery-sequences.ts';
import { between } from './sampling.ts';
import { endOf, sequence } from './sequence.ts';
import { allowedOf, allows, canIsolate, type FaultSpace, has, triggerOf } from './space.ts';

interface Operation {
  readonly fault: FaultSpec;
  /** The operation that restores the number of voters. */
  readonly undo?: FaultSpec;
}

const transfer: FaultSpec = { kind: 'transfer', overlap: true };
const maintenance: FaultSpec = { kind: 'maintenance' };

/** The ways in which a voter can leave. */
export function departures({ changes }: FaultSpace): readonly Required<Operation>[] {
  const removal = {
    fault: membership('remove'),
    undo: membership(changes?.canRejoin ? 'restore' : 'add'),
  };
  const demotion = { fault: membership('demote'), undo: membership('restore') };
  return [removal, changes?.canDemote ? demotion : removal];
}

const anyChange = (random: Random, space: FaultSpace): Required<Operation> =>
  pick(random, [...departures(space), { fault: membership('add'), undo: membership('remove') }]);

const anyOperation = (random: Random, space: FaultSpace): Operation =>
  allows(space, 'transfer') && (!allows(space, 'membership') || random.below(3) === 0)
    ? { fault: transfer }
    : anyChange(random, space);

const anyRole = (random: Random): string => pick(random, ['leader', 'follower']);

const anyCut = (random: Random): FaultSpec => ({
  ...isolate,
  direction: pick(random, ['both', 'both', 'in', 'out']),
  style: pick(random, ['drop', 'hold']),
});

const anyOutage = (random: Random, space: FaultSpace): FaultSpec =>
  pick(random, allowedOf([anyCut(random), anyCut(random), crash(random)], space));

const canDemote = (space: FaultSpace): boolean =>
  allows(space, 'membership') && space.changes?.canDemote === true;

const isChange = ({ fault }: ScheduleEntry): boolean => fault.kind === 'membership';

/**
 * Makes a membership change conditional on the nodes agreeing about the current members, unless it
 * is meant to overlap. The sequences `missed-*` are exempt too, because they need a member that
 * lags.
 */
export const awaitingAgreement = (entry: ScheduleEntry): ScheduleEntry =>
  isChange(entry) && !entry.fault['overlap'] && !entry.sequence?.startsWith('missed-')
    ? { ...entry, fault: { ...entry.fault, ifAgreed: true } }
    : entry;

/**
 * Interrupts one removal or demotion by isolating the leader, and drops all later membership
 * changes. A retry or another change would hide the bug in which a node keeps the voters of a
 * truncated entry.
 */
export function withAbandonedChange(
  random: Random,
  entries: Schedule,
  { t }: FaultSpace,
): Schedule {
  const departureEntries = entries.filter((entry) => isDeparture(entry.fault));
  if (departureEntries.length === 0) return entries;
  // One of the first two is chosen, because the changes before it may still be retried.
  const abandoned = pick(random, departureEntries.toSorted((a, b) => a.at - b.at).slice(0, 2));
  const fault = { ...abandoned.fault, overlap: true, once: true };
  return [
    ...entries.filter((entry) => !isChange(entry) || entry.at < abandoned.at),
    { ...abandoned, for: between(random, 3 * t, 5 * t), fault: isolate, target: 'leader' },
    { ...abandoned, at: abandoned.at + between(random, 1, t / 10), fault },
  ];
}

export const operationSequences = {
  /**
   * Operations that do not wait for each other. In half of the sequences the leader is in a
   * minority, so that the first cannot commit before the next arrives.
   */
  'overlapping-operations': sequence(
    { bug: 'restart-forgets-members', needs: [has('transfer', 'membership')], weight: 3 },
    (random, placement) => {
      const { anchor, t, nodes, hopMs = 1 } = placement;
      const operations = Array.from({ length: between(random, 2, 3) }, () =>
        anyOperation(random, placement),
      );
      const cut = { ...anyCut(random), shape: nodes.length > 3 ? 'halves' : 'isolate' };
      const cuts =
        random.below(2) === 0
          ? [{ ...anchor, for: between(random, t / 2, 4 * t), fault: cut }]
          : [];
      const undoAt = Math.max(anchor.at, endOf(cuts)) + 2 * t;
      return [
        ...cuts,
        ...operations.flatMap(({ fault, undo }, i) => [
          instant(
            anchor.at + between(random, 1, 4 * hopMs),
            { ...fault, overlap: true },
            anyRole(random),
          ),
          ...(undo ? [instant(undoAt + i * hopMs, undo)] : []),
        ]),
      ];
    },
  ),
  /**
   * A node misses a membership change, and may learn it from a snapshot. It then perhaps restarts,
   * and leads the next change.
   */
  'missed-change': sequence(
    { bug: 'installed-members-ignored', needs: [has('membership'), canIsolate], weight: 2 },
    (random, placement) => {
      const { anchor, t, nodes } = placement;
      const target = pick(random, nodes);
      const { fault, undo } = anyChange(random, placement);
      const backAt = anchor.at + 4 * t;
      return [
        { ...anchor, for: 4 * t, fault: anyOutage(random, placement), target },
        instant(anchor.at + t / 2, fault, 'follower'),
        instant(backAt - t / 2, maintenance, 'all'),
        ...(random.below(2) === 0 ? [instant(backAt + t, crash(random), target)] : []),
        instant(backAt + 2 * t, transfer, target),
        instant(backAt + 3 * t, undo),
      ];
    },
  ),
  /**
   * A voter leaves but keeps running, and the leader is then cut off from the other voters. The
   * former voter must count towards the quorum of neither side.
   */
  'former-voter': sequence(
    { bug: 'learner-commits', needs: [has('membership'), canIsolate] },
    (random, placement) => {
      const { anchor, t } = placement;
      const { fault, undo } = pick(random, departures(placement));
      // In a small cluster a node is added first, because neither of two voters can lead without
      // the other.
      const isReplaced = placement.nodes.length < 4;
      const leavesAt = anchor.at + (isReplaced ? 2 * t : 0);
      const cut = {
        at: leavesAt + between(random, t, 3 * t),
        for: between(random, 3 * t, 6 * t),
        fault: { ...anyCut(random), withFormerVoters: random.below(3) > 0 },
        target: 'leader',
      };
      return [
        ...(isReplaced ? [instant(anchor.at, membership('add'))] : []),
        instant(leavesAt, fault, anyRole(random)),
        ...(random.below(2) === 0 ? [instant(leavesAt + t, maintenance, 'all')] : []),
        cut,
        ...(isReplaced ? [] : [instant(endOf([cut]) + between(random, -t, t), undo)]),
      ];
    },
  ),
  /**
   * A learner is promoted while it is cut off, and is interrupted while it catches up. Until then
   * it never campaigns, so no election restarts a replication that is stuck.
   */
  'missed-promotion': sequence(
    { bug: 'snapshot-not-resent', needs: [canDemote, canIsolate], weight: 0 },
    (random, placement) => {
      const { anchor, t, nodes, hopMs = 1 } = placement;
      const target = pick(random, nodes.slice(1));
      const at = anchor.at + t + 6 * hopMs;
      const cut = { at, for: between(random, 3 * t, 4 * t), fault: refuse, target };
      return [
        instant(anchor.at, membership('demote'), target),
        instant(at + t, membership('restore')),
        ...withInterruptions(random, cut, placement),
      ];
    },
  ),
  /**
   * Transfers to an unreachable node expire and are repeated, and the leader is deposed while one
   * is pending. It must have forgotten them when it leads again.
   */
  'stalled-transfer': sequence(
    { bug: 'sim-hashicorp-696', needs: [has('transfer'), canIsolate], weight: 0 },
    (random, { anchor, t, nodes }) => {
      const target = pick(random, nodes);
      const deposedAt = anchor.at + between(random, 2.5 * t, 4 * t);
      return [
        { ...anchor, for: deposedAt - anchor.at + between(random, t, 2 * t), fault: hold, target },
        ...[1, 2.25].map((timeouts) => instant(anchor.at + timeouts * t, transfer, target)),
        { at: deposedAt, for: between(random, t, 3 * t), fault: anyCut(random), target: 'leader' },
      ];
    },
  ),
  /**
   * The leader misses the election of the successor that it has named, too briefly for any timeout.
   * Its clients' requests then race with the first messages of the new term.
   */
  'unnoticed-transfer': sequence(
    { bug: 'sim-hashicorp-695', needs: [has('transfer'), canIsolate, seesElections], weight: 0 },
    (random, placement) => {
      const { anchor, t } = placement;
      // If the system shows no candidacies, a disk write marks one: a candidate first persists its
      // term.
      const on = campaignOf(placement) ?? triggerOf(placement, 'write');
      return [0, 1, 2].flatMap((round) => {
        const at = anchor.at + round * 1.25 * t;
        const requestAt = at + t / 2;
        const healed = { ...elected, delay: between(random, t / 20, t / 8) };
        const resumed = { ...elected, delay: between(random, t / 6, t / 3) };
        const campaign = { at: requestAt, ...(on && { on }), target: 'leader' };
        return [
          { at, for: t, until: resumed, fault: { ...noClients, style: 'hold' }, target: 'all' },
          instant(requestAt, { ...transfer, once: true }, 'follower'),
          { ...campaign, for: t / 2, until: healed, fault: refuse },
        ];
      });
    },
  ),
};
