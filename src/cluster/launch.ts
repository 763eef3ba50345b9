/**
 * Starts a program on this machine as a process tree that signals reach as a whole, and that dies
 * with the harness.
 */

import type { ChildProcess } from 'node:child_process';
import { createWriteStream, openSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { execa } from 'execa';
import { withCode } from '#packages/core/error-code';
import { HarnessFailure } from '#packages/core/errors';
import { executableIn, isExecutable } from '#packages/core/executable';
import { eventually, hasProc } from '#packages/process-clock/proc';
import { newMark, ProcessTree, rootAt } from '#packages/process-clock/tree';
import { inContainer } from './container.ts';
import type { Guardian } from './guardian.ts';
import { LogCapture, streamFile } from './log-capture.ts';
import { recordLogTimes } from './log-times.ts';
import type { ExitStatus, NodeCommand, RunningProcess } from './machine.ts';
import { Gate } from './throttle/gate.ts';
import { processMeter } from './usage/process-meter.ts';

/** Poll interval while waiting for the descendants of an exited program. */
const orphanPollMs = 250;

export function exists({ file, env, cwd = '.' }: NodeCommand): boolean {
  if (file.includes('/')) return isExecutable(resolve(cwd, file));
  return executableIn(env?.['PATH'] ?? process.env['PATH'] ?? '', file, cwd) !== undefined;
}

/**
 * Wraps the command to tag it with a mark (see `ProcessTree`). prlimit(1) execs the program, so the
 * pid stays the same.
 */
function marked(command: NodeCommand): Pick<NodeCommand, 'file' | 'args'> & { mark?: string } {
  const prlimit = executableIn(`${process.env['PATH']}:/usr/bin`, 'prlimit');
  const mark = newMark();
  // A container engine starts helpers that other containers share, and a missing program is
  // reported by spawning it.
  const isMarkable = command.container === undefined && exists(command);
  if (prlimit === undefined || mark === undefined || !isMarkable) return command;
  return { file: prlimit, args: [`--locks=${mark}:`, '--', command.file, ...command.args], mark };
}

/**
 * Lets the child enter a faulty working directory itself. execa inspects its `cwd` synchronously
 * when a child is killed, which would deadlock the harness while a power loss holds the file
 * system.
 */
function enteringCwd(command: NodeCommand): NodeCommand {
  const { cwd, ...rest } = command;
  if (cwd === undefined || !command.hasFaultyCwd || !exists(command)) return command;
  return { ...rest, file: '/usr/bin/env', args: ['-C', cwd, command.file, ...command.args] };
}

/** For a program that talks to the harness on its standard streams. */
export interface Pipes {
  /** Whether stderr is a pipe too, instead of going to the log. */
  readonly stderr: boolean;
  /** Called as soon as the program is started. */
  connect(streams: Pick<ChildProcess, 'stdin' | 'stdout' | 'stderr'>): void;
}

function spawn(node: string, command: NodeCommand, logFile: string, pipes?: Pipes) {
  const { file, args, mark } = marked(command);
  const capture = command.logs && new LogCapture(logFile, command.logs);
  // Not a pipe through the harness: a node's last output is kept when the harness dies.
  const open = (stream: 'stdout' | 'stderr') => {
    const path = capture ? streamFile(logFile, stream) : logFile;
    return createWriteStream(path, { fd: openSync(path, 'a') });
  };
  const [stdout, stderr] = [open('stdout'), open('stderr')];
  try {
    const child = execa(file, args, {
      detached: true,
      cleanup: false,
      buffer: false,
      reject: false,
      stdin: 'pipe',
      stdout: pipes === undefined ? stdout : 'pipe',
      stderr: pipes?.stderr === true ? 'pipe' : stderr,
      ...(command.env === undefined ? {} : { env: command.env }),
      ...(command.cwd === undefined ? {} : { cwd: command.cwd }),
    });
    const { pid, stdin } = child;
    if (pid === undefined) {
      throw withCode(
        'missing-program',
        new HarnessFailure(`cannot start node ${node}: no such program: ${command.file}`),
      );
    }
    // The other end of this pipe is how the node notices that the harness is gone.
    stdin.on('error', () => undefined);
    pipes?.connect(child.nodeChildProcess);
    const ended = new Promise<ExitStatus>((done) => {
      child.nodeChildProcess.once('exit', (code, signal) => {
        capture?.flush();
        done({ code, signal });
      });
    });
    const closeStdin = (): void => {
      capture?.stopping();
      stdin.end();
    };
    return { tree: new ProcessTree(rootAt(pid, mark)), ended, closeStdin, capture };
  } catch (error) {
    capture?.close();
    throw error;
  } finally {
    stdout.destroy();
    stderr.destroy();
  }
}

/** Once a tree has been sampled, it is sampled again before it is killed. */
function metered(
  tree: ProcessTree,
  gate: Gate,
): Pick<RunningProcess, 'usage' | 'signal' | 'gate' | 'pids'> {
  let sample: RunningProcess['usage'];
  return {
    gate,
    pids: () => tree.members(),
    usage() {
      sample ??= processMeter(() => tree.members());
      return sample();
    },
    signal(signal) {
      if (signal === 'SIGKILL' && sample !== undefined) {
        // Stopped first, so that the sample does not delay the fault.
        gate.signal('SIGSTOP');
        sample();
      }
      gate.signal(signal);
    },
  };
}

export const beforeSigterm = (running: RunningProcess, listener: () => void): RunningProcess => ({
  ...running,
  signal(signal) {
    if (signal === 'SIGTERM') listener();
    running.signal(signal);
  },
});

function terminatingMainOnly(running: RunningProcess): RunningProcess {
  let hasEnded = false;
  void running.ended.then(() => {
    hasEnded = true;
  });
  return {
    ...running,
    signal(signal) {
      if (signal !== 'SIGTERM') return running.signal(signal);
      if (!hasEnded) process.kill(running.pid, signal);
      void running.ended.then(() => running.signal('SIGKILL'));
    },
  };
}

/** See `Machine.launch`. */
export async function launch(
  node: string,
  command: NodeCommand,
  logFile: string,
  guardian: Pick<Guardian, 'guard' | 'release'>,
  pipes?: Pipes,
): Promise<RunningProcess> {
  const { tree, ended, closeStdin, capture } = spawn(node, enteringCwd(command), logFile, pipes);
  const { pid, mark } = tree.root;
  const gate = new Gate(tree);
  const running: RunningProcess = {
    pid,
    ended,
    closeStdin,
    signal: (signal) => tree.signal(signal),
    ...(hasProc && command.container === undefined && metered(tree, gate)),
    isSeen: (state, withinMs) =>
      eventually(() => (state === 'stopped' ? tree.isStopped() : gate.isResumed()), withinMs),
    async isEmpty(withinMs) {
      const isEmpty = await eventually(() => tree.isEmpty(), withinMs);
      // The next process of the node may start now.
      if (isEmpty) capture?.close();
      return isEmpty;
    },
  };
  // The logs of the harness's own sidecars have other names, and are in no report.
  const stopStamping = basename(logFile) === 'log' ? recordLogTimes(logFile) : undefined;
  void ended.then(async () => {
    // A container engine's helpers may outlive its client, and the next start does not wait for
    // them.
    if (command.container !== undefined) capture?.close();
    while (!tree.isEmpty()) await delay(orphanPollMs, undefined, { ref: false });
    capture?.close();
    stopStamping?.();
    await guardian.release(pid).catch(() => undefined);
  });
  try {
    await guardian.guard(pid, mark);
  } catch (error) {
    running.signal('SIGKILL');
    throw error;
  }
  const local = command.terminatesMainOnly ? terminatingMainOnly(running) : running;
  const program = command.container === undefined ? local : inContainer(running, command.container);
  return beforeSigterm(program, () => capture?.stopping());
}
