/**
 * The faults of a conflict episode, which searches for bugs in the replacement of uncommitted
 * entries. Each leader is deposed in turn, and its predecessor returns at that moment. A node thus
 * truncates its log, is then the only one of a bare quorum that has the latest entries, and leads
 * with them. No peer can hide what it has lost on the way.
 *
 * `t` is the election timeout in ms, and `hopMs` the latency between nodes.
 */

import type { Schedule, ScheduleEntry } from '#nemesis/schedule/schedule';
import { triggerTarget } from '#nemesis/schedule/trigger';
import { pick, type Random } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import { elected, seesElections } from './election-sequences.ts';
import { minorityCut } from './faults.ts';
import { restart, sweep } from './moves.ts';
import { between, upTo } from './sampling.ts';
import type { Anchor, Faults } from './sequence.ts';
import type { FaultSpace } from './space.ts';

/**
 * In election timeouts: an episode, its shortest and its usual round, and the longest wait for an
 * election.
 */
const timeouts = { episode: 18, shortest: 1.5, usual: 2.5, hopeless: 7 };

/** One episode in this many also crashes nodes at new disk calls, such as those of a truncation. */
const sweptOneIn = 3;

/** Draws how long a leader is left alone: not at all, for its first messages, or to commit. */
const tenureMs = (random: Random, { t, hopMs = 1 }: FaultSpace): number =>
  weighted(random, [
    [0, 2],
    [between(random, hopMs, 6 * hopMs), 2],
    [between(random, t / 3, t) + 6 * hopMs, 5],
  ] as const);

type Start = Pick<Anchor, 'at' | 'on'>;
type Round = Anchor & Pick<ScheduleEntry, 'for' | 'until'>;

/** Each round begins at the end of a leader's tenure, and lasts until the end of the next. */
function roundsAtElections(random: Random, start: Start, ms: number, space: FaultSpace): Round[] {
  const { t } = space;
  const tenures = upTo(Math.ceil(ms / (timeouts.shortest * t))).map(() => tenureMs(random, space));
  return tenures.map((delay, count) => ({
    ...start,
    ...(count === 0
      ? { target: 'leader' }
      : { on: { ...elected, count, delay: tenures[count - 1] ?? 0 }, target: triggerTarget }),
    for: timeouts.hopeless * t,
    until: { ...elected, delay },
  }));
}

/** The rounds for a system that shows no elections. */
function timedRounds(start: Start, ms: number, { t }: FaultSpace): Round[] {
  const roundMs = Math.ceil(timeouts.usual * t);
  return upTo(Math.ceil(ms / roundMs)).map((i) => ({
    ...start,
    at: start.at + i * roundMs,
    for: roundMs,
    target: 'leader',
  }));
}

/** All nodes restart as a round begins. A deposed leader that is spared keeps its clients. */
function restartAll(random: Random, { at, on, target }: Round, space: FaultSpace): Schedule {
  const spared = target === triggerTarget && random.below(2) === 0 && { except: triggerTarget };
  return restart(random, { at, ...(on && { on }), target: 'all', ...spared }, space);
}

/** Deposes the leader at `start`, and each of its successors for `ms`. */
export function rotation(random: Random, start: Start, ms: number, space: FaultSpace): Schedule {
  const rounds = seesElections(space)
    ? roundsAtElections(random, start, ms, space)
    : timedRounds(start, ms, space);
  // Refused and held connections resume at once, whereas dropped ones wait for a timeout.
  const style = pick(random, ['refuse', 'refuse', 'hold']);
  // Some rotations have no restarts, which would clear what a node has kept in memory.
  const restartsInFour = random.below(4);
  return rounds.flatMap((round, i) => [
    { ...round, fault: minorityCut(random, space.nodes, style) },
    ...(i > 0 && random.below(4) < restartsInFour ? restartAll(random, round, space) : []),
  ]);
}

/** Draws the faults of a conflict episode that ends at `fixedMs`, or else by `maxMs`. */
export function conflictFaults(
  random: Random,
  space: FaultSpace,
  fixedMs: number | undefined,
  maxMs: number,
): Faults {
  const { t } = space;
  const at = between(random, t / 2, t);
  const endMs = fixedMs ?? Math.min(timeouts.episode * t, maxMs);
  const entries = [
    ...rotation(random, { at }, endMs - at, space),
    ...(random.below(sweptOneIn) === 0 ? sweep(random, at + 3 * t, 3 / 4) : []),
  ];
  return { entries: entries.map((entry) => ({ ...entry, sequence: 'conflict-rounds' })), endMs };
}
