/** The counts of a simulated test, which do not depend on the machine's speed. */

import { readFileSync } from 'node:fs';
import type { SimWorker } from '#src/run/programs/worker';
import type { TestSpec } from '#src/run/spec/spec';
import { childrenOf } from '../tree-cpu.ts';

export interface Counts {
  /** With the start of the cluster. */
  readonly virtualSeconds: number;
  readonly operations: number;
  /** The writes of one node to another. */
  readonly messages: number;
  readonly roundTrips: number;
}

/**
 * A shim writes once per round trip, and Linux adds the counts of ended programs to those of their
 * launcher. That needs no support from the checkout.
 */
function roundTrips(): number {
  const writesOf = (pid: number): number =>
    Number(/syscw: (\d+)/.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))?.[1]);
  return childrenOf(process.pid)
    .flatMap(childrenOf)
    .reduce((sum, pid) => sum + writesOf(pid), 0);
}

export async function countsOf(worker: SimWorker, spec: TestSpec): Promise<Counts> {
  const before = roundTrips();
  const run = await worker.run({ spec, stopsAtCrash: true, findsPoints: true });
  if (run === undefined) throw new Error('the subject has changed');
  return {
    virtualSeconds: (run.originNs + run.endNs) / 1e9,
    operations: run.history.filter(({ type }) => type === 'ok').length,
    messages: run.counters.messages,
    roundTrips: roundTrips() - before,
  };
}
