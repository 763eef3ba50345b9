/** Sidecar processes, which run on the nodes' host and relay their traffic to the link proxies. */

import { dirname } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { HarnessFailure } from '#packages/core/errors';
import type { Machine } from './machine.ts';
import { trackProxy } from './usage/harness.ts';

export interface Sidecar extends AsyncDisposable {
  /** Resolves with the reason if the process exits unexpectedly. */
  readonly died: Promise<string>;
}

const readyTimeoutMs = 20_000;
const pollMs = 20;

/**
 * Runs `file` on the host with `setting` as its JSON argument, and waits until it prints `ready`.
 * It must exit when its stdin closes. Throws HarnessFailure with the log tail if it does not start.
 */
export async function startSidecar(
  machine: Machine,
  file: string,
  setting: unknown,
  logFile: string,
): Promise<Sidecar> {
  await machine.makeFolder(dirname(logFile));
  const args = [file, JSON.stringify(setting)];
  const running = await machine.launch(file, { file: machine.node, args }, logFile);
  const deadlineMs = performance.now() + readyTimeoutMs;
  let isStopped = false;
  let hasEnded = false;
  const died = running.ended.then(async () => {
    hasEnded = true;
    return `${file} ended: ${(await machine.lastLines(logFile, 5)).join('; ')}`;
  });
  while ((await machine.lastLines(logFile, 1))[0] !== 'ready') {
    if (!hasEnded && performance.now() < deadlineMs) {
      await delay(pollMs);
      continue;
    }
    running.signal('SIGKILL');
    throw new HarnessFailure(
      `the relay between the nodes and their proxies did not start: ${await died}`,
    );
  }
  const tracked = trackProxy(running.usage && running.pid);
  return {
    died: new Promise((resolve) => {
      void died.then((why) => {
        if (!isStopped) resolve(why);
      });
    }),
    async [Symbol.asyncDispose]() {
      isStopped = true;
      tracked[Symbol.dispose]();
      running.closeStdin();
      await running.ended;
    },
  };
}
