/**
 * Generates election tests, which have few requests, slow links, and one election sequence after
 * another. Bugs in a consensus protocol need several leaders whose terms are cut short, and hardly
 * any data. Operation tests have the same layout, and mostly operation sequences.
 *
 * A sequence is a named generator of related faults, such as "depose each new leader", and an
 * operation is a leadership transfer or a membership change. A `FaultSpace` lists what a schedule
 * may use; its `t` is the election timeout in ms.
 */

import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { independentStream, pick, type Random } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import { electionTimeoutOf } from '../../../run/spec/election-timeout.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import type { SimOptions } from '../../../sim/test-options.ts';
import { adapterOf, hasOwnIo } from '../../../systems/index.ts';
import type { TestSettings } from '../situations/situation.ts';
import type { HuntSubject } from '../subject.ts';
import { catchUpFaults } from './catch-up-episode.ts';
import { compose, inTimeOrder } from './compose.ts';
import { conflictFaults } from './conflict-episode.ts';
import { diskErrorFaults } from './disk-error-episode.ts';
import { loadOf } from './election-load.ts';
import { seesElections } from './election-sequences.ts';
import { crashKinds } from './faults.ts';
import { ioFaults } from './io-faults.ts';
import { oneAfterAnother } from './layouts.ts';
import { depose } from './moves.ts';
import { operationFaults } from './operation-episode.ts';
import { awaitingAgreement, withAbandonedChange } from './operation-sequences.ts';
import { overlappingFaults } from './overlapping-faults.ts';
import type { Plan } from './plan.ts';
import { preloadOf } from './preloads.ts';
import { quorumFaults } from './quorum-episode.ts';
import { reactions } from './reactions.ts';
import { reorderFaults } from './reorder-episode.ts';
import { between } from './sampling.ts';
import type { Faults, Timing } from './sequence.ts';
import { chooseSequence, familyOf, fits, type SequenceName } from './sequences.ts';
import {
  allows,
  canIsolate,
  diskTriggers,
  eventTriggers,
  type FaultSpace,
  faultSpaceOf,
  hasReplicas,
} from './space.ts';
import { storageFaults } from './storage-episode.ts';

// Durations in this file are in election timeouts, unless their name has a unit.

/**
 * The mean latencies of links to choose from. A slow link leaves time for a fault or a request
 * between two steps of the protocol, but some systems give up on a peer after a fraction of the
 * timeout.
 */
const latencies = [1 / 60, 1 / 25, 1 / 12, 1 / 6];
/**
 * The times until which sequences start, if the test has no fixed duration. A long test amortizes
 * the start of its cluster, but its later faults may free a node that earlier ones left stuck.
 * Operation tests are `short` to leave time for their final checks, and so are the tests of a
 * database with maintenance operations, to leave the hunt time for testing its storage. Each
 * `episode` of a search is shorter still, because only its last faults can leave a node stuck.
 */
const durations = {
  usual: [16, 40, 52],
  short: [14, 28, 36],
  episode: [6, 10, 16],
  reactions: [5, 8, 13],
};
/** The range of the pause between two sequences. */
const pauses = { min: 0.25, max: 1.5 };
/**
 * A test spans at least this many election timeouts. In a shorter one, the time scale of the faults
 * is reduced.
 */
const minDuration = 6;
const retryPauses = [0.5, 1.5, 1.5];
/**
 * The longest pause between two polls for a first leader or an operation, and its least value. At
 * their usual pace, polls would outnumber the requests of the workload.
 */
const maxPoll = 0.5;
const minPollMs = 100;

/**
 * One test in this many delays threads. That reveals races, but blurs the timing of triggered
 * faults.
 */
const threadDelaysOneIn = 3;

/** One operation test in this many abandons a membership change. */
const abandonedOneIn = 4;

/**
 * The longest duration. Polls and periodic tasks cost by the second, so a system with a long
 * timeout gets fewer sequences.
 */
const maxDurationMs = 26_000;

/** The sequences of an operation test, by weight. */
const operationTestSequences = [
  ['operation', 9],
  ['interrupted-operation', 2],
  ['election', 1],
] as const;

/**
 * Chooses a sequence that fills the test alone, with its possible durations, or undefined for a
 * test of several sequences. The end of `successive-leaders` can only be estimated, so a next
 * sequence would come late or disturb it. Tests of random faults are short, because only the last
 * faults can leave a node stuck. Episodes have reactions and conflicts instead, which find more,
 * unless they are for membership changes.
 */
function chooseSoleSequence(random: Random, space: FaultSpace, layout: Layout) {
  const { hasOperations, episode } = layout;
  const isElectionTest = !hasOperations && !episode;
  const changesMembers = hasOperations && fits('random-operations', space);
  return weighted<readonly [SequenceName, readonly number[]] | undefined>(random, [
    [undefined, changesMembers && episode === 'membership' ? 0 : 4],
    [['successive-leaders', [32]], isElectionTest && seesElections(space) ? 3 : 0],
    [['random-faults', [7, 10, 16]], isElectionTest && fits('random-faults', space) ? 4 : 0],
    [['random-operations', [8, 16]], changesMembers ? 3 : 0],
  ]);
}

/** What a test's situation and the user decide about its faults. */
interface Layout extends Timing {
  readonly episode: TestSettings['episode'];
  readonly hasOperations: boolean;
  readonly isShort: boolean;
}

/** The random faults of a membership episode overlap enough without reactions. */
const hasReactions = ({ episode }: Layout): boolean =>
  episode !== undefined && episode !== 'membership';

function sequencesOf(random: Random, space: FaultSpace, layout: Layout): Faults {
  const { fixedMs, hasOperations, episode, isShort } = layout;
  const [soleSequence, soleDurations] = chooseSoleSequence(random, space, layout) ?? [];
  const duration = pick(
    random,
    episode ? durations.episode : (soleDurations ?? (isShort ? durations.short : durations.usual)),
  );
  const untilMs = fixedMs ?? Math.min(duration * space.t, maxDurationMs);
  const window = [between(random, space.t, 2 * space.t), untilMs] as const;
  // No sequence follows itself, because shrinking tells consecutive sequences apart by their names.
  const next = (previous?: string) => {
    const source = hasOperations ? weighted(random, operationTestSequences) : 'election';
    const isOther = (name: SequenceName): boolean => name !== previous && fits(name, space);
    // Without membership changes, the family has only one sequence.
    if (source === 'operation' && !familyOf(source).some(isOther)) return 'interrupted-operation';
    if (source !== 'interrupted-operation') return chooseSequence(random, source, space, previous);
    return source === previous ? chooseSequence(random, 'operation', space) : source;
  };
  const placed = oneAfterAnother(
    random,
    { ...space, isAlone: soleSequence !== undefined },
    window,
    soleSequence ? () => soleSequence : next,
    pauses,
  );
  const overlapping = placed
    .filter(({ sequence }) => !sequence.startsWith('random-'))
    .flatMap((one) => overlappingFaults(random, space, one));
  const endMs = fixedMs ?? placed.at(-1)?.nextMs ?? untilMs;
  const abandons = hasOperations && random.below(abandonedOneIn) === 0;
  const drawn = placed.flatMap(({ entries }) => entries);
  const main = abandons ? withAbandonedChange(random, drawn, space) : drawn;
  const pairs = hasReactions(layout) ? between(random, 0, 3) : 0;
  const reacting = reactions(random, space, { pairs, endMs, hasOperations });
  return { entries: [...main.map(awaitingAgreement), ...overlapping, ...reacting], endMs };
}

/**
 * Draws an episode without sequences. Its cluster serves most of the time, so a reaction meets a
 * working protocol, and few later faults can free a node that it has left stuck. I/O faults take
 * the place of most reactions.
 */
function onlyReactions(random: Random, space: FaultSpace, layout: Layout): Faults {
  const { fixedMs, hasOperations, episode } = layout;
  const hasIoFaults = episode === 'io' && hasReplicas(space);
  const endMs = fixedMs ?? Math.min(pick(random, durations.reactions) * space.t, maxDurationMs);
  const pairs = hasIoFaults ? between(random, 0, 1) : between(random, 3, 5);
  const reacting = reactions(random, space, { pairs, endMs, hasOperations });
  return { entries: [...reacting, ...(hasIoFaults ? ioFaults(random, space, endMs) : [])], endMs };
}

/** Draws the sequences and reactions of a test, or of a protocol or membership episode. */
function protocolFaults(random: Random, given: FaultSpace, layout: Layout): Faults {
  const isReactive = hasReactions(layout) && random.below(2) === 0;
  // Half of the operation tests have no crashes, because a restart would clear what an interrupted
  // operation has left in memory.
  const hasCrashes = isReactive || !layout.hasOperations || random.below(2) === 0;
  const faults = given.faults.filter(
    ({ kind }) => hasCrashes || !crashKinds.some((crash) => crash.kind === kind),
  );
  const space = { ...given, faults };
  const { entries, endMs } = (isReactive ? onlyReactions : sequencesOf)(random, space, layout);
  const opening =
    layout.episode === 'empty-log' ? depose(random, { at: 0, target: 'leader' }, space) : [];
  const labelled = opening.map((entry) => ({ ...entry, sequence: 'empty-log' }));
  return { entries: compose([...labelled, ...entries], space, endMs), endMs };
}

function drawnFaults(random: Random, space: FaultSpace, layout: Layout): Faults {
  const { episode, fixedMs } = layout;
  if (episode === 'io') return onlyReactions(random, space, layout);
  if (episode === 'disk-error' && hasReplicas(space))
    return diskErrorFaults(random, space, fixedMs);
  if (episode === 'operation' && layout.hasOperations)
    return operationFaults(random, space, fixedMs);
  if (episode === 'conflict' && canIsolate(space))
    return conflictFaults(random, space, fixedMs, maxDurationMs);
  if (episode === 'quorum' && hasReplicas(space)) return quorumFaults(random, space, fixedMs);
  if (episode === 'catch-up' && hasReplicas(space)) return catchUpFaults(random, space, layout);
  if (episode === 'reorder' && canIsolate(space)) return reorderFaults(random, space, layout);
  return protocolFaults(random, space, layout);
}

/** These episodes give the cluster only a few election timeouts in which to make progress. */
const needFastLinks: readonly Layout['episode'][] = [
  'conflict',
  'quorum',
  'catch-up',
  'operation',
  'disk-error',
  'reorder',
];

/** Draws the faults of a test, and makes its links slow from the end of its preload on. */
function faultsOverSlowLinks(random: Random, given: FaultSpace, layout: Layout): Faults {
  const choices = needFastLinks.includes(layout.episode) ? latencies.slice(0, 2) : latencies;
  const hopMs = allows(given, 'slow-link') ? Math.ceil(given.t * pick(random, choices)) : 1;
  const space = { ...given, hopMs };
  const drawn = drawnFaults(random, space, layout);
  const fault = { kind: 'slow-link', direction: 'both', latencyMs: hopMs / 2, jitterMs: hopMs };
  const slow: ScheduleEntry = { at: layout.fromMs, for: drawn.endMs, fault, target: 'all' };
  return { ...drawn, entries: compose([slow, ...drawn.entries], space, drawn.endMs) };
}

/**
 * Draws the clients' retry pause, lets a server's polls back off, and turns off thread delays in
 * most tests. Options that the user has set are kept.
 */
function simulationOf(
  { sim, startSeed }: TestSpec & { readonly sim: SimOptions },
  subject: HuntSubject,
  t: number,
  random: Random,
): SimOptions {
  const { clients, goroutines } = Object(subject.sim) as Partial<SimOptions>;
  const retryPauseMs = pick(random, retryPauses) * t;
  const hasDelays = goroutines !== undefined || random.below(threadDelaysOneIn) === 0;
  // A shared start must be the same in all tests, and that includes its polls.
  const backsOff =
    adapterOf(subject.system) !== undefined && hasOwnIo(subject.system) && startSeed === undefined;
  return {
    ...(backsOff && { maxPollMs: Math.max(minPollMs, maxPoll * t) }),
    ...sim,
    ...(clients?.retryPauseMs === undefined && { clients: { ...sim.clients, retryPauseMs } }),
    ...(sim.goroutines && !hasDelays && { goroutines: { ...sim.goroutines, stalls: 0 } }),
  };
}

/**
 * Returns the fault space of an election test, with a time scale that is shortened to fit into
 * `seconds`.
 */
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
 * Gives a test the load and the faults of an election test. `seconds` is its duration, if that is
 * fixed.
 */
export function withElections(spec: TestSpec, plan: Plan, seconds: number | undefined): TestSpec {
  const { subject, kinds, name } = plan;
  const random = independentStream(spec.seed, name);
  const space = electionSpace(spec, subject, kinds, seconds);
  const fixedMs = seconds && Math.floor(seconds * 1000);
  const hasOperations = name === 'operations' && spec.nodes > 2;
  const isShort = allows(space, 'maintenance') || hasOperations;
  const { episode } = plan.test;
  const isLoadFree = (seconds ?? subject.rate) === undefined;
  const preload = isLoadFree ? preloadOf(random, spec, plan, space.t) : undefined;
  const layout = { episode, fixedMs, hasOperations, isShort, fromMs: preload?.ms ?? 0 };
  const { entries, endMs } =
    episode === 'storage'
      ? storageFaults(random, space, layout, maxDurationMs)
      : faultsOverSlowLinks(random, space, layout);
  const planned = {
    ...spec,
    schedule: inTimeOrder(entries),
    time: endMs / 1000,
    ...(preload && { preload }),
  };
  return {
    ...planned,
    ...loadOf(planned, plan, space.t, random),
    ...(spec.sim && { sim: simulationOf({ ...spec, sim: spec.sim }, subject, space.t, random) }),
    oddValues: subject.oddValues === true,
    focus: name,
    nemesis: [],
  };
}
