/**
 * Starts an adapter's system in a simulation and opens its clients. The adapter itself runs in the
 * harness process.
 */

import { setTimeout as delay } from 'node:timers/promises';
import { BadInput, HarnessFailure, Undecided } from '#packages/core/errors';
import { withPeerBytes } from '#packages/core/metrics/usage';
import { limits } from '../../cluster/limits.ts';
import { useNativeNode } from '../../sim/runtime/kernel/escapes.ts';
import { startDateAdvice } from '../../sim/runtime/kernel/start-date.ts';
import { describeNeed } from '../../sim/runtime/kernel/unsupported-call.ts';
import type { SimulatedContext, SimulatedSystem } from '../../system-kind/simulated-system.ts';
import type { Session } from '../../system-kind/system.ts';
import { commandAdvice } from '../build-tools.ts';
import type { Launcher } from '../client-program/launcher.ts';
import { isClient, programSession } from '../client-program/session.ts';
import { keepCampaigning } from '../events.ts';
import { firstException, withException } from '../first-exception.ts';
import { hasLeads, isLeaderless } from '../groups.ts';
import { refuseLeftoverData } from '../leftover-data.ts';
import { backoffMs } from '../poll.ts';
import { callAdapter } from '../program.ts';
import { noLoggedLeader, untilAllJoined } from '../ready.ts';
import { type AdapterSession, keyValueSession, nativeSession, type Target } from '../session.ts';
import { startAdvice } from '../start-advice.ts';
import type { System } from '../system.ts';
import { simulatedLauncher } from './client-launcher.ts';
import { AdapterCluster } from './cluster.ts';

const pollMs = 50;
const listenGraceMs = 200;

/**
 * Waits until every node reports its status and one is the leader, or their elections keep failing.
 * Throws on a timeout or crash.
 */
async function untilServing(
  system: System,
  cluster: AdapterCluster,
  maxPollMs: number | undefined,
): Promise<void> {
  const { world, program } = cluster;
  const timeoutMs = system.startTimeoutMs ?? limits.nodeReady;
  const deadlineMs = performance.now() + timeoutMs;
  for (let polls = 0; ; await delay(backoffMs(pollMs, polls++, maxPollMs))) {
    const views = await cluster.views();
    const end = [...cluster.nodes.values()].find((node) => node.end)?.end;
    if (end !== undefined) throw new Error(`${end.node} exited: ${end.error}`);
    const silent = world.nodes.filter((node) => !views.has(node));
    const hasLeader = [...views.values()].some(({ role }) => role === 'leader');
    if (silent.length === 0 && (hasLeader || isLeaderless(system))) return;
    if (performance.now() <= deadlineMs) continue;
    if (silent.length === 0 && keepCampaigning(cluster.events.recorder, views.size)) return;
    const reasons = silent.map((node) => `${node} is not ready: ${program.lastError(node)}`);
    const reason = reasons[0] ?? (hasLeads(system) ? 'no node leads' : noLoggedLeader);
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

const nativeGo =
  'a library does not work as WebAssembly; simulate the native program: write `go: { package: PACKAGE, runtime: native }`';

const tryRealWorld = (isNodeProgram = false): string =>
  `check that it starts with --world real${isNodeProgram ? `. If it does, Dissent's Node runtime is at fault; ${useNativeNode}` : ''}`;

async function startFailure(
  error: unknown,
  file: string,
  cluster: AdapterCluster,
  seed: number,
): Promise<unknown> {
  const toolAdvice = commandAdvice(cluster.program, cluster.world.nodes);
  if (toolAdvice === undefined && (error instanceof BadInput || error instanceof HarnessFailure))
    return error;
  const nodes = [...cluster.nodes.values()];
  const shown = nodes.find(({ end }) => end !== undefined) ?? nodes[0];
  const lines = shown?.tail.trimEnd().split('\n').slice(-12) ?? [];
  const log =
    lines.join('') === '' ? '' : `\nThe log of ${shown?.id} ends:\n    ${lines.join('\n    ')}`;
  const failure = `${file}: the simulated cluster did not start (seed ${seed}): ${(error as Error).message}${log}`;
  // Last, since the tool's own advice may mislead: rustup asks for a default toolchain.
  if (toolAdvice !== undefined) return new BadInput(`${failure}\n${toolAdvice}`);
  const output = [failure, ...nodes.map(({ tail }) => tail)].join('\n');
  const advice = startDateAdvice(output) ?? (/ on wasip1\b/.test(output) ? nativeGo : undefined);
  const hasExited = shown?.end !== undefined;
  // A node that has no fixed address may exit before the others listen.
  if (hasExited) await delay(listenGraceMs);
  const elsewhere =
    advice === undefined ? await cluster.program.listenAdvice(hasExited) : undefined;
  const next =
    elsewhere ??
    `next: ${advice ?? startAdvice(failure) ?? tryRealWorld(shown?.machine.hasNodeProgram)}`;
  const calls = (hasExited ? [shown] : nodes).flatMap(({ machine }) => [
    ...machine.unsupportedCalls.values(),
  ]);
  if (calls.length === 0) return new BadInput(`${failure}\n${next}`);
  return new Undecided(`${failure}\n${describeNeed(calls)}.\n${next}`);
}

function targetOf(
  system: System,
  file: string,
  cluster: AdapterCluster,
  context: SimulatedContext,
) {
  const { simulation, signal, retryPauseMs } = context;
  const { world, program } = cluster;
  const hooks: Target['context'] = {
    onSuspectResponse: context.onSuspectResponse,
    onBadInput: (error) => simulation.abort(error),
    onHarnessFailure: (reason) => simulation.abort(new HarnessFailure(reason)),
  };
  return {
    system,
    file,
    external: false,
    retryPauseMs,
    context: { ...hooks, signal },
    nodes: () => program.layout.roles(world.nodes).servers,
    isServer: (node: string) =>
      program.layout.roles([...cluster.nodes.keys()]).servers.includes(node),
    leaders: () => world.leaders(),
    isUp: (node: string) => !cluster.node(node).isDown,
    address: (node: string) => cluster.planOf(node).clientProxy,
    at: (node: string) => program.at(node),
  };
}

function openSession(
  target: ReturnType<typeof targetOf>,
  launcher: Launcher,
  { simulation, workload, skipsLeftoverCheck }: SimulatedContext,
): Promise<Session> {
  const { clientProgram } = target.system;
  const open = <Request>(sessionOn: (on: Target) => Promise<AdapterSession<Request>>) =>
    isClient(clientProgram, workload)
      ? programSession(target, launcher, clientProgram, workload, sessionOn)
      : sessionOn(target);
  if (workload) return open((on) => nativeSession(on, workload));
  return open(async (on) => {
    const session = await keyValueSession(on);
    // Only real files outlive a simulation. Other runs skip the check, which takes virtual time.
    const hasRealFiles = simulation.hasOpenedRealFile || simulation.hostFiles.size > 0;
    if (hasRealFiles && !skipsLeftoverCheck) await refuseLeftoverData(on, session);
    return session;
  });
}

/** Resolves when the cluster serves, or when nodes have crashed in the protocol before that. */
async function formCluster(
  system: System,
  file: string,
  cluster: AdapterCluster,
  { maxPollMs }: SimulatedContext,
): Promise<void> {
  try {
    await cluster.start();
    await form(system, file, cluster);
    await untilAllJoined(file, system, cluster.world);
    await untilServing(system, cluster, maxPollMs);
  } catch (error) {
    const exited = [...cluster.nodes.values()].flatMap(({ end }) => end?.node ?? []);
    if (!cluster.formation.explains(exited)) throw error;
  } finally {
    cluster.formation.end();
  }
}

/**
 * Throws BadInput if the cluster does not start, and Undecided if it cannot be simulated. A crash
 * in the protocol is left to the run, which reports it.
 */
export async function startAdapter(
  system: System,
  file: string,
  context: SimulatedContext,
): Promise<SimulatedSystem> {
  const { simulation } = context;
  const cluster = new AdapterCluster(system, file, context);
  const { world } = cluster;
  const exception = () =>
    firstException(context.nodes.map((node) => [node, cluster.node(node).log.text().split('\n')]));
  try {
    await formCluster(system, file, cluster, context);
  } catch (error) {
    throw withException(await startFailure(error, file, cluster, context.seed), exception());
  }
  const own = { ...context, ...context.onServing?.() };
  const launcher = simulatedLauncher(simulation);
  const target = targetOf(system, file, cluster, own);
  const session = await openSession(target, launcher, own).catch((error: Error) => {
    const advice = startDateAdvice(error.message);
    if (advice !== undefined) error.message += `\nnote: ${advice}`;
    throw withException(error, exception());
  });
  const statuses: SimulatedSystem['statuses'] = async () =>
    [...(await cluster.views())].map(([node, { role, term, status }]) => {
      const { leader, committed: commitIndex, counters } = status;
      return { node, pid: cluster.node(node).pid, role, term, leader, commitIndex, counters };
    });
  const withLog = (await statuses()).filter(({ commitIndex }) => commitIndex !== undefined);
  return {
    ...session,
    session: (workload) => openSession(target, launcher, { ...context, workload }),
    world,
    statuses,
    loggedProgress: () => new Map(cluster.events.recorder.progress),
    isCaughtUp: (node) => cluster.events.recorder.isCaughtUp(node),
    hasLog: withLog.length === context.nodes.length,
    nodes: [...cluster.nodes.values()],
    linkTraffic: async () => ({ unit: 'byte', sent: simulation.network.sentBytes() }),
    async usage() {
      const disks = [...cluster.nodes].map(
        ([node, { disk }]) =>
          [node, { diskBytes: disk.writtenBytes, fsyncs: disk.fsyncs }] as const,
      );
      return { nodes: withPeerBytes(disks, simulation.network.sentBytes()) };
    },
    traffic: () => simulation.network.traffic,
    protocolEvents: () => cluster.events.finish(),
    patternMatches: () => cluster.events.recorder.matches,
    leads: (node) => cluster.leads(node),
    writeFiles(folder, originNs) {
      cluster.events.write(folder, originNs);
      launcher.writeLog(folder);
    },
  };
}
