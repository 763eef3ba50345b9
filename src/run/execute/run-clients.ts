/** Runs a generator's operations on the test's clients, and records them in the history. */

import type { Generator } from '#packages/core/generator/index';
import type { Backoff } from '../interpreter/backoff.ts';
import { processClient, reconnecting } from '../interpreter/client.ts';
import { type Interpreted, interpret, type Progress } from '../interpreter/interpreter.ts';
import { threadCount } from '../load/spare-clients.ts';
import { nodeOfClient } from '../spec/placement.ts';
import { rolesOf } from '../spec/roles.ts';
import { streamIn } from '../spec/spec.ts';
import { watchStalls } from '../threads/stall-watch.ts';
import { connectClient } from './distant-client.ts';
import type { RunningTest } from './running-test.ts';

/** Runs a generator on the test's client threads until it ends, and records their operations. */
export function runClients(
  run: RunningTest,
  generator: Generator,
  hooks: {
    readonly backoff: Backoff;
    readonly beforeEach: () => void;
    /**
     * The nodes that get no requests: waiting for them would use up the clients of an open loop.
     */
    readonly avoided: (() => readonly string[]) | undefined;
    readonly onProgress: (progress: Progress) => void;
  },
): Promise<Interpreted> {
  const { spec, stage, workload, recorder, control } = run;
  const pollStalls = watchStalls(run);
  return interpret({
    generator,
    concurrency: threadCount(spec),
    processes: stage.episode?.processes,
    random: streamIn(spec)(spec.seed, 'workload'),
    timeline: stage.timeline,
    recorder,
    open(_process, thread) {
      const node = nodeOf(run, thread, hooks.avoided?.());
      const connection = reconnecting(
        () => connectClient(spec, stage, thread, node),
        spec.operationsPerConnection,
      );
      return processClient(workload, connection, () => timeoutOf(run, thread, hooks.backoff));
    },
    node: (_process, thread) => {
      hooks.beforeEach();
      pollStalls?.();
      return nodeOf(run, thread, hooks.avoided?.());
    },
    preparesClients: stage.system.startClients !== undefined,
    onWake: stage.amendments?.onDue,
    signal: control.signal,
    graceMs: spec.opTimeoutMs + 500,
    ...(run.onProgress && { onProgress: hooks.onProgress }),
    onLog: (message) => run.log?.(message),
  });
}

/**
 * Returns the timeout of a thread's next request, in ms. Odd threads use the test's long timeout,
 * but only until the workload ends, so that they do not delay the heal.
 */
function timeoutOf({ spec, stage }: RunningTest, thread: number, backoff: Backoff): number {
  const { longOpTimeoutMs, time } = spec;
  const nowNs = stage.timeline.nowNs();
  const opTimeoutMs = Math.max(spec.opTimeoutMs, Math.floor(backoff.intervalNs(nowNs) / 1e6));
  if (longOpTimeoutMs === undefined || thread % 2 === 0) return opTimeoutMs;
  const leftMs = time * 1000 - nowNs / 1e6;
  return Math.max(opTimeoutMs, Math.min(longOpTimeoutMs, Math.ceil(leftMs)));
}

/**
 * Returns the server to which a thread sends its requests. The clients of an avoided server are
 * spread over the others or, with regions, go to the nearest one.
 */
export function nodeOf(
  { spec, stage }: RunningTest,
  thread: number,
  avoided?: readonly string[],
): string {
  const { servers } = rolesOf(spec, stage.system.world.nodes);
  const home = nodeOfClient(spec, servers, thread);
  if (!avoided?.includes(home)) return home;
  const others = servers.filter((node) => !avoided.includes(node));
  if (spec.regions?.clients && others.length > 0) return nodeOfClient(spec, others, thread);
  return others[Math.floor(thread / servers.length) % others.length] ?? home;
}
