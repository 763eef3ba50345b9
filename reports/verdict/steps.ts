/**
 * The chain of evidence for a failure: a few recorded facts in order of time. None of them claims
 * to be the cause.
 */

import type { FaultFigures } from '#packages/core/metrics/types';
import { isStackFrame } from '#packages/core/panic';
import { isStallLine } from '#packages/core/stall-marks';
import { onsetMs } from '../kit/fault-name.ts';
import { firingInWords } from '../kit/fault-sentence.ts';
import { leadershipText } from '../kit/leaders.ts';
import { duration, listed, plain, plural, seconds, shorten } from '../kit/text.ts';
import { shapeOf } from '../run/event-window.ts';
import type { EvidenceStep, Harm } from '../run/results.ts';
import type { EvidenceOperation, RunEvent, RunEvents } from '../run/types.ts';
import { faultsBefore, type RunContext, restartBefore } from './circumstances.ts';
import { leadUpSteps, type Outlier } from './lead-up.ts';
import { logText } from './log-text.ts';
import { hasMessageChain, type Place } from './message-chain.ts';
import { withoutTracebacks } from './tracebacks.ts';

/** The steps must fit on the first screen; the timeline has the rest. */
const most = { faults: 3, leaders: 2, disk: 3, exits: 2, logs: 3 };

const textMax = 260;

/** A log line is stamped when it arrives, which may be after the response that it explains. */
const lateMs = 20;

type Interval = readonly [from: number, to: number];

function operationStep(
  { index, node, process, endMs, startMs }: EvidenceOperation,
  what: string,
): EvidenceStep {
  const text = `${node === '' ? `A request of process ${process}` : node} ${what}`;
  return {
    kind: 'operation',
    timeMs: endMs ?? startMs,
    ...(node !== '' && { node }),
    text,
    operation: index,
  };
}

const responded = ({ text, outcome, response }: EvidenceOperation): string => {
  const verb = outcome !== 'ok' ? `ended with ${outcome}:` : response ? 'returned' : 'acknowledged';
  return `${verb} “${text}”`;
};

const remarks: Readonly<Record<Harm['kind'], string>> = {
  'lost-write': ', which lacks the write',
  'divergent-replicas': '',
  'stale-read': ', which is stale',
  unavailability: '',
  other: '',
};

function operationSteps(
  { kind, source, before, observed }: Harm,
  faults: readonly FaultFigures[],
): EvidenceStep[] {
  const strikes = faults.flatMap((fault) => fault.strikes ?? []);
  const step = (operation: EvidenceOperation | undefined, remark: string): EvidenceStep[] => {
    if (operation === undefined) return [];
    const { node, startMs, endMs } = operation;
    const isIsolated = strikes.some(
      (one) =>
        one.kind === 'cut' &&
        one.node === node &&
        one.startMs <= startMs &&
        one.endMs >= (endMs ?? Infinity),
    );
    return [
      operationStep(
        operation,
        `${responded(operation)}${isIsolated ? ' while isolated' : ''}${remark}.`,
      ),
    ];
  };
  return [
    ...step(source, ', the value that was later read'),
    ...step(before, kind === 'unavailability' ? ', the last success before the outage' : ''),
    ...step(observed, observed?.impossible ? remarks[kind] : ''),
  ];
}

/** The faults in the interval, or else the last one before it. */
function faultsAround(faults: readonly FaultFigures[], [fromMs, toMs]: Interval): FaultFigures[] {
  const begun = faults
    .filter((fault) => fault.outcome.kind === 'installed' && onsetMs(fault) <= toMs)
    .toSorted((a, b) => a.startMs - b.startMs);
  const within = begun.filter(({ endMs }) => endMs >= fromMs);
  return within.length > 0 ? within : begun.toSorted((a, b) => a.endMs - b.endMs).slice(-1);
}

/** Such as a membership change that the cluster did not confirm. It may have taken effect. */
const abortedIn = (faults: readonly FaultFigures[], [fromMs, toMs]: Interval): FaultFigures[] =>
  faults.filter(
    (one) => one.outcome.kind === 'aborted' && onsetMs(one) <= toMs && one.endMs >= fromMs,
  );

/**
 * An omitted fault that hit the same nodes while this one lasted. It is over before the harm, but
 * changes what this one does: a reset reorders held messages, and a power loss ends a pause.
 */
function nestedText(fault: FaultFigures, omitted: readonly FaultFigures[]): string {
  const nested = omitted.find(
    ({ outcome, startMs, resolved }) =>
      outcome.kind === 'installed' &&
      startMs >= fault.startMs &&
      startMs < fault.endMs &&
      resolved.join() === fault.resolved.join(),
  );
  return nested ? ` At ${duration(nested.startMs)}, ${plain(firingInWords(nested))}.` : '';
}

function faultSteps(
  faults: readonly FaultFigures[],
  all: readonly FaultFigures[],
  toMs: number,
): EvidenceStep[] {
  const omitted = all.filter((one) => !faults.includes(one) && one.startMs <= toMs);
  const rest = faults.length - most.faults;
  return faults.slice(0, most.faults).map((fault, i) => {
    const more =
      rest > 0 && i === most.faults - 1 ? ` ${plural(rest, 'more fault')} followed.` : '';
    const isAborted = fault.outcome.kind === 'aborted';
    const isInjected = !isAborted && fault.startMs <= toMs;
    const attempt = isAborted
      ? `attempted until ${duration(fault.startMs)}, with an indeterminate outcome`
      : `being injected until ${duration(fault.startMs)}`;
    // The offset of a clock stays after its jump, and an erased disk does not return.
    const { mode, change } = Object(fault.parameters);
    const isLasting = (fault.kind === 'clock' && mode === 'jump') || change === 'erase';
    const until = isLasting ? '' : ` until ${duration(fault.endMs)}`;
    const text = `Fault${isInjected ? until : ` ${attempt}`}: ${plain(firingInWords(fault))}.${nestedText(fault, omitted)}${more}`;
    return { kind: 'fault', timeMs: isInjected ? fault.startMs : onsetMs(fault), text };
  });
}

/** The last leaderships that began in the interval. */
function leaderSteps({ leaderships, era }: RunContext, [fromMs, toMs]: Interval): EvidenceStep[] {
  return leaderships
    .filter(
      (one, i) =>
        one.startMs >= fromMs &&
        one.startMs <= toMs &&
        i > 0 &&
        one.node !== leaderships[i - 1]?.node,
    )
    .slice(-most.leaders)
    .map((one) => ({
      kind: 'leader',
      timeMs: one.startMs,
      node: one.node,
      text: `${plain(one.node)} ${leadershipText(one, era)}.`,
    }));
}

/** The violation of an invariant, unless it came after the harm. */
function protocolSteps(events: readonly RunEvent[], toMs: number): EvidenceStep[] {
  const witness = events.filter(({ isWitness }) => isWitness);
  if (witness.some(({ timeMs }) => timeMs > toMs + lateMs)) return [];
  return witness.map(({ timeMs, node, text, kind, to }) => ({
    kind: 'protocol',
    timeMs,
    node,
    text: kind === 'message' ? `${node} sent to ${to}: ${logText(text)}` : `${node} ${text}.`,
  }));
}

/**
 * Evidence that no message can have propagated the first event to the second node. It requires a
 * complete message trace.
 */
function messageSteps(
  { before, observed }: Harm,
  { list, hasEveryMessage }: RunEvents,
): EvidenceStep[] {
  const [first, second]: readonly Place[] =
    before && observed
      ? [
          { node: before.node, timeMs: before.startMs },
          { node: observed.node, timeMs: observed.endMs ?? Infinity },
        ]
      : list.filter(({ isWitness }) => isWitness);
  if (!hasEveryMessage || !first?.node || !second?.node || second.timeMs === Infinity) return [];
  if (hasMessageChain(first, second, list)) return [];
  const text = `No chain of messages led from ${first.node} to ${second.node} since ${duration(first.timeMs)}.`;
  return [{ kind: 'message', timeMs: second.timeMs, node: second.node, text }];
}

const severities = [
  /\b(?:panic|fatal|critical|corrupt\w*|assert\w*)\b/i,
  /\b(?:truncat\w*|discard\w*|roll(?:ed |ing )?back|delet\w*|remov\w*|lost|missing|mismatch\w*|repair\w*|flush\w*)\b/i,
  /\b(?:err|error|fail\w*|exception)\b/i,
  /\b(?:wrn|warn\w*)\b/i,
];

/** Complaints about unreachable peers follow from almost every fault. */
const connectivity =
  /connect|\bdial\b|\bEOF\b|timed? ?out|broken pipe|heartbeat|unreachable|socket|\bpeer\b/i;

/**
 * How a replica caught up matters for its divergence, even if the fault-free part of the run
 * printed the same.
 */
const catchUp =
  /\b(?:diff|catch(?:ing)?[ -]?up|resync\w*|state transfer|(?:install|receiv|apply|appli)\w* (?:a )?snapshot)\b/i;

function rankOf({ kind, text, isNotable }: RunEvent): number {
  if (kind !== 'log') return isNotable ? 0 : 1;
  const rank = severities.findIndex((words) => words.test(text));
  if (rank !== 0 && connectivity.test(text)) return severities.length + 1;
  if (rank === -1 && catchUp.test(text)) return 1;
  return rank === -1 ? severities.length : rank;
}

/** The same loss on several disks differs in its amounts and ages: numbers with their units. */
const shapeIn = ({ kind, text }: RunEvent): string =>
  kind === 'disk' ? text.replace(/(?<=^|[ (])[\d.]+ \w+/g, '') : shapeOf(text);

/**
 * The most severe events, one of each shape, preferring the nodes of the witness and then the
 * earliest.
 */
function chosen(
  events: readonly RunEvent[],
  count: number,
  involved: ReadonlySet<string | undefined>,
): RunEvent[] {
  const ranked = events
    .map((event) => ({ event, rank: 2 * rankOf(event) + Number(!involved.has(event.node)) }))
    .sort((a, b) => a.rank - b.rank);
  const byShape = new Map<string, RunEvent>();
  for (const { event } of ranked) {
    if (byShape.size === count) break;
    const shape = event.kind === 'process' ? event.node : shapeIn(event);
    if (!byShape.has(shape)) byShape.set(shape, event);
  }
  return [...byShape.values()];
}

/** The unusual events; for divergent replicas, the log lines are those of the nodes that differ. */
function isCandidate({ kind, node, text, change, isNotable }: RunEvent, harm: Harm): boolean {
  const { replicas, observed } = harm;
  // The evidence lists stalls separately.
  if (isStallLine(text)) return false;
  // That a power loss discarded nothing shows that a missing write had not even reached the file.
  if (change?.kind === 'nothing-discarded')
    return harm.kind !== 'unavailability' && observed !== undefined;
  if (kind !== 'log' || replicas === undefined) return isNotable === true;
  return replicas.differing.includes(node) && (isNotable ?? catchUp.test(text));
}

/** Stack frames, and what the step of the crash already quotes. */
function isRedundant(event: RunEvent, { crash }: Harm): boolean {
  const { kind, node, text, line = 0, quotesLog = false } = event;
  if (kind === 'log' && isStackFrame(text)) return true;
  if (crash?.lines === undefined || crash.timeMs === undefined || node !== crash.node) return false;
  return kind === 'log' ? line >= crash.lines[0] || crash.message.includes(text) : quotesLog;
}

function crashSteps({ crash }: Harm): EvidenceStep[] {
  if (crash?.lines === undefined || crash.timeMs === undefined) return [];
  const {
    node,
    timeMs,
    lines: [line],
    message,
  } = crash;
  return [{ kind: 'log', timeMs, node, line, text: plain(`${node} logged: ${logText(message)}`) }];
}

function diskText(event: RunEvent, events: readonly RunEvent[]): string {
  const alike = events.filter((one) => one.kind === 'disk' && shapeIn(one) === shapeIn(event));
  const same = new Set(alike.flatMap(({ node, text }) => (text === event.text ? node : [])));
  const others = new Set(alike.flatMap(({ node }) => (same.has(node) ? [] : node)));
  const more = others.size > 0 ? ` Likewise ${listed([...others].sort())}.` : '';
  return `Disk of ${listed([...same].sort())}: ${event.text}.${more}`;
}

function eventSteps(
  events: readonly RunEvent[],
  [fromMs, toMs]: Interval,
  harm: Harm,
): EvidenceStep[] {
  // The cluster served through the earlier outages of its final checks.
  const lastOutageMs = events.findLast((one) => one.isOfCheck && one.timeMs < toMs)?.timeMs ?? 0;
  const near = withoutTracebacks(events).filter(
    (one) =>
      one.timeMs >= fromMs &&
      one.timeMs <= toMs + lateMs &&
      !(one.isOfCheck && !harm.observed && one.timeMs < lastOutageMs - lateMs) &&
      isCandidate(one, harm) &&
      !isRedundant(one, harm),
  );
  const involved = new Set([
    harm.before?.node,
    harm.observed?.node,
    ...(harm.replicas?.differing ?? []),
  ]);
  const steps = (
    kind: 'disk' | 'process' | 'log',
    count: number,
    told: (event: RunEvent) => string,
  ) =>
    chosen(
      near.filter((one) => one.kind === kind),
      count,
      involved,
    ).map((event): EvidenceStep => {
      const { timeMs, node, line } = event;
      return { kind, timeMs, node, text: told(event), ...(line !== undefined && { line }) };
    });
  return [
    ...steps('disk', most.disk, (event) => diskText(event, near)),
    ...steps('process', most.exits, ({ node, text }) => `${node} ${shorten(text, textMax)}`),
    // Other lines would distract from two that contradict each other.
    ...steps(
      'log',
      harm.kind === 'other' && events.some(({ isWitness }) => isWitness) ? 0 : most.logs,
      ({ node, text }) => `${node} logged: ${logText(text)}`,
    ),
  ];
}

function finalSteps({ kind, replicas, error, betweenMs }: Harm, endMs: number): EvidenceStep[] {
  if (replicas !== undefined) {
    const [wrong, right] = [replicas.differing, replicas.others].map((nodes) =>
      listed(nodes.map(plain)),
    );
    const text = `After all faults were healed, the final reads at ${wrong} differ from those at ${right}.`;
    return [{ kind: 'final-reads', timeMs: endMs, text }];
  }
  if (kind !== 'unavailability' || error === undefined) return [];
  const text = `The most frequent client error until then: ${shorten(plain(error), textMax)}`;
  return [{ kind: 'operation', timeMs: betweenMs?.[1] ?? endMs, text }];
}

export interface RecordedFacts extends RunContext {
  readonly events: RunEvents;
  /** The end of the run. */
  readonly endMs: number;
  readonly outliers?: readonly Outlier[];
}

export function stepsOf(harm: Harm, facts: RecordedFacts): EvidenceStep[] {
  const { events, endMs } = facts;
  const [fromMs, toMs] = harm.betweenMs ?? [0, endMs];
  const isEvent =
    !harm.observed &&
    !harm.crash &&
    harm.kind === 'other' &&
    events.list.some(({ isWitness }) => isWitness);
  const faults = isEvent ? faultsBefore(facts.faults, toMs) : facts.faults;
  const earlier = isEvent
    ? events.list.filter(({ kind, timeMs }) => kind !== 'disk' || timeMs < toMs)
    : events.list;
  const near = [
    ...new Set([
      ...restartBefore(harm.crash ?? {}, faults),
      ...faultsAround(faults, [fromMs, toMs]),
      ...abortedIn(faults, [fromMs, toMs]),
    ]),
  ].sort((a, b) => a.startMs - b.startMs);
  // A disk's state is recorded while its fault is being injected, shortly before the fault counts
  // as installed.
  const sinceMs = Math.min(fromMs, ...near.slice(0, 1).map((fault) => onsetMs(fault) - lateMs));
  const leadUp = leadUpSteps(harm, events, facts.outliers);
  const isNew = ({ text }: EvidenceStep): boolean => leadUp.every((one) => one.text !== text);
  return [
    ...faultSteps(near, faults, toMs),
    ...leaderSteps(facts, [sinceMs, toMs]),
    ...leadUp,
    ...eventSteps(earlier, [sinceMs, toMs], harm).filter(isNew),
    ...crashSteps(harm),
    ...protocolSteps(events.list, toMs),
    ...operationSteps(harm, faults),
    ...messageSteps(harm, events),
    ...finalSteps(harm, endMs),
  ].sort((a, b) => a.timeMs - b.timeMs);
}

/** `2.013 s  n2 acknowledged “write k1 5”.` */
export const stepText = ({ timeMs, text }: Pick<EvidenceStep, 'timeMs' | 'text'>): string =>
  `${seconds(timeMs).padStart(9)}  ${plain(text)}`;
