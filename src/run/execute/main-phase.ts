/** The main phase of a test: its workload, which runs while the nemesis injects faults. */

import {
  clients,
  type Generator,
  phases,
  stagger,
  timeLimit,
} from '#packages/core/generator/index';
import { amendableScript } from '#packages/core/generator/script';
import { amendableTimeLimit } from '#packages/core/generator/time';
import { dutyCycle, inBursts } from '../interpreter/bursts.ts';
import { lazily, pause, unless } from '../interpreter/phases.ts';
import { onDemand } from '../load/spare-clients.ts';
import { rolesOf } from '../spec/roles.ts';
import type { Nemesis } from './nemesis.ts';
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

/** The workload's operations at the test's rate, or its scripted ones, until its time is over. */
function pacedWorkload(run: RunningTest, nemesis: Nemesis): Generator {
  const { spec, workload, stage } = run;
  const paced =
    spec.closedLoop === true
      ? workload.generator
      : stagger(
          (1000 * dutyCycle(spec.bursts)) / spec.rate,
          onDemand(workload.generator, spec, rolesOf(spec).servers.length),
        );
  const operations =
    spec.operations === undefined
      ? inBursts(spec.bursts, paced)
      : amendableScript(() => run.spec.operations ?? [], workload.rebinding?.());
  const whole = amendableTimeLimit(
    () => run.spec.time * 1000,
    clients(operations),
    nemesis.isOwing,
  );
  const isPadded = stage.outlastsScript === true && spec.operations !== undefined;
  const padding = lazily(() => pause(run.spec.time * 1e9));
  const timed = isPadded ? phases(whole, padding) : whole;
  return spec.inTurn === true ? unless(nemesis.isOver, timed) : timed;
}
