/** Explains the outcome of a scenario by what was observed: links, leaders, terms and outages. */

import type { PlayedScenario } from '#nemesis/scenario/record';
import { cutOff } from '#nemesis/schedule/strikes';
import type { History } from '#packages/core/history/operation';
import { playedFaultsOf } from '#packages/core/metrics/fault-windows';
import type { FaultWindow } from '#packages/core/metrics/faults';
import { isDownUntilEnd, totalMs } from '#packages/core/metrics/service';
import type { Span } from '#packages/core/metrics/waits';
import { duration, listed, plural } from '#reports/kit/text';
import type { ScenarioOutcome } from '#reports/scorecard/types';
import { nodesOf } from '../../run/spec/build-spec.ts';
import { rolesOf } from '../../run/spec/roles.ts';
import type { TestSpec } from '../../run/spec/spec.ts';

interface Observed {
  readonly played: PlayedScenario;
  readonly spec: TestSpec;
  readonly history: History;
  /** The faults that lasted until the healing. */
  readonly lasting: readonly FaultWindow[];
  /** The roles were inferred from the traffic. */
  readonly isInferred: boolean | undefined;
  readonly outcome: ScenarioOutcome;
  readonly staysDown: boolean;
  /** The outages before and after the healing began. */
  readonly during: readonly Span[];
  readonly after: readonly Span[];
  readonly unserved: readonly string[];
  readonly successors: readonly { readonly node: string; readonly timeNs: number }[];
}

/** The running nodes that could exchange messages with a quorum until the healing. */
function quorumConnected({ spec, history, lasting, played }: Observed): readonly string[] {
  const nodes = nodesOf(spec);
  const stopped = lasting
    .flatMap(({ strikes = [] }) => strikes)
    .filter(({ kind, endNs }) => (kind === 'killed' || kind === 'paused') && endNs >= played.healNs)
    .map(({ node }) => node);
  const cuts = playedFaultsOf(history)
    .filter(({ affected, endNs }) => affected?.isCut && lasting.some((one) => one.endNs === endNs))
    .flatMap(({ affected }) => affected?.links ?? [])
    .map((link) => link.split('->'));
  const links = [...cuts, ...stopped.flatMap((node) => nodes.map((other) => [node, other]))];
  const pairs = links.map(([from = '', to = '']) => ({ from, to }));
  const apart = cutOff(nodes, pairs, rolesOf(spec));
  return nodes.filter((node) => !apart.includes(node) && !stopped.includes(node));
}

function whyDown(observed: Observed): string {
  const { played, spec, successors } = observed;
  const connected = quorumConnected(observed);
  if (connected.length === 0) return 'No node could reach a quorum.';
  const leaders = played.sightings.findLast(({ timeNs }) => timeNs < played.healNs)?.leaders;
  const who = connected.length === 1 ? `Only ${connected[0]}` : listed(connected);
  const reached = `${who} reached a quorum`;
  if (leaders === undefined) return `${reached}, but no requests succeeded.`;
  const elected = successors.filter(({ timeNs }) => timeNs < played.healNs);
  if (elected.length > 2)
    return `Leadership changed ${elected.length} times, and no leader served.`;
  const able = leaders.find((node) => connected.includes(node));
  if (able !== undefined) return `${able} led and reached a quorum, but did not serve.`;
  const lagging =
    played.roles[spec.scenarios?.find(({ name }) => name === played.name)?.lag?.role ?? ''];
  const isLagging = connected.length === 1 && connected[0] === lagging;
  const lag = isLagging ? ` with its shorter log, which lacked ${played.missedWrites} writes` : '';
  const stale = leaders[0] ? ` ${leaders[0]} still claimed to lead, without a quorum.` : '';
  return `${reached}, but ${connected.length === 1 ? 'was not' : 'none was'} elected${lag}.${stale}`;
}

/** What happened to the leadership until the healing; empty if no leader was seen. */
function leadershipOf({ played, successors }: Observed): string {
  const elected = successors.filter(({ timeNs }) => timeNs < played.healNs);
  const [leader, last] = [played.sightings[0]?.leaders[0], elected.at(-1)?.node];
  const [before = 0, atHeal = 0] = played.terms;
  const hasRisen = atHeal > before + elected.length;
  const terms = hasRisen ? `, and the highest term rose from ${before} to ${atHeal}` : '';
  if (elected.length > 1) return `Leadership changed ${elected.length} times${terms}.`;
  if (last === undefined) return leader ? `No leader but ${leader} was seen${terms}.` : '';
  if (last === leader) return `${last} was elected again${terms}.`;
  return `${last} took over${leader ? ` from ${leader}` : ''}${terms}.`;
}

function whileFaulty(observed: Observed): string {
  const { during, outcome, played } = observed;
  const outages = during.length === 1 ? 'an outage' : plural(during.length, 'outage');
  const until = outcome === 'unaffected' ? '' : ' while the fault lasted';
  const none = `no outage of ${duration(played.thresholdMs)} or more${until}`;
  const service = during.length === 0 ? none : `${outages} of ${duration(totalMs(during))}`;
  return `${leadershipOf(observed)} The cluster had ${service}.`.trim();
}

function afterHealing({ played, during, after, successors, staysDown }: Observed): string {
  if (staysDown)
    return `It still did not serve ${duration((played.endNs - played.healNs) / 1e6)} after the healing.`;
  const elected = successors.findLast(({ timeNs }) => timeNs >= played.healNs)?.node;
  const events = [
    ...(elected ? [`${elected} was elected`] : []),
    ...(totalMs(after) >= played.thresholdMs
      ? [
          `the cluster was down for ${during.length > 0 ? 'another ' : ''}${duration(totalMs(after))}`,
        ]
      : []),
  ];
  return events.length === 0 ? '' : `After the healing, ${events.join(', and ')}.`;
}

/** Returns a few sentences. */
export function causeOf(observed: Observed): string {
  const { played, during, unserved } = observed;
  const isDown = isDownUntilEnd(during, { fromNs: played.faultNs, toNs: played.healNs });
  return [
    isDown ? whyDown(observed) : whileFaulty(observed),
    !isDown && unserved.length > 0 ? `Clients of ${listed(unserved)} were not served in time.` : '',
    afterHealing(observed),
    observed.isInferred
      ? `${played.roles['leader']} was taken for the leader, as the hub of the traffic before the fault.`
      : '',
  ]
    .filter(Boolean)
    .join(' ');
}
