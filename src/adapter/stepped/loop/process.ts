/** A stepped program as an ordinary process, which may serve many tests in turn. */

import { type ChildProcessByStdio, spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { type Assertion, isBroken } from '#checkers/assertions';
import { defaultCompileCache } from '#packages/core/compile-cache';
import { type Guardian, startGuardian } from '../../../cluster/guardian.ts';
import { unreaped } from '../../../cluster/unreaped.ts';
import { readBusySeconds } from '../../../sim/runtime/kernel/turns.ts';
import { AssertionFile } from '../assertion-file.ts';
import type { Program } from '../builds.ts';
import { wordsOf } from '../module-command.ts';
import { Preamble } from '../preamble.ts';
import { tracedWords } from '../trace/command.ts';
import { StderrFile } from './stderr-file.ts';

type Child = ChildProcessByStdio<Socket, Socket, null>;

/** Receives the output and the end of an `OrdinaryProcess`. */
export interface Listener {
  read(stdout: string): void;
  print(stderr: string): void;
  assert(assertion: Assertion): void;
  /** Called when the process has exited, or could not be started. */
  ended(exit: { readonly code: number; readonly reason?: string }): void;
  timedOut(seconds: number): void;
}

/**
 * The default environment of a program. With one thread, Go does not spin while idle. A fixed hash
 * seed makes the order of Python's sets deterministic. Buffered output would appear in a later
 * step.
 */
const environment = {
  GOMAXPROCS: '1',
  PYTHONHASHSEED: '0',
  PYTHONUNBUFFERED: '1',
  ...defaultCompileCache,
};

/**
 * The interval of the watchdog. It counts polls instead of measuring time, because time also passes
 * while the harness is suspended.
 */
const pollMs = 250;
/**
 * Time limits in seconds. `first` is for the first response, which includes the start of the
 * language's runtime. If a response takes longer than `unguarded`, a guardian is started (see
 * `#guard`).
 */
const limits = { first: 60, unguarded: 1 };

/**
 * A process is not reused once its file of assertions exceeds this size. Code without an SDK may
 * write a line at every evaluation.
 */
const assertionBytesMax = 2 ** 24;

const running = new Set<OrdinaryProcess>();

function closeAll(): void {
  for (const one of running) one.close();
}

/** A stepped program's process outside the simulated runtime. */
export class OrdinaryProcess {
  /** The current listener, which is undefined between two tests. */
  #listener: Listener | undefined;
  readonly #child: Child;
  readonly #stderr = new StderrFile();
  readonly #assertions = new AssertionFile();
  /**
   * Whether an assertion has been false. The SDKs report that only once per process, so later tests
   * in this process would pass.
   */
  #hasFalseAssertion = false;
  readonly #timer = setInterval(() => this.#poll(), pollMs).unref();
  /** The number of polls since the last sign of progress, or undefined if no response is due. */
  #pollsWithoutProgress: number | undefined;
  #dueResponses = 0;
  #hasResponded = false;
  #guardian: Promise<Guardian | undefined> | undefined;

  constructor(program: Program, env: object | undefined) {
    const [file = '', ...args] = tracedWords(env, program) ?? wordsOf(program);
    // The program gets its own process group, so that Ctrl-C does not look like a crash.
    const child = spawn(file, args, {
      cwd: program.cwd,
      env: { ...environment, ...process.env, ...env, ...this.#assertions.variables },
      detached: true,
      stdio: ['pipe', 'pipe', this.#stderr.fd],
    }) as Child;
    this.#child = child;
    if (running.size === 0) process.on('exit', closeAll);
    running.add(this);
    unreaped.add(child);
    child.stdin.on('error', () => undefined);
    const preamble = new Preamble((text) => this.#listener?.print(text));
    child.stdout.setEncoding('utf8').on('data', (text: string) => this.#read(preamble.strip(text)));
    child.on('error', ({ message }) => this.#ended({ code: 127, reason: message }));
    // The rest of the process group is killed, because the program's children would keep the pipes
    // open.
    child.on('exit', () => this.#kill());
    child.on('close', (code, signal) =>
      this.#ended({ code: code ?? 1, ...(signal && { reason: `killed by ${signal}` }) }),
    );
  }

  /** Whether the process can serve another test. */
  get isUsable(): boolean {
    const mustBeReplaced = this.#hasFalseAssertion || this.#assertions.bytes > assertionBytesMax;
    return running.has(this) && this.#pollsWithoutProgress === undefined && !mustBeReplaced;
  }

  /** Sets or removes the listener. Without one, the process does not keep the harness alive. */
  listen(listener: Listener | undefined): void {
    const { stdin, stdout } = this.#child;
    this.#listener = listener;
    for (const handle of [this.#child, stdin, stdout]) handle[listener ? 'ref' : 'unref']();
  }

  /** Sends text to the program, and expects `lines` lines in response. */
  write(text: string, lines = 1): void {
    [this.#pollsWithoutProgress, this.#dueResponses] = [0, lines];
    this.#child.stdin.write(text);
  }

  close(): void {
    if (!running.delete(this)) return;
    if (running.size === 0) process.off('exit', closeAll);
    this.#listener = undefined;
    clearInterval(this.#timer);
    if (this.#child.exitCode === null && this.#child.signalCode === null) this.#kill();
    const { stdin, stdout } = this.#child;
    for (const pipe of [stdin, stdout]) pipe.destroy();
    this.#stderr.close();
    this.#assertions.close();
    void this.#guardian?.then((guardian) => guardian?.[Symbol.asyncDispose]());
  }

  #kill(): void {
    const { pid } = this.#child;
    try {
      if (pid !== undefined) process.kill(-pid, 'SIGKILL');
    } catch {
      // The process group is empty, or the platform has no process groups.
      this.#child.kill('SIGKILL');
    }
  }

  #read(text: string): void {
    if (this.#listener === undefined) return this.close();
    for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1))
      [this.#pollsWithoutProgress, this.#hasResponded] = [
        --this.#dueResponses > 0 ? 0 : undefined,
        true,
      ];
    this.#listener.print(this.#stderr.read(this.#pollsWithoutProgress === undefined));
    this.#readAssertions();
    this.#listener.read(text);
  }

  #readAssertions(): void {
    if (this.#listener === undefined) return;
    for (const assertion of this.#assertions.read()) {
      this.#hasFalseAssertion ||= isBroken(assertion);
      this.#listener.assert(assertion);
    }
  }

  #ended(exit: Parameters<Listener['ended']>[0]): void {
    const listener = this.#listener;
    listener?.print(this.#stderr.read(true));
    this.#readAssertions();
    unreaped.delete(this.#child);
    this.close();
    listener?.ended(exit);
  }

  #poll(): void {
    if (this.#pollsWithoutProgress === undefined) return;
    this.#pollsWithoutProgress += 1;
    const [seconds, listener] = [(this.#pollsWithoutProgress * pollMs) / 1000, this.#listener];
    listener?.print(this.#stderr.read(false));
    if (seconds >= limits.unguarded) this.#guardian ??= this.#guard();
    if (seconds < Math.max(readBusySeconds(), this.#hasResponded ? 0 : limits.first)) return;
    this.#readAssertions();
    this.close();
    listener?.timedOut(seconds);
  }

  /**
   * Starts a guardian, which kills the program if the harness dies. A program in an endless loop
   * would not notice that by itself.
   */
  async #guard(): Promise<Guardian | undefined> {
    const guardian = await startGuardian().catch(() => undefined);
    const { pid } = this.#child;
    if (pid !== undefined && running.has(this)) await guardian?.guard(pid).catch(() => undefined);
    return guardian;
  }
}
