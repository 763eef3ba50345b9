/** Most of a short command's CPU time is the start of its processes, and cold code. */

import { Readable, Writable } from 'node:stream';
import { serialQueue } from '#packages/core/serial-queue';
import { runCommandLine } from '#src/cli/command-line';
import { runClock } from './run-clock.ts';
import { spareWorker, warmWorker } from './warm-worker.ts';

export interface CommandOptions {
  readonly cwd?: string;
  /** Added to the environment, which costs a new worker. `undefined` removes a variable. */
  readonly env?: NodeJS.ProcessEnv;
  /** Aborting it acts as Ctrl-C. */
  readonly signal?: AbortSignal;
  readonly input?: string;
  /** Receives all output so far, after each write. */
  readonly onOutput?: (all: string) => void;
  /**
   * What each run costs of the budgets of hunts, shrinking and replay, in place of its duration.
   */
  readonly msPerRun?: number;
  /** For tests of workers, checkpoints and determinism across processes. */
  readonly hasOwnWorkers?: boolean;
}

function setVariable(name: string, value: string | undefined): void {
  if (value === undefined) delete process.env[name];
  else process.env[name] = value;
}

/** Otherwise mocha would seem to have passed. */
function failAtExit(): void {
  console.error('a command has ended the process of its test; spawn it instead');
  process.exitCode = 1;
}

function prepareProcess({ env = {}, input = '' }: CommandOptions): Disposable {
  const undo = new DisposableStack();
  for (const [name, value] of Object.entries(env)) {
    undo.adopt(process.env[name], (before) => setVariable(name, before));
    setVariable(name, value);
  }
  const stdin = Object.getOwnPropertyDescriptor(process, 'stdin') as PropertyDescriptor;
  Object.defineProperty(process, 'stdin', { value: Readable.from([Buffer.from(input)]) });
  undo.defer(() => Object.defineProperty(process, 'stdin', stdin));
  process.on('exit', failAtExit);
  undo.defer(() => process.off('exit', failAtExit));
  return undo;
}

async function run(args: readonly string[], options: CommandOptions) {
  using _ = prepareProcess(options);
  const output = { stdout: '', stderr: '', all: '' };
  const [stdout, stderr] = (['stdout', 'stderr'] as const).map(
    (name) =>
      new Writable({
        write(bytes: Buffer, _encoding, done) {
          output[name] += bytes.toString();
          output.all += bytes.toString();
          options.onOutput?.(output.all);
          done();
        },
      }),
  );
  const { cwd, signal = new AbortController().signal } = options;
  const shared = Object.keys(options.env ?? {}).length === 0 ? warmWorker : spareWorker;
  const worker = options.hasOwnWorkers ? undefined : shared;
  const clock = options.msPerRun === undefined ? undefined : runClock(options.msPerRun);
  const exitCode = await runCommandLine(args, { cwd, stdout, stderr, signal, worker, clock });
  return { ...output, exitCode };
}

const enqueue = serialQueue();

/**
 * Runs `dissent` in this process, with the warm worker. Commands take turns, and no other test may
 * run meanwhile. What an adapter itself prints is not captured.
 */
export const dissentInProcess = (args: readonly string[], options: CommandOptions = {}) =>
  enqueue(() => run(args, options));
