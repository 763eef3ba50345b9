/** Cleanup commands that run even if this process is killed. */

import type { Socket } from 'node:net';
import { execa } from 'execa';

/**
 * Runs the command when this process exits, or earlier if the returned function is called, which
 * resolves once the command has finished. `prefix`, such as sudo, runs immediately, because its
 * authorization may expire.
 */
export function runOnExit(
  command: readonly string[],
  prefix: readonly string[] = [],
): () => Promise<void> {
  const waiter = ['sh', '-c', 'cat; exec "$@"', 'afterwards', ...command];
  const child = execa('env', [...prefix, ...waiter], {
    detached: true,
    cleanup: false,
    reject: false,
    stdin: 'pipe',
    stdout: 'ignore',
    stderr: 'ignore',
  });
  child.stdin.on('error', () => undefined);
  // The child waits for this process to exit, so it must not keep the event loop alive.
  child.nodeChildProcess.unref();
  (child.stdin as Socket).unref();
  return async () => {
    child.stdin.end();
    await child;
  };
}
