/** Runs the checks in `sim.finalChecks` on a simulated cluster of a built-in algorithm. */

import type { Call } from '#packages/core/client/connection';
import { defaultSimOptions } from '../../sim/test-options.ts';
import { streamIn, type TestSpec } from '../../system-kind/spec.ts';
import type { Core, Stall } from '../../system-kind/stall.ts';
import type { SystemKind } from '../../system-kind/system.ts';
import { checkBoundedState, probeBoundedState } from '../checkers/bounded-state.ts';
import { checkCanary, plantCanary } from '../checkers/canary.ts';
import { checkCatchUp } from '../checkers/catch-up.ts';
import { checkUnderLoad } from '../checkers/under-load.ts';
import type { SimulatedTest } from './stage.ts';

/**
 * With slower links or disks, a correct follower may never catch up with clients that keep writing.
 */
export function isFast({ sim = defaultSimOptions, systemOptions }: TestSpec): boolean {
  const t = Number(systemOptions['electionTimeoutMs']);
  const { network, disk, healsBandwidth } = sim;
  const isLimited =
    healsBandwidth !== true && (network.bytesPerSecond ?? disk.bytesPerSecond) !== undefined;
  const slowestMs = Math.max(network.latencyMs.mean, disk.fsyncMs.mean, disk.snapshotMs ?? 0);
  return !isLimited && slowestMs <= t / 60;
}

/**
 * The requests of a user's state machine may add data, and a register without a log keeps its
 * history.
 */
const canForget = ({ ownWorkloads, leaderless }: SystemKind): boolean =>
  ownWorkloads === undefined && leaderless !== true;

/** Starts what the checks need before the test's faults. */
export function prepareFinalChecks({ spec, kind, cluster, nodes, rolesOf }: SimulatedTest): void {
  if (spec.sim?.finalChecks?.includes('canary') !== true || !canForget(kind)) return;
  const [server = ''] = rolesOf(nodes).servers;
  void plantCanary(cluster, (kind.requests ?? []) as readonly Call[], server, spec.time * 1000);
}

export async function runFinalChecks(
  { spec, kind, cluster, rolesOf, evidence }: SimulatedTest,
  { nodes: servers, clock, signal }: Core,
): Promise<Stall | undefined> {
  const healthy = {
    cluster,
    servers,
    roles: rolesOf(cluster.world.nodes),
    canTransfer: kind.offers?.includes('transfer') === true,
    requests: (kind.requests ?? []) as readonly Call[],
    electionTimeoutMs: kind.electionTimeoutMs(spec.systemOptions),
    signal,
  };
  const checks = {
    // The driver runs it, as for every system.
    reconfiguration: false as const,
    // The requests of a user's state machine may add data.
    'bounded-state': kind.ownWorkloads === undefined && checkBoundedState,
    'state-probe': kind.ownWorkloads === undefined && probeBoundedState,
    'catch-up': kind.leaderless !== true && checkCatchUp,
    canary: canForget(kind) && checkCanary,
    'under-load': kind.leaderless !== true && isFast(spec) && checkUnderLoad,
  };
  const random = streamIn(spec)(spec.seed, 'final-checks/run');
  for (const name of spec.sim?.finalChecks ?? []) {
    const [check, fromNs] = [checks[name], clock.nowNs()];
    if (check === false || signal.aborted) continue;
    evidence[name] = 0;
    const noteEvidence = (): void => {
      evidence[name] = 1;
    };
    const failure = await check({ ...healthy, noteEvidence }, random);
    if (failure !== undefined) return { ...failure, fromNs, untilNs: clock.nowNs() };
  }
  return undefined;
}
