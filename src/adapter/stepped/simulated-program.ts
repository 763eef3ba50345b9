/**
 * Runs a stepped program in the simulated runtime. No fault affects this process: the runtime only
 * makes its clocks, threads and random numbers deterministic.
 */

import { existsSync } from 'node:fs';
import { assertionIn } from '#checkers/assertions';
import { SeedFailure } from '#packages/core/errors';
import { assertionsPath } from '../../sim/runtime/assertions.ts';
import { describeExit } from '../../sim/runtime/exit-reason.ts';
import { failure, type VirtualProcess } from '../../sim/runtime/kernel/process.ts';
import { outside } from '../../sim/runtime/kernel/running.ts';
import type { Simulation } from '../../sim/runtime/kernel/simulation.ts';
import { launch, prepareProcess } from '../../sim/runtime/launch.ts';
import { modulesOf } from '../../sim/runtime/loader/modules.ts';
import { resolveModule } from '../../sim/runtime/loader/resolve.ts';
import { nativeProblem } from '../../sim/runtime/native/launcher.ts';
import { Deadline } from '../../sim/timeline.ts';
import { steppedMachine } from '../../system-kind/simulated-system.ts';
import { assertionVariables } from './assertion-file.ts';
import { ContractError } from './contract-error.ts';
import type { Exchange } from './exchange.ts';
import { lineHandlerOf } from './module.ts';
import { projectOf } from './module-loader.ts';
import { Preamble } from './preamble.ts';
import { type ProgramHooks, ProgramPipes, type RunningProgram } from './program.ts';
import type { SteppedSystem } from './system.ts';
import { tracedWords } from './trace/command.ts';
import { UnshimmedProcess } from './unshimmed.ts';

/**
 * The time limits for a response, in virtual seconds. The first includes the start of the
 * language's runtime.
 */
const responseTimeouts = { first: 30, later: 2 };

export class SimulatedProgram implements RunningProgram {
  readonly exchange: Exchange;
  readonly #end: ProgramPipes;
  readonly #simulation: Simulation;
  readonly #file: string;
  readonly #process: VirtualProcess;
  readonly #deadline: Deadline;

  /**
   * `name` is the name of the program's machine. With `seedsRandom`, a module's `Math.random`
   * follows each node's seed.
   */
  constructor(
    { file, program, stalls }: SteppedSystem,
    simulation: Simulation,
    hooks: ProgramHooks,
    {
      name = steppedMachine,
      seedsRandom = false,
    }: { name?: string | undefined; seedsRandom?: boolean } = {},
  ) {
    const { timeline, harness, machines } = simulation;
    const machine = machines.find((one) => one.name === name) ?? simulation.addMachine(name);
    const process = simulation.spawn(machine);
    this.#simulation = simulation;
    this.#file = file;
    this.#process = process;
    this.#deadline = new Deadline(timeline, () => this.#onTimeout());
    process.failsInBusyLoop = true;
    process.stallsItself = stalls !== undefined;
    process.onExit = ({ code, error }) =>
      harness.at(0, () => {
        if (error instanceof ContractError) return hooks.onError(error);
        this.#end.exited((output) => outside(() => describeExit({ code, error }, output)));
      });
    this.#end = new ProgramPipes(hooks, (line) => {
      this.#deadline.set(timeline.nowNs() + this.#timeout * 1e9);
      process.enter(() => write(line));
    });
    this.exchange = this.#end.exchange;
    process.onAssertionLine = (line) => {
      const assertion = assertionIn(line);
      if (assertion) this.#end.assert(assertion, true);
    };
    // The output of isolated modules cannot be attributed. They all handle a step in one event, and
    // all of that event's promises run as its last process.
    this.#end.hasOwnOutput = name === steppedMachine || !('module' in program);
    const write =
      'module' in program
        ? this.#importModule(program.module, program.cwd, seedsRandom)
        : this.#launch(tracedWords(simulation.nodeEnv, program) ?? program.words, program.cwd);
  }

  close(): void {
    this.#process.onExit = () => undefined;
    this.#deadline.clear();
    this.#process.kill();
  }

  get #timeout(): number {
    return responseTimeouts[this.exchange.responses === 0 ? 'first' : 'later'];
  }

  get #env() {
    return { ...this.#simulation.nodeEnv, ...assertionVariables(assertionsPath) };
  }

  #importModule(file: string, cwd: string, seedsRandom: boolean): (line: string) => void {
    const process = this.#process;
    if (!outside(() => existsSync(file)))
      throw new SeedFailure(`${this.#file}: stepped.module: there is no file ${file}`);
    const id = outside(() => resolveModule(file, file, 'require'));
    prepareProcess(process, cwd, { env: this.#env });
    process.handles += 1;
    process.onOutput = (_, text) => this.#end.print(text);
    let handler: Promise<ReturnType<typeof lineHandlerOf>> | undefined;
    return (line) => {
      handler ??= modulesOf(process)
        .importWith(
          id,
          outside(() => projectOf(file)),
        )
        .then((exports) => lineHandlerOf(exports, seedsRandom));
      handler
        .then((handle) => handle(line))
        .then(
          (effects) => this.#read(effects),
          (error: unknown) => process.fail(error, 'uncaughtException'),
        );
    };
  }

  #launch(words: readonly string[], cwd: string): (line: string) => void {
    const process = this.#process;
    const env = this.#env;
    const preamble = new Preamble((text) => this.#end.print(text));
    process.onOutput = (stream, text) => {
      if (stream !== 'stdout') return this.#end.print(text);
      const effects = preamble.strip(text);
      if (effects !== '') this.#read(effects);
    };
    const problem = outside(nativeProblem);
    if (problem === undefined) return launch(process, { words, cwd, env, hasInput: true }, 0);
    this.#simulation.notice(`the program must be deterministic by itself, because ${problem}`);
    const real = outside(() => new UnshimmedProcess(words, cwd, env));
    process.handles += 1;
    process.resources.add({ close: () => outside(() => real.close()) });
    return (line) => {
      const { stdout, stderr, failure: reason } = outside(() => real.exchange(line));
      this.#end.print(stderr);
      for (const assertion of outside(() => real.assertions.read())) this.#end.assert(assertion);
      if (reason === undefined) this.#read(stdout);
      else process.exit({ code: 1, error: failure(reason) });
    };
  }

  /**
   * Hashes the program's response, and schedules an event of the harness that performs its effects.
   */
  #read(text: string): void {
    const simulation = this.#simulation;
    // A response with a stack trace is not hashed, because its paths differ between machines.
    simulation.note(this.#process.key, /"panic"|"type":"stacks"/.test(text) ? '' : text);
    simulation.timeline.push(0, { fire: () => this.#end.read(text) });
  }

  #onTimeout(): void {
    if (!this.exchange.isWaiting || this.#simulation.isFrozen) return;
    this.#process.kill();
    this.#end.timedOut(`${this.#timeout} virtual seconds`);
  }
}
