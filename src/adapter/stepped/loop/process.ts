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
  /** It has exited, or could not be started. */
  ended(exit: { readonly code: number; readonly reason?: string }): void;
  timedOut(seconds: number): void;
}

/**
 * One thread spares Go its idle spinning, and a fixed hash seed makes Python's sets repeat.
 * Buffered output would appear in a later step.
 */
const environment = {
  GOMAXPROCS: '1',
  PYTHONHASHSEED: '0',
  PYTHONUNBUFFERED: '1',
  ...defaultCompileCache,
};

/** Polls are counted instead of time, which passes also while the harness is suspended. */
const pollMs = 250;
/** In seconds. The first response includes the start of a runtime. */
const limits = { first: 60, unguarded: 1 };

/** Code without an SDK may write a line at every evaluation. */
const assertionBytesMax = 2 ** 24;

const running = new Set<OrdinaryProcess>();

function closeAll(): void {
  for (const one of running) one.close();
}

/** A stepped program's process outside the simulated runtime. */
export class OrdinaryProcess {
  /** Undefined between two tests. */
  #listener: Listener | undefined;
  readonly #child: Child;
  readonly #stderr = new StderrFile();
  readonly #assertions = new AssertionFile();
  /** The SDKs report an assertion as false only once per process, so later tests would pass. */
  #hasFalseAssertion = false;
  readonly #timer = setInterval(() => this.#poll(), pollMs).unref();
  /** Undefined unless a response is due. */
  #polls: number | undefined;
  #owed = 0;
  #hasResponded = false;
  #guardian: Promise<Guardian | undefined> | undefined;

  constructor(program: Program, env: object | undefined) {
    const [file = '', ...args] = tracedWords(env, program) ?? wordsOf(program);
    // In its own process group, so that Ctrl-C does not look like a crash.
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
    // Its children would keep the pipes open.
    child.on('exit', () => this.#kill());
    child.on('close', (code, signal) =>
      this.#ended({ code: code ?? 1, ...(signal && { reason: `killed by ${signal}` }) }),
    );
  }

  /** Whether it can serve another test. */
  get isUsable(): boolean {
    const isSpent = this.#hasFalseAssertion || this.#assertions.bytes > assertionBytesMax;
    return running.has(this) && this.#polls === undefined && !isSpent;
  }

  /** Without a listener, it does not keep the harness alive. */
  listen(listener: Listener | undefined): void {
    const { stdin, stdout } = this.#child;
    this.#listener = listener;
    for (const handle of [this.#child, stdin, stdout]) handle[listener ? 'ref' : 'unref']();
  }

  /** Each of the text's `lines` is due a response. */
  write(text: string, lines = 1): void {
    [this.#polls, this.#owed] = [0, lines];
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
      // The group is empty, or the platform has none.
      this.#child.kill('SIGKILL');
    }
  }

  #read(text: string): void {
    if (this.#listener === undefined) return this.close();
    for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1))
      [this.#polls, this.#hasResponded] = [--this.#owed > 0 ? 0 : undefined, true];
    this.#listener.print(this.#stderr.read(this.#polls === undefined));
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
    if (this.#polls === undefined) return;
    this.#polls += 1;
    const [seconds, listener] = [(this.#polls * pollMs) / 1000, this.#listener];
    listener?.print(this.#stderr.read(false));
    if (seconds >= limits.unguarded) this.#guardian ??= this.#guard();
    if (seconds < Math.max(readBusySeconds(), this.#hasResponded ? 0 : limits.first)) return;
    this.#readAssertions();
    this.close();
    listener?.timedOut(seconds);
  }

  /** A program in an endless loop would not notice that the harness has died. */
  async #guard(): Promise<Guardian | undefined> {
    const guardian = await startGuardian().catch(() => undefined);
    const { pid } = this.#child;
    if (pid !== undefined && running.has(this)) await guardian?.guard(pid).catch(() => undefined);
    return guardian;
  }
}
