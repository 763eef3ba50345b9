/**
 * A Go program, built with the overlay of `overlay/`, as a simulated process. It never blocks: when
 * all its goroutines wait, it parks and returns from `_start`, and the next call of `_start`
 * resumes it.
 */

import { StringDecoder } from 'node:string_decoder';
import { Timer } from '../globals/timers.ts';
import { cannotSimulate, refusing } from '../kernel/escapes.ts';
import { exited, type VirtualProcess } from '../kernel/process.ts';
import { WasiCalls } from '../wasi/calls.ts';
import { compileGo, type GoModule, type Import } from './engine.ts';
import { fileType, GoFiles, workingDirectory } from './files.ts';
import { GoMappings } from './mappings.ts';
import { errno, errnoOf, Memory } from './memory.ts';
import { GoScheduler } from './scheduler.ts';
import { firstSocket, GoSockets } from './sockets.ts';
import {
  crashIn,
  crashStart,
  describeFrame,
  framesIn,
  functionsIn,
  withoutRecursion,
} from './traces.ts';

export interface GoCommand {
  /** The WebAssembly module. */
  readonly file: string;
  /** With the program's name. */
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, unknown>>;
  readonly delayMs: number;
}

const subscription = { bytes: 48, clock: 0, write: 2 } as const;
const eventBytes = 32;
const socketType = 6;
/** Collecting less often than Go's default of 100 saves CPU time. */
const gcPercent = 400;
const traceCharacters = 100_000;
/** The exit code after a panic or a fatal error. */
const crashCode = 2;

/** Each method with an underscore is the import of that name. */
class GoProcess {
  readonly #process: VirtualProcess;
  readonly #memory = new Memory();
  readonly #scheduler: GoScheduler;
  readonly #files: GoFiles;
  readonly #sockets: GoSockets;
  readonly #timer: Timer;
  readonly #streams = [1, 2].map(() => ({ decoder: new StringDecoder(), pending: '' }));
  #start: (() => void) | undefined;
  /** Stderr since the last line that may begin a stack trace; undefined before the first. */
  #trace: string | undefined;
  #hasParked = false;
  #busyProblem = '';

  constructor(process: VirtualProcess, module: GoModule, { args, env }: GoCommand) {
    const memory = this.#memory;
    this.#process = process;
    this.#scheduler = new GoScheduler(process, memory);
    this.#files = new GoFiles(process, memory);
    this.#sockets = new GoSockets(process, memory, () => this.run());
    this.#timer = new Timer(() => this.run(), 0).restart(undefined);
    const mappings = new GoMappings(memory, this.#files);
    const variables = Object.entries(env).map(([name, value]) => `${name}=${String(value)}`);
    const wasi = new WasiCalls(process, args, variables);
    const owners = [this, this.#scheduler, this.#files, this.#sockets, mappings, wasi];
    const instance = module.instantiate((name) => importOf(owners, name));
    memory.attach(instance.memory);
    wasi.memory = instance.memory;
    this.#start = instance.start;
    // The simulation keeps its dead processes, which must not keep their memory.
    const close = (): void => {
      mappings.close();
      this.#start = undefined;
      wasi.memory = { buffer: new ArrayBuffer(0) };
      memory.attach(wasi.memory);
      instance.release();
    };
    process.resources.add({ close });
    process.onSigterm = () => {
      const survives = this.#scheduler.raiseSigterm();
      if (survives) this.run();
      return survives;
    };
  }

  get bytes(): Buffer {
    return Buffer.from(this.#memory.view.buffer);
  }

  /** Runs until the program parks or exits. */
  run(): void {
    const { simulation, machine } = this.#process;
    this.#scheduler.beforeTurn();
    try {
      this.#start?.();
    } catch (error) {
      if (error === exited) return;
      // A trap, or the end of V8's stack, which is smaller than a goroutine's.
      const frames = functionsIn(String(Object(error).stack)).slice(0, 5);
      const problem = [`stopped in WebAssembly: ${String(error)}`, ...frames].join('\n  ');
      simulation.abort(cannotSimulate(machine.name, problem));
      this.#process.kill();
    }
  }

  /** See `describeGoLoop`. */
  interrupt(problem: string): string | undefined {
    if (this.#scheduler.isInterrupted) {
      const frames = functionsIn(new Error().stack ?? '');
      const text = [problem, ...frames.slice(0, 1)].join('\n  ');
      return cannotSimulate(this.#process.machine.name, text).message;
    }
    this.#busyProblem = problem;
    this.#trace = '';
    this.#scheduler.interrupt();
    return undefined;
  }

  poll_oneoff(at: number, events: number, count: number, out: number): number {
    const { view } = this.#memory;
    let ready = 0;
    let timeoutNs: number | undefined;
    for (let i = 0; i < count; i += 1) {
      const one = (at >>> 0) + i * subscription.bytes;
      const kind = view.getUint8(one + 8);
      if (kind === subscription.clock) timeoutNs = Number(view.getBigUint64(one + 24, true));
      else if (this.#sockets.isReady(view.getUint32(one + 16, true), kind === subscription.write)) {
        const event = (events >>> 0) + eventBytes * ready++;
        view.setBigUint64(event, view.getBigUint64(one, true), true);
        view.setUint8(event + 10, kind);
      }
    }
    // Go tolerates an early return without events.
    if (ready > 0 || timeoutNs === 0 || this.#hasParked) {
      this.#hasParked = false;
      return this.#memory.set32(out, ready);
    }
    this.#hasParked = true;
    this.#timer.restart(timeoutNs && (timeoutNs + this.#scheduler.leadNs) / 1e6);
    return errno.EAGAIN;
  }

  fd_read(fd: number, vector: number, _count: number, out: number): number {
    const into = this.#memory.vector(vector);
    if (fd >= firstSocket) return this.#sockets.read(fd, into, out);
    return this.#memory.set32(out, fd === 0 ? 0 : this.#files.read(fd, into));
  }

  fd_write(fd: number, vector: number, _count: number, out: number): number {
    const bytes = this.#memory.vector(vector);
    if (fd >= firstSocket) return this.#sockets.write(fd, bytes, out);
    if (fd === 1 || fd === 2) this.#print(fd, bytes);
    else this.#files.write(fd, bytes);
    return this.#memory.set32(out, bytes.length);
  }

  fd_close(fd: number): void {
    if (fd >= firstSocket) this.#sockets.close(fd);
    else if (fd > 2) this.#files.close(fd);
  }

  fd_fdstat_get(fd: number, out: number): void {
    const type = fd >= firstSocket ? socketType : fd > 2 ? fileType(this.#files.inodeOf(fd)) : 0;
    this.#memory.bytes(out, 24).fill(0).writeUInt8(type);
  }

  proc_exit(code: number): never {
    const process = this.#process;
    const { simulation, machine } = process;
    for (const fd of [1, 2]) this.#print(fd, undefined);
    const crash = code === crashCode ? crashIn(this.#trace ?? '') : undefined;
    if (this.#scheduler.isInterrupted) {
      const frames = withoutRecursion(framesIn(this.#trace ?? ''))
        .slice(0, 10)
        .map(describeFrame);
      simulation.abort(cannotSimulate(machine.name, [this.#busyProblem, ...frames].join('\n  ')));
    } else if (crash !== undefined && /^fatal error: (runtime: )?out of memory/.test(crash)) {
      simulation.abort(cannotSimulate(machine.name, 'needs more than the 4 GiB of WebAssembly'));
    }
    const error = crash && Object.assign(new Error(crash), { name: '', stack: '' });
    process.exit({ code, error });
    throw exited;
  }

  /**
   * Passes on whole lines, because the runtime prints word by word. Without `bytes` it passes on
   * the rest.
   */
  #print(fd: number, bytes: Buffer | undefined): void {
    const stream = this.#streams[fd - 1] as { decoder: StringDecoder; pending: string };
    const text = bytes === undefined ? stream.decoder.end() : stream.decoder.write(bytes);
    const end = bytes === undefined ? text.length : text.lastIndexOf('\n') + 1;
    const lines = end > 0 || bytes === undefined ? stream.pending + text.slice(0, end) : '';
    stream.pending = (lines === '' ? stream.pending : '') + text.slice(end);
    if (lines === '') return;
    this.#process.write(fd === 1 ? 'stdout' : 'stderr', lines);
    if (fd === 1) return;
    if (crashStart.test(lines)) this.#trace = lines;
    else if (this.#trace !== undefined && this.#trace.length < traceCharacters)
      this.#trace += lines;
  }
}

/**
 * The method of the first owner that has it. An undefined result is 0 in WebAssembly, which is
 * success.
 */
function importOf(owners: readonly object[], name: string): Import {
  const owner = owners.find((one) => typeof Reflect.get(one, name) === 'function');
  if (owner === undefined) return refusing(`the system call ${name}`);
  const method = Reflect.get(owner, name) as Import;
  return (...args: unknown[]) => {
    try {
      return method.apply(owner, args);
    } catch (error) {
      return errnoOf(error);
    }
  };
}

export function startGo(process: VirtualProcess, command: GoCommand): void {
  const { file, delayMs } = command;
  const module = compileGo(file);
  const { name } = process.machine;
  const env = { GOGC: gcPercent, HOSTNAME: name, PWD: workingDirectory, ...command.env };
  process.handles += 1;
  process.request(delayMs, () => {
    const program = new GoProcess(process, module, { ...command, env });
    process.locals.set(GoProcess, program);
    program.run();
  });
}

/** Undefined for a process that is not a Go program. */
export const goMemoryOf = ({ locals }: VirtualProcess): Buffer | undefined =>
  (locals.get(GoProcess) as GoProcess | undefined)?.bytes;

/**
 * For the watchdog. The first call makes the program end the run with its own stack trace, and
 * returns no message. If the loop calls no function, the second call returns a message with the
 * function's name. Undefined for a process that is not a Go program.
 */
export function describeGoLoop(
  process: VirtualProcess,
  seconds: number,
): { readonly message: string | undefined } | undefined {
  const program = process.locals.get(GoProcess) as GoProcess | undefined;
  const problem = `is in a busy loop: a goroutine has not blocked for ${seconds} s of CPU time`;
  return program && { message: program.interrupt(problem) };
}
