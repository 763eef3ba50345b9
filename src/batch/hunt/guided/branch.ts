/**
 * Short branches from the moment at which a test reached a state. The simulation is deterministic
 * and draws by identity, so a branch repeats the run up to that moment, provided that the earlier
 * schedule entries keep their indices. It then adds a few faults and heals everything, before any
 * later fault can repair what is stuck.
 */

import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { triggerTarget } from '#nemesis/schedule/trigger';
import { pick, type Random } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import type { TestSpec } from '../../../run/spec/spec.ts';
import type { Feature } from '../../../sim/feature.ts';
import { compose, inTimeOrder, place } from '../generate/compose.ts';
import { chooseInterference } from '../generate/interference.ts';
import { reactionAt } from '../generate/layouts.ts';
import {
  type Anchor,
  afterwards,
  between,
  crash,
  isDiskError,
  isolate,
  logUniform,
  type Slot,
} from '../generate/sequence.ts';
import { fits } from '../generate/sequences.ts';
import type { FaultSpace } from '../generate/space.ts';
import { strategyOf } from '../strategies.ts';
import type { HuntSubject } from '../subject.ts';
import type { State } from './corpus.ts';

/** A trigger is armed this long before its event, ms. */
const armingMs = 0.001;

const branchesPerState = 4;

/**
 * In election timeouts. The branches of a state end together, or they could share no checkpoint.
 */
const lengths = [1, 2, 4, 6];

function anchorAt({ ms, node, on }: Feature, { nodes }: FaultSpace): Anchor {
  if (on !== undefined) return { at: Math.max(0, ms - armingMs), on, target: triggerTarget };
  // A schedule can name only the initial members.
  return { at: ms + armingMs, target: node !== undefined && nodes.includes(node) ? node : 'one' };
}

function faultsAt(random: Random, anchor: Anchor, space: FaultSpace): readonly Slot[] {
  const { t } = space;
  const target = pick(random, [anchor.target, anchor.target, 'all']);
  const soon = pick(random, [anchor, afterwards(anchor, logUniform(random, 1, t / 5))]);
  return weighted<() => readonly Slot[]>(random, [
    [() => [{ ...soon, target, for: logUniform(random, 1, t), fault: crash(random) }], 3],
    [() => [{ ...anchor, for: between(random, t, 4 * t), fault: isolate }], 1],
    [() => [chooseInterference(random, space)(random, anchor, space)], 4],
    [() => reactionAt(random, anchor, space), 2],
  ])();
}

/** In some branches, the faults that are active at the state end there. */
function healedAt(random: Random, entry: ScheduleEntry, ms: number): ScheduleEntry {
  const isActive = !entry.on && !entry.until && entry.at + entry.for > ms;
  return isActive && random.below(5) === 0 ? { ...entry, for: ms - entry.at + armingMs } : entry;
}

/**
 * Without corruption and disk errors, which only a whole schedule can keep within what the cluster
 * can spare, and without new nodes, which would change the start.
 */
function spaceOf(subject: HuntSubject, spec: TestSpec): FaultSpace {
  const space = strategyOf(spec.system, 'sim').faultSpace(subject, spec);
  const faults = space.faults.filter((one) => !one.onlyByName && one.spares === undefined);
  return { ...space, faults, t: subject.electionTimeoutMs ?? space.t };
}

export function branchesFrom(
  random: Random,
  subject: HuntSubject,
  { spec, feature }: State,
): readonly TestSpec[] {
  const space = spaceOf(subject, spec);
  const time = subject.time ?? Math.ceil(feature.ms + pick(random, lengths) * space.t) / 1000;
  const endMs = 1000 * time;
  const before = spec.schedule.filter(({ at }) => at <= feature.ms);
  return Array.from({ length: branchesPerState }, () => {
    const rest = { ...space, anchor: { at: feature.ms + armingMs, target: 'one' }, endMs };
    const goesOn = fits('random-faults', space) && random.below(3) > 0;
    const slots = [
      ...faultsAt(random, anchorAt(feature, space), space),
      ...(goesOn ? place('random-faults', random, rest) : []),
    ]
      .filter((slot) => !isDiskError(slot))
      .map((slot) => ({ ...slot, sequence: 'branch' }));
    const schedule = [
      ...before.map((entry) => healedAt(random, entry, feature.ms)),
      ...inTimeOrder(compose(slots, space, endMs)),
    ];
    // With `nemesis`, the workload would go on until every kind of fault has taken effect.
    const branch = { ...spec, time, nemesis: [], schedule };
    return strategyOf(spec.system, 'sim').withChecks(subject, branch, random, false);
  });
}
