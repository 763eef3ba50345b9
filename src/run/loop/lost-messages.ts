/**
 * Reports the messages that an episode has lost. A message is lost whenever no action delivers it,
 * so shrinking can remove the partitions, and no fault is then left to explain the losses.
 *
 * An episode is an execution that is a list of actions. The result is one step of a report's
 * evidence, which is the list of events that explain a failure.
 */

import { listed, plural } from '#reports/kit/text';
import type { EvidenceStep } from '#reports/run/results';
import type { RunEvent } from '#reports/run/types';
import { isPeerMessage } from '#reports/sequence/steps';
import { digestOf, type Episode, type Link } from '../../system-kind/episode.ts';
import type { TestSpec } from '../spec/spec.ts';

const shownMax = { links: 2, types: 2 };

/** The kinds of step that prove a failure, as opposed to those that give its context. */
const proofKinds: readonly EvidenceStep['kind'][] = ['protocol', 'operation', 'request'];

/** Returns the links whose losses the failure needs, unless the episode has changed since. */
const neededLinks = (episode: Episode): readonly Link[] | undefined =>
  episode.neededLosses?.digest === digestOf(episode) ? episode.neededLosses.links : undefined;

function describeLink(messages: readonly RunEvent[]): string {
  const types = [...new Set(messages.flatMap(({ label, type = label }) => type ?? []))];
  const named = [
    ...types.slice(0, shownMax.types),
    ...(types.length > shownMax.types ? ['…'] : []),
  ];
  const { node, to } = messages[0] as RunEvent;
  return `${messages.length} from ${node} to ${to}${named.length > 0 ? ` (${named.join(', ')})` : ''}`;
}

/**
 * Returns a step with the lost messages that the failure needs, or undefined if there are none or a
 * partition accounts for them. If shrinking has not established which those are, the step covers
 * every lost message to a node that the evidence cites. The links with the most losses are named.
 */
export function lostMessagesStep(
  steps: readonly EvidenceStep[],
  { episode }: TestSpec,
  events: readonly RunEvent[],
): EvidenceStep | undefined {
  const { links = 'reliable', actions = [] } = episode ?? {};
  const hasPartition = actions.some((one) => one.do === 'inject' && one.fault.kind === 'partition');
  if (links === 'reliable' || hasPartition) return undefined;
  const proof = steps.filter(({ kind }) => proofKinds.includes(kind));
  const cited = proof.length > 0 ? proof : steps;
  const nodes = new Set(cited.map(({ node }) => node));
  // A message that was sent at the moment of the failure may be in flight, and so does not count as
  // lost.
  const untilMs = Math.max(...cited.map(({ timeMs }) => timeMs)) - 1;
  const needed = episode && neededLinks(episode);
  const isRelevant = ({ node, to }: RunEvent): boolean =>
    needed?.some(([from, receiver]) => from === node && receiver === to) ?? nodes.has(to);
  const lost = events.filter(
    (one) =>
      isPeerMessage(one) && one.endMs === undefined && one.timeMs < untilMs && isRelevant(one),
  );
  const [first] = lost;
  if (first === undefined) return undefined;
  const byLink = [...Map.groupBy(lost, ({ node, to }) => `${node} ${to}`).values()];
  const named = byLink.sort((a, b) => b.length - a.length).slice(0, shownMax.links);
  const others = lost.length - named.flat().length;
  const parts = [...named.map(describeLink), ...(others > 0 ? [plural(others, 'other')] : [])];
  const title = needed ? 'Lost messages' : 'Lost messages, some perhaps harmless';
  return { kind: 'network', timeMs: first.timeMs, text: `${title}: ${listed(parts)}.` };
}
