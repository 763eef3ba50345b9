/** The main phase of a test: its workload, which runs while the nemesis injects faults. */

import { barrenFunctions, summarize } from '#checkers/stats';
import { clients, type Generator, phases, timeLimit } from '#packages/core/generator/index';
import { amendableScript } from '#packages/core/generator/script';
import { amendableTimeLimit, variableStagger } from '#packages/core/generator/time';
import { dutyCycle, inBursts } from '../interpreter/bursts.ts';
import { lazily, pause, unless } from '../interpreter/phases.ts';
import { aimableWorkloads, withAimedRequests } from '../load/aimed-requests.ts';
import type { Placement } from '../load/choosing.ts';
import { withPreload } from '../load/preload.ts';
import { onDemand } from '../load/spare-clients.ts';
import { electionTimeoutOf } from '../spec/election-timeout.ts';
import { rolesOf } from '../spec/roles.ts';
import type { Nemesis } from './nemesis.ts';
import { nodeOf } from './run-clients.ts';
import type { RunningTest } from './running-test.ts';

/**
 * Returns the generator of the workload under faults. `openLoop` replaces the usual pacing. The
 * stage may end the phase early.
 */
export function mainPhase(
  run: RunningTest,
  nemesis: Nemesis,
  openLoop: Generator | undefined,
): Generator {
  const planned = openLoop
    ? timeLimit(run.spec.time * 1000, openLoop)
    : pacedWorkload(run, nemesis);
  const { healEarly } = run.stage;
  return healEarly ? unless(() => healEarly.aborted, planned) : planned;
}

/** Aimed requests look for a new leader this many times per election timeout. */
const pollsPerTimeout = 10;

const placementOf = (run: RunningTest): Placement => ({
  leaders: () => run.stage.system.world.lastLeaders?.() ?? [],
  nodeOf: (thread) => nodeOf(run, thread),
});

/** Adds aimed requests, if the workload allows them. */
function aimed(run: RunningTest, paced: Generator): Generator {
  const { spec, workload } = run;
  const { finalReads: reads } = workload;
  const { leaderBursts: bursts } = spec;
  if (bursts === undefined || reads === undefined || !aimableWorkloads.includes(spec.workload))
    return paced;
  const timeoutMs = electionTimeoutOf(spec);
  return withAimedRequests(paced, {
    ...placementOf(run),
    bursts,
    read: (key) => reads.read(key),
    pollNs: Math.ceil((timeoutMs * 1e6) / pollsPerTimeout),
  });
}

/** The workload's operations at the test's rate. */
function generated(run: RunningTest, nemesis: Nemesis): Generator {
  const { spec, workload } = run;
  const intervalMs = (1000 * dutyCycle(spec.bursts)) / spec.rate;
  const paced = (operations: Generator): Generator => {
    const timed =
      spec.closedLoop === true
        ? operations
        : variableStagger(
            () => intervalMs / nemesis.speedup(),
            onDemand(operations, spec, rolesOf(spec).servers.length),
          );
    return inBursts(spec.bursts, aimed(run, timed));
  };
  return spec.preload
    ? withPreload(workload.generator, spec.preload, placementOf(run), paced)
    : paced(workload.generator);
}

/** Counting a longer history would delay the requests in flight. */
const shortHistory = 2000;

/**
 * Returns a test of whether a short workload on real processes continues after its time. A busy
 * host completes so few operations that one kind may never succeed, which would make the run
 * inconclusive by chance.
 */
function overtime(run: RunningTest): () => boolean {
  let deadlineNs: number | undefined;
  return () => {
    const { spec, stage, recorder } = run;
    const history = recorder.operations;
    // A script must send the same operations in every run.
    const isFixed = spec.world !== 'real' || spec.operations !== undefined;
    if (isFixed || history.length > shortHistory) return false;
    const { counts, byFunction } = summarize(history);
    // The final phase waits for a system that has served nothing.
    if (counts.ok === 0) return false;
    const undersampled = barrenFunctions(byFunction, history).filter(({ isRare }) => isRare);
    if (undersampled.length === 0) return false;
    const nowNs = stage.timeline.nowNs();
    if (deadlineNs === undefined)
      run.log?.(
        `extending the workload: no ${undersampled.map(({ f }) => f).join(' or ')} has succeeded yet`,
      );
    deadlineNs ??= nowNs + spec.recoveryTimeoutMs * 1e6;
    return nowNs < deadlineNs;
  };
}

/** The workload's generated or scripted operations, until its time is over. */
function pacedWorkload(run: RunningTest, nemesis: Nemesis): Generator {
  const { spec, workload, stage } = run;
  const operations =
    spec.operations === undefined
      ? generated(run, nemesis)
      : amendableScript(() => run.spec.operations ?? [], workload.rebinding?.());
  const isInOvertime = overtime(run);
  const whole = amendableTimeLimit(
    () => run.spec.time * 1000,
    clients(operations),
    () => nemesis.isOwing() || isInOvertime(),
  );
  const isPadded = stage.outlastsScript === true && spec.operations !== undefined;
  const padding = lazily(() => pause(run.spec.time * 1e9));
  const timed = isPadded ? phases(whole, padding) : whole;
  return spec.inTurn === true ? unless(nemesis.isOver, timed) : timed;
}
