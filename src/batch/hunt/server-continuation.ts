/**
 * Generates the continuations of a server's lead. Each has the execution of the lead's test up to
 * the violating step. There the test's faults end, and a forced election begins. Its winner may be
 * deposed in turn, and so may several successors. A continuation has no final checks, which would
 * cost more than all of that.
 */

import type { FaultSpec, ScheduleEntry } from '#nemesis/schedule/schedule';
import { type Trigger, triggerTarget } from '#nemesis/schedule/trigger';
import { fraction, independentStream, pick, type Random } from '#packages/core/random/random';
import { electionTimeoutOf } from '../../run/spec/election-timeout.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { bystandersOf, cutsFor, drawSuccession } from '../../system-kind/succession.ts';
import { compose } from './generate/compose.ts';
import { elected, seesElections } from './generate/election-sequences.ts';
import { crashKinds, isolate } from './generate/faults.ts';
import {
  allowedOf,
  allows,
  eventTriggers,
  type FaultSpace,
  faultSpaceOf,
} from './generate/space.ts';

/** The step that violated a rule. */
export interface LeadStep {
  readonly node: string;
  readonly timeNs: number;
}

/**
 * Durations in election timeouts: of the usual election, of the requests to the last winner, and of
 * a fault whose election has no winner.
 */
const timeouts = { election: 2, serving: 1.5, hopeless: 4 };

/** The numbers of elections to choose from. Several share the cost of repeating the test. */
const electionCounts = [1, 1, 2, 4, 6];

/** The latency of slow links, in election timeouts. They leave time between a winner's steps. */
const slowHop = 1 / 20;

type Outage = Pick<ScheduleEntry, 'fault' | 'target'>;

/** Returns the fault that stops a node if the hunt has no partitions, if there is one. */
const stoppingFault = (space: FaultSpace): FaultSpec | undefined =>
  allowedOf([...crashKinds, { kind: 'pause' }], space)[0];

/**
 * Draws the faults that leave only a candidate and a bare majority connected. Their nodes sometimes
 * restart, which makes a leader among them campaign, and reveals what they have not persisted.
 */
function drawElection(random: Random, space: FaultSpace, earlier: string[]) {
  const { nodes } = space;
  const succession = drawSuccession((bound) => random.below(bound), nodes, earlier);
  const [bystanders, stop] = [bystandersOf(succession, nodes).join(), stoppingFault(space)];
  const outage: Outage | undefined = allows(space, 'partition')
    ? { fault: { ...isolate, shape: 'graph', cuts: cutsFor(succession, nodes) }, target: 'all' }
    : stop && { fault: stop, target: bystanders };
  if (outage === undefined || bystanders === '') return undefined;
  earlier.push(succession.candidate);
  const crashes = random.below(3) === 0 ? allowedOf(crashKinds, space) : [];
  const target = [succession.candidate, ...succession.voters].join();
  const restarts = crashes.length > 0 ? [{ fault: pick(random, crashes), target, for: 1 }] : [];
  return { outage, restarts };
}

/**
 * Deposes each winner as soon as its tenure is over: at once, so that its entries conflict with
 * those of its successors, after its first messages, or after it has served requests.
 */
function depositions(random: Random, space: FaultSpace, first: ScheduleEntry, count: number) {
  const { t, hopMs = 1, nodes } = space;
  const afterTenure = (): Trigger => ({
    ...elected,
    delay: Math.round(pick(random, [0, 6 * hopMs, 6 * hopMs, t]) * fraction(random)),
  });
  const entries = [first];
  for (let i = 1; i < count; i += 1) {
    const shape = nodes.length > 3 && random.below(2) === 0 ? 'halves' : 'isolate';
    const cut = allows(space, 'partition') ? { ...isolate, shape } : first.fault;
    const [previous = first] = entries.splice(-1);
    const until = afterTenure();
    entries.push(
      { ...previous, until },
      { ...first, on: { ...until, count: i }, fault: cut, target: triggerTarget },
    );
  }
  return entries;
}

/** Returns the faults of a continuation that begins at `at`, and the time at which it ends. */
function electionsFrom(random: Random, given: FaultSpace, at: number, culprit: string) {
  const { t } = given;
  const [count, earlier] = [pick(random, electionCounts), [culprit]];
  const hopMs = allows(given, 'slow-link') && count > 1 ? Math.ceil(slowHop * t) : undefined;
  const space = { ...given, ...(hopMs && { hopMs }) };
  const followsElections = seesElections(space);
  const slotMs = Math.ceil((timeouts.election + timeouts.serving) * t);
  const lengthMs = followsElections ? slotMs + (count - 1) * timeouts.election * t : count * slotMs;
  const entries: ScheduleEntry[] = [];
  for (let i = 0; i < (followsElections ? 1 : count); i += 1) {
    const { outage, restarts = [] } = drawElection(random, space, earlier) ?? {};
    if (outage === undefined) return undefined;
    const start = { at: at + i * slotMs };
    const first = { ...start, for: followsElections ? timeouts.hopeless * t : slotMs, ...outage };
    entries.push(...(followsElections ? depositions(random, space, first, count) : [first]));
    entries.push(...restarts.map((restart) => ({ ...start, ...restart })));
  }
  if (hopMs) {
    const fault = { kind: 'slow-link', direction: 'both', latencyMs: hopMs / 2, jitterMs: hopMs };
    entries.unshift({ at, for: lengthMs, fault, target: 'all' });
  }
  return { entries: compose(entries, space, at + lengthMs), endMs: at + lengthMs };
}

/**
 * Returns the `number`th continuation of a server's test, or undefined if no allowed fault can
 * force an election. A lead in the final phase is continued from the end of the workload.
 */
export function continuationOf(
  test: TestSpec,
  lead: LeadStep,
  kinds: readonly string[],
  number: number,
): TestSpec | undefined {
  const { finalChecks: _, ...spec } = test;
  const random = independentStream(spec.seed, `continuation/${number}`);
  const space = faultSpaceOf(spec, kinds, electionTimeoutOf(spec), eventTriggers(spec));
  const leadMs = Math.min(Math.max(0, lead.timeNs / 1e6), 1000 * spec.time);
  // Half of the continuations wait a little, because the message of the violating step may need to
  // reach another node before it can do harm.
  const at = Math.ceil(leadMs + 0.001 + random.below(2) * fraction(random) ** 2 * space.t);
  const elections = electionsFrom(random, space, at, lead.node);
  if (elections === undefined) return undefined;
  const before = spec.schedule
    .filter((entry) => entry.at < at)
    .map((entry) => (entry.on ? entry : { ...entry, for: Math.min(entry.for, at - entry.at) }));
  return { ...spec, schedule: [...before, ...elections.entries], time: elections.endMs / 1000 };
}
