/**
 * Runs tests of users' programs in simulation workers, which are kept for later tests of the same
 * command and thread.
 */

import { isDeepStrictEqual } from 'node:util';
import { isMainThread } from 'node:worker_threads';
import { afterCommand, perCommand } from '#packages/core/command-scope';
import { Interrupted, Undecided } from '#packages/core/errors';
import { modeOf } from '#packages/core/stepped-modes';
import { show } from '#reports/kit/text';
import type { LoggedEvent } from '#reports/trace/event-log';
import { programSimulatorOf, systems } from '../../systems/index.ts';
import { isInJob, withJobSignal } from '../execute/job-signal.ts';
import { eventBatches } from './event-log.ts';
import { hostDifferences } from './host-differences.ts';
import type { ProgramJob, ProgramRun } from './jobs.ts';
import { sharedWorker } from './shared-worker.ts';
import { type Observers, SimWorker, type WorkerOptions } from './worker.ts';

/** A worker thread keeps them for as long as it lives, which may be for several hunts. */
const idleOfThread: SimWorker[] = [];

const idleWorkers = perCommand(() => {
  if (!isMainThread) return idleOfThread;
  const idle: SimWorker[] = [];
  afterCommand(() => {
    for (const worker of idle) worker[Symbol.dispose]();
  });
  return idle;
});

interface Execution {
  readonly spec: ProgramJob['spec'];
  readonly traceHash: string;
  readonly isVerified: boolean;
}

/**
 * A hunt records and explains one test several times, and a fresh worker takes seconds to compile a
 * large program.
 */
const memory = perCommand((): { earlier?: Execution } => ({}));

/**
 * Lets an execution count as the first run of `runProgramTwice`. `isVerified`: two processes have
 * had it, so the next run needs no fresh one.
 */
export function noteExecution(
  spec: ProgramJob['spec'],
  traceHash: string,
  isVerified = false,
): void {
  if (!isVerified && earlierOf(spec)?.traceHash === traceHash) return;
  memory().earlier = { spec: { ...structuredClone(spec), trace: true }, traceHash, isVerified };
}

function earlierOf(spec: ProgramJob['spec']): Execution | undefined {
  const { earlier } = memory();
  return isDeepStrictEqual({ ...spec, trace: true }, earlier?.spec) ? earlier : undefined;
}

/** Whether its program is an ordinary process of the step loop, which needs no worker. */
const runsHere = ({ spec, debug, coversLines, isTrial }: ProgramJob): boolean =>
  modeOf(spec).host !== 'shim' && !(debug || coversLines || isTrial);

/** On demand, because the loop loads much of the harness, which loads this module. */
const runHere = async (job: ProgramJob, observers: Observers): Promise<ProgramRun> =>
  (await import('../loop/run-loop.ts')).runLoop(job, observers);

let runStepped: typeof import('../loop/run-stepped.ts') | undefined;

/** Adds what stepped nodes need to a run. The module is loaded on demand, like the loop. */
async function withSteppedRuns(
  job: ProgramJob,
  run: (job: ProgramJob) => Promise<ProgramRun>,
): Promise<ProgramRun> {
  if (programSimulatorOf(job.spec.system)?.loop === undefined) return run(job);
  runStepped ??= await import('../loop/run-stepped.ts');
  return runStepped.runStepped(job, run);
}

/** Simulates a job as `runProgram` does, but in a new process. */
export const runFresh = (job: ProgramJob, observers: Observers): Promise<ProgramRun> =>
  withSteppedRuns(job, (one) => runInNewProcess(one, withJobSignal(observers)));

/**
 * Whether the job is a recorded test whose memory matters more than the start of a worker. It gets
 * a worker of its own, which ends before the analysis begins.
 */
const isLong = ({ spec, spool }: ProgramJob): boolean => spool !== undefined && spec.time >= 60;

/**
 * V8 would otherwise let the heap grow to four times its live objects between collections, and the
 * young generation to about 200 MB. Incremental marking keeps the garbage that arises meanwhile,
 * which doubles the heap on a busy host.
 */
const frugalFlags = [
  '--heap-growing-percent=30',
  '--max-semi-space-size=16',
  '--no-incremental-marking',
];

async function runInNewProcess(job: ProgramJob, observers: Observers): Promise<ProgramRun> {
  if (runsHere(job)) return runHere({ ...job, reusesProcess: false }, observers);
  const shared = sharedWorker();
  if (shared !== undefined) return shared.run(job, observers);
  using worker = new SimWorker({ isShortLived: true, v8Flags: isLong(job) ? frugalFlags : [] });
  return (await worker.run(job, observers)) as ProgramRun;
}

/**
 * A worker that is waiting for its debugger or paused at a breakpoint cannot handle a stop request.
 */
async function runInspected(
  job: ProgramJob,
  options: Observers & WorkerOptions,
): Promise<ProgramRun> {
  const { signal } = options;
  using worker = new SimWorker(options);
  const stop = (): void => worker[Symbol.dispose]();
  if (signal?.aborted) stop();
  signal?.addEventListener('abort', stop);
  try {
    return (await worker.run(job, options)) as ProgramRun;
  } catch (error) {
    throw signal?.aborted ? new Interrupted('stopped during debugging') : error;
  } finally {
    signal?.removeEventListener('abort', stop);
  }
}

/**
 * Simulates a test of a user's program, without checking it. Rejects with Undecided for a program
 * that cannot be simulated, and with BadInput for one that does not start.
 */
export async function runProgram(
  job: ProgramJob,
  options: Observers & WorkerOptions = {},
): Promise<ProgramRun> {
  if (options.inspectPort !== undefined) return runInspected(job, options);
  return withSteppedRuns(job, (one) => runOnce(one, withJobSignal(options)));
}

async function runOnce(job: ProgramJob, options: Observers & WorkerOptions): Promise<ProgramRun> {
  if (runsHere(job)) return runHere(job, options);
  const shared = sharedWorker();
  if (shared !== undefined) return shared.run(job, options);
  if (isLong(job)) return runInNewProcess(job, options);
  const idle = idleWorkers();
  // Hunts, shrinking and replay suites run their many tests as jobs.
  const worker = idle.pop() ?? new SimWorker({ isShortLived: isMainThread && !isInJob() });
  let run: ProgramRun | undefined;
  try {
    if (worker.isAlive && worker.cwd === process.cwd()) run = await worker.run(job, options);
  } finally {
    // After an escape, real work may still be pending in it.
    if (run === undefined) worker[Symbol.dispose]();
    else idle.push(worker);
  }
  return run ?? runOnce(job, options);
}

/** Yields a run's messages without their bytes, which only one of two runs may have captured. */
function* messagesOf(run: ProgramRun): Generator<LoggedEvent, undefined> {
  for (const batch of eventBatches(run)) {
    for (const { write: _write, bytes: _bytes, wireBytes: _size, ...event } of batch)
      if (event.kind === 'message') yield event;
  }
}

function firstDifference(a: ProgramRun, b: ProgramRun): string {
  const second = messagesOf(b);
  let other: LoggedEvent | undefined;
  const one = messagesOf(a).find((event) => {
    other = second.next().value;
    return !isDeepStrictEqual(event, other);
  });
  if (one === undefined)
    return 'They differ in what is written to disk, or in the results of operations.';
  const common = one.text.split('').findIndex((letter, i) => letter !== other?.text[i]) ?? 0;
  const describe = (event: LoggedEvent | undefined): string =>
    event === undefined
      ? 'nothing'
      : `${(event.timeNs / 1e6).toFixed(3)} ms, ${event.node} to ${event.to}: ${show(event.text.slice(Math.max(0, common - 60)))}`;
  return `The first message that differs:\n  ${describe(one)}\n  ${describe(other)}`;
}

/**
 * Runs the job twice, the second time in a fresh worker. Rejects with Undecided unless both runs
 * are identical: a result that depends on anything but the seed shows an escape that the runtime
 * has missed.
 */
export async function runProgramTwice(
  job: ProgramJob,
  options: Observers & WorkerOptions = {},
): Promise<ProgramRun> {
  const { signal } = options;
  const logged = { ...job, logsEvents: true };
  if (sharedWorker() !== undefined && !runsHere(job)) return runProgram(logged, options);
  const over = new AbortController();
  const both = AbortSignal.any([over.signal, ...(signal ? [signal] : [])]);
  const check = () =>
    runFresh({ ...logged, files: undefined, purpose: 'repetition' }, { signal: both });
  const known = earlierOf(job.spec);
  const needsFresh = known?.isVerified === false && options.inspectPort === undefined;
  const checking = known === undefined ? check() : undefined;
  checking?.catch(() => undefined);
  const run = await (needsFresh ? runFresh : runProgram)(logged, options).catch(
    (error: unknown) => {
      over.abort();
      throw error;
    },
  );
  // An interruption may end the repetition before its cluster has started.
  const unlessStopped = (error: unknown): ProgramRun => {
    if (signal?.aborted) return run;
    throw error;
  };
  const again =
    run.traceHash === known?.traceHash ? run : await (checking ?? check()).catch(unlessStopped);
  if (signal?.aborted) return run;
  if (run.traceHash === again.traceHash) {
    noteExecution(job.spec, run.traceHash, true);
    return run;
  }
  throw notDeterministic(job.spec, describeDifference(run, again));
}

function describeDifference(a: ProgramRun, b: ProgramRun): string {
  const inputs = hostDifferences(a.host, b.host);
  if (inputs.length > 0) return ['Their inputs differ:', ...inputs].join('\n  ');
  const causes = a.host
    ? '\nA native program may use the instruction rdrand or rdseed, or read a host directory that changes.'
    : '';
  return `${firstDifference(a, b)}${causes}`;
}

/**
 * Returns the error for two simulations of one seed that differ. `evidence` describes the
 * difference.
 */
export function notDeterministic(
  { seed, system }: ProgramJob['spec'],
  evidence: string,
): Undecided {
  const remedy = systems.get(system)?.remedies?.determinism;
  return new Undecided(
    `two simulations of seed ${seed} differ, so ${system} depends on something that is not simulated.\n` +
      `${evidence}\nnext: ${remedy ? `${remedy}; or ` : ''}run it with --world real`,
  );
}
