/**
 * The faults of a quorum episode, which searches for states in which a bare quorum cannot make
 * progress. In each round, the leader is away until a step of the next election. It then returns,
 * and other nodes leave for long enough to show a suspected stall (`../suspected-stall.ts`).
 *
 * `t` is the election timeout in ms, and `hopMs` the latency between nodes.
 */

import type { Schedule } from '#nemesis/schedule/schedule';
import { triggerTarget } from '#nemesis/schedule/trigger';
import { pick, type Random } from '#packages/core/random/random';
import { campaignOf, elected, seesElections, statusMs } from './election-sequences.ts';
import { crash, hold, isolate, refuse } from './faults.ts';
import { between, upTo } from './sampling.ts';
import type { Draw, Faults } from './sequence.ts';
import type { FaultSpace } from './space.ts';

/** In election timeouts: the usual time until the step, and the duration of a bare quorum. */
const timeouts = { election: 2.25, quorum: 3.75 };

/** A single round would not repay the start of its cluster. */
const rounds = 2;

/** A minority without the node that takes the step, and without the old leader. */
const bystanders = (isWon: boolean) => ({
  target: 'minority',
  withLeader: false,
  except: isWon ? 'faulty' : triggerTarget,
});

const round: Draw = (random, at, space): Schedule => {
  const { t, hopMs = 1 } = space;
  const isWon = seesElections(space) && random.below(2) === 0;
  const step = isWon ? elected : campaignOf(space);
  // Refused and held connections resume at once, whereas dropped ones wait for a timeout.
  const cut = pick(random, [refuse, refuse, hold, isolate, isWon ? crash(random) : hold]);
  const away = { at, fault: cut, target: 'leader' };
  const leaving = {
    for: timeouts.quorum * t,
    fault: pick(random, [refuse, isolate, crash(random)]),
  };
  if (step === undefined) {
    const ms = between(random, t, timeouts.election * t);
    return [
      { ...away, for: ms },
      { ...leaving, at: at + ms, target: 'minority', withLeader: false },
    ];
  }
  const delay = pick(random, [0, 0, between(random, 1, 4 * hopMs), between(random, 1, t / 2)]);
  const nodes = random.below(4) === 0 ? { target: triggerTarget } : bystanders(isWon);
  return [
    { ...away, for: 2 * timeouts.election * t, until: { ...step, delay: delay + statusMs } },
    { ...leaving, ...nodes, at: at + Math.ceil(t / 2), on: { ...step, delay } },
  ];
};

/** Draws the faults of a quorum episode. `fixedMs` is its duration, if the user has set it. */
export function quorumFaults(random: Random, space: FaultSpace, fixedMs?: number): Faults {
  const { t } = space;
  const roundMs = (timeouts.election + timeouts.quorum) * t;
  const startMs = between(random, t / 2, t);
  // The final check `survivors` takes the place of the last timeout.
  const endMs = fixedMs ?? startMs + rounds * roundMs - t;
  const entries = upTo(Math.ceil((endMs - startMs) / roundMs))
    .flatMap((i) => round(random, startMs + i * roundMs, space))
    .map((entry) => ({ ...entry, sequence: 'quorum-rounds' }));
  return { entries, endMs };
}
