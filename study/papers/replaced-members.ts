/**
 * Members of a loaded cluster are replaced by nodes without any data: what clients notice while
 * these get the log.
 */

import type { Node, Operator } from '../../nemesis/world/world.ts';
import type { Connection } from '../../packages/core/client/connection.ts';
import { SimCluster, simOptionsSchema } from '../../src/builtin/sim/index.ts';
import { simulatedProgram } from './program.ts';

/** Of each write, bytes. */
const valueBytes = 1000;
/** Of each node. */
const bytesPerSecond = 10_000_000;
const clientCount = 64;
/** Enough for the transfer to take measurable time. */
const entriesBefore = 20_000;
/** The resolution of throughput. */
export const stepMs = 250;
/** From the request to the end of the measurement. */
const watchedMs = 15_000;
const keys = 100;

const nodes: readonly Node[] = ['n1', 'n2', 'n3', 'n4', 'n5'];
const steady = (ms: number) => ({ min: ms, mean: ms });

export interface Replaced {
  /** Successful writes per step, starting some steps before the request. */
  readonly written: readonly number[];
  /** The step in which the change was requested. */
  readonly askedAt: number;
}

/** Keeps one request in flight, at any node that responds. */
async function writeOn(
  connection: Connection,
  client: number,
  { isOver, onWritten }: { readonly isOver: () => boolean; readonly onWritten: () => void },
): Promise<void> {
  const value = 'x'.repeat(valueBytes);
  while (!isOver()) {
    const outcome = await connection.call({ f: 'write', key: `k${client % keys}`, value }, 60_000);
    if (outcome.kind === 'ok') onWritten();
  }
}

export async function replaceMembers(
  system: string,
  count: number,
  seed: number,
): Promise<Replaced> {
  const cluster = new SimCluster({
    nodes,
    spares: nodes.slice(0, count).map((_, i) => `n${nodes.length + 1 + i}`),
    program: {
      ...simulatedProgram(system, { electionTimeoutMs: 1000, heartbeatMs: 100 }),
      // No compaction: as in the paper, new members get entries rather than a snapshot.
      log: { compactBytes: Number.MAX_SAFE_INTEGER, compactRatio: 1, pieceSize: 65_536 },
    },
    seed,
    options: simOptionsSchema.parse({
      network: { latencyMs: steady(0.5), clientLatencyMs: steady(0.1), bytesPerSecond },
      disk: { fsyncMs: steady(1) },
      clients: { attemptTimeoutMs: 60_000 },
    }),
  });
  return cluster.timeline.until(play(cluster, count));
}

async function play(cluster: SimCluster, count: number): Promise<Replaced> {
  const { timeline, world } = cluster;
  const nowMs = (): number => timeline.nowNs() / 1e6;
  const { signal } = new AbortController();
  const sleep = (ms: number) => timeline.sleepUntil(timeline.nowNs() + ms * 1e6, signal);
  await sleep(5000);
  const [leader = 'n1'] = await world.leaders();
  const leaving = nodes.filter((node) => node !== leader).slice(0, count);
  const staying = nodes.filter((node) => !leaving.includes(node));
  let [written, isOver] = [0, false];
  const all = Array.from({ length: clientCount }, (_, client) =>
    writeOn(cluster.connect(staying[client % staying.length] ?? leader), client, {
      isOver: () => isOver,
      onWritten: () => {
        written += 1;
      },
    }),
  );
  while (written < entriesBefore) await sleep(stepMs);
  const steps: number[] = [];
  const watch = async (ms: number): Promise<void> => {
    for (const endMs = nowMs() + ms; nowMs() < endMs;) {
      const before = written;
      await sleep(stepMs);
      steps.push(written - before);
    }
  };
  await watch(2000);
  const askedAt = steps.length;

  const changed = replaced(world.operator, leaving);
  await watch(watchedMs);
  isOver = true;
  await Promise.all([changed, ...all]);
  return { written: steps, askedAt };
}

/** All at once. */
async function replaced(operator: Operator | undefined, leaving: readonly Node[]): Promise<void> {
  if (operator === undefined) throw new Error('this cluster has no operator');
  const joining: Node[] = [];
  for (const _ of leaving) joining.push(await operator.startSpare());
  for (;;) {
    const outcome = await operator.changeMembers((members) =>
      leaving.some((node) => members.includes(node))
        ? [...members.filter((node) => !leaving.includes(node)), ...joining]
        : undefined,
    );
    if (outcome.kind === 'confirmed' || outcome.why === 'it is so already') return;
  }
}
