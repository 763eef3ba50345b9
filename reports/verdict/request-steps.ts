/**
 * Follows one request of a program's own client: each attempt, its reply, and the entries that hold
 * it. The request is the one that best explains the failure.
 */

import { duration, listed, plural, shorten } from '../kit/text.ts';
import type { EvidenceStep } from '../run/results.ts';
import type { RunEvent } from '../run/types.ts';
import { assertionRoundingMs } from './lead-up.ts';

const quoteMax = 70;
const attemptsMax = 4;
/** A shorter delay of an attempt is not mentioned. */
const slowMs = 100;

/** What the failure says about its requests. */
export interface Suspicion {
  readonly atMs: number;
  /** Of the operation that shows an anomaly. */
  readonly key: string | undefined;
  /** When the operations of the anomaly began. */
  readonly startsMs: readonly number[];
  /** Whether a call has never returned. */
  readonly isStuck: boolean;
  /** The client that has panicked, if that is the failure. */
  readonly panicked?: string | undefined;
  /** The node or client whose assertion has failed at `atMs`, if that is the failure. */
  readonly asserting?: string | undefined;
}

interface Followed {
  readonly begun: RunEvent;
  readonly events: readonly RunEvent[];
  readonly attempts: readonly RunEvent[];
  /** The events `applied`, for each entry. */
  readonly entries: readonly (readonly RunEvent[])[];
}

function requestsIn(list: readonly RunEvent[], untilMs: number): Followed[] {
  const own = list.filter(({ request, timeMs }) => request !== undefined && timeMs <= untilMs);
  return [...Map.groupBy(own, ({ request }) => request).values()].flatMap((events) => {
    const begun = events.find(({ stage }) => stage === 'request');
    if (begun === undefined) return [];
    const attempts = events.filter(({ stage, node }) => stage === 'call' && node === begun.node);
    const applied = events.filter(({ stage }) => stage === 'applied');
    const entries = [...Map.groupBy(applied, ({ index }) => index).values()];
    return { begun, events, attempts, entries };
  });
}

const isIrregular = ({ stage }: RunEvent): boolean =>
  stage === 'late-call' || stage === 'duplicate';

const isOpen = ({ events }: Followed): boolean =>
  !events.some(({ stage }) => stage === 'return' || stage === 'client-crash');

const arrivals = ({ attempts }: Followed): number =>
  attempts.filter(({ endMs }) => endMs !== undefined).length;

/** An update of the anomaly's key comes first, above all if several entries hold it. */
function scoreOf(request: Followed, { key, startsMs }: Suspicion): number {
  const { begun, entries, events } = request;
  const signs = [
    begun.key === key || startsMs.includes(begun.timeMs),
    !begun.isRead,
    entries.length > 1,
    startsMs.includes(begun.timeMs),
    events.some(({ stage, endMs }) => stage === 'call' && endMs === undefined),
    arrivals(request) > 1,
  ];
  return signs.reduce((score, holds) => 2 * score + Number(holds), 0);
}

/** The first reply after the attempt's arrival, unless another attempt has arrived before it. */
function replyTo({ events, attempts }: Followed, attempt: RunEvent): RunEvent | undefined {
  const { to, endMs = Infinity } = attempt;
  const later = attempts.filter((one) => one.to === to && (one.endMs ?? 0) > endMs);
  const untilMs = Math.min(...later.map((one) => one.endMs ?? Infinity));
  return events.find(
    ({ stage, node, timeMs }) =>
      stage === 'call' && node === to && timeMs >= endMs && timeMs < untilMs,
  );
}

/** Those that led to an entry or whose reply was lost, and the last. Others were only refused. */
function tellingAttempts(request: Followed): RunEvent[] {
  const { attempts, entries } = request;
  const answeredLater = attempts.filter((attempt) => {
    const reply = replyTo(request, attempt);
    return attempt.endMs !== undefined && reply?.timeMs !== attempt.endMs;
  });
  const causes = entries.flatMap(
    ([first]) =>
      answeredLater
        .filter(({ endMs = 0 }) => endMs <= (first?.timeMs ?? 0))
        .toSorted((a, b) => (a.endMs ?? 0) - (b.endMs ?? 0))
        .at(-1) ?? [],
  );
  const ranked = new Set([...causes, ...attempts.slice(-1), ...answeredLater, ...attempts]);
  const count = Math.min(attemptsMax, Math.max(2, new Set([...causes, ...answeredLater]).size));
  const kept = [...ranked].slice(0, count);
  return attempts.filter((attempt) => kept.includes(attempt));
}

const stepOf = ({ timeMs, node, to, index }: RunEvent, text: string): EvidenceStep => ({
  kind: 'request',
  timeMs,
  node,
  ...(to !== undefined && { to }),
  ...(index !== undefined && { index }),
  text,
});

function fateOf({ events }: Followed, { to, timeMs, endMs }: RunEvent): string {
  if (endMs === undefined) return '; it never arrived';
  const delay = endMs - timeMs >= slowMs ? `, which got it ${duration(endMs - timeMs)} later` : '';
  const hasReply = events.some(
    (one) => one.stage === 'call' && one.node === to && one.timeMs >= endMs,
  );
  return hasReply ? delay : `${delay}; no reply followed`;
}

function attemptSteps(request: Followed, attempt: RunEvent): EvidenceStep[] {
  const { begun, attempts } = request;
  const { node, to } = attempt;
  const reply = replyTo(request, attempt);
  const place = `attempt ${attempts.indexOf(attempt) + 1} of ${attempts.length}`;
  const fate = fateOf(request, attempt);
  const sent = stepOf(attempt, `${node} sent “${begun.label}” to ${to} (${place})${fate}.`);
  if (reply === undefined) return [sent];
  const loss = reply.endMs === undefined ? '; that reply was lost' : '';
  return [sent, stepOf(reply, `${to} replied “${shorten(reply.text, quoteMax)}”${loss}.`)];
}

function entrySteps({ begun, entries }: Followed): EvidenceStep[] {
  return entries.slice(0, attemptsMax).flatMap((applied, i) => {
    const nodes = [...new Set(applied.map(({ node }) => node))];
    const others = nodes.length > 1 ? `; so did ${listed(nodes.slice(1))}` : '';
    const entry = i === 0 ? 'an entry' : 'another entry';
    return applied
      .slice(0, 1)
      .map((one) =>
        stepOf(
          one,
          `${one.node} applied ${entry} with “${begun.label}”, at index ${one.index}${others}.`,
        ),
      );
  });
}

/** The client's other requests that arrived late or again while it worked on this one. */
function intruderSteps(request: Followed, all: readonly Followed[]): EvidenceStep[] {
  const { begun } = request;
  const untilMs = request.entries.at(-1)?.[0]?.timeMs ?? Infinity;
  return all
    .filter((other) => other.begun.node === begun.node)
    .flatMap((other) =>
      other.events
        .filter((one) => isIrregular(one) && one.node !== begun.node)
        .filter(({ timeMs }) => timeMs >= begun.timeMs && timeMs <= untilMs)
        .map((one) => {
          const how = one.stage === 'duplicate' ? 'once more' : 'after that call had failed';
          const what = `${other === request ? '' : 'the earlier request '}“${other.begun.label}”`;
          return stepOf(one, `${one.node} received ${what} of ${begun.node}, ${how}.`);
        }),
    )
    .slice(-2);
}

function endSteps(request: Followed, { atMs }: Suspicion): EvidenceStep[] {
  const { begun, events, attempts } = request;
  const ends = events.filter(({ stage }) =>
    ['return', 'client-fault', 'client-crash'].includes(stage ?? ''),
  );
  const steps = ends.slice(-2).map((one) => stepOf(one, `${one.node} ${one.text}.`));
  if (!isOpen(request)) return steps;
  const text = `${begun.node} had not returned from “${begun.label}”, after ${plural(attempts.length, 'attempt')}.`;
  return [...steps, stepOf({ ...begun, timeMs: atMs }, text)];
}

/** The request that a node was handling at this time. Its input may be no request at all. */
function handledBy(node: string, atMs: number, all: readonly Followed[]): Followed | undefined {
  const isNow = (timeMs = Infinity): boolean => Math.abs(timeMs - atMs) <= assertionRoundingMs;
  const having = (test: (event: RunEvent) => boolean) =>
    all.findLast(({ events }) => events.some(test));
  return (
    having((one) => one.to === node && isNow(one.endMs)) ??
    having((one) => one.node === node && isNow(one.timeMs))
  );
}

function followedFor(suspicion: Suspicion, all: readonly Followed[]): Followed | undefined {
  const { isStuck, panicked, asserting, atMs } = suspicion;
  if (isStuck) return all.find(isOpen);
  if (panicked) return all.findLast(({ begun }) => begun.node === panicked);
  if (asserting) return handledBy(asserting, atMs, all);
  return all.toSorted((a, b) => scoreOf(a, suspicion) - scoreOf(b, suspicion)).at(-1);
}

/** Empty if the program has no own client. */
export function requestSteps(list: readonly RunEvent[], suspicion: Suspicion): EvidenceStep[] {
  const all = requestsIn(list, suspicion.atMs + assertionRoundingMs);
  const request = followedFor(suspicion, all);
  if (request === undefined) return [];
  return [
    ...tellingAttempts(request).flatMap((attempt) => attemptSteps(request, attempt)),
    ...intruderSteps(request, all),
    ...entrySteps(request),
    ...endSteps(request, suspicion),
  ];
}
