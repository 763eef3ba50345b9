/** The few groups of threads that the evidence of a stall names. */

import { listed, plain, plural, shorten } from '../kit/text.ts';
import type { EvidenceStep } from '../run/results.ts';
import { byRelevance, isApplication, isBlocked, keyOf, ownFrames, waitOf } from './groups.ts';
import type { Stack, ThreadDump } from './types.ts';

const shown = { blocked: 5, others: 3, frames: 3 };

/** `waiting for a lock at put (kv.go:12) ← serve (http.go:40)`. */
export function stackText(stack: Stack): string {
  const places = ownFrames(stack)
    .slice(0, shown.frames)
    .map(({ name, place }) => `${shorten(name, 100)} (${place})`);
  if (places.length === 0) return `in ${stack.frames.at(-1)?.name ?? 'unknown code'}`;
  return `${shorten(waitOf(stack), 100)} at ${places.join(' ← ')}`.trimStart();
}

export function threadSteps({ timeMs, nodes }: ThreadDump): EvidenceStep[] {
  const all = nodes
    .flatMap(({ node, groups }) => groups.map((group) => ({ ...group, node })))
    .filter((group) => isApplication(group) || isBlocked(group))
    .sort(byRelevance);
  const merged = [...Map.groupBy(all, keyOf).values()];
  const blocked = merged.filter((same) => same.some(isBlocked));
  const stuck = new Set(blocked.flat().map(({ node }) => node));
  const observed = nodes.filter(({ groups }) => groups.length > 0).length;
  // The holder of a lock runs on the same node. What every node does once is mostly an idle loop.
  const others = merged
    .filter((same) => !blocked.includes(same))
    .filter((same) => stuck.size === 0 || same.some(({ node }) => stuck.has(node)));
  const unusual = others.filter(
    (same) => same.length < observed || same.some(({ count }) => count > 1),
  );
  const chosen = [
    ...blocked.slice(0, shown.blocked),
    ...(unusual.length + blocked.length > 0 ? unusual : others).slice(0, shown.others),
  ];
  const texts = chosen.map((same) => {
    const who = same.map(({ node, count, kind }) => `${node} (${plural(count, kind)})`);
    return `${listed(who.sort())} ${stackText(same[0] as Stack)}`;
  });
  const notes = new Set(nodes.flatMap(({ groups, notes }) => (groups.length > 0 ? notes : [])));
  return [...texts, ...notes].map((text) => ({ kind: 'liveness', timeMs, text: plain(text) }));
}
