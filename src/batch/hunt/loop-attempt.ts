/**
 * Runs a hunt's test of stepped nodes. `loop-modes.ts` chooses how the program runs: in one process
 * for all nodes, in one for each start of a node, or in the simulated runtime.
 *
 * This file adds two things. It repeats a test whose failure was set aside (excused) only because
 * its nodes shared a process. It also keeps the error of a program that cannot start as an ordinary
 * process, which the fallback to the simulated runtime would hide.
 */

import { codeOf } from '#packages/core/error-code';
import { messageOf } from '#packages/core/errors';
import { excusesOf } from '#packages/core/excuse';
import type { SimulatedOutcome } from '../../run/outcome.ts';
import { type LoopRun, type RunTest, runInLoop } from './loop-modes.ts';

const excusesCleanup = ({ claims }: SimulatedOutcome): boolean =>
  claims.some(({ observation }) =>
    excusesOf(observation).some(({ name }) => name === 'crash-cleanup'),
  );

/**
 * Repeats a run with a process for each start of a node, if its verdict has the excuse
 * `crash-cleanup`. Such a process runs no destructors at a crash, so the new verdict needs no
 * excuse.
 */
async function rerunIsolatedIfExcused(ran: LoopRun, run: RunTest): Promise<LoopRun> {
  const { sim, ...rest } = ran.outcome.shortened ?? ran.spec;
  if (!sim || sim.stepLoop?.isolated !== undefined || !excusesCleanup(ran.outcome)) return ran;
  const spec = { ...rest, sim: { ...sim, stepLoop: { ...sim.stepLoop, isolated: true } } };
  const { explored } = ran.outcome;
  return { ...ran, spec, outcome: { ...(await run(spec)), ...(explored && { explored }) } };
}

/**
 * Runs a test in the step loop. If the program does not start as an ordinary process, the result's
 * fallback to the simulated runtime quotes that error.
 */
export async function attemptInLoop(
  ...[spec, run, ...rest]: Parameters<typeof runInLoop>
): Promise<LoopRun> {
  let error: string | undefined;
  const runNotingStartError: RunTest = (test, repeat) =>
    run(test, repeat).catch((thrown: unknown) => {
      if (codeOf(thrown) === 'exited-at-start') [error] = messageOf(thrown).split('\n');
      throw thrown;
    });
  const ran = await rerunIsolatedIfExcused(
    await runInLoop(spec, runNotingStartError, ...rest),
    run,
  );
  const { shim } = ran.fallbacks ?? {};
  return shim && error ? { ...ran, fallbacks: { shim: { ...shim, error } } } : ran;
}
