/**
 * The test of a seed for stepped and async nodes. It fixes the cluster and the workload, and the
 * explorer's adversary chooses all the rest.
 */

import { fraction, independentStream, pick, type Random } from '#packages/core/random/random';
import type { HuntSpace } from '../../../adapter/system.ts';
import { outageFaultOf } from '../../../run/recovery/outages.ts';
import { toleranceOf } from '../../../run/rules/traits.ts';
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
import { electionTimeoutOf, spareOf } from './space.ts';
import { competingProposals } from './workload.ts';

/** For a module. The explorer runs fewer of a program whose steps cost more. */
const episodesPerSeed = 9;

/**
 * In election timeouts. The test's own episode is short, because it costs as much as ten others.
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

/** With repetitions as weights. Reads of the others show a request that was applied twice. */
const workloads = ['register', 'register', 'register', 'register', 'counter', 'set-full'];

/** A program's own clients repeat requests, so most of its tests must show a duplicate. */
const ownClients = {
  workloads: ['register', 'counter', 'set-full', 'set-full'],
  /** With a few, each has a long session. */
  counts: [2, 3, 3, 4, 6],
};

/** These have an episode of full length, because only a test shows which situations it reached. */
const recordedOneIn = 7;

const between = (random: Random, low: number, high: number): number =>
  low * (high / low) ** fraction(random);

/** Two halves of an even cluster, or one voter less, show mistakes in the size of a quorum. */
function nodeCountOf(subject: HuntSubject, sizes: readonly number[], seed: number): number {
  const even = evenSize(subject);
  const choices = even === undefined || sizes.includes(even) ? sizes : [...sizes, even];
  return fittingNodes(subject, stratified(choices, seed, 'nodes'));
}

function workloadOf(subject: HuntSubject, loop: StepLoop, seed: number, random: Random) {
  const possible = exploredWorkloads(subject, loop);
  const usual = loop.clientNetwork ? ownClients.workloads : workloads;
  const weighted = [...usual, 'consensus'].filter((name) => possible.includes(name));
  const workload = stratified(weighted, seed, 'workload');
  const { maxValueSize = Infinity } = systems.get(subject.system) ?? {};
  const isText =
    takesStrings(subject, workload) && takesOddValues(subject) && workload === 'register';
  const encoding =
    isText && subject.oddValues === undefined ? stratified(upTo(6), seed, 'values') : -1;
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
      ...(isText && random.below(3) === 0 && { emptyValues: true }),
      ...(encoding === 0 && {
        valueSize: Math.min(maxValueSize - 2, pick(random, [64, 512, 2048])),
        paddedShare: 0.5,
      }),
    },
    consensus: competingProposals(random),
  };
  const workloadOptions = options[workload] ?? { activeKeys: keys.activeKeys };
  return { workload, workloadOptions, oddValues: encoding === 1 };
}

/** Only a fault that breaks links lets the adversary lose messages. */
function linksOf(kinds: readonly string[], loop: StepLoop, seed: number): Episode['links'] {
  if (!kinds.some((kind) => ['partition', 'flapping', 'reset', 'loss'].includes(kind)))
    return 'reliable';
  return kinds.includes('partition') && !loop.needsFifo && seed % 7 !== 0 ? 'datagram' : 'fifo';
}

/** The other final checks cost more than the search, so they get only their turns. */
function hasSurvivors(spec: TestSpec, subject: HuntSubject, kinds: readonly string[]): boolean {
  // A drawn number of keys says nothing about the node.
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

/** `t` is the election timeout. */
const simOf = (loop: StepLoop, seed: number, t: number): object => ({
  stepLoop: {},
  stepMs: t / stepsPerTimeout,
  ...(loop.canStall && drawStalls(independentStream(seed, 'goroutines'), t / stepsPerTimeout)),
  clients: { retryPauseMs: Math.min(60_000, timeouts.retry * t) },
  shortFinalPhase: true,
  followsEvents: true,
});

/** Each operation gets only some seeds. An episode with two builds has no search. */
function operationsOf(kinds: readonly string[], { operations }: StepLoop, seed: number) {
  const oneIn = (count: number, name: string): boolean => stratified(upTo(count), seed, name) === 0;
  const isDue = (kind: string, count: number): boolean => kinds.length === 1 || oneIn(count, kind);
  const changes = kinds.includes('membership') && isDue('membership', 2);
  const replaces = changes && operations.includes('replace') && oneIn(3, 'replace');
  const faults = kinds.filter((one) => isExploredKind(one) && (one !== 'upgrade' || isDue(one, 3)));
  return { faults, spares: changes ? 2 : 0, ...(replaces && { replaces }) };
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
    Math.round(t * between(random, timeouts.shortest, timeouts.longest));
  const isRecorded = seed % recordedOneIn === recordedOneIn - 1;
  const { sentinel: _, ...spec } = buildTest(subject, seed, {
    name: `hunt-${subject.system}`,
    world: 'sim',
    systemOptions,
    ...workloadOf(subject, loop, seed, random),
    consistencyModels: subject.consistencyModels,
    schedule: [],
    nodes,
    clients: loop.clientNetwork ? stratified(ownClients.counts, seed, 'clients') : 4 * nodes,
    rate: (1000 * between(random, requestsPerTimeout.fewest, requestsPerTimeout.most)) / t,
    time: (isRecorded ? ms : Math.min(ms, timeouts.own * t)) / 1000,
    opTimeoutMs: defaultsOf(subject)?.opTimeoutMs ?? Math.ceil(timeouts.request * t),
    recoveryTimeoutMs: Math.max(timeouts.recovery * t, defaultsOf(subject)?.recoveryTimeoutMs ?? 0),
    checkTimeoutMs: 120_000,
    sim: simOf(loop, seed, t),
  });
  refuseExcluded({ ...spec, nemesis: [...kinds] });
  const operations = operationsOf(kinds, loop, seed);
  const changes = operations.spares > 0;
  const endsInOutage = !changes && hasSurvivors(spec, subject, kinds);
  const outage = endsInOutage ? outageOf(spec) : undefined;
  // A larger cluster or a longer time must not multiply the cost.
  const episodes = Math.ceil(
    episodesPerSeed * Math.min(1, 3 / nodes) * Math.min(1, (timeouts.longest * t) / ms),
  );
  return {
    ...spec,
    focus: changes ? 'operations' : 'elections',
    nemesis: [],
    ...(subject.opTimeoutMs === undefined && { longOpTimeoutMs: timeouts.patientRequest * t }),
    ...(endsInOutage && { finalChecks: ['survivors'] }),
    episode: {
      seed,
      ms,
      ...operations,
      links: linksOf(kinds, loop, seed),
      ...(outage && { outage }),
      search: { episodes: isRecorded ? Math.ceil(episodes / 2) : episodes },
    },
  };
}
