/** Starts an adapter's system in a simulation and opens its clients. The adapter itself runs in the harness process. */

import { setTimeout as delay } from 'node:timers/promises';
import { BadInput, HarnessFailure, Undecided } from '#packages/core/errors';
import { limits } from '../../cluster/limits.ts';
import { useRealWorld } from '../../sim/runtime/kernel/escapes.ts';
import type { SimulatedContext, SimulatedSystem } from '../../system-kind/simulated-system.ts';
import { isLeaderless } from '../groups.ts';
import { refuseLeftoverData } from '../leftover-data.ts';
import { callAdapter } from '../program.ts';
import { untilAllJoined } from '../ready.ts';
import { keyValueSession, nativeSession, type Target } from '../session.ts';
import type { Options, System } from '../system.ts';
import { AdapterCluster } from './cluster.ts';

const pollMs = 50;

function assertSimulatable(system: System, file: string, options: Options): void {
  const reasons = {
    'has a client program': system.clientProgram,
    'runs its nodes in containers': system.engine,
    'runs an installed server': system.go === undefined ? system.server : undefined,
    'tests a running cluster':
      typeof system.endpoints === 'function' ? system.endpoints(options) : system.endpoints,
  };
  const [reason] = Object.entries(reasons).find(([, applies]) => applies !== undefined) ?? [];
  if (reason === undefined) return;
  throw new Undecided(`${file} ${reason}, which cannot be simulated.\n${useRealWorld}`);
}

/**
 * Waits until every node reports its status and one is the leader. Throws on a timeout or crash.
 */
async function untilServing(system: System, cluster: AdapterCluster): Promise<void> {
  const { world, program } = cluster;
  const timeoutMs = system.startTimeoutMs ?? limits.nodeReady;
  for (const deadlineMs = performance.now() + timeoutMs; ; await delay(pollMs)) {
    const views = await cluster.views();
    const end = [...cluster.nodes.values()].find((node) => node.end)?.end;
    if (end !== undefined) throw new Error(`${end.node} exited: ${end.error}`);
    const silent = world.nodes.filter((node) => !views.has(node));
    const hasLeader = [...views.values()].some(({ role }) => role === 'leader');
    if (silent.length === 0 && (hasLeader || isLeaderless(system))) return;
    if (performance.now() <= deadlineMs) continue;
    const reasons = silent.map((node) => `${node} is not ready: ${program.lastError(node)}`);
    const reason = reasons[0] ?? 'no node leads';
    throw new Error(`after ${timeoutMs / 1000} virtual seconds, ${reason}`);
  }
}

async function form(system: System, file: string, cluster: AdapterCluster): Promise<void> {
  const all = cluster.world.nodes.map((node) => cluster.program.at(node));
  const timeoutMs = system.startTimeoutMs ?? limits.nodeReady;
  const timeout = delay(timeoutMs).then(() =>
    Promise.reject(new Error('it did not finish in time')),
  );
  await callAdapter(file, 'form', () => Promise.race([system.form?.(all), timeout]));
}

function startFailure(
  error: unknown,
  file: string,
  cluster: AdapterCluster,
  seed: number,
): unknown {
  if (error instanceof BadInput || error instanceof HarnessFailure) return error;
  const nodes = [...cluster.nodes.values()];
  const shown = nodes.find(({ end }) => end !== undefined) ?? nodes[0];
  const lines = shown?.tail.trimEnd().split('\n').slice(-12) ?? [];
  const log =
    lines.join('') === '' ? '' : `\nThe log of ${shown?.id} ends:\n    ${lines.join('\n    ')}`;
  return new BadInput(
    `${file}: the simulated cluster did not start (seed ${seed}): ${(error as Error).message}${log}\n` +
      'next: check that it starts with --world real',
  );
}

/** Throws BadInput if the cluster does not start, and Undecided if it cannot be simulated. */
export async function startAdapter(
  system: System,
  file: string,
  context: SimulatedContext,
): Promise<SimulatedSystem> {
  const { simulation, workload } = context;
  assertSimulatable(system, file, context.options as Options);
  const cluster = new AdapterCluster(system, file, context);
  const { world, program } = cluster;
  try {
    await cluster.start();
    await form(system, file, cluster);
    await untilAllJoined(file, system, world);
    await untilServing(system, cluster);
  } catch (error) {
    throw startFailure(error, file, cluster, context.seed);
  }
  const target: Target = {
    system,
    file,
    external: false,
    retryPauseMs: context.retryPauseMs,
    context: {
      onBadInput: (error) => simulation.abort(error),
      onHarnessFailure: (reason) => simulation.abort(new HarnessFailure(reason)),
    },
    nodes: () => program.layout.roles(world.nodes).servers,
    leaders: () => world.leaders(),
    isUp: (node) => !cluster.node(node).isDown,
    address: (node) => cluster.planOf(node).clientProxy,
    at: (node) => program.at(node),
  };
  const session = await (workload ? nativeSession(target, workload) : keyValueSession(target));
  // Only real files outlive a simulation. The check takes virtual time, which would change the runs of stored repros.
  if (simulation.hasOpenedRealFile) await refuseLeftoverData(target, session);
  const statuses: SimulatedSystem['statuses'] = async () =>
    [...(await cluster.views())].map(([node, { role, term, status }]) => {
      const { leader, committed: commitIndex, counters } = status;
      return { node, pid: cluster.node(node).pid, role, term, leader, commitIndex, counters };
    });
  const withLog = (await statuses()).filter(({ commitIndex }) => commitIndex !== undefined);
  return {
    ...session,
    world,
    statuses,
    hasLog: withLog.length === context.nodes.length,
    nodes: [...cluster.nodes.values()],
    linkTraffic: async () => ({ unit: 'byte', sent: simulation.network.sentBytes() }),
    traffic: () => simulation.network.traffic,
    writeFiles: (folder, originNs) => cluster.traces.write(folder, originNs),
  };
}
