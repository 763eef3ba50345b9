/**
 * Creates a cluster's node processes and wires up their kill, pause, clock, disk and power faults.
 */

import type { DamagedNodes } from '#nemesis/world/damaged-nodes';
import { type LyingNode, type LyingNodes, liesOf } from '#nemesis/world/lying-nodes';
import type { Meters } from '#nemesis/world/meters';
import { all } from '#nemesis/world/serial';
import type { Node, World } from '#nemesis/world/world';
import type { Support } from './clock-support.ts';
import { clocksOf, type NodeClock } from './clocks.ts';
import type { DevicesOf, NodeDevices } from './devices.ts';
import { type DiskNode, disksOf, type NodeDisk } from './disks.ts';
import type { Doubts } from './doubts.ts';
import { FolderDisk } from './folder-disk.ts';
import type { Folders } from './folders.ts';
import { isServedByOthers } from './foreign-server.ts';
import { limits } from './limits.ts';
import type { NodeCommand, OnNodeReady } from './machine.ts';
import type { NetworkPower } from './network/network.ts';
import { type NodeExit, NodeProcess } from './node-process.ts';
import type { ExternalClock } from './outer-clock.ts';
import { createExternalClock } from './outer-clocks.ts';
import { ownedProcesses, type PowerOff } from './owned-processes.ts';
import type { ClusterPlan, NodePlan } from './plan.ts';
import { StrayFiles } from './stray-files.ts';

export interface NodesParts {
  readonly plan: ClusterPlan;
  readonly power?: NetworkPower | undefined;
  readonly damaged: DamagedNodes;
  /** Determines which sectors of a torn write survive. */
  readonly seed: number;
  /** undefined: clock and disk faults are applied from outside. */
  readonly devices: DevicesOf | undefined;
  /** The Byzantine behaviours that the nodes support. Default: none. */
  readonly lying?: Omit<LyingNodes, 'nodeOf'> | undefined;
  /** The clock mechanism for nodes without `devices`; undefined disables clock faults. */
  readonly clock: Support | undefined;
  /** The data folders of nodes without `devices`; undefined disables disk faults. */
  readonly folders: Folders | undefined;
  readonly doubts?: Doubts | undefined;
  readonly command: (nodePlan: NodePlan) => Promise<NodeCommand>;
  readonly probe: (nodePlan: NodePlan, timeoutMs: number) => Promise<unknown>;
  /** Whether the node was removed from the cluster, in which case its exit is expected. */
  readonly hasLeft?: (node: Node, exitCode: number | null) => boolean;
  /** Explains the exit of a new node that could not join. */
  readonly failedJoin?: (
    node: Node,
    code: number | null,
    lines: readonly string[],
  ) => string | undefined;
  readonly nowNs: () => number;
  readonly readyTimeoutMs: (node: Node) => number | undefined;
  /** Called when a node exits without the harness having terminated it. */
  readonly onExit: (exit: NodeExit) => void;
  readonly onNodeReady?: OnNodeReady | undefined;
}

export interface Nodes {
  /** Not started yet. */
  readonly children: ReadonlyMap<Node, NodeProcess>;
  readonly processes: World['processes'];
  readonly clocks: World['clocks'];
  readonly disks: World['disks'];
  readonly lies: World['lies'];
  readonly meters: Meters;
  /** Deletes the data of a node that is down. */
  readonly wipe: (node: Node) => Promise<void>;
  /** Removes the files that exited nodes leave outside their folders. */
  readonly cleanUp: () => Promise<void>;
  /** Crashes that no fault explains, in chronological order. */
  readonly exits: readonly NodeExit[];
}

const noHooks =
  'the program on these nodes offers no way to change its clock, its disk or its power';

export function createNodes(parts: NodesParts): Nodes {
  const { plan, seed, devices, folders } = parts;
  const exits: NodeExit[] = [];
  const children = new Map<Node, NodeProcess>();
  const clocks = new Map<Node, NodeClock>();
  const externalClocks: ExternalClock[] = [];
  const diskNodes = new Map<Node, DiskNode>();
  const foreignServers = new Set<Node>();
  const byzantineNodes = new Map<Node, LyingNode>();
  for (const [node, nodePlan] of plan.nodes) {
    const hooks = devices?.(nodePlan, () => child);
    const externalClock = hooks
      ? undefined
      : createExternalClock(parts.clock, node, nodePlan.folder, () => child);
    const disk = hooks?.disk ?? externalDisk(parts, nodePlan, () => child.pid);
    let lateRestart: Promise<void> = Promise.resolve();
    const child: NodeProcess = createNode(
      parts,
      nodePlan,
      { hooks, clock: externalClock, disk, foreignServers },
      (exit) => {
        if (exit.expected === undefined) exits.push(exit);
        parts.onExit(exit);
        // A server may take seconds to abort. If it then does not come back, the final phase
        // reports that.
        if (hooks === undefined) lateRestart = restartIfHealed(node).catch(() => undefined);
      },
    );
    children.set(node, child);
    if (hooks !== undefined) byzantineNodes.set(node, hooks.liar);
    const clock = hooks?.clock ?? externalClock;
    if (clock !== undefined) clocks.set(node, clock);
    if (externalClock !== undefined) externalClocks.push(externalClock);
    if (disk === undefined) continue;
    diskNodes.set(node, {
      disk,
      child,
      restart: () => lateRestart.then(() => restart(node, child, processes)),
    });
  }
  const disks = disksOf(diskNodes, seed, noHooks, parts.damaged);
  // Decided up front, so that an unsupported power loss does not kill the process.
  const powerOff =
    diskNodes.size === 0 ? noHooks : (folders?.reason ?? withNetwork(disks.powerOff, parts.power));
  /** A paused or slow node may crash from a disk error only after the fault has healed. */
  async function restartIfHealed(node: Node): Promise<void> {
    const child = children.get(node);
    const isHealed = diskNodes.get(node)?.disk.isFailing === false;
    if (child !== undefined && isHealed) await restart(node, child, processes);
  }
  const processes = ownedProcesses(children, powerOff, restartIfHealed);
  const noClocks = parts.clock?.kind === 'none' ? parts.clock.reason : noHooks;
  return {
    children,
    processes,
    clocks: clocksOf(clocks, noClocks),
    disks: disks.world,
    meters: metersOf(diskNodes, clocks, foreignServers),
    lies: parts.lying && liesOf({ ...parts.lying, nodeOf: nodeIn(byzantineNodes) }),
    wipe: (node) => wipe(plan, folders, node),
    cleanUp: () => all(externalClocks.map((externalClock) => externalClock.cleanUp())),
    exits,
  };
}

const metersOf = (
  disks: ReadonlyMap<Node, DiskNode>,
  clocks: ReadonlyMap<Node, NodeClock>,
  foreignServers: ReadonlySet<Node>,
): Meters => ({
  hasForeignServer: (node) => foreignServers.has(node),
  hasReadClock: async (node) => clocks.get(node)?.wasRead?.(),
  timers: (node) => clocks.get(node)?.timers?.(),
  disk: async (node) => disks.get(node)?.disk.read(),
  strayFiles: async (node) => disks.get(node)?.disk.strayFiles?.(),
});

/** The disk stops first, because a triggered power loss must not wait for the network. */
function withNetwork(diskOff: PowerOff, network: NetworkPower | undefined): PowerOff {
  if (network === undefined) return diskOff;
  return async (node, unsynced) => {
    const discardUnsynced = await diskOff(node, unsynced);
    // A failure is reported only after `discardUnsynced`, which also unblocks the disk.
    const silencing = network.off(node);
    await silencing.catch(() => undefined);
    return async () => {
      const loss = await discardUnsynced();
      const dropConnections = await silencing;
      return `${loss}; half-open connections: ${await dropConnections()}`;
    };
  };
}

const nodeIn =
  (byzantineNodes: ReadonlyMap<Node, LyingNode>) =>
  (node: Node): LyingNode => {
    const found = byzantineNodes.get(node);
    if (found === undefined) throw new RangeError(`no such node: ${node}`);
    return found;
  };

/** The disk of a program without hooks; undefined if disk faults are unsupported. */
function externalDisk(
  { folders, doubts }: NodesParts,
  nodePlan: NodePlan,
  pid: () => number | undefined,
): FolderDisk | undefined {
  if (folders === undefined) return undefined;
  const reason = folders.reason ?? `there is no folder for ${nodePlan.node}`;
  const strays = doubts?.strayFiles ? new StrayFiles(nodePlan, pid) : undefined;
  return new FolderDisk(nodePlan, folders.folder(nodePlan.node) ?? reason, strays);
}

async function wipe(plan: ClusterPlan, folders: Folders | undefined, node: Node): Promise<void> {
  const nodePlan = plan.nodes.get(node);
  if (nodePlan === undefined) throw new RangeError(`no such node: ${node}`);
  const folder = folders?.folder(node);
  if (folder === undefined) await nodePlan.machine.remove(nodePlan.dataDir);
  else await new FolderDisk(nodePlan, folder).wipe();
}

/** The parts of a node that faults act on. */
interface FaultTargets {
  readonly hooks: NodeDevices | undefined;
  readonly clock: ExternalClock | undefined;
  readonly disk: NodeDisk | undefined;
  /** Receives the node if faults cannot reach its server. */
  readonly foreignServers: Set<Node>;
}

function createNode(
  parts: NodesParts,
  nodePlan: NodePlan,
  { hooks, clock, disk, foreignServers }: FaultTargets,
  onUnexpectedExit: (exit: NodeExit) => void,
): NodeProcess {
  const { node, machine, dataDir, logFile } = nodePlan;
  const { damaged, command, probe, hasLeft, failedJoin, nowNs, readyTimeoutMs, onNodeReady } =
    parts;
  let nodeCommand: NodeCommand;
  const child: NodeProcess = new NodeProcess({
    node,
    command: async () => {
      await machine.makeFolder(dataDir);
      await disk?.starting?.();
      nodeCommand = await command(nodePlan);
      return clock === undefined
        ? nodeCommand
        : { ...nodeCommand, env: await clock.environment(nodeCommand.env ?? {}) };
    },
    logFile,
    machine,
    async probe(timeoutMs) {
      // Set the clock before the node serves, and again once it is ready: the launched process may
      // be a wrapper that spawns the server.
      await clock?.started();
      const status = await probe(nodePlan, timeoutMs);
      await clock?.ready();
      await disk?.ready?.(nodeCommand);
      const pid = parts.doubts?.foreignServer ? child.pid : undefined;
      if (pid && (await isServedByOthers(pid, nodePlan.clientListen.port)))
        foreignServers.add(node);
      return status;
    },
    nowNs,
    async expected(code, lines) {
      if (hasLeft?.(node, code))
        return { kind: 'lost', line: 'it ended after it had been removed from the members' };
      const ofDisk = await disk?.expectedExit(code, lines, damaged.has(node));
      if (ofDisk !== undefined) return ofDisk;
      const line = failedJoin?.(node, code, lines);
      return line === undefined ? undefined : { kind: 'stopped', line, isJoin: true };
    },
    onUnexpectedExit,
    onNodeReady,
    onResumed: async () => hooks?.resumed(),
    readyTimeoutMs: readyTimeoutMs(node) ?? limits.nodeReady,
  });
  return child;
}

/** Restarts a node that crashed from an injected disk error, unless another fault keeps it down. */
async function restart(
  node: Node,
  child: NodeProcess,
  processes: World['processes'],
): Promise<void> {
  const exit = await child.expectedExit();
  if (exit?.kind !== 'stopped' || exit.isJoin) return;
  // Killing a crashed node marks it as killed, so the release restarts it.
  await processes.kill('restart after a disk error', node);
  await processes.release('restart after a disk error');
}
