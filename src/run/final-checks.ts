/** Runs the checks in `sim.finalChecks` on a simulated cluster of a built-in algorithm. */

import type { Call } from '#packages/core/client/connection';
import { checkBoundedState, probeBoundedState } from '../builtin/checkers/bounded-state.ts';
import { checkCatchUp } from '../builtin/checkers/catch-up.ts';
import { checkReconfiguration } from '../builtin/checkers/reconfiguration.ts';
import type { SimCluster } from '../builtin/sim/index.ts';
import { systems } from '../systems/index.ts';
import { known } from './known.ts';
import type { Core, Stall } from './progress.ts';
import { rolesOf } from './roles.ts';
import { streamIn, type TestSpec } from './spec.ts';

export async function runFinalChecks(
  spec: TestSpec,
  cluster: SimCluster,
  { nodes: servers, clock, signal }: Core,
): Promise<Stall | undefined> {
  const kind = known(systems, 'system', spec.system);
  const healthy = {
    cluster,
    servers,
    roles: rolesOf(spec, cluster.world.nodes),
    canTransfer: kind.offers?.includes('transfer') === true,
    requests: (kind.requests ?? []) as readonly Call[],
    electionTimeoutMs: kind.electionTimeoutMs(spec.systemOptions),
    signal,
  };
  const checks = {
    reconfiguration: kind.offers?.includes('membership') === true && checkReconfiguration,
    // The requests of a user's state machine may add data.
    'bounded-state': kind.ownWorkloads === undefined && checkBoundedState,
    'state-probe': kind.ownWorkloads === undefined && probeBoundedState,
    'catch-up': kind.leaderless !== true && checkCatchUp,
  };
  const random = streamIn(spec)(spec.seed, 'final-checks/run');
  for (const name of spec.sim?.finalChecks ?? []) {
    const [check, fromNs] = [checks[name], clock.nowNs()];
    const failure = check === false || signal.aborted ? undefined : await check(healthy, random);
    if (failure !== undefined) return { ...failure, fromNs, untilNs: clock.nowNs() };
  }
  return undefined;
}
