/** Starts simulated stepped nodes, with the clients and the operator of any adapter. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { World } from '#nemesis/world/world';
import { BadInput, HarnessFailure } from '#packages/core/errors';
import { PortableCluster } from '../../builtin/sim/cluster.ts';
import type { SimulatedContext, SimulatedSystem } from '../../system-kind/simulated-system.ts';
import { electionTimeoutOf } from '../events.ts';
import { isLeaderless } from '../groups.ts';
import { Joins } from '../joins.ts';
import { userOperator } from '../operator.ts';
import { keyValueSession } from '../session.ts';
import type { At, Options, System } from '../system.ts';
import type { Access } from './client.ts';
import { SteppedCluster } from './simulated-cluster.ts';
import type { SteppedSystem } from './system.ts';

/** In election timeouts. */
const firstElection = { poll: 0.1, timeout: 100 };

/** Simulated clients find a node by its name. */
const noAddress = { host: '', port: 0 };

const accessTo = ({ cluster }: SteppedCluster): Access => ({
  open(_, node) {
    const line = PortableCluster.accessTo(cluster).openLine(node);
    return {
      ask: (body, timeoutMs, settle) =>
        line.ask(body, timeoutMs, (answer) => {
          cluster.timeline.touch();
          settle(answer);
        }),
      close: () => line.close(),
    };
  },
  async status({ node }) {
    const status = cluster.node(node).status();
    if (status === undefined) throw new Error(`${node} is not running`);
    return status;
  },
});

function worldOf(
  system: System,
  stepped: SteppedCluster,
  { spares, options }: SimulatedContext,
  at: (node: string) => At,
): World {
  const { cluster, events } = stepped;
  const leaving = new Set<string>();
  const isUp = (node: string): boolean => stepped.node(node).isResponsive;
  const lastLeaders = () =>
    events.recorder.leaders().filter((one) => isUp(one) && !leaving.has(one));
  const leaders = async () => lastLeaders();
  const hooks = {
    joins: new Joins(),
    at,
    prepareSpare: async () => undefined,
    onChange: (node: string) => events.recorder.reconfigure(node),
    setMembers: () => undefined,
    setLeaving: (node: string, isLeaving: boolean) => leaving[isLeaving ? 'add' : 'delete'](node),
    async setOptions(name: string, options: Options | undefined) {
      const node = cluster.node(name);
      node.program = { ...node.program, options: { ...at(name).options, ...options } };
      return node.program.options;
    },
  };
  const { members, damaged } = PortableCluster.accessTo(cluster);
  const t = electionTimeoutOf(system, options as Options);
  const timing = { patienceMs: 10 * t, pauseMs: t / 4, rejoinMs: t };
  const start = (node: string) => cluster.node(node).start();
  return {
    ...cluster.world,
    get nodes() {
      return members.nodes;
    },
    leaders,
    lastLeaders,
    operator:
      spares &&
      userOperator(system, hooks, { members, damaged, spares, leaders, start, isUp }, timing),
  };
}

/** A crash ends the wait too, and then fails the test. */
async function untilLeading(
  { system, file }: SteppedSystem,
  { cluster, program, events }: SteppedCluster,
  { options, seed }: SimulatedContext,
): Promise<void> {
  const pollMs = firstElection.poll * electionTimeoutOf(system, options as Options);
  while (program.exchange.responses === 0) await delay(pollMs);
  for (let waited = 0; waited < firstElection.timeout; waited += firstElection.poll) {
    if (isLeaderless(system) || cluster.ends.length + events.recorder.leaders().length > 0) return;
    await delay(pollMs);
  }
  throw new BadInput(
    `${file}: no node became the leader within ${firstElection.timeout} election timeouts (seed ${seed}).\n` +
      'next: return a `role` effect when a node leads; check `electionTimeoutMs`, or declare `leaderless: true`',
  );
}

const statusesOf = async ({ cluster }: SteppedCluster) =>
  (await cluster.statuses()).map(({ node, pid, role, term, leader, counters }) => ({
    node,
    pid,
    role,
    term,
    leader,
    counters,
    commitIndex: undefined,
  }));

/** Throws BadInput if the cluster does not start. */
export async function startStepped(
  declared: SteppedSystem,
  context: SimulatedContext,
): Promise<SimulatedSystem> {
  const { simulation, options } = context;
  const stepped = new SteppedCluster(declared, context);
  const { cluster, events, program } = stepped;
  const system = { ...declared.system, ...declared.clientSide(accessTo(stepped)) };
  const at = (node: string) => ({ node, options, listen: { client: noAddress } }) as At;
  const world = worldOf(system, stepped, context, at);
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
    at,
  });
  return {
    ...session,
    world,
    nodes: [...stepped.nodes.values()],
    hasLog: false,
    statuses: () => statusesOf(stepped),
    loggedProgress: () => new Map(events.recorder.progress),
    linkTraffic: () => cluster.linkTraffic(),
    async usage() {
      const nodes = [...stepped.nodes].map(([id, { disk }]) => [
        id,
        { ...cluster.node(id).usage, fsyncs: disk.fsyncs },
      ]);
      return { nodes: Object.fromEntries(nodes) };
    },
    // Bytes are counted only for a run folder, and must not change the run.
    traffic: () => ({ ...cluster.counters, bytes: 0 }),
    calm: () => cluster.calm(),
    protocolEvents: () => events.finish(),
    patternMatches: () => events.recorder.matches,
    writeFiles(folder, originNs) {
      events.write(folder, originNs);
      if (program.output !== '') writeFileSync(join(folder, 'program.log'), program.output);
    },
  };
}
