/**
 * Runs a test in the step loop, the scheduler that gives stepped nodes their queued inputs at fixed
 * intervals. The program is either an ordinary process, which is fast, or runs in the simulated
 * runtime, which also makes its clocks, threads and random numbers deterministic.
 */

import { BadInput } from '#packages/core/errors';
import { prepareProcess } from '../../sim/runtime/launch.ts';
import { LineCoverage } from '../../sim/runtime/native/coverage/line-coverage.ts';
import { defaultSimOptions } from '../../sim/test-options.ts';
import { programSimulatorOf } from '../../systems/index.ts';
import { limitMsOf } from '../execute/program-run.ts';
import { hostInputsOf } from '../programs/host-inputs.ts';
import type { ProgramJob, ProgramRun } from '../programs/jobs.ts';
import type { JobHost } from '../programs/program-test.ts';
import { slowTestMs, watchTest } from '../programs/slow-tests.ts';
import { type LoopHost, LoopTest } from './loop-test.ts';

const abortPollMs = 200;

/**
 * Returns a listener that reports a slow test. The simulated runtime calls it at each turn, because
 * timers there do not follow real time.
 */
function slowTestReporter(test: LoopTest, host: JobHost): (nowMs: number) => void {
  let startMs: number | undefined;
  let reportedMs = 0;
  return (nowMs) => {
    startMs ??= nowMs;
    if (nowMs - startMs < reportedMs + slowTestMs) return;
    reportedMs = nowMs - startMs;
    host.onSlow(test.progress(reportedMs));
  };
}

function loadCluster({ spec: { system } }: ProgramJob) {
  const loop = programSimulatorOf(system)?.loop;
  if (loop !== undefined) return loop.load();
  throw new BadInput(
    `the simulator option stepLoop is for stepped nodes, which ${system} does not have`,
  );
}

/** Runs a test of the step loop in this thread, and writes its files if the job asks for them. */
export async function runLoop(job: ProgramJob, host: LoopHost): Promise<ProgramRun> {
  const test = new LoopTest(job, host, await loadCluster(job));
  using _ = watchTest((realMs) => test.progress(realMs));
  const run = await test.run();
  if (job.files) test.writeFiles(job.files.folder);
  return run;
}

/**
 * Runs a test of the step loop with its program in the simulated runtime. Call it in a simulation
 * worker that has loaded the system.
 */
export async function runLoopInRuntime(job: ProgramJob, host: JobHost): Promise<ProgramRun> {
  const { spec } = job;
  const create = await loadCluster(job);
  const [cwd, env] = [process.cwd(), { ...process.env }];
  const options = { seed: spec.seed, environment: defaultSimOptions, limitMs: limitMsOf(spec) };
  const { test, run, simulation, lines } = await host.runSimulation(options, async (simulation) => {
    const interrupted = new AbortController();
    prepareProcess(simulation.harness, cwd, { env });
    simulation.nodeEnv = spec.env;
    simulation.busyLoop = job.busyLoop;
    setInterval(() => host.isAborted() && interrupted.abort(), abortPollMs);
    const lines = job.coversLines ? new LineCoverage(simulation) : undefined;
    const { onProgress } = host;
    const test = new LoopTest(job, { simulation, signal: interrupted.signal, onProgress }, create);
    if (!job.debug) simulation.work.onTurn = slowTestReporter(test, host);
    return { test, run: await test.run(), simulation, lines };
  });
  if (job.files) test.writeFiles(job.files.folder);
  const inputs = hostInputsOf(simulation);
  return {
    ...run,
    isNative: simulation.nativeMachines.size > 0,
    ...(inputs && { host: inputs }),
    ...(lines && { source: lines.result() }),
  };
}
