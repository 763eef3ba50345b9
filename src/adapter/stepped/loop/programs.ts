/**
 * Starts the processes of a stepped program for one test or search. Starting a process costs more
 * than most tests, so one that has not failed stays idle afterwards, and the next test reuses it.
 */

import { type Assertion, isBroken, outcomeKey } from '#checkers/assertions';
import { afterCommand, perCommand } from '#packages/core/command-scope';
import { getOrCreate } from '#packages/core/maps';
import { describeExit } from '../../../sim/runtime/exit-reason.ts';
import type { LoopContext } from '../../../system-kind/step-loop.ts';
import type { Program } from '../builds.ts';
import { type ProgramHooks, ProgramPipes, type RunningProgram } from '../program.ts';
import { SimulatedProgram } from '../simulated-program.ts';
import type { SteppedSystem } from '../system.ts';
import { type Listener, OrdinaryProcess } from './process.ts';

/**
 * A process is replaced after this many tests, which bounds what a program can leak between tests.
 */
const testsPerProcess = 2000;

/**
 * An idle process is closed after this time. This matters when tests run outside a command, whose
 * end would otherwise close the process.
 */
const idleMs = 5000;

interface IdleProcess {
  readonly process: OrdinaryProcess;
  /** The JSON of the variables that were added to the process's environment. */
  readonly env: string;
  readonly tests: number;
  readonly timer?: NodeJS.Timeout;
}

const idleProcesses = perCommand(() => {
  const idle = new Map<Program, IdleProcess>();
  afterCommand(() => {
    for (const { process } of idle.values()) process.close();
  });
  return idle;
});

/**
 * Removes the program's idle process, and returns it if it is usable and has the variables `env`.
 * Otherwise the process is closed.
 */
function takeIdle(program: Program, env?: string): IdleProcess | undefined {
  const idle = idleProcesses().get(program);
  idleProcesses().delete(program);
  clearTimeout(idle?.timer);
  if (idle?.process.isUsable && idle.env === env) return idle;
  idle?.process.close();
  return undefined;
}

function keepIdle(program: Program, { process, env, tests }: IdleProcess): void {
  if (!process.isUsable || tests >= testsPerProcess) return process.close();
  takeIdle(program);
  process.listen(undefined);
  const timer = setTimeout(() => takeIdle(program), idleMs).unref();
  idleProcesses().set(program, { process, env, tests, timer });
}

/**
 * The assertion outcomes, except violations, that each program's shared processes have reported in
 * this thread. The SDKs report each outcome only once per process, perhaps in a search or a
 * discarded run, so later tests get them from here.
 */
const outcomes = perCommand(() => new Map<Program, Map<string, Assertion>>());

const outcomesOf = (program: Program) => getOrCreate(outcomes(), program, () => new Map());

export interface Borrowed {
  readonly process: OrdinaryProcess;
  readonly listen: (listener: Listener) => void;
  /**
   * Gives the process back. `isHealthy` says that the program has not failed, so the process may be
   * reused.
   */
  readonly release: (isHealthy: boolean) => void;
}

/**
 * Returns a process of the program. If `isShared` is true, it may be reused from an earlier test.
 */
export function borrowProcess(
  program: Program,
  env: object | undefined,
  isShared: boolean,
): Borrowed {
  const variables = JSON.stringify(env ?? {});
  const { process, tests } = (isShared ? takeIdle(program, variables) : undefined) ?? {
    process: new OrdinaryProcess(program, env),
    tests: 0,
  };
  const release = (isHealthy: boolean): void =>
    isShared && isHealthy
      ? keepIdle(program, { process, env: variables, tests: tests + 1 })
      : process.close();
  const listen = (listener: Listener): void =>
    process.listen({
      ...listener,
      assert(assertion) {
        if (isShared && !isBroken(assertion))
          outcomesOf(program).set(outcomeKey(assertion), assertion);
        listener.assert(assertion);
      },
    });
  return { process, listen, release };
}

function ordinaryProgram(
  { program }: SteppedSystem,
  { spec: { env }, hasSearched }: LoopContext,
  hooks: ProgramHooks,
  isShared: boolean,
): RunningProgram {
  const { process, listen, release } = borrowProcess(program, env, isShared);
  const end = new ProgramPipes(hooks, (line) => process.write(line));
  if (isShared || hasSearched)
    for (const earlier of outcomesOf(program).values()) hooks.output.assert(undefined, earlier);
  listen({
    read: (text) => end.read(text),
    print: (text) => end.print(text),
    assert: (assertion) => end.assert(assertion),
    ended: ({ code, reason }) =>
      end.exited((output) => reason ?? describeExit({ code, error: undefined }, output)),
    timedOut: (seconds) => end.timedOut(`${seconds} s`),
  });
  return { exchange: end.exchange, close: release };
}

/**
 * Starts the program in the context's simulation, or else as an ordinary process, which may be
 * reused. `name` is the node that has the process to itself, if any.
 */
export function startProgram(
  stepped: SteppedSystem,
  context: LoopContext,
  hooks: ProgramHooks,
  name?: string,
): RunningProgram {
  const { simulation, reusesProcess } = context;
  if (simulation !== undefined)
    return new SimulatedProgram(stepped, simulation, hooks, { name, seedsRandom: true });
  return ordinaryProgram(stepped, context, hooks, reusesProcess && !name);
}
