/** Runs the built-in node program, `src/builtin/node/main.ts`, on a real cluster. */

import { join } from 'node:path';
import { firstOptions } from '#nemesis/upgrade';
import { type Operator, Unavailable } from '#nemesis/world/world';
import type { DevicesOf } from '../../cluster/devices.ts';
import {
  type ClusterAccess,
  type ClusterOptions,
  type Program,
  type RealCluster,
  startCluster,
} from '../../cluster/real-world.ts';
import type { Limits, Timing } from '../consensus/algorithm.ts';
import { byzantineBehavioursOf, rolesIn } from '../consensus/algorithms.ts';
import { control, operate, status, wallTime } from '../node/client.ts';
import { trueClock } from '../node/clock-line.ts';
import type { LogBounds } from '../node/compaction.ts';
import type { NodeConfig } from '../node/config.ts';
import type { Keys } from '../node/keys.ts';
import type { NodeStatus } from '../node/protocol.ts';
import { walFileName } from '../node/wal-files.ts';
import { InProcessClock } from './inner-clock.ts';
import { InProcessDisk } from './inner-disk.ts';
import { type FaultHooks, InProcessFaults } from './inner-faults.ts';
import { compatibleConfig, installedIn } from './installed.ts';
import { createOperator, type OperatorParts } from './operator.ts';

type Settings = Pick<BuiltinProgramOptions, 'options' | 'timing' | 'limits' | 'log' | 'program'>;

export interface BuiltinProgramOptions {
  readonly algorithm: NodeConfig['algorithm'];
  /** The algorithm's own options. */
  readonly options: Readonly<Record<string, unknown>>;
  readonly timing: Timing;
  readonly limits: Limits;
  readonly log?: LogBounds;
  /** A folder with another build of this package for the nodes to run. Defaults to this build. */
  readonly program?: string;
  /** Absolute path of the state machine module. */
  readonly machine?: string;
  /**
   * Returns the settings after an upgrade with the given options, or with options that the system
   * chooses. Absent if upgrades are unsupported.
   */
  readonly upgraded?: (change?: Readonly<Record<string, unknown>>) => Settings;
  readonly seed: number;
  /** Signing keys by node, for algorithms that sign messages. */
  readonly keys?: ReadonlyMap<string, Keys> | undefined;
  /** Write `nodes/<n>/trace.jsonl`. */
  readonly trace: boolean;
}

/** Names a node's build in a mixed-version cluster. Throws BadInput if the build is not found. */
function titleOf(first: Settings, { program }: Settings): string | undefined {
  if (program !== undefined) return installedIn(program).title;
  return first.program === undefined ? undefined : 'this dissent';
}

/** These requests bypass the proxies, so partitions do not affect them. */
const faultHooks: FaultHooks = {
  async faults({ clientListen }, set, timeoutMs) {
    const request = { kind: 'faults', ...(set === undefined ? {} : { set }) } as const;
    const seen = await control(clientListen, request, timeoutMs);
    if (seen.kind !== 'faults') throw new Error(`a node answered ${seen.kind} about its faults`);
    return seen;
  },
  async powerOff({ clientListen }, timeoutMs) {
    const left = await control(clientListen, { kind: 'power-off' }, timeoutMs);
    if (left.kind !== 'power-off') throw new Error(`a node answered ${left.kind} to power-off`);
    return left;
  },
  logFile: ({ dataDir }) => join(dataDir, walFileName),
};

/** Records each node's faults in `injected`, for its next start. */
const innerDevices =
  (injected: Map<string, InProcessFaults>): DevicesOf =>
  (plan, owner) => {
    const faults = new InProcessFaults(plan, faultHooks, owner);
    injected.set(plan.node, faults);
    return {
      clock: new InProcessClock(plan.node, faults),
      disk: new InProcessDisk(plan.node, faults, faultHooks.logFile(plan)),
      liar: faults,
      resumed: () => faults.deliver(),
    };
  };

function operatorOf(cluster: ClusterAccess, reconfigure: OperatorParts['reconfigure']): Operator {
  const { members, damaged } = cluster;
  const unused = [...cluster.spares];
  return createOperator({
    members,
    damaged,
    leaders: () => cluster.leaders(),
    reconfigure,
    time: wallTime,
    async startSpare() {
      const node = unused.shift();
      if (node === undefined) throw new Unavailable('no new node is left that could join');
      await cluster.start(node);
      return node;
    },
    ask: (node, request, timeoutMs) =>
      operate(cluster.planOf(node).clientProxy, request, timeoutMs),
  });
}

/** Writes each node's configuration next to its log, and asks nodes for their status. */
export function builtinProgram(program: BuiltinProgramOptions): Program<NodeStatus> {
  const { algorithm, machine, seed, trace, upgraded } = program;
  const changed = new Map<string, Settings>();
  const haveRun = new Set<string>();
  const injected = new Map<string, InProcessFaults>();
  const reconfigure: OperatorParts['reconfigure'] = (node, options) => {
    if (options === 'first' || upgraded === undefined) {
      changed.delete(node);
      return firstOptions;
    }
    const settings = upgraded(options === 'others' ? undefined : options);
    const { options: its, limits } = settings;
    const build = titleOf(program, settings);
    changed.set(node, settings);
    return { ...(build === undefined ? {} : { program: build }), ...its, ...limits };
  };
  return {
    async command(plan, members, spares = []) {
      const at = plan.machine;
      const settings = changed.get(plan.node) ?? program;
      const { options, timing, limits, log } = settings;
      const other = settings.program === undefined ? undefined : installedIn(settings.program);
      const keys = program.keys?.get(plan.node);
      const config: NodeConfig = {
        algorithm,
        self: plan.node,
        members,
        ...(spares.length === 0 ? {} : { spares }),
        peerListen: plan.peerListen,
        peers: plan.peers,
        clientListen: plan.clientListen,
        dataDir: at.path(plan.dataDir),
        ...(haveRun.has(plan.node) ? { hasRun: true } : {}),
        ...(trace ? { traceFile: at.path(plan.traceFile) } : {}),
        timing,
        limits,
        ...(log === undefined ? {} : { log }),
        ...(machine === undefined ? {} : { machine }),
        ...(keys && { keys }),
        seed,
        faults: injected.get(plan.node)?.wanted ?? { clock: trueClock, troubles: [] },
        options,
      };
      const file = join(plan.folder, 'config.json');
      const nodeConfig = other === undefined ? config : compatibleConfig(config);
      await at.write(file, `${JSON.stringify(nodeConfig, null, 2)}\n`);
      const mainFile = other?.mainFile ?? (await at.mainFile('#src/builtin/node/main'));
      return { file: at.node, args: [mainFile, at.path(file)] };
    },
    async probe(plan, timeoutMs) {
      const seen = await status(plan.clientListen, timeoutMs);
      haveRun.add(plan.node);
      return seen;
    },
    operator: (cluster) => operatorOf(cluster, reconfigure),
    rolesOf: (members) => rolesIn(program, members),
    devices: innerDevices(injected),
  };
}

/** Starts a cluster of built-in nodes. Throws as `startCluster` does. */
export const createRealCluster = (
  options: Omit<ClusterOptions<NodeStatus>, 'program'> & BuiltinProgramOptions,
): Promise<RealCluster<NodeStatus>> =>
  startCluster({
    ...options,
    program: { ...builtinProgram(options), lying: byzantineBehavioursOf(options, options.nodes) },
  });
