/** Explains a conflict: its lines or messages, what happened between them, and other causes. */

import { plain } from 'porcupine-ts/plain';
import { withoutInvariantId } from '#packages/core/invariant-catalogue';
import type { Anomaly } from '../checker.ts';
import { protocolRules } from '../protocol/all.ts';
import { withPlainValue } from './applied-line.ts';
import type { Disturbance } from './disturbances.ts';
import { applyOrder, type Rule } from './facts.ts';
import type { Assumption, LogEvent } from './log-event.ts';
import type { Conflict } from './log-invariants.ts';
import { ranksOf } from './rank.ts';

/** Of what happened between two lines, this many first and last steps are shown. */
const stepsAtEachEnd = 4;

/** The brief form of an explanation has context only as far as it fits into this many lines. */
const briefLinesMax = 6;

export const assumptionHeading =
  'This assumes an inferred mapping. To correct it, run `dissent adapter --save-mapping`:';

function textOf({ node, line, message }: LogEvent): string {
  if (message !== undefined) return `${node} sent to ${message.to}: ${line}`;
  return line === undefined ? `${node} started` : `${node} logged: ${withPlainValue(line)}`;
}

/** Returns the time and the text with which an explanation lists a line or a message. */
function citationOf(event: LogEvent, time: (ns: number) => string): { ns: number; text: string } {
  const { node, timeNs, transitNs, message, line } = event;
  if (transitNs === undefined) return { ns: timeNs, text: textOf(event) };
  return {
    ns: timeNs + transitNs,
    text: `${message?.to} received from ${node}: ${line} (sent at ${time(timeNs)})`,
  };
}

const isOfElection = ({ ev }: LogEvent): boolean =>
  ev === 'voteGranted' || ev === 'becomeCandidate';

/** How a correct system could have sent these messages. */
function mappingCauses({ events }: Conflict, rule: Rule, later: LogEvent): string[] {
  const { ev, group, index, ballot = '' } = later;
  return [
    events.some(isOfElection) &&
      'If one of these is a pre-vote, exclude it with `when` in events.messages.',
    rule.value === 'ballot' &&
      index !== undefined &&
      'If an acceptor responds to any ballot once a slot is decided, map `decide`, or exclude those responses with `when`.',
    (ev === 'proposed' || (rule.form === 'monotonic' && ranksOf(ballot).length > 1)) &&
      'If a ballot has several fields, list them all in the order in which they are compared, with `desc` after one in which the lower value wins.',
    group === undefined && 'If a process runs several consensus groups, map `group`.',
  ].filter((text) => text !== false);
}

/** How a correct system could have printed these lines. */
function otherCauses({ name }: Conflict, rule: Rule, later: LogEvent): string[] {
  // Dissent prints these for the effects of a stepped node, whose user has written no patterns.
  if (later.isEffect) return [];
  const isCompound = rule.form === 'monotonic' && ranksOf(later[rule.value] ?? '').length > 1;
  return [
    isCompound &&
      'Values are ordered by their integers from left to right. If these are fractions or begin with a node ID, print the round first.',
    later.ev === 'becomeCandidate' &&
      'If this line is a pre-vote, events.candidate must not match it.',
    name === applyOrder &&
      'If the node installed an older snapshot, declare events.snapshot. If it applies or logs out of order by design, add `ordered: false` to events.apply.',
    later.group === undefined &&
      'If a process runs several consensus groups, capture (?<group>…) in each pattern; presets do not.',
  ].filter((text) => text !== false);
}

/** A wrong mapping usually contradicts even a run without faults. */
function ruleCauses(name: string, { timeNs }: LogEvent, all: readonly Disturbance[]): string[] {
  const hadFaults = all.some(({ kind, fromNs }) => kind !== 'end' && fromNs <= timeNs);
  const { causes = [] } = protocolRules.get(name) ?? {};
  const skip = `If the design is safe for another reason, list ${name} in events.skipRules.`;
  const heading = hadFaults
    ? 'Possible causes other than a bug:'
    : 'No fault preceded this, so the mapping may be wrong. Possible causes:';
  return [heading, ...causes.map((cause) => `- ${cause}`), skip];
}

function causesOf(
  conflict: Conflict,
  last: LogEvent,
  disturbances: readonly Disturbance[],
): readonly string[] {
  const { name, rule, causes } = conflict;
  if (causes) return causes;
  if (rule === undefined) return ruleCauses(name, last, disturbances);
  return (last.message ? mappingCauses : otherCauses)(conflict, rule, last);
}

/** The inferred mappings of the cited messages, and of those whose absence the rule relies on. */
function assumedIn({ name, events }: Conflict, all: readonly Assumption[]): string[] {
  const messages = events.flatMap(({ message }) => message ?? []);
  const { counts } = protocolRules.get(name) ?? {};
  const isKnown = (label: string): boolean => all.some(({ type }) => type === label);
  const isCited = (type: string | undefined): boolean =>
    messages.some(({ label }) => (type === undefined ? !isKnown(label) : label === type));
  const relied = events.some(({ isFromMessage }) => isFromMessage) ? 'appendEntries' : counts;
  return all.flatMap(({ kind, type, text }) => (kind === relied || isCited(type) ? text : []));
}

/** The other events of the cited nodes, from the first cited event to the last. */
function eventsBetween(cited: readonly LogEvent[], all: readonly LogEvent[]): readonly LogEvent[] {
  const [first, last] = [cited[0], cited.at(-1)] as [LogEvent, LogEvent];
  return all
    .filter((one) => cited.some(({ node }) => node === one.node) && !cited.includes(one))
    .filter(({ timeNs }) => timeNs >= first.timeNs && timeNs <= last.timeNs)
    .filter((one) =>
      [first, last].every(
        ({ node, timeNs, seq, line }, i) =>
          one.node !== node ||
          (one.line !== line &&
            (!one.message || one.timeNs !== timeNs) &&
            (one.timeNs !== timeNs || one.seq > seq === (i === 0))),
      ),
    );
}

interface Step {
  readonly ns: number;
  readonly line: string;
}

const stepLine = (time: string, text: string): string => `${time.padStart(10)}  ${text}`;

/** The faults and other events between the cited ones, indented further than those. */
function contextSteps(
  events: readonly LogEvent[],
  context: readonly LogEvent[],
  disturbances: readonly Disturbance[],
  time: (ns: number) => string,
): Step[] {
  const [first, second] = [events[0], events.at(-1)] as [LogEvent, LogEvent];
  const isInvolved = (node: string): boolean => events.some((one) => one.node === node);
  const faults = disturbances
    .filter(({ nodes, effect }) => effect === 'none' || nodes.some(isInvolved))
    .filter(({ fromNs, untilNs }) => fromNs <= second.timeNs && untilNs >= first.timeNs)
    .map(({ kind, words, nodes, fromNs, untilNs }) => {
      const since = fromNs < first.timeNs ? ` since ${time(fromNs)}` : '';
      const until = untilNs < second.timeNs ? ` until ${time(untilNs)}` : '';
      return {
        ns: Math.max(fromNs, first.timeNs),
        text: `${words ?? `${kind} (${nodes.join(', ')})`}${since}${until}`,
      };
    });
  const own = eventsBetween(events, context).map((one) => ({ ns: one.timeNs, text: textOf(one) }));
  const between = [...faults, ...own]
    .sort((a, b) => a.ns - b.ns)
    .map(({ ns, text }) => ({ ns, line: stepLine(time(ns), `  ${text}`) }));
  const omitted = between.length - 2 * stepsAtEachEnd;
  const gap = { ns: between[stepsAtEachEnd]?.ns ?? 0, line: `${' '.repeat(14)}… ${omitted} more` };
  if (omitted > 1) between.splice(stepsAtEachEnd, omitted, gap);
  return between;
}

/** What a run adds to the explanation of its conflicts. */
export interface RunContext {
  /** The starts, elections and snapshots of its nodes. */
  readonly context: readonly LogEvent[];
  readonly disturbances: readonly Disturbance[];
  readonly originNs: number;
  /** The mapping of messages, if it is inferred. */
  readonly assumptions?: readonly Assumption[] | undefined;
}

/** Returns the anomaly whose explanation is only the proof of the conflict. */
function provenAnomaly(conflict: Conflict, run: RunContext): Anomaly {
  const { context, disturbances, originNs, assumptions = [] } = run;
  const { name, explanation, events, basis } = conflict;
  const assumes = assumedIn(conflict, assumptions).map(plain);
  const time = (ns: number): string => `${((ns - originNs) / 1e9).toFixed(3)} s`;
  const between = contextSteps(events, context, disturbances, time);
  const cited = events
    .map((one) => citationOf(one, time))
    .map(({ ns, text }) => ({ ns, line: stepLine(time(ns), text) }));
  const earlier = [...cited.slice(0, -1), ...between].sort((a, b) => a.ns - b.ns);
  const proof = (omitted: readonly Step[]): string[] => [
    `${explanation}.`,
    ...[...earlier, ...cited.slice(-1)].flatMap((one) => (omitted.includes(one) ? [] : one.line)),
    ...(basis === undefined ? [] : [`${basis}.`]),
  ];
  // The violating step comes last, so the earliest context is the least useful.
  const brief = proof(between.slice(0, Math.max(0, proof([]).length - briefLinesMax)));
  return {
    name,
    ...(conflict.variant && { signature: `${name} (${conflict.variant})` }),
    explanation: proof([]).map(plain).join('\n'),
    brief: brief.slice(0, briefLinesMax).map(plain),
    operations: [],
    ...(assumes.length > 0 && { assumes }),
    events: events.map((event) => ({ ...event, timeNs: event.timeNs - originNs })),
  };
}

const readingLines = (heading: string, { assumes }: Anomaly): string[] =>
  assumes ? [heading, ...assumes.map((one) => `- ${one}`)] : [];

export function anomalyOf(conflict: Conflict, run: RunContext): Anomaly {
  const anomaly = provenAnomaly(conflict, run);
  const causes = causesOf(conflict, conflict.events.at(-1) as LogEvent, run.disturbances);
  const lines = [anomaly.explanation, ...readingLines(assumptionHeading, anomaly), ...causes];
  return { ...anomaly, explanation: lines.join('\n') };
}

/** Explains a lead: its step, how Dissent read it, and the lines that confirm or dismiss it. */
export function leadOf(conflict: Conflict, run: RunContext): Anomaly {
  const anomaly = provenAnomaly(conflict, run);
  const [name, { safeDesign }] = [withoutInvariantId(conflict.name), conflict];
  const lines = [
    `a lead without harm (${name}): ${anomaly.brief?.join('\n')}`,
    ...readingLines('Dissent has guessed what these messages mean:', anomaly),
    ...(safeDesign === undefined ? [] : [`This is safe in some designs: ${safeDesign}.`]),
    `If this step is a bug, add \`confirmedRules: [${name}]\` to \`events\`; if not, \`skipRules: [${name}]\`.`,
  ];
  return { ...anomaly, explanation: lines.join('\n') };
}
