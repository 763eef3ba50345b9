/** A node's child process: starts, kills, pauses and resumes it, and detects crashes. */

import { setTimeout as delay } from 'node:timers/promises';
import type { ExitLines } from '#checkers/logs/excuses';
import { describeShutdown, isCrash } from '#nemesis/world/shutdown';
import { exitMarks } from '#packages/core/log-marks';
import { crashExcerpt } from './last-words.ts';
import { limits } from './limits.ts';
import type { ExitStatus, Machine, NodeCommand, OnNodeReady, RunningProcess } from './machine.ts';
import type { ProcessControl } from './owned-processes.ts';
import { inSequence, type ProcessUsage } from './usage/process-meter.ts';

export interface NodeExit {
  readonly node: string;
  readonly atNs: number;
  readonly code: number | null;
  readonly signal: string | null;
  /** The tail of its log, preceded by the error line. */
  readonly lastLines: readonly string[];
  /** Set if a fault explains the exit, which is then not a finding. */
  readonly expected?: ExpectedExit;
}

const notReadyText = (
  what: string,
  seen: string,
  lastLines: readonly string[],
  logFile: string,
): string => {
  const lines = lastLines.map((line) => `\n    ${line}`).join('');
  return `node ${what}; seen: ${seen}; its last log lines:${lines || ' none'}\n  next: open ${logFile}`;
};

const exitStatusText = ({ code, signal }: ExitStatus): string =>
  `it exited with ${signal ?? `code ${code}`}`;

/** The message for a node that exited before it became ready. */
export const earlyExitText = (exit: NodeExit, logFile: string): string =>
  notReadyText(
    `${exit.node} exited before it became ready`,
    exitStatusText(exit),
    exit.lastLines,
    logFile,
  );

/** The exit status and log tail, for the history. */
export function exitLines({ code, signal, lastLines }: NodeExit): readonly string[] {
  const status = signal === null ? `${exitMarks.code}exit code ${code}` : exitMarks.signal + signal;
  return [status, ...lastLines];
}

export const exitText = (exit: NodeExit): string => exitLines(exit).join('; ');

/**
 * An exit caused by a fault. `stopped`: the node can restart after healing. `lost`: it is down
 * permanently, as after corruption.
 */
export interface ExpectedExit {
  readonly kind: 'stopped' | 'lost';
  /** The log line that explains the exit. */
  readonly line: string;
  /** The log check exempts them. */
  readonly lines?: ExitLines;
  /** A new node could not join. The operator restarts it. */
  readonly isJoin?: true;
}

export interface NodeProcessOptions {
  readonly node: string;
  /** Called before every start. */
  readonly command: () => Promise<NodeCommand>;
  /** Gets stdout and stderr, appended. */
  readonly logFile: string;
  readonly machine: Machine;
  /** The readiness check; rejects if the node is not ready. */
  readonly probe: (timeoutMs: number) => Promise<unknown>;
  readonly readyTimeoutMs?: number;
  readonly nowNs: () => number;
  /** Called after a crash to decide whether a fault explains it. `lines` is the tail of the log. */
  readonly expected?: (
    code: number | null,
    lines: readonly string[],
  ) => Promise<ExpectedExit | undefined>;
  /** Called when the process exits without the harness having terminated it. */
  readonly onUnexpectedExit: (exit: NodeExit) => void;
  readonly onNodeReady?: OnNodeReady | undefined;
  /** Called after every SIGCONT. */
  readonly onResumed?: () => Promise<unknown>;
}

/** A node did not become ready. The message gives its state, log tail and log path. */
export class NodeNotReady extends Error {
  override readonly name = 'NodeNotReady';
}

type State =
  | { readonly kind: 'never-started' }
  /** `stopped`: paused by SIGSTOP. `ready`: a probe has succeeded since the start. */
  | {
      readonly kind: 'running';
      readonly child: RunningProcess;
      readonly stopped: boolean;
      readonly ready: boolean;
    }
  /** `byHarness` is false after a crash. */
  | {
      readonly kind: 'down';
      readonly byHarness: boolean;
      readonly ended?: ExitStatus;
      readonly expected?: Promise<ExpectedExit | undefined>;
    };

const signalTimeoutMs = ({ signalSeenMs = limits.signalSeen }: RunningProcess): number =>
  signalSeenMs;

/** Undefined if a process is left after this time. A wrapper may exit before its children. */
async function exitWithin(child: RunningProcess, ms: number): Promise<ExitStatus | undefined> {
  const deadlineMs = performance.now() + ms;
  const ended = await Promise.race([child.ended, delay(ms, undefined, { ref: false })]);
  return ended && (await child.isEmpty(deadlineMs - performance.now())) ? ended : undefined;
}

export class NodeProcess implements ProcessControl {
  stopWaiting: () => void = () => undefined;
  readonly #options: NodeProcessOptions;
  #state: State = { kind: 'never-started' };
  #closing = false;
  /** A heal and a membership change may start the node at the same time. */
  #spawning: Promise<void> | undefined;
  /** Settles when all queued `whileFrozen` actions have finished. */
  #frozen: Promise<unknown> = Promise.resolve();
  /** The last program that was started, until all its descendants are known to have exited. */
  #lastLaunched: RunningProcess | undefined;
  /** Settles when the time between SIGTERM and SIGKILL is over. */
  #grace: Promise<unknown> | undefined;
  /** The last program that a fault has sent SIGTERM. */
  #terminated: RunningProcess | undefined;
  /** Of the programs before `#lastLaunched`. */
  #earlierUsage: ProcessUsage | undefined;

  constructor(options: NodeProcessOptions) {
    this.#options = options;
  }

  /** Whether the process exists and is not paused, as far as the harness knows. */
  get isRunning(): boolean {
    return this.#state.kind === 'running' && !this.#state.stopped;
  }

  get hasStarted(): boolean {
    return this.#state.kind !== 'never-started';
  }

  /** The totals over all its starts; undefined if they cannot be measured. */
  usage(): ProcessUsage | undefined {
    return inSequence(this.#earlierUsage, this.#lastLaunched?.usage?.());
  }

  get hasCrashed(): boolean {
    return this.#state.kind === 'down' && !this.#state.byHarness;
  }

  /** Undefined unless the node is down after a crash that a fault explains. */
  async expectedExit(): Promise<ExpectedExit | undefined> {
    return this.#state.kind === 'down' ? this.#state.expected : undefined;
  }

  /** undefined while there is no process. */
  get pid(): number | undefined {
    return this.#state.kind === 'running' ? this.#state.child.pid : undefined;
  }

  /** Starts the node if necessary and waits until it is ready. Throws NodeNotReady. */
  async start(): Promise<void> {
    if (this.#state.kind !== 'running') {
      this.#spawning ??= this.#spawn().finally(() => {
        this.#spawning = undefined;
      });
      await this.#spawning;
    }
    const abandoned = Promise.withResolvers<void>();
    this.stopWaiting = abandoned.resolve;
    await Promise.race([this.#untilReady(), abandoned.promise]);
  }

  /** A node that a fault crashed stays down; healing that fault restarts it. */
  async ensureUp(): Promise<void> {
    if (this.#state.kind === 'down' && !this.#state.byHarness) {
      if ((await this.expectedExit()) !== undefined) return;
      throw new NodeNotReady(await this.#explain('is down, it ended by itself'));
    }
    await this.start();
  }

  async kill(): Promise<void> {
    this.#state = { kind: 'down', byHarness: true };
    await this.#killSurvivors();
  }

  async terminate(graceMs: number): Promise<string> {
    if (this.#state.kind !== 'running') return 'was not running';
    const { child } = this.#state;
    this.#terminated = child;
    child.signal('SIGTERM');
    const startMs = performance.now();
    const ended = await exitWithin(child, graceMs);
    if (ended === undefined) return describeShutdown('timed-out', graceMs);
    const elapsedMs = performance.now() - startMs;
    const isKilled = this.pid === undefined && !this.hasCrashed;
    this.#onExit(child, ended);
    // It is read from the log, before the next start adds to that.
    await this.expectedExit();
    return describeShutdown(isKilled ? 'interrupted' : ended, elapsedMs);
  }

  async pause(): Promise<void> {
    const { node } = this.#options;
    if (this.#state.kind !== 'running') throw new Error(`cannot pause ${node}: it is not running`);
    if (this.#state.stopped) return;
    const { child } = this.#state;
    child.signal('SIGSTOP');
    this.#state = { ...this.#state, stopped: true };
    if (!(await child.isSeen('stopped', signalTimeoutMs(child)))) {
      throw new Error(`${node} (pid ${child.pid}) was sent SIGSTOP and is not stopped`);
    }
  }

  /**
   * Runs the action between SIGSTOP and SIGCONT; a paused node stays paused. Actions are
   * serialized, and `resume` waits for them. Resolves with undefined if the node is down.
   */
  whileFrozen<T>(action: (pid: number) => Promise<T>): Promise<T | undefined> {
    const result = this.#frozen.then(async () => {
      if (this.#state.kind !== 'running') return undefined;
      const { child } = this.#state;
      child.signal('SIGSTOP');
      try {
        // Also stops a process whose fork was under way.
        await child.isSeen('stopped', 0);
        return await action(child.pid);
      } finally {
        const isPaused = this.#state.kind === 'running' && this.#state.stopped;
        if (this.#isCurrent(child) && !isPaused) child.signal('SIGCONT');
      }
    });
    this.#frozen = result.catch(() => undefined);
    return result;
  }

  async resume(): Promise<void> {
    await this.#frozen;
    if (this.#state.kind !== 'running' || !this.#state.stopped) return;
    const { child } = this.#state;
    child.signal('SIGCONT');
    if (!(await child.isSeen('going', signalTimeoutMs(child)))) {
      throw new Error(
        `${this.#options.node} (pid ${child.pid}) was sent SIGCONT and is still stopped`,
      );
    }
    if (this.#state.kind === 'running') this.#state = { ...this.#state, stopped: false };
    await this.#options.onResumed?.();
  }

  /**
   * Stops the node permanently: SIGTERM, then SIGKILL after the grace period. Aborts a pending
   * start. Idempotent.
   */
  async stop(graceMs: number = limits.stopGrace): Promise<void> {
    this.#closing = true;
    await this.#frozen;
    if (this.#state.kind === 'running') {
      const { child, stopped } = this.#state;
      this.#state = { kind: 'down', byHarness: true };
      if (stopped) child.signal('SIGCONT');
      child.closeStdin();
      child.signal('SIGTERM');
      // A wrapper may exit before its children.
      this.#grace = child.isEmpty(graceMs);
    }
    await this.#grace;
    await this.#killSurvivors();
  }

  async #spawn(): Promise<void> {
    const { node, command, logFile, machine } = this.#options;
    await this.#killSurvivors();
    const how = await command();
    const throwIfClosing = (): void => {
      if (this.#closing) throw new NodeNotReady(`${node} was not started: the cluster is stopping`);
    };
    throwIfClosing();
    const child = await machine.launch(node, how, logFile);
    this.#lastLaunched = child;
    // Starts the meter, in case the node is killed before the next sample.
    child.usage?.();
    this.#state = { kind: 'running', child, stopped: false, ready: false };
    void child.ended.then((ended) => {
      if (this.#terminated !== child || isCrash(ended)) this.#onExit(child, ended);
    });
    if (this.#closing) await this.stop();
    throwIfClosing();
  }

  #onExit(child: RunningProcess, ended: ExitStatus): void {
    const { machine, node, nowNs, logFile, onUnexpectedExit } = this.#options;
    if (this.#state.kind !== 'running' || this.#state.child !== child) return;
    const atNs = nowNs();
    // A node that is recorded as down must not go on serving through its children.
    child.signal('SIGKILL');
    const expected = this.#expected(ended);
    this.#state = { kind: 'down', byHarness: false, ended, expected };
    const isRequested = this.#terminated === child && !isCrash(ended);
    void Promise.all([machine.lastLines(logFile, limits.logErrorSearchLines), expected]).then(
      ([lines, why]) => {
        // After a disk error a failure is still recorded, because that excuses its log lines.
        const hasDiskFailed = why?.kind === 'stopped' && !why.isJoin && ended.code !== 0;
        if (isRequested && !hasDiskFailed) return;
        onUnexpectedExit({
          node,
          atNs,
          ...ended,
          lastLines: crashExcerpt(lines),
          ...(why === undefined ? {} : { expected: why }),
        });
      },
    );
  }

  async #expected({ code }: ExitStatus): Promise<ExpectedExit | undefined> {
    const { expected, logFile, machine } = this.#options;
    return expected?.(code, await machine.lastLines(logFile, limits.logErrorSearchLines));
  }

  async #untilReady(): Promise<void> {
    const { probe, readyTimeoutMs = limits.nodeReady } = this.#options;
    const deadline = performance.now() + readyTimeoutMs;
    while (this.#state.kind === 'running' && !this.#state.ready) {
      if (this.#closing) break;
      const { child } = this.#state;
      const left = deadline - performance.now();
      if (left <= 0) {
        throw new NodeNotReady(
          await this.#explain(`did not become ready within ${readyTimeoutMs} ms`),
        );
      }
      const isReady = await probe(Math.min(left, limits.statusRequest)).then(
        () => true,
        () => false,
      );
      if (isReady && this.#isCurrent(child)) {
        this.#state = { ...this.#state, ready: true };
        this.#options.onNodeReady?.(this.#options.node, child);
      }
      if (!isReady) await Promise.race([delay(limits.readyPoll), child.ended]);
    }
    if (this.#state.kind === 'running' || (await this.expectedExit()) !== undefined) return;
    throw new NodeNotReady(await this.#explain('exited before it became ready'));
  }

  #isCurrent(child: RunningProcess): this is this {
    return this.#state.kind === 'running' && this.#state.child === child;
  }

  /**
   * Resolves when no process is left: a survivor would hold the ports, locks and shared memory that
   * the next start needs.
   */
  async #killSurvivors(): Promise<void> {
    const child = this.#lastLaunched;
    if (child === undefined) return;
    child.signal('SIGKILL');
    const timeout = delay(signalTimeoutMs(child), false, { ref: false });
    const hasEnded = await Promise.race([child.ended.then(() => true), timeout]);
    if (!hasEnded || !(await child.isEmpty(signalTimeoutMs(child)))) {
      throw new Error(
        `${this.#options.node} (pid ${child.pid}) was sent SIGKILL and is still there`,
      );
    }
    if (this.#lastLaunched !== child) return;
    this.#earlierUsage = this.usage();
    this.#lastLaunched = undefined;
  }

  async #explain(what: string): Promise<string> {
    const { node, logFile, machine } = this.#options;
    const state = this.#state;
    const seen =
      state.kind === 'running'
        ? `process ${state.child.pid} is running`
        : state.kind === 'down' && state.ended !== undefined
          ? exitStatusText(state.ended)
          : 'there is no process';
    const last = await machine.lastLines(logFile, limits.logErrorSearchLines);
    return notReadyText(`${node} ${what}`, seen, crashExcerpt(last), logFile);
  }
}
