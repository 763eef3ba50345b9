/**
 * The session of a system that only elects. It sends no request, and responds to the workload
 * `election` from the roles that the nodes report.
 */

import { StrikeLog } from '#nemesis/schedule/strikes';
import type { World } from '#nemesis/world/world';
import type { Outcome } from '#packages/core/client/connection';
import type { Invocation } from '#packages/core/history/operation';
import type { Roles } from '#packages/core/roles';
import { soleLeader } from '#workloads/election';
import type { RunningSystem } from '../../system-kind/system.ts';

const failed = (error: string): Outcome => ({ kind: 'fail', error });

function outcomeOf({ f }: Invocation, leaders: readonly string[], faults: StrikeLog): Outcome {
  if (leaders.length === 0) return failed('no node leads');
  const names = leaders.toSorted().join(' and ');
  if (f === soleLeader.f && leaders.length > 1) return failed(`${names} lead at once`);
  // A leader without a quorum could commit nothing, although it still claims to lead.
  const result = leaders.find((node) => faults.reachesQuorum(node));
  return result === undefined
    ? failed(`no leader reaches a quorum, only ${names} without one`)
    : { kind: 'ok', result };
}

/** Returns the parts of a running system that replace its clients, and its evidence of a log. */
export function electionSession(
  given: World,
  rolesOf: (members: readonly string[]) => Roles,
): Pick<RunningSystem, 'world' | 'connect'> {
  const faults = new StrikeLog(given, given, rolesOf);
  const { world } = faults;
  const connect: RunningSystem['connect'] = () => ({
    call: async (call) => outcomeOf(call as Invocation, await world.leaders(), faults),
    close: () => undefined,
  });
  const withoutRequestsAndLog: Partial<Record<keyof RunningSystem, unknown>> = {
    requests: [],
    marker: undefined,
    mayBeWriteOnce: false,
    startClients: undefined,
    lostAnswersUntried: undefined,
    hasLog: false,
    appliedIndices: undefined,
    loggedProgress: undefined,
  };
  return { ...withoutRequestsAndLog, world, connect };
}
