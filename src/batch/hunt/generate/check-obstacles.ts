/**
 * Says why a generated test, or every test of a hunt, cannot have a final check. A final check is
 * an outage or an operation that follows the workload, such as a failover. A `Miss` has the cause
 * and a remedy for the hunt's summary.
 */

import { membership, transfer } from '#nemesis/index';
import { type Miss, notApplicable } from '#packages/core/observation';
import { outageFaultOf } from '../../../run/recovery/outages.ts';
import { usesOneKey } from '../../../run/recovery/sentinel.ts';
import { whyNoStableLeader } from '../../../run/rules/calm-leader.ts';
import { unknownTolerance } from '../../../run/rules/claims.ts';
import { toleranceOf } from '../../../run/rules/traits.ts';
import { electionTimeoutOf } from '../../../run/spec/election-timeout.ts';
import { isExcluded } from '../../../run/spec/possible-faults.ts';
import { rolesOf } from '../../../run/spec/roles.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { type FinalCheck, finalChecks } from '../../../system-kind/tolerance.ts';
import { algorithmOf } from '../../../systems/index.ts';
import type { HuntSubject } from '../subject.ts';
import { upTo } from './sampling.ts';
import { spareOf } from './space.ts';
import type { Strategy } from './strategy.ts';

const tooFewNodes: Miss = { cause: 'the cluster is too small', remedy: 'test more nodes' };

const lacksFault: Miss = {
  cause: 'the hunt does not have the fault of that check',
  remedy: 'declare or select it, if the system supports it',
};

function idleObstacle(spec: TestSpec): Miss | undefined {
  const latencyMs = spec.sim?.network.latencyMs.mean ?? 0;
  const isSlow = latencyMs > Math.max(2, electionTimeoutOf(spec) / 60);
  const slowLinks = {
    cause: 'slow links may cause elections in a correct cluster',
    remedy: 'also hunt without regions and simulator options',
  };
  if (spec.nodes === 1) return tooFewNodes;
  return whyNoStableLeader(spec) ?? (spec.regions !== undefined || isSlow ? slowLinks : undefined);
}

function outageObstacle(spec: TestSpec): Miss | undefined {
  const { value } = toleranceOf(spec) ?? {};
  if (value === undefined) return spec.nodes === 1 ? tooFewNodes : unknownTolerance(spec);
  if (value === 'none' || value === 0)
    return { cause: 'the system tolerates no outage', remedy: 'change `tolerates` if it does' };
  const spare = typeof value === 'number' ? spec.nodes - 1 : spareOf(spec);
  return spare === 0 ? tooFewNodes : undefined;
}

/**
 * Returns why a test cannot have `survivors`, the check that a bare quorum serves a write after the
 * faults. That write needs a key of its own.
 */
function survivorsObstacle(spec: TestSpec): Miss | undefined {
  const remedy = notApplicable;
  if (algorithmOf(spec.system)) return { cause: 'the algorithm is built in', remedy };
  return usesOneKey(spec) ? { cause: 'the workload has a single key', remedy } : undefined;
}

/**
 * Returns why this test cannot have the check in a hunt with these fault kinds, or undefined if it
 * can.
 */
export function obstacleTo(
  check: FinalCheck,
  spec: TestSpec,
  kinds: readonly string[],
): Miss | undefined {
  if (check === 'idle') return idleObstacle(spec);
  if (check === 'transfers' || check === 'reconfiguration') {
    const { kind } = check === 'transfers' ? transfer : membership;
    if (!kinds.includes(kind) || isExcluded(kind, [spec.system])) return lacksFault;
    const { voters, servers } = rolesOf(spec);
    const leaders = voters.filter((node) => servers.includes(node));
    return (check === 'transfers' ? leaders.length > 1 : voters.length > 2)
      ? undefined
      : tooFewNodes;
  }
  // These two checks take nodes away with the fault of another check.
  const outage = check === 'survivors' ? 'failover' : check === 'replication' ? 'pauses' : check;
  return (
    outageObstacle(spec) ??
    (kinds.includes(outageFaultOf(spec, outage) ?? '') ? undefined : lacksFault) ??
    (check === 'survivors' ? survivorsObstacle(spec) : undefined)
  );
}

/** The number of tests that are sampled, which is enough to include all cluster sizes. */
const sampledSeeds = 12;

/** Returns the checks that no test of the hunt can have, each with the reason. */
export function impossibleChecks(subject: HuntSubject, strategy: Strategy): Map<FinalCheck, Miss> {
  const kinds = subject.nemesis ?? strategy.defaultKinds(subject);
  const tests = upTo(sampledSeeds)
    .map((seed) => strategy.generate(subject, seed))
    .toSorted((a, b) => b.nodes - a.nodes);
  return new Map(
    finalChecks.flatMap((check) => {
      const [first, ...others] = tests.map((spec) => obstacleTo(check, spec, kinds));
      return first && others.every(Boolean) ? [[check, first]] : [];
    }),
  );
}
