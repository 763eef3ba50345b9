/** Describes the faults and the leader at a given time, in one sentence each. */

import type { FaultFigures, FaultStrike, Leadership } from '#packages/core/metrics/types';
import { nameOf, onsetMs } from '../kit/fault-name.ts';
import { firingInWords } from '../kit/fault-sentence.ts';
import { duration, listed, plain } from '../kit/text.ts';
import type { Crash } from '../run/results.ts';

/** The state of a node under each kind of fault. */
export const faultStateText: Readonly<Record<string, string>> = {
  killed: 'was down',
  stopping: 'was shutting down',
  paused: 'was paused',
  cut: 'was isolated',
  'no-clients': 'was isolated from its clients',
  clock: 'had a skewed clock',
};

/** When something was observed, ms. */
export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

/** What is known of a run besides its history. */
export interface RunContext {
  readonly faults: readonly FaultFigures[];
  readonly leaderships: readonly Leadership[];
  /** What the system calls its terms. Default: `term`. */
  readonly era?: string | undefined;
}

const overlaps = (
  { fromMs, toMs }: Span,
  one: Pick<FaultFigures, 'begunMs' | 'startMs' | 'endMs'>,
): boolean => onsetMs(one) <= toMs && one.endMs >= fromMs;

/** `n1 was isolated`, `n2, n3 were down`: groups the nodes by state. */
function strikesInWords(strikes: readonly FaultStrike[]): string[] {
  const byState = new Map<string, string[]>();
  for (const { kind, node } of strikes) {
    const state = faultStateText[kind];
    if (state === undefined) continue;
    const nodes = byState.get(state) ?? [];
    if (!nodes.includes(plain(node))) nodes.push(plain(node));
    byState.set(state, nodes);
  }
  return [...byState].map(([state, nodes]) =>
    nodes.length === 1
      ? `${nodes.join()} ${state}`
      : `${nodes.join(', ')} ${state.replace(/^was/, 'were').replace('its clients', 'their clients')}`,
  );
}

/** The network may still have lost or delayed messages in the background. */
const noFault = 'No scheduled fault was injected.';

/** `n1 was isolated (partition, since 1.76 s)`, `since 1.76 s messages to n1 take 20 ms longer`. */
function faultInWords(fault: FaultFigures, span: Span): string {
  const strikes = (fault.strikes ?? []).filter((strike) => overlaps(span, strike));
  const states = strikesInWords(strikes);
  const name = plain(nameOf(fault));
  if (fault.startMs > span.toMs || fault.outcome.kind === 'aborted')
    return `since ${duration(onsetMs(fault))} a fault (${name}) was being injected`;
  const since = `since ${duration(fault.startMs)}`;
  if (states.length > 0) return `${states.join(', ')} (${name}, ${since})`;
  return `${since} ${plain(firingInWords(fault))}`;
}

/**
 * The active faults, else those since the contradicted operation at `sinceMs`, else the last one.
 */
function faultsThen(faults: readonly FaultFigures[], span: Span, sinceMs = span.fromMs): string {
  if (faults.length === 0) return noFault;
  const installed = faults.filter(({ outcome }) => outcome.kind === 'installed');
  const aborted = faults.filter(({ outcome }) => outcome.kind === 'aborted');
  const active = [...installed, ...aborted].filter((fault) => overlaps(span, fault));
  if (active.length > 0) {
    const words = active.map((one) => faultInWords(one, span)).join('; ');
    return `${words.replace(/^since/, 'Since')}.`;
  }
  const between = installed.filter((fault) => overlaps({ ...span, fromMs: sinceMs }, fault));
  if (between.length > 0) return `Faults since ${duration(sinceMs)}: ${faultsInList(between)}.`;
  const [last] = installed
    .filter(({ endMs }) => endMs < span.fromMs)
    .toSorted((a, b) => b.endMs - a.endMs);
  if (last === undefined) return 'No fault had been injected yet.';
  return `The last fault (${plain(nameOf(last))}) had ended ${duration(span.fromMs - last.endMs)} before.`;
}

/** External systems are polled, so a leadership may have begun this long before it was seen. */
const pollLagMs = 1000;

const nextLeader = (leaderships: readonly Leadership[], { toMs }: Span): Leadership | undefined =>
  leaderships.find(({ startMs }) => startMs > toMs && startMs <= toMs + pollLagMs);

/**
 * `n1, a follower, served the read.` Empty if that node may have been a leader, or if no other was.
 */
export function followerRead({ leaderships }: RunContext, node: string, span: Span): string[] {
  const leaders = leaderships.filter((one) =>
    overlaps({ ...span, toMs: span.toMs + pollLagMs }, one),
  );
  const isFollower = node !== '' && leaders.length > 0 && leaders.every((one) => one.node !== node);
  return isFollower ? [`${plain(node)}, a follower, served the read.`] : [];
}

/**
 * `n3 was the leader in term 2; n1 still acted as leader of term 1.` Empty if the system reports no
 * leaders.
 */
function leadersThen({ leaderships, era = 'term' }: RunContext, span: Span): string[] {
  const leaders = leaderships
    .filter((one) => overlaps(span, one))
    .toSorted((a, b) => b.term - a.term);
  const [newest, ...others] = leaders;
  if (newest === undefined) {
    const next = nextLeader(leaderships, span);
    if (next !== undefined)
      return [`${plain(next.node)} was next seen as leader, at ${duration(next.startMs)}.`];
    return leaderships.length === 0 ? [] : ['No leader was known.'];
  }
  if (newest.shard !== undefined) {
    const led = leaders.map(
      ({ node, shard = '' }) => `${plain(node)} led the shard ${plain(shard)}`,
    );
    return [`${listed([...new Set(led)].sort())}.`];
  }
  if (newest.isCounted) {
    const nodes = [...new Set(leaders.map(({ node }) => plain(node)))].sort();
    return [
      `${listed(nodes)} ${nodes.length === 1 ? 'was the leader' : 'each reported being leader'}.`,
    ];
  }
  const old = others.map(
    ({ node, term }) => `; ${plain(node)} still acted as leader of ${era} ${term}`,
  );
  return [`${plain(newest.node)} was the leader in ${era} ${newest.term}${old.join('')}.`];
}

/** Faults that are listed for a lost write; the first ones are the likely cause. */
const listedMax = 4;

function faultsInList(faults: readonly FaultFigures[]): string {
  const listed = faults
    .slice(0, listedMax)
    .map(
      (fault) =>
        `${plain(firingInWords(fault))} (${plain(nameOf(fault))}, at ${duration(fault.startMs)})`,
    );
  const more = faults.length - listed.length;
  return [...listed, ...(more > 0 ? [`and ${more} more`] : [])].join('; ');
}

/**
 * The faults between the acknowledgement of a write and the first read that missed it. If there are
 * none, that read may only have been stale, and the loss is due to a later fault.
 */
export function faultsAroundLoss(
  faults: readonly FaultFigures[],
  [fromMs, toMs]: readonly [number, number],
): string {
  const installed = faults.filter(({ outcome }) => outcome.kind === 'installed');
  if (installed.length === 0) return noFault;
  const span = `between the acknowledgement (${duration(fromMs)}) and the first read that missed the write (${duration(toMs)})`;
  const between = installed.filter((fault) => overlaps({ fromMs, toMs }, fault));
  if (between.length > 0) return `Faults ${span}: ${faultsInList(between)}.`;
  const later = installed.filter(({ startMs }) => startMs > toMs);
  return `No fault was in effect ${span}${later.length === 0 ? '' : `; afterwards: ${faultsInList(later)}`}.`;
}

/** One sentence about faults and, where leaders are known, one about them. */
export const circumstancesOf = (
  around: RunContext,
  span: Span,
  sinceMs?: number,
): readonly string[] => [faultsThen(around.faults, span, sinceMs), ...leadersThen(around, span)];

/** For a violating protocol event: a fault that began at the same instant was triggered by it. */
export const faultsBefore = <F extends Pick<FaultFigures, 'begunMs' | 'startMs'>>(
  faults: readonly F[],
  eventMs = Infinity,
): F[] => faults.filter((one) => onsetMs(one) < eventMs);

/** The fault after which a crashed node last started. What it lost there may show much later. */
export const restartBefore = <F extends Pick<FaultFigures, 'startMs' | 'strikes'>>(
  { node, timeMs = -Infinity }: Partial<Crash>,
  faults: readonly F[],
): F[] =>
  faults
    .filter(({ strikes = [] }) =>
      strikes.some((one) => one.kind === 'killed' && one.node === node && one.startMs <= timeMs),
    )
    .toSorted((a, b) => a.startMs - b.startMs)
    .slice(-1);
