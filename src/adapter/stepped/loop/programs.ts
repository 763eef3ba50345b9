/** Starts the processes of one test of the step loop. */

import { type Assertion, isBroken, outcomeKey } from '#checkers/assertions';
import { afterCommand, perCommand } from '#packages/core/command-scope';
import { getOrCreate } from '#packages/core/maps';
import { describeExit } from '../../../sim/runtime/exit-reason.ts';
import type { LoopContext } from '../../../system-kind/step-loop.ts';
import type { Program } from '../builds.ts';
import { ProgramEnd, type ProgramHooks, type RunningProgram } from '../program.ts';
import { SimulatedProgram } from '../simulated-program.ts';
import type { SteppedSystem } from '../system.ts';
import { type Listener, OrdinaryProcess } from './process.ts';

/** A new process now and then bounds what a program leaks from test to test. */
const testsPerProcess = 2000;

/** Outside a command, nothing else tells that no further test will come. */
const idleMs = 5000;

interface Spare {
  readonly process: OrdinaryProcess;
  /** The JSON of the variables that were added to its environment. */
  readonly env: string;
  readonly tests: number;
  readonly timer?: NodeJS.Timeout;
}

const spares = perCommand(() => {
  const idle = new Map<Program, Spare>();
  afterCommand(() => {
    for (const { process } of idle.values()) process.close();
  });
  return idle;
});

/** Closes the spare process, unless it is usable with the variables `env`. */
function take(program: Program, env?: string): Spare | undefined {
  const spare = spares().get(program);
  spares().delete(program);
  clearTimeout(spare?.timer);
  if (spare?.process.isUsable && spare.env === env) return spare;
  spare?.process.close();
  return undefined;
}

function keep(program: Program, { process, env, tests }: Spare): void {
  if (!process.isUsable || tests >= testsPerProcess) return process.close();
  take(program);
  process.listen(undefined);
  const timer = setTimeout(() => take(program), idleMs).unref();
  spares().set(program, { process, env, tests, timer });
}

/**
 * What the shared processes of each program have asserted in this thread, except violations. The
 * SDKs report each outcome once per process, perhaps in a search or in a run that is discarded.
 */
const outcomes = perCommand(() => new Map<Program, Map<string, Assertion>>());

const outcomesOf = (program: Program) => getOrCreate(outcomes(), program, () => new Map());

export interface Borrowed {
  readonly process: OrdinaryProcess;
  /** Whether it has served an earlier test or search. */
  readonly isReused: boolean;
  readonly listen: (listener: Listener) => void;
  /** `isSound`: the program has not failed, so the process may serve again. */
  readonly release: (isSound: boolean) => void;
}

/** Starts a process of the program. If it `isShared`, it may be that of an earlier test. */
export function borrowProcess(
  program: Program,
  env: object | undefined,
  isShared: boolean,
): Borrowed {
  const variables = JSON.stringify(env ?? {});
  const { process, tests } = (isShared ? take(program, variables) : undefined) ?? {
    process: new OrdinaryProcess(program, env),
    tests: 0,
  };
  const release = (isSound: boolean): void =>
    isShared && isSound
      ? keep(program, { process, env: variables, tests: tests + 1 })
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
  return { process, isReused: tests > 0, listen, release };
}

function ordinaryProgram(
  { program }: SteppedSystem,
  { spec: { env }, hasSearched }: LoopContext,
  hooks: ProgramHooks,
  isShared: boolean,
): RunningProgram {
  const { process, isReused, listen, release } = borrowProcess(program, env, isShared);
  const end = new ProgramEnd(hooks, (line) => process.write(line));
  end.isReused = isReused;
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
