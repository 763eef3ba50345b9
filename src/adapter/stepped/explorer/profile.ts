/**
 * A profile holds the rates with which the adversary makes its random choices in one episode. Each
 * episode draws its own, and disables many moves (single faults or bursts of requests) and probes
 * (fixed sequences of faults) altogether, because a bug that needs one kind of step is often hidden
 * by another (Groce et al., Swarm Testing, 2012).
 *
 * `DrawnProfile` describes each rate. Times are in beats, which are tenths of an election timeout,
 * and a stride is the number of beats by which the time advances at once.
 */

import type { DrawnProfile } from '../../../system-kind/episode-profile.ts';
import { canCrash, type Move, moves } from './moves.ts';
import { fewestTolerant } from './operator.ts';
import { type Probe, probes } from './probes.ts';
import { Rng } from './rng.ts';
import { beatsPerTimeout, type Setup } from './setup.ts';

type FieldsWithNames = 'moves' | 'depositions' | 'leftovers' | 'probes';

/** A drawn profile in which the names of moves and probes are replaced by their definitions. */
export interface Profile extends Omit<DrawnProfile, FieldsWithNames> {
  /** The enabled moves. `upTo` is the sum of the weights of a move and of all moves before it. */
  readonly moves: readonly { readonly move: Move; readonly upTo: number }[];
  /** The moves with which the adversary deposes a leader. */
  readonly depositions: readonly Move[];
  /** The moves that may give a leader something to replicate just as it is deposed. */
  readonly leftovers: readonly Move[];
  readonly probes: readonly { readonly probe: Probe; readonly chance: number }[];
}

/**
 * The share of episodes that check the protocol rules. That check costs more than the rest of an
 * episode.
 */
const rulesShare = 1 / 3;

/** Messages are delayed at random only if the episode allows one of these kinds of fault. */
const delayingFaults = ['partition', 'slow-link', 'loss', 'flapping', 'bandwidth'];

/** Returns which of a profile's rates may be above zero with the episode's kinds of fault. */
function allowedIn(setup: Setup) {
  const { faults, outage } = setup.episode;
  const delays = faults.some((kind) => delayingFaults.includes(kind));
  return {
    delays,
    // A long stride acts like a pause of all nodes.
    strides: delays || faults.includes('pause') ? [1, 2, 3, 4, 6] : [1, 2],
    operates: faults.includes('transfer') || setup.spares.length > 0,
    scalesDown:
      faults.includes('membership') && setup.nodes.length > fewestTolerant && outage !== undefined,
    restarts: setup.isLeaderless && canCrash(setup),
  };
}

function drawMoves(rng: Rng, setup: Setup): Omit<Pick<DrawnProfile, FieldsWithNames>, 'probes'> {
  const possible = Object.entries(moves)
    .filter(([, move]) => move.isPossible(setup))
    .map(([name, move]) => ({ name, move }));
  const drawn = possible.filter(({ move }) => rng.chance(move.share ?? 0.6));
  const faults = possible.filter(({ move }) => move.isFault);
  if (faults.length > 0 && !drawn.some(({ move }) => move.isFault)) drawn.push(rng.pick(faults));
  const deposing = possible.flatMap(({ name, move }) =>
    Array<string>(move.deposes ?? 0).fill(name),
  );
  return {
    moves: Object.fromEntries(
      drawn.map(({ name, move }) => [name, move.weight * rng.between(0.2, 5)]),
    ),
    depositions: deposing.length > 0 ? [rng.pick(deposing), rng.pick(deposing)] : [],
    leftovers: possible.flatMap(({ name, move }) => (move.isWork && rng.chance(0.5) ? name : [])),
  };
}

/** Draws the enabled probes. At most one of them is a probe that applies to many steps. */
function drawProbes(rng: Rng, setup: Setup, hasRules: boolean): DrawnProfile['probes'] {
  const drawn = Object.entries(probes).filter(
    ([, one]) => one.isPossible(setup) && rng.chance((hasRules && one.shareWithRules) || one.share),
  );
  const [, broadProbe] = drawn.find(([, { isNarrow }]) => !isNarrow) ?? [];
  return Object.fromEntries(
    drawn
      .filter(([, probe]) => probe.isNarrow || probe === broadProbe)
      .map(([name, probe]) => [name, rng.between(...probe.chance)]),
  );
}

/** Draws a profile if `key` is a seed. If `key` is a stored profile, returns it unchanged. */
export function drawProfile(setup: Setup, key: number | DrawnProfile): DrawnProfile {
  if (typeof key !== 'number') return key;
  const rng = new Rng(key);
  const { faults, links } = setup.episode;
  const allowed = allowedIn(setup);
  const delays = Number(allowed.delays);
  const stride = rng.pick(allowed.strides);
  const hasRules = rng.chance(rulesShare);
  return {
    key,
    hasRules,
    reactions: rng.between(0.05, 0.5),
    moveRate: rng.between(0.2, 2) / beatsPerTimeout,
    operatorRate: rng.sometimes(allowed.operates ? 0.8 : 0, 0.2, 3) / beatsPerTimeout,
    scalesDown: allowed.scalesDown && rng.chance(0.7),
    eagerness: rng.sometimes(0.7, 0.3, 0.85),
    restarts: rng.sometimes(allowed.restarts ? 0.4 : 0, 0.05, 0.4),
    tenure: rng.sometimes(setup.isLeaderless ? 0 : 0.7, 2, 20),
    stride,
    isOrdered: links !== 'datagram' || rng.chance(0.4),
    slowness: (0.7 * rng.sometimes(0.6 * delays, 0.1, 0.9)) / stride,
    loss: rng.sometimes(links === 'datagram' ? 0.3 : 0, 0.01, 0.2),
    slowShapes: rng.sometimes(0.6 * delays, 0.1, 0.5),
    slowShare: rng.between(0.1, 0.7),
    flush: rng.sometimes(0.5, 0.1, 1),
    batching: rng.sometimes(0.3, 0.2, 0.9),
    syncBeats: rng.sometimes(faults.length > 0 ? 0.5 : 0, 1, 20),
    ...drawMoves(rng, setup),
    probes: drawProbes(rng, setup, hasRules),
    endsCalm: rng.chance(0.4),
  };
}

/**
 * Returns the profile of an episode, from its seed or its stored values. A system may have changed
 * since those were stored, so whatever its episodes no longer allow is disabled.
 */
export function profileOf(setup: Setup, given: number | DrawnProfile): Profile {
  const drawn = drawProfile(setup, given);
  const allowed = allowedIn(setup);
  const possible = <T extends Move | Probe>(
    all: Readonly<Record<string, T>>,
    name: string,
  ): T[] => {
    const one = Object.hasOwn(all, name) ? all[name] : undefined;
    return one?.isPossible(setup) ? [one] : [];
  };
  let upTo = 0;
  return {
    ...drawn,
    ...(!allowed.delays && { slowness: 0, slowShapes: 0 }),
    ...(!allowed.operates && { operatorRate: 0 }),
    ...(!allowed.restarts && { restarts: 0 }),
    scalesDown: drawn.scalesDown && allowed.scalesDown,
    stride: Math.min(drawn.stride, Math.max(...allowed.strides)),
    moves: Object.entries(drawn.moves).flatMap(([name, weight]) =>
      possible(moves, name).map((move) => {
        upTo += weight;
        return { move, upTo };
      }),
    ),
    depositions: drawn.depositions.flatMap((name) => possible(moves, name)),
    leftovers: drawn.leftovers.flatMap((name) => possible(moves, name)),
    probes: Object.entries(drawn.probes).flatMap(([name, chance]) =>
      possible(probes, name).map((probe) => ({ probe, chance })),
    ),
  };
}
