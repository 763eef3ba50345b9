/**
 * The thread that `busy-loop.ts` starts. It counts CPU time, so that neither a loaded machine nor a
 * breakpoint looks like a loop.
 */

import { flushCompileCache } from 'node:module';
import { setTimeout as delay } from 'node:timers/promises';
import { workerData } from 'node:worker_threads';

export interface WatchdogData {
  readonly heartbeat: Int32Array;
  /** The thread sleeps while this is 1. */
  readonly paused: Int32Array;
  readonly seconds: number;
  /**
   * The key of a global symbol: a function that describes the running code, or returns undefined
   * outside a run.
   */
  readonly hook: string;
  readonly marker: string;
}

const { heartbeat, paused, seconds, hook, marker } = workerData as WatchdogData;

/**
 * The inspector interrupts the main thread wherever it is, so the hook sees the stack of the loop.
 */
async function describe(): Promise<unknown> {
  const { Session } = await import('node:inspector/promises');
  const session = new Session();
  session.connectToMainThread();
  const alive = setInterval(() => undefined, 1000);
  try {
    const expression = `this[Symbol.for(${JSON.stringify(hook)})]()`;
    return (await session.post('Runtime.evaluate', { expression, returnByValue: true })).result
      .value;
  } finally {
    clearInterval(alive);
    session.disconnect();
  }
}

// This thread never exits, which is when the cache would be written.
flushCompileCache();

let [beat, since] = [-1, process.cpuUsage()];
for (;;) {
  await delay(250);
  Atomics.wait(paused, 0, 1);
  const now = Atomics.load(heartbeat, 0);
  if (now === beat) {
    const { user, system } = process.cpuUsage(since);
    if (user + system < seconds * 1e6) continue;
    const message = await describe();
    if (message !== undefined && Atomics.load(heartbeat, 0) === beat) {
      const { writeSync } = await import('node:fs');
      try {
        writeSync(2, `\n${marker}${JSON.stringify(message)}\n`);
      } finally {
        // The write fails if the parent has exited.
        process.kill(process.pid, 'SIGKILL');
      }
    }
  }
  [beat, since] = [now, process.cpuUsage()];
}
