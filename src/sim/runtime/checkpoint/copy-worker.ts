/** Forks a simulation worker together with its programs. No copy outlives the worker. */

import { closeSync, constants, openSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { constants as system } from 'node:os';
import host from 'node:process';
import { pauseWatchdog, resumeWatchdog } from '../busy-loop.ts';
import { descriptorPath } from '../native/shim/channel.ts';
import { ProgramCopies } from './copy-programs.ts';
import { call, createPipe, exit, fork, tryCall } from './linux.ts';

const { SIGKILL } = system.signals;
const F = { SETFL: 4, SETOWN: 8, SETSIG: 10 } as const;
const PR = { SET_NAME: 15, SET_CHILD_SUBREAPER: 36 } as const;
const [O_ASYNC, AF_UNIX, SOCK_STREAM] = [0x2000, 1, 1];

/** Of the worker's channel to its parent. */
const ipcDescriptor = 3;

const workerPid = host.pid;

/** Changes whenever another thread runs. Undefined while one does. */
function otherThreads(): string | undefined {
  const states = readdirSync('/proc/self/task')
    .filter((tid) => Number(tid) !== host.pid)
    .flatMap((tid) =>
      readFileSync(`/proc/self/task/${tid}/status`, 'latin1').match(/^(?:State|\w+_switches):.*/gm),
    )
    .join();
  return /State:\t[^S]/.test(states) ? undefined : states;
}

export function endCopy(pid: number): void {
  tryCall('kill', pid, SIGKILL);
  tryCall('wait4', pid);
}

/** On an overloaded machine, a runnable thread can wait seconds for a core. */
const retryPausesMs = Array.from({ length: 20 }, (_, i) => 1.5 ** i);

/** A thread that runs during a fork may hold a lock, which would stay locked in the child. */
function forkAlone(): number {
  // A fork can outlast the watchdog's interval.
  pauseWatchdog();
  try {
    for (const pauseMs of retryPausesMs) {
      const before = otherThreads();
      if (before !== undefined) {
        const pid = fork();
        if (pid === 0 || otherThreads() === before) return pid;
        endCopy(pid);
      }
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs);
    }
    throw new Error('another thread is busy');
  } finally {
    // A copy has no such thread to wake.
    if (host.pid === workerPid) resumeWatchdog();
  }
}

export class WorkerCopier {
  /** Only the worker keeps its output, so it closes however the worker ends. */
  readonly #lifeline = createPipe();
  #isCopy = false;

  constructor() {
    // A checkpoint outlives the branch that has saved it.
    call('prctl', PR.SET_CHILD_SUBREAPER, 1);
  }

  /** Returns 0 in the copy, and otherwise its pid. `name` is what `ps` shows. */
  copy(name: string): number {
    using programs = new ProgramCopies();
    programs.create();
    const pid = forkAlone();
    if (pid !== 0) return pid;
    try {
      this.#detach();
      call('prctl', PR.SET_NAME, Buffer.from(`${name}\0`));
      programs.adopt();
      return 0;
    } catch {
      return exit(1);
    }
  }

  #detach(): void {
    const { O_NONBLOCK } = constants;
    // Linux sends this signal when the last writer has gone.
    const fd = openSync(descriptorPath(this.#lifeline.input), O_NONBLOCK);
    call('fcntl', fd, F.SETOWN, host.pid);
    call('fcntl', fd, F.SETSIG, SIGKILL);
    call('fcntl', fd, F.SETFL, O_ASYNC | O_NONBLOCK);
    if (!this.#isCopy) {
      this.#isCopy = true;
      closeSync(this.#lifeline.output);
      // The event loop of a copy must not take the worker's messages.
      const pair = Buffer.alloc(8);
      call('socketpair', AF_UNIX, SOCK_STREAM | O_NONBLOCK, 0, pair);
      call('dup3', pair.readInt32LE(), ipcDescriptor);
      writeFileSync('/proc/self/oom_score_adj', '1000');
    }
    if (tryCall('read', fd, Buffer.alloc(1), 1) === 0) exit(1);
  }
}
