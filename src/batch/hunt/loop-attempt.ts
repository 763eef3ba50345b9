/** Runs a hunt's test in the step loop, and keeps what the choice of a host would hide. */

import { codeOf } from '#packages/core/error-code';
import { messageOf } from '#packages/core/errors';
import { excusesOf } from '#packages/core/excuse';
import type { SimulatedOutcome } from '../../run/outcome.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { type LoopRun, runInLoop } from './loop-modes.ts';

type RunTest = (spec: TestSpec) => Promise<SimulatedOutcome>;

const excusesCleanup = ({ claims }: SimulatedOutcome): boolean =>
  claims.some(({ observation }) =>
    excusesOf(observation).some(({ name }) => name === 'crash-cleanup'),
  );

/** A process for each start runs no destructors at a crash, so its verdict needs no excuse. */
async function withoutCleanup(ran: LoopRun, run: RunTest): Promise<LoopRun> {
  const { sim, ...rest } = ran.outcome.shortened ?? ran.spec;
  if (!sim || sim.stepLoop?.isolated !== undefined || !excusesCleanup(ran.outcome)) return ran;
  const spec = { ...rest, sim: { ...sim, stepLoop: { ...sim.stepLoop, isolated: true } } };
  const { explored } = ran.outcome;
  return { ...ran, spec, outcome: { ...(await run(spec)), ...(explored && { explored }) } };
}

/** The fallback of a program that does not start as an ordinary process quotes its error. */
export async function attemptInLoop(
  ...[spec, run, ...rest]: Parameters<typeof runInLoop>
): Promise<LoopRun> {
  let error: string | undefined;
  const watched: RunTest = (test) =>
    run(test).catch((thrown: unknown) => {
      if (codeOf(thrown) === 'exited-at-start') [error] = messageOf(thrown).split('\n');
      throw thrown;
    });
  const ran = await withoutCleanup(await runInLoop(spec, watched, ...rest), run);
  const { shim } = ran.fallbacks ?? {};
  return shim && error ? { ...ran, fallbacks: { shim: { ...shim, error } } } : ran;
}
