/** The child processes that a thread keeps between its tests. */

import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';

export const unreaped = new Set<ChildProcess>();

/** A thread that ends without this leaves them as zombies until the process exits. */
export async function reapChildren(): Promise<void> {
  await Promise.allSettled(
    [...unreaped].map(async (child) => {
      child.ref();
      if (child.kill('SIGKILL')) await once(child, 'exit');
    }),
  );
}
