/**
 * Stepped nodes get the tests of other programs. Their restarts and elections are cheap, so
 * election tests have more faults, and half of them a network of datagrams.
 */

import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { independentStream, pick, type Random } from '#packages/core/random/random';
import { nodesOf } from '../../run/spec/build-spec.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { defaultSimOptions, type SimOptions } from '../../sim/test-options.ts';
import { isStepped, systems } from '../../systems/index.ts';
import { compose, inTimeOrder, place } from './generate/compose.ts';
import { toleratedKinds } from './generate/declared.ts';
import { electionSpace, withElections } from './generate/election-test.ts';
import { isElectionLayout } from './generate/focus.ts';
import { between } from './generate/sequence.ts';
import { electionTimeoutOf, type FaultSpace } from './generate/space.ts';
import type { Strategy } from './generate/strategy.ts';
import { clockJump } from './stepped-rounds.ts';
import type { HuntSubject } from './subject.ts';

// All durations are in election timeouts.

const durations = [8, 16, 24];
/** A round trip to the program costs more than the inputs in it. */
const steps = { usual: 1 / 50, planned: 1 / 25, rounds: 1 / 20 };
/** Between two premature timeouts. */
const timeoutIntervals = [0.7, 2, Infinity, Infinity];
/** These keep the fault sequences of other programs, and the rest have rounds. */
const plannedOneIn = 4;
const jitters = [1 / 50, 1 / 15, 1 / 6];
/** Apart from `replication`, they take longer than the test before them. */
const finalChecksOneIn = 40;
/** Requests cost more than elections. */
const rates = [2, 3];
/** Larger values would mostly test Dissent's own I/O, and take as long as ten other tests. */
const valueSizeMax = 4096;

/** The forward jumps of clocks, each of which may start an election at once. */
function prematureTimeouts(spec: TestSpec, t: number, random: Random): ScheduleEntry[] {
  const endMs = 1000 * spec.time;
  return Array.from({ length: endMs / (t * pick(random, timeoutIntervals)) }, () =>
    clockJump(between(random, 0, endMs - 2), 2 * t, pick(random, nodesOf(spec))),
  );
}

const datagrams = (t: number, random: Random): Partial<SimOptions['network']> => ({
  transport: 'datagram',
  loss: pick(random, [0, 0.02, 0.1]),
  duplicates: pick(random, [0, 0.05, 0.2]),
  stragglers: pick(random, [0, 0.03, 0.1]),
  stragglerMs: { min: 0, mean: Math.min(60_000, t * pick(random, [0.25, 1, 2])) },
});

/** Keeps the options that the user has set. */
function withConditions(
  spec: TestSpec,
  subject: HuntSubject,
  stepMs: number,
  drawn?: Partial<SimOptions['network']>,
): TestSpec {
  // A stalled thread would stall all nodes.
  const { goroutines: _, ...sim } = spec.sim ?? defaultSimOptions;
  const network = { ...sim.network, ...(Object(subject.sim).network ? {} : drawn) };
  return { ...spec, sim: { stepMs, ...sim, network } };
}

function withSmallValues(spec: TestSpec, subject: HuntSubject): TestSpec {
  const isFixed = subject.workloadOptions?.['valueSize'] !== undefined;
  if (isFixed || !(Number(spec.workloadOptions['valueSize']) > valueSizeMax)) return spec;
  return { ...spec, workloadOptions: { ...spec.workloadOptions, valueSize: valueSizeMax } };
}

function inRounds(spec: TestSpec, space: FaultSpace, random: Random): ScheduleEntry[] {
  const endMs = Math.floor(1000 * spec.time);
  const hasOperations = spec.focus === 'operations' && spec.nodes > 2;
  const placement = { ...space, anchor: { at: 0, target: 'leader' }, endMs };
  const jitterMs = Math.ceil(space.t * pick(random, jitters));
  const fault = { kind: 'slow-link', direction: 'both', latencyMs: 0, jitterMs };
  const slow = { at: 0, for: endMs, fault, target: 'all' };
  const slots = place(hasOperations ? 'operations-in-rounds' : 'rounds', random, placement);
  return compose([slow, ...slots], space, endMs);
}

function adapted(spec: TestSpec, subject: HuntSubject): TestSpec {
  const { focus, seed } = spec;
  const t = electionTimeoutOf(spec);
  if (!isElectionLayout(focus))
    return withConditions(withSmallValues(spec, subject), subject, t * steps.usual);
  const random = independentStream(seed, 'stepped');
  const kinds = subject.nemesis ?? toleratedKinds(subject, 'sim');
  const seconds = subject.time ?? (t * pick(random, durations)) / 1000;
  const { finalChecks, longOpTimeoutMs, ...short } = withElections(
    spec,
    subject,
    kinds,
    seconds,
    focus,
  );
  const space = electionSpace(short, subject, kinds, seconds);
  const isPlanned = random.below(plannedOneIn) === 0;
  const faults = isPlanned ? short.schedule : inRounds(short, space, random);
  const timeouts = isPlanned && kinds.includes('clock') ? prematureTimeouts(short, t, random) : [];
  const hasAll = random.below(finalChecksOneIn) === 0;
  const checks = finalChecks?.filter((one) => hasAll || one === 'replication');
  const rate = pick(random, rates);
  const test = {
    ...short,
    ...(isPlanned && longOpTimeoutMs && { longOpTimeoutMs }),
    rate: subject.rate ?? Math.ceil((1000 * rate) / t),
    clients: subject.clients ?? Math.max(short.nodes, 2 * rate),
    schedule: inTimeOrder([...faults, ...timeouts]),
    ...(checks?.length && { finalChecks: checks }),
  };
  const network =
    !systems.get(spec.system)?.needsFifo && random.below(2) > 0 ? datagrams(t, random) : undefined;
  return withConditions(test, subject, t * (isPlanned ? steps.planned : steps.rounds), network);
}

export const withSteppedTests =
  (generate: Strategy['generate']): Strategy['generate'] =>
  (subject, seed) => {
    const spec = generate(subject, seed);
    return isStepped(spec.system) ? adapted(spec, subject) : spec;
  };
