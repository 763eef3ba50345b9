/**
 * Mutates a test from the moment at which it reached a feature. The simulation is deterministic and
 * draws by identity, so the mutant repeats the run up to that moment, provided that the earlier
 * schedule entries keep their indices.
 */

import { faults } from '#nemesis/index';
import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { type Trigger, triggerTarget } from '#nemesis/schedule/trigger';
import { entriesOf, validateSchedule } from '#nemesis/schedule/validate';
import { pick, type Random } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import type { TestSpec } from '../../../run/spec/spec.ts';
import type { Feature } from '../../../sim/feature.ts';
import { compose, inTimeOrder } from '../generate/compose.ts';
import { layered, reactionAt } from '../generate/layouts.ts';
import { type Anchor, between, logUniform } from '../generate/sequence.ts';
import type { FaultSpace } from '../generate/space.ts';
import { strategyOf } from '../strategies.ts';
import type { HuntSubject } from '../subject.ts';
import type { Branch } from './corpus.ts';

/** A trigger is armed this long before its event, ms. */
const armingMs = 0.001;

interface Mutation {
  readonly random: Random;
  readonly space: FaultSpace;
  readonly feature: Feature;
  readonly chooseTrigger: () => Trigger | undefined;
}

function anchorAt({ ms, node, on }: Feature, { nodes }: FaultSpace): Anchor {
  if (on !== undefined) return { at: Math.max(0, ms - armingMs), on, target: triggerTarget };
  // A schedule can name only the initial members.
  return { at: ms + armingMs, target: node !== undefined && nodes.includes(node) ? node : 'one' };
}

/** At a rare event after the feature, or soon after it at the same node or the leader. */
function laterAnchor({ random, space, feature, chooseTrigger }: Mutation): Anchor {
  const on = random.below(2) === 0 ? chooseTrigger() : undefined;
  if (on !== undefined) return { at: feature.ms + armingMs, on, target: triggerTarget };
  const { target } = anchorAt({ ...feature, on: undefined }, space);
  const at = feature.ms + logUniform(random, space.t / 20, 4 * space.t);
  return { at, target: pick(random, [target, 'leader']) };
}

function reactions(mutation: Mutation): readonly ScheduleEntry[] {
  const { random, space, feature } = mutation;
  const later = Array.from({ length: random.below(4) }, () => laterAnchor(mutation));
  const slots = [anchorAt(feature, space), ...later].flatMap((anchor) =>
    reactionAt(random, anchor, space),
  );
  return compose(slots, space, Infinity);
}

/** In some mutants, the faults that are active at the feature end there. */
function healedAt(random: Random, entry: ScheduleEntry, ms: number): ScheduleEntry {
  const isActive = entry.on === undefined && entry.at + entry.for > ms;
  return isActive && random.below(5) === 0 ? { ...entry, for: ms - entry.at + armingMs } : entry;
}

/** The schedule from the feature on, and when the workload ends. */
interface Ending {
  readonly entries: readonly ScheduleEntry[];
  readonly endMs: number;
}

function drawEnding(mutation: Mutation, spec: TestSpec): Ending {
  const { random, space, feature } = mutation;
  const endMs = Math.ceil(feature.ms) + between(random, 4 * space.t, 12 * space.t);
  const former = spec.schedule.filter(({ at }) => at > feature.ms);
  return weighted<() => Ending>(random, [
    [() => ({ entries: reactions(mutation), endMs }), 6],
    [() => ({ entries: [...reactions(mutation), ...former], endMs }), 5],
    [() => ({ entries: layered(random, space, Math.ceil(feature.ms), endMs), endMs }), 3],
    // The cluster has to recover from this very state.
    [() => ({ entries: [], endMs: Math.ceil(feature.ms) + 1 }), 1],
  ])();
}

export function mutate(
  random: Random,
  subject: HuntSubject,
  { spec, feature }: Branch,
  chooseTrigger: () => Trigger | undefined,
): TestSpec {
  const strategy = strategyOf(spec.system, 'sim');
  const space = strategy.faultSpace(subject, spec);
  const { entries, endMs } = drawEnding({ random, space, feature, chooseTrigger }, spec);
  const before = spec.schedule.filter(({ at }) => at <= feature.ms);
  const schedule = [
    ...before.map((entry) => healedAt(random, entry, feature.ms)),
    ...inTimeOrder(entries.filter(({ at }) => at < endMs)),
  ];
  return {
    ...(strategy.mutated?.(spec, random) ?? spec),
    time: endMs / 1000,
    // With `nemesis`, the workload would go on until every kind of fault has taken effect.
    nemesis: [],
    schedule: [...entriesOf(validateSchedule(schedule, { faults, nodes: space.nodes }))],
  };
}
