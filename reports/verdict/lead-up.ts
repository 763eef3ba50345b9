/**
 * What happened to a node before it failed. A crash, a divergence or a contradiction is only a
 * symptom: the wrong step is mostly the handling of some earlier message.
 */

import { isStackFrame } from '#packages/core/panic';
import { duration, plain, seconds, shorten } from '../kit/text.ts';
import { shapeOf } from '../run/event-window.ts';
import type { Crash, EvidenceStep, Harm } from '../run/results.ts';
import type { EvidenceOperation, RunEvent, RunEvents } from '../run/types.ts';
import { isPeerMessage } from '../sequence/steps.ts';
import type { StateChange } from '../state/types.ts';
import { logText } from './log-text.ts';
import type { Place } from './message-chain.ts';

/** A replica that did not converge, and in what it differs from the others. */
export interface Outlier {
  readonly node: string;
  readonly differsIn: 'progress' | 'members';
}

const most = { inputs: 2, lines: 2 };
const quoteMax = 200;

/** The time of a crash that a log shows is rounded down to this. */
const roundingMs = 1;

/** The time of an assertion is converted between clocks, and may lose this much. */
export const assertionRoundingMs = 0.001;

/** Null, a long ID, or an encoded string. They would crowd out the terms and indices. */
const opaqueField = / \w+=(?:null|\d{12,}|"[\w+/]+=+"|"[\w+/]{24,}[^"]*")(?=[ }]|$)/g;

const quoted = ({ text }: RunEvent): string =>
  `“${shorten(text.length > quoteMax / 2 ? text.replace(opaqueField, '') : text, quoteMax)}”`;

const arrivalMs = ({ duplicateFrom, timeMs, endMs = Infinity }: RunEvent): number =>
  duplicateFrom === undefined ? endMs : timeMs;

/** The last event of each group, for the last `count` groups. */
const lastOfEach = (
  events: readonly RunEvent[],
  groupOf: (event: RunEvent) => unknown,
  count: number,
): RunEvent[] =>
  [...Map.groupBy(events.toReversed(), groupOf).values()]
    .slice(0, count)
    .flatMap((same) => same.slice(0, 1))
    .reverse();

/** When the process began that the node was running at that time. */
const startOf = ({ node, timeMs }: Place, list: readonly RunEvent[]): number =>
  list.findLast((one) => one.change?.kind === 'start' && one.node === node && one.timeMs <= timeMs)
    ?.timeMs ?? -Infinity;

/** What that process had received from its peers, in order of arrival. */
function inputsOf(place: Place, list: readonly RunEvent[]): RunEvent[] {
  const [{ node, timeMs }, startMs] = [place, startOf(place, list)];
  return list
    .filter((one) =>
      one.duplicateFrom ? one.node === node : isPeerMessage(one) && one.to === node,
    )
    .filter((one) => !one.isRaw && arrivalMs(one) >= startMs && arrivalMs(one) <= timeMs)
    .sort((a, b) => arrivalMs(a) - arrivalMs(b));
}

/** A node may handle several messages in one step, so these are all since it last sent one. */
function lastInputs(place: Place, list: readonly RunEvent[]): RunEvent[] {
  const inputs = inputsOf(place, list);
  const last = inputs.at(-1);
  if (last === undefined) return [];
  const sent = list.findLast(
    (one) => isPeerMessage(one) && one.node === place.node && one.timeMs < arrivalMs(last),
  );
  return inputs.filter((one) => arrivalMs(one) > (sent?.timeMs ?? -Infinity)).slice(-most.inputs);
}

/** It has the time and node of the event, by which the viewer finds its arrow. */
function inputStep(input: RunEvent, remark = ''): EvidenceStep {
  const { timeMs, node, to, duplicateFrom } = input;
  const text = duplicateFrom
    ? `${node} received a late duplicate from ${duplicateFrom}${remark}: ${quoted({ ...input, text: input.text.replace(/^.*?: /, '') })}`
    : `${node} sent to ${to} (received at ${seconds(arrivalMs(input))}${remark}): ${quoted(input)}`;
  return {
    kind: duplicateFrom ? 'protocol' : 'message',
    timeMs,
    node,
    ...(to && { to }),
    text,
    isLeadUp: true,
  };
}

const inputSteps = (inputs: readonly RunEvent[], before: string): EvidenceStep[] =>
  inputs.map((one) =>
    inputStep(one, one === inputs.at(-1) ? `, its last message before ${before}` : ''),
  );

function logStep({ timeMs, node, line, text }: RunEvent): EvidenceStep {
  const place = { timeMs, node, ...(line !== undefined && { line }) };
  return { kind: 'log', ...place, text: `${node} logged: ${logText(text)}`, isLeadUp: true };
}

interface Rollback extends Place {
  readonly from: number;
  readonly to: number;
}

/** The snapshots that were behind their process. A restart may go back, and so does not count. */
function rollbacksIn(changes: readonly StateChange[]): Rollback[] {
  const reached = new Map<string, Map<string | undefined, number>>();
  return changes.flatMap(({ node, group, timeMs, isStart, snapshot, applied }) => {
    if (isStart || !reached.has(node)) reached.set(node, new Map());
    const [from = 0, to] = [reached.get(node)?.get(group), snapshot ?? applied];
    if (to === undefined) return [];
    reached.get(node)?.set(group, to);
    return to === snapshot && to < from ? { node, timeMs, from, to } : [];
  });
}

/** Of several snapshots that have arrived, it is the last that mentions the index. */
function rollbackSteps(rollback: Rollback, list: readonly RunEvent[]): EvidenceStep[] {
  const { node, timeMs, from, to } = rollback;
  const index = new RegExp(`="?${to}\\b`);
  const input = inputsOf(rollback, list).findLast(
    ({ label = '', text }) => /snap/i.test(label) && index.test(text),
  );
  const text = `${plain(node)} installed a snapshot of index ${to}, although it had reached index ${from}.`;
  const steps = input ? [inputStep(input)] : [];
  const isCited = list.some(
    (one) => one.isWitness && one.label === 'snapshotInstalled' && one.timeMs === timeMs,
  );
  return isCited ? steps : [...steps, { kind: 'protocol', timeMs, node, text, isLeadUp: true }];
}

/** How Node, Python and Rust begin a report, before the line with its message. */
const reportStart = /^\S+\.[cm]?[jt]s:\d+$|^Traceback \(most recent|\bpanicked at /;

/** A real process prints its report within this time. */
const reportMs = 20;

/** The last lines of the process before its fatal error, one of each shape. */
function lastLines({ message, lines }: Crash, place: Place, list: readonly RunEvent[]): RunEvent[] {
  const startMs = startOf(place, list);
  const own = list.filter(
    ({ kind, node, timeMs }) =>
      kind === 'log' && node === place.node && timeMs >= startMs && timeMs <= place.timeMs,
  );
  // The lines of a simulated node have no numbers, but its whole report has the time of the crash.
  const isOfReport = ({ line, text, timeMs }: RunEvent): boolean =>
    line !== undefined && lines !== undefined
      ? line >= lines[0]
      : timeMs >= place.timeMs - roundingMs &&
        (message.includes(text.trim()) || text.includes(message) || isStackFrame(text));
  const end = own.findIndex(
    (one) =>
      isOfReport(one) || (one.timeMs >= place.timeMs - reportMs && reportStart.test(one.text)),
  );
  const before = (end === -1 ? own : own.slice(0, end)).filter(
    ({ text }) => text.trim() !== '' && !isStackFrame(text),
  );
  return lastOfEach(before, ({ text }) => shapeOf(text), most.lines);
}

function crashLeadUp(crash: Crash, atMs: number, list: readonly RunEvent[]): EvidenceStep[] {
  const { node } = crash;
  const exit = list.find(
    (one) => one.kind === 'process' && one.node === node && one.timeMs >= atMs,
  );
  const place = { node, timeMs: Math.min(atMs + roundingMs, exit?.timeMs ?? Infinity) };
  return [
    ...inputSteps(lastInputs(place, list), 'the crash'),
    ...lastLines(crash, place, list).map(logStep),
  ];
}

const membership = /\b(?:members?(?:hip)?|voters?|config(?:uration)?)\b/i;

/** Where a replica last changed in what now differs, and what it has been told since. */
function outlierLeadUp(
  { node, differsIn }: Outlier,
  toMs: number,
  { list, states }: RunEvents,
): EvidenceStep[] {
  if (differsIn === 'members') {
    const lines = list.filter(
      (one) =>
        one.kind === 'log' && one.node === node && one.timeMs <= toMs && membership.test(one.text),
    );
    const changes = lines.filter(({ text }, i) => text !== lines[i - 1]?.text);
    return changes.slice(-most.lines).map(logStep);
  }
  const last = states?.changes.findLast(
    (one) => one.node === node && one.timeMs <= toMs && (one.snapshot ?? one.applied) !== undefined,
  );
  const heard = inputSteps(inputsOf({ node, timeMs: toMs }, list).slice(-1), 'the end');
  if (last === undefined) return heard;
  const { timeMs, snapshot, applied } = last;
  const what =
    applied === undefined
      ? `installed a snapshot of index ${snapshot}`
      : `applied index ${applied}`;
  const text = `${plain(node)} ${what}, and applied nothing in the next ${duration(toMs - timeMs)}.`;
  return [{ kind: 'protocol', timeMs, node, text, isLeadUp: true }, ...heard];
}

/** The input of the step that violated an invariant, unless the proof already cites one. */
function witnessLeadUp(last: RunEvent, list: readonly RunEvent[]): EvidenceStep[] {
  if (list.some(({ isWitness, to }) => isWitness && to === last.node)) return [];
  const inputs = lastInputs(last, list);
  // A message to another node is no response, and may have been sent by a timer.
  const isResponse =
    last.to === undefined || inputs.some((one) => (one.duplicateFrom ?? one.node) === last.to);
  return isResponse ? inputSteps(inputs, 'the violation') : [];
}

/**
 * The last late duplicate of each type that reached the operation's node meanwhile, or else names
 * its key.
 */
function operationLeadUp(
  { node, subject, startMs, endMs }: EvidenceOperation,
  list: readonly RunEvent[],
): EvidenceStep[] {
  const all = list.filter(
    ({ duplicateFrom, timeMs }) => duplicateFrom && timeMs <= (endMs ?? Infinity),
  );
  const during = all.filter((one) => one.node === node && one.timeMs >= startMs);
  const ofKey = all.filter((one) => one.text.split(/[ ={}]/).some((word) => word === subject));
  return lastOfEach(during.length > 0 ? during : ofKey, ({ label }) => label, most.inputs).map(
    (one) => inputStep(one),
  );
}

export function leadUpSteps(
  harm: Harm,
  events: RunEvents,
  outliers: readonly Outlier[] = [],
): EvidenceStep[] {
  const { crash, replicas, observed, betweenMs: [, toMs] = [0, Infinity] } = harm;
  const { list, states } = events;
  const witness = list.findLast(({ isWitness }) => isWitness);
  const suspects = crash
    ? [crash.node]
    : [
        ...outliers.map(({ node }) => node),
        ...(replicas?.differing ?? []),
        observed?.node,
        witness?.node,
      ];
  const rollback = rollbacksIn(states?.changes ?? []).findLast(
    ({ node, timeMs }) => suspects.includes(node) && timeMs <= toMs + roundingMs,
  );
  const steps = rollback ? rollbackSteps(rollback, list) : [];
  const isNew = (step: EvidenceStep): boolean =>
    steps.every(
      ({ kind, node, timeMs }) =>
        kind !== step.kind || node !== step.node || timeMs !== step.timeMs,
    );
  if (crash?.timeMs !== undefined) {
    return [...steps, ...crashLeadUp(crash, crash.timeMs, list).filter(isNew)];
  }
  if (harm.assertion) {
    const place = { ...harm.assertion, timeMs: harm.assertion.timeMs + assertionRoundingMs };
    return inputSteps(lastInputs(place, list), 'the assertion');
  }
  const [outlier] = outliers;
  if (outlier) return [...steps, ...outlierLeadUp(outlier, toMs, events).filter(isNew)];
  if (observed) return [...steps, ...operationLeadUp(observed, list).filter(isNew)];
  return witness && !rollback ? witnessLeadUp(witness, list) : steps;
}
