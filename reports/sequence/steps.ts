/** The events that a sequence diagram can show, and which of them bear on the failure. */

import type { EvidenceStep, Results } from '../run/results.ts';
import type { RunEvent } from '../run/types.ts';

export type Fate = 'delivered' | 'delayed' | 'lost' | 'in flight';

export interface Step {
  readonly timeMs: number;
  readonly event: RunEvent;
  /** The response to an operation, or the arrival of a split message. */
  readonly isEnd: boolean;
  /** Of a message. */
  readonly fate?: Fate;
  /** A message whose arrival is a step of its own. */
  readonly isSplit?: boolean;
  /** A message that the evidence quotes. */
  readonly isQuoted?: boolean;
  isFolded: boolean;
  /** It is part of the evidence, or the last that a node heard before such a step. */
  isKey: boolean;
}

export interface SequenceInputs {
  /** In order of time. */
  readonly events: readonly RunEvent[];
  readonly evidence: Results['evidence'];
  /** The invocations that prove the anomaly. */
  readonly witness: ReadonlySet<number>;
}

/** A message is delayed if it takes this much longer than is usual on its link. */
const delay = { factor: 4, ms: 10 };

/** With more before the failure, those that are no evidence would crowd out the messages. */
const operationsMax = 16;

export const isPeerMessage = ({ kind, isRoutine, isHeartbeat }: RunEvent): boolean =>
  kind === 'message' && (!isRoutine || isHeartbeat === true);

const linkOf = ({ node, to }: RunEvent): string => `${node} ${to}`;
const pairOf = ({ node, to = '' }: RunEvent): string => [node, to].sort().join(' ');

/** The first quartile stands for the usual latency, since a fault may delay most messages. */
export function fates(events: readonly RunEvent[]): (message: RunEvent) => Fate {
  const latencies = new Map<string, number[]>();
  for (const message of events.filter(isPeerMessage)) {
    const own = latencies.get(pairOf(message)) ?? [];
    if (message.endMs !== undefined) own.push(message.endMs - message.timeMs);
    latencies.set(pairOf(message), own);
  }
  for (const own of latencies.values()) own.sort((a, b) => a - b);
  const lastMs = events.at(-1)?.timeMs ?? 0;
  return (message) => {
    const own = latencies.get(pairOf(message)) ?? [];
    const limitMs = (own[own.length >> 2] ?? 0) * delay.factor + delay.ms;
    const isLate = (message.endMs ?? lastMs) - message.timeMs > limitMs;
    if (message.endMs === undefined) return isLate ? 'lost' : 'in flight';
    return isLate ? 'delayed' : 'delivered';
  };
}

/** One arrow would suggest that the receiver had the message before this event. */
const isOvertakenBy = ({ to, timeMs, endMs = -Infinity }: RunEvent, key: RunEvent): boolean =>
  key.node === to && [key.timeMs, key.endMs ?? key.timeMs].some((ms) => timeMs < ms && ms < endMs);

/** The first heartbeat that a link loses or delays stays in sight. */
function messageSteps(
  events: readonly RunEvent[],
  keys: readonly RunEvent[],
): (message: RunEvent) => Step[] {
  const fateOf = fates(events);
  const previous = new Map<string, Fate>();
  return (event) => {
    const fate = fateOf(event);
    const isNews = (fate === 'lost' || fate === 'delayed') && previous.get(linkOf(event)) !== fate;
    previous.set(linkOf(event), fate);
    const isQuoted = keys.includes(event);
    const isFolded = event.isHeartbeat === true && !isNews && !isQuoted;
    const isSplit = fate === 'delayed' || keys.some((key) => isOvertakenBy(event, key));
    const sent = {
      timeMs: event.timeMs,
      event,
      fate,
      isSplit,
      isEnd: false,
      isFolded,
      isKey: event.isWitness === true || isQuoted,
      isQuoted,
    };
    return isSplit ? [sent, { ...sent, timeMs: event.endMs ?? 0, isEnd: true }] : [sent];
  };
}

/** A step quotes at least this much of a long text. */
export const quotedMin = 100;

/** A step may quote one of several lines with the same time. */
function eventOf(step: EvidenceStep, events: readonly RunEvent[]): RunEvent | undefined {
  const { timeMs, kind, node = '', to, text } = step;
  if ((kind === 'message' && to === undefined) || kind === 'operation') return undefined;
  const found = events.filter(
    (one) =>
      one.timeMs === timeMs &&
      (one.kind === kind || kind === 'liveness' || (kind === 'request' && one.stage)) &&
      one.node === node &&
      (to === undefined || one.to === to) &&
      (kind !== 'request' || (one.to === to && one.index === step.index)),
  );
  return (
    found.find((one) => one.isWitness) ??
    found.find((one) => text.includes(one.text.slice(0, quotedMin))) ??
    found[0]
  );
}

function isShown({ kind, node, stage, isWitness, isNotable, isPreliminary }: RunEvent): boolean {
  if (stage !== undefined) return stage !== 'applied';
  if (kind === 'process') return node !== '';
  if (kind === 'fault') return !isPreliminary;
  if (kind === 'disk') return isNotable === true;
  return kind === 'operation' || kind === 'leader' || isWitness === true;
}

/** One arrow is enough if no fault, and nothing at the receiver, comes before its arrival. */
function withoutNeedlessSplits(steps: readonly Step[]): Step[] {
  const kept: Step[] = [];
  const sentAt = new Map<RunEvent, number>();
  const activeAt = new Map<string, number>();
  for (const step of steps) {
    const { event, isSplit, isEnd, isFolded } = step;
    const { node, to = node } = event;
    const sent = sentAt.get(event) ?? -1;
    if (sent > Math.max(activeAt.get(to) ?? -1, activeAt.get('') ?? -1)) {
      kept[sent] = { ...(kept[sent] as Step), isSplit: false };
      if (!isFolded) activeAt.set(to, sent);
      continue;
    }
    if (isSplit) sentAt.set(event, kept.length);
    const active = isSplit ? [isEnd ? to : node] : [node, to];
    for (const name of isFolded ? [] : active) activeAt.set(name, kept.length);
    kept.push(step);
  }
  return kept;
}

/** Even a heartbeat matters if the node failed right after it. */
function markLastHeard(steps: readonly Step[], node: string, atMs: number): void {
  let last: Step | undefined;
  for (const step of steps) {
    const { to, endMs = Infinity } = step.event;
    if (to === node && endMs <= atMs && endMs >= (last?.event.endMs ?? -Infinity)) last = step;
  }
  if (last !== undefined) Object.assign(last, { isKey: true, isFolded: false });
}

/** When the failure showed. A panic that did not end its process may be known only from a log. */
export const failureMs = ({
  harm: { betweenMs, crash },
  steps,
}: NonNullable<Results['evidence']>): number =>
  crash?.timeMs ??
  betweenMs?.[1] ??
  steps.findLast(({ kind, node }) => kind === 'log' && node === crash?.node)?.timeMs ??
  Infinity;

/** In order of time. */
export function sequenceSteps({ events, evidence, witness }: SequenceInputs): Step[] {
  const quoted = new Set(evidence?.steps.map((step) => eventOf(step, events)));
  const cited = new Set(evidence?.steps.flatMap(({ operation }) => operation ?? []));
  const operations = cited.size > 0 ? cited : witness;
  const keys = events.filter((one) => quoted.has(one) || operations.has(one.operation ?? -1));
  const ofMessage = messageSteps(events, keys);
  const untilMs = evidence && operations.size > 0 ? failureMs(evidence) : -Infinity;
  const earlier = events.filter(({ kind, timeMs }) => kind === 'operation' && timeMs <= untilMs);
  // A program's own clients show their requests themselves.
  const hasClients = events.some(({ stage }) => stage === 'request');
  const all = events
    .flatMap((event): Step[] => {
      if (isPeerMessage(event)) return ofMessage(event);
      const isKey = keys.includes(event);
      if ((!isKey && !isShown(event)) || (hasClients && event.kind === 'operation')) return [];
      const { timeMs, endMs } = event;
      const isFolded = !isKey && event.kind === 'operation' && earlier.length > operationsMax;
      const start = { timeMs, event, isEnd: false, isFolded, isKey };
      return endMs === undefined ? [start] : [start, { ...start, timeMs: endMs, isEnd: true }];
    })
    .sort((a, b) => a.timeMs - b.timeMs);
  const steps = withoutNeedlessSplits(all);
  const { crash, observed } = evidence?.harm ?? {};
  if (evidence && crash) markLastHeard(steps, crash.node, failureMs(evidence));
  if (observed) markLastHeard(steps, observed.node, observed.endMs ?? observed.startMs);
  for (const { isWitness, node, timeMs } of events)
    if (isWitness) markLastHeard(steps, node, timeMs);
  return steps;
}
