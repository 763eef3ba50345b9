/** Generates a schedule from a seed: assigns a fault and a target to each time slot. */

import { BadInput } from '#packages/core/errors';
import { independentStream, type Random, shuffle, stream } from '#packages/core/random/random';
import { type Fault, type Faults, faultsOf, type Plan, faults as shipped } from '../index.ts';
import type { Node } from '../world/world.ts';
import { countedRoles, type Schedule, type Target } from './schedule.ts';
import {
  type Intensity,
  type Pace,
  paceOf,
  type Slot,
  shortestMs,
  slots,
  slotsPerMs,
} from './slots.ts';
import { cellOf, needsLeader } from './targets.ts';
import { entriesOf, maxEntries, validateSchedule } from './validate.ts';

export interface GenerateOptions {
  /** The fault kinds. Each appears at least once. */
  readonly kinds: readonly string[];
  readonly nodes: readonly Node[];
  /** Length of the workload, in ms. */
  readonly durationMs: number;
  readonly seed: number;
  /** Default: `normal`. */
  readonly intensity?: Intensity;
  /**
   * The mean time between the starts of two faults, in ms; with `hell`, of two in one lane.
   * Default: that of the intensity.
   */
  readonly intervalMs?: number;
  /** The registry to look kinds up in. Default: the global one. */
  readonly faults?: Faults;
  /**
   * Coverage requirements such as `pause:follower`, which are met as far as the fault's plans and
   * the time allow.
   */
  readonly require?: readonly string[];
}

/**
 * Repeats the faults in shuffled rounds, so that every kind appears and none crowds out another.
 */
function rounds(random: Random, faults: readonly Fault[], count: number): Fault[] {
  const out: Fault[] = [];
  while (out.length < count) out.push(...shuffle(random, faults));
  return out.slice(0, count);
}

/** Whether the plan stops or partitions a majority or all nodes. */
const breaksQuorum = (
  fault: Fault,
  { target, parameters }: Plan,
  nodes: readonly Node[],
): boolean =>
  fault.harms !== undefined &&
  (target === 'majority' || target === 'all') &&
  fault.harms(parameters, { targets: nodes, nodes, random: stream(0, 'probe') }).length > 0;

/**
 * Samples each fault's plans by weight and without replacement, starting over when they are used
 * up.
 */
class PlanSampler {
  readonly #nodes: readonly Node[];
  readonly #used = new Map<Fault, number[]>();

  constructor(nodes: readonly Node[]) {
    this.#nodes = nodes;
  }

  /**
   * Picks among the plans that pass the first filter that any plan passes. Throws RangeError if the
   * fault has no plans.
   */
  pick(fault: Fault, random: Random, ...fits: readonly ((plan: Plan) => boolean)[]): Plan {
    const plans = fault.plans(this.#nodes, random);
    const isAllowed = fits.find((isFit) => plans.some(isFit)) ?? (() => true);
    const assigned = this.#used.get(fault) ?? [];
    const left = (used: readonly number[]) =>
      plans.flatMap((plan, index) => {
        const copies = (plan.copies ?? 1) - used.filter((other) => other === index).length;
        return copies > 0 && isAllowed(plan) ? [{ index, plan, weight: plan.weight * copies }] : [];
      });
    const fresh = left(assigned);
    const choices = fresh.length > 0 ? fresh : left([]);
    let place = random.below(choices.reduce((sum, { weight }) => sum + weight, 0));
    const chosen = choices.find(({ weight }) => {
      place -= weight;
      return place < 0;
    });
    if (chosen === undefined) throw new RangeError(`the fault ${fault.kind} has no plans`);
    this.#used.set(fault, fresh.length > 0 ? [...assigned, chosen.index] : [chosen.index]);
    return chosen.plan;
  }
}

interface Assignment {
  readonly slot: Slot;
  readonly fault: Fault;
  readonly plan: Plan;
}

/** Only the first lane may break the quorum, so that a storm is not one long outage. */
function assignPlans(
  { nodes, seed, require = [] }: GenerateOptions,
  times: readonly Slot[],
  chosen: readonly Fault[],
): Assignment[] {
  const sampler = new PlanSampler(nodes);
  const open = new Set(require);
  return times.flatMap((slot, index) => {
    const fault = chosen[index];
    if (fault === undefined) return [];
    // One stream per entry, so that a change in one fault's use of randomness does not affect the
    // others.
    const random = independentStream(seed, `schedule/${index}`);
    const isFit = (plan: Plan) => slot.lane === 0 || !breaksQuorum(fault, plan, nodes);
    const isRequired = (plan: Plan) => isFit(plan) && open.has(cellOf(fault.kind, plan.target));
    const plan = sampler.pick(fault, random, isRequired, isFit);
    open.delete(cellOf(fault.kind, plan.target));
    return [{ slot, fault, plan }];
  });
}

/** How long after a quorum is restored there may still be no leader. */
const electionMs = 1_000;

/**
 * The slots that begin while another fault may have left the cluster without a leader. `dealt` is
 * in order of time.
 */
function leaderlessSlots(
  assigned: readonly Assignment[],
  nodes: readonly Node[],
): ReadonlySet<Slot> {
  const found = new Set<Slot>();
  // Faults that do not overlap leave a gap in which a leader is elected.
  if (assigned.every(({ slot }) => slot.lane === 0)) return found;
  const startingAt = [...Map.groupBy(assigned, ({ slot }) => slot.at)];
  let outages: readonly Slot[] = [];
  for (const [at, starting] of startingAt) {
    outages = [
      ...outages.filter((slot) => at < slot.at + slot.for + electionMs),
      ...starting
        .filter(({ fault, plan }) => breaksQuorum(fault, plan, nodes))
        .map(({ slot }) => slot),
    ];
    for (const { slot } of starting) if (outages.some((other) => other !== slot)) found.add(slot);
  }
  return found;
}

/**
 * Adapts a target to overlapping faults: it must exist at that time, and a minority must count the
 * nodes that other faults hold.
 */
function targetOf({ slot, fault, plan }: Assignment, leaderless: ReadonlySet<Slot>): Target {
  if (slot.lane > 0 && plan.target === 'minority' && fault.harms !== undefined) {
    return 'quorum-safe';
  }
  return leaderless.has(slot) && needsLeader(plan.target) ? 'one' : plan.target;
}

/** Throws BadInput, before anything is generated, if the schedule could have too many entries. */
function refuseTooLong(durationMs: number, pace: Pace): void {
  const rate = slotsPerMs(pace);
  if (durationMs * rate <= maxEntries) return;
  const longest = Math.floor(maxEntries / rate / 1000 - 0.001);
  const interval = Math.floor((durationMs * (pace.storm?.lanes ?? 1)) / maxEntries / 100 + 1) / 10;
  throw new BadInput(
    `${durationMs / 1000} s is too long for faults at this pace: a schedule has at most ${maxEntries} entries.\n` +
      `next: use --time ${longest} or less, or --interval ${interval} or more`,
  );
}

/**
 * Decided here rather than at injection, so that all systems that run the schedule get the same
 * faults.
 */
const withOrWithoutLeader = (target: Target, random: Random): { readonly withLeader?: boolean } =>
  countedRoles.includes(target) ? { withLeader: random.below(2) === 0 } : {};

/**
 * Generates a schedule deterministically. Every kind appears, and the last fault is healed before
 * the end. Throws BadInput for an unknown kind, and for a duration that is too short for one fault
 * of each kind or needs too many entries.
 */
export function generateSchedule(options: GenerateOptions): Schedule {
  const { kinds, nodes, durationMs, seed, faults = shipped } = options;
  const requested = faultsOf(kinds, faults);
  if (requested.length === 0) return [];
  const pace = paceOf(options.intensity ?? 'normal', options.intervalMs);
  refuseTooLong(durationMs, pace);
  const random = stream(seed, 'schedule');
  const shortest = shortestMs(pace, requested.length);
  const times = durationMs < shortest ? [] : slots(random, durationMs, requested.length, pace);
  if (times.length < requested.length) {
    throw new BadInput(
      `${durationMs / 1000} s is too short for one fault of every kind (${kinds.join(', ')}); ` +
        `allowed: at least ${Math.ceil(Math.max(shortest, durationMs + 100) / 100) / 10} s, fewer kinds or a shorter interval`,
    );
  }
  const assigned = assignPlans(options, times, rounds(random, requested, times.length));
  const leaderless = leaderlessSlots(assigned, nodes);
  const entries = assigned.map((one, index) => {
    const target = targetOf(one, leaderless);
    return {
      at: one.slot.at,
      for: one.slot.for,
      fault: one.plan.parameters,
      target,
      ...withOrWithoutLeader(target, independentStream(seed, `schedule/${index}/leader`)),
    };
  });
  return entriesOf(validateSchedule(entries, { faults, nodes }, 'the generated schedule'));
}
