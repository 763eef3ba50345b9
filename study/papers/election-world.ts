/** Simulates Raft under the conditions of published election measurements. */

import { delayLinks } from '../../nemesis/world/regions.ts';
import {
  SimCluster,
  type SimClusterOptions,
  type SimOptions,
  type SimProgram,
  simOptionsSchema,
} from '../../src/builtin/sim/index.ts';
import { nodeNames } from '../../src/run/spec/build-spec.ts';
import { simulatedProgram } from './program.ts';

/**
 * The factor by which time is slowed down. Nodes tick every 10 ms, which is too coarse for a
 * timeout spread of 5 ms.
 */
export const fineness = 20;

export interface ElectionSetup {
  readonly nodes: number;
  readonly heartbeatMs: number;
  /** The election timeout is this plus a random time below the spread. */
  readonly electionTimeoutMs: number;
  readonly spreadMs: number;
  /** The range of the uniform one-way latency. */
  readonly oneWayMs: readonly [from: number, to: number];
  readonly fsyncMs: number;
}

const steady = (ms: number) => ({ min: ms * fineness, mean: ms * fineness });

const optionsOf = ({ fsyncMs }: ElectionSetup): SimOptions =>
  simOptionsSchema.parse({
    network: { transport: 'datagram', latencyMs: steady(0), clientLatencyMs: steady(0) },
    disk: { fsyncMs: steady(fsyncMs) },
    startMs: steady(0),
  });

/** Raft as it was measured: without PreVote and CheckQuorum. */
function programOf({ heartbeatMs, electionTimeoutMs, spreadMs }: ElectionSetup): SimProgram {
  const program = simulatedProgram('raft', { preVote: false, checkQuorum: false });
  const timing = {
    heartbeatMs: heartbeatMs * fineness,
    electionTimeoutMs: electionTimeoutMs * fineness,
    electionSpreadMs: Math.max(1, spreadMs * fineness),
  };
  return { ...program, timing };
}

/** All nodes are equally far apart, as in one wide region. */
export function placeNodes({ world }: SimCluster, { oneWayMs: [from, to] }: ElectionSetup) {
  const regions = {
    nodes: ['wan'],
    rttMs: { wan: { wan: 2 * from * fineness } },
    jitterMs: (to - from) * fineness,
  };
  return delayLinks(world.links, regions, world.nodes);
}

export interface Watched {
  readonly observe?: SimClusterOptions['observe'];
  readonly witness?: SimClusterOptions['witness'];
}

export const clusterOf = (setup: ElectionSetup, seed: number, watched: Watched): SimCluster =>
  new SimCluster({
    nodes: nodeNames(setup.nodes),
    program: programOf(setup),
    seed,
    options: optionsOf(setup),
    ...watched,
  });
