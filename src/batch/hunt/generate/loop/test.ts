/** A test of the step loop. It is short, because only the last faults can leave a node stuck. */

import {
  fraction,
  independentStream,
  pick,
  type Random,
  shuffle,
} from '#packages/core/random/random';
import type { HuntSpace } from '../../../../adapter/system.ts';
import type { TestSpec } from '../../../../run/spec/spec.ts';
import type { StepLoop } from '../../../../system-kind/step-loop.ts';
import type { FinalCheck } from '../../../../system-kind/tolerance.ts';
import { defaultsOf, type HuntSubject } from '../../subject.ts';
import { buildTest, evenSize, fittingNodes } from '../build.ts';
import { variedOptions } from '../declared.ts';
import { allowsSurvivors, applicableChecks } from '../final-checks.ts';
import { withMagnitudes } from '../magnitudes.ts';
import { agendaOf, planOf } from '../plan.ts';
import { electionTimeoutOf } from '../space.ts';
import { drawNonIdempotent, drawWorkload, usualWorkload, workloadChoices } from '../workload.ts';
import type { Theme } from './draft.ts';
import { loopFaults } from './faults.ts';
import type { LoopFocus } from './foci.ts';
import { drawNetwork, drawPace } from './pace.ts';
import { drawStalls } from './stalls.ts';

/** With repetitions as weights. Most membership changes fail unless a leader lasts. */
const themes: Readonly<Record<'elections' | 'operations', readonly Theme[]>> = {
  elections: ['failovers', 'failovers', 'failovers', 'failovers', 'random', 'restarts', 'lag'],
  operations: ['failovers', 'failovers', 'random', 'restarts', 'lag', 'lag'],
};

/** In steps. */
const fsyncTimes = [0.02, 0.02, 0.3];

// In election timeouts.
const timeouts = { request: 1, patientRequest: 10, retry: 0.5, recovery: 60 };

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
/**
 * The share of the tests that end with `survivors`, which costs only an election; by default half.
 * Where it is zero, that election would replace the leader that the theme tests.
 */
const survivorsShares: Partial<Record<Theme, number>> = {
  failovers: 0.75,
  'scale-down': 1,
  'bare-quorum': 0,
  'lost-successor': 0,
};
/** The others count once. */
const finalCheckWeights: Partial<Record<FinalCheck, number>> = {
  failover: 3,
  isolation: 3,
  transfers: 2,
  'long-outage': 0,
};

function nodesOf(subject: HuntSubject, { size }: LoopFocus, random: Random): number {
  const { sizes } = agendaOf(subject, 'sim');
  const smallest = Math.min(...sizes.filter((count) => count > 2), Math.max(...sizes));
  const wanted = size && { even: evenSize(subject), smallest, largest: Math.max(...sizes) }[size];
  return fittingNodes(subject, wanted ?? pick(random, sizes));
}

function workloadOf(subject: HuntSubject, focus: LoopFocus, random: Random) {
  const wanted = workloadChoices(subject).find((name) => name === focus.workloadName);
  const isUsual = focus.theme !== undefined || random.below(otherWorkloadOneIn) > 0;
  const workloadName = wanted ?? drawNonIdempotent(subject, random) ?? usualWorkload(subject);
  const drawn = drawWorkload(subject, random, isUsual ? { workloadName } : {});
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
    ...focus.workloadOptions,
  };
  return { ...drawn, workloadOptions: { ...(keys || others), ...declared } };
}

function finalChecksOf(
  subject: HuntSubject,
  spec: TestSpec,
  theme: Theme,
  random: Random,
): FinalCheck[] | undefined {
  const { kinds } = agendaOf(subject, 'sim');
  if (random.below(finalCheckOneIn) > 0) {
    // A drawn number of keys says nothing about the node.
    const workloadOptions = {
      ...defaultsOf(subject)?.workloadOptions?.[spec.workload],
      ...subject.workloadOptions,
    };
    const isDue = fraction(random) < (survivorsShares[theme] ?? 0.5);
    return isDue && allowsSurvivors({ ...spec, workloadOptions }, kinds)
      ? ['survivors']
      : undefined;
  }
  const weighted = applicableChecks(spec, kinds).flatMap((check) =>
    Array<FinalCheck>(finalCheckWeights[check] ?? 1).fill(check),
  );
  return shuffle(random, weighted).slice(0, 1);
}

/** Generates the test of a seed for the step loop. */
export function loopTest(
  subject: HuntSubject,
  space: HuntSpace,
  loop: StepLoop,
  seed: number,
): TestSpec {
  const random = independentStream(seed, 'loop');
  const { kinds } = agendaOf(subject, 'sim');
  const plan = planOf(subject, 'sim', seed);
  const { turn, loopFocus: focus = {} } = plan;
  const nodes = nodesOf(subject, focus, random);
  const systemOptions = variedOptions(subject, space, { turn, limits: focus.limits });
  const t = electionTimeoutOf({ system: subject.system, systemOptions });
  const hasOperations = plan.name === 'operations' && nodes > 2;
  const { theme = pick(random, themes[hasOperations ? 'operations' : 'elections']) } = focus;
  const { tempo, stepMs, steps, requestsPerStep, clientsPerNode } = drawPace(random, focus, {
    theme,
    t,
    hasClockFaults: kinds.includes('clock'),
  });
  const draft = buildTest(subject, seed, {
    name: `hunt-${subject.system}`,
    world: 'sim',
    systemOptions,
    ...workloadOf(subject, focus, random),
    oddValues: false,
    schedule: [],
    nodes,
    clients: clientsPerNode * nodes,
    rate: (1000 * requestsPerStep) / stepMs,
    time: (steps * stepMs) / 1000,
    opTimeoutMs: defaultsOf(subject)?.opTimeoutMs ?? Math.ceil(timeouts.request * t),
    recoveryTimeoutMs: Math.max(timeouts.recovery * t, defaultsOf(subject)?.recoveryTimeoutMs ?? 0),
    checkTimeoutMs: 120_000,
    sim: {
      stepLoop: {},
      stepMs,
      ...(loop.canStall && drawStalls(independentStream(seed, 'goroutines'), stepMs)),
      network: drawNetwork(random, stepMs, theme, kinds.includes('partition') && !loop.needsFifo),
      disk: { fsyncMs: { min: 0, mean: stepMs * pick(random, fsyncTimes) } },
      clients: { retryPauseMs: Math.min(60_000, timeouts.retry * t) },
      shortFinalPhase: true,
      followsEvents: true,
    },
  });
  const { sentinel: _, ...spec } = withMagnitudes(draft, subject);
  const faults = { focus, theme, tempo, kinds, t, stepMs, hasOperations, loop };
  const schedule = loopFaults(spec, faults, random);
  const checks = finalChecksOf(subject, { ...spec, schedule }, theme, random);
  return {
    ...spec,
    focus: plan.name,
    nemesis: [],
    // In a slow failover, patient clients would all be waiting when the revealing read is due.
    ...(subject.opTimeoutMs === undefined &&
      tempo !== 'slow' && { longOpTimeoutMs: timeouts.patientRequest * t }),
    schedule,
    ...(checks && { finalChecks: checks }),
  };
}
