/** Maelstrom nodes in a simulation, on the same message router and services as real ones. */

import { existsSync } from 'node:fs';
import { DamagedNodes } from '#nemesis/world/damaged-nodes';
import { MembersInForce } from '#nemesis/world/members-in-force';
import { outside } from '../sim/runtime/kernel/running.ts';
import type { Simulation } from '../sim/runtime/kernel/simulation.ts';
import { ProgramNode } from '../sim/runtime/node.ts';
import { programFaults } from '../sim/runtime/program-faults.ts';
import { SimulatedEvents } from '../system-kind/events/simulated-events.ts';
import type { SimulatedContext, SimulatedSystem } from '../system-kind/simulated-system.ts';
import { startCluster } from './cluster.ts';
import { eventSourcesIn, logRulesIn, observationsOf } from './events.ts';
import { type MessageHooks, messageHooksFor } from './message-events.ts';
import type { Network } from './network.ts';
import { dataDirVariable, type Runtime, stdoutReader } from './node.ts';
import { clusterOptions, electionTimeoutOf, type Settings } from './options.ts';
import type { Message } from './protocol.ts';
import { writeRunFiles } from './run-files.ts';
import type { Timers } from './timers.ts';
import { simulatedTransport } from './transport/simulated.ts';
import { decisionProbes } from './workloads/consensus.ts';

const timersOf = ({ timeline }: Simulation): Timers => ({
  nowNs: () => timeline.nowNs(),
  after(ms, run) {
    const wake = timeline.at(timeline.nowNs() + ms * 1e6, run);
    return () => wake.cancel();
  },
});

/** As on real processes, a bare name in `--bin` is a file in the working directory. */
function commandOf({ bin, args, adapter }: Settings) {
  const isLocal = !adapter && !bin.includes('/') && outside(() => existsSync(bin));
  const words = [isLocal ? `./${bin}` : bin, ...args];
  return { words, cwd: adapter?.cwd ?? process.cwd(), env: {}, hasInput: true };
}

function messageHooks(
  { simulation: { record, network }, options, print, nodes }: SimulatedContext,
  events: SimulatedEvents,
): MessageHooks {
  const messages = events.sink && messageHooksFor(events.sink, nodes);
  const { logNetSend, logNetRecv, adapter } = options as Settings;
  const deliveries = new WeakMap<object, () => void>();
  const onSend = (message: Message, from: string): void => {
    messages?.onSend(message, from, events.hasStoppedWithin(from, drainMs));
    const { src, dest, body } = message;
    if (nodes.includes(dest)) network.onSend?.(from);
    const isPeer = src === from && nodes.includes(src) && nodes.includes(dest);
    const capture = adapter && isPeer ? network.capture : undefined;
    if (record || capture) {
      const text = JSON.stringify(body);
      const captured = capture?.add({ from, to: dest }, Buffer.from(text));
      const onDelivery = record?.(src, 'message', text, { to: dest, ...captured });
      const write = captured?.write;
      deliveries.set(body, () => {
        onDelivery?.();
        if (write !== undefined) capture?.delivered(write, Buffer.byteLength(text));
      });
    }
    if (logNetSend) print?.('send', JSON.stringify(message));
  };
  const onReceive = (message: Message): void => {
    messages?.onReceive(message);
    deliveries.get(message.body)?.();
    // A duplicate must not move the arrival of its original.
    deliveries.delete(message.body);
    if (logNetRecv) print?.('recv', JSON.stringify(message));
  };
  return { onSend, onReceive };
}

/** After the last output of a process has arrived, and before the next process can write. */
const drainMs = 1;

function startNodeIn(
  context: SimulatedContext,
  events: SimulatedEvents | undefined,
  nodes: Map<string, ProgramNode>,
  isStarting: () => boolean,
): Runtime['startNode'] {
  const { simulation, print } = context;
  const { logStderr, durable } = context.options as Settings;
  const command = commandOf(context.options as Settings);
  const mayIgnorePanics = logRulesIn((context.options as Settings).events).ignore.length > 0;
  return async (name, { onLine, onExit, onStop, ready }) => {
    const dataDir = `/dissent-sim/${name}/data`;
    let stdout = stdoutReader(onLine);
    const dropUnfinishedLine = (): void => {
      stdout = stdoutReader(onLine);
    };
    const node = new ProgramNode(simulation, name, {
      async command() {
        events?.recorder.started(name);
        return durable ? { ...command, env: { [dataDirVariable]: dataDir } } : command;
      },
      ready,
      mayIgnorePanics,
      onStdout: (text) => stdout.write(text),
      onLine(line) {
        events?.recorder.line(name, line);
        if (logStderr && line.trim() !== '') print?.(name, line);
      },
      onStop(timeNs) {
        events?.stopped(name, timeNs);
        if (durable) timersOf(simulation).after(drainMs, dropUnfinishedLine);
        onStop();
      },
      onEnd(end) {
        // The node's last output may explain its end, so that is read first.
        if (isStarting()) timersOf(simulation).after(drainMs, () => onExit([end.error]));
        context.onEnd(end);
      },
    });
    if (durable) node.disk.mount(dataDir, node.disk.data);
    nodes.set(name, node);
    await node.start();
    return {
      deliver: (message) => node.write(`${JSON.stringify(message)}\n`),
      unfinishedLine: () => stdout.unfinishedLine(),
      usage: () => (durable ? { diskBytes: node.disk.writtenBytes, fsyncs: node.disk.fsyncs } : {}),
      stop: async () => undefined,
    };
  };
}

/**
 * Throws BadInput if a node does not respond to `init`, and Undecided if it cannot be simulated.
 */
export async function startMaelstrom(context: SimulatedContext): Promise<SimulatedSystem> {
  const { simulation, seed, signal } = context;
  const options = context.options as Settings;
  const sources = eventSourcesIn(options.events, options.tolerates, context.inferred);
  const events = new SimulatedEvents(
    context,
    sources ?? { patterns: [] },
    electionTimeoutOf(options),
  );
  const nodes = new Map<string, ProgramNode>();
  const damaged = new DamagedNodes(new MembersInForce(context.nodes));
  const { processes, clocks, disks, meters } = programFaults(simulation, nodes, damaged);
  let stopped: Network | undefined;
  let isStarting = true;
  const cluster = await startCluster({
    nodes: context.nodes,
    seed,
    signal,
    startNode: startNodeIn(context, sources && events, nodes, () => isStarting),
    faults: { processes, clocks, disks, meters },
    leaders: () => events.recorder.leaders(),
    timers: timersOf(simulation),
    transport: options.adapter && simulatedTransport(simulation, seed),
    ...clusterOptions(options),
    isJournaled: simulation.record !== undefined,
    ...messageHooks(context, events),
    onStopped(network) {
      stopped = network;
    },
    onExit: () => undefined,
    onBadInput: (error) => simulation.abort(error),
  });
  isStarting = false;
  return {
    nodes: [...nodes.values()],
    world: cluster.world,
    connect: (node) => cluster.connect(node),
    ...decisionProbes,
    protocolEvents: () => events.finish(),
    ...(options.adapter && observationsOf(events.recorder)),
    statuses: async () => [],
    usage: cluster.usage,
    linkTraffic: () => cluster.linkTraffic(),
    traffic: () => ({ messages: cluster.messagesBetweenNodes(), bytes: 0 }),
    writeFiles(folder, originNs) {
      events.write(folder, originNs);
      if (stopped) writeRunFiles(folder, context.nodes, stopped);
    },
    [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose](),
  };
}
