/**
 * Starts stepped nodes in the precise simulator, which is the scheduler that models latency and
 * disk errors. The running system has the same clients, and the same requests for transfers and
 * membership changes, as that of any other adapter.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { World } from '#nemesis/world/world';
import { HarnessFailure } from '#packages/core/errors';
import { PortableCluster } from '../../../builtin/sim/cluster.ts';
import type { SimulatedContext, SimulatedSystem } from '../../../system-kind/simulated-system.ts';
import { awaitsRequest, electionTimeoutOf } from '../../events.ts';
import { isLeaderless } from '../../groups.ts';
import { keyValueSession } from '../../session.ts';
import type { Options, System } from '../../system.ts';
import type { Access } from '../client.ts';
import type { SteppedSystem } from '../system.ts';
import {
  atOf,
  firstElectionTimeout,
  noAddress,
  noLeader,
  steppedWorld,
  touching,
} from '../world.ts';
import { SteppedCluster } from './cluster.ts';

/** The interval at which the start checks for a leader, in election timeouts. */
const pollTimeouts = 0.1;

const accessTo = (stepped: SteppedCluster, { cluster } = stepped): Access => ({
  nextId: () => ++stepped.lastId,
  open: (_, node) => touching(PortableCluster.accessTo(cluster).openLine(node), cluster.timeline),
  async status({ node }) {
    const status = cluster.node(node).status();
    if (status === undefined) throw new Error(`${node} is not running`);
    return status;
  },
});

function worldOf(system: System, stepped: SteppedCluster, context: SimulatedContext): World {
  const { cluster, events } = stepped;
  const options = context.options as Options;
  const timeoutMs = electionTimeoutOf(system, options);
  return steppedWorld(cluster.world, {
    ...PortableCluster.accessTo(cluster),
    system,
    options,
    recorder: events.recorder,
    writers: stepped.observer.writers,
    spares: context.spares,
    timing: { patienceMs: 10 * timeoutMs, pauseMs: timeoutMs / 4, rejoinMs: timeoutMs },
    nodeOf: (name) => cluster.node(name),
    isResponsive: (name) => stepped.node(name).isResponsive,
    erase: (name) => stepped.erase(name),
  });
}

/**
 * Waits until a node leads or crashes, an invariant is violated, or the nodes await a request.
 * Rejects with BadInput if none of that happens in time.
 */
async function untilLeading(
  { system, file }: SteppedSystem,
  { cluster, program, events }: SteppedCluster,
  { options, seed, simulation }: SimulatedContext,
): Promise<void> {
  const pollMs = pollTimeouts * electionTimeoutOf(system, options as Options);
  while (program.exchange.responses === 0) await delay(pollMs);
  for (let waited = 0; waited < firstElectionTimeout; waited += pollTimeouts) {
    if (isLeaderless(system) || cluster.ends.length + events.recorder.leaders().length > 0) return;
    if (simulation.isFrozen) return;
    if (awaitsRequest(events.recorder, waited)) return;
    await delay(pollMs);
  }
  throw noLeader(file, seed);
}

const statusesOf = async ({ cluster }: SteppedCluster) =>
  (await cluster.statuses()).map(({ node, pid, role, term, leader, counters, tickMs }) => ({
    node,
    pid,
    role,
    term,
    leader,
    counters,
    tickMs,
    commitIndex: undefined,
  }));

/**
 * Starts stepped nodes in the simulated runtime, and resolves when they are ready for clients.
 * Throws BadInput if the cluster does not start.
 */
export async function startStepped(
  declared: SteppedSystem,
  context: SimulatedContext,
): Promise<SimulatedSystem> {
  const { simulation, options } = context;
  const stepped = new SteppedCluster(declared, context);
  const { cluster, events, output, observer } = stepped;
  const system = { ...declared.system, ...declared.clientSide(accessTo(stepped)) };
  const world = worldOf(system, stepped, context);
  await untilLeading(declared, stepped, context);
  const session = await keyValueSession({
    system,
    file: declared.file,
    external: false,
    retryPauseMs: context.retryPauseMs,
    context: {
      onBadInput: (error) => simulation.abort(error),
      onHarnessFailure: (reason) => simulation.abort(new HarnessFailure(reason)),
    },
    nodes: () => world.nodes,
    isServer: (node) => stepped.nodes.has(node),
    leaders: () => world.leaders(),
    isUp: (node) => !cluster.node(node).isDown,
    address: () => noAddress,
    at: (node) => atOf(node, options),
  });
  return {
    ...session,
    ...stepped.pool?.session,
    world,
    nodes: [...stepped.nodes.values()],
    hasLog: false,
    statuses: () => statusesOf(stepped),
    sharedLog: () => output.sharedLog,
    sourceSteps: stepped.trace?.steps,
    stalls: () => observer.stalls,
    threads: () => observer.threads(),
    appliedIndices: () => observer.applied,
    isCaughtUp: (node) => events.recorder.isCaughtUp(node),
    loggedProgress: () => new Map(events.recorder.progress),
    linkTraffic: () => cluster.linkTraffic(),
    async usage() {
      const nodes = [...stepped.nodes].map(([id, { disk }]) => [
        id,
        { ...cluster.node(id).usage, fsyncs: disk.fsyncs },
      ]);
      return { nodes: Object.fromEntries(nodes) };
    },
    // Bytes are counted only when a run folder is written. Reporting 0 keeps the run the same with
    // and without a folder.
    traffic: () => ({ ...cluster.counters, bytes: 0 }),
    calm: () => cluster.calm(),
    protocolEvents: () => events.finish(),
    patternMatches: () => events.recorder.matches,
    writeFiles(folder, originNs) {
      events.write(folder, originNs);
      if (output.text !== '') writeFileSync(join(folder, 'program.log'), output.text);
    },
  };
}
