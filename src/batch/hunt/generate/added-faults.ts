/**
 * Adds faults to a finished schedule: held messages, which a partition delays instead of dropping;
 * graceful shutdowns; and file corruption. The seed's `Plan` decides which tests get them.
 *
 * An entry's `sequence` names the series of related faults to which it belongs. `t` is the election
 * timeout in ms.
 */

import type { Schedule, ScheduleEntry } from '#nemesis/schedule/schedule';
import { independentStream, pick, type Random, shuffle } from '#packages/core/random/random';
import { nodesOf } from '../../../run/spec/build-spec.ts';
import { electionTimeoutOf } from '../../../run/spec/election-timeout.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { algorithmOf } from '../../../systems/index.ts';
import { compose, inTimeOrder } from './compose.ts';
import { hold, isDiskError } from './faults.ts';
import type { Plan } from './plan.ts';
import { between, logUniform } from './sampling.ts';
import type { FaultSpace } from './space.ts';

/** The fault kinds that restart a node or cause an election. Messages are held across these. */
const disruptiveKinds = ['kill', 'power-loss', 'pause', 'partition', 'transfer'];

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
    ({ on, at, fault }) => !on && at + t < lastMs && disruptiveKinds.includes(fault.kind),
  );
  const holds = shuffle(random, faults)
    .slice(0, holdsMax)
    .map(({ at, for: ms, target, sequence }): ScheduleEntry => {
      const earlyMs = Math.min(at, logUniform(random, t / 20, t / 2));
      const connections = holdsConnections && pick(random, ['one', 'established']);
      // Mostly outgoing messages are held. They survive the node's restart, whereas its incoming
      // connections are reset.
      const direction = pick(random, ['out', 'out', 'in']);
      return {
        at: at - earlyMs,
        // The hold also lasts until the requests that were pending at the fault have timed out.
        for: earlyMs + Math.max(Math.min(ms, 4 * t), spec.opTimeoutMs) + between(random, 0, 2 * t),
        fault: { ...hold, direction, ...(connections && { connections }) },
        target: [...nodes, 'leader'].includes(target) ? target : pick(random, nodes),
        ...(sequence && { sequence }),
      };
    });
  return { ...spec, schedule: inTimeOrder([...spec.schedule, ...compose(holds, space, lastMs)]) };
}

/** A grace period that suffices to transfer leadership and to flush, in election timeouts. */
const ampleGrace = 3;
const maxGraceMs = 10_000;

/**
 * Turns the kills of some tests into graceful shutdowns. Half of the grace periods are so short
 * that the kill interrupts the shutdown. A triggered kill is unchanged, because it must come at
 * once.
 */
export function withShutdowns(spec: TestSpec, plan: Plan): TestSpec {
  // A plan with `faults` has a fixed schedule, and a built-in algorithm has no shutdown to test.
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

/**
 * Returns `count` corruptions of one node's files. They come in the last third of the test, when
 * the files have data.
 */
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
 * Returns the schedule with its corruption faults. Fault sequences seldom have any, so some tests
 * whose `nemesis` allows corruption get it at their end. Disk errors are removed from a test with
 * corruption: a damaged node may never return, so no other node may stop.
 */
export function withDamagedFiles(spec: TestSpec, plan: Plan): TestSpec['schedule'] {
  const [{ schedule }, { files = [] } = {}] = [spec, plan.space];
  const random = independentStream(spec.seed, 'damaged files');
  const hasOtherOutages = schedule.some(
    (one) => isDiskError(one) || one.fault.kind === 'membership',
  );
  const fits = spec.nemesis.includes('damage') && spec.nodes > 2 && !hasOtherOutages;
  const added = fits && plan.has('late-damage') ? lateDamage(spec, files.length || 1, random) : [];
  const all = [...schedule, ...added];
  if (!all.some(isDamage)) return schedule;
  let fileIndex = random.below(files.length || 1);
  return inTimeOrder(all.filter((entry) => !isDiskError(entry))).map((entry) => {
    if (!isDamage(entry) || files.length === 0) return entry;
    fileIndex += 1;
    return { ...entry, fault: { ...entry.fault, files: files[fileIndex % files.length] } };
  });
}
