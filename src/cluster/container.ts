/**
 * A node that runs in a container. The launched process is only the engine's client, which relays
 * the output and exits with the container. Signals must therefore go through the engine.
 */

import { setTimeout as delay } from 'node:timers/promises';
import { execa } from 'execa';
import { runOnExit } from './exit-cleanup.ts';
import type { RunningProcess } from './machine.ts';

export interface Container {
  /** The command before `run`: `docker`, or `podman` with its options. */
  readonly engine: readonly string[];
  readonly name: string;
}

type State = 'running' | 'paused' | 'gone' | 'unknown';

/** Engines can be slow on a busy host. */
const engineTimeoutMs = 20_000;
const pollMs = 20;

async function runEngine({ engine, name }: Container, ...words: readonly string[]) {
  const [file, ...args] = [...engine, ...words, name];
  return execa(file, args, { reject: false, stdin: 'ignore', timeout: engineTimeoutMs });
}

async function stateOf(container: Container): Promise<State> {
  const format = '{{.State.Running}} {{.State.Paused}}';
  const { failed, stdout, stderr } = await runEngine(container, 'inspect', '--format', format);
  if (failed) return /no such/i.test(stderr) ? 'gone' : 'unknown';
  const [running, paused] = stdout.trim().split(' ');
  if (paused === 'true') return 'paused';
  return running === 'true' ? 'running' : 'gone';
}

/** An unresponsive engine proves nothing. */
async function reachesState(container: Container, states: readonly State[], withinMs: number) {
  const deadlineMs = performance.now() + withinMs;
  while (!states.includes(await stateOf(container))) {
    if (performance.now() > deadlineMs) return false;
    await delay(pollMs);
  }
  return true;
}

async function sendSignal(
  container: Container,
  client: RunningProcess,
  signal: NodeJS.Signals,
): Promise<void> {
  if (signal === 'SIGSTOP') await runEngine(container, 'pause');
  else if (signal === 'SIGCONT') await runEngine(container, 'unpause');
  else if ((await runEngine(container, 'kill', '--signal', signal)).failed) {
    // Podman does not signal a paused container. Killing the client keeps one that is still being
    // created from starting later.
    await runEngine(container, 'unpause');
    await runEngine(container, 'kill', '--signal', signal);
    if (signal === 'SIGKILL') client.signal(signal);
  }
}

/** `client` is the launched engine client. */
export function inContainer(client: RunningProcess, container: Container): RunningProcess {
  const remove = runOnExit([...container.engine, 'rm', '--force', container.name]);
  let signalsSent: Promise<unknown> = Promise.resolve();
  /** Its name may belong to the node's next container by now. */
  let hasEnded = false;
  return {
    pid: client.pid,
    signalSeenMs: 2 * engineTimeoutMs,
    ended: client.ended.then(async (exit) => {
      await remove();
      // The client can exit while its container still runs.
      await reachesState(container, ['gone'], engineTimeoutMs);
      hasEnded = true;
      return exit;
    }),
    closeStdin: () => client.closeStdin(),
    signal(signal) {
      if (!hasEnded) signalsSent = signalsSent.then(() => sendSignal(container, client, signal));
    },
    async isSeen(state, withinMs) {
      await signalsSent;
      return reachesState(
        container,
        state === 'stopped' ? ['paused'] : ['running', 'gone'],
        withinMs,
      );
    },
    isEmpty: (withinMs) => signalsSent.then(() => reachesState(container, ['gone'], withinMs)),
  };
}
