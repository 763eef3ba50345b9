/** The one rule on progress while faults last. */

import { faults } from '#nemesis/index';
import { attemptTimeoutMs } from '#packages/core/client/retries';
import { quotedError } from '#packages/core/metrics/client-errors';
import type { PlayedFault } from '#packages/core/metrics/connectivity';
import { faultWindowsOf, playedFaultsOf } from '#packages/core/metrics/fault-windows';
import { type Standstill, standstills } from '#packages/core/metrics/standstills';
import { stallMsOf } from '../../system-kind/stall.ts';
import { algorithmOf, systems } from '../../systems/index.ts';
import { membersAt } from '../execute/member-marks.ts';
import { phaseStartNs } from '../execute/phase-marks.ts';
import { workloadOf } from '../folder/recorded.ts';
import { nodesOf } from '../spec/build-spec.ts';
import { rolesOf } from '../spec/roles.ts';
import { alwaysWrites } from './activity.ts';
import { failedHeal } from './external-causes.ts';
import type { Evidence, Rule, Violation } from './rule.ts';
import { healedClusterServes } from './service.ts';

/** A fault that stops its nodes counts as a kill, whatever its kind. */
const asKillIfStopping = ({ kind, ...fault }: PlayedFault): PlayedFault =>
  kind === undefined || faults.get(kind)?.stopsNodes === true ? fault : { kind, ...fault };

/**
 * A leader that is shutting down may refuse requests and still send heartbeats, so no quorum is
 * healthy until it has exited.
 */
const shutdownsIn = (history: Evidence['history'], nodes: readonly string[]): PlayedFault[] =>
  faultWindowsOf(history).flatMap(({ strikes = [], outcome }) =>
    strikes
      .filter(({ kind }) => kind === 'stopping')
      .map(({ kind, startNs, endNs }) => ({
        kind,
        startNs,
        endNs,
        outcome,
        resolved: membersAt(history, nodes, startNs),
      })),
  );

/**
 * Peers that reconnect with exponential backoff may wait about as long as a fault lasted, so a
 * stall counts only if it outlasts that. `stallsOver` finds the stalls of a given length.
 */
function outlastsBackoff(
  { fromNs, untilNs }: Standstill,
  played: readonly PlayedFault[],
  stallsOver: (limitMs: number) => readonly Standstill[],
): boolean {
  const reconnectedNs = played
    .filter(({ endNs, outcome }) => outcome.kind === 'installed' && endNs <= fromNs)
    .reduce((latest, { startNs, endNs }) => Math.max(latest, endNs + (endNs - startNs)), 0);
  return (
    reconnectedNs <= untilNs ||
    stallsOver((reconnectedNs - fromNs) / 1e6).some(
      (longer) => longer.fromNs < untilNs && longer.untilNs > fromNs,
    )
  );
}

/**
 * Returns how long a healthy quorum may stall: a time that scales with the election timeout, and at
 * most the recovery timeout.
 */
export function stallLimitMs(spec: Evidence['spec']): number {
  const timeoutMs = systems.get(spec.system)?.electionTimeoutMs(spec.systemOptions);
  return Math.min(spec.recoveryTimeoutMs, stallMsOf(timeoutMs, 'lenient'));
}

/**
 * Intervals of stable faults in which a healthy, connected majority had requests and served none.
 */
function stallsUnderFaults(evidence: Evidence): Violation[] {
  const { history, spec, traits } = evidence;
  // A partition that was not healed lasts longer than the history says.
  if (failedHeal(history) !== undefined) return [];
  // An episode may lose or delay any message, so no quorum is known to be connected.
  if (spec.episode) return [];
  const limitMs = stallLimitMs(spec);
  const endNs = phaseStartNs(history, 'heal') ?? history.at(-1)?.time ?? 0;
  const nodes = nodesOf(spec);
  const played = playedFaultsOf(history);
  const disturbances = [...played.map(asKillIfStopping), ...shutdownsIn(history, nodes)];
  const isProgram = algorithmOf(spec.system) === undefined;
  const setting = limitMs < spec.recoveryTimeoutMs ? '`electionTimeoutMs`' : '--recovery-timeout';
  const stallsOver = (ms: number): readonly Standstill[] =>
    standstills(history, disturbances, {
      nodes,
      membersAt: (ns) => membersAt(history, nodes, ns),
      rolesOf: (members) => rolesOf(spec, members),
      limitMs: ms,
      // An open loop overloads the system on purpose. The failures of a custom workload may be
      // valid responses, such as "sold out".
      separatesWrites: spec.openLoop === undefined && alwaysWrites(spec, workloadOf({ spec })),
      endNs,
      attemptMs: spec.sim?.clients.attemptTimeoutMs ?? attemptTimeoutMs,
    });
  const absent = (core: readonly string[], ns: number): string[] =>
    membersAt(history, nodes, ns).filter((node) => !core.includes(node));
  // No design explains a stall that outlasts the outage.
  const advice = (): string =>
    healedClusterServes.check(evidence).length > 0 ? '' : traits.toleranceAdvice;
  return stallsOver(limitMs)
    .filter(({ core, fromNs }) => !traits.excuses(absent(core, fromNs)))
    .filter((stall) => !isProgram || outlastsBackoff(stall, played, stallsOver))
    .map(({ core, fromNs, untilNs, asked, only, error }) => ({
      fromNs,
      untilNs,
      only,
      explanation:
        `${core.join(', ')} ${core.length === 1 ? 'was healthy' : 'were healthy and connected'} from ${(fromNs / 1e9).toFixed(1)} to ${(untilNs / 1e9).toFixed(1)} s, ` +
        `but completed none of ${asked} ${only ?? 'requests'}${error === undefined ? '' : `: ${quotedError(error)}`}` +
        (isProgram ? ` (limit: ${limitMs / 1000} s, from ${setting})` : '') +
        (absent(core, fromNs).length > 0 ? advice() : ''),
    }));
}

export const calmMajorityServes: Rule = {
  name: 'calm-majority-serves',
  requires:
    'During the workload, neither reads nor writes [stall](liveness.md#during-faults) while a quorum is healthy.',
  assumes: 'Once peers have reconnected, a quorum serves within 30 times `electionTimeoutMs`.',
  otherwise: 'liveness failure',
  check: stallsUnderFaults,
};
