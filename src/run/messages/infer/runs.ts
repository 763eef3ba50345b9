/** The runs whose messages show a mapping, for `dissent adapter` and for hunts. */

import { huntSpaceOf } from '../../../adapter/hunt-space.ts';
import { earlySnapshots } from '../../../adapter/snapshot-options.ts';
import type { Options } from '../../../adapter/system.ts';
import type { SystemKind } from '../../../system-kind/system.ts';
import { adapterOf } from '../../../systems/index.ts';
import type { SimulatedRun } from '../../execute/simulated-run.ts';
import { buildSpec, type TestRequest } from '../../spec/build-spec.ts';
import { isExcluded } from '../../spec/possible-faults.ts';
import type { TestSpec } from '../../spec/spec.ts';
import type { LiveFormat } from '../live.ts';
import { type Proposal, proposalFor, proposalForBoth, sizeOf } from '../propose/propose.ts';

interface Plan {
  /** In seconds. */
  readonly time: number;
  readonly schedule: NonNullable<TestRequest['schedule']>;
  /** The options that differ from the adapter's. */
  readonly systemOptions?: Options | undefined;
}

export type PlanOf = (kind: SystemKind, options: unknown, nodes: number) => Plan;

/** No faults. */
export const calmOf: PlanOf = (kind, options) => ({
  time: Math.max(1, Math.ceil(kind.electionTimeoutMs(options) / 1000)),
  schedule: [],
});

/**
 * Isolates each node in turn, since the adapter may not tell who leads. So a follower falls behind,
 * and returns when its leader is isolated with uncommitted entries. The messages then include later
 * candidacies, rejections, a conflicting log and perhaps a snapshot.
 */
function failoversOf(kind: SystemKind, options: unknown, nodes: number): Plan {
  const forMs = Math.ceil(Math.max(1000, 4 * kind.electionTimeoutMs(options)));
  const fault = ['partition', 'pause', 'kill'].find((name) => !isExcluded(name, [kind.name]));
  if (fault === undefined) return { time: 3, schedule: [] };
  const schedule = Array.from({ length: nodes }, (_, i) => ({
    at: 1000 + i * forMs,
    for: forMs,
    target: `n${i + 1}`,
    fault: { kind: fault },
  }));
  return { time: 1 + Math.ceil(((nodes + 0.25) * forMs) / 1000), schedule };
}

/** The failovers of a cluster in which every node runs the build that `upgrade` names. */
const upgradedOf: PlanOf = (kind, options, nodes) => ({
  ...failoversOf(kind, options, nodes),
  systemOptions: adapterOf(kind.name)?.upgrade,
});

const duels = 4;

/**
 * After the failovers, repeatedly delays all messages beyond the election timeout. Several nodes
 * then campaign in one round, and the acceptors show which of them wins a tie.
 */
function duelsOf(kind: SystemKind, options: unknown, nodes: number): Plan {
  const { time, schedule } = failoversOf(kind, options, nodes);
  const timeoutMs = Math.ceil(kind.electionTimeoutMs(options));
  const fault = {
    kind: 'slow-link',
    direction: 'out',
    latencyMs: 2 * timeoutMs,
    jitterMs: timeoutMs,
  };
  const periodMs = 8 * timeoutMs;
  const delays = Array.from({ length: duels }, (_, i) => ({
    at: 1000 * time + i * periodMs,
    for: periodMs / 2,
    target: 'all',
    fault,
  }));
  return { time: time + Math.ceil((duels * periodMs) / 1000), schedule: [...schedule, ...delays] };
}

/** Returns the test of a plan, with options under which nodes take snapshots early. */
export function failoverSpec(
  kind: SystemKind,
  base: TestRequest & { nodes: number },
  options: Options,
  planOf: PlanOf,
): TestSpec {
  const sim = { ...Object(base.sim), shortFinalPhase: true };
  const adapter = adapterOf(kind.name);
  const lowered = adapter && earlySnapshots(huntSpaceOf(adapter, options), options);
  const plan = planOf(kind, options, base.nodes);
  const systemOptions = { ...lowered, ...Object(base.systemOptions), ...plan.systemOptions };
  return buildSpec({ ...base, ...plan, sim, systemOptions }, 1);
}

type Trial = Pick<SimulatedRun, 'captured' | 'ends'>;

const hasCrashed = ({ ends }: Trial): boolean => ends.some(({ cause }) => cause === 'system');

async function proposalOfFirstBuild<Run extends Trial>(
  first: Proposal,
  format: LiveFormat,
  run: (planOf: PlanOf) => Promise<Run>,
): Promise<{ readonly best: Proposal; readonly last: Run }> {
  const better = (earlier: Proposal, { captured }: Run): Proposal => {
    const later = proposalFor(captured?.writes ?? [], format);
    // The later run may have shown that a type is not what it seemed.
    const isVoteRefuted = earlier.mappings.vote !== undefined && later.notes.has('vote');
    return sizeOf(later) + Number(isVoteRefuted) >= sizeOf(earlier) ? later : earlier;
  };
  const failovers = await run(failoversOf);
  const second = better(first, failovers);
  // The duels begin with the same failovers, and would end in the same crash.
  if (!second.assumesTieOrder || hasCrashed(failovers)) return { best: second, last: failovers };
  const dueling = await run(duelsOf);
  return { best: better(second, dueling), last: dueling };
}

/**
 * Improves the proposal of a first run, unless it is empty. Only the further runs are sure to have
 * an election, and one in which the logs are not empty. `last` is the last of them that has the
 * adapter's own options.
 */
export async function refinedProposal<Run extends Trial>(
  kind: SystemKind,
  first: Proposal,
  format: LiveFormat,
  run: (planOf: PlanOf) => Promise<Run>,
): Promise<{ readonly best: Proposal; readonly last?: Run }> {
  if (sizeOf(first) === 0) return { best: first };
  const { best, last } = await proposalOfFirstBuild(first, format, run);
  if (adapterOf(kind.name)?.upgrade === undefined || hasCrashed(last)) return { best, last };
  const upgraded = proposalFor((await run(upgradedOf)).captured?.writes ?? [], format);
  return { best: sizeOf(upgraded) > 0 ? proposalForBoth(best, upgraded) : best, last };
}
