/**
 * Generates the test of a seed for stepped and async nodes. Such a test has an episode instead of a
 * schedule: it fixes the cluster and the workload, and a random adversary chooses the faults, the
 * requests and the order of messages while it runs.
 *
 * The explorer first searches several episodes with cheap checks. One that seems to fail, or else
 * the test's own short episode, then runs with all checks. `t` is the election timeout in ms.
 */

import { fraction, independentStream, pick, type Random } from '#packages/core/random/random';
import type { HuntSpace } from '../../../adapter/system.ts';
import { outageFaultOf } from '../../../run/recovery/outages.ts';
import { toleranceOf } from '../../../run/rules/traits.ts';
import { electionTimeoutOf } from '../../../run/spec/election-timeout.ts';
import { refuseExcluded } from '../../../run/spec/possible-faults.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { type Episode, longestKeyLife } from '../../../system-kind/episode.ts';
import type { StepLoop } from '../../../system-kind/step-loop.ts';
import { systems } from '../../../systems/index.ts';
import { defaultsOf, type HuntSubject, takesStrings } from '../subject.ts';
import { buildTest, evenSize, fittingNodes, fixedOptions, takesOddValues } from './build.ts';
import { exploredWorkloads, isExploredKind } from './explored.ts';
import { allowsSurvivors } from './final-checks.ts';
import { drawStalls } from './goroutine-stalls.ts';
import { variedOptions } from './option-values.ts';
import { huntPlanOf } from './plan.ts';
import { stratified, upTo } from './sampling.ts';
import { spareOf } from './space.ts';
import { competingProposals } from './workload.ts';

/**
 * How many episodes a seed searches if the node is a module. The explorer runs fewer of a program
 * whose steps cost more.
 */
const episodesPerSeed = 9;

/**
 * Durations, in election timeouts. Searched episodes last from `shortest` to `longest`. The test's
 * `own` episode, which is recorded and fully checked, is short because it costs as much as ten
 * others.
 */
const timeouts = {
  shortest: 6,
  longest: 26,
  own: 3,
  request: 1,
  patientRequest: 10,
  retry: 0.5,
  recovery: 60,
};

const requestsPerTimeout = { fewest: 0.5, most: 8 };

/** The final phase has this many steps per election timeout. */
const stepsPerTimeout = 25;

/**
 * The workloads to choose from, repeated as weights. Reads of `counter` and `set-full` show a
 * request that was applied twice.
 */
const workloads = ['register', 'register', 'register', 'register', 'counter', 'set-full'];

/**
 * The settings for a program with its own clients. Those retry requests, so most of its workloads
 * must be able to show a duplicate.
 */
const ownClients = {
  workloads: ['register', 'counter', 'set-full', 'set-full'],
  /** The numbers of clients. They are few, so that each has a long session. */
  counts: [2, 3, 3, 4, 6],
};

/**
 * In one test of this many, the test's own episode has the full length, because searched episodes
 * do not report which situations they reached.
 */
const fullLengthOneIn = 7;

const logUniformReal = (random: Random, low: number, high: number): number =>
  low * (high / low) ** fraction(random);

/**
 * Chooses the cluster size. An even size is included if possible, because two halves of a cluster,
 * or a cluster that has lost one voter, show mistakes in the size of a quorum.
 */
function nodeCountOf(subject: HuntSubject, sizes: readonly number[], seed: number): number {
  const even = evenSize(subject);
  const choices = even === undefined || sizes.includes(even) ? sizes : [...sizes, even];
  return fittingNodes(subject, stratified(choices, seed, 'nodes'));
}

function workloadOf(subject: HuntSubject, loop: StepLoop, seed: number, random: Random) {
  const possible = exploredWorkloads(subject, loop);
  const usual = loop.clientNetwork ? ownClients.workloads : workloads;
  const weightedWorkloads = [...usual, 'consensus'].filter((name) => possible.includes(name));
  const workload = stratified(weightedWorkloads, seed, 'workload');
  const { maxValueSize = Infinity } = systems.get(subject.system) ?? {};
  const storesStrings =
    takesStrings(subject, workload) && takesOddValues(subject) && workload === 'register';
  // Variant 0 has large values, variant 1 odd values, and all others ordinary values.
  const valueVariant =
    storesStrings && subject.oddValues === undefined ? stratified(upTo(6), seed, 'values') : -1;
  // A later write would hide a lost one, so some keys have a short life.
  const keys = {
    activeKeys: pick(random, [1, 1, 2, 3]),
    operationsPerKey: pick(random, [2, 4, 12, longestKeyLife]),
  };
  const options: Record<string, Record<string, unknown>> = {
    register: {
      ...keys,
      readShare: pick(random, [0.15, 0.3, 0.5]),
      cas: loop.operations.includes('cas'),
      delete: loop.operations.includes('delete'),
      erasureOneIn: pick(random, [2, 8]),
      ...(storesStrings && random.below(3) === 0 && { emptyValues: true }),
      ...(valueVariant === 0 && {
        valueSize: Math.min(maxValueSize - 2, pick(random, [64, 512, 2048])),
        paddedShare: 0.5,
      }),
    },
    consensus: competingProposals(random),
  };
  const workloadOptions = options[workload] ?? { activeKeys: keys.activeKeys };
  return { workload, workloadOptions, oddValues: valueVariant === 1 };
}

/**
 * Chooses the guarantees of the episode's links. The adversary may lose messages only if the hunt
 * has a fault that breaks links.
 */
function linksOf(kinds: readonly string[], loop: StepLoop, seed: number): Episode['links'] {
  if (!kinds.some((kind) => ['partition', 'flapping', 'reset', 'loss'].includes(kind)))
    return 'reliable';
  return kinds.includes('partition') && !loop.needsFifo && seed % 7 !== 0 ? 'datagram' : 'fifo';
}

/**
 * Whether the test gets the final check `survivors`, as three in four do: a bare quorum must serve
 * while the other nodes stay down. The other final checks cost more than the search, so only a few
 * seeds get them (`finalCheckTurns`).
 */
function hasSurvivors(spec: TestSpec, subject: HuntSubject, kinds: readonly string[]): boolean {
  // Only the fixed options can rule the check out, since a randomly drawn number of keys says
  // nothing about the node.
  const workloadOptions = fixedOptions(subject, spec);
  const isDue = stratified([true, true, true, false], spec.seed, 'survivors');
  return isDue && allowsSurvivors({ ...spec, workloadOptions }, kinds);
}

function outageOf(spec: TestSpec): Episode['outage'] {
  const kind = outageFaultOf(spec, 'failover');
  const { value } = toleranceOf(spec) ?? {};
  const nodes = typeof value === 'number' ? Math.min(value, spec.nodes - 1) : spareOf(spec);
  return kind === 'kill' || kind === 'pause' ? { nodes, kind } : undefined;
}

/** Returns the simulator options of the test. `t` is the election timeout. */
const simOf = (loop: StepLoop, seed: number, t: number): object => ({
  stepLoop: {},
  stepMs: t / stepsPerTimeout,
  ...(loop.canStall && drawStalls(independentStream(seed, 'goroutines'), t / stepsPerTimeout)),
  clients: { retryPauseMs: Math.min(60_000, timeouts.retry * t) },
  shortFinalPhase: true,
  followsEvents: true,
});

/**
 * Chooses the faults of the episode. Membership changes, replacements and upgrades are each enabled
 * for only some seeds. An episode that runs two builds has no search.
 */
function episodeFaultsOf(kinds: readonly string[], { operations }: StepLoop, seed: number) {
  const oneIn = (count: number, name: string): boolean => stratified(upTo(count), seed, name) === 0;
  const isDue = (kind: string, count: number): boolean => kinds.length === 1 || oneIn(count, kind);
  const hasMembershipChanges = kinds.includes('membership') && isDue('membership', 2);
  const replaces = hasMembershipChanges && operations.includes('replace') && oneIn(3, 'replace');
  const faults = kinds.filter((one) => isExploredKind(one) && (one !== 'upgrade' || isDue(one, 3)));
  return { faults, spares: hasMembershipChanges ? 2 : 0, ...(replaces && { replaces }) };
}

/** Generates the test of a seed for the explorer. */
export function episodeTest(
  subject: HuntSubject,
  space: HuntSpace,
  loop: StepLoop,
  seed: number,
): TestSpec {
  const random = independentStream(seed, 'episode');
  const { kinds, sizes } = huntPlanOf(subject, 'sim');
  const nodes = nodeCountOf(subject, sizes, seed);
  const systemOptions = variedOptions(subject, space, { turn: seed });
  const t = electionTimeoutOf({ system: subject.system, systemOptions });
  const ms =
    1000 * (subject.time ?? 0) ||
    Math.round(t * logUniformReal(random, timeouts.shortest, timeouts.longest));
  const isFullLength = seed % fullLengthOneIn === fullLengthOneIn - 1;
  const { sentinel: _, ...spec } = buildTest(subject, seed, {
    name: `hunt-${subject.system}`,
    world: 'sim',
    systemOptions,
    ...workloadOf(subject, loop, seed, random),
    consistencyModels: subject.consistencyModels,
    schedule: [],
    nodes,
    clients: loop.clientNetwork ? stratified(ownClients.counts, seed, 'clients') : 4 * nodes,
    rate: (1000 * logUniformReal(random, requestsPerTimeout.fewest, requestsPerTimeout.most)) / t,
    time: (isFullLength ? ms : Math.min(ms, timeouts.own * t)) / 1000,
    opTimeoutMs: defaultsOf(subject)?.opTimeoutMs ?? Math.ceil(timeouts.request * t),
    recoveryTimeoutMs: Math.max(timeouts.recovery * t, defaultsOf(subject)?.recoveryTimeoutMs ?? 0),
    checkTimeoutMs: 120_000,
    sim: simOf(loop, seed, t),
  });
  refuseExcluded({ ...spec, nemesis: [...kinds] });
  const operations = episodeFaultsOf(kinds, loop, seed);
  const hasMembershipChanges = operations.spares > 0;
  const endsInOutage = !hasMembershipChanges && hasSurvivors(spec, subject, kinds);
  const outage = endsInOutage ? outageOf(spec) : undefined;
  // A larger cluster or a longer time must not multiply the cost.
  const episodes = Math.ceil(
    episodesPerSeed * Math.min(1, 3 / nodes) * Math.min(1, (timeouts.longest * t) / ms),
  );
  return {
    ...spec,
    focus: hasMembershipChanges ? 'operations' : 'elections',
    nemesis: [],
    ...(subject.opTimeoutMs === undefined && { longOpTimeoutMs: timeouts.patientRequest * t }),
    ...(endsInOutage && { finalChecks: ['survivors'] }),
    episode: {
      seed,
      ms,
      ...operations,
      links: linksOf(kinds, loop, seed),
      ...(outage && { outage }),
      search: { episodes: isFullLength ? Math.ceil(episodes / 2) : episodes },
    },
  };
}
