/** Checks the logged events of a finished run, and explains each conflict. */

import { plain } from 'porcupine-ts/plain';
import type { History } from '#packages/core/history/operation';
import { withoutInvariantId } from '#packages/core/invariant-catalogue';
import type { Observation } from '#packages/core/observation';
import type { Anomaly } from '../checker.ts';
import type { EventMonitor } from './check-events.ts';
import { type Disturbance, disturbancesIn, type EffectOf } from './disturbances.ts';
import { applyOrder, invariantName } from './facts.ts';
import type { LogEvent } from './log-event.ts';
import { type Conflict, LogInvariants } from './log-invariants.ts';
import { observationsOf } from './observations.ts';
import { ranksOf } from './rank.ts';
import { withoutSplices } from './without-splices.ts';

const milestones = new Set(['started', 'becomeLeader', 'becomeFollower', 'snapshotInstalled']);

/** Of what happened between two lines, this many first and last steps are shown. */
const stepsAtEachEnd = 4;

function textOf({ node, line, message }: LogEvent): string {
  if (message !== undefined) return `${node} sent to ${message.to}: ${line}`;
  return line === undefined ? `${node} started` : `${node} logged: ${line}`;
}

const isOfElection = ({ ev }: LogEvent): boolean =>
  ev === 'voteGranted' || ev === 'becomeCandidate';

const comparesSlotBallots = ({ rule, events: [, later] }: Conflict): boolean =>
  rule.value === 'ballot' && later.index !== undefined;

/** How a correct system could have sent these messages. */
function mappingCauses(conflict: Conflict): string[] {
  const { rule, events } = conflict;
  const [, { ev, group, ballot = '' }] = events;
  return [
    events.some(isOfElection) &&
      'If one of these is a pre-vote, exclude it with `when` in events.messages.',
    comparesSlotBallots(conflict) &&
      'If an acceptor responds to any ballot once a slot is decided, map `decide`, or exclude those responses with `when`.',
    (ev === 'proposed' || (rule.form === 'monotonic' && ranksOf(ballot).length > 1)) &&
      'If a ballot has several fields, list them all in the order in which they are compared.',
    group === undefined && 'If a process runs several consensus groups, map `group`.',
  ].filter((text) => text !== false);
}

/** How a correct system could have printed these lines. */
function otherCauses({ name, rule, events: [, later] }: Conflict): string[] {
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

function anomalyOf(
  conflict: Conflict,
  context: readonly LogEvent[],
  disturbances: readonly Disturbance[],
  originNs: number,
): Anomaly {
  const { name, explanation, events, basis } = conflict;
  const [first, second] = events;
  const time = (ns: number): string => `${((ns - originNs) / 1e9).toFixed(3)} s`;
  const step = (ns: number, text: string): string => `${time(ns).padStart(10)}  ${text}`;
  const isInvolved = (node: string): boolean => node === first.node || node === second.node;
  const faults = disturbances
    .filter(({ nodes, effect }) => effect === 'none' || nodes.some(isInvolved))
    .filter(({ fromNs, untilNs }) => fromNs <= second.timeNs && untilNs >= first.timeNs)
    .map(({ kind, nodes, fromNs, untilNs }) => {
      const since = fromNs < first.timeNs ? ` since ${time(fromNs)}` : '';
      const until = untilNs < second.timeNs ? ` until ${time(untilNs)}` : '';
      return {
        ns: Math.max(fromNs, first.timeNs),
        text: `${kind} (${nodes.join(', ')})${since}${until}`,
      };
    });
  const own = context
    .filter(
      ({ node, timeNs }) => isInvolved(node) && timeNs >= first.timeNs && timeNs <= second.timeNs,
    )
    .filter((one) =>
      events.every(
        ({ node, timeNs, seq, line }, i) =>
          one.node !== node ||
          (one.line !== line && (one.timeNs !== timeNs || one.seq > seq === (i === 0))),
      ),
    )
    .map((one) => ({ ns: one.timeNs, text: textOf(one) }));
  const between = [...faults, ...own]
    .sort((a, b) => a.ns - b.ns)
    .map(({ ns, text }) => step(ns, `  ${text}`));
  const omitted = between.length - 2 * stepsAtEachEnd;
  if (omitted > 1) between.splice(stepsAtEachEnd, omitted, `${' '.repeat(14)}… ${omitted} more`);
  const lines = [
    `${explanation}.`,
    step(first.timeNs, textOf(first)),
    ...between,
    step(second.timeNs, textOf(second)),
    ...(basis === undefined ? [] : [`${basis}.`]),
    ...(second.message ? mappingCauses : otherCauses)(conflict),
  ];
  return {
    name,
    explanation: lines.map(plain).join('\n'),
    operations: [],
    events: events.map((event) => ({ ...event, timeNs: event.timeNs - originNs })),
  };
}

/** Without those whose mappings are missing or have failed. */
function checkedNames(
  { checked, tallies }: LogInvariants,
  observations: Record<string, Observation>,
): string[] {
  const unmapped = [...tallies]
    .filter(([name, one]) => one.fromMessages > 0 && observations[name]?.kind !== 'observed')
    .map(([name]) => withoutInvariantId(name));
  return [...checked].filter((name) => !unmapped.includes(name)).sort();
}

/** `originNs` is time 0 of the history on the clock of the events. */
export function logMonitor(
  history: History,
  originNs: number,
  effectOf: EffectOf,
): EventMonitor<LogEvent> {
  const disturbances = disturbancesIn(history, originNs, effectOf);
  const invariants = new LogInvariants(disturbances);
  const context: LogEvent[] = [];
  const counts = new Map<string, number>();
  const nodes = new Set<string>();
  const leaders = new Set<string>();
  let declared: LogEvent['declared'];
  let messages: LogEvent['summary'];
  return withoutSplices({
    observe(event) {
      declared ??= event.declared;
      const { ev, line, summary } = event;
      messages ??= summary;
      if (summary !== undefined) return;
      if (ev === 'becomeLeader') leaders.add(event.node);
      nodes.add(event.node);
      invariants.observe(event);
      if (event.isSecondary) return;
      if (ev !== 'started' && ev !== 'stepDown') counts.set(ev, (counts.get(ev) ?? 0) + 1);
      if (milestones.has(ev) && (line !== undefined || ev === 'started')) context.push(event);
    },
    result() {
      const { tallies, exempt } = invariants;
      const hasDiverged = invariants.conflicts.some(({ name }) => name === invariantName('I5'));
      const conflicts = invariants.conflicts.filter(
        ({ name }) => !hasDiverged || name !== applyOrder,
      );
      const sizes = { nodes: nodes.size, leaders: leaders.size };
      const evidence = { tallies, counts, messages, exempt, ...sizes };
      const observations = observationsOf(declared ?? [], evidence);
      return {
        anomalies: conflicts.map((one) => anomalyOf(one, context, disturbances, originNs)),
        reason: conflicts[0] && plain(conflicts[0].explanation),
        details: {
          eventCounts: Object.fromEntries(counts),
          invariants: checkedNames(invariants, observations),
          exempt: Object.fromEntries(exempt),
          observations,
          unmatched: (declared ?? []).flatMap(([key, ev]) =>
            counts.has(ev) || messages?.mappings[key]?.count ? [] : key,
          ),
          ...(messages && { messages }),
        },
      };
    },
  });
}
