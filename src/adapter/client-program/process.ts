/** One process of a client program: it receives a line and responds with a line. */

import { once } from 'node:events';
import { devNull } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { splitLines } from '#packages/core/lines';
import type { Guardian } from '../../cluster/guardian.ts';
import { launch, type Pipes } from '../../cluster/launch.ts';
import { limits } from '../../cluster/limits.ts';
import type { NodeCommand, RunningProcess } from '../../cluster/machine.ts';
import { ProgramInput } from './input.ts';
import { quotedStderr, stderrKept } from './stderr-log.ts';

const startPollMs = 10;
/** How long output may trail the process's exit. A child that it left behind can keep the pipes open. */
const drainMs = 200;
const quotedLength = 200;

export interface ProcessOptions {
  readonly command: NodeCommand;
  readonly guardian: Guardian;
  /** An unused path for its stdin. */
  readonly fifo: string;
  onStderr(line: string): void;
  /** Called when the program violates the protocol. */
  onAdapterBug(message: string): void;
}

export class StartTimeout extends Error {}

export class ClientProcess {
  readonly #options: ProcessOptions;
  readonly #launched: Promise<{ readonly input: ProgramInput; readonly running: RunningProcess }>;
  #input: ProgramInput | undefined;
  #pending: PromiseWithResolvers<string> | undefined;
  /** Why it accepts no more requests. */
  #end: Error | undefined;
  #stopped: Promise<void> | undefined;
  #drained: Promise<unknown> = Promise.resolve();
  #stderr = '';
  #isRejected = false;

  constructor(options: ProcessOptions) {
    this.#options = options;
    this.#launched = this.#launch();
  }

  get isIdle(): boolean {
    return this.#end === undefined && this.#pending === undefined;
  }

  /** Resolves when the program reads its stdin. Rejects if it exits first, and with StartTimeout. */
  async started(timeoutMs: number): Promise<void> {
    const { input } = await this.#launched;
    const deadlineMs = performance.now() + timeoutMs;
    while (this.#end === undefined && !input.isRead()) {
      if (performance.now() > deadlineMs) {
        throw new StartTimeout(
          `the client program did not read its stdin within ${Math.round(timeoutMs)} ms`,
        );
      }
      await delay(startPollMs);
    }
    if (this.#end !== undefined) throw this.#end;
    this.#input = input;
  }

  /** Resolves with the program's next line, and rejects if it exits or is stopped. */
  request(json: string): Promise<string> {
    if (this.#end !== undefined) return Promise.reject(this.#end);
    this.#pending = Promise.withResolvers();
    this.#input?.writeLine(json);
    return this.#pending.promise;
  }

  /** Stops the process, and reports a line that violates the protocol once all of its stderr has arrived. */
  async reject(line: string, problem: string): Promise<Error> {
    this.#isRejected = true;
    const quoted = line.length > quotedLength ? `${line.slice(0, quotedLength)}…` : line;
    const error = new Error(`the client program wrote \`${quoted.trimEnd()}\` ${problem}`);
    this.#end ??= error;
    await this.stop();
    this.#options.onAdapterBug(
      `${error.message}${quotedStderr(this.#stderr)}\nnext: write one JSON outcome per operation to stdout, and everything else to stderr`,
    );
    return error;
  }

  /** Kills it and its descendants. Never rejects. */
  stop(): Promise<void> {
    this.#fail(new Error('the client program was stopped'));
    this.#stopped ??= this.#launched.then(
      async ({ input, running }) => {
        running.signal('SIGKILL');
        input.close();
        await running.isEmpty(limits.signalSeen);
        await this.#drain();
      },
      () => undefined,
    );
    return this.#stopped;
  }

  async #launch() {
    const { command, guardian, fifo } = this.#options;
    const input = await ProgramInput.create(fifo);
    const args = ['-c', 'exec <"$1"; shift; exec "$@"', 'sh', fifo, command.file, ...command.args];
    const pipes: Pipes = { stderr: true, connect: (streams) => this.#listen(streams) };
    const redirected = { ...command, file: '/bin/sh', args };
    const running = await launch('client', redirected, devNull, guardian, pipes).catch(
      (error: unknown) => {
        input.close();
        throw error;
      },
    );
    void running.ended.then(async ({ code, signal }) => {
      await this.#drain();
      // The frames of a stack trace are indented, and its message is not.
      const last = this.#stderr.match(/^\S.*/gm)?.at(-1)?.slice(0, quotedLength);
      const how = signal ?? `code ${code}`;
      this.#fail(new Error(`the client program exited with ${how}${last ? `: ${last}` : ''}`));
    });
    return { input, running };
  }

  #listen({ stdout, stderr }: Parameters<Pipes['connect']>[0]): void {
    if (stdout === null || stderr === null) return;
    const log = splitLines((line) => this.#options.onStderr(line));
    stdout.setEncoding('utf8').on(
      'data',
      splitLines((line) => this.#received(line)),
    );
    stderr.setEncoding('utf8').on('data', (chunk: string) => {
      this.#stderr = (this.#stderr + chunk).slice(-stderrKept);
      log(chunk);
    });
    this.#drained = Promise.allSettled([once(stdout, 'close'), once(stderr, 'close')]);
  }

  #received(line: string): void {
    if (this.#end !== undefined) return;
    const pending = this.#pending;
    this.#pending = undefined;
    if (pending !== undefined) pending.resolve(line);
    else {
      // Deferred, so that a log line before an outcome is reported, and not the outcome after it.
      this.#end = new Error('the client program wrote more than one line for an operation');
      setImmediate(() => {
        if (!this.#isRejected) void this.reject(line, 'while no operation was pending');
      });
    }
  }

  #drain(): Promise<unknown> {
    return Promise.race([this.#drained, delay(drainMs)]);
  }

  #fail(error: Error): void {
    this.#end ??= error;
    this.#pending?.reject(this.#end);
    this.#pending = undefined;
  }
}
