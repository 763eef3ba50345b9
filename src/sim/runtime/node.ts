/** A cluster node that runs a user's program: a machine, and one process after another on it. */

import { setTimeout as delay } from 'node:timers/promises';
import { stripVTControlCharacters } from 'node:util';
import { describeShutdown, isCrash, type ShutdownEnd } from '#nemesis/world/shutdown';
import type { Unsynced } from '#nemesis/world/world';
import { exitCodeMark, whileStopping } from '#packages/core/log-marks';
import type { Change } from '#reports/trace/change';
import type { NodeClock } from '../clock.ts';
import { unit } from '../mix.ts';
import type { NodeEnd, SimProcess } from '../process.ts';
import { causeIn, describeExit } from './exit-reason.ts';
import type { Volume } from './fs/volume.ts';
import { rescheduleTimers } from './globals/timers.ts';
import type { Machine } from './kernel/machine.ts';
import type { Exit, VirtualProcess } from './kernel/process.ts';
import { outside, running } from './kernel/running.ts';
import type { Simulation } from './kernel/simulation.ts';
import { startDateAdvice } from './kernel/start-date.ts';
import { type Command, launch, pipeNs } from './launch.ts';
import { followLogFiles } from './log-files.ts';
import { SimLog } from './node-log.ts';
import { OutputLines } from './output-lines.ts';

/** Every function is called in an event of the harness. */
export interface NodeProgram {
  /** Called before every start. */
  command(): Promise<Command & { readonly logFiles?: readonly string[] | undefined }>;
  /** Rejects while the node is not ready. If omitted, it is ready at once. */
  ready?(): Promise<unknown>;
  onReady?(): void;
  readonly startTimeoutMs?: number;
  /** If given, stdout is a channel to the harness and not part of the log. */
  onStdout?(text: string): void;
  /**
   * Receives each complete line. It must not start timers or I/O: it may run in an event of the
   * node.
   */
  onLine?(line: string, source: string): void;
  /** Whether the node is being removed from the cluster. */
  isLeaving?(): boolean;
  /** Whether its adapter exempts fatal log lines, so that a panic may not fail the run. */
  readonly mayIgnorePanics?: boolean;
  /** Its process has ended, and last ran at this time. */
  onStop?(timeNs: number): void;
  /** Explains the exit of a new node that could not join. `lines` is the tail of its log. */
  failedJoin?(code: number, lines: readonly string[]): string | undefined;
  onEnd(end: NodeEnd, exitCode: number): void;
}

/** From `exec` to the program's first line, in ms. */
const startMs = { min: 5, max: 45 };
const readyPollMs = 20;
/** An earlier panic is not taken as the cause of an exit. */
const panicWithinNs = 500e6;
const tailCharacters = 4000;
/** As on real processes, triggers match only the start of a longer line. */
const maxLineLength = 64 * 1024;

export class ProgramNode implements SimProcess {
  readonly id: string;
  readonly machine: Machine;
  readonly clock: NodeClock;
  readonly disk: Volume;
  readonly log: SimLog;
  end: NodeEnd | undefined;
  #tail = '';
  readonly #simulation: Simulation;
  readonly #program: NodeProgram;
  #process: VirtualProcess | undefined;
  #starting: Promise<void> | undefined;
  #input: (text: string) => void = () => undefined;
  readonly #lines = new OutputLines();
  #printedNs = 0;
  #pausedNs = 0;
  #isPaused = false;
  /** Of the faults that wait for its process to exit after SIGTERM. */
  readonly #shutdowns = new Set<(end: ShutdownEnd) => string>();
  /** The timeline's text for the kill that ends a grace period. */
  #timeout: string | undefined;

  constructor(simulation: Simulation, id: string, program: NodeProgram) {
    this.#simulation = simulation;
    this.#program = program;
    this.id = id;
    this.machine = simulation.addMachine(id);
    this.clock = this.machine.clock;
    this.disk = this.machine.volume;
    const unfinished = () => ({ timeNs: this.#printedNs, text: this.#lines.unfinished() });
    this.log = new SimLog(unfinished, simulation.spool);
    const { record } = simulation;
    this.disk.record =
      record &&
      ((text, change) => {
        const kind = change?.kind === 'discard' ? 'discarded' : 'disk';
        const commit = () => record(id, kind, text, { change });
        // A process may be ahead of the timeline, and a kill then undoes its operations.
        if (running.process?.machine === this.machine) running.process.effect({ commit });
        else commit();
      });
  }

  /** The end of the log of its latest process. */
  get tail(): string {
    return this.#tail.slice(-tailCharacters);
  }

  get process(): VirtualProcess | undefined {
    return this.#process;
  }

  get isDown(): boolean {
    return this.#process === undefined;
  }

  get isResponsive(): boolean {
    return !this.isDown && !this.#isPaused;
  }

  /** Differs from one start to the next; undefined while the node is down. */
  get pid(): number | undefined {
    return this.isDown ? undefined : this.machine.starts;
  }

  start(): Promise<void> {
    if (this.#process === undefined) {
      this.#simulation.network.powerOn(this.machine);
      this.#process = this.#simulation.spawn(this.machine);
      this.#starting = this.#start(this.#process);
    }
    return this.#starting ?? Promise.resolve();
  }

  write(text: string): void {
    const input = this.#input;
    this.#process?.at(this.#simulation.timeline.nowNs() + pipeNs, () => input(text));
  }

  kill(unsynced: Unsynced): string | undefined {
    if (!this.isDown && unsynced === 'kept')
      this.#note(this.#timeout ?? 'killed', { kind: 'kill' });
    else if (!this.isDown) this.#note(`lost power (${unsynced})`, { kind: 'power-loss' });
    this.#timeout = undefined;
    this.#endShutdowns('interrupted');
    if (unsynced !== 'kept') this.#simulation.network.powerOff(this.machine);
    this.#process?.kill();
    // After the kill, which delivers the output that was due.
    if (!this.isDown) this.#stopped();
    this.#process = undefined;
    this.#isPaused = false;
    // From now on it is down because of the kill, so the end of a disk fault must not restart it.
    if (this.end?.cause === 'injected' && !this.end.isForGood) this.end = undefined;
    return this.disk.crash(unsynced, this.#simulation.environment.disk.cutWrites);
  }

  terminate(graceMs: number): Promise<string> {
    const { timeline } = this.#simulation;
    const startNs = timeline.nowNs();
    const { promise, resolve } = Promise.withResolvers<string>();
    const finish = (end: ShutdownEnd): string => {
      const outcome = describeShutdown(end, (timeline.nowNs() - startNs) / 1e6);
      deadline.cancel();
      this.#shutdowns.delete(finish);
      resolve(outcome);
      return outcome;
    };
    const deadline = timeline.at(startNs + Math.ceil(graceMs * 1e6), () =>
      this.#simulation.harness.enter(() => (this.#timeout = finish('timed-out'))),
    );
    this.#shutdowns.add(finish);
    this.#note('got SIGTERM');
    this.#process?.terminate();
    return promise;
  }

  #endShutdowns(end: ShutdownEnd): string | undefined {
    return [...this.#shutdowns].map((finish) => finish(end))[0];
  }

  pause(): void {
    if (!this.isResponsive) return;
    this.#note('paused', { kind: 'pause' });
    this.#isPaused = true;
    this.#pausedNs = this.#simulation.timeline.nowNs();
    this.#process?.pause();
    this.#simulation.network.announcePause(this.machine);
  }

  resume(): void {
    if (!this.#isPaused) return;
    this.#note('resumed', { kind: 'resume' });
    this.#isPaused = false;
    this.#process?.resume();
    this.#simulation.network.announcePause(this.machine);
  }

  setClock(set: (clock: NodeClock, trueNs: number) => void): void {
    const { rate } = this.clock;
    this.machine.setClock(this.#simulation.timeline.nowNs(), set);
    if (this.#process !== undefined && this.clock.rate !== rate) rescheduleTimers(this.#process);
  }

  async #start(process: VirtualProcess): Promise<void> {
    this.end = undefined;
    this.#tail = '';
    this.log.startProcess();
    this.#simulation.logs.set(this.id, this.log);
    const { failed } = this.disk.effects;
    const { harness } = this.#simulation;
    process.logsToStdout = this.#program.onStdout === undefined;
    process.onOutput = (stream, text) => this.#output(process, stream, text);
    process.onExit = (exit) => {
      const hasDiskFailed = this.disk.effects.failed > failed;
      harness.at(0, () => this.#exited(process, exit, hasDiskFailed));
    };
    try {
      const command = await this.#program.command();
      if (command.logFiles?.length)
        followLogFiles(process, command.logFiles, (file, text) =>
          this.#output(process, file, text),
        );
      const delayMs = startMs.min + (startMs.max - startMs.min) * unit(process.bits('start'));
      const env = { ...command.env, ...this.#simulation.nodeEnv };
      this.#input = launch(process, { ...command, env }, delayMs);
    } catch (error) {
      this.#simulation.abort(error);
      throw error;
    }
    this.#note('started', { kind: 'start' });
    await this.#untilReady(process);
  }

  async #untilReady(process: VirtualProcess): Promise<void> {
    const program = this.#program;
    const { startTimeoutMs = 30_000 } = program;
    const deadlineMs = performance.now() + startTimeoutMs;
    while (this.#process === process) {
      try {
        await program.ready?.();
        return program.onReady?.();
      } catch (error) {
        if (performance.now() > deadlineMs) {
          const within = `within ${startTimeoutMs / 1000} virtual seconds`;
          throw new Error(`${this.id} was not ready ${within}: ${(error as Error).message}`);
        }
      }
      await delay(readyPollMs);
    }
    if (this.end !== undefined)
      throw new Error(`${this.id} exited at its start: ${this.end.error}`);
  }

  #output(process: VirtualProcess, stream: string, text: string): void {
    const program = this.#program;
    if (stream === 'stdout' && program.onStdout !== undefined) {
      this.#simulation.note(process.key, text);
      this.#simulation.harness.at(this.#simulation.timeline.nowNs() + pipeNs, () =>
        program.onStdout?.(text),
      );
      return;
    }
    this.#tail += text;
    if (this.#tail.length > 2 * tailCharacters) this.#tail = this.tail;
    this.#printedNs = this.#simulation.timeline.nowNs();
    this.#onLines(stream, this.#lines.write(stream, text));
    const isPanic = text.includes(' panicked at ') && this.#isNative && !program.mayIgnorePanics;
    if (isPanic && !this.#hasDiskFault()) this.#simulation.onPanic?.();
  }

  #append(source: string, text: string): void {
    const { record, timeline } = this.#simulation;
    const isStopping = this.#process?.isStopping || this.#program.isLeaving?.();
    const marked = isStopping ? text.replace(/.+/g, whileStopping) : text;
    this.log.append(marked.endsWith('\n') ? marked : `${marked}\n`, timeline.nowNs());
    record?.(this.id, source === 'stdout' ? source : 'stderr', text);
  }

  #onLines(source: string, lines: string): void {
    if (lines === '') return;
    const { onNodeEvent } = this.#simulation;
    this.#append(source, lines);
    const advice = startDateAdvice(lines);
    if (advice !== undefined) this.#simulation.notice(advice);
    for (const line of lines.split('\n').slice(0, -1)) {
      if (line.trim() !== '')
        onNodeEvent?.({
          node: this.id,
          source: 'log',
          text: stripVTControlCharacters(line.slice(0, maxLineLength)).replace(/\r$/, ''),
        });
      this.#program.onLine?.(line, source);
    }
  }

  /** An unfinished line is shown but never matched: its last number may be cut short. */
  #stopped(): void {
    const { timeline } = this.#simulation;
    for (const [source, rest] of this.#lines.take()) this.#append(source, rest);
    this.#program.onStop?.(this.#isPaused ? this.#pausedNs : timeline.nowNs());
  }

  #exited(process: VirtualProcess, exit: Exit, hasDiskFailed: boolean): void {
    if (this.#process !== process) return;
    this.#stopped();
    this.#process = undefined;
    this.#isPaused = false;
    const { isDamaged } = this.disk;
    this.#note(this.#endShutdowns(exit) ?? `exited with code ${exit.code}`, { kind: 'exit' });
    // After a disk error a failure is still recorded, because that excuses its log lines.
    const isFailure = isCrash(exit) || (hasDiskFailed && !isDamaged && exit.code !== 0);
    if (process.isStopping && !isFailure) return;
    const reason = this.#nativePanic(exit) ?? outside(() => describeExit(exit, this.tail));
    const logLines = (isDamaged || hasDiskFailed) && this.log.linesOfProcess();
    const expected = logLines
      ? `${reason} (lines ${logLines.join(' to ')} of its log)`
      : this.#program.failedJoin?.(exit.code, this.tail.split('\n'));
    const cause = expected === undefined ? 'system' : 'injected';
    const timeNs = this.#simulation.timeline.nowNs();
    this.end = {
      node: this.id,
      timeNs,
      error: expected ?? reason,
      cause,
      isForGood: isDamaged,
      ...(logLines && { logLines }),
    };
    this.#program.onEnd(this.end, exit.code);
    // The fault that stopped it also restarts it.
    if (process.isStopping) this.end = undefined;
    // A server may take seconds to abort, and so miss the restart at the heal. If it does not come
    // back, the final phase reports that.
    else if (hasDiskFailed && !isDamaged && !this.disk.isTroubled)
      this.start().catch(() => undefined);
  }

  get #isNative(): boolean {
    return this.#simulation.nativeMachines.has(this.machine);
  }

  #hasDiskFault(): boolean {
    return this.disk.isDamaged || this.disk.effects.failed > 0;
  }

  /** A panic says more than the exit code or the SIGABRT that follows it. */
  #nativePanic({ code }: Exit): string | undefined {
    const panic = this.#isNative
      ? causeIn(this.log.since(this.#simulation.timeline.nowNs() - panicWithinNs))
      : undefined;
    return panic && `${panic.slice(0, 500)}${exitCodeMark} ${code})`;
  }

  #note(text: string, change?: Change): void {
    this.#simulation.record?.(this.id, 'process', text, { change });
  }
}
