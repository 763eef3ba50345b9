/** Dumps the threads of local processes into a run folder. */

import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { NodeThreads } from '#reports/threads/types';
import type { RunningProcess } from '../../cluster/machine.ts';
import type { DumpThreads } from '../../system-kind/stage.ts';
import { writeThreads } from './file.ts';

/** The pids of each node. Undefined if they are not local. */
export type NodePids = readonly (readonly [string, readonly number[] | undefined])[];

const timeoutMs = 30_000;

/** In a worker, because this thread serves the nodes' proxies and file systems. */
async function realThreads(workerData: NodePids): Promise<readonly NodeThreads[]> {
  const worker = new Worker(new URL(import.meta.resolve('#src/run/threads/proc-reader')), {
    workerData,
    execArgv: [],
  });
  try {
    const [nodes] = await once(worker, 'message', { signal: AbortSignal.timeout(timeoutMs) });
    return nodes;
  } catch (error) {
    const notes = [`Its stacks were not read: ${String(error)}`];
    return workerData.map(([node]) => ({ node, groups: [], notes }));
  } finally {
    void worker.terminate();
  }
}

/** Dumps the threads of real nodes into a run folder. */
export class RealDumps implements AsyncDisposable {
  /** The latest one of each node. */
  readonly processes = new Map<string, RunningProcess>();
  readonly #folder: string;
  #written: Promise<void> | undefined;

  constructor(folder: string) {
    this.#folder = folder;
  }

  readonly dump: DumpThreads = (phase, timeNs) => {
    if (this.processes.size === 0) return undefined;
    const pids = [...this.processes].map(([node, one]) => [node, one.pids?.()] as const);
    this.#written = realThreads(pids.sort(([a], [b]) => a.localeCompare(b))).then((nodes) =>
      writeThreads(this.#folder, { timeMs: timeNs / 1e6, phase, nodes }),
    );
    return this.#written;
  };

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#written;
  }
}
