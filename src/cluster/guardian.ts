/**
 * The harness's side of the guardian process, which kills everything that the harness started if
 * the harness dies.
 */

import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { BadInput, HarnessFailure } from '#packages/core/errors';
import { rootAt } from '#packages/process-clock/tree';

export interface Guardian extends AsyncDisposable {
  /**
   * Resolves once the guardian is notified. From then on the process and its descendants die with
   * the harness. For `mark`, see `ProcessTree`.
   */
  guard(pid: number, mark?: string): Promise<void>;
  /** Stops guarding a process that has exited or has another owner. */
  release(pid: number): Promise<void>;
  /** From then on the folder is removed with the harness, once the guarded processes are gone. */
  guardFolder(path: string): Promise<void>;
  /** Stops guarding a folder that was removed, because another program may reuse its name. */
  releaseFolder(path: string): Promise<void>;
  readonly pid: number;
}

const mainFile = fileURLToPath(import.meta.resolve('#src/cluster/guardian-main'));
const readyTimeoutMs = 10_000;

/**
 * Windows has neither process groups nor SIGSTOP, so faults would silently do nothing. Throws
 * BadInput.
 */
export function refuseUnsupported(platform: NodeJS.Platform = process.platform): void {
  if (platform !== 'win32') return;
  throw new BadInput(
    'real clusters need POSIX signals, which Windows does not have: run Dissent inside WSL. The simulator and `dissent check` need none.',
  );
}

/**
 * Starts a guardian. Disposing of it kills what it still guards. Throws HarnessFailure when it does
 * not start.
 */
export async function startGuardian(): Promise<Guardian> {
  refuseUnsupported();
  const child = execa(process.execPath, [mainFile], {
    // Its own session: it must survive Ctrl-C and a closed terminal in order to clean up.
    detached: true,
    cleanup: false,
    buffer: false,
    reject: false,
    stdin: 'pipe',
    stdout: 'pipe',
    stderr: 'ignore',
  });
  const { pid, stdin, stdout } = child;
  if (pid === undefined) throw new HarnessFailure(`cannot start the guardian process ${mainFile}`);
  stdin.on('error', () => undefined);
  const ready = once(stdout, 'data', { signal: AbortSignal.timeout(readyTimeoutMs) });
  const ended = child.then((result) => {
    throw new HarnessFailure(
      `the guardian process exited immediately: ${result.shortMessage ?? ''}`,
    );
  });
  try {
    await Promise.race([ready, ended]);
  } catch (error) {
    child.kill('SIGKILL');
    if (error instanceof HarnessFailure) throw error;
    throw new HarnessFailure(`the guardian process was not ready within ${readyTimeoutMs} ms`);
  }
  ended.catch(() => undefined);
  const send = (line: string) =>
    new Promise<void>((resolve, reject) => {
      stdin.write(`${line}\n`, (error) => {
        if (error) reject(new HarnessFailure(`the guardian process is gone: ${error.message}`));
        else resolve();
      });
    });
  return {
    pid,
    guard: (guarded, mark) => send(`+${JSON.stringify(rootAt(guarded, mark))}`),
    release: (released) => send(`-${released}`),
    guardFolder: (path) => send(`+${JSON.stringify(path)}`),
    releaseFolder: (path) => send(`-${JSON.stringify(path)}`),
    async [Symbol.asyncDispose]() {
      stdin.end();
      await child;
    },
  };
}
