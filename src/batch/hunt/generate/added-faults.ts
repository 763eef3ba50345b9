/** What a plan adds to the schedule of any layout: held messages, shutdowns and corruption. */

import type { Schedule, ScheduleEntry } from '#nemesis/schedule/schedule';
import { independentStream, pick, type Random, shuffle } from '#packages/core/random/random';
import { nodesOf } from '../../../run/spec/build-spec.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { algorithmOf } from '../../../systems/index.ts';
import { compose, inTimeOrder } from './compose.ts';
import { hold, isDiskError } from './faults.ts';
import type { Plan } from './plan.ts';
import { between, logUniform } from './sampling.ts';
import { electionTimeoutOf, type FaultSpace } from './space.ts';

/** They restart a node, or cause an election. */
const upheavals = ['kill', 'power-loss', 'pause', 'partition', 'transfer'];

const holdsMax = 2;

/**
 * Holds messages from just before some faults until after them, so that they reach a node with a
 * new term or new requests. Each hold counts as part of the sequence of its fault.
 */
export function withHeldMessages(spec: TestSpec, space: FaultSpace): TestSpec {
  const { t, nodes, holdsConnections } = space;
  if (nodes.length < 2) return spec;
  const random = independentStream(spec.seed, 'held-messages');
  const lastMs = Math.floor(1000 * spec.time - t / 2);
  const faults = spec.schedule.filter(
    ({ on, at, fault }) => !on && at + t < lastMs && upheavals.includes(fault.kind),
  );
  const holds = shuffle(random, faults)
    .slice(0, holdsMax)
    .map(({ at, for: ms, target, sequence }): ScheduleEntry => {
      const earlyMs = Math.min(at, logUniform(random, t / 20, t / 2));
      const connections = holdsConnections && pick(random, ['one', 'established']);
      // What a node has sent survives its restart, whereas its incoming connections are reset.
      const direction = pick(random, ['out', 'out', 'in']);
      return {
        at: at - earlyMs,
        // Until the requests of that time have timed out, too.
        for: earlyMs + Math.max(Math.min(ms, 4 * t), spec.opTimeoutMs) + between(random, 0, 2 * t),
        fault: { ...hold, direction, ...(connections && { connections }) },
        target: [...nodes, 'leader'].includes(target) ? target : pick(random, nodes),
        ...(sequence && { sequence }),
      };
    });
  return { ...spec, schedule: inTimeOrder([...spec.schedule, ...compose(holds, space, lastMs)]) };
}

/** Time to transfer leadership and to flush, in election timeouts. */
const ampleGrace = 3;
const maxGraceMs = 10_000;

/**
 * Turns some kills into graceful shutdowns. Half of the grace periods are so short that the kill
 * falls into the shutdown. A triggered kill stays, because it has to come at once.
 */
export function withShutdowns(spec: TestSpec, plan: Plan): TestSpec {
  if (!plan.has('hasty-shutdowns') || plan.faults || algorithmOf(spec.system)) return spec;
  const random = independentStream(spec.seed, 'shutdowns');
  const ampleMs = Math.min(maxGraceMs, ampleGrace * electionTimeoutOf(spec));
  const schedule = spec.schedule.map((entry) => {
    if (entry.fault.kind !== 'kill' || entry.on !== undefined) return entry;
    const graceMs = random.below(2) === 0 ? ampleMs : logUniform(random, 1, ampleMs / 10);
    return { ...entry, fault: { ...entry.fault, graceMs } };
  });
  return { ...spec, schedule };
}

const isDamage = ({ fault }: ScheduleEntry): boolean => fault.kind === 'damage';

/** On one node, in the last third of the test, when its files are full. */
function lateDamage(spec: TestSpec, count: number, random: Random): Schedule {
  const target = pick(random, nodesOf(spec));
  const stepMs = (spec.time * 1000) / 3 / count;
  return Array.from({ length: count }, (_, i) => ({
    at: Math.floor((2 * count + i) * stepMs),
    for: Math.ceil(stepMs / 10),
    target,
    fault: { kind: 'damage', mode: 'bit-rot' },
    sequence: 'late-damage',
  }));
}

/**
 * Fault sequences seldom have corruption, so some tests whose `nemesis` allows it end
 * with it. A damaged node may never return, so no other may stop after a disk error.
 */
export function withDamagedFiles(spec: TestSpec, plan: Plan): TestSpec['schedule'] {
  const [{ schedule }, { files = [] } = {}] = [spec, plan.space];
  const random = independentStream(spec.seed, 'damaged files');
  const isStrained = schedule.some((one) => isDiskError(one) || one.fault.kind === 'membership');
  const fits = spec.nemesis.includes('damage') && spec.nodes > 2 && !isStrained;
  const added = fits && plan.has('late-damage') ? lateDamage(spec, files.length || 1, random) : [];
  const all = [...schedule, ...added];
  if (!all.some(isDamage)) return schedule;
  let turn = random.below(files.length || 1);
  return inTimeOrder(all.filter((entry) => !isDiskError(entry))).map((entry) => {
    if (!isDamage(entry) || files.length === 0) return entry;
    turn += 1;
    return { ...entry, fault: { ...entry.fault, files: files[turn % files.length] } };
  });
}
