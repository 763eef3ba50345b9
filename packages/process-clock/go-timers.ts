/**
 * Makes the timers of a Go program follow its clock. Go's runtime bypasses the C library: one of
 * its threads waits in epoll until the next timer is due, in true time. When that wait is
 * interrupted, the runtime reads its clock and runs the timers that are due. SIGURG interrupts it
 * harmlessly, because the runtime itself sends that signal to preempt goroutines.
 */

import { basename } from 'node:path';
import { callOf, isSleeping, threadsOf } from './threads.ts';
import { timedWaitOf } from './timed-waits.ts';

function awaitsTimer(thread: string): boolean {
  const call = callOf(thread);
  const wait = typeof call === 'object' ? timedWaitOf(call) : undefined;
  return wait?.startsWith('epoll') === true && isSleeping(thread);
}

export class GoTimers {
  readonly #pid: number;
  /** The thread that waited last time, which often waits again. */
  #poller: string | undefined;

  constructor(pid: number) {
    this.#pid = pid;
  }

  /** Has the runtime check its timers. Returns false if no thread was waiting for one. */
  wake(): boolean {
    if (this.#poller === undefined || !awaitsTimer(this.#poller)) {
      this.#poller = threadsOf(this.#pid).find(awaitsTimer);
    }
    try {
      // Linux offers a signal for a thread's ID to that thread first.
      return this.#poller !== undefined && process.kill(Number(basename(this.#poller)), 'SIGURG');
    } catch {
      // The process has exited.
      return false;
    }
  }
}
