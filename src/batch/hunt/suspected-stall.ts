/**
 * Continues a server's episode from an interval that may be the beginning of a stall. The next
 * fault, or the return of a node, usually frees a stuck quorum long before a liveness rule applies.
 * The continuation has the same execution until just before that, and then the final check
 * `survivors` requires the same quorum to serve.
 */

import type { History } from '#packages/core/history/operation';
import { pairs } from '#packages/core/history/pairs';
import { changesOf, connectivityAt } from '#packages/core/metrics/connectivity';
import { playedFaultsOf } from '#packages/core/metrics/fault-windows';
import { isReadOnly } from '#packages/core/metrics/read-only';
import { canMakeProgress } from '#packages/core/roles';
import type { SimulatedOutcome } from '../../run/outcome.ts';
import { nodesOf } from '../../run/spec/build-spec.ts';
import { electionTimeoutOf } from '../../run/spec/election-timeout.ts';
import { rolesOf } from '../../run/spec/roles.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { elected } from './generate/election-sequences.ts';
import { canCheckSurvivors, untilHeal } from './generate/final-checks.ts';

type Played = Pick<SimulatedOutcome, 'history' | 'faults'>;

/** Most elections are over, and have served a write, after so many timeouts and message delays. */
const election = { timeouts: 2.75, hops: 8 };

/** Returns the least length of a suspected stall. */
function thresholdNs(spec: TestSpec): number {
  const slow = spec.schedule.find(({ fault }) => fault.kind === 'slow-link');
  const hopMs = Number(slow?.fault['jitterMs'] ?? 0);
  return (election.timeouts * electionTimeoutOf(spec) + election.hops * hopMs) * 1e6;
}

/** An interval in which these nodes, and no others, are a healthy and connected quorum. */
interface Period {
  readonly quorum: readonly string[];
  readonly fromNs: number;
  readonly untilNs: number;
}

/** These faults last for whole episodes, and only delay a quorum. */
const delaying: readonly (string | undefined)[] = ['slow-link', 'disk'];

function periodsOf(spec: TestSpec, history: History): Period[] {
  const [nodes, roles, endNs] = [nodesOf(spec), rolesOf(spec), spec.time * 1e9];
  const faults = playedFaultsOf(history).filter(({ kind }) => !delaying.includes(kind));
  const quorumAt = (ns: number): readonly string[] => {
    const { up, hears, disturbed } = connectivityAt(nodes, faults, ns, roles);
    const healthy = up.filter((node) => !disturbed.has(node));
    const isLinkedTo = (a: string) => (b: string) => hears(a, b) && hears(b, a);
    const isClique = (group: readonly string[]) => group.every((a) => group.every(isLinkedTo(a)));
    const groups = healthy.map((node) => healthy.filter(isLinkedTo(node)));
    return groups.find((group) => canMakeProgress(group, roles) && isClique(group)) ?? [];
  };
  return changesOf(faults, endNs)
    .map((fromNs) => ({ quorum: quorumAt(fromNs), fromNs }))
    .filter(({ quorum }, i, all) => quorum.join() !== all[i - 1]?.quorum.join())
    .map((period, i, all) => ({ ...period, untilNs: all[i + 1]?.fromNs ?? endNs }));
}

/** The time that a fault may take from its trigger to its effect. */
const injectionNs = 10e6;

/** Whether a fault that awaited an election has ended the period. Its quorum was only slow. */
const endsAtElection = ({ untilNs }: Period, faults: Played['faults']): boolean =>
  faults.some(
    ({ entry, outcome, startNs }) =>
      entry.on?.event === elected.event &&
      outcome.kind === 'installed' &&
      Math.abs(startNs - untilNs) < injectionNs,
  );

/**
 * Returns the longest end of a period in which the quorum has had an update to serve and has
 * acknowledged none, if that is long enough to suspect a stall.
 */
function suspectedStall(spec: TestSpec, { history, faults }: Played): Period | undefined {
  const updates = pairs(history).filter(({ invoke }) => !isReadOnly(invoke));
  const servedNs = updates.flatMap(({ completion }) =>
    completion?.type === 'ok' ? [completion.time] : [],
  );
  const periods = periodsOf(spec, history).filter((one) => !endsAtElection(one, faults));
  const unservedEnds = periods.map(({ quorum, fromNs, untilNs }) => {
    const sinceNs = Math.max(fromNs, ...servedNs.filter((ns) => ns < untilNs));
    const waiting = updates.find(
      ({ invoke, completion }) =>
        quorum.includes(invoke.node ?? '') && (completion?.time ?? Infinity) > sinceNs,
    );
    return { quorum, fromNs: Math.max(sinceNs, waiting?.invoke.time ?? Infinity), untilNs };
  });
  const lengthOf = ({ fromNs, untilNs }: Period): number => untilNs - fromNs;
  return unservedEnds
    .filter((period) => lengthOf(period) >= thresholdNs(spec))
    .toSorted((a, b) => lengthOf(b) - lengthOf(a))[0];
}

/**
 * Returns the continuation of an episode from its suspected stall, if it has one. `kinds` are the
 * faults that the hunt may inject.
 */
export function stallContinuation(
  spec: TestSpec,
  played: Played,
  kinds: readonly string[],
): TestSpec | undefined {
  const stall = canCheckSurvivors(spec, kinds) ? suspectedStall(spec, played) : undefined;
  if (stall === undefined) return undefined;
  const endMs = Math.floor(stall.untilNs / 1e6) - 1;
  const schedule = played.faults
    .filter(({ entry }) => entry.at < endMs)
    .map(({ entry, startNs, endNs }) => {
      if (startNs > endMs * 1e6 || endNs < endMs * 1e6) return entry;
      const { until: _, ...timed } = entry;
      return untilHeal(timed, spec);
    });
  const survivors = [...stall.quorum];
  return { ...spec, schedule, time: endMs / 1000, finalChecks: ['survivors'], survivors };
}
