/**
 * The browser's platform parts for the simulator: in-memory disks, and scheduling through a
 * MessageChannel.
 */

import { MemoryDisk } from '#src/builtin/sim/memory-disk';
import { type Ran, run } from './run.ts';

export async function runInPage(algorithm: string): Promise<Ran> {
  const { port1, port2 } = new MessageChannel();
  const waiting: (() => void)[] = [];
  port1.addEventListener('message', () => waiting.shift()?.());
  port1.start();
  const later = (act: () => void): void => {
    waiting.push(act);
    port2.postMessage(undefined);
  };
  try {
    return await run(algorithm, {
      createDisk: (key) => new MemoryDisk(key),
      turns: { afterPromises: later, next: later },
    });
  } finally {
    port1.close();
  }
}
