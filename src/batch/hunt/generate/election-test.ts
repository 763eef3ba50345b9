/**
 * Election tests: few requests, slow links, and one election sequence after another. Bugs in a
 * consensus protocol need several leaders whose terms are cut short, and hardly any data. Operation
 * tests have the same layout, and mostly operation sequences.
 */

import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { independentStream, pick, type Random } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import type { TestSpec } from '../../../run/spec/spec.ts';
import type { SimOptions } from '../../../sim/test-options.ts';
import { defaultsOf, type HuntSubject } from '../subject.ts';
import { fixedOptions } from './build.ts';
import { compose, inTimeOrder } from './compose.ts';
import { seesElections } from './election-sequences.ts';
import { crashKinds } from './faults.ts';
import { oneAfterAnother } from './layouts.ts';
import { hasLightClients, traitsOf } from './magnitudes.ts';
import { awaitingAgreement, withAbandonedChange } from './operation-sequences.ts';
import { overlappingFaults } from './overlapping-faults.ts';
import type { Plan } from './plan.ts';
import { between } from './sampling.ts';
import { chooseSequence, familyOf, fits, type SequenceName } from './sequences.ts';
import {
  allows,
  diskTriggers,
  electionTimeoutOf,
  eventTriggers,
  type FaultSpace,
  faultSpaceOf,
} from './space.ts';

// All durations and rates are in election timeouts.

/**
 * The mean latency of a link. A slow one leaves time for a fault or a request between two steps of
 * the protocol, but some systems give up on a peer after a fraction of the timeout.
 */
const latencies = [1 / 60, 1 / 25, 1 / 12, 1 / 6];
/**
 * Requests cost more than elections. With few of them logs are also often equal, so that any node
 * can win.
 */
const rates = [1, 1, 2, 2, 5];
/** With fewer, a test might have no successful write. */
const minOperations = 30;
/**
 * Sequences start until then, if the test has no fixed duration. A long test amortizes the start of
 * its cluster, but its later faults repair what earlier ones have left stuck. A database with
 * maintenance operations needs the time for its storage, and an operation test for its final
 * checks.
 */
const durations = { usual: [16, 40, 52], short: [14, 28, 36] };
const pauses = { min: 0.25, max: 1.5 };
/** In a shorter test, the timeout is scaled down. */
const minDuration = 6;
const requestTimeout = 1.5;
/** Long enough for the response of a leader that was deposed and has rejoined. */
const patientTimeout = 10;
const retryPauses = [0.5, 1.5, 1.5];

/** One key shows a stale read. With many, a wrong value survives until its node leads. */
const activeKeys = [1, 2, 4, 12];

/** Delayed threads reveal races, but blur the timing of triggered faults. */
const threadDelaysOneIn = 3;

/** Of the operation tests. */
const abandonedOneIn = 4;

const minRequestTimeoutMs = 300;
const maxRate = 50;
/** Polls and periodic tasks cost by the second, so a long timeout gets fewer sequences. */
const maxDurationMs = 26_000;

/** The sequences of an operation test, by weight. */
const sources = [
  ['operation', 9],
  ['interrupted-operation', 2],
  ['election', 1],
] as const;

/**
 * A sequence that fills the test alone, and its durations; undefined for several sequences. The end
 * of `successive-leaders` can only be estimated, so a next one would come late or disturb it.
 * Random faults are short, because only the last can leave a node stuck.
 */
const chooseAlone = (random: Random, space: FaultSpace, hasOperations: boolean) =>
  weighted<readonly [SequenceName, readonly number[]] | undefined>(random, [
    [undefined, 4],
    [['successive-leaders', [32]], !hasOperations && seesElections(space) ? 3 : 0],
    [['random-faults', [7, 10, 16]], !hasOperations && fits('random-faults', space) ? 4 : 0],
    [['random-operations', [8, 16]], hasOperations && fits('random-operations', space) ? 3 : 0],
  ]);

function scheduleOf(
  random: Random,
  given: FaultSpace,
  fixedMs: number | undefined,
  hasOperations: boolean,
) {
  const hopMs = allows(given, 'slow-link') ? Math.ceil(given.t * pick(random, latencies)) : 1;
  // A restart would clear what an interrupted operation has left in memory.
  const hasCrashes = !hasOperations || random.below(2) === 0;
  const faults = given.faults.filter(
    ({ kind }) => hasCrashes || !crashKinds.some((crash) => crash.kind === kind),
  );
  const space = { ...given, hopMs, faults };
  const isShort = allows(given, 'maintenance') || hasOperations;
  const [alone, own] = chooseAlone(random, space, hasOperations) ?? [];
  const duration = pick(random, own ?? (isShort ? durations.short : durations.usual));
  const untilMs = fixedMs ?? Math.min(duration * space.t, maxDurationMs);
  const window = [between(random, space.t, 2 * space.t), untilMs] as const;
  // Shrinking tells consecutive sequences apart by their names.
  const next = (previous?: string) => {
    const source = hasOperations ? weighted(random, sources) : 'election';
    const isOther = (name: SequenceName): boolean => name !== previous && fits(name, space);
    // Without membership changes, the family has only one sequence.
    if (source === 'operation' && !familyOf(source).some(isOther)) return 'interrupted-operation';
    if (source !== 'interrupted-operation') return chooseSequence(random, source, space, previous);
    return source === previous ? chooseSequence(random, 'operation', space) : source;
  };
  const placed = oneAfterAnother(
    random,
    { ...space, isAlone: alone !== undefined },
    window,
    alone ? () => alone : next,
    pauses,
  );
  const overlapping = placed
    .filter(({ sequence }) => !sequence.startsWith('random-'))
    .flatMap((one) => overlappingFaults(random, space, one));
  const endMs = fixedMs ?? placed.at(-1)?.nextMs ?? untilMs;
  const fault = { kind: 'slow-link', direction: 'both', latencyMs: hopMs / 2, jitterMs: hopMs };
  const slow: ScheduleEntry = { at: 0, for: endMs, fault, target: 'all' };
  const abandons = hasOperations && random.below(abandonedOneIn) === 0;
  const drawn = placed.flatMap(({ entries }) => entries);
  const entries = abandons ? withAbandonedChange(random, drawn, space) : drawn;
  const all = [slow, ...entries.map(awaitingAgreement), ...overlapping];
  const schedule = inTimeOrder(compose(all, space, endMs));
  return { schedule, time: endMs / 1000 };
}

/** Every node needs clients that are not blocked, since any may become an isolated leader. */
export const clientsPerNode = (subject: HuntSubject): number => (hasLightClients(subject) ? 4 : 2);

function loadOf(spec: TestSpec, subject: HuntSubject, t: number, random: Random) {
  const isFixed =
    (subject.opTimeoutMs ?? subject.regions ?? defaultsOf(subject)?.opTimeoutMs) !== undefined;
  const opTimeoutMs = isFixed
    ? spec.opTimeoutMs
    : Math.max(minRequestTimeoutMs, Math.ceil(requestTimeout * t));
  const rate = Math.max((1000 * pick(random, rates)) / t, minOperations / spec.time);
  const keys = { activeKeys: pick(random, activeKeys), operationsPerKey: 150 };
  return {
    ...(traitsOf(spec).hasRegisters && {
      workloadOptions: {
        ...spec.workloadOptions,
        ...keys,
        ...('readShare' in spec.workloadOptions && { readShare: 0.5 }),
        ...fixedOptions(subject, spec),
      },
    }),
    clients: subject.clients ?? spec.nodes * clientsPerNode(subject),
    rate: subject.rate ?? Math.min(maxRate, Math.ceil(rate)),
    opTimeoutMs,
    ...(subject.opTimeoutMs === undefined && { longOpTimeoutMs: patientTimeout * t }),
  };
}

/** Keeps the options that the user has set. */
function simulationOf(
  sim: SimOptions,
  subject: HuntSubject,
  t: number,
  random: Random,
): SimOptions {
  const { clients, goroutines } = Object(subject.sim) as Partial<SimOptions>;
  const retryPauseMs = pick(random, retryPauses) * t;
  const hasDelays = goroutines !== undefined || random.below(threadDelaysOneIn) === 0;
  return {
    ...sim,
    ...(clients?.retryPauseMs === undefined && { clients: { ...sim.clients, retryPauseMs } }),
    ...(sim.goroutines && !hasDelays && { goroutines: { ...sim.goroutines, stalls: 0 } }),
  };
}

/** The fault space of an election test, whose time scale is shortened to fit into `seconds`. */
export function electionSpace(
  spec: TestSpec,
  subject: HuntSubject,
  kinds: readonly string[],
  seconds = Infinity,
): FaultSpace {
  const t = Math.ceil(
    Math.min(subject.electionTimeoutMs ?? electionTimeoutOf(spec), (seconds * 1000) / minDuration),
  );
  return faultSpaceOf(spec, kinds, t, [...eventTriggers(spec), ...(spec.sim ? diskTriggers : [])]);
}

/**
 * Gives a test the load and the faults of an election test, of these `seconds` if they are fixed.
 */
export function withElections(spec: TestSpec, plan: Plan, seconds: number | undefined): TestSpec {
  const { subject, kinds, name } = plan;
  const random = independentStream(spec.seed, name);
  const space = electionSpace(spec, subject, kinds, seconds);
  const fixedMs = seconds && Math.floor(seconds * 1000);
  const hasOperations = name === 'operations' && spec.nodes > 2;
  const planned = { ...spec, ...scheduleOf(random, space, fixedMs, hasOperations) };
  return {
    ...planned,
    ...loadOf(planned, subject, space.t, random),
    ...(spec.sim && { sim: simulationOf(spec.sim, subject, space.t, random) }),
    oddValues: subject.oddValues === true,
    focus: name,
    nemesis: [],
  };
}
