/** The evidence of a liveness failure in words. */

import { duration, grouped, listed, plain, plural, shorten } from '../kit/text.ts';
import type { EvidenceStep, LivenessEvidence, NodeService, RepeatedLine } from '../run/results.ts';
import type { RunEvents } from '../run/types.ts';
import { logText } from './log-text.ts';
import { stallMessageSteps } from './stall-messages.ts';

/** Nodes whose links are listed. `results.json` has all. */
const linkedMax = 3;
const errorMax = 160;

/**
 * Of nodes with the same outcome. The final operations are often only reads, which say nothing
 * about writes.
 */
function serviceText(alike: readonly NodeService[]): string {
  const sum = (field: 'requests' | 'reads' | 'served' | 'redirected'): number =>
    alike.reduce((total, one) => total + one[field], 0);
  const names = listed(alike.map(({ node }) => node));
  if (sum('requests') === 0) return `${names} got no requests`;
  const requests = plural(sum('requests'), sum('reads') === sum('requests') ? 'read' : 'request');
  if (sum('served') > 0 && sum('served') === sum('redirected')) {
    return `other nodes served ${grouped(sum('served'))} of ${requests} for ${names}`;
  }
  if (sum('served') > 0) return `${names} served ${grouped(sum('served'))} of ${requests}`;
  const error = alike[0]?.error;
  return `${names} served none of ${requests}${error === undefined ? '' : ` (${shorten(error, errorMax)})`}`;
}

/** The links of the nodes that did not serve; if all did, of those with the least traffic. */
function trafficTexts({ traffic, nodes }: LivenessEvidence): { node: string; text: string }[] {
  if (traffic === undefined) return [];
  const { unit, links } = traffic;
  const unserved = nodes.filter(({ requests, served }) => requests > 0 && served === 0);
  return (unserved.length > 0 ? unserved : nodes)
    .flatMap(({ node }) => {
      const [out, back] = [
        links.filter(({ from }) => from === node),
        links.filter(({ to }) => to === node),
      ];
      const total = [...out, ...back].reduce((sum, { sent }) => sum + sent, 0);
      const amounts = (own: typeof links, end: 'from' | 'to'): string =>
        own.every(({ sent }) => sent === 0)
          ? 'none'
          : own.map((link) => `${grouped(link.sent)} ${end} ${link[end]}`).join(', ');
      const text = `${unit === 'byte' ? 'Bytes' : 'Messages'} on the links of ${node} since the heal: outgoing ${amounts(out, 'to')}; incoming ${amounts(back, 'from')}.`;
      return out.length === 0 ? [] : { node, text, total };
    })
    .sort((a, b) => a.total - b.total)
    .slice(0, linkedMax)
    .map(({ node, text }) => ({ node, text }));
}

function repeatedStep({ counts, isNew, text, ...place }: RepeatedLine): EvidenceStep {
  const who = listed(
    Object.entries(counts).map(([node, count]) => `${node} (${plural(count, 'time')})`),
  );
  return {
    kind: 'liveness',
    ...place,
    text: `${who} kept logging${isNew ? '' : ', as before the failure'}: ${logText(text)}`,
  };
}

export function livenessSteps(evidence: LivenessEvidence, events?: RunEvents): EvidenceStep[] {
  const { fromMs, toMs: timeMs, isHealed, nodes, repeated } = evidence;
  const groups = Map.groupBy(nodes, ({ requests, served, redirected, error }) =>
    JSON.stringify([requests > 0, served > redirected, served > 0 || error]),
  );
  const service = `Since ${isHealed ? 'the heal at ' : ''}${duration(fromMs)}, ${[...groups.values()].map(serviceText).join('; ')}.`;
  const exchanges = events ? stallMessageSteps(evidence, events) : [];
  // The messages themselves say more than their volume.
  const traffic = exchanges.length > 0 ? [] : trafficTexts(evidence);
  return [
    ...exchanges,
    ...repeated.map(repeatedStep),
    ...[...(nodes.length > 0 ? [{ text: service }] : []), ...traffic].map(
      (step): EvidenceStep => ({ kind: 'liveness', timeMs, ...step, text: plain(step.text) }),
    ),
  ];
}
