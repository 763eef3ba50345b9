/**
 * The rates of one episode. Each episode draws its own, and omits many moves altogether, because a
 * bug that needs one kind of step is often hidden by another (Groce et al., Swarm Testing, 2012).
 * Times are in beats.
 */

import { Dice } from './dice.ts';
import { canCrash, type Move, moves } from './moves.ts';
import { fewestTolerant } from './operator.ts';
import { type Probe, probes } from './probes.ts';
import { beatsPerTimeout, type Setup } from './setup.ts';

export interface Profile {
  /** Decides which signatures have a reaction, and which shapes of message are slow. */
  readonly key: number;
  /** Whether the protocol rules check it. */
  readonly hasRules: boolean;
  /** The share of signatures that have a reaction. */
  readonly reactions: number;
  /** Moves and requests of the operator at random times, per beat. */
  readonly moveRate: number;
  readonly operatorRate: number;
  /** Whether the operator removes and decommissions one node at a time, before the outage. */
  readonly scalesDown: boolean;
  /** The chance that clients follow an election or an acknowledged update with another request. */
  readonly eagerness: number;
  /**
   * The chance that a node restarts just after a message. Without a leader, each key has its own
   * ballots, so those steps matter although they are not rare.
   */
  readonly restarts: number;
  /** The mean time for which a new leader is left alone. With 0, leaders are not deposed. */
  readonly tenure: number;
  /** The time that passes at once. */
  readonly stride: number;
  /** Whether messages that are due arrive in the order in which they were sent. */
  readonly isOrdered: boolean;
  /** The chance that a message waits for the next stride, and that it is lost. */
  readonly slowness: number;
  readonly loss: number;
  /** The share of the shapes whose messages may be delayed for long, and the chance that one is. */
  readonly slowShapes: number;
  readonly slowShare: number;
  /** The chance that a message arrives when the partition that blocked it ends. */
  readonly flush: number;
  /** The chance that an input waits for the node's next one. */
  readonly batching: number;
  /** The longest time that a write takes. */
  readonly syncBeats: number;
  /** The moves of this episode, each with the sum of the weights up to it. */
  readonly moves: readonly { readonly move: Move; readonly upTo: number }[];
  /** The moves by which leaders are deposed. */
  readonly depositions: readonly Move[];
  /** Moves at a leader that has just been deposed, which leave it with uncommitted work. */
  readonly leftovers: readonly Move[];
  /** Its probes, each with its chance at a rare step. */
  readonly probes: readonly { readonly probe: Probe; readonly chance: number }[];
  /** Whether a calm phase checks liveness at the end, even if no probe asks for one. */
  readonly endsCalm: boolean;
}

/** The protocol rules cost more than all the rest of an episode. */
const rulesShare = 1 / 3;

/** Of these kinds, one makes delays a part of the test. */
const delaying = ['partition', 'slow-link', 'loss', 'flapping', 'bandwidth'];

function drawMoves(dice: Dice, setup: Setup): Pick<Profile, 'moves' | 'depositions' | 'leftovers'> {
  const possible = Object.values(moves).filter((move) => move.isPossible(setup));
  const drawn = possible.filter(({ share = 0.6 }) => dice.chance(share));
  const faults = possible.filter(({ isFault }) => isFault);
  if (faults.length > 0 && !drawn.some(({ isFault }) => isFault)) drawn.push(dice.pick(faults));
  const deposing = possible.flatMap((move) => Array<Move>(move.deposes ?? 0).fill(move));
  let upTo = 0;
  const weighted = drawn.map((move) => {
    upTo += move.weight * dice.between(0.2, 5);
    return { move, upTo };
  });
  return {
    moves: weighted,
    depositions: deposing.length > 0 ? [dice.pick(deposing), dice.pick(deposing)] : [],
    leftovers: possible.filter(({ isWork }) => isWork && dice.chance(0.5)),
  };
}

/** Of the probes that apply to many steps, an episode has only one. */
function drawProbes(dice: Dice, setup: Setup, hasRules: boolean): Profile['probes'] {
  const drawn = probes.filter(
    (one) => one.isPossible(setup) && dice.chance((hasRules && one.shareWithRules) || one.share),
  );
  const broad = drawn.find(({ isNarrow }) => !isNarrow);
  return drawn
    .filter((probe) => probe.isNarrow || probe === broad)
    .map((probe) => ({ probe, chance: dice.between(...probe.chance) }));
}

export function drawProfile(setup: Setup, key: number): Profile {
  const dice = new Dice(key);
  const { faults, links, outage } = setup.episode;
  const delays = Number(faults.some((kind) => delaying.includes(kind)));
  // A long stride is like a pause of all nodes.
  const stride = dice.pick(delays || faults.includes('pause') ? [1, 2, 3, 4, 6] : [1, 2]);
  const operates = faults.includes('transfer') || setup.spares.length > 0;
  const canScaleDown = faults.includes('membership') && setup.nodes.length > fewestTolerant;
  const hasRules = dice.chance(rulesShare);
  return {
    key,
    hasRules,
    reactions: dice.between(0.05, 0.5),
    moveRate: dice.between(0.2, 2) / beatsPerTimeout,
    operatorRate: dice.sometimes(operates ? 0.8 : 0, 0.2, 3) / beatsPerTimeout,
    scalesDown: canScaleDown && outage !== undefined && dice.chance(0.7),
    eagerness: dice.sometimes(0.7, 0.3, 0.85),
    restarts: dice.sometimes(setup.isLeaderless && canCrash(setup) ? 0.4 : 0, 0.05, 0.4),
    tenure: dice.sometimes(setup.isLeaderless ? 0 : 0.7, 2, 20),
    stride,
    isOrdered: links !== 'datagram' || dice.chance(0.4),
    slowness: (0.7 * dice.sometimes(0.6 * delays, 0.1, 0.9)) / stride,
    loss: dice.sometimes(links === 'datagram' ? 0.3 : 0, 0.01, 0.2),
    slowShapes: dice.sometimes(0.6 * delays, 0.1, 0.5),
    slowShare: dice.between(0.1, 0.7),
    flush: dice.sometimes(0.5, 0.1, 1),
    batching: dice.sometimes(0.3, 0.2, 0.9),
    syncBeats: dice.sometimes(faults.length > 0 ? 0.5 : 0, 1, 20),
    ...drawMoves(dice, setup),
    probes: drawProbes(dice, setup, hasRules),
    endsCalm: dice.chance(0.4),
  };
}
