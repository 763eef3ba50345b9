/**
 * The election and operation tests of the step loop. They are short, because only the last faults
 * can leave a node stuck, and few requests keep logs equal enough for any node to win.
 */

import { independentStream, pick, type Random, shuffle } from '#packages/core/random/random';
import type { HuntSpace } from '../../../adapter/system.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { defaultSimOptions, type SimOptions } from '../../../sim/test-options.ts';
import type { StepLoop } from '../../../system-kind/step-loop.ts';
import type { FinalCheck } from '../../../system-kind/tolerance.ts';
import { defaultsOf, type HuntSubject } from '../subject.ts';
import { buildTest, fittingNodes } from './build.ts';
import { variedOptions } from './declared.ts';
import { allowsSurvivors, applicableChecks } from './final-checks.ts';
import type { Theme } from './loop-draft.ts';
import { loopFaults } from './loop-faults.ts';
import { agendaOf, planOf } from './plan.ts';
import { electionTimeoutOf } from './space.ts';
import { drawNonIdempotent, drawWorkload, usualWorkload } from './workload.ts';

/** With repetitions as weights. Most membership changes fail unless a leader lasts. */
const themes: Readonly<Record<'elections' | 'operations', readonly Theme[]>> = {
  elections: ['failovers', 'failovers', 'failovers', 'random', 'restarts', 'lag'],
  operations: ['failovers', 'failovers', 'random', 'restarts', 'lag', 'lag'],
};

/** Rates are per step, and times in steps. */
const usualPace = {
  stepsPerTimeout: [10, 20, 50],
  stepCounts: [25, 45, 90],
  requestRates: [0.05, 0.15, 0.4],
  latencies: [0.1, 0.1, 0.3, 1],
  losses: [0, 0, 0.03, 0.15],
  stragglers: [0.02, 0.02, 0.1, 0.2],
};

const paces: Readonly<Record<Theme, typeof usualPace>> = {
  random: usualPace,
  // A bare quorum must elect a leader and commit within a few steps, which needs good links.
  failovers: {
    stepsPerTimeout: [20, 50],
    stepCounts: [30, 50, 80],
    requestRates: [0.15, 0.35],
    latencies: [0.05, 0.1, 0.3],
    losses: [0, 0, 0, 0.03],
    stragglers: [0, 0.02, 0.02, 0.1],
  },
  // With several requests in a step, nodes batch them.
  restarts: { ...usualPace, stepCounts: [25, 45], requestRates: [0.5, 0.5, 1.5] },
  lag: { ...usualPace, stepCounts: [30, 60], requestRates: [0.15, 0.4] },
};

const fsyncTimes = [0.02, 0.02, 0.3];
/** About an election or two, so that responses of earlier terms arrive. */
const stragglerDelays = [10, 30];

// In election timeouts.
const fewestTimeouts = 4;
const timeouts = { request: 1, patientRequest: 10, retry: 0.5, recovery: 60 };

/** With fewer, many tests would have no successful write. */
const fewestRequests = 10;
/** Some are still free while others wait for an isolated leader. */
const clientsPerNode = 3;
/** A later write would hide a lost one. */
const keyLifetimes = [4, 12];
const emptyValuesOneIn = 6;
/** Beside the usual and the non-idempotent ones. They cost more, and seldom show more. */
const otherWorkloadOneIn = 10;
/**
 * These have the whole final phase and one final check, which cost more than the test before.
 * A long outage would cost as much as ten tests, and is left to the other situations.
 */
const finalCheckOneIn = 40;
/** This check costs only an election. */
const survivorsOneIn = 2;
/** The others count once. */
const finalCheckWeights: Partial<Record<FinalCheck, number>> = {
  failover: 3,
  isolation: 3,
  transfers: 2,
  'long-outage': 0,
};

function networkOf(random: Random, stepMs: number, theme: Theme, mayReorder: boolean) {
  const { latencies, losses, stragglers } = paces[theme];
  const hasDatagrams = mayReorder && (theme === 'restarts' || random.below(3) > 0);
  const network: SimOptions['network'] = {
    ...defaultSimOptions.network,
    latencyMs: { min: 0, mean: stepMs * pick(random, latencies) },
    loss: hasDatagrams ? pick(random, losses) : 0,
  };
  if (!hasDatagrams) return network;
  return {
    ...network,
    transport: 'datagram' as const,
    duplicates: pick(random, [0, 0, 0.1]),
    lateDuplicates: theme === 'restarts' ? 0.8 : pick(random, [0, 0, 0.2, 0.8]),
    stragglers: pick(random, stragglers),
    stragglerMs: { min: 0, mean: Math.min(60_000, stepMs * pick(random, stragglerDelays)) },
  };
}

function workloadOf(subject: HuntSubject, random: Random) {
  const isUsual = random.below(otherWorkloadOneIn) > 0;
  const focus = isUsual
    ? { workloadName: drawNonIdempotent(subject, random) ?? usualWorkload(subject) }
    : {};
  const drawn = drawWorkload(subject, random, focus);
  const declared = defaultsOf(subject)?.workloadOptions?.[drawn.workload];
  const activeKeys = pick(random, [1, 1, 2]);
  const others = {
    ...drawn.workloadOptions,
    ...(isUsual && 'activeKeys' in drawn.workloadOptions && { activeKeys }),
  };
  const keys = drawn.workload === 'register' && {
    activeKeys,
    operationsPerKey: pick(random, keyLifetimes),
    readShare: 0.4,
    dedicatedReaders: false,
    ...(random.below(emptyValuesOneIn) === 0 && { emptyValues: true }),
  };
  return { ...drawn, workloadOptions: { ...(keys || others), ...declared } };
}

function finalChecksOf(
  subject: HuntSubject,
  spec: TestSpec,
  random: Random,
): FinalCheck[] | undefined {
  const { kinds } = agendaOf(subject, 'sim');
  if (random.below(finalCheckOneIn) > 0) {
    // A drawn number of keys says nothing about the node.
    const workloadOptions = {
      ...defaultsOf(subject)?.workloadOptions?.[spec.workload],
      ...subject.workloadOptions,
    };
    const isDue =
      random.below(survivorsOneIn) === 0 && allowsSurvivors({ ...spec, workloadOptions }, kinds);
    return isDue ? ['survivors'] : undefined;
  }
  const weighted = applicableChecks(spec, kinds).flatMap((check) =>
    Array<FinalCheck>(finalCheckWeights[check] ?? 1).fill(check),
  );
  return shuffle(random, weighted).slice(0, 1);
}

export function loopTest(
  subject: HuntSubject,
  space: HuntSpace,
  loop: StepLoop,
  seed: number,
): TestSpec {
  const random = independentStream(seed, 'loop');
  const { kinds, sizes } = agendaOf(subject, 'sim');
  const { name: focus, turn } = planOf(subject, 'sim', seed);
  const nodes = fittingNodes(subject, pick(random, sizes));
  const systemOptions = variedOptions(subject, space, { turn });
  const t = electionTimeoutOf({ system: subject.system, systemOptions });
  const hasOperations = focus === 'operations' && nodes > 2;
  const theme = pick(random, themes[hasOperations ? 'operations' : 'elections']);
  const { stepsPerTimeout, stepCounts, requestRates } = paces[theme];
  const stepMs = t / pick(random, stepsPerTimeout);
  // Without clock jumps, only timeouts cause elections.
  const fewestSteps = kinds.includes('clock') ? 0 : (fewestTimeouts * t) / stepMs;
  const steps = Math.max(pick(random, stepCounts), Math.round(fewestSteps));
  const draft = buildTest(subject, seed, {
    name: `hunt-${subject.system}`,
    world: 'sim',
    systemOptions,
    ...workloadOf(subject, random),
    oddValues: false,
    schedule: [],
    nodes,
    clients: clientsPerNode * nodes,
    rate: (1000 * Math.max(pick(random, requestRates), fewestRequests / steps)) / stepMs,
    time: (steps * stepMs) / 1000,
    opTimeoutMs: defaultsOf(subject)?.opTimeoutMs ?? Math.ceil(timeouts.request * t),
    recoveryTimeoutMs: Math.max(timeouts.recovery * t, defaultsOf(subject)?.recoveryTimeoutMs ?? 0),
    checkTimeoutMs: 120_000,
    sim: {
      stepLoop: {},
      stepMs,
      network: networkOf(random, stepMs, theme, kinds.includes('partition') && !loop.needsFifo),
      disk: { fsyncMs: { min: 0, mean: stepMs * pick(random, fsyncTimes) } },
      clients: { retryPauseMs: Math.min(60_000, timeouts.retry * t) },
      shortFinalPhase: true,
      followsEvents: true,
    },
  });
  const { sentinel: _, ...spec } = draft;
  const faults = { theme, kinds, t, stepMs, hasOperations, returns: loop.returns };
  const schedule = loopFaults(spec, faults, random);
  const checks = finalChecksOf(subject, { ...spec, schedule }, random);
  return {
    ...spec,
    focus,
    nemesis: [],
    ...(subject.opTimeoutMs === undefined && { longOpTimeoutMs: timeouts.patientRequest * t }),
    schedule,
    ...(checks && { finalChecks: checks }),
  };
}
