/** The few groups of threads that the evidence of a stall names. */

import { listed, plain, plural, shorten } from '../kit/text.ts';
import type { EvidenceStep } from '../run/results.ts';
import {
  byRelevance,
  holdsLock,
  isApplication,
  isBlocked,
  keyOf,
  looksIdle,
  ownFrames,
  routineNotes,
  waitOf,
  waitsForLock,
  waitsForPeer,
} from './groups.ts';
import type { Stack, StackFrame, ThreadDump, ThreadGroup } from './types.ts';

/** The groups of all nodes that have one stack. */
type Alike = readonly (ThreadGroup & { readonly node: string })[];

const shown = { holders: 3, waiters: 3, blocked: 6, others: 3, frames: 6 };

const frameText = ({ name, place }: StackFrame): string => `${shorten(name, 100)} (${place})`;

const fileOf = (frame?: StackFrame): string | undefined => frame?.place.replace(/:\d+$/, '');

/** Of a deep stack, one frame per file: the innermost ones are often only its transport. */
function outline(frames: readonly StackFrame[]): readonly StackFrame[] {
  if (frames.length <= shown.frames) return frames;
  return frames.filter((one, at) => fileOf(one) !== fileOf(frames[at - 1])).slice(0, shown.frames);
}

/** `waiting for a lock at put (kv.go:12) ← serve (http.go:40)`. */
function waitText(stack: Stack): string {
  const places = outline(ownFrames(stack)).map(frameText);
  if (places.length === 0)
    return `in ${stack.frames.at(-1)?.name ?? 'code without a readable stack'}`;
  return `${shorten(waitOf(stack), 100)} at ${places.join(' ← ')}`.trimStart();
}

export function stackText(stack: Stack): string {
  const { lockedAt, frames } = stack;
  if (lockedAt === undefined) return waitText(stack);
  return frames.length === 0
    ? `ended without releasing the lock taken at ${lockedAt}`
    : `holding the lock taken at ${lockedAt}, ${waitText(stack)}`;
}

/**
 * The largest groups only queue behind the thread that holds their lock. That one often waits at
 * another line of the same function, so such lines come first, and each line before any repeats.
 */
function likelyHoldersFirst(blocked: readonly Alike[]): Alike[] {
  const top = ([stack]: Alike): StackFrame | undefined => stack && ownFrames(stack)[0];
  const lines = [...Map.groupBy(blocked, (same) => top(same)?.place).values()];
  const firsts = lines.flatMap((all) => all.slice(0, 1));
  const functions = [...Map.groupBy(firsts, (same) => top(same)?.name).values()];
  functions.sort((a, b) => b.length - a.length);
  return [...new Set([...functions.flat(), ...blocked])];
}

const merged = (groups: Alike): Alike[] => [...Map.groupBy(groups, keyOf).values()];

const nodesOf = (groups: Alike): Set<string> => new Set(groups.map(({ node }) => node));

const countOf = (groups: Alike): number => groups.reduce((sum, { count }) => sum + count, 0);

function whoText(groups: Alike): string {
  const byNode = [...Map.groupBy(groups, ({ node }) => node)];
  return listed(
    byNode.map(([node, own]) => `${node} (${plural(countOf(own), own[0]?.kind ?? '')})`).sort(),
  );
}

const groupText = (same: Alike): string => `${whoText(same)} ${stackText(same[0] as Stack)}`;

/** The shortest queues come first: requests pile up, but the holder may need a single waiter. */
function waitersText(waiters: Alike): string {
  const places = [
    ...Map.groupBy(waiters, (one) => ownFrames(one).slice(0, 1).map(frameText).join()),
  ]
    .sort(([, a], [, b]) => countOf(a) - countOf(b))
    .map(([place]) => place);
  const omitted = places.splice(shown.waiters).length;
  if (omitted > 0) places.push(plural(omitted, 'more place'));
  return `${whoText(waiters)} waiting for a lock at ${listed(places)}`;
}

/** Descriptions of groups, of which the first `decisive` characterize the stall. */
interface Selection {
  readonly texts: readonly string[];
  readonly decisive: number;
}

/** The known holders of locks, and one line for all that wait on their nodes. */
function contention(holders: Alike, waiters: Alike): Selection {
  const texts = merged(holders).slice(0, shown.holders).map(groupText);
  return { texts: waiters.length > 0 ? [...texts, waitersText(waiters)] : texts, decisive: 2 };
}

function blockedGroups(blocked: readonly Alike[], decisive: number): Selection {
  const texts = likelyHoldersFirst(blocked).map(groupText);
  const omitted = texts.splice(shown.blocked).length;
  if (omitted > 0) texts.push(`The tab Threads has ${plural(omitted, 'more blocked group')}.`);
  return { texts, decisive };
}

/**
 * Prefers what the fewest of the `observed` nodes do. What each does once is mostly an idle loop.
 */
function otherGroups(others: readonly Alike[], observed: number, hasBlocked: boolean): Selection {
  const differs = (same: Alike): boolean => same.length < observed;
  const standsOut = (same: Alike): boolean => differs(same) && !same.some(looksIdle);
  const awaitsPeer = (same: Alike): boolean => !hasBlocked && same.some(waitsForPeer);
  const unusual = others
    .filter((same) => differs(same) || awaitsPeer(same) || same.some(({ count }) => count > 1))
    .sort(
      (a, b) =>
        Number(standsOut(b)) - Number(standsOut(a)) ||
        Number(awaitsPeer(b)) - Number(awaitsPeer(a)) ||
        a.length - b.length,
    );
  const chosen = (unusual.length > 0 || hasBlocked ? unusual : others).slice(0, shown.others);
  return {
    texts: chosen.map((same) => `${differs(same) ? 'Only ' : ''}${groupText(same)}`),
    decisive: Number(chosen.some(differs)),
  };
}

function selections({ nodes }: ThreadDump): Selection[] {
  const all = nodes
    .flatMap(({ node, groups }) => groups.map((group) => ({ ...group, node })))
    .filter((group) => isApplication(group) || isBlocked(group))
    .sort(byRelevance);
  const contended = nodesOf(all.filter(waitsForLock));
  const holders = all.filter((one) => holdsLock(one) && contended.has(one.node));
  const explained = nodesOf(holders);
  const waiters = all.filter(
    (one) => explained.has(one.node) && waitsForLock(one) && !holdsLock(one),
  );
  const rest = merged(all.filter((one) => !holders.includes(one) && !waiters.includes(one)));
  const blocked = rest.filter((same) => same.some(isBlocked));
  if (holders.length > 0) return [contention(holders, waiters), blockedGroups(blocked, 0)];
  // The unknown holder of a lock runs on the same node.
  const stuck = nodesOf(blocked.flat());
  const others = rest
    .filter((same) => !blocked.includes(same))
    .filter((same) => stuck.size === 0 || same.some(({ node }) => stuck.has(node)));
  const observed = nodes.filter(({ groups }) => groups.length > 0).length;
  return [blockedGroups(blocked, 2), otherGroups(others, observed, blocked.length > 0)];
}

export function threadSteps(dump: ThreadDump): EvidenceStep[] {
  const notes = new Set(dump.nodes.flatMap((node) => node.notes));
  for (const note of Object.values(routineNotes)) notes.delete(note);
  return [...selections(dump), { texts: [...notes], decisive: 0 }].flatMap(({ texts, decisive }) =>
    [...new Set(texts)].map(
      (text, at): EvidenceStep => ({
        kind: 'liveness',
        timeMs: dump.timeMs,
        text: plain(text),
        ...(at < decisive && { isDecisive: true }),
      }),
    ),
  );
}
